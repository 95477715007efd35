// SPDX-License-Identifier: Apache-2.0

package sessions

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/testing/protocmp"
	"k8s.io/apimachinery/pkg/types"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
)

func steveOn(server, destination string) *agentv1alpha1.RosterEntry {
	return &agentv1alpha1.RosterEntry{Player: &agentv1alpha1.Player{Name: "Steve"}, Server: server, Destination: destination}
}

func TestProxyReportsAreSummed(t *testing.T) {
	f := newFixture(t)
	first := f.OpenProxy(proxyPod("1"), currentProxy)
	second := f.OpenProxy(proxyPod("2"), currentProxy)
	f.proxyReport(first, &agentv1alpha1.ProxyReport{
		Roster:  []*agentv1alpha1.RosterEntry{steveOn("lobby-a", ""), steveOn("lobby-a", "game-a"), steveOn("", "")},
		Waiting: []*agentv1alpha1.WaitingPlayers{{Group: "game", Players: 2}, {Group: "lobby", Players: -4}},
		Moves:   []*agentv1alpha1.MoveProgress{{Server: "lobby-a", Remaining: 2, WithoutSeat: 1}},
	})
	others := []*agentv1alpha1.RosterEntry{steveOn("lobby-a", "lobby-a"), steveOn("", "game-a")}
	others[0].Player.Name, others[1].Player.Name = "Ada", "Ben"
	f.proxyReport(second, &agentv1alpha1.ProxyReport{
		Roster:             others,
		Waiting:            []*agentv1alpha1.WaitingPlayers{{Group: "game", Players: 1}},
		Moves:              []*agentv1alpha1.MoveProgress{{Server: "lobby-a", Remaining: 1}},
		ForwardingProblems: []*agentv1alpha1.ForwardingProblem{{Server: "game-a", State: agentv1alpha1.ForwardingState_FORWARDING_STATE_NOT_ACTIVE}},
	})
	if got, want := f.Presence(objectKey("lobby-a")), (Presence{Online: 3}); got != want {
		t.Errorf("presence on lobby-a = %+v, want %+v", got, want)
	}
	if got, want := f.Presence(objectKey("game-a")), (Presence{Incoming: 2}); got != want {
		t.Errorf("presence on game-a = %+v, want %+v", got, want)
	}
	for group, want := range map[string]int{"game": 3, "lobby": 0, "other": 0} {
		if got := f.CountPlayers(objectKey(group), nil).Waiting; got != want {
			t.Errorf("waiting = %d for group %s, want %d", got, group, want)
		}
	}
	if got, ok := f.MoveProgress(objectKey("lobby-a")); !ok || got != (MoveProgress{Remaining: 3, WithoutSeat: 1}) {
		t.Errorf("move progress = %+v, %v, want 3 remaining and 1 without a seat", got, ok)
	}
	if got := f.ForwardingProblem(objectKey("game-a")); got != agentv1alpha1.ForwardingState_FORWARDING_STATE_NOT_ACTIVE {
		t.Errorf("forwarding problem = %v, want NOT_ACTIVE", got)
	}
	if got := f.NetworkPlayers(objectKey("production")); got != 5 {
		t.Errorf("network players = %d, want 5", got)
	}
	if got := f.Presence(types.NamespacedName{Namespace: "elsewhere", Name: "lobby-a"}); got != (Presence{}) {
		t.Errorf("presence in another namespace = %+v, want none", got)
	}
}

func TestRosterOfDisconnectedProxyExpires(t *testing.T) {
	tests := map[string]struct {
		change func(*fixture)
		want   Presence
	}{
		"counts until the TTL":            {change: func(f *fixture) { f.clock.Step(RosterTTL) }, want: Presence{Online: 1}},
		"expires after the TTL":           {change: func(f *fixture) { f.clock.Step(RosterTTL + time.Second) }},
		"expires when the pod is deleted": {change: func(f *fixture) { f.Forget("1") }},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			session := f.OpenProxy(proxyPod("1"), currentProxy)
			f.proxyReport(session, &agentv1alpha1.ProxyReport{
				Roster:  []*agentv1alpha1.RosterEntry{steveOn("lobby-a", "")},
				Waiting: []*agentv1alpha1.WaitingPlayers{{Group: "game", Players: 2}},
			})
			session.Close()
			f.clock.Step(MaxSampleAge + time.Second)
			f.sweep()
			if got := f.CountPlayers(objectKey("game"), nil).Waiting; got != 0 {
				t.Errorf("waiting = %d from a stale report, want 0", got)
			}
			f.clock.Step(-MaxSampleAge - time.Second)
			f.takeTriggers()
			test.change(f)
			f.sweep()
			if got := f.Presence(objectKey("lobby-a")); got != test.want {
				t.Errorf("presence = %+v, want %+v", got, test.want)
			}
			if _, triggered := f.takeTriggers()[Trigger{Server, objectKey("lobby-a")}]; triggered != (test.want == Presence{}) {
				t.Errorf("server triggered = %v, want a trigger only when the roster expires", triggered)
			}
		})
	}
}

