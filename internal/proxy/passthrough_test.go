// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"
	clocktesting "k8s.io/utils/clock/testing"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/admin"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/joinrules"
	"github.com/spawnery/spawnery-operator/internal/proxy/passthrough"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
)

// passFixture is an online Network with lobby-a, and with the group survival, whose game logs its players in.
// Its world sleeps until startWorld.
type passFixture struct {
	*network

	proxy    *Proxy
	sessions *mctest.SessionServer
}

func newPassFixture(n *network, changes ...func(*Config)) *passFixture {
	n.t.Helper()
	withWorlds(n).worlds.MaxServers, n.worlds.GameAuthenticates = 1, true
	sessions, online := n.startSessionServer()
	n.addServer("lobby-a", serverOptions{})
	return &passFixture{n, n.startProxy(append(changes, online, shortGrace)...), sessions}
}

// addWorld lists survival-0 as a pod of the mode Game. A non-empty address replaces that of its game.
func (f *passFixture) addWorld(options serverOptions, address string) *server {
	f.t.Helper()
	options.noForwarding = true
	world := f.startServer("survival-0", options)
	world.entry.GameAuthenticates = true
	if address != "" {
		world.entry.Address = address
	}
	f.mu.Lock()
	f.servers["survival-0"] = world
	f.mu.Unlock()
	f.publish()
	return world
}

func (f *passFixture) startWorld(slots int) *server {
	f.t.Helper()
	return f.addWorld(serverOptions{playable: slots, settings: mctest.Settings{Authentication: mctest.Online, SessionServer: f.sessions.URL()}}, "")
}

// pass connects the owner of an account to survival's host.
func (f *passFixture) pass(name string, changes ...func(*mctest.BotSettings)) *mctest.Bot {
	f.t.Helper()
	return f.connect(f.proxy, name, slices.Insert(changes, 0, toSurvival, withAccount(f.sessions, protocol.Profile{ID: uuid.New(), Name: name}))...)
}

func (f *passFixture) play(name string, changes ...func(*mctest.BotSettings)) *mctest.Bot {
	f.t.Helper()
	b := f.pass(name, changes...)
	f.waitForServer(b, "survival-0")
	return b
}

func (f *passFixture) expectPassed(want int) {
	f.t.Helper()
	f.eventually("the report counts the passed connections", func() bool {
		passed := f.proxy.report().GetReport().GetPassed()
		return want == 0 && len(passed) == 0 || len(passed) == 1 && passed[0].GetServer() == "survival-0" && int(passed[0].GetConnections()) == want
	})
}

func TestPassedPlayerKeepsTheirAccount(t *testing.T) {
	f := newPassFixture(newNetwork(t))
	world := f.startWorld(0)
	b := f.connect(f.proxy, "Ada", toSurvival, withAccount(f.sessions, ada))
	f.waitForServer(b, "survival-0")
	if got := world.Players(); len(got) != 1 || got[0].ID != ada.ID || !slices.Equal(got[0].Properties, ada.Properties) {
		t.Errorf("the game has %v, want Ada's UUID and skin", got)
	}
	f.expectPassed(1)
	f.proxy.expectMetric(t, "spawnery_proxy_passed_connections 1")
	want := []admin.Player{{Name: "Ada", Server: "survival-0", Group: "survival", Passed: true}}
	if got := f.askAdmin(f.proxy, admin.Request{Verb: admin.ListPlayers}).Players; !slices.Equal(got, want) {
		t.Errorf("players = %+v, want %+v", got, want)
	}
	b.Leave()
	f.expectPassed(0)
	f.expectNoViolations()
}

func TestFirstFallbackGroupIsPassedThrough(t *testing.T) {
	f := newPassFixture(newNetwork(t))
	f.startWorld(0)
	f.configure(func(s *agentv1alpha1.ProxySettings) {
		s.FallbackGroups, s.ForcedHosts = []string{"survival", "lobby"}, []*agentv1alpha1.ForcedHost{{Host: "lobby.example.com", Groups: []string{"lobby"}}}
	})
	f.waitForServer(f.connect(f.proxy, "Ada", withAccount(f.sessions, ada)), "survival-0")
	f.waitForServer(f.connect(f.proxy, "Ada", withAccount(f.sessions, ada), withHost("lobby.example.com")), "lobby-a")
}

