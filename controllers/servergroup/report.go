// SPDX-License-Identifier: Apache-2.0

package servergroup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/controllers/servergroup/worldbackups"
	"github.com/spawnery/spawnery-operator/controllers/servergroup/worlds"
	"github.com/spawnery/spawnery-operator/internal/base/shorten"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/result"
	"github.com/spawnery/spawnery-operator/internal/manager/metrics"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/plan"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/backoff"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/rollout"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/scaling"
	"github.com/spawnery/spawnery-operator/internal/manager/status"
	"github.com/spawnery/spawnery-operator/internal/manager/stopcheck"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// report records the group's metrics, writes its status, and records events for changed conditions. It
// returns the delay until it must run again, such as for a postponed write, or 0.
func (r *Reconciler) report(
	ctx context.Context, group *v1alpha1.ServerGroup, observed observation, decided plan.Plan, outcome result.Outcome,
) (time.Duration, error) {
	r.Metrics.RecordPlan(client.ObjectKeyFromObject(group), metrics.Plan{Floor: decided.Floor, Limit: decided.Limit, Waiting: observed.seats.Waiting})
	r.Metrics.RecordWorlds(group, decided.Worlds.Status, observed.now)
	if observed.memory.version.Outdated(group) {
		return result.StaleCacheDelay, outcome.Err
	}
	previous := group.Status
	status, conditions := nextStatus(group, observed, decided, outcome)
	due := outageRecheck(group, status, &observed)
	// The decision neither causes nor hastens a write. It is written together with other changes.
	previous.Decision = status.Decision
	if equality.Semantic.DeepEqual(&previous, &status) {
		return due, outcome.Err
	}
	if wait := r.limits.delay(&observed.memory.history, previous, status, observed.now); wait > 0 {
		return wait, outcome.Err
	}
	version := group.ResourceVersion
	err := kube.ApplyStatus(ctx, r.Client, fieldOwner, group, &previous, &status)
	switch {
	case apierrors.IsConflict(err):
		return result.StaleCacheDelay, outcome.Err
	case err != nil:
		return 0, errors.Join(outcome.Err, err)
	}
	observed.memory.version.RecordWrite(group, version)
	observed.memory.history.record(observed.now)
	conditions.RecordEvents(r.Events, group)
	worlds.RecordEvents(ctx, r.Events, group, status.Worlds)
	return due, outcome.Err
}

func nextStatus(
	group *v1alpha1.ServerGroup, observed observation, decided plan.Plan, outcome result.Outcome,
) (v1alpha1.ServerGroupStatus, *status.Conditions) {
	conditions := status.NewConditions(group.Status.Conditions, group.Generation, observed.now)
	reportAccepted(conditions, group, observed, outcome)
	observed.memory.failing.Report(conditions, outcome.Err)
	reportIgnoredFields(conditions, group)
	reportSize(conditions, group, observed, decided)
	reportBlocked(conditions, group, observed, decided)
	reportFailures(conditions, decided)
	reportCrashing(conditions, group, decided)
	reportNodes(conditions, observed, decided)
	status := buildStatus(group, observed, decided)
	status.Game, status.AllowedVersion = reportJoinable(conditions, group, observed), observed.holds.allowed
	status.Software = nextSoftware(observed.holds.group.ServerGroup, &observed)
	status.Address = observed.addresses.Report(conditions, group.Namespace)
	observed.boosts.Report(conditions, &status)
	observed.mode.report(conditions, &status, decided, outcome)
	status.Conditions = conditions.List()
	return status, conditions
}

func buildStatus(group *v1alpha1.ServerGroup, observed observation, decided plan.Plan) v1alpha1.ServerGroupStatus {
	previous := group.Status
	count := countServers(observed)
	status := v1alpha1.ServerGroupStatus{
		ObservedGeneration:  new(group.Generation),
		Phase:               phaseOf(count.ready, decided),
		Replicas:            new(int32(len(observed.servers))),
		ReadyReplicas:       new(int32(count.ready)),
		UpdatedReplicas:     new(int32(count.updated)),
		OnlinePlayers:       new(int32(count.players)),
		FreeSlots:           new(int32(count.free)),
		QueuedPlayers:       int32(observed.queued),
		ConsecutiveFailures: new(int32(max(decided.Failures.Streak.Failures, decided.Worlds.MostFailures))),
		LastFailureAt:       model.ToAPITime(decided.Failures.Streak.LastFailureAt),
		OutageAttempts:      int32(decided.Failures.Streak.Outages),
		LastHungDownloadAt:  model.ToAPITime(decided.Failures.Streak.LastHangAt),
		FirstRegisteredAt:   previous.FirstRegisteredAt,
		LastDecision:        status.EventNote(decided.Note),
		Decision:            decisionOf(decided),
		ObservedRetry:       cmp.Or(plan.RequestedRetry(group), previous.ObservedRetry),
		ObservedPodHash:     cmp.Or(observed.podHash, previous.ObservedPodHash),
		CrashSeries:         decided.CrashSeries(),
		ShortRuns:           decided.ShortRunsStatus(),
		PreferredServers:    decided.Rollout.Preferred,
		IdentitySource:      observed.holds.group.Record.Identity,
		LastStart:           observed.holds.group.Record.LastStart,
	}
	// The Server controller writes this list.
	status.RecentCrashes = previous.RecentCrashes
	if status.FirstRegisteredAt == nil && count.everRegistered {
		status.FirstRegisteredAt = model.ToAPITime(observed.now)
	}
	return status
}