func TestReconnectedPlayersArePrunedFromStaleRoster(t *testing.T) {
	f := newFixture(t)
	first, second := f.OpenProxy(proxyPod("1"), currentProxy), f.OpenProxy(proxyPod("2"), currentProxy)
	entry := func(name, server string) *agentv1alpha1.RosterEntry {
		return &agentv1alpha1.RosterEntry{Player: &agentv1alpha1.Player{Name: name}, Server: server}
	}
	f.proxyReport(first, &agentv1alpha1.ProxyReport{Roster: []*agentv1alpha1.RosterEntry{entry("Ada", "lobby-a"), entry("Bob", "lobby-a"), entry("Eve", "lobby-a")}})
	back := &agentv1alpha1.ProxyReport{
		Roster:  []*agentv1alpha1.RosterEntry{entry("ada", "lobby-b")},
		Waiting: []*agentv1alpha1.WaitingPlayers{{Group: "game", Players: 1, Names: []string{"Bob"}}},
	}
	steps := []struct {
		name          string
		do            func()
		a, b, players int
	}{
		{"a player in two rosters counts on both servers, and once in the network", func() { f.proxyReport(second, back) }, 3, 1, 3},
		{"reconnected players are pruned when the proxy disconnects", func() { first.Close() }, 1, 1, 2},
		{"players who reconnect later are pruned too", func() {
			back.Roster = append(back.Roster, entry("Eve", "lobby-b"))
			f.proxyReport(second, back)
		}, 0, 2, 2},
		{"pruned players stay pruned after they quit", func() { f.proxyReport(second, &agentv1alpha1.ProxyReport{}) }, 0, 0, 0},
		{"a new report replaces the pruned roster", func() {
			first = f.OpenProxy(proxyPod("1"), currentProxy)
			f.proxyReport(first, &agentv1alpha1.ProxyReport{Roster: []*agentv1alpha1.RosterEntry{entry("Ada", "lobby-a")}})
		}, 1, 0, 1},
	}
	for _, step := range steps {
		f.clock.Step(time.Second)
		step.do()
		if a, b, players := f.Presence(objectKey("lobby-a")).Online, f.Presence(objectKey("lobby-b")).Online, f.NetworkPlayers(objectKey("production")); a != step.a || b != step.b || players != step.players {
			t.Errorf("%s: %d on lobby-a, %d on lobby-b, %d players; want %d, %d, %d", step.name, a, b, players, step.a, step.b, step.players)
		}
	}
}

