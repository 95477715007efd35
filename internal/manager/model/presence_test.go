// SPDX-License-Identifier: Apache-2.0

package model_test

import (
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/spawnery/spawnery-operator/internal/manager/model"
)

var now = time.Date(2026, 9, 18, 20, 0, 0, 0, time.UTC)

func ago(d time.Duration) time.Time { return now.Add(-d) }

func TestOccupied(t *testing.T) {
	confirmed := model.EmptyRosterSince(ago(model.RosterConfirmDelay))
	recent := model.EmptyRosterSince(ago(model.RosterConfirmDelay - time.Second))
	tests := map[string]struct {
		presence model.Presence
		want     bool
	}{
		"a fresh player count makes an unregistered server occupied": {
			model.Presence{Counts: model.Fresh(1, now)}, true,
		},
		"a never registered server with an unknown count is empty": {
			model.Presence{}, false,
		},
		"a never registered server with a stale count is empty": {
			model.Presence{Counts: model.Stale(3, ago(time.Minute))}, false,
		},
		"a fresh zero is empty": {
			model.Presence{Registration: model.Registered, Counts: model.Fresh(0, now)}, false,
		},
		"a connecting player overrides a fresh zero": {
			model.Presence{Registration: model.Registered, Counts: model.Fresh(0, now), Roster: model.OccupiedRoster()}, true,
		},
		"unknown counts are occupied": {
			model.Presence{Registration: model.Registered}, true,
		},
		"unknown counts stay occupied after deregistration": {
			model.Presence{Registration: model.Deregistered}, true,
		},
		"a stale zero is occupied": {
			model.Presence{Registration: model.Registered, Counts: model.Stale(0, ago(time.Minute))}, true,
		},
		"rosters that were empty for a minute replace unknown counts": {
			model.Presence{Registration: model.Registered, Roster: confirmed}, false,
		},
		"rosters that were empty for a minute replace stale counts": {
			model.Presence{Registration: model.Registered, Counts: model.Stale(2, ago(time.Hour)), Roster: confirmed}, false,
		},
		"rosters that were empty for less than a minute are ignored": {
			model.Presence{Registration: model.Registered, Roster: recent}, true,
		},
		"empty rosters never override a fresh player count": {
			model.Presence{Registration: model.Registered, Counts: model.Fresh(1, now), Roster: confirmed}, true,
		},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			if got := tt.presence.Occupied(now); got != tt.want {
				t.Errorf("Occupied() = %v, want %v", got, tt.want)
			}
		})
	}
}

func anyPresence(t *rapid.T) model.Presence {
	sampled := ago(time.Duration(rapid.IntRange(0, 300).Draw(t, "sampleAge")) * time.Second)
	players := rapid.IntRange(-1, 3).Draw(t, "players")
	counts := rapid.SampledFrom([]model.Counts{{}, model.Fresh(players, sampled), model.Stale(players, sampled)})
	since := ago(time.Duration(rapid.IntRange(-10, 120).Draw(t, "agreed")) * time.Second)
	rosters := rapid.SampledFrom([]model.Roster{{}, model.OccupiedRoster(), model.EmptyRosterSince(since)})
	registrations := rapid.SampledFrom([]model.Registration{model.NeverRegistered, model.Registered, model.Deregistered})
	return model.Presence{
		Registration: registrations.Draw(t, "registration"),
		Counts:       counts.Draw(t, "counts"),
		Roster:       rosters.Draw(t, "roster"),
	}
}

func TestOccupiedChangesOnlyAtClearsAt(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		p := anyPresence(t)
		later := now.Add(time.Duration(rapid.IntRange(0, 200).Draw(t, "wait")) * time.Second)
		clears := p.ClearsAt(now)
		want := p.Occupied(now)
		if !clears.IsZero() && !later.Before(clears) {
			want = false
		}
		if got := p.Occupied(later); got != want {
			t.Fatalf("%+v: Occupied(%v later) = %v, want %v; clears at %v", p, later.Sub(now), got, want, clears)
		}
	})
}

