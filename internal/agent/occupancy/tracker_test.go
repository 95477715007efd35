// SPDX-License-Identifier: Apache-2.0

package occupancy_test

import (
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/uuid"

	"github.com/spawnery/spawnery-operator/internal/agent/occupancy"
	"github.com/spawnery/spawnery-operator/internal/channel/seatrequest"
)

const server = "lobby-ab2c"

var start = time.Date(2026, 11, 30, 12, 0, 0, 0, time.UTC)

func player(n int) seatrequest.Player {
	return seatrequest.Player{UUID: uuid.NewSHA1(uuid.Nil, fmt.Append(nil, n)), Name: fmt.Sprintf("Player%d", n)}
}

func players(count int) []seatrequest.Player {
	list := make([]seatrequest.Player, count)
	for i := range list {
		list[i] = player(i)
	}
	return list
}

func byChoice(p seatrequest.Player) seatrequest.Request {
	return seatrequest.Request{Server: server, Player: p, Way: seatrequest.ByChoice}
}

func byName(p seatrequest.Player) seatrequest.Request {
	return seatrequest.Request{Server: server, Player: p, Way: seatrequest.ByName}
}

// newOpenTracker returns the tracker of a ready game with the given players.
func newOpenTracker(limits occupancy.Limits, online ...seatrequest.Player) *occupancy.Tracker {
	tr := occupancy.New(server, limits)
	tr.SetDoor(occupancy.Open, "")
	tr.Observe(occupancy.Sample{At: start, Online: len(online), Players: online})
	return tr
}

func mustReserve(t *testing.T, tr *occupancy.Tracker, at time.Time, request seatrequest.Request) seatrequest.Seat {
	t.Helper()
	seat, refusal := tr.Reserve(at, request)
	if refusal != nil {
		t.Fatal(refusal)
	}
	return seat
}

func expectRefused(t *testing.T, tr *occupancy.Tracker, at time.Time, request seatrequest.Request, want seatrequest.Reason) {
	t.Helper()
	if _, refusal := tr.Reserve(at, request); refusal == nil || refusal.Reason != want {
		t.Errorf("Reserve() = %v, want a refusal %s", refusal, want)
	}
}

func TestReserveAppliesLimits(t *testing.T) {
	limits := occupancy.Limits{Slots: 4, Playable: 2}
	tests := map[string]struct {
		online  int
		request seatrequest.Request
		at      time.Duration
		want    seatrequest.Reason
	}{
		"routed, playable seat free":      {1, byChoice(player(9)), 0, ""},
		"routed, playable seats taken":    {2, byChoice(player(9)), 0, seatrequest.PlayableSeatsTaken},
		"by name, playable seats taken":   {2, byName(player(9)), 0, ""},
		"by name, last slot":              {3, byName(player(9)), 0, ""},
		"by name, server full":            {4, byName(player(9)), 0, seatrequest.Full},
		"spectator, playable seats taken": {2, seatrequest.Request{Server: server, Player: player(9), Way: seatrequest.ByChoice, Bypass: true}, 0, ""},
		"spectator, server full":          {4, seatrequest.Request{Server: server, Player: player(9), Way: seatrequest.ByChoice, Bypass: true}, 0, seatrequest.Full},
		"already online, server full":     {4, byChoice(player(3)), 0, ""},
		"sample is ten seconds old":       {1, byChoice(player(9)), occupancy.StaleAfter, ""},
		"sample is stale":                 {1, byChoice(player(9)), occupancy.StaleAfter + 1, seatrequest.UnknownCounts},
		"request for another server":      {0, seatrequest.Request{Server: "lobby-zzzz", Player: player(9), Way: seatrequest.ByName}, 0, seatrequest.WrongServer},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			tr := newOpenTracker(limits, players(test.online)...)
			_, refusal := tr.Reserve(start.Add(test.at), test.request)
			got := seatrequest.Reason("")
			if refusal != nil {
				got = refusal.Reason
			}
			if got != test.want {
				t.Errorf("Reserve() = %q, want %q", got, test.want)
			}
		})
	}
}

