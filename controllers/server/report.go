// SPDX-License-Identifier: Apache-2.0

package server

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"strconv"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/joinable"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/result"
	"github.com/spawnery/spawnery-operator/internal/manager/phase"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/ordinals"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/manager/sessions"
	"github.com/spawnery/spawnery-operator/internal/manager/status"
	"github.com/spawnery/spawnery-operator/internal/manager/status/causes"
	"github.com/spawnery/spawnery-operator/internal/objects/authentication"
)

// report writes the Server's status and records events for changed conditions. It returns the delay
// until a postponed write is due.
func (r *Reconciler) report(ctx context.Context, rs *reconcileState, outcome result.Outcome) (time.Duration, error) {
	previous := rs.server.Status
	conditions := status.NewConditions(previous.Conditions, rs.server.Generation, rs.observed.now)
	reportAccepted(conditions, rs, outcome)
	rs.memory.failing.Report(conditions, outcome.Err)
	reportReady(conditions, rs)
	if !reportSecretMismatch(conditions, rs) {
		r.reportForwarding(conditions, rs)
	}
	reportSecret(conditions, rs)
	reportConfigMaps(conditions, rs)
	reportLag(conditions, rs)
	reportSidecars(conditions, rs.observed)
	reportTemplate(conditions, rs.observed.pod)
	reportSettings(conditions, rs.observed.pod)
	reportIgnoredSettings(conditions, rs)
	// Direct players are in no roster, and passed ones only claim their names.
	if authenticationOf(rs) != v1alpha1.AuthenticationGame {
		reportCounts(conditions, rs.observed.counts)
	}
	r.reportDrain(ctx, conditions, rs)
	status := buildStatus(rs)
	status.Conditions = conditions.List()
	if equality.Semantic.DeepEqual(&previous, &status) {
		return 0, outcome.Err
	}
	if wait, postponed := r.writes.postpone(&rs.memory.history, previous, status, rs.observed.now); postponed {
		rs.memory.recordCountTurn(rs.server, rs.observed.now)
		return wait, outcome.Err
	}
	version, input := rs.server.ResourceVersion, rs.lifecycle.Input(rs.server)
	rs.memory.replacing.Store(new(version))
	err := kube.ApplyStatus(ctx, r.Client, fieldOwner, rs.server, &previous, &status)
	switch {
	case apierrors.IsConflict(err):
		return result.StaleCacheDelay, outcome.Err
	case err != nil:
		return 0, errors.Join(outcome.Err, err)
	}
	rs.memory.version.RecordWrite(rs.server, version)
	rs.memory.history.record(previous, status, rs.observed.now)
	r.recordRemovals(rs, previous.Disk, status.Disk)
	r.Metrics.RecordPhase(rs.server, input, rs.decision)
	conditions.RecordEvents(r.Events, rs.server, r.writes.omittedEvents(previous, status, rs.observed.now)...)
	return 0, outcome.Err
}

// buildStatus builds the status from the observation, the decision and the results of the steps.
func buildStatus(rs *reconcileState) v1alpha1.ServerStatus {
	status := rs.lifecycle.BuildStatus(&rs.server.Status, rs.decision)
	status.PodName, status.PodUID = rs.podName, string(rs.podUID)
	status.Address, status.Authentication = addressOf(rs), authenticationOf(rs)
	status.Game = rs.server.Status.Game
	if report := rs.observed.agent.Report; report.GetGame() != nil {
		status.Game = joinable.GameOf(report)
	}
	status.Software = nextSoftware(rs.server.Status.Software, rs.observed.agent.Report.GetSoftware())
	status.TickRate = tickRateOf(rs, status.Players)
	status.Disk = nextDiskUsage(rs.server.Status.Disk, rs.observed.agent.Report.GetDisk(), rs.claimBytes)
	status.Content = nextContent(rs.server.Status.Content, rs.observed.agent.Report.GetContent())
	status.StorageResizeError = rs.resizeError
	if rs.resizePending {
		status.StorageResizePending = new(true)
	}
	return status
}

