// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"fmt"
	"maps"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"k8s.io/apimachinery/pkg/types"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/minecraft/ping"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/testing/loopback"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
)

const messageWaitHere = "Unable to connect to survival: Please wait here."

// entryNetwork has lobby-a, and the entries hub for the group lobby and survival for the group survival.
// Velocity also knows the server "outside", which is not ours. Each proxy has a loopback address of its
// own, so that all can open the same ports.
type entryNetwork struct {
	*upstreamNetwork

	ports   map[string]*entryPort
	servers map[string]string // Velocity's table
	lobby   *server
	// velocity is nil if the bots act like Velocity.
	velocity *realVelocity
}

// entryPort is one port of the Service.
type entryPort struct {
	net.Listener
	open atomic.Int32
}

func (e *entryPort) number() int { return e.Addr().(*net.TCPAddr).Port }

func newEntryNetwork(n *network) *entryNetwork {
	n.t.Helper()
	f := &entryNetwork{upstreamNetwork: behindVelocity(n), ports: map[string]*entryPort{}, servers: map[string]string{}}
	// Only the manager sends directories. Two sources would overtake each other.
	n.paused, n.settings.HoldSeconds = true, longHold
	n.worlds = &agentv1alpha1.DirectoryGroup{Name: "survival", Type: string(v1alpha1.GroupPersistent), MaxServers: 1}
	f.addEntry("hub", "lobby")
	f.addEntry("survival", "survival")
	// In a switch, Velocity gives the answer to a cookie request to the old server.
	outside := mctest.Settings{ForwardingSecret: upstreamSecret, Off: mctest.RequestLoginCookie}
	f.servers["outside"] = n.startServer("outside-0", serverOptions{settings: outside}).Address()
	f.lobby = n.addServer("lobby-a", serverOptions{})
	f.addProxy()
	return f
}

// addEntry adds an entry to the settings, the Service and Velocity.
func (f *entryNetwork) addEntry(name, group string) { f.addEntryAt(f.listenAsService(), name, group) }

// listenAsService opens another port on the Service's address, so that its number differs from the others.
func (f *entryNetwork) listenAsService() net.Listener {
	return listenOn(f.t, f.service.Addr().(*net.TCPAddr).IP.String())
}

func (f *entryNetwork) addEntryAt(listener net.Listener, name, group string) {
	port := &entryPort{Listener: listener}
	f.t.Cleanup(func() { port.Close() })
	f.ports[name], f.servers[name] = port, port.Addr().String()
	f.configure(func(s *agentv1alpha1.ProxySettings) {
		s.Upstream.Entries = append(s.Upstream.Entries, &agentv1alpha1.UpstreamEntry{Name: name, Group: group, Port: int32(port.number())})
	})
	f.sendSettings()
	go f.service.forward(port, &port.open, func(p *Proxy) string { return addressAt(p, port.number()) })
}

func (f *entryNetwork) sendSettings() {
	for i := range f.proxies {
		f.manager.store.SetProxySettings(types.UID(fmt.Sprint("edge-", i)), f.settings)
	}
}

func addressAt(p *Proxy, port int) string {
	host, _, _ := net.SplitHostPort(p.address())
	return net.JoinHostPort(host, strconv.Itoa(port))
}

// listenAsPod opens the Service's main port on the next proxy's address. A random port could be that of an
// entry.
func (f *entryNetwork) listenAsPod() net.Listener {
	f.t.Helper()
	port := f.service.Addr().(*net.TCPAddr).Port
	listener, err := net.Listen("tcp", net.JoinHostPort(loopback.IP(), strconv.Itoa(port)))
	if err != nil {
		f.t.Fatal(err)
	}
	return listener
}