func TestSlotsLimitAppliesBeforePlayableLimit(t *testing.T) {
	tr := newOpenTracker(occupancy.Limits{Slots: 2, Playable: 5}, player(0))
	mustReserve(t, tr, start, byChoice(player(1)))
	expectRefused(t, tr, start, byChoice(player(2)), seatrequest.Full)
}

func TestNoSeatWithoutPlayerCount(t *testing.T) {
	tr := occupancy.New(server, occupancy.Limits{Slots: 4, Playable: 4})
	expectRefused(t, tr, start, byName(player(1)), seatrequest.NotReady)
	tr.SetDoor(occupancy.Open, "")
	expectRefused(t, tr, start, byName(player(1)), seatrequest.UnknownCounts)
	tr.Observe(occupancy.Sample{At: start})
	mustReserve(t, tr, start, byName(player(1)))
	tr.DiscardSample()
	expectRefused(t, tr, start, byName(player(2)), seatrequest.UnknownCounts)
}

func TestSeatEndsOnReleaseExpiryOrJoin(t *testing.T) {
	limits := occupancy.Limits{Slots: 1, Playable: 1}
	t.Run("released", func(t *testing.T) {
		tr := newOpenTracker(limits)
		seat := mustReserve(t, tr, start, byChoice(player(1)))
		expectRefused(t, tr, start, byChoice(player(2)), seatrequest.Full)
		if !tr.Release(seat.ID) || tr.Release(seat.ID) {
			t.Error("Release() must return true once, then false")
		}
		mustReserve(t, tr, start, byChoice(player(2)))
	})
	t.Run("expired", func(t *testing.T) {
		tr := newOpenTracker(limits)
		mustReserve(t, tr, start, byChoice(player(1)))
		at := start.Add(seatrequest.Lifetime)
		tr.Observe(occupancy.Sample{At: at})
		expectRefused(t, tr, at.Add(-1), byChoice(player(2)), seatrequest.Full)
		mustReserve(t, tr, at, byChoice(player(2)))
	})
	t.Run("joined and left", func(t *testing.T) {
		tr := newOpenTracker(limits)
		mustReserve(t, tr, start, byChoice(player(1)))
		tr.Observe(occupancy.Sample{At: start, Online: 1, Players: []seatrequest.Player{player(1)}})
		if got := tr.Pending(start); got != 0 {
			t.Errorf("Pending() = %d after joining, want 0", got)
		}
		expectRefused(t, tr, start, byChoice(player(2)), seatrequest.Full)
		tr.Observe(occupancy.Sample{At: start})
		mustReserve(t, tr, start, byChoice(player(2)))
	})
}

func TestRenewedSeatDoesNotExpire(t *testing.T) {
	tr := newOpenTracker(occupancy.Limits{Slots: 1, Playable: 1})
	seat := mustReserve(t, tr, start, byChoice(player(1)))
	at := start
	for range 20 {
		at = at.Add(seatrequest.RenewInterval)
		tr.Observe(occupancy.Sample{At: at})
		if _, refusal := tr.Renew(at, seat.ID, byChoice(player(1))); refusal != nil {
			t.Fatal(refusal)
		}
		expectRefused(t, tr, at, byChoice(player(2)), seatrequest.Full)
	}
}

