// SPDX-License-Identifier: Apache-2.0

package sessions

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	rosterdelta "github.com/spawnery/spawnery-operator/internal/channel/roster"
)

var (
	randomNames   = []string{"Ada", "ben", "Cyd", "DAN", "Ève", "Fay", "Gus"}
	randomServers = []string{"game-a", "lobby-a", "lobby-b", "lobby-c"}
)

// plainProxy is a proxy, together with the last whole report that the store should have from it.
type plainProxy struct {
	uid     types.UID
	hello   *agentv1alpha1.Hello
	session *ProxySession // nil while disconnected
	encoder *rosterdelta.Encoder
	// players is the real roster. roster and waiting are the reported state.
	players    map[string]*agentv1alpha1.RosterEntry
	roster     map[string]*agentv1alpha1.RosterEntry
	waiting    []*agentv1alpha1.WaitingPlayers
	at         time.Time
	departures map[string][]departure
}

// plainServer is an agent and its last report.
type plainServer struct {
	session               *ServerSession
	report                *agentv1alpha1.ServerReport
	sampledAt, reportedAt time.Time
}

// randomNetwork sends random reports to a store. It also keeps them whole, and counts from them
// without any index.
type randomNetwork struct {
	*fixture
	random *rand.Rand
	fronts []*plainProxy
	agents map[string]*plainServer
	pods   int
}

func newRandomNetwork(t *testing.T, seed uint64) *randomNetwork {
	n := &randomNetwork{fixture: newFixture(t), random: rand.New(rand.NewPCG(seed, 0)), agents: map[string]*plainServer{}}
	for i := range 3 {
		p := &plainProxy{uid: types.UID(strconv.Itoa(i)), hello: currentProxy, players: map[string]*agentv1alpha1.RosterEntry{}, departures: map[string][]departure{}}
		if i == 0 {
			p.hello = &agentv1alpha1.Hello{} // This proxy sends whole rosters.
		}
		n.fronts = append(n.fronts, p)
	}
	for _, name := range randomServers {
		n.replacePod(name)
	}
	return n
}

func oneOf[T any](random *rand.Rand, choices ...T) T { return choices[random.IntN(len(choices))] }

func (n *randomNetwork) someNames(most int) []string {
	var names []string
	for range n.random.IntN(most + 1) {
		names = append(names, oneOf(n.random, randomNames...))
	}
	return names
}

// replacePod gives a Server a new pod. The store may keep the old pod's report, which must not count.
func (n *randomNetwork) replacePod(name string) {
	if old := n.agents[name]; old != nil && n.random.IntN(2) == 0 {
		n.Forget(old.session.server.pod.UID)
		n.report(old.session, &agentv1alpha1.ServerReport{Players: players(randomNames...)}, 0, 0)
	}
	n.pods++
	pod := ServerPod{UID: types.UID(fmt.Sprint("pod", n.pods)), Server: objectKey(name), Network: "production"}
	n.agents[name] = &plainServer{session: n.OpenServer(pod, &agentv1alpha1.Hello{})}
}

func (n *randomNetwork) reportServer(name string) {
	srv, online, age := n.agents[name], n.someNames(3), oneOf(n.random, 0, time.Second)
	srv.report = &agentv1alpha1.ServerReport{
		Online: int32(len(online) + oneOf(n.random, 0, 0, 2)), Players: players(online...), Admitted: players(n.someNames(1)...),
	}
	srv.sampledAt, srv.reportedAt = n.clock.Now().Add(-age), n.clock.Now()
	n.report(srv.session, srv.report, age, 0)
}

// connect opens a new session. Any previous session overlaps with it.
func (n *randomNetwork) connect(p *plainProxy) {
	old := p.session
	p.session, p.encoder = n.OpenProxy(proxyPod(p.uid), currentProxy), rosterdelta.NewEncoder(&agentv1alpha1.Welcome{Capabilities: p.hello.GetCapabilities()})
	if old != nil {
		old.Close()
	}
}

func (n *randomNetwork) changePlayers(p *plainProxy) {
	for _, name := range n.someNames(2) {
		delete(p.players, playerKey(name))
		if n.random.IntN(2) == 0 {
			entry := playerOn(oneOf(n.random, name, strings.ToUpper(name)), oneOf(n.random, append(randomServers, "")...), "")
			entry.Destination = oneOf(n.random, "", "", oneOf(n.random, randomServers...))
			entry.Watches, entry.Player.Uuid = n.random.IntN(4) == 0, []byte(name)
			p.players[playerKey(name)] = entry
		}
	}
}