func TestNoClientReachesAGameThatIgnoresOnlineMode(t *testing.T) {
	f := newPassFixture(newNetwork(t))
	world := f.addWorld(serverOptions{}, "")
	f.expectDisconnect(f.connect(f.proxy, "Mallory", toSurvival), "survival is not set up for this network. Please contact an administrator.")
	f.eventually("the seat is free", func() bool { return world.agent.Pending() == 0 })
	if world.Joins() != 0 {
		t.Error("an unverified player has joined")
	}
}

func TestNoClientIsPassedToThePodOfTheEarlierMode(t *testing.T) {
	f := newPassFixture(newNetwork(t))
	earlier := f.addServer("survival-0", serverOptions{noForwarding: true})
	b := f.pass("Ada")
	f.eventually("Ada waits", func() bool { return len(f.proxy.namedWorlds()) == 1 })
	f.startWorld(0)
	f.waitForServer(b, "survival-0")
	if earlier.Joins()+earlier.agent.Requests() != 0 {
		t.Error("the proxy has tried the pod in offline mode")
	}
}

func TestOfflineNetworkPassesToAnOfflineGame(t *testing.T) {
	f := newPassFixture(newNetwork(t))
	f.configure(func(s *agentv1alpha1.ProxySettings) { s.OnlineMode = false })
	f.addWorld(serverOptions{}, "")
	f.waitForServer(f.connect(f.proxy, "Ada", toSurvival), "survival-0")
}

func TestClaimedNameEvictsAndBlocksNobody(t *testing.T) {
	f := newPassFixture(newNetwork(t))
	f.startWorld(0)
	inLobby, inWorld := f.connect(f.proxy, "Ada", withAccount(f.sessions, ada)), f.play("Bob")
	f.waitForServer(inLobby, "lobby-a")
	for _, name := range []string{"Ada", "Bob", "Eve"} {
		if id, _ := readPacket(t, f.claim(rawProtocol, protocol.Profile{Name: name})); id != protocol.LoginEncryptionRequest {
			t.Fatalf("%s got packet %#x, want the game's demand to authenticate", name, id)
		}
	}
	f.waitForServer(f.connect(f.proxy, "Eve", withAccount(f.sessions, protocol.Profile{ID: uuid.New(), Name: "Eve"})), "lobby-a")
	if inLobby.Err() != nil || inWorld.Err() != nil || f.proxy.player("Ada").Leaving() {
		t.Errorf("a claim has evicted a player: %v, %v", inLobby.Err(), inWorld.Err())
	}
	if listed := f.proxy.passed.Players(); len(listed) != 1 || listed[0].Name != "Bob" {
		t.Errorf("passed players = %v, want only the one whom the game has accepted", listed)
	}
}

func TestClaimedUUIDDeniesButNeverGrants(t *testing.T) {
	f := newPassFixture(newNetwork(t))
	f.startWorld(0)
	banned := uuid.New()
	f.setRules(
		&agentv1alpha1.JoinRule{Type: joinrules.AllowlistOnly}, &agentv1alpha1.JoinRule{Type: joinrules.Allow, Players: []string{ada.ID.String(), "Bob"}},
		&agentv1alpha1.JoinRule{Type: joinrules.Ban, Players: []string{banned.String()}},
	)
	f.expectDisconnect(f.connect(f.proxy, "Ada", toSurvival, withAccount(f.sessions, ada)), messageNotAllowed)
	f.expectDisconnect(f.connect(f.proxy, "Bob", toSurvival, withAccount(f.sessions, protocol.Profile{ID: banned, Name: "Bob"})), messageBanned)
	f.play("Bob")
}

