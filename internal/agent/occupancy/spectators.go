// SPDX-License-Identifier: Apache-2.0

package occupancy

import (
	"maps"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/channel/seatrequest"
)

// A spectator is a player who may join full rounds. Spectators do not count against the limit on
// playable seats, so an admin who watches a round keeps no player out. The manager still counts
// them, so a group may start its next server slightly early. A restarted agent counts spectators as
// players until the proxies report them.

// SetReportedSpectators records the spectators that the proxies report. The list affects only
// players who got no seat from this Tracker. For all other players, Bypass in the seat request
// decides, because the request may be newer than the list.
func (t *Tracker) SetReportedSpectators(spectators []seatrequest.Player) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.reportedSpectators = make(map[string]bool, len(spectators))
	for _, player := range spectators {
		t.reportedSpectators[nameKey(player)] = true
	}
	t.adoptReportedSpectators()
}

// trackUnadmitted updates t.unadmitted. It adds the players who have come online without a seat,
// and removes those who have left.
func (t *Tracker) trackUnadmitted(previous playerSet) {
	seated := t.seatHolders(func(*seat) bool { return true })
	for name := range t.online.names {
		if !previous.names[name] && !seated[name] {
			t.unadmitted[name] = true
		}
	}
	maps.DeleteFunc(t.unadmitted, func(name string, _ bool) bool { return !t.online.names[name] })
	t.adoptReportedSpectators()
}

// adoptReportedSpectators moves the players who are in t.reportedSpectators from t.unadmitted to
// t.spectators.
func (t *Tracker) adoptReportedSpectators() {
	for name := range t.unadmitted {
		if t.reportedSpectators[name] {
			t.spectators[name] = true
			delete(t.unadmitted, name)
		}
	}
}

// spectatorCount returns the number of taken seats that belong to spectators.
func (t *Tracker) spectatorCount() int {
	waiting := t.seatHolders((*seat).isWaiting)
	count := 0
	for name := range t.spectators {
		if t.online.names[name] || waiting[name] {
			count++
		}
	}
	return count
}

// pruneSpectators removes the spectators who have left. It needs a sample that names all players.
func (t *Tracker) pruneSpectators() {
	seated := t.seatHolders(func(*seat) bool { return true })
	maps.DeleteFunc(t.spectators, func(name string, _ bool) bool { return !t.online.names[name] && !seated[name] })
}

// seatHolders returns the names of the players who have a seat for which matches returns true.
func (t *Tracker) seatHolders(matches func(*seat) bool) map[string]bool {
	names := map[string]bool{}
	for _, s := range t.seats {
		if matches(s) {
			names[nameKey(s.player)] = true
		}
	}
	return names
}

func nameKey(player seatrequest.Player) string { return strings.ToLower(player.Name) }
