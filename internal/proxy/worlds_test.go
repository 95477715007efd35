// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/clock"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/admin"
	"github.com/spawnery/spawnery-operator/internal/channel/seatrequest"
	"github.com/spawnery/spawnery-operator/internal/manager/sessions"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/joinrules"
	"github.com/spawnery/spawnery-operator/internal/proxy/player"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
)

const (
	messageStopped    = "survival is stopped. Only an administrator can start it."
	messageWakeFailed = "survival could not start. Please contact an administrator."
	messageWakeSlow   = "survival needs more time to start. Please try again in a moment."
)

// refusalShut is the response of an agent whose server is about to stop.
var refusalShut = &seatrequest.Refusal{Reason: seatrequest.NotReady, Message: "the server is falling asleep"}

// worldFixture has lobby-a, and the group survival with three sleeping worlds and a forced host.
type worldFixture struct {
	*network

	proxy *Proxy
	lobby *server
}

func newWorldFixture(t *testing.T, fallback ...string) *worldFixture {
	t.Helper()
	n := withWorlds(newNetwork(t))
	n.settings.FallbackGroups = fallback
	f := &worldFixture{network: n, lobby: n.addServer("lobby-a", serverOptions{}), proxy: n.startProxy()}
	// Otherwise a transferred bot would look up the name of its forced host.
	f.configure(func(s *agentv1alpha1.ProxySettings) { s.Transfer = &agentv1alpha1.Transfer{Address: f.proxy.address()} })
	return f
}

func withWorlds(n *network) *network {
	n.settings.HoldSeconds = longHold
	n.settings.ForcedHosts = []*agentv1alpha1.ForcedHost{{Host: survivalHost, Groups: []string{"survival"}}}
	n.worlds = &agentv1alpha1.DirectoryGroup{Name: "survival", Type: string(v1alpha1.GroupPersistent), MaxServers: 3, Sleeps: true}
	return n
}

func (n *network) changeWorlds(change func(*agentv1alpha1.DirectoryGroup)) {
	n.mu.Lock()
	n.worlds = proto.CloneOf(n.worlds)
	change(n.worlds)
	n.mu.Unlock()
	n.publish()
}

func stopAll(g *agentv1alpha1.DirectoryGroup) { g.StoppedOrdinals = []int32{0, 1, 2} }

func delayAll(delay agentv1alpha1.WakeDelay) func(*agentv1alpha1.DirectoryGroup) {
	return func(g *agentv1alpha1.DirectoryGroup) {
		g.DelayedWorlds = []*agentv1alpha1.DelayedWorld{{Delay: delay}, {Ordinal: 1, Delay: delay}, {Ordinal: 2, Delay: delay}}
	}
}

func (p *Proxy) namedWorlds() []string {
	var worlds []string
	for _, w := range p.report().GetReport().GetWaiting() {
		if w.GetServer() != "" && w.GetGroup() == "survival" && w.GetPlayers() > 0 {
			worlds = append(worlds, w.GetServer())
		}
	}
	return slices.Compact(worlds)
}

func (f *worldFixture) expectNamed(want ...string) {
	f.t.Helper()
	f.eventually(fmt.Sprint("the proxy names the worlds ", want), func() bool { return slices.Equal(f.proxy.namedWorlds(), want) })
}

// expectWake waits for the demand, starts the world, and waits until the bot is there.
func (f *worldFixture) expectWake(b *mctest.Bot, world string) {
	f.t.Helper()
	f.expectNamed(world)
	f.addServer(world, serverOptions{})
	f.waitForServer(b, world)
	f.expectNamed()
	f.expectNoViolations()
}