// addProxy starts the proxy that gets all new connections.
func (f *entryNetwork) addProxy() *Proxy {
	f.t.Helper()
	p := f.manager.startProxy(fmt.Sprint("edge-", len(f.proxies)), func(c *Config) {
		c.Listener.Close()
		c.Listener, c.UpstreamSecretFile = f.listenAsPod(), f.secretFile
		c.Channel.Timing.ReportSpacing = 10 * time.Millisecond
		c.Channel.Timing.RetryMin, c.Channel.Timing.RetryMax = 100*time.Millisecond, 300*time.Millisecond
	})
	f.eventually("the proxy is ready", func() bool { return p.ready() == nil })
	f.service.to.Store(p)
	return p
}

func (f *entryNetwork) replaceProxy() {
	f.t.Helper()
	old, name := f.current(), fmt.Sprint("edge-", len(f.proxies)-1)
	f.addProxy()
	settings := proto.CloneOf(f.settings)
	settings.Withdrawn, settings.Transfer = true, &agentv1alpha1.Transfer{Takers: 1}
	f.manager.store.SetProxySettings(types.UID(name), settings)
	f.eventually(name+" is empty", func() bool { return old.roster.Size() == 0 })
}

// sync waits until all proxies have the directory.
func (f *entryNetwork) sync() {
	f.t.Helper()
	f.manager.publish()
	f.eventually("the proxies have the directory", func() bool {
		return !slices.ContainsFunc(f.proxies, func(p *Proxy) bool {
			view := p.store.View()
			return !proto.Equal(view.Group("survival"), f.worlds) || len(view.All()) != len(f.network.servers) ||
				slices.ContainsFunc(view.All(), func(s *agentv1alpha1.DirectoryServer) bool {
					own := f.network.servers[s.GetName()]
					return own == nil || s.GetDoor() != own.entry.GetDoor() || s.GetAddress() != own.entry.GetAddress() ||
						!maps.Equal(s.GetLabels(), own.entry.GetLabels())
				})
		})
	})
}

func (f *entryNetwork) addWorld(options serverOptions) *server {
	f.t.Helper()
	world := f.addServer("survival-0", options)
	f.sync()
	return world
}

func (f *entryNetwork) drainWorld() {
	f.t.Helper()
	f.setDoor("survival-0", agentv1alpha1.AdmissionState_ADMISSION_STATE_MOVING)
	f.sync()
}

func (f *entryNetwork) dial(name string, changes ...func(*mctest.Velocity)) *mctest.Bot {
	f.t.Helper()
	if f.velocity != nil {
		return f.velocity.connectPlayer(name, func(s *mctest.BotSettings) { s.Moves = 5 })
	}
	return f.forward(name, func(s *mctest.BotSettings) {
		s.Velocity.Servers, s.Velocity.Try = maps.Clone(f.servers), []string{"hub"}
		for _, change := range changes {
			change(s.Velocity)
		}
	})
}

func (f *entryNetwork) dialForcedHost(name string) *mctest.Bot {
	f.t.Helper()
	if f.velocity != nil {
		return f.velocity.connectPlayer(name, func(s *mctest.BotSettings) { s.Host = "smp.example.org" })
	}
	return f.dial(name, startingAt("survival"))
}

// enter returns a player who is in the lobby.
func (f *entryNetwork) enter(name string, changes ...func(*mctest.Velocity)) *mctest.Bot {
	f.t.Helper()
	b := f.dial(name, changes...)
	f.waitForServer(b, "lobby-a")
	return b
}

// choose runs Velocity's own /server.
func (f *entryNetwork) choose(b *mctest.Bot, entry string) {
	f.t.Helper()
	if f.velocity != nil {
		f.runCommand(b, "server "+entry)
	} else {
		b.SwitchEntry(f.ctx, entry)
	}
}

