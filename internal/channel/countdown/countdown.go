// SPDX-License-Identifier: Apache-2.0

// Package countdown decides when players are warned of a stop. A proxy warns its own players, and an agent
// those of a game that logs them in.
package countdown

import (
	"slices"
	"time"
)

const (
	// Grace delays the first warning of a drain, so that a player who is moved at once gets none. It is
	// also the minimum time between two warnings.
	Grace = 5 * time.Second
	// LastReminder is the remaining time at the last warning.
	LastReminder = 10 * time.Second

	// drainHorizon is the time before the end of a drain at which warnings start.
	drainHorizon = 5 * time.Minute
	// restartHorizon is longer than any warning time, because the manager decides when warnings start.
	restartHorizon = time.Hour
)

// reminders are the remaining times at which a warning is repeated.
var reminders = []time.Duration{time.Minute, 30 * time.Second, LastReminder}

// restartReminders are the remaining times at which the warning of a scheduled restart is repeated.
var restartReminders = append([]time.Duration{15 * time.Minute, 10 * time.Minute, 5 * time.Minute, 2 * time.Minute}, reminders...)

// Deadline is the time at which a drain disconnects its remaining players, or at which a scheduled
// restart starts a drain.
type Deadline struct {
	At time.Time
	// Server is empty for the drain of a proxy.
	Server string
	// Horizon is the time before At at which warnings start.
	Horizon time.Duration
	Restart bool
}

// OfDrain returns the deadline of a drain.
func OfDrain(server string, at time.Time) Deadline {
	return Deadline{At: at, Server: server, Horizon: drainHorizon}
}

// OfRestart returns the deadline of an announced restart.
func OfRestart(server string, at time.Time) Deadline {
	return Deadline{At: at, Server: server, Horizon: restartHorizon, Restart: true}
}

// Left returns the remaining time as players read it: a number, and time.Second or time.Minute.
func (end Deadline) Left(now time.Time) (int, time.Duration) {
	unit, left := time.Second, end.At.Sub(now)
	if left >= 2*time.Minute {
		unit = time.Minute
	}
	return int(left.Round(unit) / unit), unit
}

// State tracks the warnings of one deadline. The zero value has seen none.
type State struct {
	server string
	// restartAt is zero unless the countdown is for a scheduled restart.
	restartAt time.Time
	// quietUntil is the earliest time for the next warning.
	quietUntil time.Time
	// warnedAt is zero before the first warning.
	warnedAt time.Time
}

// Next returns the following state, and whether a warning is due now.
func (s State) Next(end Deadline, now time.Time) (State, bool) {
	fresh := State{server: end.Server, quietUntil: now.Add(Grace)}
	if end.Restart {
		// No one is moved before a scheduled restart, so its first warning needs no grace.
		fresh.restartAt, fresh.quietUntil = end.At, now
	}
	if s == (State{}) || s.server != fresh.server || !s.restartAt.Equal(fresh.restartAt) {
		s = fresh
	}
	if !s.due(end, now) {
		return s, false
	}
	s.warnedAt, s.quietUntil = now, now.Add(Grace)
	return s, true
}

func (s State) due(end Deadline, now time.Time) bool {
	left := end.At.Sub(now)
	if now.Before(s.quietUntil) || left > end.Horizon || left < time.Second {
		return false
	}
	// A reminder that closely follows the previous warning is skipped.
	previous := end.At.Sub(s.warnedAt.Add(Grace))
	marks := reminders
	if end.Restart {
		marks = restartReminders
	}
	return s.warnedAt.IsZero() || slices.ContainsFunc(marks, func(mark time.Duration) bool { return left <= mark && mark < previous })
}