func decisionOf(decided plan.Plan) v1alpha1.ScalingDecision {
	s := decided.Summary
	if s == (scaling.Summary{}) {
		return v1alpha1.ScalingDecision{}
	}
	decision := v1alpha1.ScalingDecision{
		Provisional: new(int32(s.Provisional)), Spare: new(int32(s.Spare)), Waiting: new(int32(s.Waiting)), ToMove: new(int32(s.Displaced)),
		Wanted: new(int32(s.Wanted)), Alive: new(int32(s.Alive)), Floor: new(int32(s.Floor)), Ceiling: new(int32(s.Ceiling)),
		Parties: int32(s.Parties), PartiesWithoutRoom: int32(s.PartiesWithoutRoom),
		Outcome: status.EventNote(s.Outcome),
	}
	for _, kept := range decided.Kept {
		decision.Kept = append(decision.Kept, v1alpha1.KeptServers{
			Reason: kept.Reason, Count: int32(kept.Count), Servers: kept.Servers, NotBefore: model.ToAPITime(kept.NotBefore),
		})
	}
	return decision
}

// totals holds the sums over a group's servers.
type totals struct {
	ready, updated, players, free int
	everRegistered                bool
}

func countServers(observed observation) totals {
	var t totals
	for i := range observed.servers {
		server := &observed.servers[i]
		if server.Phase == v1alpha1.ServerReady {
			t.ready++
		}
		if server.Spec == model.SpecCurrent {
			t.updated++
		}
		t.players += playersOn(server.Counts, observed.objects[i])
		t.free += server.FreeSeats()
		t.everRegistered = t.everRegistered || server.Registration.Ever()
	}
	return t
}

// playersOn returns a server's latest player count. Without a report, it uses the count in the
// status, which a previous manager may have written.
func playersOn(counts model.Counts, object *v1alpha1.Server) int {
	if counts.State() == model.CountsUnknown {
		return int(ptr.Deref(object.Status.Players, 0))
	}
	return counts.Players()
}

// phaseOf returns the group's phase. decided.Floor, the minimum number of servers, never exceeds
// the group's maximum size, so a minimum that cannot be reached does not keep the group Pending.
func phaseOf(ready int, decided plan.Plan) v1alpha1.GroupPhase {
	switch {
	case decided.Failures.State == backoff.GaveUp:
		return v1alpha1.GroupDegraded
	case ready >= decided.Floor:
		return v1alpha1.GroupReady
	}
	return v1alpha1.GroupPending
}

func reportAccepted(conditions *status.Conditions, group *v1alpha1.ServerGroup, observed observation, outcome result.Outcome) {
	name, sizeWarning := group.Spec.NetworkRef.Name, worldbackups.SizeWarning(group)
	switch network := stopcheck.NetworkProblem(group, observed.GroupNetwork); {
	case network.Found():
		conditions.False(v1alpha1.ConditionAccepted, network.Reason, network.Message)
	case outcome.HasReason():
		conditions.False(v1alpha1.ConditionAccepted, outcome.Reason, outcome.Message)
	case outcome.Err != nil:
		conditions.Keep(v1alpha1.ConditionAccepted)
	case sizeWarning != "":
		conditions.True(v1alpha1.ConditionAccepted, v1alpha1.ReasonNearSizeLimit, sizeWarning)
	default:
		conditions.True(v1alpha1.ConditionAccepted, v1alpha1.ReasonAccepted, "Network "+name+" is accepted")
	}
}

func reportSize(conditions *status.Conditions, group *v1alpha1.ServerGroup, observed observation, decided plan.Plan) {
	count := countServers(observed)
	message := withUnready(fmt.Sprintf("ready servers: %d, minimum: %d", count.ready, decided.Floor), decided)
	if count.ready >= decided.Floor {
		conditions.True(v1alpha1.ConditionAvailable, v1alpha1.ReasonMinimumReplicasReady, message)
	} else {
		conditions.False(v1alpha1.ConditionAvailable, v1alpha1.ReasonMinimumReplicasUnready, message)
	}
	if hold := observed.holds.group.Hold; hold != "" {
		conditions.True(v1alpha1.ConditionProgressing, v1alpha1.ReasonAuthenticationHeld, hold)
		return
	}
	if hold := observed.holds.versionHold; hold != "" {
		conditions.True(v1alpha1.ConditionProgressing, v1alpha1.ReasonVersionHeld, hold)
		return
	}
	if rolloutPlan := decided.Rollout; observed.Network != nil && rolloutPlan.Progress.RollingOut() {
		conditions.True(v1alpha1.ConditionProgressing, rolloutReason(decided), rolloutMessage(rolloutPlan))
		return
	}
	starting := len(decided.Create) + len(observed.pending.Creates)
	for i := range observed.servers {
		if observed.servers[i].FirstStart() {
			starting++
		}
	}
	if starting > 0 {
		conditions.True(v1alpha1.ConditionProgressing, v1alpha1.ReasonScalingUp,
			fmt.Sprintf("starting servers: %d, ready servers: %d", starting, count.ready))
		return
	}
	if observed.outdated != "" {
		conditions.False(v1alpha1.ConditionProgressing, v1alpha1.ReasonAgentOutdated, fmt.Sprintf(
			"%s; to replace them, run: kubectl spawnery restart servergroup/%s -n %s", observed.outdated, group.Name, group.Namespace))
		return
	}
	conditions.False(v1alpha1.ConditionProgressing, v1alpha1.ReasonSettled, fmt.Sprintf("servers: %d, none starting", len(observed.servers)))
}