func TestLoginWakesWorldAlthoughALaterGroupHasASeat(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		fallback []string
		host     string
	}{
		"forced host":          {[]string{"lobby"}, survivalHost},
		"first fallback group": {[]string{"survival", "lobby"}, "localhost"},
		"only fallback group":  {[]string{"survival"}, "localhost"},
	} {
		t.Run(name, func(t *testing.T) {
			f := newWorldFixture(t, tt.fallback...)
			ada := f.connect(f.proxy, "Ada", withHost(tt.host), withProtocol(777))
			f.eventually("the dialog is shown", ada.ShowsDialog)
			f.expectWake(ada, "survival-0")
			if joins := f.lobby.Joins(); joins != 0 {
				t.Errorf("joins of the lobby = %d, want 0", joins)
			}
		})
	}
}

func TestEveryKindOfMoveWakesWorld(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		request func(f *worldFixture, ada *mctest.Bot)
		want    string
	}{
		"/server GROUP": {func(f *worldFixture, ada *mctest.Bot) { f.runCommand(ada, "server survival") }, "survival-0"},
		"/server WORLD": {func(f *worldFixture, ada *mctest.Bot) { f.runCommand(ada, "server survival-2") }, "survival-2"},
		"/hub": {func(f *worldFixture, ada *mctest.Bot) {
			f.addServer("limbo-a", serverOptions{})
			f.configure(func(s *agentv1alpha1.ProxySettings) { s.FallbackGroups = []string{"survival", "limbo"} })
			f.runCommand(ada, "hub")
		}, "survival-0"},
		"Connect": {func(f *worldFixture, _ *mctest.Bot) {
			f.sendFromPlugin(f.lobby, "Ada", bungeeMessage("Connect", "Survival-1"))
		}, "survival-1"},
		"an order of the manager": {func(f *worldFixture, _ *mctest.Bot) {
			id := f.proxy.player("Ada").Profile().ID
			got := f.sendConnectOrder(f.ctx, f.proxy, 1, &agentv1alpha1.ConnectOrder{Id: "1", Player: &agentv1alpha1.Player{Uuid: id[:]}, From: "lobby-a", To: "survival-1"})
			if !strings.HasPrefix(got.GetDetail(), "world survival-1 is starting") {
				f.t.Errorf("result = %v, want a starting world", got)
			}
		}, "survival-1"},
		"a drain without another seat": {func(f *worldFixture, _ *mctest.Bot) {
			f.configure(func(s *agentv1alpha1.ProxySettings) { s.FallbackGroups = []string{"lobby", "survival"} })
			f.setDoor("lobby-a", agentv1alpha1.AdmissionState_ADMISSION_STATE_MOVING)
		}, "survival-0"},
		"from another world of the group": {func(f *worldFixture, ada *mctest.Bot) {
			f.runCommand(ada, "server survival-0")
			f.expectWake(ada, "survival-0")
			f.runCommand(ada, "server survival-2")
		}, "survival-2"},
	} {
		t.Run(name, func(t *testing.T) {
			f := newWorldFixture(t, "lobby")
			ada := f.join(f.proxy, "Ada", "lobby-a")
			tt.request(f, ada)
			f.expectWake(ada, tt.want)
			if lines := ada.Lines(); slices.ContainsFunc(lines, func(line string) bool { return strings.Contains(line, "no longer waiting") }) {
				t.Errorf("chat lines = %q, want no cancelled wait", lines)
			}
		})
	}
}

func TestAdministratorSendsPlayerToSleepingWorld(t *testing.T) {
	n := withWorlds(newNetwork(t))
	f := &worldFixture{network: n, lobby: n.addServer("lobby-a", serverOptions{}), proxy: n.startProxy(func(c *Config) { c.StateDir = t.TempDir() })}
	ada := f.join(f.proxy, "Ada", "lobby-a")
	if got := f.askAdmin(f.proxy, admin.Request{Verb: admin.SendPlayer, Player: "Ada", To: "survival-1"}); got.Error != "" || got.Players[0].WaitingFor != "survival" {
		t.Errorf("response = %+v, want a waiting player", got)
	}
	f.expectWake(ada, "survival-1")
}

