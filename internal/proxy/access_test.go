// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/players/joinrules"
	"github.com/spawnery/spawnery-operator/internal/players/messages"
	"github.com/spawnery/spawnery-operator/internal/players/permissions"
	"github.com/spawnery/spawnery-operator/internal/proxy/placement"
	"github.com/spawnery/spawnery-operator/internal/proxy/player"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
	"github.com/spawnery/spawnery-operator/internal/testing/poll"
)

const (
	noObstacle    = "no obstacle"
	noPermission  = "no permission"
	inMaintenance = "maintenance"
	notMember     = "a private world"
	sourceOutage  = "an outage of permissions"

	messageDenied = "You do not have permission to join survival."
)

// obstacles keep Ada out of survival-0. want is what she reads, unless a route says otherwise.
var obstacles = map[string]struct {
	raise func(*accessFixture)
	want  string
}{
	noObstacle:   {raise: func(*accessFixture) {}},
	noPermission: {func(f *accessFixture) { f.require(requires("survival")) }, messageDenied},
	sourceOutage: {func(f *accessFixture) { f.require(requires("unanswered")) }, "could not be checked"},
	notMember:    {func(f *accessFixture) { f.makePrivate("Cat") }, messagePrivate},
	inMaintenance: {func(f *accessFixture) {
		f.setRules(&agentv1alpha1.JoinRule{Type: joinrules.Maintenance, Group: "survival"})
	}, "survival is under maintenance."},
}

// accessFixture is also a source of permissions, which fails for the permission "unanswered".
type accessFixture struct {
	*worldFixture

	ada      *mctest.Bot
	failures atomic.Int32
	// answer is what a caller other than Ada was told.
	answer atomic.Value
}

func newAccessFixture(t *testing.T) *accessFixture {
	t.Helper()
	n := withWorlds(newNetwork(t))
	f := &accessFixture{worldFixture: &worldFixture{network: n, lobby: n.addServer("lobby-a", serverOptions{})}}
	f.proxy = n.startProxy(func(c *Config) { c.Permissions = []permissions.Source{f} })
	// The Network denies this, so that a late answer of the source cannot look like an outage.
	f.configure(func(s *agentv1alpha1.ProxySettings) {
		s.Permissions = []*agentv1alpha1.PermissionGroup{{
			Name: "ada", TrustOfflineNames: true, Players: []string{"Ada"}, Permissions: []string{"-survival"},
		}}
	})
	return f
}

func (f *accessFixture) Check(_ context.Context, query permissions.Query) (permissions.Answer, error) {
	if query.Node != "unanswered" {
		return permissions.Answer{}, nil
	}
	f.failures.Add(1)
	return permissions.Answer{Expires: time.Now().Add(100 * time.Millisecond)}, errors.New("connection refused")
}

func (f *accessFixture) require(permission *agentv1alpha1.JoinPermission) {
	f.changeWorlds(func(g *agentv1alpha1.DirectoryGroup) { g.JoinPermission = permission })
}

func (f *accessFixture) fallBackTo(groups ...string) {
	f.configure(func(s *agentv1alpha1.ProxySettings) { s.FallbackGroups = groups })
}

func (f *accessFixture) enterLobby() *mctest.Bot {
	f.ada = f.join(f.proxy, "Ada", "lobby-a")
	return f.ada
}

func (f *accessFixture) logInToSurvival() {
	f.fallBackTo("survival")
	f.ada = f.connect(f.proxy, "Ada")
}

func (f *accessFixture) order(order *agentv1alpha1.ConnectOrder) {
	id := f.enterLobby().Profile().ID
	order.Id, order.Player, order.From, order.To = "1", &agentv1alpha1.Player{Uuid: id[:]}, "lobby-a", "survival-0"
	f.answer.Store(f.sendConnectOrder(f.ctx, f.proxy, 1, order).GetDetail())
}

