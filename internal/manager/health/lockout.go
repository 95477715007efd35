// SPDX-License-Identifier: Apache-2.0

package health

import (
	"cmp"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/backoff"
	"github.com/spawnery/spawnery-operator/internal/manager/status/catalogue"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// DefaultStartupDeadline is the default of the manager's --startup-deadline. A viewer cannot read that
// flag, so this value applies to every group without startupDeadlineSeconds.
const DefaultStartupDeadline = 5 * time.Minute

// progress is what a player can expect of a Server.
type progress int

const (
	serving progress = iota
	// leaving is a deliberate stop, which has deadlines of its own.
	leaving
	starting
	// late is a start or a recovery that has taken too long.
	late
	failed
)

// fleet holds a group's Servers by their progress.
type fleet [failed + 1][]*v1alpha1.Server

func (g serverGroup) condition(conditionType string) metav1.Condition {
	return conditionOf(g.Status.Conditions, conditionType)
}

func (g serverGroup) startupDeadline() time.Duration {
	return cmp.Or(time.Duration(g.Spec.StartupDeadlineSeconds)*time.Second, DefaultStartupDeadline)
}

func (g serverGroup) progressOf(server *v1alpha1.Server) progress {
	status := &server.Status
	switch status.Phase {
	case v1alpha1.ServerReady:
		return serving
	case v1alpha1.ServerRetiring, v1alpha1.ServerDraining, v1alpha1.ServerTerminating:
		return leaving
	case v1alpha1.ServerFailed:
		return failed
	case v1alpha1.ServerPending, v1alpha1.ServerStarting:
	}
	limit := g.startupDeadline()
	// A first start is planned, and so is the restart after the game's /stop command.
	stopped := status.LastRun.Outcome == v1alpha1.RunStop && status.LastRun.RestartCount >= status.ReadyRestartCount
	if status.ReadySince != nil && !stopped {
		limit = min(limit, patience)
	}
	since := model.FromAPITime(status.StartedAt)
	if ready := conditionOf(status.Conditions, v1alpha1.ConditionReady); status.ReadySince != nil && ready.Status == metav1.ConditionFalse {
		// A save pauses and restarts the startup deadline, but the players have been waiting all along.
		since = model.Earliest(since, ready.LastTransitionTime.Time)
	}
	if lasted(model.Later(server.CreationTimestamp.Time, since), limit, g.now) {
		return late
	}
	return starting
}

// lockout describes why players cannot join the group, or returns "". Any server can stand in for another
// in an Ephemeral group, but each world of a Persistent group counts.
func (g serverGroup) lockout(problems []Problem) string {
	var servers fleet
	for _, server := range g.servers {
		at := g.progressOf(server)
		servers[at] = append(servers[at], server)
	}
	down := servers[late]
	if !g.IsEphemeral() {
		down = slices.Concat(down, servers[failed])
	} else if len(servers[serving]) > 0 || ptr.Deref(g.Status.ReadyReplicas, 0) > 0 || ptr.Deref(g.Status.PinnedReplicas, 1) == 0 {
		return ""
	}
	switch {
	case len(down) > 0:
		first := slices.MinFunc(down, func(a, b *v1alpha1.Server) int { return cmp.Compare(a.Name, b.Name) })
		return "server " + first.Name + " is not ready: " + cmp.Or(conditionOf(first.Status.Conditions, v1alpha1.ConditionReady).Message, "it has no status")
	case g.isShort(&servers) && (g.startFails(&servers, problems) || g.isStuck(&servers)):
		return cmp.Or(g.condition(v1alpha1.ConditionAvailable).Message, "no server is ready")
	}
	return g.failedWake()
}

// markShortRuns makes repeated crashes an outage even while the game is Ready, if it never stays up.
func (g serverGroup) markShortRuns(problems []Problem) {
	repeated := func(runs v1alpha1.ShortRuns) bool { return runs.Count >= backoff.RepeatedRuns }
	if crashing := find(problems, v1alpha1.ConditionCrashing); crashing != nil && slices.ContainsFunc(g.Status.ShortRuns, repeated) {
		crashing.Severity = catalogue.Outage
	}
}

// isShort reports whether a server that should be ready is not. An Ephemeral group without a minimum is
// always Available, so its demand counts too.
func (g serverGroup) isShort(servers *fleet) bool {
	demand := len(servers[starting]) > 0 || ptr.Deref(g.Status.Decision.Wanted, 0) > 0
	return g.condition(v1alpha1.ConditionAvailable).Status == metav1.ConditionFalse || g.IsEphemeral() && demand
}

// startFails reports whether it is already known that the missing server will not come as planned.
func (g serverGroup) startFails(servers *fleet, problems []Problem) bool {
	cause := causeIn(problems)
	// A group that is not accepted, for example without its PodDisruptionBudget, may still start servers.
	harmless := cause == nil || cause.Condition == v1alpha1.ConditionAccepted && len(servers[starting])+len(servers[leaving]) > 0
	return !harmless || g.isRetrying()
}

// isRetrying reports whether the group's last start has failed. It ignores an old failure while the group
// is Available, because a group that has scaled to zero keeps its failure count until a start succeeds.
func (g serverGroup) isRetrying() bool {
	const longestBackOff = 3 * time.Minute
	forgotten := g.condition(v1alpha1.ConditionAvailable).Status == metav1.ConditionTrue &&
		lasted(model.FromAPITime(g.Status.LastFailureAt), longestBackOff+g.startupDeadline(), g.now)
	return ptr.Deref(g.Status.ConsecutiveFailures, 0)+g.Status.OutageAttempts > 0 && !forgotten
}

// isStuck finds a group that creates no Server, or whose Servers keep replacing each other without a failure.
func (g serverGroup) isStuck(servers *fleet) bool {
	available := g.condition(v1alpha1.ConditionAvailable)
	since := available.LastTransitionTime.Time
	switch {
	// If the ready counts differ, the group's status is older than those of its Servers.
	case available.Status != metav1.ConditionFalse, len(servers[serving]) != int(ptr.Deref(g.Status.ReadyReplicas, 0)):
		return false
	case len(servers[starting])+len(servers[leaving]) == 0 && len(g.servers) == int(ptr.Deref(g.Status.Replicas, 0)):
		return lasted(model.Later(since, g.condition(v1alpha1.ConditionProgressing).LastTransitionTime.Time), patience, g.now)
	}
	retiring := slices.ContainsFunc(servers[leaving], func(server *v1alpha1.Server) bool { return server.Spec.RetireReason != v1alpha1.RetireNone })
	stop := time.Duration(g.Spec.Drain.TimeoutSeconds+g.Spec.TerminationGracePeriodSeconds) * time.Second
	return len(servers[serving]) == 0 && !retiring && lasted(since, stop+g.startupDeadline(), g.now)
}

// failedWake describes a sleeping world that players could not wake. A private world is left out while it
// has attempts left, because only its own players would end the report, and they may never return.
func (g serverGroup) failedWake() string {
	for i := range g.Status.Worlds {
		world := &g.Status.Worlds[i]
		unusable := world.Claim == v1alpha1.WorldClaimUnusable && world.State == v1alpha1.WorldAsleep
		if unusable || world.FailedAt != nil && (!g.HasPrivateWorlds() || world.Failures >= backoff.GiveUpAfter) {
			return "world " + naming.PersistentServerName(g.Name, ptr.Deref(world.Ordinal, 0)) + " failed to start"
		}
	}
	return ""
}