func TestPlayersAreMatchedByIDAndThenByName(t *testing.T) {
	requested := seatrequest.Player{UUID: uuid.MustParse("11111111-1111-1111-1111-111111111111"), Name: "Alice"}
	tests := map[string]struct {
		online seatrequest.Player
		want   int
	}{
		"same UUID":                             {seatrequest.Player{UUID: requested.UUID, Name: "Renamed"}, 0},
		"different UUID, as without forwarding": {seatrequest.Player{UUID: player(1).UUID, Name: "alice"}, 0},
		"no UUID, as in a ping response":        {seatrequest.Player{Name: "ALICE"}, 0},
		"different player":                      {player(1), 1},
		"anonymous player":                      {seatrequest.Player{}, 1},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			tr := newOpenTracker(occupancy.Limits{Slots: 4, Playable: 4})
			mustReserve(t, tr, start, byChoice(requested))
			tr.Observe(occupancy.Sample{At: start, Online: 1, Players: []seatrequest.Player{test.online}})
			if got := tr.Pending(start); got != test.want {
				t.Errorf("Pending() = %d, want %d", got, test.want)
			}
		})
	}
}

func TestRepeatedRequestsCountAsOnePlayer(t *testing.T) {
	tr := newOpenTracker(occupancy.Limits{Slots: 2, Playable: 2})
	ids := map[string]bool{}
	for range 20 {
		ids[mustReserve(t, tr, start, byChoice(player(1))).ID] = true
	}
	if len(ids) != 20 {
		t.Errorf("distinct seat IDs = %d, want 20", len(ids))
	}
	held := 0
	for id := range ids {
		if tr.Release(id) {
			held++
		}
	}
	if held != 4 {
		t.Errorf("seats held = %d, want 4", held)
	}
}

func TestRejoiningPlayerKeepsSeatBetweenConnections(t *testing.T) {
	tr := newOpenTracker(occupancy.Limits{Slots: 1, Playable: 1}, player(1))
	seat := mustReserve(t, tr, start, byName(player(1)))
	if seat.Taken != 1 {
		t.Errorf("Taken = %d, want 1", seat.Taken)
	}
	// The first sample still shows player 1's old connection. It must not mark the new seat as
	// joined, so the seat stays taken when the second sample shows no player.
	tr.Observe(occupancy.Sample{At: start, Online: 1, Players: []seatrequest.Player{player(1)}})
	tr.Observe(occupancy.Sample{At: start})
	expectRefused(t, tr, start, byName(player(2)), seatrequest.Full)
	tr.Observe(occupancy.Sample{At: start, Online: 1, Players: []seatrequest.Player{player(1)}})
	tr.Observe(occupancy.Sample{At: start})
	mustReserve(t, tr, start, byName(player(2)))
}

func TestRenewRestoresSeatsAfterAgentRestart(t *testing.T) {
	tr := occupancy.New(server, occupancy.Limits{Slots: 2, Playable: 2})
	for n, want := range []seatrequest.Reason{"", "", seatrequest.UnknownSeat} {
		_, refusal := tr.Renew(start, fmt.Sprint("seat", n), byChoice(player(n)))
		got := seatrequest.Reason("")
		if refusal != nil {
			got = refusal.Reason
		}
		if got != want {
			t.Errorf("Renew() of player %d = %q, want %q", n, got, want)
		}
	}
	tr.SetDoor(occupancy.Open, "")
	tr.Observe(occupancy.Sample{At: start})
	expectRefused(t, tr, start, byChoice(player(3)), seatrequest.Full)
	if _, refusal := tr.Renew(start, "seat1", byChoice(player(1))); refusal != nil {
		t.Error(refusal)
	}
}

func TestExpiredSeatIsRenewedOnlyIfThereIsRoom(t *testing.T) {
	tr := newOpenTracker(occupancy.Limits{Slots: 1, Playable: 1})
	seat := mustReserve(t, tr, start, byChoice(player(1)))
	late := start.Add(seatrequest.Lifetime + time.Second)
	tr.Observe(occupancy.Sample{At: late})
	if _, refusal := tr.Renew(late, seat.ID, byChoice(player(1))); refusal != nil {
		t.Fatal(refusal)
	}
	later := late.Add(seatrequest.Lifetime + time.Second)
	tr.Observe(occupancy.Sample{At: later})
	mustReserve(t, tr, later, byChoice(player(2)))
	_, refusal := tr.Renew(later, seat.ID, byChoice(player(1)))
	if refusal == nil || refusal.Reason != seatrequest.UnknownSeat {
		t.Errorf("Renew() = %v, want %s", refusal, seatrequest.UnknownSeat)
	}
	_, refusal = tr.Renew(later, "x", seatrequest.Request{Server: "other", Player: player(3)})
	if refusal == nil || refusal.Reason != seatrequest.WrongServer {
		t.Errorf("Renew() = %v, want %s", refusal, seatrequest.WrongServer)
	}
}