// reportProxy sends a proxy's report. Sometimes a delta is lost before it, and the store must ask for
// the whole roster.
func (n *randomNetwork) reportProxy(p *plainProxy) {
	if p.session == nil {
		n.connect(p)
	}
	var waiting []*agentv1alpha1.WaitingPlayers
	for range n.random.IntN(3) {
		waiting = append(waiting, &agentv1alpha1.WaitingPlayers{Group: oneOf(n.random, "lobby", "game"), Players: 1, Names: n.someNames(2)})
	}
	send := func(lose bool) {
		report := &agentv1alpha1.ProxyReport{Roster: slices.Collect(maps.Values(p.players)), Waiting: waiting}
		if p.encoder.Encode(report); !lose || report.GetRosterDelta() == nil {
			n.proxyReport(p.session, report)
		}
	}
	n.changePlayers(p)
	if p.hello == currentProxy && n.random.IntN(10) == 0 {
		send(true)
	}
	send(false)
	if p.session.proxy.deltas.resend {
		p.encoder.Reset()
		send(false)
	}
	for key, before := range p.roster {
		if server := before.GetServer(); server != p.players[key].GetServer() {
			p.departures[server] = append(p.departures[server], departure{key, n.clock.Now()})
		}
	}
	p.roster, p.waiting, p.at = maps.Clone(p.players), waiting, n.clock.Now()
	n.prune()
}

// prune removes reconnected players from the rosters of disconnected proxies.
func (n *randomNetwork) prune() {
	for _, stale := range n.fronts {
		for _, other := range n.fronts {
			if stale.session != nil || other.session == nil || !other.at.After(stale.at) {
				continue
			}
			reported := sets.KeySet(other.roster)
			for _, held := range other.waiting {
				reported.Insert(keysOf(players(held.GetNames()...))...)
			}
			maps.DeleteFunc(stale.roster, func(key string, _ *agentv1alpha1.RosterEntry) bool { return reported.Has(key) })
		}
	}
}

func (n *randomNetwork) disconnect(p *plainProxy) {
	if p.session == nil {
		return
	}
	session := p.session
	p.session = nil
	if n.random.IntN(2) == 0 {
		n.Forget(p.uid)
		n.proxyReport(session, roster(playerOn("Ada", "lobby-a", "")))
		p.roster, p.waiting = nil, nil
	}
	session.Close()
	n.prune()
}

func (n *randomNetwork) passTime() {
	n.clock.Step(oneOf(n.random, time.Millisecond, time.Millisecond, time.Second, 4*time.Second, RosterTTL/2))
	n.sweep()
	for _, p := range n.fronts {
		if n.clock.Since(p.at) > RosterTTL {
			p.roster, p.waiting = nil, nil
		}
	}
}

func (n *randomNetwork) step() {
	p, server := oneOf(n.random, n.fronts...), oneOf(n.random, randomServers...)
	switch roll := n.random.IntN(20); {
	case roll < 8:
		n.reportProxy(p)
	case roll < 13:
		n.reportServer(server)
	case roll < 17:
		n.passTime()
	case roll == 17:
		n.connect(p)
	case roll == 18:
		n.disconnect(p)
	default:
		n.replacePod(server)
	}
}

func keysOf(list []*agentv1alpha1.Player) []string {
	var keys []string
	for _, listed := range list {
		keys = append(keys, playerKey(listed.GetName()))
	}
	return keys
}

// plainCount holds the newest observation of each player, for the group "lobby".
type plainCount struct {
	at     map[string]time.Time
	server map[string]string
	held   map[string]*agentv1alpha1.WaitingPlayers
	routed sets.Set[string]
}

func (c plainCount) observe(key string, at time.Time, server string, held *agentv1alpha1.WaitingPlayers) {
	if !at.Before(c.at[key]) {
		c.at[key], c.server[key], c.held[key] = at, server, held
	}
}

func isLobby(name string) bool { return strings.HasPrefix(name, "lobby") }

func (c plainCount) addProxy(p *plainProxy) {
	for key, entry := range p.roster {
		server := entry.GetServer()
		if isLobby(entry.GetDestination()) {
			server = entry.GetDestination()
		}
		c.observe(key, p.at, server, nil)
		c.routed.Insert(key)
	}
	for _, held := range p.waiting {
		for _, key := range keysOf(players(held.GetNames()...)) {
			if held.GetGroup() == "lobby" {
				c.observe(key, p.at, "", held)
				c.routed.Insert(key)
			}
		}
	}
}

