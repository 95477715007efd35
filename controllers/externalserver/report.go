// SPDX-License-Identifier: Apache-2.0

package externalserver

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/joinable"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/result"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/manager/status"
	"github.com/spawnery/spawnery-operator/internal/manager/status/causes"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/objects/podstatus"
)

const readyMessage = "the server accepts players"

// report writes the status, and records events for changed conditions. It postpones a write that
// changes only the player count. It returns the delay until it must run again, or 0.
func (r *Reconciler) report(ctx context.Context, observed observation, decided plan, outcome result.Outcome) (time.Duration, error) {
	external := observed.external
	conditions := status.NewConditions(external.Status.Conditions, external.Generation, observed.now)
	reportAccepted(conditions, observed, outcome)
	r.memories.Of(external).failing.Report(conditions, outcome.Err)
	recheck := result.Until(reportServer(conditions, observed, decided), observed.now)
	reportNode(conditions, observed, decided)
	reportHealth(conditions)
	next := v1alpha1.ExternalServerStatus{ObservedGeneration: new(external.Generation), Conditions: conditions.List(), Players: observed.players()}
	if pod := observed.pod; pod != nil && observed.owns(pod) {
		next.PodUID = string(pod.UID)
		if onlyCountChanged(external.Status, next) {
			if wait := r.pacers.Of(pod).WaitForPlayers(r.CountPace, r.CountInterval, observed.now); wait > 0 {
				return result.Soonest(wait, recheck), nil
			}
			r.pacers.Of(pod).RecordWrite(observed.now)
		}
	}
	switch err := kube.ApplyStatus(ctx, r.Client, fieldOwner, external, &external.Status, &next); {
	case apierrors.IsConflict(err):
		return result.StaleCacheDelay, nil
	case err != nil:
		return 0, err
	}
	conditions.RecordEvents(r.Events, external)
	return recheck, nil
}

func onlyCountChanged(before, after v1alpha1.ExternalServerStatus) bool {
	changed := !equality.Semantic.DeepEqual(before.Players, after.Players)
	before.Players = after.Players
	return changed && equality.Semantic.DeepEqual(before, after)
}

func reportAccepted(conditions *status.Conditions, observed observation, outcome result.Outcome) {
	const condition = v1alpha1.ConditionAccepted
	network := observed.external.Spec.NetworkRef.Name
	switch {
	case observed.rival.Holds:
		conditions.False(condition, v1alpha1.ReasonNameTaken,
			"the name is taken by "+observed.rival.Description+", so the proxies do not use this ExternalServer; delete the ExternalServer, or "+
				"recreate it with another name")
	case observed.Unreadable != "":
		conditions.False(condition, v1alpha1.ReasonPodRefused, observed.Unreadable)
	case !observed.NetworkExists:
		conditions.False(condition, v1alpha1.ReasonNetworkNotFound, "Network "+network+" does not exist in this namespace; create it")
	case observed.Network == nil:
		conditions.False(condition, v1alpha1.ReasonNetworkNotAccepted, "Network "+network+" is not accepted; see its Accepted condition")
	case outcome.Reason == v1alpha1.ReasonPodEvicted:
		conditions.False(condition, outcome.Reason, outcome.Message)
	case outcome.HasReason() && outcome.Reason != v1alpha1.ReasonNamespaceNotPrepared:
		conditions.False(condition, v1alpha1.ReasonPodRefused, outcome.Message)
	case observed.rival.Description != "":
		conditions.True(condition, v1alpha1.ReasonAccepted, observed.rival.Description+
			" takes this name as soon as it is ready for players, and the proxies then stop using this ExternalServer; to release the name now, delete this ExternalServer")
	default:
		conditions.True(condition, v1alpha1.ReasonAccepted, "Network "+network+" is accepted")
	}
}