// moveParty takes the manager's steps for a party that consists of Ada.
func (f *accessFixture) moveParty(search func(player.PartyMember) player.PartySearch) {
	member := placement.Member{Server: "lobby-a"}
	member.Player.UUID, member.Player.Name = f.enterLobby().Profile().ID, "Ada"
	party := player.PartyMember{Player: f.proxy.player("Ada"), From: "lobby-a", To: "survival-0", Members: []placement.Member{member}}
	go func() {
		found := search(party)
		if found.Err == nil {
			found.Err = party.Move(f.ctx, found.Seats.IDs[0])
		} else {
			party.EndWait(messages.PartyCancelled)
		}
		f.answer.Store(fmt.Sprint(found.Err))
	}()
}

func (f *accessFixture) loseLobby(lose func()) {
	f.enterLobby()
	f.addServer("limbo-a", serverOptions{})
	f.fallBackTo("survival", "limbo")
	lose()
}

func (f *accessFixture) openWorld() *server {
	world, _ := f.startTracked("survival-0", 10, map[string]string{"map": "forest"})
	f.mu.Lock()
	f.servers["survival-0"] = world
	f.mu.Unlock()
	f.publish()
	return world
}

// expect waits until Ada's server, her chat, her disconnect message or the answer contains the text.
func (f *accessFixture) expect(text string) {
	f.t.Helper()
	seen := func() string {
		return fmt.Sprintln("Ada is on", f.ada.Server(), f.ada.Lines(), f.ada.Err(), f.answer.Load())
	}
	poll.Until(f.t, text, func() bool { return strings.Contains(seen(), text) }, seen)
}

func (f *accessFixture) expectEmpty(world *server) {
	f.t.Helper()
	if joins := world.Joins(); joins != 0 {
		f.t.Fatalf("joins of the world = %d, want 0", joins)
	}
}

// route is a way to survival-0. wants replaces the messages of obstacles.
type route struct {
	take  func(*accessFixture)
	wants map[string]string
}

var (
	// byGroup is for a route that names no world.
	byGroup = map[string]string{notMember: messageDenied}
	toLimbo = map[string]string{noPermission: "on limbo-a", inMaintenance: "on limbo-a", notMember: "on limbo-a", sourceOutage: "on limbo-a"}
)

var requestRoutes = map[string]route{
	"a login":       {(*accessFixture).logInToSurvival, byGroup},
	"a forced host": {func(f *accessFixture) { f.ada = f.connect(f.proxy, "Ada", toSurvival) }, byGroup},
	"server WORLD":  {take: func(f *accessFixture) { f.runCommand(f.enterLobby(), "server survival-0") }},
	"server GROUP":  {func(f *accessFixture) { f.runCommand(f.enterLobby(), "server survival") }, map[string]string{notMember: messageNoWorld}},
	"hub": {func(f *accessFixture) {
		f.enterLobby()
		f.fallBackTo("survival")
		f.runCommand(f.ada, "hub")
	}, map[string]string{noPermission: messageNoServer, notMember: messageNoServer}},
	"a plugin message": {take: func(f *accessFixture) {
		f.sendFromPlugin(f.lobby, f.enterLobby().Name(), bungeeMessage("Connect", "survival-0"))
	}},
	"the plugin API": {take: func(f *accessFixture) { f.order(&agentv1alpha1.ConnectOrder{}) }},
	"labels": {take: func(f *accessFixture) {
		f.order(&agentv1alpha1.ConnectOrder{Labels: map[string]string{"map": "forest"}})
	}},
	"staff": {func(f *accessFixture) { f.order(&agentv1alpha1.ConnectOrder{SkipQueue: true}) }, map[string]string{
		noPermission: "the player does not have permission", notMember: "the player is not a member", sourceOutage: "the player's permission",
	}},
	"a party": {take: func(f *accessFixture) {
		f.moveParty(func(m player.PartyMember) player.PartySearch { return m.Reserve(f.ctx) })
	}},
	"a drain": {func(f *accessFixture) {
		f.loseLobby(func() { f.setDoor("lobby-a", agentv1alpha1.AdmissionState_ADMISSION_STATE_MOVING) })
	}, toLimbo},
	"a crash": {func(f *accessFixture) { f.loseLobby(f.lobby.Stop) }, toLimbo},
}