// expect waits until the bots are on their servers, Velocity has one connection for each on the port of
// that server's group, and the proxies and the manager count each once.
func (f *entryNetwork) expect(bots map[*mctest.Bot]string) {
	f.t.Helper()
	want := map[string]int32{}
	for _, server := range bots {
		group, _, _ := strings.Cut(server, "-")
		want[f.settings.GetUpstream().NameOf(group)]++
	}
	f.eventually(fmt.Sprint("Velocity's entries have the players ", want), func() bool {
		settled := true
		for b, server := range bots {
			if b.Err() != nil {
				f.t.Fatalf("%s was disconnected: %v; chat: %q", b.Name(), b.Err(), b.Lines())
			}
			settled = settled && b.Server() == server
		}
		for name, port := range f.ports {
			settled = settled && port.open.Load() == want[name]
		}
		return settled && f.hasSettledSessions(len(bots)) && f.counted() == len(bots) && f.service.open.Load() == 0
	})
	f.expectNoViolations()
}

// hasSettledSessions reports whether the proxies have that many sessions, and all are on a server.
func (f *entryNetwork) hasSettledSessions(want int) bool {
	sessions := 0
	for _, p := range f.proxies {
		for _, session := range p.roster.All() {
			if sessions++; session.Server() == "" || session.Location().Destination != "" {
				return false
			}
		}
	}
	return sessions == want
}

func (f *entryNetwork) counted() int {
	return f.manager.store.NetworkPlayers(types.NamespacedName{Namespace: "minecraft", Name: "production"})
}

func (f *entryNetwork) expectOn(b *mctest.Bot, server string) {
	f.t.Helper()
	f.expect(map[*mctest.Bot]string{b: server})
}

func (f *entryNetwork) expectJoins(s *server, want int) {
	f.t.Helper()
	if got := s.Joins(); got != want {
		f.t.Errorf("joins of %s = %d, want %d", s.entry.GetName(), got, want)
	}
}

func (f *entryNetwork) expectNoLine(b *mctest.Bot, text string) {
	f.t.Helper()
	if slices.ContainsFunc(b.Lines(), func(line string) bool { return strings.Contains(line, text) }) {
		f.t.Errorf("chat of %s = %q, want no %q", b.Name(), b.Lines(), text)
	}
}