func TestOnlyAnAdmittedLoginWakesWorld(t *testing.T) {
	t.Parallel()
	for name, refuse := range map[string]func(f *worldFixture){
		"a ban":         func(f *worldFixture) { f.setRules(banOfAddresses("127.0.0.1")) },
		"the allowlist": func(f *worldFixture) { f.setRules(&agentv1alpha1.JoinRule{Type: joinrules.AllowlistOnly}) },
		"maintenance": func(f *worldFixture) {
			f.setRules(&agentv1alpha1.JoinRule{Type: joinrules.Maintenance, Group: "survival"})
		},
		"the join permission": func(f *worldFixture) {
			f.changeWorlds(func(g *agentv1alpha1.DirectoryGroup) { g.JoinPermission = requires("survival") })
		},
		"authentication": func(f *worldFixture) { f.configure(func(s *agentv1alpha1.ProxySettings) { s.OnlineMode = true }) },
	} {
		t.Run(name, func(t *testing.T) {
			f := newWorldFixture(t, "survival")
			refuse(f)
			serverList(t, f.proxy, 777)
			ada := f.connect(f.proxy, "Ada")
			f.eventually("Ada is refused", func() bool {
				if named := f.proxy.namedWorlds(); len(named) > 0 {
					t.Fatalf("named worlds = %v, want none", named)
				}
				return ada.Err() != nil
			})
		})
	}
}

func TestFullWorldWakesTheNextThatIsNotStopped(t *testing.T) {
	f := newWorldFixture(t, "survival", "lobby")
	f.changeWorlds(func(g *agentv1alpha1.DirectoryGroup) { g.StoppedOrdinals = []int32{1} })
	f.addServer("survival-0", serverOptions{playable: 1})
	f.join(f.proxy, "Ben", "survival-0")
	f.expectWake(f.connect(f.proxy, "Ada"), "survival-2")
}

func TestQueueWakesOneWorldWhenTheOthersAreFull(t *testing.T) {
	q := newQueueFixture(t, 1)
	q.changeGroup(func(g *agentv1alpha1.DirectoryGroup) { g.Sleeps, g.MaxServers = true, 3 })
	f := &worldFixture{network: q.network, proxy: q.a}
	ada, ben := q.enqueue(q.a, "Ada"), q.enqueue(q.b, "Ben")
	f.expectNamed("survival-1")
	next := q.startServer("survival-1", serverOptions{})
	q.mu.Lock()
	q.servers["survival-1"] = next
	q.mu.Unlock()
	q.eventually("both are on survival-1", func() bool {
		if named := append(q.a.namedWorlds(), q.b.namedWorlds()...); slices.Contains(named, "survival-2") {
			t.Fatalf("named worlds = %v, want no third world", named)
		}
		return ada.Server() == "survival-1" && ben.Server() == "survival-1"
	})
}

func TestSleepingGroupWithQueueWakesForItsQueue(t *testing.T) {
	t.Parallel()
	for way, want := range map[string]string{"only group": "survival-0", "forced host": "survival-0", "/server survival-2": "survival-2"} {
		t.Run(way, func(t *testing.T) {
			f := newWorldFixture(t, "lobby")
			f.changeWorlds(func(g *agentv1alpha1.DirectoryGroup) { g.MaxQueueLength = 10 })
			ada := f.approach(way)
			f.expectNamed(want)
			if f.proxy.player("Ada").Location().Queue == nil {
				t.Error("Ada is in no queue")
			}
			f.expectWake(ada, want)
		})
	}
}

