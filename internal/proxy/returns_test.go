// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"k8s.io/utils/clock"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/joinrules"
	"github.com/spawnery/spawnery-operator/internal/proxy/player"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
)

const (
	messageReturn      = "You will be moved back to survival-0 when it is ready. Type /hub to stay."
	messageNoReturn    = "You will not be moved back to survival-0."
	messageReturnEnded = "You could not be moved back to survival-0 in time. Please try again later."
)

// returnFixture has Ada on survival-0, whose group does not sleep and brings its players back.
type returnFixture struct {
	*worldFixture

	world *server
	ada   *mctest.Bot
}

func newReturnFixture(t *testing.T, fallback ...string) *returnFixture {
	t.Helper()
	f := &returnFixture{worldFixture: newWorldFixture(t, fallback...)}
	f.changeWorlds(returnsPlayers)
	f.world = f.addServer("survival-0", serverOptions{})
	f.ada = f.connect(f.proxy, "Ada", toSurvival, withProtocol(777))
	f.waitForServer(f.ada, "survival-0")
	return f
}

func returnsPlayers(g *agentv1alpha1.DirectoryGroup) { g.Sleeps, g.ReturnSeconds = false, longHold }

func (f *returnFixture) drain() {
	f.setDoor("survival-0", agentv1alpha1.AdmissionState_ADMISSION_STATE_MOVING)
}

// crash ends the world without a change of the directory.
func (f *returnFixture) crash() {
	f.world.Stop()
	<-f.world.Done()
}

// moveOut drains the world, and waits until Ada is told that she will return.
func (f *returnFixture) moveOut() {
	f.t.Helper()
	f.ada.ClearLines()
	f.drain()
	f.expectChat(f.ada, messageReturn)
	f.expectNamed("survival-0")
}

// expectReturn starts the next server of the world, and waits until Ada is there.
func (f *returnFixture) expectReturn() {
	f.t.Helper()
	f.world = f.addServer("survival-0", serverOptions{})
	f.eventually("Ada is back", func() bool { return f.ada.Err() != nil || f.world.Joins() == 1 && f.ada.Server() == "survival-0" })
	if err := f.ada.Err(); err != nil {
		f.t.Fatal(err)
	}
	f.expectNamed()
	f.expectNoViolations()
}

// expectNoReturn checks that Ada, who is on a server, has no wait. A wait begins before that arrival.
func (f *returnFixture) expectNoReturn() {
	f.t.Helper()
	if awaited := f.proxy.player("Ada").Location().AwaitedWorlds(); len(awaited) > 0 {
		f.t.Errorf("awaited worlds = %v, want none", awaited)
	}
}

func TestPlayerReturnsToWorld(t *testing.T) {
	t.Parallel()
	for name, leave := range map[string]func(f *returnFixture){
		"after a drain":    (*returnFixture).drain,
		"after a shutdown": (*returnFixture).crash,
		"after a crash": func(f *returnFixture) {
			if err := f.world.DropConnection("Ada"); err != nil {
				f.t.Fatal(err)
			}
			f.crash()
		},
		"that sleeps": func(f *returnFixture) {
			f.changeWorlds(func(g *agentv1alpha1.DirectoryGroup) { g.Sleeps = true })
			f.drain()
		},
		"after the lobby was drained too": func(f *returnFixture) {
			f.moveOut()
			f.addServer("lobby-b", serverOptions{})
			f.setDoor("lobby-a", agentv1alpha1.AdmissionState_ADMISSION_STATE_MOVING)
			f.waitForServer(f.ada, "lobby-b")
		},
		"after a refused move": func(f *returnFixture) {
			f.moveOut()
			f.addServer("duels-a", serverOptions{}).agent.SetRefusal(refusalFull)
			f.runCommand(f.ada, "server duels")
			f.expectChat(f.ada, "This round is full.")
		},
		"after a transfer": func(f *returnFixture) {
			f.moveOut()
			f.proxy.player("Ada").RequestTransfer(player.TransferRequest{Hops: 1})
			f.ada = f.follow(f.ada, "lobby-a")
		},
		"that was drained during a transfer": func(f *returnFixture) {
			f.proxy.player("Ada").RequestTransfer(player.TransferRequest{Hops: 1})
			<-f.ada.Done()
			f.drain()
			f.ada = f.follow(f.ada, "lobby-a")
		},
	} {
		t.Run(name, func(t *testing.T) {
			f := newReturnFixture(t, "lobby")
			leave(f)
			f.expectChat(f.ada, messageReturn)
			f.expectNamed("survival-0")
			f.expectReturn()
		})
	}
}