// entryScenarios run with the stand-in for Velocity, and with the real one.
var entryScenarios = map[string]func(*entryNetwork){
	"server command and Connect, on one proxy and across two": func(f *entryNetwork) {
		f.configure(func(s *agentv1alpha1.ProxySettings) { s.EnforcePlayerLimit, s.PlayerLimit = true, 1 })
		world := f.addWorld(serverOptions{})
		f.addProxy()
		ada := f.enter("Ada")
		for _, beforeSwitch := range []func(){func() {}, func() { f.addProxy() }} {
			for _, step := range []struct {
				move func()
				want string
			}{
				{func() { f.choose(ada, "survival") }, "survival-0"},
				{func() { f.sendFromPlugin(world, "Ada", bungeeMessage("Connect", "lobby")) }, "lobby-a"},
				{func() { f.sendFromPlugin(f.lobby, "Ada", bungeeMessage("Connect", "survival-0")) }, "survival-0"},
				{func() { f.sendFromPlugin(world, "Ada", bungeeMessage("Connect", "Hub")) }, "lobby-a"},
			} {
				beforeSwitch()
				step.move()
				f.expectOn(ada, step.want)
			}
		}
		f.expectJoins(world, 4)
		for _, text := range []string{"Unable", "already", "not moved"} {
			f.expectNoLine(ada, text)
		}
	},
	"a server that only Velocity knows": func(f *entryNetwork) {
		f.addWorld(serverOptions{})
		ada := f.enter("Ada")
		f.sendFromPlugin(f.lobby, "Ada", bungeeMessage("Connect", "outside"))
		f.waitForServer(ada, "outside-0")
		f.expect(nil)
		f.choose(ada, "survival")
		f.expectOn(ada, "survival-0")
	},
	"a full group": func(f *entryNetwork) {
		f.addWorld(serverOptions{playable: 1, realAgent: true})
		ada, ben := f.enter("Ada"), f.enter("Ben")
		f.addProxy()
		f.choose(ada, "survival")
		f.waitForServer(ada, "survival-0")
		f.choose(ben, "survival")
		f.expectChat(ben, "Unable to connect to survival: This round is full.")
		f.expect(map[*mctest.Bot]string{ada: "survival-0", ben: "lobby-a"})
		f.expectJoins(f.lobby, 2)
	},
	"a refusing server": func(f *entryNetwork) {
		world := f.addWorld(serverOptions{})
		ada := f.enter("Ada")
		f.addProxy()
		world.Refuse(mctest.AtLogin, protocol.Plain("You are not whitelisted"))
		f.choose(ada, "survival")
		f.expectChat(ada, "Unable to connect to survival: Could not connect to survival-0: You are not whitelisted")
		world.Admit()
		f.choose(ada, "survival")
		f.expectOn(ada, "survival-0")
		f.expectJoins(f.lobby, 1)
	},
	"a queue that outlasts a rollout": func(f *entryNetwork) {
		f.changeWorlds(func(g *agentv1alpha1.DirectoryGroup) { g.MaxQueueLength = 10 })
		world := f.addWorld(serverOptions{playable: 1, realAgent: true})
		ada, ben := f.enter("Ada"), f.enter("Ben")
		f.choose(ada, "survival")
		f.waitForServer(ada, "survival-0")
		f.choose(ben, "survival")
		f.expectChat(ben, messageWaitHere)
		f.replaceProxy()
		f.expect(map[*mctest.Bot]string{ada: "survival-0", ben: "lobby-a"})
		ada.Leave()
		f.eventually("the seat is free", func() bool { return len(world.Players()) == 0 })
		f.sync()
		f.expectOn(ben, "survival-0")
	},
	"a sleeping world": func(f *entryNetwork) {
		f.changeWorlds(func(g *agentv1alpha1.DirectoryGroup) { g.Sleeps = true })
		f.sync()
		ada, first := f.enter("Ada"), f.current()
		f.addProxy()
		f.choose(ada, "survival")
		f.expectChat(ada, messageWaitHere)
		f.eventually("the world is named", func() bool { return slices.Equal(first.namedWorlds(), []string{"survival-0"}) })
		f.expectOn(ada, "lobby-a")
		f.addWorld(serverOptions{})
		f.expectOn(ada, "survival-0")
	},
	"a drain and the return": func(f *entryNetwork) {
		f.changeWorlds(returnsPlayers)
		f.addWorld(serverOptions{})
		ada := f.enter("Ada")
		f.choose(ada, "survival")
		f.expectOn(ada, "survival-0")
		f.addProxy()
		f.drainWorld()
		f.expectOn(ada, "lobby-a")
		f.expectChat(ada, messageReturn)
		f.addWorld(serverOptions{})
		f.expectOn(ada, "survival-0")
		f.expectJoins(f.lobby, 2)
	},
	"a crash and a late refusal": func(f *entryNetwork) {
		world := f.addWorld(serverOptions{})
		ada := f.enter("Ada")
		for _, stage := range lateStages {
			world.Refuse(stage, protocol.Plain("no mods here"))
			joins := f.lobby.Joins()
			f.choose(ada, "survival")
			f.eventually("Ada is back", func() bool { return f.lobby.Joins() > joins || ada.Err() != nil })
			f.expectOn(ada, "lobby-a")
		}
		world.Admit()
		f.choose(ada, "survival")
		f.expectOn(ada, "survival-0")
		world.Stop()
		f.expectOn(ada, "lobby-a")
	},
	"rollouts": func(f *entryNetwork) {
		players := 6
		if f.velocity != nil {
			players = 100
		}
		f.addWorld(serverOptions{playable: players / 2, realAgent: true})
		bots := map[*mctest.Bot]string{}
		for i := range players {
			b := f.enter(fmt.Sprint("player", i))
			if bots[b] = "lobby-a"; i%2 == 0 {
				f.choose(b, "survival")
				bots[b] = "survival-0"
			}
		}
		f.expect(bots)
		for range 2 {
			f.replaceProxy()
			f.expect(bots)
		}
	},
	"a forced host, with its ping and a rollout": func(f *entryNetwork) {
		f.addWorld(serverOptions{playable: 7})
		ada := f.dialForcedHost("Ada")
		f.expectOn(ada, "survival-0")
		f.eventually("the server list shows the lobby", func() bool {
			address, version := f.servers["hub"], int32(768)
			if f.velocity != nil {
				address, version = f.velocity.address, f.velocity.protocol
			}
			got, err := ping.Ping(f.ctx, address, version)
			return err == nil && got.Online == 0 && got.Max == int(f.lobby.entry.GetPlayableSlots())
		})
		f.replaceProxy()
		f.expectOn(ada, "survival-0")
		f.expectJoins(f.lobby, 0)
	},
	"a party":        movePartyThroughEntry,
	"labels":         connectByLabelsThroughEntry,
	"private worlds": joinPrivateWorldsThroughEntry,
}