func TestEmptySinceRequiresAllProxies(t *testing.T) {
	both := []types.UID{"1", "2"}
	reportEmpty := func(f *fixture, sessions ...*ProxySession) {
		for range 12 {
			f.clock.Step(ReportInterval)
			for _, session := range sessions {
				f.proxyReport(session, &agentv1alpha1.ProxyReport{})
			}
		}
	}
	tests := map[string]struct {
		change  func(*fixture, *ProxySession, *ProxySession)
		proxies []types.UID
		want    time.Duration
		wantOK  bool
	}{
		"empty for a minute": {change: func(f *fixture, a, b *ProxySession) { reportEmpty(f, a, b) }, proxies: both, want: time.Minute, wantOK: true},
		"no proxy at all":    {change: func(f *fixture, a, b *ProxySession) { reportEmpty(f, a, b) }},
		"a proxy that never connected": {
			change:  func(f *fixture, a, b *ProxySession) { reportEmpty(f, a, b) },
			proxies: []types.UID{"1", "2", "3"},
		},
		"a proxy stopped reporting": {change: func(f *fixture, a, _ *ProxySession) { reportEmpty(f, a) }, proxies: both},
		"a proxy is disconnected": {change: func(f *fixture, a, b *ProxySession) {
			reportEmpty(f, a, b)
			b.Close()
		}, proxies: both},
		"a player is connecting": {change: func(f *fixture, a, b *ProxySession) {
			reportEmpty(f, a, b)
			f.proxyReport(b, &agentv1alpha1.ProxyReport{Roster: []*agentv1alpha1.RosterEntry{steveOn("", "lobby-a")}})
		}, proxies: both},
		"a player left a second ago": {change: func(f *fixture, a, b *ProxySession) {
			reportEmpty(f, a, b)
			f.proxyReport(b, &agentv1alpha1.ProxyReport{Roster: []*agentv1alpha1.RosterEntry{steveOn("lobby-a", "")}})
			f.clock.Step(time.Second)
			f.proxyReport(b, &agentv1alpha1.ProxyReport{})
		}, proxies: both, want: time.Second, wantOK: true},
		"a gap in the reports": {change: func(f *fixture, a, b *ProxySession) {
			reportEmpty(f, a)
			f.proxyReport(b, &agentv1alpha1.ProxyReport{})
		}, proxies: both, want: 0, wantOK: true},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			a, b := f.OpenProxy(proxyPod("1"), currentProxy), f.OpenProxy(proxyPod("2"), currentProxy)
			f.proxyReport(a, &agentv1alpha1.ProxyReport{})
			f.proxyReport(b, &agentv1alpha1.ProxyReport{})
			test.change(f, a, b)
			since, ok := f.EmptySince(objectKey("lobby-a"), test.proxies)
			if ok != test.wantOK || (ok && f.clock.Since(since) != test.want) {
				t.Errorf("empty for %v (%v), want %v (%v)", f.clock.Since(since), ok, test.want, test.wantOK)
			}
		})
	}
}

func TestWaitingPlayersTriggerTheirGroup(t *testing.T) {
	for name, waiting := range map[string]*agentv1alpha1.WaitingPlayers{
		"another player waits":     {Group: "game", Players: 2, Names: []string{"Ada", "Ben"}},
		"a different player waits": {Group: "game", Players: 1, Names: []string{"Ben"}},
		"no player waits":          nil,
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			session := f.OpenProxy(proxyPod("1"), currentProxy)
			report := &agentv1alpha1.ProxyReport{Waiting: []*agentv1alpha1.WaitingPlayers{{Group: "game", Players: 1, Names: []string{"Ada"}}}}
			f.proxyReport(session, report)
			f.takeTriggers()
			f.proxyReport(session, proto.CloneOf(report))
			if got := f.takeTriggers(); len(got) > 0 {
				t.Errorf("triggers after an unchanged report = %v, want none", got)
			}
			report = &agentv1alpha1.ProxyReport{}
			if waiting != nil {
				report.Waiting = []*agentv1alpha1.WaitingPlayers{waiting}
			}
			f.proxyReport(session, report)
			if diff := cmp.Diff(map[Trigger]struct{}{{ServerGroup, objectKey("game")}: {}}, f.takeTriggers()); diff != "" {
				t.Errorf("triggers (-want +got):\n%s", diff)
			}
		})
	}
}

func lobbyServer(name string, players int32) *agentv1alpha1.DirectoryServer {
	return &agentv1alpha1.DirectoryServer{Name: name, Group: "lobby", Slots: 20, Players: &players}
}

