// SPDX-License-Identifier: Apache-2.0

package occupancy_test

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/spawnery/spawnery-operator/internal/agent/occupancy"
	"github.com/spawnery/spawnery-operator/internal/channel/requestrules"
	"github.com/spawnery/spawnery-operator/internal/channel/seatrequest"
)

// requestParty checks that a party gets all seats if they are free, and that a refusal changes nothing.
func (n *network) requestParty(t *rapid.T) {
	people := rapid.SliceOfNDistinct(rapid.IntRange(0, 9), 1, 5, rapid.ID).Draw(t, "people")
	request := seatrequest.PartyRequest{Server: server, Way: rapid.SampledFrom([]seatrequest.Way{seatrequest.ByChoice, seatrequest.ByName}).Draw(t, "way")}
	for _, person := range people {
		request.Players = append(request.Players, player(person))
	}
	pending, admitted := n.tracker.Pending(n.now), n.tracker.Admitted(n.now)
	seats, refusal := n.tracker.ReserveParty(n.now, request)
	if refusal != nil {
		if after := n.tracker.Admitted(n.now); !slices.Equal(after, admitted) || n.tracker.Pending(n.now) != pending {
			t.Fatalf("a refusal changed the seats from %v to %v", admitted, after)
		}
		if !n.countOnly && len(n.online)+pending+len(people) <= n.limits.Playable {
			t.Fatalf("a party that fits was refused: %v", refusal)
		}
		return
	}
	if len(seats.IDs) != len(people) {
		t.Fatalf("%d seats for %d players", len(seats.IDs), len(people))
	}
	for i, person := range people {
		n.seated[person] = seats.IDs[i]
	}
	n.checkPlayable(t)
}

func (n *network) checkPlayable(t *rapid.T) {
	expected := len(n.online)
	for person := range n.seated {
		if !n.online[person] {
			expected++
		}
	}
	if !n.countOnly && expected > n.limits.Playable {
		t.Fatalf("%d players are online or connecting on %d playable seats", expected, n.limits.Playable)
	}
}

func TestPartyGetsAllSeatsOrNone(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		slots := rapid.IntRange(1, 8).Draw(t, "slots")
		limits := occupancy.Limits{Slots: slots, Playable: rapid.IntRange(1, slots).Draw(t, "playable")}
		n := &network{
			tracker: newOpenTracker(limits), now: start, limits: limits, countOnly: rapid.Bool().Draw(t, "counts"),
			seated: map[int]string{}, online: map[int]bool{},
		}
		t.Repeat(map[string]func(*rapid.T){"": n.check, "party": n.requestParty, "single": n.request, "move": n.move, "wait": n.wait})
	})
}

func TestPartySeatsExpireUnlessRenewed(t *testing.T) {
	tr := newOpenTracker(occupancy.Limits{Slots: 3, Playable: 3})
	seats, refusal := tr.ReserveParty(start, seatrequest.PartyRequest{Server: server, Players: players(3), Way: seatrequest.ByChoice})
	if refusal != nil {
		t.Fatal(refusal)
	}
	expectRefused(t, tr, start, byName(player(7)), seatrequest.Full)
	if _, refusal := tr.Renew(start.Add(seatrequest.RenewInterval), seats.IDs[1], byChoice(player(1))); refusal != nil {
		t.Fatal(refusal)
	}
	if got := tr.Admitted(start.Add(seatrequest.Lifetime)); !slices.Equal(got, []seatrequest.Player{player(1)}) {
		t.Errorf("players with a seat = %v, want only the one who renewed it", got)
	}
}

func TestClosedDoorAdmitsPartyOnlyByName(t *testing.T) {
	tr := newOpenTracker(occupancy.Limits{Slots: 4, Playable: 4})
	tr.SetDoor(occupancy.ByName, "a round is running")
	request := seatrequest.PartyRequest{Server: server, Players: players(2), Way: seatrequest.ByChoice}
	if _, refusal := tr.ReserveParty(start, request); refusal == nil || refusal.Reason != seatrequest.DoorClosed {
		t.Errorf("by choice: refusal = %v, want DoorClosed", refusal)
	}
	request.Way = seatrequest.ByName
	if _, refusal := tr.ReserveParty(start, request); refusal != nil {
		t.Errorf("by name: refusal = %v, want none", refusal)
	}
}

func TestSpectatorInPartyNeedsPlayableSeat(t *testing.T) {
	tr := newOpenTracker(occupancy.Limits{Slots: 9, Playable: 2, PlayableRule: occupancy.Enforced}, player(5))
	mustReserve(t, tr, start, seatrequest.Request{Server: server, Player: player(0), Way: seatrequest.ByName, Bypass: true})
	if _, refusal := tr.ReserveParty(start, seatrequest.PartyRequest{Server: server, Players: players(2), Way: seatrequest.ByName}); refusal == nil {
		t.Error("three players got two playable seats")
	}
}

func TestLargestPartyFitsIntoOneRequest(t *testing.T) {
	// JSON needs six bytes for this character.
	longest := seatrequest.Player{Name: strings.Repeat("<", 16)}
	body, err := json.Marshal(seatrequest.PartyRequest{
		Server: strings.Repeat("a", 253), Players: slices.Repeat([]seatrequest.Player{longest}, requestrules.MaxPartySize), Way: seatrequest.ByChoice,
	})
	// The other half is left for labels.
	if err != nil || len(body) > seatrequest.MaxBody/2 {
		t.Errorf("the request has %d bytes and the error %v, want at most %d", len(body), err, seatrequest.MaxBody/2)
	}
}
