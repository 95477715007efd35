// SPDX-License-Identifier: Apache-2.0

// Package phase is the lifecycle state machine of one server. Decide applies the first matching
// rule from an ordered table. A server that never becomes playable meets the same rules in both kinds
// of group.
package phase

import (
	"time"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
)

// Pod is the observed state of a server's pod.
type Pod uint8

const (
	// PodNotCreated means that the pod has not been created and its name is free.
	PodNotCreated Pod = iota
	// PodNameTerminating means that a terminating pod still uses the name.
	PodNameTerminating
	// PodNameTaken means that another pod uses the name and is not terminating.
	PodNameTaken
	// PodClaimUnavailable means that the pod has not been created because its claim has another owner or
	// is being deleted.
	PodClaimUnavailable
	// PodNotObserved means that the pod was created but is not in the cache yet.
	PodNotObserved
	// PodWaiting means that the pod exists but the game is not running yet.
	PodWaiting
	// PodRunning means that the game is running but the pod is not Ready.
	PodRunning
	// PodReady means that the pod's Ready condition is True.
	PodReady
	// PodFinished means that the game exited on purpose, and that the kubelet restarts it late or never.
	PodFinished
	// PodGameExited means that the game exited for any other reason.
	PodGameExited
	// PodOutOfMemory means that the game was killed because it ran out of memory.
	PodOutOfMemory
	// PodPrepareFailed means that the step that prepares the game's files failed.
	PodPrepareFailed
	// PodEvicted means that the kubelet or a reboot has ended the pod.
	PodEvicted
	// PodTerminating means that the pod has a deletion timestamp.
	PodTerminating
	// PodAbsent means that the pod was created and no longer exists.
	PodAbsent
)

// Agent is the state of the game as reported by the server's agent.
type Agent uint8

const (
	// AgentUnreachable means that the agent is not connected. The state of the game is unknown, which is
	// different from not ready.
	AgentUnreachable Agent = iota
	// AgentNotReady means that the game does not accept players.
	AgentNotReady
	// AgentNotAnswering means that the game does not respond to its agent.
	AgentNotAnswering
	// AgentReady means that the game accepts players.
	AgentReady
)

// Activity is what the current run of a game that is not ready is known to be doing.
type Activity uint8

const (
	// ActivityUnknown means that there is no evidence for any of the others.
	ActivityUnknown Activity = iota
	// ActivitySaving means that the run that was Ready has announced a save or its shutdown.
	ActivitySaving
	// ActivityUpgrading means that an agent before 0.7.0 reports a world upgrade. It applies its own limits.
	ActivityUpgrading
	// ActivityDead means that the game has crashed, although its process still runs.
	ActivityDead
	// ActivityUnconfirmed means that the game was saving or upgrading when its agent became unreachable.
	ActivityUnconfirmed
	// ActivityUpgradeBegun means that the start is a world upgrade. Input.Upgrade has its progress.
	ActivityUpgradeBegun
)

// Upgrade is the progress of a world upgrade. It stays known while the agent is unreachable.
type Upgrade struct {
	// ProgressAt is zero unless the game is upgrading its world, and has made progress.
	ProgressAt time.Time
	// RunStartedAt is the start of the game's container.
	RunStartedAt time.Time
}

// Acceptance indicates whether the server's group and Network exist.
type Acceptance uint8

const (
	// NotAccepted means that the group or the Network was not found.
	NotAccepted Acceptance = iota
	// Accepted means that both were found.
	Accepted
)

// Kind says whether another server can take a server's place.
type Kind uint8

const (
	// Replaceable is a server of an Ephemeral group.
	Replaceable Kind = iota
	// World is a server of a Persistent group.
	World
)

// Run says whether the game's container has exited since the game was last ready.
type Run uint8

const (
	// RunUnchanged means that it has not.
	RunUnchanged Run = iota
	// RunRestarting means that it has. It may be running again.
	RunRestarting
)

// Failure indicates why a server is Failed, which decides whether an ephemeral server can recover.
type Failure uint8

const (
	// FailureFinal means that the game crashed or kept losing readiness.
	FailureFinal Failure = iota
	// FailureDeadline means that the server missed a deadline. It can still become Ready if its pod
	// and its agent become ready.
	FailureDeadline
	// FailureDead means that the game has crashed without exiting. It can still become Ready too, for example
	// if its start script runs Java again.
	FailureDead
)

// Stop says when a Retiring server stops.
type Stop uint8

const (
	// StopWhenEmpty means that the server stops as soon as it has no players.
	StopWhenEmpty Stop = iota
	// StopAfterClosing means that the server's door is not known to be closed, so a player may be on
	// the way.
	StopAfterClosing
)

// Kept says when a world keeps a pod that would otherwise be deleted. ordinals.Prospect decides it.
type Kept struct{ IfFrozen, AfterRetention bool }

// Limits holds the timeouts from the current spec of the server's group.
type Limits struct {
	Startup time.Duration
	// Drain limits the time for moving players off the server. It is 0 in a terminating namespace,
	// where there is no reason to wait.
	Drain     time.Duration
	Retention time.Duration
	// MaxStale limits how long players may stay on a server that a rollout or a pin has retired.
	// Zero means no limit.
	MaxStale time.Duration
}

const (
	// maxLosses limits how often an ephemeral server may lose readiness. A server that reaches this number
	// fails with the reason Flapping.
	maxLosses = 3
	// lossResetAfter is how long a server must stay Ready before its count of readiness losses is
	// reset.
	lossResetAfter = 10 * time.Minute
	// releaseAfter is how long to wait for a pod to disappear after its grace period has ended. The
	// wait is limited, because a pod on a dead node may stay Terminating forever.
	releaseAfter = 30 * time.Second
	// nameInUseRecheck is the polling interval while another pod uses the name. That pod may not be
	// in the manager's cache, so its deletion may cause no event.
	nameInUseRecheck = 5 * time.Second
	// closingRecheck is the polling interval in StopAfterClosing. An agent that cannot confirm a closed
	// door only repeats its report, which causes no event.
	closingRecheck = time.Second
)

// Input is the observed state of a server.
type Input struct {
	Now        time.Time
	Phase      v1alpha1.ServerPhase
	Acceptance Acceptance
	Deletion   model.Deletion
	Retire     v1alpha1.RetireReason
	Spec       model.SpecState
	Node       model.NodeState
	Kind       Kind
	Kept       Kept
	// Failure applies only in the phase Failed.
	Failure Failure
	// Stop applies only in the phase Retiring.
	Stop Stop

	Pod Pod
	Run Run
	// PodGraceEnds is the deletion timestamp of a terminating pod, which is the end of its grace
	// period.
	PodGraceEnds time.Time
	// PodDetail describes how the pod ended, such as "exit code 1", for Decision.Note. It may be
	// empty.
	PodDetail string
	// Outage explains how a node that is down keeps the pod from running. It becomes Decision.Note
	// while the server waits. It is empty if there is no such node, or if the server should not
	// wait for it.
	Outage string

	Agent Agent
	// NotAnsweringSince is the time at which the agent first reported AgentNotAnswering.
	NotAnsweringSince time.Time
	// Silence is how long the agent has had no sign of life from the game. It is 0 without such evidence.
	Silence  time.Duration
	Activity Activity
	Upgrade  Upgrade
	// LeaderSince is the time at which this manager became the leader. Agents need some time to
	// connect to a new leader.
	LeaderSince time.Time

	model.Presence
	model.Clocks
	// Losses is the number of times that the server has lost readiness, according to its status.
	Losses int
	Limits Limits
}
