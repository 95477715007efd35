// SPDX-License-Identifier: Apache-2.0

package placement

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/uuid"
	"k8s.io/utils/clock"
	clocktesting "k8s.io/utils/clock/testing"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/seatrequest"
	"github.com/spawnery/spawnery-operator/internal/players/directory"
	"github.com/spawnery/spawnery-operator/internal/players/routing"
	"github.com/spawnery/spawnery-operator/internal/testing/poll"
	"github.com/spawnery/spawnery-operator/internal/testing/seatstest"
)

var secret = []byte("a forwarding secret")

// network holds a directory.Store and a fake agent for each of its servers.
type network struct {
	t       *testing.T
	store   *directory.Store
	agents  map[string]*seatstest.Agent
	listed  []*agentv1alpha1.DirectoryServer
	players int
}

func newNetwork(t *testing.T) *network {
	return &network{t: t, store: directory.NewStore(), agents: map[string]*seatstest.Agent{}}
}

// add creates a server. Its group is the part of its name before the dash.
func (n *network) add(name string, players, playable, slots int) *agentv1alpha1.DirectoryServer {
	n.t.Helper()
	a, err := seatstest.Start(seatstest.Config{
		Server: name, Playable: playable, Slots: slots, Secret: secret, Online: func() []string { return make([]string, players) },
	})
	if err != nil {
		n.t.Fatal(err)
	}
	n.t.Cleanup(a.Close)
	group, _, _ := strings.Cut(name, "-")
	count := int32(players)
	server := &agentv1alpha1.DirectoryServer{
		Name: name, Group: group, SeatAddress: a.Address(), Door: agentv1alpha1.AdmissionState_ADMISSION_STATE_OPEN,
		Players: &count, PlayableSlots: int32(playable), Slots: int32(slots),
	}
	n.agents[name], n.listed = a, append(n.listed, server)
	return server
}

func (n *network) publish() {
	n.store.Apply(&agentv1alpha1.Directory{Revision: 1, Full: true, Servers: n.listed})
}

func (n *network) useFillStrategy() {
	n.store.SetSettings(&agentv1alpha1.ProxySettings{Strategy: agentv1alpha1.RoutingStrategy_ROUTING_STRATEGY_FILL})
}

func (n *network) finder(clk clock.WithTicker) *Finder {
	n.t.Helper()
	client, err := seatrequest.NewClient(clock.RealClock{}, secret)
	if err != nil {
		n.t.Fatal(err)
	}
	n.t.Cleanup(client.Close)
	return NewFinder(clk, n.store, client)
}

func (n *network) request(kind routing.JoinKind, groups ...string) Request {
	n.players++
	name := fmt.Sprintf("player%d", n.players)
	return Request{Player: seatrequest.Player{UUID: uuid.New(), Name: name}, Kind: kind, Groups: groups}
}

func noPlace(err error) *NoPlaceError {
	noPlaceErr, _ := errors.AsType[*NoPlaceError](err)
	return noPlaceErr
}

func TestSpreadChoosesServerWithFewestPlayers(t *testing.T) {
	n := newNetwork(t)
	n.add("lobby-a", 5, 20, 20)
	n.add("lobby-b", 3, 20, 20)
	n.add("lobby-c", 4, 20, 20)
	n.publish()
	place, err := n.finder(clock.RealClock{}).Find(t.Context(), n.request(routing.ByChoice, "lobby"))
	if err != nil {
		t.Fatal(err)
	}
	defer place.Close()
	if got := place.Server.GetName(); got != "lobby-b" {
		t.Errorf("server = %s, want lobby-b", got)
	}
	if n.agents["lobby-a"].Requests() != 0 {
		t.Error("another server received an unnecessary seat request")
	}
}