// kickThroughEntry kicks a player once. The proxies must then refuse all of Velocity's failovers.
func kickThroughEntry(f *entryNetwork) {
	ada := f.enter("Ada")
	f.current().roster.Named("Ada").Disconnect(protocol.Plain("You are banned"))
	if got := f.waitForDisconnect(ada); !strings.Contains(got, "You are banned") {
		f.t.Errorf("disconnect reason = %q, want the ban", got)
	}
	f.expectJoins(f.lobby, 1)
}

func TestOneKickThroughEntryKeepsPlayerOut(t *testing.T) {
	n := newNetwork(t)
	n.stopClock() // The refusal lasts three seconds, and a busy machine may need longer for the failovers.
	kickThroughEntry(newEntryNetwork(n))
}

func TestEntries(t *testing.T) {
	t.Parallel()
	for name, scenario := range entryScenarios {
		t.Run(name, func(t *testing.T) { scenario(newEntryNetwork(newNetwork(t))) })
	}
}

func TestRealVelocityWithEntries(t *testing.T) {
	command := velocityCommand(t)
	scenarios := maps.Clone(entryScenarios)
	scenarios["a kick"] = kickThroughEntry
	for name, scenario := range scenarios {
		t.Run(name, func(t *testing.T) {
			f := newEntryNetwork(newSerialNetwork(t))
			f.velocity = runVelocity(t, command, f.upstreamNetwork, upstreamSecret, f.servers)
			scenario(f)
		})
	}
}

func withPlugin(beforeSwitch func(string) string) func(*mctest.Velocity) {
	return func(v *mctest.Velocity) { v.BeforeSwitch = beforeSwitch }
}

func startingAt(entries ...string) func(*mctest.Velocity) {
	return func(v *mctest.Velocity) { v.Try = entries }
}

func TestCancelledSwitchLeavesThePlayerUnlessTheServerDrains(t *testing.T) {
	f := newEntryNetwork(newNetwork(t))
	f.addWorld(serverOptions{})
	ada := f.dial("Ada", startingAt("survival"), withPlugin(func(string) string { return "" }))
	f.expectOn(ada, "survival-0")
	if got, want := f.trySwitch(f.current(), "Ada", "lobby"), "You were not moved to lobby."; got != want || f.lobby.Joins() != 0 {
		t.Errorf("result of the switch = %q after %d joins of the lobby, want %q and none", got, f.lobby.Joins(), want)
	}
	f.eventually("the seat is free again", func() bool { return f.lobby.agent.Pending() == 0 })
	f.drainWorld()
	f.waitForServer(ada, "lobby-a")
}

func TestRedirectedSwitchFollowsThePlugin(t *testing.T) {
	f := newEntryNetwork(newNetwork(t))
	f.addEntry("pvp", "pvp")
	f.addServer("pvp-a", serverOptions{})
	world := f.addWorld(serverOptions{})
	f.addProxy()
	ada := f.enter("Ada", withPlugin(func(string) string { return "pvp" }))
	if got := f.trySwitch(f.current(), "Ada", "survival"); got == "" {
		t.Error("the switch to survival has succeeded, want a refusal")
	}
	f.expectOn(ada, "pvp-a")
	f.eventually("the seat is free again", func() bool { return world.agent.Pending() == 0 })
}