func TestNewRuleClosesPassedConnection(t *testing.T) {
	t.Parallel()
	for refusal, rule := range map[string]*agentv1alpha1.JoinRule{
		messageBanned: {Type: joinrules.Ban, Players: []string{"ada"}},
		// The game sees only the proxy's address, so only a JoinRule can ban the player's.
		messageBanned + "\nReason: address": {Type: joinrules.BanAddress, Addresses: []string{"127.0.0.1"}, Reason: "address"},
		messageNotAllowed:                   {Type: joinrules.AllowlistOnly},
		"The network is under maintenance.": {Type: joinrules.Maintenance},
		"survival is under maintenance.":    {Type: joinrules.Maintenance, Group: "survival"},
	} {
		t.Run(rule.GetType().String()+rule.GetGroup(), func(t *testing.T) {
			f := newPassFixture(newNetwork(t))
			f.startWorld(0)
			b := f.play("Ada")
			f.setRules(rule)
			f.waitForDisconnect(b)
			f.expectDisconnect(f.pass("Ada"), refusal)
		})
	}
}

func TestPassedPlayersNeedASeat(t *testing.T) {
	f := newPassFixture(newNetwork(t))
	f.startWorld(1)
	f.play("Ada")
	f.expectDisconnect(f.pass("Bob"), "survival is full. Please try again later.")
}

func TestOneAddressHoldsFewUnconfirmedSeats(t *testing.T) {
	f := newPassFixture(newNetwork(t))
	f.configure(func(s *agentv1alpha1.ProxySettings) { s.RateLimits = nil })
	world := f.startWorld(0)
	first := f.claim(rawProtocol, protocol.Profile{Name: "Claim0"})
	readPacket(t, first)
	readPacket(t, f.claim(rawProtocol, protocol.Profile{Name: "Claim1"}))
	readPacket(t, f.claim(rawProtocol, protocol.Profile{Name: "Claim2"}))
	b := f.pass("Ada")
	f.eventually("the fourth login waits", func() bool { return len(f.proxy.namedWorlds()) == 1 })
	if seats := world.agent.Pending(); seats != 3 {
		t.Errorf("the address holds %d seats, want 3", seats)
	}
	_ = first.NetConn().Close()
	f.waitForServer(b, "survival-0")
}

func TestSleepingGameKeepsItsEntryInTheServerList(t *testing.T) {
	f := newPassFixture(newNetwork(t))
	for _, test := range []struct{ ofProxy, ofGame, want string }{
		{"production", "", "survival-0"}, {"Network", "", "Network"}, {"Network", "§6Game", "Game"}, {"Network", `<b>\\o`, `<b>\\o`},
	} {
		f.configure(func(s *agentv1alpha1.ProxySettings) { s.FallbackGroups, s.Motd = []string{"survival"}, test.ofProxy })
		f.changeWorlds(func(g *agentv1alpha1.DirectoryGroup) { g.Motd, g.MaxPlayers = test.ofGame, 20 })
		entry := serverList(t, f.proxy, 777)
		motd, err := protocol.ParseTextJSON(string(entry.Description))
		if want := test.want + "\nThe world is asleep. Join to wake it."; err != nil || motd.String() != want || entry.Players.Max != 20 {
			t.Errorf("MOTD = %q, %v, limit %d, want %q and 20", motd.String(), err, entry.Players.Max, want)
		}
	}
}

func TestOnlyAPlayerWakesAPassedWorld(t *testing.T) {
	f := newPassFixture(newNetwork(t))
	f.configure(func(s *agentv1alpha1.ProxySettings) { s.FallbackGroups = []string{"survival"} })
	f.setRules(&agentv1alpha1.JoinRule{Type: joinrules.Ban, Players: []string{"Mallory"}})
	for _, number := range []int32{47, 5000} {
		if got := serverList(t, f.proxy, number).Version.Protocol; got != number {
			t.Errorf("the sleeping world lists protocol %d, want the client's %d", got, number)
		}
	}
	f.expectDisconnect(f.pass("Mallory"), messageBanned)
	if waiting := f.proxy.report().GetReport().GetWaiting(); len(waiting) > 0 {
		t.Fatalf("waiting = %v, want nobody", waiting)
	}
	bots := []*mctest.Bot{f.pass("Ada"), f.pass("Bob")}
	f.eventually("a player waits", func() bool { return len(f.proxy.namedWorlds()) == 1 })
	if waiting := f.proxy.report().GetReport().GetWaiting(); waiting[0].GetPlayers() != 1 {
		t.Errorf("waiting = %v, want one player for one address", waiting)
	}
	f.startWorld(0)
	for _, b := range bots {
		f.waitForServer(b, "survival-0")
	}
}