func rolloutReason(decided plan.Plan) string {
	switch {
	case decided.UpdateDeferred():
		return v1alpha1.ReasonUpdateDeferred
	case decided.Rollout.Queued:
		return v1alpha1.ReasonRolloutQueued
	}
	return v1alpha1.ReasonRollingOut
}

func rolloutMessage(rolloutPlan rollout.Plan) string {
	progress := fmt.Sprintf("%d of %d servers are up to date", rolloutPlan.Progress.Updated, rolloutPlan.Progress.Total())
	if rolloutPlan.Note == "" {
		return progress
	}
	return progress + "; " + rolloutPlan.Note
}

// withUnready appends to message the ordinals that are not ready, each with its cause.
func withUnready(message string, decided plan.Plan) string {
	return strings.Join(append([]string{message}, shorten.List(decided.Unready, maxListedServers)...), "; ")
}

// reportCrashing sets the condition Crashing during a series of crashes or of short runs.
func reportCrashing(conditions *status.Conditions, group *v1alpha1.ServerGroup, decided plan.Plan) {
	if crashes := decided.Crashes; crashes.Repeated() {
		conditions.True(v1alpha1.ConditionCrashing, v1alpha1.ReasonRepeatedCrashes, fmt.Sprintf(
			"servers have crashed or frozen %d times after they were Ready, the last at %s. To see the causes, run: kubectl spawnery why servergroup/%s -n %s",
			crashes.Count, model.FormatTime(crashes.LastAt), group.Name, group.Namespace))
		return
	}
	if len(decided.ShortRuns) == 0 || !decided.ShortRuns[0].Repeated() {
		return
	}
	runs, game := decided.ShortRuns[0], "the game"
	if runs.Ordinal != model.NoOrdinal {
		game += " of " + naming.PersistentServerName(group.Name, int32(runs.Ordinal))
	}
	conditions.True(v1alpha1.ConditionCrashing, v1alpha1.ReasonRepeatedStops, fmt.Sprintf(
		"%s has stopped by itself %d times in a row, each time within %.0f seconds of becoming Ready, the last at %s. "+
			"Look in the game's log for a plugin, mod or script that stops it. This ends when the game stays up for that long",
		game, runs.Count, runs.StaysUpAfter().Seconds(), model.FormatTime(runs.LastAt)))
}

func backOffReason(streak backoff.Streak) string {
	if streak.Outages > 0 {
		return v1alpha1.ReasonDownloadOutage
	}
	return v1alpha1.ReasonCrashLoopBackoff
}

func reportFailures(conditions *status.Conditions, decided plan.Plan) {
	failures := decided.Failures
	note := failures.Note
	if failures.State != backoff.NoFailures {
		note = withUnready(note, decided)
	}
	switch failures.State {
	case backoff.BackingOff:
		conditions.True(v1alpha1.ConditionBackingOff, backOffReason(failures.Streak), note)
	case backoff.GaveUp:
		conditions.False(v1alpha1.ConditionBackingOff, v1alpha1.ReasonGaveUp, note)
	case backoff.NoFailures, backoff.Retrying:
		if decided.Gate.State() == model.GateWaiting {
			conditions.True(v1alpha1.ConditionBackingOff, v1alpha1.ReasonRepeatedCrashes, decided.Gate.WaitNote())
		} else {
			conditions.False(v1alpha1.ConditionBackingOff, v1alpha1.ReasonNoRecentFailures, note)
		}
	}
	if failures.SlowRetry != backoff.SlowRetryOff {
		conditions.True(v1alpha1.ConditionDegraded, v1alpha1.ReasonCrashLoopBackoff, note)
		return
	}
	if failures.State == backoff.GaveUp {
		conditions.True(v1alpha1.ConditionDegraded, v1alpha1.ReasonCrashLoopBackoff, withUnready(fmt.Sprintf(
			"%d attempts in a row failed, the last at %s. Check the failed Server. To retry, edit this group's spec or change its %s annotation",
			failures.Streak.Failures, failures.Streak.LastFailureAt.UTC().Format(time.RFC3339), v1alpha1.AnnotationRetry), decided))
		return
	}
	conditions.False(v1alpha1.ConditionDegraded, v1alpha1.ReasonNoRecentFailures, note)
}