// authenticationOf follows the pod, and not the group's spec, which may have changed since.
func authenticationOf(rs *reconcileState) v1alpha1.Authentication {
	if rs.observed.pod == nil {
		return rs.server.Status.Authentication
	}
	return podspec.AuthenticationOf(rs.observed.pod)
}

func addressOf(rs *reconcileState) string {
	if rs.observed.pod == nil || rs.observed.pod.Status.PodIP == "" {
		return rs.server.Status.Address
	}
	return net.JoinHostPort(rs.observed.pod.Status.PodIP, strconv.Itoa(int(podspec.GamePort(rs.observed.pod))))
}

func reportAccepted(conditions *status.Conditions, rs *reconcileState, outcome result.Outcome) {
	switch {
	case outcome.HasReason():
		conditions.False(v1alpha1.ConditionAccepted, outcome.Reason, outcome.Message)
	case rs.observed.accepted() && outcome.Err == nil:
		conditions.True(v1alpha1.ConditionAccepted, v1alpha1.ReasonAccepted, "the group exists and the Network is accepted")
	default:
		conditions.Keep(v1alpha1.ConditionAccepted)
	}
}

// reportReady sets the Ready condition. Its message explains the phase and what the pod or the
// agent is waiting for.
func reportReady(conditions *status.Conditions, rs *reconcileState) {
	reason, message := rs.decision.Reason, describePhase(rs)
	previous, found := conditions.Previous(v1alpha1.ConditionReady)
	switch {
	case reason == "" && !found:
		reason = v1alpha1.ReasonGameNotReady
	case reason == "":
		reason = previous.Reason
		if rs.decision.Next == v1alpha1.ServerFailed || isHang(reason) {
			// Keep the cause of the failure for as long as the failed or frozen Server exists.
			message = previous.Message
		}
	case reason == v1alpha1.ReasonDraining && isSurplusOrdinal(rs):
		reason = v1alpha1.ReasonSurplusOrdinal
	}
	if rs.decision.Next == v1alpha1.ServerReady {
		conditions.True(v1alpha1.ConditionReady, reason, message)
		return
	}
	conditions.False(v1alpha1.ConditionReady, reason, message)
}

func isHang(reason string) bool {
	return reason == v1alpha1.ReasonUnresponsive || reason == v1alpha1.ReasonGameCrashed
}

// describePhase completes the note of the decision.
func describePhase(rs *reconcileState) string {
	reason, note := rs.decision.Reason, rs.decision.Note
	switch detail, kept := waitDetail(rs), rs.observed.prospect.Obstacle(ordinals.ForFreeze); {
	case reason == v1alpha1.ReasonDraining:
		return note + " Its players are " + authentication.DrainEffect(authenticationOf(rs)) + "."
	case isHang(reason) && kept != "":
		return note + " Its pod is not replaced, because " + kept
	case reason == v1alpha1.ReasonNodeNotReady, reason == v1alpha1.ReasonSavingWorld, reason == v1alpha1.ReasonUpgradingWorld:
	case reason == "":
		// The rule keeps the previous reason, for example while the agent is disconnected. The agent's last detail may be stale.
	case detail != "":
		return strings.TrimSuffix(note, ".") + ": " + detail
	}
	return note
}

// isSurplusOrdinal reports whether the server's ordinal is too high for the group's replicas.
func isSurplusOrdinal(rs *reconcileState) bool {
	ordinal, group := rs.server.Spec.Ordinal, rs.observed.group
	return ordinal != nil && group != nil && *ordinal >= ptr.Deref(group.Spec.Replicas, 0)
}

// waitDetail returns what a start waits for. A missed deadline keeps it, because the deadline is only the effect.
func waitDetail(rs *reconcileState) string {
	switch {
	case rs.decision.Reason == v1alpha1.ReasonStartupTimeout || rs.decision.Reason == v1alpha1.ReasonRecoveryTimeout:
		// The Server still has the conditions from before its failure.
		cause := causes.OfServer(rs.server, rs.observed.pod, rs.observed.now).WithStorageClass(rs.observed.group)
		return cmp.Or(cause.Message(), rs.observed.podDetail, rs.observed.agent.Report.GetDetail())
	case rs.decision.Next != v1alpha1.ServerPending && rs.decision.Next != v1alpha1.ServerStarting:
		return ""
	case rs.observed.startHold.Found():
		return "see the Accepted condition"
	case rs.observed.copiesWorld():
		return "it is preparing the world's files, which includes a copy before new software. The startup deadline is paused"
	case rs.observed.podState == phase.PodWaiting && rs.observed.podDetail != "":
		return rs.observed.podDetail
	}
	return rs.observed.agent.Report.GetDetail()
}

