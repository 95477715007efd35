// SPDX-License-Identifier: Apache-2.0

package model

import (
	"time"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

// MinRoundDuration is how long an ephemeral server must have been Ready before an exit with code 0
// counts as the end of a round, if no plugin has reported that end.
const MinRoundDuration = 60 * time.Second

// RunEvent is what has ended a run.
type RunEvent uint8

const (
	// RunTimedOut means that the server missed a deadline, kept losing readiness or lost its container,
	// for an unknown cause.
	RunTimedOut RunEvent = iota
	// RunFrozen means that the agent has had no answer from the game for the whole startup deadline.
	RunFrozen
	// RunExitedWithError means that the game exited with a code other than 0, or ran out of memory.
	RunExitedWithError
	// RunExitedCleanly means that the game exited with code 0.
	RunExitedCleanly
	// RunDied means that the game has crashed, and that its container still runs.
	RunDied
)

// Run is the evidence about one run of a game's container. An ephemeral server has one run. The
// kubelet starts a new run of a world after each exit.
type Run struct {
	Event RunEvent
	// WasReady is true if the server was Ready during this run. ReadyFor says for how long.
	WasReady bool
	ReadyFor time.Duration
	// World is true for a persistent server.
	World bool
	// RoundEnded is true if a plugin has reported the end of the round.
	RoundEnded bool
	// CrashReported is true if the game wrote a crash report during this run.
	CrashReported bool
}

// Outcome is the one table that tells a failed start, a crash, a freeze and an intended stop apart.
// The first matching row wins.
func (r Run) Outcome() v1alpha1.RunOutcome {
	switch {
	case !r.WasReady:
		return v1alpha1.RunFailedStart
	case r.Event == RunTimedOut:
		return v1alpha1.RunUnready
	case r.Event == RunFrozen:
		return v1alpha1.RunFreeze
	case r.Event == RunExitedWithError, r.Event == RunDied, r.CrashReported:
		return v1alpha1.RunCrash
	case r.World, r.RoundEnded, r.ReadyFor >= MinRoundDuration:
		return v1alpha1.RunStop
	}
	return v1alpha1.RunCrash
}

// LastRun is the latest run of a server's game that has ended. It is zero if none has.
type LastRun struct {
	Outcome v1alpha1.RunOutcome
	EndedAt time.Time
	// DownloadOutage is true for a start that failed because a download service was unavailable.
	DownloadOutage bool
}

// Crashed reports whether the game was Ready, and then crashed or froze.
func (r LastRun) Crashed() bool {
	return r.Outcome == v1alpha1.RunCrash || r.Outcome == v1alpha1.RunFreeze
}

// FailedToStart reports whether FailedAt is the time of a failed start. Each failure of a world is one,
// because a world fails only if it does not become playable again.
func (s *Server) FailedToStart() bool {
	return !s.FailedAt.IsZero() && (s.Ordinal != NoOrdinal || s.ReadySince.IsZero())
}

// Hangs reports whether a Failed server's pod has not ended.
func (s *Server) Hangs() bool {
	return s.MissedStartup || s.Dead || s.LastRun.Outcome == v1alpha1.RunFreeze
}