func TestLimitsChangeAtRuntime(t *testing.T) {
	tr := newOpenTracker(occupancy.Limits{Slots: 4, Playable: 1}, player(0))
	expectRefused(t, tr, start, byChoice(player(1)), seatrequest.PlayableSeatsTaken)
	tr.SetLimits(occupancy.Limits{Slots: 4, Playable: 2})
	mustReserve(t, tr, start, byChoice(player(1)))
	tr.SetLimits(occupancy.Limits{Slots: 1, Playable: 1})
	expectRefused(t, tr, start, byName(player(2)), seatrequest.Full)
}

func TestEnforcedLimitExemptsOnlySpectators(t *testing.T) {
	spectator := func(n int) seatrequest.Request {
		request := byName(player(n))
		request.Bypass = true
		return request
	}
	tr := newOpenTracker(occupancy.Limits{Slots: 4, Playable: 2, PlayableRule: occupancy.Enforced})
	mustReserve(t, tr, start, spectator(90))
	mustReserve(t, tr, start, byChoice(player(1)))
	tr.Observe(occupancy.Sample{At: start, Online: 2, Players: []seatrequest.Player{player(90), player(1)}})
	mustReserve(t, tr, start, byName(player(2)))
	expectRefused(t, tr, start, byName(player(3)), seatrequest.PlayableSeatsTaken)
	expectRefused(t, tr, start, byChoice(player(3)), seatrequest.PlayableSeatsTaken)
	mustReserve(t, tr, start, spectator(91))
	expectRefused(t, tr, start, spectator(92), seatrequest.Full)

	tr.SetLimits(occupancy.Limits{Slots: 5, Playable: 2, PlayableRule: occupancy.Advisory})
	mustReserve(t, tr, start, byName(player(3)))
}

func TestFormerSpectatorIsCountedAsPlayer(t *testing.T) {
	tr := newOpenTracker(occupancy.Limits{Slots: 4, Playable: 1, PlayableRule: occupancy.Enforced})
	spectator := byName(player(90))
	spectator.Bypass = true
	seat := mustReserve(t, tr, start, spectator)
	tr.Observe(occupancy.Sample{At: start, Online: 1, Players: []seatrequest.Player{player(90)}})
	tr.Release(seat.ID)
	tr.Observe(occupancy.Sample{At: start})
	mustReserve(t, tr, start, byChoice(player(90)))
	expectRefused(t, tr, start, byChoice(player(1)), seatrequest.PlayableSeatsTaken)
}

func TestConcurrentRequestsNeverExceedLimit(t *testing.T) {
	const requests, slots = 1000, 12
	tr := newOpenTracker(occupancy.Limits{Slots: 100, Playable: slots}, players(3)...)
	var admitted atomic.Int32
	var running sync.WaitGroup
	for n := range requests {
		running.Go(func() {
			seat, refusal := tr.Reserve(start, byChoice(player(100+n)))
			switch {
			case refusal == nil && seat.Taken > slots:
				t.Errorf("Taken = %d, want at most %d", seat.Taken, slots)
			case refusal == nil:
				admitted.Add(1)
			case refusal.Reason != seatrequest.PlayableSeatsTaken:
				t.Error(refusal)
			}
		})
	}
	running.Wait()
	if got := admitted.Load(); got != slots-3 {
		t.Errorf("admitted = %d, want %d", got, slots-3)
	}
}