// reportServer sets Ready, Reachable, ForwardingActive and Joinable. It returns the time at which a pod will
// have waited too long, or zero.
func reportServer(conditions *status.Conditions, observed observation, decided plan) time.Time {
	pod, name := observed.pod, naming.ExternalName(observed.external.Name)
	switch {
	case pod == nil:
		conditions.False(v1alpha1.ConditionReady, v1alpha1.ReasonAgentNotRunning, "pod "+name+" does not exist yet")
	case pod.DeletionTimestamp != nil || decided.pod == remove:
		conditions.False(v1alpha1.ConditionReady, v1alpha1.ReasonDraining, fmt.Sprintf(
			"pod %s is stopping, and its players are moved to the fallback groups within %d seconds; the server keeps running", name, podspec.ExternalDrainSeconds))
	case observed.agent.Connected && observed.agent.Report != nil:
		reportAgent(conditions, observed.external, observed.agent.Report)
		if report := observed.agent.Report; report.GetGameState() == agentv1alpha1.GameState_GAME_STATE_READY {
			reportLogins(conditions, observed.external, report)
			joinable.Report(conditions, observed.proxies, []joinable.Server{{Name: name, Game: joinable.GameOf(report), Reporting: true}})
		}
		return time.Time{}
	case podstatus.Available(pod):
		// The agent cannot reach the manager, or the manager has just started. The probe shows the same as a report.
		conditions.True(v1alpha1.ConditionReady, v1alpha1.ReasonGameReady, readyMessage)
		reportReachable(conditions, observed.external, &agentv1alpha1.ServerReport{Reachability: agentv1alpha1.Reachability_REACHABILITY_ANSWERING})
		reportForwarding(conditions, observed.external, &agentv1alpha1.ServerReport{Forwarding: goodForwarding(observed.external)})
		return time.Time{}
	default:
		cause, message := causes.OfExternal(pod, observed.now), "the agent in pod "+name+" has not reported yet"
		if cause.Found() {
			message = cause.Message()
		}
		conditions.False(v1alpha1.ConditionReady, v1alpha1.ReasonAgentNotRunning, message)
		reportReachable(conditions, observed.external, nil)
		return cause.Recheck
	}
	reportReachable(conditions, observed.external, nil)
	return time.Time{}
}

// reportLogins sets Joinable if the probe logs in, and players do not.
func reportLogins(conditions *status.Conditions, external *v1alpha1.ExternalServer, report *agentv1alpha1.ServerReport) {
	if cause := report.GetLoginFailure(); cause != "" {
		conditions.False(v1alpha1.ConditionJoinable, v1alpha1.ReasonUnreachable, fmt.Sprintf(
			"recent player logins to %s were interrupted (%s); read the server's log, and check its login plugins and any router in front of it",
			external.Spec.Address, cause))
	}
}

func goodForwarding(external *v1alpha1.ExternalServer) agentv1alpha1.ForwardingState {
	if external.Spec.Forwarding == v1alpha1.ForwardingNone {
		return agentv1alpha1.ForwardingState_FORWARDING_STATE_NOT_WANTED
	}
	return agentv1alpha1.ForwardingState_FORWARDING_STATE_ACTIVE
}

func reportAgent(conditions *status.Conditions, external *v1alpha1.ExternalServer, report *agentv1alpha1.ServerReport) {
	reportReachable(conditions, external, report)
	if report.GetReachability() == agentv1alpha1.Reachability_REACHABILITY_ANSWERING {
		reportForwarding(conditions, external, report)
	}
	if report.GetGameState() == agentv1alpha1.GameState_GAME_STATE_READY {
		conditions.True(v1alpha1.ConditionReady, v1alpha1.ReasonGameReady, readyMessage)
		return
	}
	message := report.GetDetail()
	for _, kind := range []string{v1alpha1.ConditionReachable, v1alpha1.ConditionForwardingActive} {
		if cause, _ := conditions.Get(kind); cause.Status == metav1.ConditionFalse {
			message = cause.Message
		}
	}
	conditions.False(v1alpha1.ConditionReady, v1alpha1.ReasonGameNotReady, message)
}

