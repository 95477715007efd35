// SPDX-License-Identifier: Apache-2.0

package network

import (
	"context"
	"errors"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/result"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/status"
	"github.com/spawnery/spawnery-operator/internal/objects/heartbeat"
)

// report writes the Network's status and records events for changed conditions. It may postpone a
// write that changes only the player count. Every write renews the heartbeat. It returns the delay until
// the next write is due, and the errors that need a retry.
func (r *Reconciler) report(
	ctx context.Context, network *v1alpha1.Network, observed observation, decided plan, acted actResult,
) (time.Duration, error) {
	conditions := r.nextConditions(network, observed, decided, acted)
	status := v1alpha1.NetworkStatus{
		ObservedGeneration: new(network.Generation),
		Conditions:         conditions.List(),
		OnlineMode:         decided.onlineMode,
		ProxyGroups:        new(int32(len(observed.proxyGroups))),
		ServerGroups:       new(int32(len(observed.serverGroups))),
		OnlinePlayers:      new(onlinePlayers(observed)),
	}
	var untilHeartbeat time.Duration
	if decided.accepted {
		status.LastHeartbeatTime, status.ObservedJoinRules = network.Status.LastHeartbeatTime, observed.rulesDigest
		untilHeartbeat = heartbeat.Wait(&status, observed.now)
	}
	changed := !equality.Semantic.DeepEqual(network.Status, status)
	if changed && onlyPlayersChanged(network.Status, status) {
		if wait := r.pacers.Of(network).WaitForPlayers(r.CountPace, 0, observed.now); wait > 0 {
			return wait, acted.retryableErr()
		}
	}
	if decided.accepted && (changed || untilHeartbeat == 0) {
		status.LastHeartbeatTime, untilHeartbeat = model.ToAPITime(observed.now), heartbeat.Interval
	}
	err := kube.ApplyStatus(ctx, r.Client, fieldOwner, network, &network.Status, &status)
	switch {
	case apierrors.IsConflict(err):
		return result.StaleCacheDelay, acted.retryableErr()
	case err != nil:
		return 0, errors.Join(acted.retryableErr(), err)
	}
	if changed {
		r.pacers.Of(network).RecordWrite(observed.now)
	}
	conditions.RecordEvents(r.Events, network)
	return untilHeartbeat, acted.retryableErr()
}

func (r *Reconciler) nextConditions(network *v1alpha1.Network, observed observation, decided plan, acted actResult) *status.Conditions {
	conditions := status.NewConditions(network.Status.Conditions, network.Generation, observed.now)
	r.reportAccepted(conditions, network, decided)
	if decided.accepted {
		reportPrepared(conditions, acted)
		reportSecret(conditions, network, observed, acted)
		reportRotation(conditions, network, observed)
		reportTickets(conditions, network, observed.signers, decided.tickets)
		reportMode(conditions, decided)
		reportRules(conditions, network, observed, acted)
		reportReferences(conditions, network, observed)
		reportChannel(conditions, decided)
	}
	reportHealth(conditions)
	return conditions
}

// onlyPlayersChanged reports whether two statuses differ only in the player count, whose writes are
// rate-limited.
func onlyPlayersChanged(before, after v1alpha1.NetworkStatus) bool {
	before.OnlinePlayers = after.OnlinePlayers
	return equality.Semantic.DeepEqual(before, after)
}

func (r *Reconciler) reportAccepted(conditions *status.Conditions, network *v1alpha1.Network, decided plan) {
	if decided.accepted {
		// A manager without a heartbeat has a shorter message. After a rollback, it therefore applies its
		// own status, which removes the heartbeat that it would never renew.
		conditions.True(v1alpha1.ConditionAccepted, v1alpha1.ReasonAccepted,
			"this is the accepted Network of namespace "+network.Namespace+"; status.lastHeartbeatTime shows whether the manager is running")
		return
	}
	conditions.False(v1alpha1.ConditionAccepted, v1alpha1.ReasonDuplicateNetwork, fmt.Sprintf(
		"Network %s is older and is already accepted in namespace %s; delete one of the two, or use another namespace", decided.winner, network.Namespace))
}

func reportPrepared(conditions *status.Conditions, acted actResult) {
	switch {
	case acted.prepareErr == nil:
		conditions.True(v1alpha1.ConditionNamespacePrepared, v1alpha1.ReasonNamespacePrepared, "the ServiceAccounts and the channel ConfigMap exist")
	case errors.Is(acted.prepareErr, errNoCertificate):
		// A manager has no certificate for a moment after it starts. This is normal, so the
		// condition is left unchanged.
		conditions.Keep(v1alpha1.ConditionNamespacePrepared)
	default:
		conditions.False(v1alpha1.ConditionNamespacePrepared, v1alpha1.ReasonNamespaceNotPrepared, acted.prepareErr.Error())
	}
}

func reportChannel(conditions *status.Conditions, decided plan) {
	if decided.degraded {
		conditions.True(v1alpha1.ConditionChannelDegraded, v1alpha1.ReasonAgentsSilent, "most agents in ready pods are not reporting, so they probably cannot reach the manager. Check the "+
			"manager's Service and the NetworkPolicies. Servers keep running")
		return
	}
	conditions.False(v1alpha1.ConditionChannelDegraded, v1alpha1.ReasonAgentsReporting, "the agents are reporting")
}

func reportSecret(conditions *status.Conditions, network *v1alpha1.Network, observed observation, acted actResult) {
	name := secretName(network)
	switch {
	case acted.secretErr != nil:
		conditions.False(v1alpha1.ConditionForwardingSecretReady, v1alpha1.ReasonSecretMissing,
			"the forwarding secret could not be created: "+acted.secretErr.Error())
	case observed.volumesOverdue && network.Spec.ForwardingSecretRef.Name != "":
		conditions.False(v1alpha1.ConditionForwardingSecretReady, v1alpha1.ReasonSecretMissing, fmt.Sprintf(
			"pods have been waiting for their volumes for more than %s; if the pods' events report that Secret %s is missing, create that "+
				"Secret with the key %q", volumeWaitTimeout, name, "secret"))
	default:
		conditions.True(v1alpha1.ConditionForwardingSecretReady, v1alpha1.ReasonSecretPresent,
			"proxies and servers share Secret "+name)
	}
}

func reportMode(conditions *status.Conditions, decided plan) {
	if decided.pendingModeMessage != "" {
		conditions.False(v1alpha1.ConditionOnlineModeSettled, v1alpha1.ReasonConfirmationRequired, decided.pendingModeMessage)
		return
	}
	conditions.True(v1alpha1.ConditionOnlineModeSettled, v1alpha1.ReasonOnlineModeInForce,
		fmt.Sprintf("onlineMode %t is in effect", *decided.onlineMode))
}

// onlinePlayers sums the agents' latest player counts. For a server without a report, it uses the
// count in the status, which a previous manager may have written.
func onlinePlayers(observed observation) int32 {
	var total int32
	for _, server := range observed.servers {
		if server.agent.Report == nil {
			total += ptr.Deref(server.Status.Players, 0)
		}
		total += server.agent.Report.GetOnline()
	}
	// An external server may also have players of another proxy.
	for _, relay := range observed.relays {
		total += int32(relay.presence.Online)
	}
	return total
}