func TestEmptySince(t *testing.T) {
	earlier := ago(time.Hour)
	tests := map[string]struct {
		presence model.Presence
		previous time.Time
		want     time.Time
	}{
		"begins at the first fresh zero":           {model.Presence{Registration: model.Registered, Counts: model.Fresh(0, now)}, time.Time{}, now},
		"is kept by further zeros":                 {model.Presence{Registration: model.Registered, Counts: model.Fresh(0, now)}, earlier, earlier},
		"ends with a player":                       {model.Presence{Counts: model.Fresh(1, now)}, earlier, time.Time{}},
		"ends with a connecting player":            {model.Presence{Counts: model.Fresh(0, now), Roster: model.OccupiedRoster()}, earlier, time.Time{}},
		"survives a restart of the manager":        {model.Presence{}, earlier, earlier},
		"does not begin without a count":           {model.Presence{}, time.Time{}, time.Time{}},
		"does not begin with a stale zero":         {model.Presence{Counts: model.Stale(0, earlier)}, time.Time{}, time.Time{}},
		"survives a stale zero":                    {model.Presence{Counts: model.Stale(0, earlier)}, earlier, earlier},
		"ends with a stale player count":           {model.Presence{Counts: model.Stale(1, earlier)}, earlier, time.Time{}},
		"does not begin before registration":       {model.Presence{Registration: model.NeverRegistered, Counts: model.Fresh(0, now)}, time.Time{}, time.Time{}},
		"begins on a deregistered server":          {model.Presence{Registration: model.Deregistered, Counts: model.Fresh(0, now)}, time.Time{}, now},
		"does not begin while players are present": {model.Presence{Counts: model.Fresh(2, now)}, time.Time{}, time.Time{}},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			if got := tt.presence.EmptySince(tt.previous, now); !got.Equal(tt.want) {
				t.Errorf("EmptySince() = %v, want %v", got, tt.want)
			}
		})
	}
}

func TestSeatedCountDoesNotAffectOccupancy(t *testing.T) {
	occupied := model.Presence{Registration: model.Registered, Counts: model.Fresh(1, now).WithSeated(0)}
	if occupied.Counts.Seated() != 0 || occupied.Counts.Players() != 1 || occupied.Counts.KnownEmpty() || !occupied.Occupied(now) {
		t.Errorf("presence = %+v, want no taken seat, one player and occupied", occupied)
	}
	if got := model.Fresh(3, now); got.Seated() != 3 || got.WithSeated(-1).Seated() != 0 {
		t.Errorf("Seated() = %d, and %d after setting -1; want 3 and 0", got.Seated(), got.WithSeated(-1).Seated())
	}
}

func TestAnEmptyRosterMattersOnlyWhereDependsOnEmptyRosterSaysSo(t *testing.T) {
	for _, registration := range []model.Registration{model.NeverRegistered, model.Registered, model.Deregistered} {
		for _, counts := range []model.Counts{{}, model.Fresh(0, now), model.Fresh(1, now), model.Stale(0, now), model.Stale(1, now)} {
			for _, since := range []time.Time{now, ago(model.RosterConfirmDelay)} {
				unknown := model.Presence{Registration: registration, Counts: counts}
				empty := model.Presence{Registration: registration, Counts: counts, Roster: model.EmptyRosterSince(since)}
				same := unknown.Occupied(now) == empty.Occupied(now) && unknown.ClearsAt(now).Equal(empty.ClearsAt(now)) &&
					unknown.EmptySince(time.Time{}, now).Equal(empty.EmptySince(time.Time{}, now))
				if !same && !unknown.DependsOnEmptyRoster() {
					t.Errorf("an empty roster changes a result for %+v, but DependsOnEmptyRoster() = false", unknown)
				}
			}
		}
	}
}