// reportReachable sets Reachable. The report may be nil.
func reportReachable(conditions *status.Conditions, external *v1alpha1.ExternalServer, report *agentv1alpha1.ServerReport) {
	const condition = v1alpha1.ConditionReachable
	address, detail := external.Spec.Address, report.GetDetail()
	switch report.GetReachability() {
	case agentv1alpha1.Reachability_REACHABILITY_ANSWERING:
		conditions.True(condition, v1alpha1.ReasonAnswering, address+" answers pings")
	case agentv1alpha1.Reachability_REACHABILITY_NOT_RESOLVED:
		conditions.False(condition, v1alpha1.ReasonAddressNotResolved, detail+"; correct spec.address, or give the host name an A or AAAA record")
	case agentv1alpha1.Reachability_REACHABILITY_FORBIDDEN:
		conditions.False(condition, v1alpha1.ReasonAddressForbidden, "the agent does not connect to "+address+", because "+detail+"; correct spec.address or its DNS record")
	case agentv1alpha1.Reachability_REACHABILITY_UNREACHABLE:
		conditions.False(condition, v1alpha1.ReasonUnreachable, address+" does not answer pings ("+detail+"); start the server, or check spec.address and its firewall")
	case agentv1alpha1.Reachability_REACHABILITY_TOO_OLD:
		conditions.False(condition, v1alpha1.ReasonVersionTooOld, detail+"; run Minecraft 1.20.5 or later")
	case agentv1alpha1.Reachability_REACHABILITY_UNSPECIFIED:
		conditions.Unknown(condition, v1alpha1.ReasonNotChecked, "no agent has pinged "+address+" yet")
	}
}

// reportForwarding sets ForwardingActive, unless the server works without forwarding as it should.
func reportForwarding(conditions *status.Conditions, external *v1alpha1.ExternalServer, report *agentv1alpha1.ServerReport) {
	const condition = v1alpha1.ConditionForwardingActive
	secret := "a Secret, name it in spec.forwardingSecretRef, and remove spec.forwarding"
	if name := external.Spec.ForwardingSecretRef.Name; name != "" {
		secret = "Secret " + name
	}
	remedy := fmt.Sprintf("; put the server's forwarding secret into the key %q of %s", naming.ForwardingSecretKey, secret)
	switch report.GetForwarding() {
	case agentv1alpha1.ForwardingState_FORWARDING_STATE_NOT_WANTED:
	case agentv1alpha1.ForwardingState_FORWARDING_STATE_ACTIVE:
		conditions.True(condition, v1alpha1.ReasonForwarding, "the server requires forwarding, and accepts the configured forwarding secret")
	case agentv1alpha1.ForwardingState_FORWARDING_STATE_NOT_ACTIVE:
		conditions.False(condition, v1alpha1.ReasonNotForwarding,
			"the server accepts any player name without verification, so players are not sent to it; enable Velocity forwarding on the server, or "+
				"replace spec.forwardingSecretRef with forwarding: None")
	case agentv1alpha1.ForwardingState_FORWARDING_STATE_ONLINE_MODE:
		conditions.False(condition, v1alpha1.ReasonOnlineModeBackend, "the server is in online mode; set online-mode to false in its server.properties")
	case agentv1alpha1.ForwardingState_FORWARDING_STATE_WRONG_SECRET:
		conditions.False(condition, v1alpha1.ReasonSecretRejected, "the server rejects the secret"+remedy)
	case agentv1alpha1.ForwardingState_FORWARDING_STATE_UNSPECIFIED:
		if report.GetSecretMissing() {
			conditions.False(condition, v1alpha1.ReasonSecretMissing, "the server requires Velocity forwarding, but the agent has no forwarding secret"+remedy)
			return
		}
		conditions.Unknown(condition, v1alpha1.ReasonNotChecked, cmp.Or(report.GetDetail(), "waiting for a probe login"))
	}
}

// reportHealth sets Reconciling or Stalled. A server that is down never counts as failed, because it
// is used again as soon as it answers.
func reportHealth(conditions *status.Conditions) {
	if ready, _ := conditions.Get(v1alpha1.ConditionReady); !conditions.Summarize() && ready.Status != metav1.ConditionTrue {
		conditions.Reconciling(ready)
	}
}