func TestDirectoryIsSentInFullThenAsDeltas(t *testing.T) {
	f := newFixture(t)
	network := objectKey("production")
	groups := []*agentv1alpha1.DirectoryGroup{{Name: "lobby"}}
	f.SetDirectory(network, Directory{Servers: []*agentv1alpha1.DirectoryServer{lobbyServer("a", 1), lobbyServer("b", 2)}, Groups: groups, Players: 3})
	session := f.OpenProxy(proxyPod("1"), currentProxy)
	first := f.proxyDirectory(session)
	want := &agentv1alpha1.Directory{
		Revision: first.GetRevision(), Full: true, NetworkPlayers: 3, Groups: groups,
		Servers: []*agentv1alpha1.DirectoryServer{lobbyServer("a", 1), lobbyServer("b", 2)},
	}
	if diff := cmp.Diff(want, first, protocmp.Transform()); diff != "" {
		t.Fatalf("full directory (-want +got):\n%s", diff)
	}

	f.SetDirectory(network, Directory{Servers: []*agentv1alpha1.DirectoryServer{lobbyServer("b", 2), lobbyServer("a", 1)}, Groups: groups, Players: 3})
	f.clock.Step(time.Second)
	f.wantIdle(anyOrder(session.pick))

	f.SetDirectory(network, Directory{Servers: []*agentv1alpha1.DirectoryServer{lobbyServer("b", 5), lobbyServer("c", 0)}, Groups: groups, Players: 5})
	second := f.proxyOrder(session).GetDirectory()
	want = &agentv1alpha1.Directory{
		Revision: second.GetRevision(), NetworkPlayers: 5, Groups: groups,
		Servers: []*agentv1alpha1.DirectoryServer{lobbyServer("b", 5), lobbyServer("c", 0)}, Removed: []string{"a"},
	}
	if diff := cmp.Diff(want, second, protocmp.Transform()); diff != "" {
		t.Fatalf("delta (-want +got):\n%s", diff)
	}
	if second.GetRevision() <= first.GetRevision() {
		t.Errorf("revision changed from %d to %d, want an increase", first.GetRevision(), second.GetRevision())
	}

	f.clock.Step(ResyncInterval)
	if order := f.proxyOrder(session); order.GetWelcome() == nil {
		t.Errorf("order after the resync interval = %v, want a welcome", order)
	}
	if again := f.proxyOrder(session).GetDirectory(); !again.GetFull() || again.GetRevision() != second.GetRevision() {
		t.Errorf("directory after the resync interval = %v, want the full directory", again)
	}
}

func TestProxyHasDirectoryAfterConfirmingIt(t *testing.T) {
	f := newFixture(t)
	f.SetDirectory(objectKey("production"), Directory{Servers: []*agentv1alpha1.DirectoryServer{lobbyServer("a", 1)}})
	session := f.OpenProxy(proxyPod("1"), currentProxy)
	revision := f.proxyDirectory(session).GetRevision()
	f.proxyReport(session, &agentv1alpha1.ProxyReport{DirectoryRevision: revision - 1})
	if f.Proxy("1").HasDirectory {
		t.Error("the proxy has the directory after confirming an older revision, want false")
	}
	f.proxyReport(session, &agentv1alpha1.ProxyReport{DirectoryRevision: revision})
	if !f.Proxy("1").HasDirectory {
		t.Error("the proxy has no directory after confirming the sent revision, want true")
	}
	renewed := f.OpenProxy(proxyPod("1"), currentProxy)
	session.Close()
	if !f.Proxy("1").HasDirectory {
		t.Error("the proxy has no directory after a renewal, want true")
	}
	renewed.Close()
	f.OpenProxy(proxyPod("1"), currentProxy)
	if f.Proxy("1").HasDirectory {
		t.Error("the proxy has the directory right after reconnecting, want false")
	}
}

// TestDeltasReproduceDirectory simulates a proxy that reads its orders at random times. After it
// has applied them, its copy must equal the directory from the last SetDirectory call.
func TestDeltasReproduceDirectory(t *testing.T) {
	seed := rand.Uint64()
	t.Logf("seed %d", seed)
	random := rand.New(rand.NewPCG(seed, 0))
	f := newFixture(t)
	session := f.OpenProxy(proxyPod("1"), currentProxy)
	f.proxyOrder(session)
	local := map[string]*agentv1alpha1.DirectoryServer{}
	for range 500 {
		var wanted []*agentv1alpha1.DirectoryServer
		for i := range 6 {
			if random.IntN(3) > 0 {
				wanted = append(wanted, lobbyServer(fmt.Sprintf("s-%d", i), random.Int32N(3)))
			}
		}
		f.SetDirectory(objectKey("production"), Directory{Servers: wanted})
		f.clock.Step(time.Second)
		f.proxyReport(session, &agentv1alpha1.ProxyReport{})
		if random.IntN(2) == 0 {
			continue
		}
		applyOrders(f, session, local)
		want := map[string]*agentv1alpha1.DirectoryServer{}
		for _, server := range wanted {
			want[server.GetName()] = server
		}
		if diff := cmp.Diff(want, local, protocmp.Transform()); diff != "" {
			t.Fatalf("the proxy's copy (-want +got):\n%s", diff)
		}
	}
}

