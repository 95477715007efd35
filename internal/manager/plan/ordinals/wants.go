// SPDX-License-Identifier: Apache-2.0

package ordinals

import (
	"time"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
)

// want says why a world must run. The zero value means that it may sleep.
type want struct {
	reason v1alpha1.AwakeReason
	// until is the earliest time at which the world may sleep. It is zero if that time is unknown.
	until time.Time
}

// wantOf returns what keeps a world of a group with spec.sleep awake. s is nil if it has no Server.
func wantOf(in *Input, record *World, s *model.Server) want {
	worlds := &in.Worlds
	switch {
	case worlds.Awaited[record.Ordinal], s != nil && mayHavePlayers(s):
		return want{reason: v1alpha1.AwakePlayers}
	case worlds.AllAwake != "":
		return want{reason: worlds.AllAwake}
	case record.LastStart == 0 && !worlds.Pool.active():
		return want{reason: v1alpha1.AwakeFirstStart}
	}
	limited := []want{{v1alpha1.AwakeWindow, worlds.WindowEnd}, {v1alpha1.AwakeRequested, worlds.Requests[record.Ordinal]}}
	switch {
	case s == nil || !mayServe(s):
		limited = append(limited, want{v1alpha1.AwakeIdle, restartUntil(in, record, s)})
	case !counted(s) || s.EmptySince.IsZero():
		// The time without players has not begun. A start is never aborted.
		return want{reason: firstOpen(in.Now, append(limited, want{v1alpha1.AwakeIdle, in.Now.Add(worlds.After)})).reason}
	default:
		limited = append(limited, want{v1alpha1.AwakePlugin, s.AwakeUntil}, want{v1alpha1.AwakeIdle, s.EmptySince.Add(worlds.After)})
	}
	return firstOpen(in.Now, limited)
}

// firstOpen returns the first reason that has not ended, and the time at which the last one ends.
func firstOpen(now time.Time, wants []want) want {
	var found want
	for _, w := range wants {
		if !w.until.After(now) {
			continue
		}
		if found.reason == "" {
			found.reason = w.reason
		}
		found.until = model.Later(found.until, w.until)
	}
	return found
}

// mayServe reports whether a server runs or starts, or can still be kept from falling asleep.
func mayServe(s *model.Server) bool {
	switch s.Phase {
	case v1alpha1.ServerDraining, v1alpha1.ServerTerminating, v1alpha1.ServerFailed:
		return false
	case v1alpha1.ServerPending, v1alpha1.ServerStarting, v1alpha1.ServerReady, v1alpha1.ServerRetiring:
	}
	return s.Deletion == model.DeletionNone && (s.Retire == v1alpha1.RetireNone || s.Retire == v1alpha1.RetireSleep)
}

// counted reports whether a server has finished its start, so that its player count matters.
func counted(s *model.Server) bool {
	return s.Phase == v1alpha1.ServerReady || s.Phase == v1alpha1.ServerRetiring
}

// mayHavePlayers is stricter than Server.MayHavePlayers. Only a fresh count of zero makes a world empty.
func mayHavePlayers(s *model.Server) bool {
	return mayServe(s) && counted(s) && (!s.Counts.KnownEmpty() || s.Roster.State() == model.RosterOccupied)
}

// restartUntil returns the time until which a world that has lost its server is started again. A
// rollout, a crash or an eviction does not end the time that the world had left, so a rollout still
// tests the new spec on one world before it stops the next.
func restartUntil(in *Input, record *World, s *model.Server) time.Time {
	limit := in.Now.Add(in.Worlds.After).Truncate(time.Second)
	switch {
	case s != nil && s.Retire == v1alpha1.RetireSleep:
	case record.State == v1alpha1.WorldAwake && record.AwakeUntil.IsZero():
		return limit
	case record.AwakeUntil.IsZero():
	case record.Reason == v1alpha1.AwakeIdle, record.Reason == v1alpha1.AwakePlugin:
		return model.Earliest(record.AwakeUntil, limit)
	}
	return time.Time{}
}