func TestFillChoosesFullestServerWithPlayableSeat(t *testing.T) {
	n := newNetwork(t)
	n.useFillStrategy()
	n.add("lobby-a", 5, 20, 20)
	n.add("lobby-b", 20, 20, 30)
	n.add("lobby-c", 9, 20, 20)
	n.publish()
	place, err := n.finder(clock.RealClock{}).Find(t.Context(), n.request(routing.ByChoice, "lobby"))
	if err != nil {
		t.Fatal(err)
	}
	defer place.Close()
	if got := place.Server.GetName(); got != "lobby-c" {
		t.Errorf("server = %s, want lobby-c", got)
	}
	if n.agents["lobby-a"].Requests()+n.agents["lobby-b"].Requests() != 0 {
		t.Error("another server received an unnecessary seat request")
	}
}

// The agents would grant 40 seats, but the directory lists only 12 as playable, so the proxies must
// keep that limit themselves. The directory is never updated, so they learn about each other's
// players only from the agents' responses.
func TestFillFromTwoProxiesUsesOnlyPlayableSeats(t *testing.T) {
	n := newNetwork(t)
	n.useFillStrategy()
	for _, name := range []string{"lobby-a", "lobby-b", "lobby-c"} {
		n.add(name, 0, 40, 40).PlayableSlots = 12
	}
	n.publish()
	proxies := []*Finder{n.finder(clock.RealClock{}), n.finder(clock.RealClock{})}
	for i := range 30 {
		// The split is uneven on purpose: one proxy gets two thirds of the players.
		place, err := proxies[min(i%3, 1)].Find(t.Context(), n.request(routing.ByChoice, "lobby"))
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(place.Close)
	}
	var got []int
	for _, name := range []string{"lobby-a", "lobby-b", "lobby-c"} {
		poll.Until(t, "at most 12 seats are pending", func() bool { return n.agents[name].Pending() <= 12 })
		got = append(got, n.agents[name].Pending())
	}
	if diff := cmp.Diff([]int{12, 12, 6}, got); diff != "" {
		t.Errorf("players (-want +got):\n%s", diff)
	}
}

func TestGroupsAreTriedInOrder(t *testing.T) {
	n := newNetwork(t)
	n.add("survival-0", 0, 20, 20)
	n.add("lobby-a", 20, 20, 20)
	n.publish()
	place, err := n.finder(clock.RealClock{}).Find(t.Context(), n.request(routing.ByChoice, "lobby", "survival"))
	if err != nil {
		t.Fatal(err)
	}
	defer place.Close()
	if got := place.Server.GetName(); got != "survival-0" {
		t.Errorf("server = %s, want survival-0", got)
	}
}

func TestFindReportsWhyThereIsNoPlace(t *testing.T) {
	closed := agentv1alpha1.AdmissionState_ADMISSION_STATE_CLOSED
	for name, tt := range map[string]struct {
		prepare func(n *network)
		want    NoPlaceError
	}{
		"there are no servers":     {prepare: func(*network) {}, want: NoPlaceError{Reason: NoServers, Group: "lobby"}},
		"every door is closed":     {prepare: func(n *network) { n.add("lobby-a", 0, 9, 9).Door = closed }, want: NoPlaceError{Reason: NoServers, Group: "lobby"}},
		"every seat is taken":      {prepare: func(n *network) { n.add("lobby-a", 9, 9, 9) }, want: NoPlaceError{Reason: NoSeats, Group: "lobby"}},
		"the second group is full": {prepare: func(n *network) { n.add("hub-a", 9, 9, 9) }, want: NoPlaceError{Reason: NoSeats, Group: "lobby"}},
		"the agent refuses":        {prepare: func(n *network) { n.add("lobby-a", 9, 9, 9).Players = new(int32(2)) }, want: NoPlaceError{Reason: NoSeats, Group: "lobby"}},
		"the agent is unreachable": {prepare: func(n *network) { n.add("lobby-a", 0, 9, 9); n.agents["lobby-a"].Close() }, want: NoPlaceError{Reason: AgentsUnreachable, Group: "lobby"}},
	} {
		t.Run(name, func(t *testing.T) {
			n := newNetwork(t)
			tt.prepare(n)
			n.publish()
			_, err := n.finder(clock.RealClock{}).Find(t.Context(), n.request(routing.ByChoice, "lobby", "hub"))
			if got := noPlace(err); got == nil || *got != tt.want {
				t.Errorf("Find() error = %v, want %v", err, tt.want)
			}
		})
	}
}