// applyOrders applies all pending directory orders to the proxy's copy.
func applyOrders(f *fixture, session *ProxySession, local map[string]*agentv1alpha1.DirectoryServer) {
	f.Helper()
	for {
		f.mu.Lock()
		order, _ := session.pick(f.clock.Now())
		f.mu.Unlock()
		if order == nil {
			return
		}
		sent := order.GetDirectory()
		if sent.GetFull() {
			clear(local)
		}
		for _, name := range sent.GetRemoved() {
			delete(local, name)
		}
		for _, server := range sent.GetServers() {
			local[server.GetName()] = server
		}
	}
}

func TestNextReturnsWhenSessionIsTerminated(t *testing.T) {
	f := newFixture(t)
	session := f.OpenProxy(proxyPod("1"), currentProxy)
	f.proxyOrder(session)
	ended := make(chan error, 1)
	go func() {
		_, err := session.Next(context.Background())
		ended <- err
	}()
	f.Forget("1")
	select {
	case err := <-ended:
		if !errors.Is(err, ErrTerminated) {
			t.Errorf("Next() error = %v, want ErrCut", err)
		}
	case <-time.After(time.Minute):
		t.Fatal("Next() is still blocked")
	}
}

func TestDuplicateTriggersAreMerged(t *testing.T) {
	f := newFixture(t)
	delivered := make(chan Trigger)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	go f.DeliverTriggers(ctx, func(trigger Trigger) { delivered <- trigger })
	f.triggers.add(Server, "minecraft", "first")
	first := <-delivered
	for range 1000 {
		f.triggers.add(Server, "minecraft", "second")
	}
	if second := <-delivered; first.Name != "first" || second.Name != "second" {
		t.Errorf("delivered %v and %v, want first and second", first, second)
	}
	f.triggers.add(Server, "minecraft", "third")
	// Read until "third" arrives. The 1000 triggers for "second" were merged, so at most one more
	// of them comes first.
	for trigger := range delivered {
		if trigger.Name == "third" {
			return
		}
	}
}

func TestPruningIgnoresOtherNetworks(t *testing.T) {
	f := newFixture(t)
	pod := proxyPod("2")
	pod.Network = "staging"
	dead, other := f.OpenProxy(proxyPod("1"), currentProxy), f.OpenProxy(pod, currentProxy)
	f.proxyReport(dead, &agentv1alpha1.ProxyReport{Roster: []*agentv1alpha1.RosterEntry{playerOn("Ada", "lobby-a", "")}})
	dead.Close()
	f.clock.Step(time.Second)
	f.proxyReport(other, &agentv1alpha1.ProxyReport{Roster: []*agentv1alpha1.RosterEntry{playerOn("Ada", "lobby-s", "")}})
	if got := f.Presence(objectKey("lobby-a")).Online; got != 1 {
		t.Errorf("players on lobby-a = %d, want 1", got)
	}
}

func TestTransferredPlayersCountAsIncoming(t *testing.T) {
	for name, row := range map[string]struct {
		withdrawn bool
		takers    int32
		want      Presence
	}{
		"expects a transferred player":                             {true, 1, Presence{Incoming: 1}},
		"ignores a player who leaves a proxy that is not cordoned": {false, 1, Presence{}},
		"ignores a player if no proxy accepts transfers":           {true, 0, Presence{}},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			session := f.OpenProxy(proxyPod("1"), currentProxy)
			f.SetProxySettings("1", &agentv1alpha1.ProxySettings{Transfer: &agentv1alpha1.Transfer{Takers: row.takers}})
			f.proxyReport(session, &agentv1alpha1.ProxyReport{Roster: []*agentv1alpha1.RosterEntry{steveOn("lobby-a", "")}})
			f.clock.Step(time.Second)
			f.proxyReport(session, &agentv1alpha1.ProxyReport{Withdrawn: row.withdrawn})
			f.Forget("1")
			f.sweep()
			if got := f.Presence(objectKey("lobby-a")); got != row.want {
				t.Errorf("presence = %+v, want %+v", got, row.want)
			}
			f.takeTriggers()
			f.clock.Step(transferTimeout)
			f.sweep()
			_, triggered := f.takeTriggers()[Trigger{Server, objectKey("lobby-a")}]
			if got := f.Presence(objectKey("lobby-a")); got != (Presence{}) || triggered != (row.want != Presence{}) {
				t.Errorf("after the timeout: presence = %+v, triggered = %v, want no players and a trigger only if a player was expected", got, triggered)
			}
		})
	}
}