// reportForwarding sets the ForwardingActive condition, which shows whether players can only join
// through a proxy. A problem that a proxy reports overrides the result of the agent's probe.
func (r *Reconciler) reportForwarding(conditions *status.Conditions, rs *reconcileState) {
	state := rs.observed.agent.Report.GetForwarding()
	if problem := r.Sessions.ForwardingProblem(client.ObjectKeyFromObject(rs.server)); problem != agentv1alpha1.ForwardingState_FORWARDING_STATE_UNSPECIFIED {
		state = problem
	}
	switch state {
	case agentv1alpha1.ForwardingState_FORWARDING_STATE_ACTIVE:
		conditions.True(v1alpha1.ConditionForwardingActive, v1alpha1.ReasonForwarding,
			"the game server only accepts players from proxies that have the Network's forwarding secret")
	case agentv1alpha1.ForwardingState_FORWARDING_STATE_NOT_ACTIVE:
		conditions.False(v1alpha1.ConditionForwardingActive, v1alpha1.ReasonNotForwarding, cmp.Or(rs.observed.agent.Report.GetDetail(),
			"the game server accepts players without forwarding; set proxies.velocity in config/paper-global.yml, or set spec.server.flavor"))
	case agentv1alpha1.ForwardingState_FORWARDING_STATE_ONLINE_MODE:
		conditions.False(v1alpha1.ConditionForwardingActive, v1alpha1.ReasonOnlineModeBackend, cmp.Or(rs.observed.agent.Report.GetDetail(),
			"the game server authenticates players itself; set online-mode to false in server.properties"))
	case agentv1alpha1.ForwardingState_FORWARDING_STATE_WRONG_SECRET:
		conditions.False(v1alpha1.ConditionForwardingActive, v1alpha1.ReasonSecretRejected,
			"the game server rejects the proxies' forwarding secret, so its seats are not counted as free; configure the game server with the "+
				"value of the key \"secret\" in the Network's forwarding Secret")
	case agentv1alpha1.ForwardingState_FORWARDING_STATE_UNSPECIFIED:
		// The agent has not tested the game's forwarding yet.
		conditions.Keep(v1alpha1.ConditionForwardingActive)
	case agentv1alpha1.ForwardingState_FORWARDING_STATE_NOT_WANTED:
	}
}

// reportCounts sets the CountsAgree condition. If the game server and the proxies disagree,
// decisions use the higher count.
func reportCounts(conditions *status.Conditions, counts sessions.CountComparison) {
	switch {
	case counts.Agreement == sessions.AgreementUnknown:
		conditions.Keep(v1alpha1.ConditionCountsAgree)
	case counts.Agreement == sessions.CountsAgree:
		conditions.True(v1alpha1.ConditionCountsAgree, v1alpha1.ReasonCountsMatch, "the game server and the proxies report the same player count")
	case counts.Game > counts.Proxies:
		conditions.False(v1alpha1.ConditionCountsAgree, v1alpha1.ReasonRosterDisagrees, fmt.Sprintf(
			"the game server reports %d players and the proxies report %d. Players may be bypassing the proxies, or a plugin or mod adds fake "+
				"players. The operator uses %d as the player count, so the server "+
				"does not count as empty", counts.Game, counts.Proxies, counts.Game))
	default:
		conditions.False(v1alpha1.ConditionCountsAgree, v1alpha1.ReasonRosterDisagrees, fmt.Sprintf(
			"the proxies report %d players and the game server reports %d. A plugin may be hiding players, or the game server keeps abandoned "+
				"connections open. The operator uses %d as the player count, so the server "+
				"does not count as empty", counts.Proxies, counts.Game, counts.Proxies))
	}
}