func TestPreferredGroupSkipsUnknownGroups(t *testing.T) {
	n := newNetwork(t)
	n.store.Apply(&agentv1alpha1.Directory{Revision: 1, Full: true, Groups: []*agentv1alpha1.DirectoryGroup{{Name: "hub"}}})
	_, err := n.finder(clock.RealClock{}).Find(t.Context(), n.request(routing.ByChoice, "misspelt", "hub"))
	if got := noPlace(err); got == nil || *got != (NoPlaceError{Reason: NoServers, Group: "hub"}) {
		t.Errorf("Find() error = %v, want no servers with preferred group hub", err)
	}
}

func TestAccessToSpectatorSeats(t *testing.T) {
	for name, tt := range map[string]struct {
		kind      routing.JoinKind
		privilege routing.Privilege
		door      agentv1alpha1.AdmissionState
		want      bool
	}{
		"refuses a join by choice":                    {kind: routing.ByChoice, door: agentv1alpha1.AdmissionState_ADMISSION_STATE_OPEN},
		"admits a join by need":                       {kind: routing.ByNeed, door: agentv1alpha1.AdmissionState_ADMISSION_STATE_OPEN, want: true},
		"admits a player who may join full rounds":    {kind: routing.ByChoice, privilege: routing.MayJoinFull, door: agentv1alpha1.AdmissionState_ADMISSION_STATE_OPEN, want: true},
		"admits a join by name":                       {kind: routing.ByName, door: agentv1alpha1.AdmissionState_ADMISSION_STATE_BY_NAME, want: true},
		"refuses a join by need at a by-name door":    {kind: routing.ByNeed, door: agentv1alpha1.AdmissionState_ADMISSION_STATE_BY_NAME},
		"refuses a join by name at a closed server":   {kind: routing.ByName, door: agentv1alpha1.AdmissionState_ADMISSION_STATE_CLOSED},
		"refuses a join by name at a draining server": {kind: routing.ByName, door: agentv1alpha1.AdmissionState_ADMISSION_STATE_MOVING},
	} {
		t.Run(name, func(t *testing.T) {
			n := newNetwork(t)
			n.add("lobby-a", 12, 12, 20).Door = tt.door
			n.publish()
			r := n.request(tt.kind, "lobby")
			r.Server, r.Privilege = "lobby-a", func(string) routing.Privilege { return tt.privilege }
			place, err := n.finder(clock.RealClock{}).Find(t.Context(), r)
			if (err == nil) != tt.want {
				t.Errorf("Find() error = %v, want a seat: %v", err, tt.want)
			}
			if place != nil {
				place.Close()
			}
		})
	}
}

func TestJoinByNeedPrefersPlayableSeat(t *testing.T) {
	n := newNetwork(t)
	n.add("lobby-a", 3, 3, 20)
	n.add("lobby-b", 9, 10, 20)
	n.publish()
	place, err := n.finder(clock.RealClock{}).Find(t.Context(), n.request(routing.ByNeed, "lobby"))
	if err != nil {
		t.Fatal(err)
	}
	defer place.Close()
	if got := place.Server.GetName(); got != "lobby-b" {
		t.Errorf("server = %s, want lobby-b", got)
	}
}

func TestExcludedServerGetsNoRequest(t *testing.T) {
	n := newNetwork(t)
	n.add("lobby-a", 0, 20, 20)
	n.add("lobby-b", 9, 20, 20)
	n.publish()
	r := n.request(routing.ByNeed, "lobby")
	r.Exclude = []string{"lobby-a"}
	place, err := n.finder(clock.RealClock{}).Find(t.Context(), r)
	if err != nil {
		t.Fatal(err)
	}
	defer place.Close()
	if place.Server.GetName() != "lobby-b" || n.agents["lobby-a"].Requests() != 0 {
		t.Errorf("server = %s, want lobby-b without a request to lobby-a", place.Server.GetName())
	}
}