func TestEveryRouteMeetsEveryObstacle(t *testing.T) {
	t.Parallel()
	for way, route := range requestRoutes {
		for name, obstacle := range obstacles {
			t.Run(way+" with "+name, func(t *testing.T) {
				f := newAccessFixture(t)
				world := f.openWorld()
				obstacle.raise(f)
				route.take(f)
				f.expect(cmp.Or(route.wants[name], obstacle.want, "Ada is on survival-0"))
				if name != noObstacle {
					f.expectEmpty(world)
				}
			})
		}
	}
}

var waitRoutes = map[string]route{
	"a wake from a server": requestRoutes["server WORLD"],
	"a wake at the proxy":  requestRoutes["a login"],
	"a wake after a transfer": {take: func(f *accessFixture) {
		f.runCommand(f.enterLobby(), "server survival-0")
		f.expectNamed("survival-0")
		f.proxy.player("Ada").RequestTransfer(player.TransferRequest{Hops: 1})
		f.ada = f.follow(f.ada, "lobby-a")
	}},
	"a hold": {func(f *accessFixture) {
		f.changeWorlds(func(g *agentv1alpha1.DirectoryGroup) { g.Sleeps = false })
		f.logInToSurvival()
	}, byGroup},
	"a queue": {take: func(f *accessFixture) {
		// With this permission, Ada needs no manager to give her a turn.
		f.configure(func(s *agentv1alpha1.ProxySettings) {
			s.Permissions[0].Permissions = append(s.Permissions[0].Permissions, "spawnery.join.full.survival")
		})
		f.changeWorlds(func(g *agentv1alpha1.DirectoryGroup) { g.MaxQueueLength = 10 })
		f.runCommand(f.enterLobby(), "server survival-0")
		f.eventually("Ada is queued", func() bool { return f.proxy.player("Ada").Location().Queue != nil })
	}},
	"a return": {take: func(f *accessFixture) {
		f.changeWorlds(func(g *agentv1alpha1.DirectoryGroup) { g.ReturnSeconds = longHold })
		f.openWorld()
		f.ada = f.connect(f.proxy, "Ada", toSurvival)
		f.waitForServer(f.ada, "survival-0")
		f.setDoor("survival-0", agentv1alpha1.AdmissionState_ADMISSION_STATE_MOVING)
		f.expectChat(f.ada, messageReturn)
		f.waitForServer(f.ada, "lobby-a")
	}},
	"a party": {take: func(f *accessFixture) {
		f.moveParty(func(m player.PartyMember) player.PartySearch { return m.Wait(time.Hour)() })
	}},
}

// A denial ends a wait. An outage only delays the move.
func TestEveryWaitMeetsEveryObstacle(t *testing.T) {
	t.Parallel()
	for way, route := range waitRoutes {
		for name, obstacle := range obstacles {
			t.Run(way+" with "+name, func(t *testing.T) {
				f := newAccessFixture(t)
				route.take(f)
				f.eventually("Ada waits", func() bool {
					p := f.proxy.player("Ada")
					return p != nil && (p.Location().WaitingFor != "" || len(p.Location().AwaitedWorlds()) > 0)
				})
				obstacle.raise(f)
				if name != noObstacle && name != sourceOutage {
					f.expect(cmp.Or(route.wants[name], obstacle.want))
					f.expectNamed()
					return
				}
				if name == sourceOutage {
					f.awaitFailures(1)
				}
				world := f.openWorld()
				if name == sourceOutage {
					f.awaitFailures(2)
					f.expectEmpty(world)
					f.require(nil)
				}
				f.expect("Ada is on survival-0")
			})
		}
	}
}

func (f *accessFixture) awaitFailures(more int32) {
	f.t.Helper()
	want := f.failures.Load() + more
	f.eventually("the proxy has asked the source again", func() bool { return f.failures.Load() >= want })
}
