// SPDX-License-Identifier: Apache-2.0

package phase

import (
	"time"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
)

// facts is an Input together with the derived values that the rules need.
type facts struct {
	*Input
	occupied bool
	losses   int // Input.Losses, or 0 once the server has been Ready for lossResetAfter
}

func newFacts(in *Input) facts {
	f := facts{Input: in, occupied: in.Occupied(in.Now) && !emptiedByExit(in), losses: in.Losses}
	if in.Phase == v1alpha1.ServerReady && elapsed(in.ReadySince, lossResetAfter, in.Now) {
		f.losses = 0
	}
	return f
}

// emptiedByExit reports whether the players left with the game's last run. The kubelet and the agent
// must agree. Without this, a crashed world would be drained until its deadline, for lack of a count.
func emptiedByExit(in *Input) bool {
	return in.Run == RunRestarting && (in.Pod == PodWaiting || in.Pod == PodRunning) && in.Agent == AgentNotReady &&
		in.Counts.State() != model.CountsFresh && in.Roster.State() != model.RosterOccupied
}

func isWorld(f *facts) bool { return f.Kind == World }

// elapsed reports whether limit has elapsed since start. It is false if start is zero.
func elapsed(start time.Time, limit time.Duration, now time.Time) bool {
	return !start.IsZero() && !now.Before(start.Add(limit))
}

// nameInUse reports whether another pod uses the name of the server's pod.
func nameInUse(f *facts) bool {
	return f.Pod == PodNameTerminating || f.Pod == PodNameTaken
}

// creationBlocked reports whether the pod cannot be created because its name is in use or its claim
// is unavailable. The server does not fail in this state, because its replacement would be blocked
// too.
func creationBlocked(f *facts) bool { return nameInUse(f) || f.Pod == PodClaimUnavailable }

// inOutage reports whether the server waits for a node that is down. It does not fail meanwhile.
func inOutage(f *facts) bool { return f.Outage != "" }

// hasActivity reports whether the agent reports the given activity. The report counts only if the game
// is running but not ready, the agent is connected, and the node is up.
func hasActivity(f *facts, activity Activity) bool {
	return f.Activity == activity && podStarted(f) && (f.Agent == AgentNotReady || f.Agent == AgentNotAnswering) && !inOutage(f)
}

func saving(f *facts) bool { return hasActivity(f, ActivitySaving) }

// mayStillWrite reports whether a save or an upgrade has not been seen to end. The server keeps its Ready
// reason, which protects it from being replaced. The startup deadline limits that protection.
func mayStillWrite(f *facts) bool { return f.Activity == ActivityUnconfirmed && podStarted(f) }

// dead reports whether the game has crashed, although its process is still running.
func dead(f *facts) bool { return hasActivity(f, ActivityDead) }

// deadlinePaused reports whether the startup deadline is paused, because a node is down or the game is saving
// or upgrading its world. The deadline restarts afterwards.
func deadlinePaused(f *facts) bool { return inOutage(f) || saving(f) || upgrading(f) }

// noPod reports whether the server has no pod.
func noPod(f *facts) bool {
	return f.Pod == PodNotCreated || f.Pod == PodAbsent || creationBlocked(f)
}

// podLost reports whether the pod was deleted or evicted. The pod also counts as lost if the server
// is past the Pending phase and has no pod.
func podLost(f *facts) bool {
	switch f.Pod {
	case PodEvicted, PodTerminating, PodAbsent:
		return true
	case PodNotCreated, PodNameTerminating, PodNameTaken, PodClaimUnavailable:
		return f.Phase != v1alpha1.ServerPending
	case PodNotObserved, PodWaiting, PodRunning, PodReady,
		PodFinished, PodGameExited, PodOutOfMemory, PodPrepareFailed:
	}
	return false
}

// podRemoved reports whether a pod existed and was deleted or evicted.
func podRemoved(f *facts) bool {
	return f.Pod == PodEvicted || f.Pod == PodTerminating || f.Pod == PodAbsent
}