func TestReturnEnds(t *testing.T) {
	t.Parallel()
	change := func(edit func(*agentv1alpha1.DirectoryGroup)) func(*returnFixture) {
		return func(f *returnFixture) { f.changeWorlds(edit) }
	}
	for name, tt := range map[string]struct {
		event func(f *returnFixture)
		want  string
	}{
		"with /hub in the lobby": {func(f *returnFixture) { f.runCommand(f.ada, "hub") }, messageNoReturn},
		"with the player's own move": {func(f *returnFixture) {
			f.addServer("duels-a", serverOptions{})
			f.runCommand(f.ada, "server duels")
		}, messageNoReturn},
		"with a wait for another group": {func(f *returnFixture) {
			f.sizes = map[string]groupSize{"duels": {"Ephemeral", 1}}
			f.publish()
			f.runCommand(f.ada, "server duels")
		}, messageNoReturn},
		"when the world is stopped":   {change(stopAll), "survival-0 is stopped."},
		"when replicas is lowered":    {change(func(g *agentv1alpha1.DirectoryGroup) { g.MaxServers = 0 }), "survival-0 is closed for now."},
		"when returns are turned off": {change(func(g *agentv1alpha1.DirectoryGroup) { g.ReturnSeconds = 0 }), messageNoReturn},
		"when the permission is withdrawn": {
			change(func(g *agentv1alpha1.DirectoryGroup) { g.JoinPermission = requires("survival") }), "You do not have permission to join survival.",
		},
		"in a maintenance": {func(f *returnFixture) {
			f.setRules(&agentv1alpha1.JoinRule{Type: joinrules.Maintenance, Group: "survival"})
		}, "survival is under maintenance."},
		"when the next server refuses the player": {func(f *returnFixture) {
			f.world.Refuse(mctest.AtLogin, protocol.Plain("You are banned"))
			f.setDoor("survival-0", agentv1alpha1.AdmissionState_ADMISSION_STATE_OPEN)
		}, "Could not connect to survival-0: You are banned"},
	} {
		t.Run(name, func(t *testing.T) {
			f := newReturnFixture(t, "lobby")
			f.moveOut()
			tt.event(f)
			f.expectChat(f.ada, tt.want)
			next := f.addServer("survival-0", serverOptions{})
			f.eventually("the wait has ended", func() bool { return f.proxy.player("Ada").Location().Return == nil })
			if requests := next.agent.Requests(); requests > 0 {
				t.Errorf("seat requests = %d, want none", requests)
			}
		})
	}
}

func TestReturnEndsInTimeAndWithDisconnect(t *testing.T) {
	f := newReturnFixture(t, "lobby")
	f.moveOut()
	f.ada.Leave()
	f.expectNamed()
	f.ada = f.join(f.proxy, "Ada", "lobby-a")
	f.expectNoReturn()

	f.changeWorlds(func(g *agentv1alpha1.DirectoryGroup) { g.ReturnSeconds = 1 })
	f.addServer("survival-0", serverOptions{})
	f.runCommand(f.ada, "server survival")
	f.waitForServer(f.ada, "survival-0")
	f.drain()
	f.expectChat(f.ada, messageReturnEnded)
	f.expectNoReturn()
}