func TestWaitForWorldEndsWithReason(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		hold   int32
		change func(*agentv1alpha1.DirectoryGroup)
		want   string
	}{
		"the start outlasts the hold": {1, func(*agentv1alpha1.DirectoryGroup) {}, messageWakeSlow},
		"holdSeconds is 0":            {0, func(*agentv1alpha1.DirectoryGroup) {}, messageWakeSlow},
		"the start fails":             {longHold, delayAll(agentv1alpha1.WakeDelay_WAKE_DELAY_FAILED), messageWakeFailed},
		"the worlds are stopped":      {longHold, stopAll, "is stopped. Only an administrator can start it."},
		"replicas becomes 0":          {longHold, func(g *agentv1alpha1.DirectoryGroup) { g.MaxServers = 0 }, "survival is closed for now."},
	} {
		t.Run(name, func(t *testing.T) {
			alone := withWorlds(newNetwork(t))
			f := withWorlds(newSerialNetwork(t))
			alone.settings.FallbackGroups, alone.settings.HoldSeconds, f.settings.HoldSeconds = []string{"survival"}, tt.hold, tt.hold
			f.addServer("lobby-a", serverOptions{})
			p, single := f.startProxy(), alone.startProxy()
			mover := f.join(p, "Ada", "lobby-a")
			f.runCommand(mover, "server survival")
			f.expectChat(mover, "survival is starting.")
			forced, lonely := f.connect(p, "Ben", toSurvival), alone.connect(single, "Cy")
			f.eventually("the logins wait", func() bool { return len(single.namedWorlds()) > 0 || lonely.Err() != nil })
			f.eventually("Ben waits", func() bool {
				ben := p.roster.Named("Ben")
				return ben != nil && (ben.Location().Wake != nil || ben.Server() != "")
			})
			f.changeWorlds(tt.change)
			alone.changeWorlds(tt.change)
			f.expectChat(mover, tt.want)
			f.waitForServer(forced, "lobby-a")
			f.expectChat(forced, tt.want)
			if got := alone.waitForDisconnect(lonely); !strings.Contains(got, tt.want) {
				t.Errorf("disconnect reason = %q, want %q", got, tt.want)
			}
			f.eventually("no world is named", func() bool { return len(p.namedWorlds()) == 0 })
		})
	}
}

func TestWorldThatCannotStartIsNotAwaited(t *testing.T) {
	t.Parallel()
	for want, change := range map[string]func(*agentv1alpha1.DirectoryGroup){
		messageStopped: stopAll, messageWakeFailed: delayAll(agentv1alpha1.WakeDelay_WAKE_DELAY_FAILED),
	} {
		t.Run(want, func(t *testing.T) {
			f := newWorldFixture(t, "lobby")
			f.changeWorlds(change)
			ada := f.connect(f.proxy, "Ada", toSurvival)
			f.waitForServer(ada, "lobby-a")
			f.expectChat(ada, want)
			for _, target := range []string{"survival", "survival-1"} {
				if got := f.trySwitch(f.proxy, "Ada", target); got != strings.Replace(want, "survival", target, 1) {
					t.Errorf("refusal of %s = %q, want %q", target, got, want)
				}
			}
			f.configure(func(s *agentv1alpha1.ProxySettings) { s.FallbackGroups = []string{"survival"} })
			f.expectDisconnect(f.connect(f.proxy, "Ben"), want)
		})
	}
}

func TestPlayerSeesProgressAndDelaysOfWake(t *testing.T) {
	f := newWorldFixture(t, "lobby")
	f.changeWorlds(func(g *agentv1alpha1.DirectoryGroup) { g.LastStartSeconds = []int32{42} })
	ada := f.join(f.proxy, "Ada", "lobby-a")
	f.runCommand(ada, "server survival")
	expect := func(text string) {
		t.Helper()
		f.eventually("the action bar shows "+text, func() bool { return strings.Contains(ada.ActionBar(), text) })
	}
	expect("so far. The last start took 42 seconds.")
	f.changeWorlds(delayAll(agentv1alpha1.WakeDelay_WAKE_DELAY_BACKUP))
	expect("survival-0 will start when its backup has finished.")
	f.changeWorlds(delayAll(agentv1alpha1.WakeDelay_WAKE_DELAY_BACK_OFF))
	expect("survival-0 failed to start, and will try again soon.")
	f.expectWake(ada, "survival-0")
}

