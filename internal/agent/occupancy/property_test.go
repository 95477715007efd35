// SPDX-License-Identifier: Apache-2.0

package occupancy_test

import (
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/spawnery/spawnery-operator/internal/agent/occupancy"
	"github.com/spawnery/spawnery-operator/internal/channel/seatrequest"
)

// network is the test's model of which players are really connecting or online. The tracker cannot
// see this model.
type network struct {
	tracker *occupancy.Tracker
	now     time.Time
	limits  occupancy.Limits
	// countOnly models a game that is polled and reports a player count but no names.
	countOnly bool
	// seated maps each connecting player to a seat ID.
	seated map[int]string
	online map[int]bool
}

// report tells the tracker which players are online now, as a report from the game would.
func (n *network) report() {
	sample := occupancy.Sample{At: n.now, Online: len(n.online)}
	for person := range n.online {
		if !n.countOnly {
			sample.Players = append(sample.Players, player(person))
		}
	}
	n.tracker.Observe(sample)
}

func (n *network) check(t *rapid.T) {
	if len(n.online) > n.limits.Slots {
		t.Fatalf("%d players on %d slots", len(n.online), n.limits.Slots)
	}
	if pending := n.tracker.Pending(n.now); !n.countOnly && pending+len(n.online) > n.limits.Slots {
		t.Fatalf("%d players online and %d connecting on %d slots", len(n.online), pending, n.limits.Slots)
	}
}

func (n *network) request(t *rapid.T) {
	person := rapid.IntRange(0, 9).Draw(t, "person")
	way := rapid.SampledFrom([]seatrequest.Way{seatrequest.ByChoice, seatrequest.ByName}).Draw(t, "way")
	_, seated := n.seated[person]
	counted := seated || n.online[person]
	previous := len(n.online) + n.tracker.Pending(n.now)
	seat, refusal := n.tracker.Reserve(n.now, seatrequest.Request{Server: server, Player: player(person), Way: way})
	if refusal != nil {
		limit := n.limits.Slots
		if way == seatrequest.ByChoice {
			limit = n.limits.Playable
		}
		if !n.countOnly && (counted || previous < limit) {
			t.Fatalf("player %d was refused with %d of %d seats taken: %v", person, previous, limit, refusal)
		}
		return
	}
	n.seated[person] = seat.ID
}

// move applies a random event to a player. A connecting player arrives, fails to connect, or
// vanishes with a crashed proxy. An online player leaves.
func (n *network) move(t *rapid.T) {
	person := rapid.IntRange(0, 9).Draw(t, "person")
	id, seated := n.seated[person]
	switch event := rapid.SampledFrom([]string{"arrive", "fail", "vanish", "leave"}).Draw(t, "event"); {
	case !seated && event == "leave":
		delete(n.online, person)
	case !seated:
		return
	case event == "arrive" && n.online[person]:
		// The player is joining again while still online. The game first closes the old connection.
		// The player keeps the seat, so other seat requests may run before the new connection
		// arrives.
		delete(n.online, person)
	case event == "arrive":
		delete(n.seated, person)
		n.online[person] = true
	case event == "fail":
		delete(n.seated, person)
		n.tracker.Release(id)
	case event == "vanish":
		delete(n.seated, person)
	}
	if !n.countOnly {
		n.report()
	}
}

func (n *network) wait(t *rapid.T) {
	n.now = n.now.Add(time.Duration(rapid.IntRange(1, 5).Draw(t, "seconds")) * time.Second)
	n.report()
	for person, id := range n.seated {
		if _, refusal := n.tracker.Renew(n.now, id, byName(player(person))); refusal != nil {
			t.Fatalf("Renew() for connecting player %d = %v, want nil", person, refusal)
		}
	}
}

func TestRandomEventsNeverOverfillServer(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		slots := rapid.IntRange(1, 6).Draw(t, "slots")
		limits := occupancy.Limits{Slots: slots, Playable: rapid.IntRange(1, slots).Draw(t, "playable")}
		n := &network{
			tracker: newOpenTracker(limits), now: start, limits: limits, countOnly: rapid.Bool().Draw(t, "counts"),
			seated: map[int]string{}, online: map[int]bool{},
		}
		t.Repeat(map[string]func(*rapid.T){
			"":        n.check,
			"request": n.request,
			"move":    n.move,
			"wait":    n.wait,
		})
	})
}
