// SPDX-License-Identifier: Apache-2.0

package backoff

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
)

const (
	// RepeatedRuns is the number of short runs that make an outage. An owner may well stop a game twice.
	RepeatedRuns = 3
	// shortWorldRun is the time for which a world must stay Ready. An ephemeral server must last a round.
	shortWorldRun = 2 * time.Minute
)

// ShortRuns counts the consecutive short runs of a world, or of all ephemeral servers of a group.
// v1alpha1.ShortRuns stores it. An entry without a count keeps earlier runs from being counted again.
type ShortRuns struct {
	Ordinal, Count int
	LastAt         time.Time
}

// Repeated reports whether the game keeps stopping.
func (r ShortRuns) Repeated() bool { return r.Count >= RepeatedRuns }

// StaysUpAfter returns how long the game must be Ready to end the series.
func (r ShortRuns) StaysUpAfter() time.Duration {
	if r.Ordinal == model.NoOrdinal {
		return model.MinRoundDuration
	}
	return shortWorldRun
}

// RunHistory is the input of CountShortRuns.
type RunHistory struct {
	Previous []ShortRuns
	Servers  []model.Server
	// Closed reports whether the owner has turned off an ordinal, or for NoOrdinal the group.
	Closed func(ordinal int) bool
	// Startup is the group's own startup deadline. It extends the quiet period, so that slow starts count too.
	Startup time.Duration
}

// CountShortRuns returns the updated entries, the worst first, and the time at which a repeated one may
// end. An edit ends none, because only a game that stays up shows that players can play again.
func CountShortRuns(h RunHistory, now time.Time) ([]ShortRuns, time.Time) {
	memory := quietPeriod + h.Startup
	entries := map[int]*ShortRuns{}
	for _, runs := range h.Previous {
		if now.Sub(runs.LastAt) < memory {
			entries[runs.Ordinal] = &runs
		}
	}
	for _, s := range exitedAfter(now.Add(-memory), h.Servers) {
		runs := cmp.Or(entries[s.Ordinal], &ShortRuns{Ordinal: s.Ordinal})
		if runs.add(s); !runs.LastAt.IsZero() {
			entries[s.Ordinal] = runs
		}
	}
	var counted []ShortRuns
	var recheck time.Time
	for runs := range maps.Values(entries) {
		up := runs.staysUpAt(h.Servers)
		if h.Closed(runs.Ordinal) || !up.IsZero() && !now.Before(up) {
			runs.Count = 0
		}
		if counted = append(counted, *runs); runs.Repeated() {
			recheck = model.Earliest(recheck, up, runs.LastAt.Add(memory))
		}
	}
	// Among many worlds, a newer entry must not displace an older one before that can grow.
	slices.SortFunc(counted, func(a, b ShortRuns) int {
		return cmp.Or(cmp.Compare(b.Count, a.Count), a.LastAt.Compare(b.LastAt), cmp.Compare(a.Ordinal, b.Ordinal))
	})
	return counted[:min(len(counted), v1alpha1.MaxShortRuns)], recheck
}

// exitedAfter returns the servers whose game was Ready, has stopped or crashed after a time, and has not
// become Ready again, in the order of these ends. A stop that deletes the pod is not in LastRun.
func exitedAfter(last time.Time, servers []model.Server) []*model.Server {
	var exited []*model.Server
	for i := range servers {
		s := &servers[i]
		ended := s.LastRun.Outcome == v1alpha1.RunStop || s.LastRun.Outcome == v1alpha1.RunCrash
		if ended && s.LastRun.EndedAt.After(last) && !s.ReadySince.IsZero() && !s.ReadySince.After(s.LastRun.EndedAt) {
			exited = append(exited, s)
		}
	}
	slices.SortStableFunc(exited, func(a, b *model.Server) int { return a.LastRun.EndedAt.Compare(b.LastRun.EndedAt) })
	return exited
}

// add counts a server's last run. Servers that ran side by side count once.
func (r *ShortRuns) add(s *model.Server) {
	finishedRound := s.Ordinal == model.NoOrdinal && s.LastRun.Outcome == v1alpha1.RunStop
	switch end := s.LastRun.EndedAt; {
	case !end.After(r.LastAt):
	case finishedRound || end.Sub(s.ReadySince) >= r.StaysUpAfter():
		r.Count = 0
	case s.ReadySince.After(r.LastAt):
		r.Count, r.LastAt = r.Count+1, end
	}
}

// staysUpAt returns the time at which a Ready server has stayed up. It is zero without one.
func (r ShortRuns) staysUpAt(servers []model.Server) time.Time {
	var at time.Time
	for i := range servers {
		if s := &servers[i]; s.Ordinal == r.Ordinal && s.Phase == v1alpha1.ServerReady {
			at = model.Earliest(at, s.ReadySince.Add(r.StaysUpAfter()))
		}
	}
	return at
}
