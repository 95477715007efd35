// SPDX-License-Identifier: Apache-2.0

package observe

import (
	"cmp"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/phase"
)

// GameContainer describes the runs of the game's container, according to the pod's status.
type GameContainer struct {
	// Restarts is the container's restart count, which identifies its latest run.
	Restarts int32
	// LastExit is zero if the container has not exited.
	LastExit v1alpha1.GameRun
	// StartedAt is zero unless the container runs.
	StartedAt time.Time
	// CrashReported is true if the container runs, and has written a crash report since it started.
	CrashReported bool
	// RestartedCrash is the time of a crash after which the running container has started the game again.
	RestartedCrash *metav1.Time
}

// exited reports whether the latest run has ended.
func (g GameContainer) exited() bool {
	return g.LastExit.Outcome != "" && g.LastExit.RestartCount == g.Restarts
}

// runOf says whether the run of the game that was last Ready has ended.
func (l *Lifecycle) runOf(status *v1alpha1.ServerStatus) phase.Run {
	if l.Game.exited() || l.Game.Restarts > l.readyRestartCount(status) {
		return phase.RunRestarting
	}
	return phase.RunUnchanged
}

// readyRestartCount returns the new value of status.readyRestartCount.
func (l *Lifecycle) readyRestartCount(previous *v1alpha1.ServerStatus) int32 {
	if l.Pod == phase.PodReady && agentState(l.Agent) == phase.AgentReady {
		return l.Game.Restarts
	}
	return previous.ReadyRestartCount
}

// silence returns for how long a connected agent has had no answer from its game. The agent measures
// this itself, so the time does not grow while the agent or its node is silent.
func (l *Lifecycle) silence() time.Duration {
	if !l.Agent.Connected {
		return 0
	}
	return seconds(l.Agent.Report.GetSilentSeconds())
}

// activity returns the part of the agent's report that refers to the current run. A game saves its world
// after a crash too, so a save comes first.
func (l *Lifecycle) activity(status *v1alpha1.ServerStatus) phase.Activity {
	switch reported := l.Agent.Report.GetActivity(); {
	case agentState(l.Agent) == phase.AgentUnreachable && gameWrites(status):
		return phase.ActivityUnconfirmed
	case reported.GetSaving() && status.ReadySince != nil && l.runOf(status) == phase.RunUnchanged:
		return phase.ActivitySaving
	case reported.GetDead() && !reported.GetSaving() && l.Game.CrashReported:
		return phase.ActivityDead
	case reported.GetUpgrade() != nil:
		return phase.ActivityUpgradeBegun
	case reported.GetUpgrading():
		return phase.ActivityUpgrading
	}
	return phase.ActivityUnknown
}

// upgradeProgressAt returns the new value of status.upgradeProgressAt. An agent that is unreachable or has
// restarted does not change it.
func (l *Lifecycle) upgradeProgressAt(status *v1alpha1.ServerStatus) time.Time {
	if agentState(l.Agent) != phase.AgentUnreachable && l.activity(status) != phase.ActivityUpgradeBegun {
		return time.Time{}
	}
	recorded := model.FromAPITime(status.UpgradeProgressAt)
	if !l.Agent.Connected {
		return recorded
	}
	return model.Later(recorded, l.Agent.UpgradeProgressAt.Truncate(time.Second))
}

// IsUpgrading reports whether the game is upgrading its world, so that nothing should stop it.
func IsUpgrading(status *v1alpha1.ServerStatus) bool {
	return status.Phase == v1alpha1.ServerStarting && hasReadyReason(status, v1alpha1.ReasonUpgradingWorld)
}

// gameWrites reports whether the game is saving or upgrading its world.
func gameWrites(status *v1alpha1.ServerStatus) bool {
	return hasReadyReason(status, v1alpha1.ReasonSavingWorld, v1alpha1.ReasonUpgradingWorld)
}

// GameIsDead reports whether the game has crashed, and its process has not exited.
func GameIsDead(status *v1alpha1.ServerStatus) bool {
	return hasReadyReason(status, v1alpha1.ReasonGameCrashed) && status.LastRun.ExitCode == nil
}