func TestSeatIsRenewedUntilArrivalAndReleasedIfUnused(t *testing.T) {
	n := newNetwork(t)
	n.add("lobby-a", 0, 20, 20)
	n.publish()
	clk := clocktesting.NewFakeClock(time.Now())
	f := n.finder(clk)
	agent := n.agents["lobby-a"]

	arrives, err := f.Find(t.Context(), n.request(routing.ByChoice, "lobby"))
	if err != nil {
		t.Fatal(err)
	}
	poll.Until(t, "the renewal is scheduled", clk.HasWaiters)
	clk.Step(seatrequest.RenewInterval)
	poll.Until(t, "the seat is renewed", func() bool { return agent.Renewals() == 1 })
	arrives.Arrived()
	arrives.Close()

	neverArrives, err := f.Find(t.Context(), n.request(routing.ByChoice, "lobby"))
	if err != nil {
		t.Fatal(err)
	}
	if agent.Pending() != 2 {
		t.Errorf("pending seats = %d, want 2", agent.Pending())
	}
	neverArrives.Close()
	neverArrives.Close()
	poll.Until(t, "one seat is pending", func() bool { return agent.Pending() == 1 })
	if len(f.estimates.local) != 0 {
		t.Errorf("local counts = %v, want none", f.estimates.local)
	}
}

// The directory is never updated. The proxies learn about each other's players only from the
// agents' responses.
func TestTwoProxiesKeepTwoServersWithinOnePlayer(t *testing.T) {
	n := newNetwork(t)
	n.add("lobby-a", 0, 500, 500)
	n.add("lobby-b", 0, 500, 500)
	n.publish()
	proxies := []*Finder{n.finder(clock.RealClock{}), n.finder(clock.RealClock{})}
	for i := range 60 {
		// The split is uneven on purpose: one proxy gets two thirds of the players.
		place, err := proxies[min(i%3, 1)].Find(t.Context(), n.request(routing.ByChoice, "lobby"))
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(place.Close)
		settled := func() bool { return n.agents["lobby-a"].Pending()+n.agents["lobby-b"].Pending() == i+1 }
		poll.Until(t, "the seats have settled", settled)
		if a, b := n.agents["lobby-a"].Pending(), n.agents["lobby-b"].Pending(); max(a, b)-min(a, b) > 1 {
			t.Fatalf("after %d players the servers have %d and %d, want a difference of at most 1", i+1, a, b)
		}
	}
}

func TestConcurrentJoinsFillExactlyThePlayableSeats(t *testing.T) {
	n := newNetwork(t)
	n.add("bedwars-a", 0, 12, 24)
	n.publish()
	proxies := []*Finder{n.finder(clock.RealClock{}), n.finder(clock.RealClock{})}
	var group sync.WaitGroup
	var mu sync.Mutex
	admitted, reasons := 0, []Reason{}
	for i := range 200 {
		r := n.request(routing.ByChoice, "bedwars")
		group.Go(func() {
			place, err := proxies[i%2].Find(t.Context(), r)
			mu.Lock()
			defer mu.Unlock()
			if err != nil {
				reasons = append(reasons, noPlace(err).Reason)
				return
			}
			admitted++
			t.Cleanup(place.Close)
		})
	}
	group.Wait()
	if admitted != 12 || len(reasons) != 188 || n.agents["bedwars-a"].PeakTaken() != 12 {
		t.Errorf("admitted = %d, refused = %d, peak = %d; want 12, 188, 12", admitted, len(reasons), n.agents["bedwars-a"].PeakTaken())
	}
	slices.Sort(reasons)
	if diff := cmp.Diff([]Reason{NoSeats}, slices.Compact(reasons)); diff != "" {
		t.Error(diff)
	}
	requests := n.agents["bedwars-a"].Requests()
	for _, f := range proxies {
		if _, err := f.Find(t.Context(), n.request(routing.ByChoice, "bedwars")); noPlace(err) == nil {
			t.Errorf("Find() error = %v, want no place", err)
		}
	}
	if n.agents["bedwars-a"].Requests() != requests {
		t.Error("a server that just reported that it is full received another request")
	}
}