func podEnded(f *facts) bool {
	switch f.Pod {
	case PodFinished, PodGameExited, PodOutOfMemory, PodPrepareFailed:
		return true
	case PodNotCreated, PodNameTerminating, PodNameTaken, PodClaimUnavailable, PodNotObserved, PodWaiting,
		PodRunning, PodReady, PodEvicted, PodTerminating, PodAbsent:
	}
	return false
}

func podGone(f *facts) bool { return podLost(f) || podEnded(f) }

func podStarted(f *facts) bool { return f.Pod == PodRunning || f.Pod == PodReady }

func podIs(p Pod) condition { return func(f *facts) bool { return f.Pod == p } }

// podOverdue reports whether the pod's grace period ended at least releaseAfter ago.
func podOverdue(f *facts) bool {
	return f.Pod == PodTerminating && elapsed(f.PodGraceEnds, releaseAfter, f.Now)
}

// podAndAgentReady reports whether both the pod and the agent are ready.
func podAndAgentReady(f *facts) bool { return f.Pod == PodReady && f.Agent == AgentReady }

// readinessLost reports whether the agent or the pod is known to be not ready. An unreachable agent
// or a pod that is missing from the cache does not count.
func readinessLost(f *facts) bool {
	return f.Agent == AgentNotReady || (f.Pod != PodReady && f.Pod != PodNotObserved)
}

// awaitingAgent reports whether the agent may be unreachable only because the leader has just
// changed.
func awaitingAgent(f *facts) bool {
	return f.Agent == AgentUnreachable && f.Pod == PodReady &&
		f.Now.Before(f.LeaderSince.Add(model.LeaderSyncTimeout))
}

func startupExpired(f *facts) bool {
	return elapsed(f.StartedAt, f.Limits.Startup, f.Now) &&
		!creationBlocked(f) && !deadlinePaused(f) && !podAndAgentReady(f) && !awaitingAgent(f)
}

func unresponsive(f *facts) bool {
	return f.Agent == AgentNotAnswering && elapsed(f.NotAnsweringSince, f.Limits.Startup, f.Now) &&
		!deadlinePaused(f) && !hangExpiredInPause(f)
}

// hangExpiredInPause reports whether the game had already been silent for Limits.Startup when the
// startup deadline restarted after a pause. When a paused node returns, its game looks as if
// it had hung all that time. It gets a full startup deadline instead of failing at once.
func hangExpiredInPause(f *facts) bool {
	return f.Phase == v1alpha1.ServerStarting && elapsed(f.NotAnsweringSince, f.Limits.Startup, orNow(f.StartedAt, f.Now))
}

// frozen reports whether the run of the game that was Ready has been silent for the startup deadline.
func frozen(f *facts) bool {
	return runWasReady(f) && podStarted(f) && f.Silence > 0 && f.Silence >= f.Limits.Startup && !deadlinePaused(f)
}

func frozenWorld(f *facts) bool { return isWorld(f) && frozen(f) && !f.Kept.IfFrozen }

func deadWorld(f *facts) bool { return isWorld(f) && runWasReady(f) && dead(f) && !f.Kept.IfFrozen }

// frozenOrDeadWorld reports whether the pod of a persistent server must be replaced, because its game is
// frozen or has crashed without exiting. Such a pod is deleted without waiting for a drain.
func frozenOrDeadWorld(f *facts) bool { return frozenWorld(f) || deadWorld(f) }

// flapping never applies to a world, which has no replacement that could do better.
func flapping(f *facts) bool {
	return !isWorld(f) && f.losses >= maxLosses && !creationBlocked(f) && !inOutage(f)
}

func missedDeadline(f *facts) bool { return f.Failure == FailureDeadline }

// recovered reports whether an ephemeral server that has not exited can become Ready again. Its
// pod and agent must be ready, and it must not be flapping, deleted or retired.
func recovered(f *facts) bool {
	return f.Failure != FailureFinal && podAndAgentReady(f) && f.losses < maxLosses && !deletionRequested(f) && !retireRequested(f)
}