func TestNoReturnBegins(t *testing.T) {
	t.Parallel()
	drainWith := func(edit func(*agentv1alpha1.DirectoryGroup)) func(*returnFixture) {
		return func(f *returnFixture) { f.changeWorlds(edit); f.drain() }
	}
	for name, leave := range map[string]func(f *returnFixture){
		"after a kick": func(f *returnFixture) {
			if err := f.world.Kick("Ada", protocol.Plain("You are banned")); err != nil {
				f.t.Fatal(err)
			}
		},
		"in a maintenance": func(f *returnFixture) {
			f.setRules(&agentv1alpha1.JoinRule{Type: joinrules.Maintenance, Group: "survival"})
		},
		"after the player's own move": func(f *returnFixture) { f.runCommand(f.ada, "hub") },
		"for a stopped world":         drainWith(stopAll),
		"for a world beyond replicas": drainWith(func(g *agentv1alpha1.DirectoryGroup) { g.MaxServers = 0 }),
		"if returnSeconds is not set": drainWith(func(g *agentv1alpha1.DirectoryGroup) { g.ReturnSeconds = 0 }),
	} {
		t.Run(name, func(t *testing.T) {
			f := newReturnFixture(t, "lobby")
			leave(f)
			f.waitForServer(f.ada, "lobby-a")
			f.expectNoReturn()
		})
	}
}

func TestCrashAfterReturnCausesNoLoopButRestartReturnsAgain(t *testing.T) {
	f := newReturnFixture(t, "lobby")
	f.crash()
	f.expectChat(f.ada, messageReturn)
	f.expectReturn()
	f.moveOut()
	f.expectReturn()
	f.crash()
	f.waitForServer(f.ada, "lobby-a")
	f.expectNoReturn()
}

// A stuck player stays until the server stops. Without returnSeconds, the hold alone brings them back.
func TestPlayerOfOneServerNetworkIsHeldDuringRestart(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		hold, returns int32
		maxHeld       *int32
	}{
		"for holdSeconds":                   {hold: longHold},
		"for returnSeconds, beyond maxHeld": {returns: longHold, maxHeld: new(int32(0))},
	} {
		t.Run(name, func(t *testing.T) {
			f := newReturnFixture(t, "survival")
			f.configure(func(s *agentv1alpha1.ProxySettings) { s.HoldSeconds, s.MaxHeld = tt.hold, tt.maxHeld })
			f.changeWorlds(func(g *agentv1alpha1.DirectoryGroup) { g.MaxServers, g.ReturnSeconds = 1, tt.returns })
			f.drain()
			f.eventually("Ada finds no seat", func() bool { return f.proxy.player("Ada").Location().Stuck })
			f.crash()
			f.removeServer("survival-0")
			f.eventually("Ada sees the dialog", func() bool { return f.ada.ShowsDialog() || f.ada.Err() != nil })
			f.expectReturn()
		})
	}
}

func TestHeldPlayerIsDisconnectedWhenReturnEnds(t *testing.T) {
	f := newReturnFixture(t, "survival")
	f.configure(func(s *agentv1alpha1.ProxySettings) { s.HoldSeconds = 0 })
	f.changeWorlds(func(g *agentv1alpha1.DirectoryGroup) { g.ReturnSeconds = 1 })
	f.crash()
	f.expectDisconnect(f.ada, messageReturnEnded)
}

func TestHeldPlayerKeepsReturnInTransferAndTakesFallbackSeat(t *testing.T) {
	f := newReturnFixture(t, "limbo")
	f.crash()
	f.removeServer("survival-0")
	f.expectNamed("survival-0")
	f.proxy.player("Ada").RequestTransfer(player.TransferRequest{Hops: 1})
	<-f.ada.Done()
	f.ada = f.followTransfer(f.ada)
	f.addServer("limbo-a", serverOptions{})
	f.expectChat(f.ada, messageReturn)
	f.expectReturn()
}

// stallingClock imitates a busy proxy. A session that begins to wait for its player's arrival stalls
// until resume is closed.
type stallingClock struct {
	clock.RealClock
	stalled atomic.Int32
	resume  <-chan struct{}
}

func (c *stallingClock) NewTimer(d time.Duration) clock.Timer {
	const configurationTimeout = 10 * time.Minute
	if d == configurationTimeout {
		c.stalled.Add(1)
		<-c.resume
	}
	return c.RealClock.NewTimer(d)
}