// LastRun returns the new value of status.lastRun.
func (l *Lifecycle) LastRun(previous *v1alpha1.ServerStatus, d phase.Decision) v1alpha1.GameRun {
	last := previous.LastRun
	if GameIsDead(previous) && d.Next == v1alpha1.ServerTerminating {
		// The end of its pod belongs to the same incident.
		return last
	}
	if supersedes(l.Game.LastExit, last) {
		last = l.Game.LastExit
		last.EndedAt = cmp.Or(last.EndedAt, model.ToAPITime(l.Now))
		if GameIsDead(previous) && last.RestartCount == previous.LastRun.RestartCount {
			// The time identifies a crash, and this one has been counted.
			last.EndedAt = previous.LastRun.EndedAt
		}
	}
	if d.Outcome == "" || l.Game.exited() {
		return l.withRestartedCrash(last, previous)
	}
	return l.runWithoutExit(d, last)
}

// runWithoutExit describes a run that a decision has ended. If an outage has ended the run before it, that
// outage has used up the startup deadline.
func (l *Lifecycle) runWithoutExit(d phase.Decision, last v1alpha1.GameRun) v1alpha1.GameRun {
	run := v1alpha1.GameRun{Outcome: d.Outcome, EndedAt: model.ToAPITime(l.Now), RestartCount: l.Game.Restarts}
	if d.Reason != v1alpha1.ReasonGameCrashed && run.Outcome == v1alpha1.RunFailedStart && last.RestartCount == run.RestartCount-1 {
		run.DownloadOutage = last.DownloadOutage
	}
	return run
}

// withRestartedCrash returns the crash that a script in the container has hidden, or else last. A run that
// was recorded after the crash report is the same incident.
func (l *Lifecycle) withRestartedCrash(last v1alpha1.GameRun, status *v1alpha1.ServerStatus) v1alpha1.GameRun {
	crashed := l.Game.RestartedCrash
	if crashed == nil || status.ReadySince == nil || last.EndedAt != nil && !last.EndedAt.Before(crashed) {
		return last
	}
	return v1alpha1.GameRun{Outcome: model.Run{Event: model.RunDied, WasReady: true}.Outcome(), EndedAt: crashed, RestartCount: l.Game.Restarts}
}

// supersedes reports whether an exit replaces the record. An exit is judged once, because later runs
// change the evidence. Only a crash report may arrive late.
func supersedes(exit, recorded v1alpha1.GameRun) bool {
	switch {
	case exit.Outcome == "":
		return false
	case recorded.Outcome == "" || exit.RestartCount != recorded.RestartCount:
		return exit.RestartCount >= recorded.RestartCount
	case recorded.ExitCode == nil:
		// The exit of a frozen game belongs to the same incident.
		return recorded.Outcome != v1alpha1.RunFreeze
	}
	return recorded.Outcome == v1alpha1.RunStop && exit.Outcome == v1alpha1.RunCrash
}

// lastRunOf reads status.lastRun. A server that failed under a manager before 0.5.0 has none.
func lastRunOf(status *v1alpha1.ServerStatus) model.LastRun {
	if status.LastRun.Outcome == "" && status.FailedAt != nil {
		return model.LastRun{Outcome: model.Run{WasReady: status.ReadySince != nil}.Outcome(), EndedAt: status.FailedAt.Time}
	}
	last := &status.LastRun
	return model.LastRun{Outcome: last.Outcome, EndedAt: model.FromAPITime(last.EndedAt), DownloadOutage: ptr.Deref(last.DownloadOutage, false)}
}

// GameAfterExit returns the state of a game that may have exited or died, and may have been restarted since.
func GameAfterExit(status *v1alpha1.ServerStatus) model.GameState {
	switch last := status.LastRun; {
	case last.ExitCode == nil && !GameIsDead(status), last.RestartCount < status.ReadyRestartCount:
	case last.Outcome == v1alpha1.RunFailedStart:
		return model.GameFailedToStart
	case last.Outcome == v1alpha1.RunCrash:
		return model.GameCrashed
	}
	return model.GameMayRun
}
