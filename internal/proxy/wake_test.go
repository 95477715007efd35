// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/types"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/sessions"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/proxy/player"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
)

const (
	messageStarting  = "duels is starting. You will be moved when a server is ready. This may take up to 30 seconds."
	messageCancelled = "You are no longer waiting for duels."
	messageNoServer  = "No server is available right now. Please try again in a moment."
	messageClosed    = "duels is closed for now. Please try again later."
)

// groupSize is the type and the maximum size of a group in the directory.
type groupSize struct {
	kind       v1alpha1.GroupType
	maxServers int32
}

// wakeFixture has the player Ada on lobby-a, and the groups duels and arena, which sleep.
type wakeFixture struct {
	*network

	proxy *Proxy
	lobby *server
	ada   *mctest.Bot
}

func newWakeFixture(t *testing.T) *wakeFixture {
	t.Helper()
	n := newNetwork(t)
	n.sizes = map[string]groupSize{"duels": {v1alpha1.GroupEphemeral, 2}, "arena": {v1alpha1.GroupEphemeral, 2}}
	f := &wakeFixture{network: n, lobby: n.addServer("lobby-a", serverOptions{}), proxy: n.startProxy()}
	f.ada = n.join(f.proxy, "Ada", "lobby-a")
	return f
}

// startWaiting makes Ada wait for duels.
func (f *wakeFixture) startWaiting() {
	f.t.Helper()
	f.runCommand(f.ada, "server duels")
	f.expectChat(f.ada, "duels is starting.")
	f.expectDemand(map[string]int32{"duels": 1})
}

func (f *wakeFixture) expectDemand(want map[string]int32) {
	f.t.Helper()
	f.eventually(fmt.Sprint("the waiting players are ", want), func() bool { return cmp.Equal(f.proxy.waiting(), want) })
}

// expectNoLateMove starts a server of duels and checks that Ada is not moved there. It watches for
// two search intervals.
func (f *wakeFixture) expectNoLateMove() {
	f.t.Helper()
	f.expectDemand(map[string]int32{})
	late := f.addServer("duels-z", serverOptions{})
	time.Sleep(2 * time.Second)
	if players := namesOf(late.Server); len(players) != 0 {
		f.t.Errorf("players on duels-z = %v, want none", players)
	}
}

func TestEveryKindOfMoveWakesSleepingGroup(t *testing.T) {
	for name, request := range map[string]func(f *wakeFixture){
		"/server": func(f *wakeFixture) { f.runCommand(f.ada, "server duels") },
		"/hub": func(f *wakeFixture) {
			f.configure(func(s *agentv1alpha1.ProxySettings) { s.FallbackGroups = []string{"duels", "lobby"} })
			f.runCommand(f.ada, "hub")
		},
		"Connect":      func(f *wakeFixture) { f.sendFromPlugin(f.lobby, "Ada", bungeeMessage("Connect", "Duels")) },
		"ConnectOther": func(f *wakeFixture) { f.sendFromPlugin(f.lobby, "Ada", bungeeMessage("ConnectOther", "Ada", "duels")) },
		"ConnectOther from another proxy": func(f *wakeFixture) {
			request := &agentv1alpha1.SendPlayer{Player: &agentv1alpha1.Player{Name: "Ada"}, To: "duels"}
			order := &agentv1alpha1.ProxyOrder_RelayRequest{RelayRequest: &agentv1alpha1.RelayRequest{Request: &agentv1alpha1.RelayRequest_SendPlayer{SendPlayer: request}}}
			results := make(chan *agentv1alpha1.RelayResponse, 1)
			f.proxy.peer().OnOrder(f.ctx, &agentv1alpha1.ProxyOrder{Order: order}, func(m *agentv1alpha1.ProxyMessage) { results <- m.GetRelayResponse() })
			if got := <-results; got.GetResult() != agentv1alpha1.Result_RESULT_DONE {
				f.t.Errorf("result = %v, want DONE", got)
			}
		},
		"an order of the manager": func(f *wakeFixture) {
			id := f.proxy.player("Ada").Profile().ID
			got := f.sendConnectOrder(f.ctx, f.proxy, 2, &agentv1alpha1.ConnectOrder{Id: "1", Player: &agentv1alpha1.Player{Uuid: id[:]}, From: "lobby-a", To: "duels"})
			const want = "group duels is starting; the player will be moved if a server is ready within 30 seconds"
			if got.GetResult() != agentv1alpha1.Result_RESULT_FAILED || got.GetDetail() != want {
				f.t.Errorf("result = %v, want FAILED with %q", got, want)
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			f := newWakeFixture(t)
			request(f)
			f.expectChat(f.ada, messageStarting)
			f.expectDemand(map[string]int32{"duels": 1})
			if got := namesOf(f.lobby.Server); !slices.Equal(got, []string{"Ada"}) {
				t.Errorf("players on lobby-a = %v, want Ada", got)
			}
			f.addServer("duels-a", serverOptions{})
			f.waitForServer(f.ada, "duels-a")
			f.expectDemand(map[string]int32{})
			f.runCommand(f.ada, "server")
			f.expectChat(f.ada, "arena: starts when you join")
			if lines := f.ada.Lines(); slices.ContainsFunc(lines, func(line string) bool {
				return line == messageCancelled || line == messageNoServer || strings.HasPrefix(line, "Connecting is taking longer")
			}) {
				t.Errorf("chat lines = %q, want no failure", lines)
			}
			f.expectNoViolations()
		})
	}
}