func TestPlayersReturnIfTheProxyNoticesArrivalAndCrashAtOnce(t *testing.T) {
	// The order in which a session notices the two events is random, so one player is not enough.
	const players = 12
	n := withWorlds(newNetwork(t))
	stall, resume := context.WithCancel(n.ctx)
	defer resume()
	busy := &stallingClock{resume: stall.Done()}
	n.clock = busy
	n.addServer("lobby-a", serverOptions{})
	p := n.startProxy()
	n.changeWorlds(returnsPlayers)
	world := n.addServer("survival-0", serverOptions{})
	bots := make([]*mctest.Bot, players)
	for i := range bots {
		bots[i] = n.connect(p, fmt.Sprint("bot", i), toSurvival)
		n.waitForServer(bots[i], "survival-0")
	}
	n.eventually("every session stalls", func() bool { return busy.stalled.Load() == players })
	world.Stop()
	<-world.Done()
	resume()
	for _, b := range bots {
		n.waitForServer(b, "lobby-a")
		if p.player(b.Name()).Location().Return == nil {
			t.Errorf("%s does not wait to return to survival-0", b.Name())
		}
	}
}

func TestThirtyPlayersReturnAndOneStays(t *testing.T) {
	f := newReturnFixture(t, "lobby")
	var bots []*mctest.Bot
	for i := range 30 {
		bots = append(bots, f.connect(f.proxy, fmt.Sprint("bot", i), toSurvival))
		f.waitForServer(bots[i], "survival-0")
	}
	f.moveOut()
	for _, b := range bots {
		f.expectChat(b, messageReturn)
	}
	f.runCommand(f.ada, "hub")
	f.expectChat(f.ada, messageNoReturn)
	start := time.Now()
	next := f.addServer("survival-0", serverOptions{})
	for _, b := range bots {
		f.waitForServer(b, "survival-0")
	}
	if took := time.Since(start); took < 2*time.Second {
		t.Errorf("the returns took %s, want them spread over some seconds", took)
	}
	if players := namesOf(next.Server); slices.Contains(players, "Ada") {
		t.Errorf("players = %v, want Ada in the lobby", players)
	}
}

func TestReturningPlayersGoBeforeTheQueue(t *testing.T) {
	f := newQueueFixture(t, 5, "lobby")
	f.changeGroup(returnsPlayers)
	vip := f.enqueue(f.b, "vip0")
	f.mu.Lock()
	f.paused = true // Only the manager sends the directory.
	f.mu.Unlock()
	f.setDoor("survival-0", agentv1alpha1.AdmissionState_ADMISSION_STATE_MOVING)
	for _, b := range f.seated {
		f.expectChat(b, messageReturn)
	}
	f.waitForLength(6)
	next := f.startServer("survival-0", serverOptions{playable: 5})
	f.mu.Lock()
	f.servers["survival-0"] = next
	f.mu.Unlock()
	f.eventually("the world is full", func() bool { return len(next.Players()) == 5 })
	if players := namesOf(next.Server); slices.ContainsFunc(players, func(name string) bool { return !strings.HasPrefix(name, "seated") }) {
		t.Errorf("players = %v, want those who had to leave", players)
	}
	f.waitForLength(1)
	f.waitForServer(f.seated[0], "survival-0")
	f.eventually("the agent has seen the players", func() bool { return next.agent.Pending() == 0 })
	f.seated[0].Leave()
	f.waitForServer(vip, "survival-0")
}

func TestReturnBehindVelocitySurvivesHandover(t *testing.T) {
	t.Parallel()
	for _, fallback := range []string{"lobby", "survival"} {
		t.Run("fallback group "+fallback, func(t *testing.T) {
			u, publish := behindVelocityWithWorlds(t, fallback)
			u.changeWorlds(returnsPlayers)
			world := u.startServer("survival-0", serverOptions{})
			publish(world)
			ada := u.forward("Ada", toSurvival)
			u.waitForServer(ada, "survival-0")
			world.Stop()
			publish()
			named := func() bool { return slices.Equal(u.current().namedWorlds(), []string{"survival-0"}) }
			u.eventually("the world is named", named)
			u.rollOut()
			u.eventually("the next proxy names the world", named)
			next := u.startServer("survival-0", serverOptions{})
			publish(next)
			u.eventually("Ada is back", func() bool { return next.Joins() == 1 })
		})
	}
}