// deadlineRaised reports whether a first start that missed its deadline is within the current one.
func deadlineRaised(f *facts) bool {
	return missedDeadline(f) && !wasReady(f) && f.Pod == PodRunning && f.Now.Before(after(f.StartedAt, f.Limits.Startup))
}

// writesAfterFailure reports whether a Failed world is still writing. It leaves out a crash loop, in which
// each attempt would count as another failure.
func writesAfterFailure(f *facts) bool {
	return (saving(f) || upgrading(f)) && (f.Failure != FailureFinal || f.Run == RunUnchanged)
}

func runWasReady(f *facts) bool { return wasReady(f) && f.Run == RunUnchanged }

func wasReady(f *facts) bool { return !f.ReadySince.IsZero() }

func deletionRequested(f *facts) bool { return f.Deletion == model.DeletionRequested }

func everRegistered(f *facts) bool { return f.Registration.Ever() }

func occupied(f *facts) bool { return f.occupied }

// playersAtRisk reports whether deleting the pod could disconnect a player.
func playersAtRisk(f *facts) bool {
	return f.occupied && f.Registration.Ever() && !podGone(f) && !noPod(f)
}

// hasLatePlayers reports whether a Terminating server has players to drain. This can happen if a
// proxy reserved a seat before it learned that the server was deregistered.
func hasLatePlayers(f *facts) bool {
	return f.Phase == v1alpha1.ServerTerminating && playersAtRisk(f) && !drainExpired(f) && !frozenOrDeadWorld(f)
}

func drainExpired(f *facts) bool { return elapsed(f.DrainStartedAt, f.Limits.Drain, f.Now) }

// retentionExpired is false while a fresh count shows players in a running game.
func retentionExpired(f *facts) bool {
	played := podStarted(f) && f.Counts.State() == model.CountsFresh && f.Counts.Players() > 0
	return elapsed(f.FailedAt, f.Limits.Retention, f.Now) && !played && !f.Kept.AfterRetention
}

// retireRequested reports whether the server has a retire reason that still applies.
func retireRequested(f *facts) bool {
	switch f.Retire {
	case v1alpha1.RetireNone:
		return false
	case v1alpha1.RetireChangeover:
		return f.Spec == model.SpecOld
	case v1alpha1.RetireNodeDraining:
		return f.Node == model.NodeDeparting
	case v1alpha1.RetirePin, v1alpha1.RetireConsolidation, v1alpha1.RetireRequested, v1alpha1.RetireSleep:
	}
	return true
}

// mayStayAwake reports whether a Retiring server must not stop although it is empty. Either its door is
// not known to be closed, or it was unretired and can accept players again.
func mayStayAwake(f *facts) bool {
	return f.Stop == StopAfterClosing && (retireRequested(f) || podAndAgentReady(f))
}

func unretiredWorld(f *facts) bool { return f.Stop == StopAfterClosing && !retireRequested(f) }

// retirementBounded reports whether spec.update.maxStaleSeconds limits the retirement. The limit is
// used only while the retire reason still applies, so that players are not forced to move after the
// spec was reverted.
func retirementBounded(f *facts) bool {
	return f.Limits.MaxStale > 0 && retireRequested(f) &&
		(f.Retire == v1alpha1.RetireChangeover || f.Retire == v1alpha1.RetirePin)
}

func retirementExpired(f *facts) bool {
	return retirementBounded(f) && elapsed(f.RetiringSince, f.Limits.MaxStale, f.Now)
}

// condition is a predicate that a rule evaluates.
type condition func(*facts) bool

func always(*facts) bool { return true }

func not(c condition) condition { return func(f *facts) bool { return !c(f) } }

func all(conditions ...condition) condition {
	return func(f *facts) bool {
		for _, holds := range conditions {
			if !holds(f) {
				return false
			}
		}
		return true
	}
}

func either(a, b condition) condition {
	return func(f *facts) bool { return a(f) || b(f) }
}