func TestCloudSendMakesPlayerDemandOfSleepingGroup(t *testing.T) {
	s := newCloudFixture(t)
	ada, ben := s.join(s.a, "Ada", "lobby-a"), s.join(s.b, "Ben", "lobby-a")
	publish := func(servers ...*agentv1alpha1.DirectoryServer) {
		s.store.SetDirectory(types.NamespacedName{Namespace: "minecraft", Name: "production"}, sessions.Directory{
			Groups:  []*agentv1alpha1.DirectoryGroup{{Name: "arena", Type: string(v1alpha1.GroupEphemeral), MaxServers: 1}, {Name: "lobby"}},
			Servers: servers,
		})
	}
	demand := func() int {
		return s.store.CountPlayers(types.NamespacedName{Namespace: "minecraft", Name: "arena"}, nil).Waiting
	}
	lobby := s.servers["lobby-a"].entry
	publish(lobby)
	s.eventually("Ben's proxy knows the group", func() bool { return s.b.store.View().HasGroup("arena") })
	s.waitForRosterEntry("Ben", "lobby-a")
	s.runCommand(ada, "cloud send Ben arena")
	s.expectChat(ada, "Group arena is starting; the player will be moved if a server is ready within 30 seconds.")
	s.expectChat(ben, "arena is starting.")
	s.eventually("the manager counts Ben as demand", func() bool { return demand() == 1 })
	publish(s.startServer("arena-a", serverOptions{}).entry, lobby)
	s.waitForServer(ben, "arena-a")
	s.eventually("the manager counts no demand", func() bool { return demand() == 0 })
}

func TestWaitForGroupEndsWithReason(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		hold  int32
		event func(f *wakeFixture)
		want  string
	}{
		"no server starts in time": {2, func(*wakeFixture) {}, "No slot became available in duels. Please try again in a moment."},
		"the group is pinned to 0": {60, func(f *wakeFixture) { f.pins = map[string]*int32{"duels": new(int32(0))}; f.publish() }, messageClosed},
		"the group is deleted":     {60, func(f *wakeFixture) { delete(f.sizes, "duels"); f.publish() }, messageClosed},
		"the permission is withdrawn": {60, func(f *wakeFixture) {
			f.joinPermissions = map[string]*agentv1alpha1.JoinPermission{"duels": {Node: "duels", Mode: agentv1alpha1.JoinMode_JOIN_MODE_REQUIRED}}
			f.publish()
		}, "You do not have permission to join duels."},
		"the login fails": {60, func(f *wakeFixture) {
			f.addFaultyServer("duels-a", func(conn *protocol.Conn, _ *protocol.Version) { conn.Close() })
		}, "Could not connect to duels"},
		"the player asks for another sleeping group and is moved there": {60, func(f *wakeFixture) {
			f.runCommand(f.ada, "server arena")
			f.expectDemand(map[string]int32{"arena": 1})
			f.addServer("arena-a", serverOptions{})
			f.waitForServer(f.ada, "arena-a")
		}, messageCancelled},
		"the player moves to another server": {60, func(f *wakeFixture) {
			f.addServer("survival-0", serverOptions{})
			f.runCommand(f.ada, "server survival")
			f.waitForServer(f.ada, "survival-0")
		}, messageCancelled},
		"the player's server stops": {60, func(f *wakeFixture) {
			f.addServer("lobby-b", serverOptions{})
			f.lobby.Stop()
			f.waitForServer(f.ada, "lobby-b")
		}, messageCancelled},
		"the player is transferred": {60, func(f *wakeFixture) {
			f.proxy.player("Ada").RequestTransfer(player.TransferRequest{Hops: 1})
			f.ada = f.follow(f.ada, "lobby-a")
		}, messageCancelled},
	} {
		t.Run(name, func(t *testing.T) {
			f := newWakeFixture(t)
			f.configure(func(s *agentv1alpha1.ProxySettings) { s.HoldSeconds = tt.hold })
			f.runCommand(f.ada, "server duels")
			f.expectChat(f.ada, "duels is starting.")
			tt.event(f)
			f.expectChat(f.ada, tt.want)
			f.expectNoLateMove()
			if err := f.ada.Err(); err != nil {
				t.Errorf("Ada was disconnected: %v", err)
			}
		})
	}
}