func TestPassedClientIsToldWhenToRetry(t *testing.T) {
	n := newNetwork(t)
	fake := clocktesting.NewFakeClock(time.Now())
	n.clock, n.drainTimeout = fake, 0
	f := newPassFixture(n)
	f.changeWorlds(func(g *agentv1alpha1.DirectoryGroup) { g.LastStartSeconds = []int32{95} })
	b := f.pass("Ada")
	f.eventually("Ada waits", func() bool { return len(f.proxy.namedWorlds()) == 1 })
	fake.Step(passthrough.MaxWait)
	if got := f.waitForDisconnect(b); !strings.HasPrefix(got, "survival is starting. The last start took 95") {
		t.Errorf("reason = %q, want the time of the last start", got)
	}
	f.changeWorlds(stopAll)
	f.expectDisconnect(f.pass("Ada"), messageStopped)
}

// A starting Forge server accepts connections, and then refuses them.
func TestPassedClientWaitsForTheAgent(t *testing.T) {
	f := newPassFixture(newNetwork(t))
	world := f.startWorld(0)
	world.agent.SetRefusal(refusalShut)
	b := f.pass("Ada")
	f.eventually("the proxy has asked twice", func() bool { return world.agent.Requests() > 1 })
	if world.Joins() != 0 {
		t.Error("Ada has joined without a seat")
	}
	world.agent.SetRefusal(nil)
	f.waitForServer(b, "survival-0")
}

func TestNobodyIsMovedToOrFromAPassedWorld(t *testing.T) {
	f := newPassFixture(newNetwork(t))
	world := f.startWorld(0)
	f.configure(func(s *agentv1alpha1.ProxySettings) { s.FallbackGroups = []string{"lobby", "survival"} })
	b := f.connect(f.proxy, "Ada", withAccount(f.sessions, ada))
	f.waitForServer(b, "lobby-a")
	for _, target := range []string{"survival", "survival-0"} {
		b.ClearLines()
		f.runCommand(b, "server "+target)
		f.expectChat(b, "survival has a separate login, so you cannot be moved there.")
	}
	f.setDoor("lobby-a", agentv1alpha1.AdmissionState_ADMISSION_STATE_MOVING)
	f.eventually("Ada finds no seat", func() bool { return f.proxy.drainProgress().GetWithoutSeat() == 1 })
	if world.agent.Requests() != 0 {
		t.Error("the proxy has asked the world for a seat")
	}
	f.play("Bob")
	response := f.askAdmin(f.proxy, admin.Request{Verb: admin.SendPlayer, Player: "Bob", To: "lobby"})
	if !strings.Contains(response.Error, "no proxy can move its players") {
		t.Errorf("response = %+v, want the reason", response)
	}
}

func TestProxyDrainWaitsForPassedPlayers(t *testing.T) {
	f := newPassFixture(newNetwork(t))
	f.startWorld(0)
	f.configure(func(s *agentv1alpha1.ProxySettings) { s.DrainSeconds = v1alpha1.DefaultProxyDrainSeconds })
	b := f.play("Ada")
	ctx, cancel := context.WithCancel(f.ctx)
	defer cancel()
	drained := make(chan struct{})
	go func() { defer close(drained); f.proxy.drainer.Drain(ctx) }()
	f.eventually("the proxy drains", f.proxy.drainer.Cordoned)
	select {
	case <-drained:
		t.Fatal("the drain has ended although Ada plays")
	case <-time.After(time.Second):
	}
	b.Leave()
	<-drained
}