// No regular attempt is ever due, so only the change of the directory can move the players.
func TestPlayerEntersWorldWhenTheDirectoryShowsIt(t *testing.T) {
	n := withWorlds(newNetwork(t))
	f := &worldFixture{network: n, lobby: n.addServer("lobby-a", serverOptions{}), proxy: n.startProxy(withoutTimers)}
	ada, ben := f.join(f.proxy, "Ada", "lobby-a"), f.connect(f.proxy, "Ben", toSurvival)
	f.runCommand(ada, "server survival")
	f.eventually("Ada sees the progress", func() bool { return ada.ActionBar() != "" })
	f.eventually("Ben waits", func() bool { return f.proxy.hasPlayer("Ben") && f.proxy.player("Ben").Location().Wake != nil })
	f.addServer("survival-0", serverOptions{})
	f.waitForServer(ada, "survival-0")
	f.waitForServer(ben, "survival-0")
}

// stoppedPolls is a real clock, except that After never fires. Waits use it for their regular attempts.
type stoppedPolls struct{ clock.RealClock }

func (stoppedPolls) After(time.Duration) <-chan time.Time { return nil }

func withoutTimers(c *Config) { c.Clock = stoppedPolls{} }

func TestOnePlayerWakesWorldWithoutRoomToHold(t *testing.T) {
	f := newWorldFixture(t, "lobby")
	f.configure(func(s *agentv1alpha1.ProxySettings) { s.MaxHeld = new(int32(0)) })
	ada := f.connect(f.proxy, "Ada", toSurvival, withProtocol(777))
	f.eventually("the dialog is shown", ada.ShowsDialog)
	ben := f.connect(f.proxy, "Ben", toSurvival)
	f.waitForServer(ben, "lobby-a")
	f.expectChat(ben, messageQueueFull)
	f.expectWake(ada, "survival-0")
}

// In every case, the directory still shows survival-1 as open. survival-0 sleeps, and must not wake.
func TestLoginThatRacesWithTheStopWaitsForTheNextPod(t *testing.T) {
	t.Parallel()
	closed := protocol.Plain("Server closed")
	shutAfterSeat := func(stage mctest.Stage) func(*worldFixture, *server) {
		return func(_ *worldFixture, world *server) {
			world.Refuse(stage, closed)
			world.agent.RefuseAfter(1, refusalShut)
		}
	}
	for name, stop := range map[string]func(f *worldFixture, world *server){
		"the agent refuses the seat":   func(_ *worldFixture, world *server) { world.agent.SetRefusal(refusalShut) },
		"the agent is gone":            func(_ *worldFixture, world *server) { world.agent.Close() },
		"the game has closed its port": func(_ *worldFixture, world *server) { world.Stop(); <-world.Done() },
		"the game refuses the login":   shutAfterSeat(mctest.AtLogin),
		"a kick in the configuration":  shutAfterSeat(mctest.AtConfiguration),
		"a kick after the registries":  shutAfterSeat(mctest.AfterRegistries),
		"a kick as configuration ends": shutAfterSeat(mctest.AtConfigurationEnd),
	} {
		for _, way := range []string{"only group", "forced host", "/server survival", "/server survival-1"} {
			t.Run(name+", "+way, func(t *testing.T) {
				f := newWorldFixture(t, "lobby")
				stop(f, f.addServer("survival-1", serverOptions{}))
				ada := f.approach(way)
				f.eventually("Ada waits for survival-1", func() bool {
					ada = f.followTransfer(ada)
					return slices.Equal(f.proxy.namedWorlds(), []string{"survival-1"}) && f.proxy.isBetweenAttempts("Ada")
				})
				f.addServer("survival-1", serverOptions{})
				f.eventually("Ada is on survival-1", func() bool { ada = f.followTransfer(ada); return ada.Server() == "survival-1" })
			})
		}
	}
}

func (p *Proxy) isBetweenAttempts(name string) bool {
	session := p.roster.Named(name)
	return session != nil && session.Location().Destination == ""
}