func TestArrivalsAreGuessedFromCount(t *testing.T) {
	tr := newOpenTracker(occupancy.Limits{Slots: 3, Playable: 3})
	count := func(at time.Time, online int) { tr.Observe(occupancy.Sample{At: at, Online: online}) }
	waiting := mustReserve(t, tr, start, byChoice(player(1)))
	mustReserve(t, tr, start, byChoice(player(2)))
	at := start.Add(2 * time.Second)
	count(at, 1)
	if got := tr.Pending(at); got != 1 {
		t.Errorf("Pending() = %d after one of two arrived, want 1", got)
	}
	mustReserve(t, tr, at, byChoice(player(3)))
	expectRefused(t, tr, at, byChoice(player(4)), seatrequest.Full)
	// The tracker may have guessed that player 1 is the one who arrived. Renewing player 1's seat
	// shows that it was player 2. The seats of players 2 and 3 expire during the loop, but player 2
	// is still counted as online.
	for range 4 {
		at = at.Add(seatrequest.RenewInterval)
		count(at, 1)
		if _, refusal := tr.Renew(at, waiting.ID, byChoice(player(1))); refusal != nil {
			t.Fatal(refusal)
		}
	}
	if got := tr.Pending(at); got != 1 {
		t.Errorf("Pending() = %d while one player is connecting, want 1", got)
	}
	mustReserve(t, tr, at, byChoice(player(5)))
	expectRefused(t, tr, at, byChoice(player(6)), seatrequest.Full)
}

func TestAdmittedListsSeatedPlayersNotYetOnline(t *testing.T) {
	both := []seatrequest.Player{player(1), player(2)}
	tests := map[string]struct {
		event func(tr *occupancy.Tracker)
		after time.Duration
		want  []seatrequest.Player
	}{
		"both connecting":           {func(*occupancy.Tracker) {}, 0, both},
		"one named in the sample":   {func(tr *occupancy.Tracker) { tr.Observe(occupancy.Sample{At: start, Online: 1, Players: both[:1]}) }, 0, both[1:]},
		"one counted but not named": {func(tr *occupancy.Tracker) { tr.Observe(occupancy.Sample{At: start, Online: 1}) }, 0, both},
		"one joined and left": {func(tr *occupancy.Tracker) {
			tr.Observe(occupancy.Sample{At: start, Online: 1, Players: both[:1]})
			tr.Observe(occupancy.Sample{At: start})
		}, 0, both[1:]},
		"seats expired": {func(*occupancy.Tracker) {}, seatrequest.Lifetime, []seatrequest.Player{}},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			tr := newOpenTracker(occupancy.Limits{Slots: 5, Playable: 5})
			// Player 1 appears twice, because two proxies may each hold a seat for one player.
			for _, p := range []seatrequest.Player{player(2), player(1), player(1)} {
				mustReserve(t, tr, start, byChoice(p))
			}
			test.event(tr)
			if diff := cmp.Diff(test.want, tr.Admitted(start.Add(test.after))); diff != "" {
				t.Errorf("admitted (-want +got):\n%s", diff)
			}
		})
	}
}

func TestNamedArrivalCorrectsGuess(t *testing.T) {
	tr := newOpenTracker(occupancy.Limits{Slots: 2, Playable: 2})
	mustReserve(t, tr, start, byChoice(player(1)))
	at := start.Add(time.Second)
	mustReserve(t, tr, at, byChoice(player(2)))
	tr.Observe(occupancy.Sample{At: at, Online: 1})
	// The sample above has no names, so the tracker guessed that player 1, who has the older seat,
	// arrived. The next sample shows that it was player 2.
	tr.Observe(occupancy.Sample{At: at, Online: 1, Players: []seatrequest.Player{player(2)}})
	if got := tr.Pending(at); got != 1 {
		t.Errorf("Pending() = %d, want 1", got)
	}
	expectRefused(t, tr, at, byChoice(player(3)), seatrequest.Full)
}