func TestMoveWithinGroupOrToUnlistedGroupStaysInTheProxy(t *testing.T) {
	f := newEntryNetwork(newNetwork(t))
	ada := f.enter("Ada", withPlugin(func(server string) string {
		t.Errorf("Velocity was asked to connect to %s", server)
		return ""
	}))
	f.addServer("lobby-b", serverOptions{})
	f.addServer("arena-a", serverOptions{})
	f.sync()
	for _, server := range []string{"lobby-b", "arena-a", "lobby-a"} {
		f.switchTo(ada, server)
	}
}

func TestEntryLeadsToAnExternalServer(t *testing.T) {
	f := newEntryNetwork(newNetwork(t))
	f.addEntry("modded", "modded")
	f.addExternal(1)
	f.addProxy()
	f.sync()
	ada, ben := f.enter("Ada"), f.enter("Ben")
	f.choose(ada, "modded")
	f.waitForServer(ada, moddedServer)
	f.choose(ben, "modded")
	f.expectChat(ben, "This round is full.")
	f.expect(map[*mctest.Bot]string{ada: moddedServer, ben: "lobby-a"})
}

// The manager also removes such an entry from the settings. The limit must hold before they arrive.
func TestEntryCannotLeadToGroupThatIsNotAllowed(t *testing.T) {
	f := newEntryNetwork(newNetwork(t))
	world := f.addWorld(serverOptions{})
	f.manager.store.SetAllowedGroups("edge-0", []string{"lobby"})
	f.eventually("the group is gone", func() bool { return !f.current().store.View().HasGroup("survival") })
	ada := f.dial("Ada", startingAt("survival"))
	f.expectOn(ada, "lobby-a")
	f.choose(ada, "survival")
	f.expectChat(ada, "There is no server or group named survival.")
	f.expectJoins(world, 0)
}

func TestLoginAtAnEntryIsHeldUntilItsWorldWakes(t *testing.T) {
	f := newEntryNetwork(newNetwork(t))
	f.changeWorlds(func(g *agentv1alpha1.DirectoryGroup) { g.Sleeps = true })
	f.sync()
	var early atomic.Bool
	ada := f.dial("Ada", startingAt("survival"), withPlugin(func(server string) string { early.Store(true); return server }))
	f.waitUntilHeld("Ada")
	f.addWorld(serverOptions{})
	f.expectOn(ada, "survival-0")
	if early.Load() || f.lobby.Joins() != 0 {
		t.Errorf("Connect sent = %t, joins of the lobby = %d, want neither", early.Load(), f.lobby.Joins())
	}
}

func TestWrongEntryIsCorrected(t *testing.T) {
	f := newEntryNetwork(newNetwork(t))
	f.addEntry("gone", "deleted")
	f.addProxy()
	ada, ben := f.dial("Ada", startingAt()), f.dial("Ben", startingAt("gone"))
	both := map[*mctest.Bot]string{ada: "lobby-a", ben: "lobby-a"}
	f.expect(both)
	f.choose(ben, "gone")
	f.expectChat(ben, "There is no server or group named deleted.")
	joins := f.lobby.Joins()
	f.choose(ada, "network-1")
	f.eventually("Ada has rejoined twice", func() bool { return f.lobby.Joins() == joins+2 || ada.Err() != nil })
	f.expect(both)
}

// With ViaVersion, a server may accept the player only through the entry of its own group.
func TestServerThatRefusesAfterFailoverIsTriedThroughItsEntry(t *testing.T) {
	f := newEntryNetwork(newNetwork(t))
	world := f.addWorld(serverOptions{})
	ada := f.dial("Ada", startingAt("survival", "hub"), withPlugin(func(server string) string { world.Admit(); return server }))
	f.expectOn(ada, "survival-0")
	world.Refuse(mctest.AtLogin, protocol.Plain("Outdated client"))
	f.replaceProxy()
	f.eventually("Ada is back", func() bool { return world.Joins() == 2 || ada.Err() != nil })
	f.expectOn(ada, "survival-0")
}