func TestDisconnectEndsWaitForGroup(t *testing.T) {
	f := newWakeFixture(t)
	f.startWaiting()
	f.ada.Leave()
	f.expectDemand(map[string]int32{})
	f.ada = f.join(f.proxy, "Ada", "lobby-a")
	f.expectNoLateMove()
}

func TestWaitOutlastsFullServerAndRefusedMove(t *testing.T) {
	f := newWakeFixture(t)
	f.startWaiting()
	full := f.startServer("duels-a", serverOptions{})
	full.agent.SetRefusal(refusalFull)
	f.mu.Lock()
	f.servers["duels-a"] = full
	f.mu.Unlock()
	f.publish()
	time.Sleep(1500 * time.Millisecond) // one search finds only the full server
	f.ada.ClearLines()
	f.startWaiting()
	if lines := f.ada.Lines(); slices.Contains(lines, messageStarting) {
		t.Errorf("chat lines = %q, want the remaining time of the first request", lines)
	}
	f.runCommand(f.ada, "server duels-a")
	f.expectChat(f.ada, "This round is full.")
	f.addServer("duels-b", serverOptions{})
	f.waitForServer(f.ada, "duels-b")
}

func TestGroupThatCannotStartServerIsRefusedAtOnce(t *testing.T) {
	addClosedRound := func(f *wakeFixture, name string) {
		f.addServer(name, serverOptions{})
		f.setDoor(name, agentv1alpha1.AdmissionState_ADMISSION_STATE_BY_NAME)
	}
	for name, tt := range map[string]struct {
		prepare func(f *wakeFixture)
		want    string
	}{
		"pinned to 0":          {func(f *wakeFixture) { f.pins = map[string]*int32{"duels": new(int32(0))} }, messageClosed},
		"0 replicas":           {func(f *wakeFixture) { f.sizes["duels"] = groupSize{v1alpha1.GroupPersistent, 0} }, messageClosed},
		"a world that is down": {func(f *wakeFixture) { f.sizes["duels"] = groupSize{v1alpha1.GroupPersistent, 1} }, messageNoServer},
		"holdSeconds is 0":     {func(f *wakeFixture) { f.configure(func(s *agentv1alpha1.ProxySettings) { s.HoldSeconds = 0 }) }, messageNoServer},
		"at maxReplicas":       {func(f *wakeFixture) { addClosedRound(f, "duels-a"); addClosedRound(f, "duels-b") }, messageNoServer},
		"at its pinned size":   {func(f *wakeFixture) { f.pins = map[string]*int32{"duels": new(int32(1))}; addClosedRound(f, "duels-a") }, messageNoServer},
		"full":                 {func(f *wakeFixture) { f.addServer("duels-a", serverOptions{}).agent.SetRefusal(refusalFull) }, "This round is full."},
		"the player's own group": {func(f *wakeFixture) {
			addClosedRound(f, "duels-a")
			f.runCommand(f.ada, "server duels-a")
			f.waitForServer(f.ada, "duels-a")
		}, messageNoServer},
	} {
		t.Run(name, func(t *testing.T) {
			f := newWakeFixture(t)
			tt.prepare(f)
			f.publish()
			if got := f.trySwitch(f.proxy, "Ada", "duels"); got != tt.want {
				t.Errorf("refusal = %q, want %q", got, tt.want)
			}
			if got := f.proxy.waiting(); len(got) != 0 {
				t.Errorf("waiting players = %v, want none", got)
			}
		})
	}
}