func (n *randomNetwork) recount() PlayerCounts {
	c := plainCount{map[string]time.Time{}, map[string]string{}, map[string]*agentv1alpha1.WaitingPlayers{}, sets.New[string]()}
	for _, p := range n.fronts {
		c.addProxy(p)
	}
	for _, name := range randomServers[1:] {
		srv := n.agents[name]
		for _, key := range keysOf(srv.report.GetAdmitted()) {
			c.observe(key, srv.reportedAt, name, nil)
			c.routed.Insert(key)
		}
		for _, key := range keysOf(srv.report.GetPlayers()) {
			c.observe(key, srv.sampledAt, name, nil)
		}
	}
	want := PlayerCounts{Seated: map[string]int{}}
	for _, name := range randomServers[1:] {
		elsewhere := func(key string) bool { return c.server[key] != name }
		want.Seated[name] = max(len(slices.DeleteFunc(c.routed.UnsortedList(), elsewhere)), n.recountOnline(name, elsewhere))
	}
	for _, p := range n.fronts {
		for _, held := range p.waiting {
			stillHeld := slices.ContainsFunc(held.GetNames(), func(name string) bool { return c.held[playerKey(name)] == held })
			if held.GetGroup() == "lobby" && n.clock.Since(p.at) <= MaxSampleAge && (stillHeld || len(held.GetNames()) == 0) {
				want.Waiting++
			}
		}
	}
	return want
}

func (n *randomNetwork) recountOnline(name string, elsewhere func(string) bool) int {
	srv := n.agents[name]
	listed, unlisted := keysOf(srv.report.GetPlayers()), sets.New(keysOf(srv.report.GetAdmitted())...)
	for _, p := range n.fronts {
		for key, entry := range p.roster {
			if entry.GetServer() == name {
				unlisted.Insert(key)
			}
		}
		for _, left := range p.departures[name] {
			if left.at.After(srv.sampledAt) && n.clock.Since(left.at) <= MaxSampleAge {
				unlisted.Insert(left.player)
			}
		}
	}
	gone := func(keys []string) int { return len(keys) - len(slices.DeleteFunc(slices.Clone(keys), elsewhere)) }
	online := int(srv.report.GetOnline())
	return online - gone(listed) - min(online-len(listed), gone(unlisted.Delete(listed...).UnsortedList()))
}

// compareServer compares the presence and the number of spectators of one server.
func (n *randomNetwork) compareServer(name string) error {
	var want Presence
	spectators := 0
	for _, p := range n.fronts {
		for _, entry := range p.roster {
			switch {
			case entry.GetServer() == name && entry.GetWatches():
				spectators++
				want.Online++
			case entry.GetServer() == name:
				want.Online++
			case entry.GetDestination() == name:
				want.Incoming++
			}
		}
	}
	srv := n.agents[name].session.server
	if got := n.Presence(objectKey(name)); got != want || srv.place.spectators != spectators || len(srv.listSpectators().GetPlayers()) != spectators {
		return fmt.Errorf("%s has %+v and %d spectators, want %+v and %d", name, got, srv.place.spectators, want, spectators)
	}
	return nil
}

func (n *randomNetwork) compareWithRecount() error {
	pods := map[string]types.UID{}
	for name, srv := range n.agents {
		if isLobby(name) {
			pods[name] = srv.session.server.pod.UID
		}
		if err := n.compareServer(name); err != nil {
			return err
		}
	}
	for _, p := range n.fronts {
		stored, ok := n.proxies[p.uid]
		if !ok {
			continue
		}
		list := stored.roster.list(100)
		differs := slices.ContainsFunc(list, func(entry *agentv1alpha1.RosterEntry) bool {
			return !proto.Equal(entry, p.roster[playerKey(entry.GetPlayer().GetName())]) || stored.roster.find(entry.GetPlayer()) == nil
		})
		if differs || len(list) != len(p.roster) || len(stored.roster.byUUID) != len(list) {
			return fmt.Errorf("proxy %s has the roster %v, want %v", p.uid, list, p.roster)
		}
	}
	if got, want := n.CountPlayers(objectKey("lobby"), pods), n.recount(); got.Waiting != want.Waiting || !maps.Equal(got.Seated, want.Seated) {
		return fmt.Errorf("counts (-want +got):\n%s", cmp.Diff(want, got))
	}
	return nil
}

func TestIndexEqualsPlainRecount(t *testing.T) {
	if testing.Short() {
		t.Skip("the test takes 30,000 random steps")
	}
	for seed := range uint64(150) {
		n := newRandomNetwork(t, seed)
		for step := range 200 {
			n.step()
			if err := n.compareWithRecount(); err != nil {
				t.Fatalf("seed %d, step %d: %v", seed, step, err)
			}
		}
		ns := n.index.namespaces["minecraft"]
		for _, uid := range slices.Concat(slices.Collect(maps.Keys(n.servers)), slices.Collect(maps.Keys(n.proxies))) {
			n.Forget(uid)
		}
		n.clock.Step(peerRetention)
		n.sweep()
		if left := len(n.index.namespaces) + len(n.index.expiries) + len(n.checks.due) + len(ns.players) + len(ns.shared); left != 0 {
			t.Fatalf("seed %d: %d objects are left after all pods were deleted: %+v", seed, left, ns)
		}
	}
}