// approach makes Ada ask for survival.
func (f *worldFixture) approach(way string) *mctest.Bot {
	f.t.Helper()
	command, isCommand := strings.CutPrefix(way, "/")
	if way == "only group" {
		f.configure(func(s *agentv1alpha1.ProxySettings) { s.FallbackGroups = []string{"survival"} })
		return f.connect(f.proxy, "Ada")
	}
	if !isCommand {
		return f.connect(f.proxy, "Ada", toSurvival)
	}
	ada := f.join(f.proxy, "Ada", "lobby-a")
	f.runCommand(ada, command)
	return ada
}

// followTransfer returns the bot, or its successor after a transfer. Any other disconnect fails the test.
func (n *network) followTransfer(b *mctest.Bot) *mctest.Bot {
	n.t.Helper()
	if b.Err() == nil {
		return b
	}
	next, err := b.Follow(n.ctx)
	if err != nil {
		n.t.Fatal(err)
	}
	n.t.Cleanup(next.Leave)
	return next
}

func TestPlayerWhoArrivesAsWorldStopsWaitsForTheNextPod(t *testing.T) {
	t.Parallel()
	for name, stop := range map[string]func(f *worldFixture, world *server){
		"kicked": func(_ *worldFixture, world *server) { world.Stop() },
		"drained": func(f *worldFixture, _ *server) {
			f.setDoor("survival-1", agentv1alpha1.AdmissionState_ADMISSION_STATE_MOVING)
		},
	} {
		t.Run(name, func(t *testing.T) {
			f := newWorldFixture(t, "lobby")
			world, ada := f.addServer("survival-1", serverOptions{}), f.connect(f.proxy, "Ada", toSurvival)
			f.waitForServer(ada, "survival-1")
			stop(f, world)
			f.expectNamed("survival-1")
			next := f.addServer("survival-1", serverOptions{})
			f.eventually("Ada is on the next server", func() bool { return next.Joins() == 1 })
		})
	}
}

func TestPlayerWhomARunningWorldRefusesWakesNoOther(t *testing.T) {
	t.Parallel()
	for _, stage := range []mctest.Stage{mctest.AtLogin, mctest.AtConfiguration} {
		t.Run(fmt.Sprint("stage ", stage), func(t *testing.T) {
			f := newWorldFixture(t, "survival")
			f.addServer("survival-0", serverOptions{}).Refuse(stage, protocol.Plain("You are not on the whitelist"))
			if got := f.waitForHoldOrDisconnect(f.proxy, f.connect(f.proxy, "Ada")); !strings.HasSuffix(got, "You are not on the whitelist") {
				t.Errorf("disconnect reason = %q, want the server's", got)
			}
		})
	}
}

func TestWaitForWorldSurvivesTransfer(t *testing.T) {
	t.Parallel()
	for _, way := range []string{"forced host", "/server survival", "/server survival-0"} {
		t.Run(way, func(t *testing.T) {
			f := newWorldFixture(t, "lobby")
			ada := f.approach(way)
			f.expectNamed("survival-0")
			old := f.proxy.player("Ada")
			old.RequestTransfer(player.TransferRequest{Hops: 1})
			<-ada.Done()
			<-old.Done()
			f.expectWake(f.followTransfer(ada), "survival-0")
		})
	}
}

// behindVelocityWithWorlds returns a network with lobby-a, and a function that publishes its directory.
func behindVelocityWithWorlds(t *testing.T, fallback string) (*upstreamNetwork, func(...*server)) {
	t.Helper()
	u := behindVelocity(withWorlds(newNetwork(t)))
	u.settings.FallbackGroups = []string{fallback}
	lobby := u.addServer("lobby-a", serverOptions{})
	u.startNextProxy()
	return u, func(worlds ...*server) {
		list := sessions.Directory{Groups: []*agentv1alpha1.DirectoryGroup{{Name: "lobby"}, u.worlds}, Servers: []*agentv1alpha1.DirectoryServer{lobby.entry}}
		for _, world := range worlds {
			list.Servers = append(list.Servers, world.entry)
		}
		u.manager.store.SetDirectory(types.NamespacedName{Namespace: "minecraft", Name: "production"}, list)
		u.eventually("the proxy has the directory", func() bool {
			view := u.current().store.View()
			return proto.Equal(view.Group("survival"), u.worlds) && len(view.All()) == len(list.Servers)
		})
	}
}

