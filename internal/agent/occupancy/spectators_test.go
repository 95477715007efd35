// SPDX-License-Identifier: Apache-2.0

package occupancy_test

import (
	"testing"

	"github.com/spawnery/spawnery-operator/internal/agent/occupancy"
	"github.com/spawnery/spawnery-operator/internal/channel/seatrequest"
)

var twoEnforced = occupancy.Limits{Slots: 10, Playable: 2, PlayableRule: occupancy.Enforced}

func observeOnline(tr *occupancy.Tracker, list ...seatrequest.Player) {
	tr.Observe(occupancy.Sample{At: start, Online: len(list), Players: list})
}

func TestSpectatorsCountAsPlayersUntilReportedAfterRestart(t *testing.T) {
	for name, tr := range map[string]func() *occupancy.Tracker{
		"report after the sample": func() *occupancy.Tracker {
			tr := newOpenTracker(twoEnforced, player(90), player(1))
			expectRefused(t, tr, start, byName(player(2)), seatrequest.PlayableSeatsTaken)
			tr.SetReportedSpectators([]seatrequest.Player{player(90)})
			return tr
		},
		"report before the sample": func() *occupancy.Tracker {
			tr := newOpenTracker(twoEnforced)
			tr.SetReportedSpectators([]seatrequest.Player{player(90)})
			observeOnline(tr, player(90), player(1))
			return tr
		},
		"name in a different case": func() *occupancy.Tracker {
			tr := newOpenTracker(twoEnforced, player(90), player(1))
			tr.SetReportedSpectators([]seatrequest.Player{{Name: "PLAYER90"}})
			return tr
		},
	} {
		t.Run(name, func(t *testing.T) {
			tr := tr()
			mustReserve(t, tr, start, byName(player(2)))
			expectRefused(t, tr, start, byName(player(3)), seatrequest.PlayableSeatsTaken)
		})
	}
}

// The list passed to SetReportedSpectators may be older than a seat request. So the request's
// Bypass field decides whether the player is a spectator.
func TestSeatRequestOverridesSpectatorReport(t *testing.T) {
	tr := newOpenTracker(twoEnforced)
	tr.SetReportedSpectators([]seatrequest.Player{player(1)})
	mustReserve(t, tr, start, byName(player(1)))
	mustReserve(t, tr, start, byName(player(2)))
	observeOnline(tr, player(1), player(2))
	tr.SetReportedSpectators([]seatrequest.Player{player(1)})
	expectRefused(t, tr, start, byName(player(3)), seatrequest.PlayableSeatsTaken)

	spectator := byName(player(90))
	spectator.Bypass = true
	mustReserve(t, tr, start, spectator)
	observeOnline(tr, player(1), player(90))
	tr.SetReportedSpectators(nil)
	mustReserve(t, tr, start, byName(player(3)))
}

func TestReportedSpectatorWhoRejoinsAsPlayerIsCounted(t *testing.T) {
	tr := newOpenTracker(twoEnforced, player(90), player(1))
	tr.SetReportedSpectators([]seatrequest.Player{player(90)})
	observeOnline(tr, player(1))
	mustReserve(t, tr, start, byName(player(90)))
	observeOnline(tr, player(1), player(90))
	expectRefused(t, tr, start, byName(player(2)), seatrequest.PlayableSeatsTaken)
}

func TestSpectatorReportIgnoresOfflinePlayers(t *testing.T) {
	tr := newOpenTracker(twoEnforced, player(1), player(2))
	tr.SetReportedSpectators([]seatrequest.Player{player(90)})
	expectRefused(t, tr, start, byName(player(90)), seatrequest.PlayableSeatsTaken)
}