func TestCrashAfterReturnThroughVelocityStartsNoOtherReturn(t *testing.T) {
	f := newEntryNetwork(newNetwork(t))
	f.changeWorlds(returnsPlayers)
	f.addWorld(serverOptions{})
	ada := f.dial("Ada", startingAt("survival", "hub"))
	f.expectOn(ada, "survival-0")
	f.drainWorld()
	f.expectChat(ada, messageReturn)
	world := f.addWorld(serverOptions{})
	f.expectOn(ada, "survival-0")
	ada.ClearLines()
	world.Stop()
	f.expectOn(ada, "lobby-a")
	if awaited := f.current().player("Ada").Location().Return; awaited != nil {
		t.Errorf("Ada waits to return to %s, want no wait", awaited.World)
	}
}

func TestSecondLoginAtAnEntryStillEndsTheOlderSession(t *testing.T) {
	for name, address := range map[string]string{"from the same address": "203.0.113.7", "from another address": "203.0.113.8"} {
		t.Run(name, func(t *testing.T) {
			f := newEntryNetwork(newNetwork(t))
			older := f.enter("Ada")
			f.addProxy()
			newer := f.dial("Ada", func(v *mctest.Velocity) { v.PlayerAddress = address })
			if got := f.waitForDisconnect(older); !strings.Contains(got, "logged in from") {
				t.Errorf("disconnect reason = %q, want the other login", got)
			}
			f.expectOn(newer, "lobby-a")
		})
	}
}

func TestSwitchesWorkWithoutManager(t *testing.T) {
	f := newEntryNetwork(newNetwork(t))
	f.addWorld(serverOptions{})
	ada, first := f.enter("Ada"), f.current()
	second := f.addProxy()
	f.manager.stop()
	f.eventually("the manager is gone", func() bool { return !first.manager.Connected() && !second.manager.Connected() })
	f.choose(ada, "survival")
	f.waitForServer(ada, "survival-0")
	f.switchTo(ada, "lobby-a")
	f.expectNoLine(ada, "Unable")
}

func TestEntryPortsFollowTheSettings(t *testing.T) {
	f := newEntryNetwork(newNetwork(t))
	f.addWorld(serverOptions{playable: 7})
	ada, p := f.enter("Ada"), f.current()
	expectPing := func(entry string, online, seats int) {
		t.Helper()
		f.eventually(fmt.Sprintf("%s shows %d of %d players", entry, online, seats), func() bool {
			f.manager.publish()
			got, err := ping.Ping(f.ctx, f.servers[entry], 769)
			return err == nil && got.Online == online && got.Max == seats
		})
	}
	expectPing("hub", 1, 500)
	expectPing("survival", 0, 7)

	port := f.listenAsService()
	taken, err := net.Listen("tcp", addressAt(p, port.Addr().(*net.TCPAddr).Port))
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()
	f.addEntryAt(port, "smp", "survival")
	problems := func() []*agentv1alpha1.ConfigProblem { return p.report().GetReport().GetConfigProblems() }
	f.eventually("the port is reported", func() bool { return len(problems()) == 1 })
	if got := problems()[0]; got.GetKey() != agentv1alpha1.EntryPortProblem || !strings.Contains(got.GetReason(), "entry smp") || p.ready() != nil {
		t.Errorf("problem = %v, ready() = %v, want the entry smp and nil", got, p.ready())
	}
	taken.Close()
	expectPing("smp", 0, 7)
	f.eventually("the problem is gone", func() bool { return len(problems()) == 0 })

	f.configure(func(s *agentv1alpha1.ProxySettings) { s.Upstream.Entries = nil })
	f.sendSettings()
	f.eventually("the port is closed", func() bool { _, err := ping.Ping(f.ctx, f.servers["hub"], 769); return err != nil })
	f.switchTo(ada, "survival-0")
}