func TestWakeBehindVelocitySurvivesHandover(t *testing.T) {
	u, publish := behindVelocityWithWorlds(t, "lobby")
	publish()
	ada, ben := u.forward("Ada"), u.forward("Ben", toSurvival)
	u.waitForServer(ada, "lobby-a")
	u.runCommand(ada, "server survival-2")
	named := func() bool { return slices.Equal(u.current().namedWorlds(), []string{"survival-0", "survival-2"}) }
	u.eventually("both worlds are named", named)
	u.rollOut()
	u.eventually("the next proxy names both worlds", named)
	publish(u.startServer("survival-0", serverOptions{}))
	u.waitForServer(ben, "survival-0")
	publish(u.startServer("survival-2", serverOptions{}))
	u.waitForServer(ada, "survival-2")
}

func TestServerListShowsTheWorldThatTheHostLeadsTo(t *testing.T) {
	f := newWorldFixture(t, "lobby")
	expect := func(host, want string) {
		t.Helper()
		got := ""
		if notice := f.proxy.front.ServerListEntry(host).Notice; notice != nil {
			got = notice.String()
		}
		if got != want {
			t.Errorf("notice for %s = %q, want %q", host, got, want)
		}
	}
	expect("localhost", "")
	expect(survivalHost, "The world is asleep. Join to wake it.")
	f.changeWorlds(stopAll)
	expect(survivalHost, "The world is stopped.")
	f.changeWorlds(func(g *agentv1alpha1.DirectoryGroup) { g.StoppedOrdinals = nil })
	f.changeWorlds(delayAll(agentv1alpha1.WakeDelay_WAKE_DELAY_BACKUP))
	expect(survivalHost, "The world is starting. You can join now.")
	f.configure(func(s *agentv1alpha1.ProxySettings) {
		s.FallbackGroups, s.Motd = []string{"survival", "lobby"}, "<gold>Our world<newline>since 2020"
	})
	motd, err := protocol.ParseTextJSON(string(serverList(t, f.proxy, 777).Description))
	if want := "Our world\nThe world is starting. You can join now."; err != nil || motd.String() != want {
		t.Errorf("MOTD = %q, %v, want %q", motd.String(), err, want)
	}
	f.setRules(&agentv1alpha1.JoinRule{Type: joinrules.Maintenance, Group: "survival"})
	expect(survivalHost, "")
	f.setRules()
	f.addServer("survival-1", serverOptions{})
	expect(survivalHost, "")
}

func TestCommandsShowSleepingAndStoppedWorlds(t *testing.T) {
	f := newWorldFixture(t, "lobby")
	f.configure(func(s *agentv1alpha1.ProxySettings) {
		s.Permissions = []*agentv1alpha1.PermissionGroup{{Name: "staff", TrustOfflineNames: true, Players: []string{"Ada"}, Permissions: []string{"spawnery.cloud.read"}}}
	})
	f.changeWorlds(func(g *agentv1alpha1.DirectoryGroup) { g.StoppedOrdinals = []int32{2} })
	f.addServer("survival-0", serverOptions{})
	ada := f.join(f.proxy, "Ada", "lobby-a")
	for command, want := range map[string]string{
		"server":                "survival: survival-0 survival-1 (asleep) survival-2 (stopped)",
		"cloud list survival":   "  survival-1: asleep",
		"cloud info survival-2": "  survival-2: stopped",
		"server survival-3":     "There is no server or group named survival-3.",
	} {
		ada.ClearLines()
		f.runCommand(ada, command)
		f.expectChat(ada, want)
	}
	got, err := ada.Suggest(f.ctx, "/server surv")
	if want := []string{"survival", "survival-0", "survival-1"}; err != nil || !slices.Equal(got.Matches, want) {
		t.Errorf("suggestions = %v, %v, want %v", got.Matches, err, want)
	}
}
