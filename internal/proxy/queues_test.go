// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"
	"k8s.io/apimachinery/pkg/types"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/admin"
	"github.com/spawnery/spawnery-operator/internal/manager/sessions"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/permissions"
	"github.com/spawnery/spawnery-operator/internal/proxy/player"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
)

const (
	survivalHost     = "survival.example.org"
	messageQueueFull = "The queue for survival is full. Please try again in a moment."
	messageQueueLeft = "You are no longer in the queue for survival."
)

// queueFixture has the real manager's store, two proxies, lobby-a, and survival-0, which is full and
// has a queue. Players whose names start with vip have priority.
type queueFixture struct {
	*network

	manager  *rpcManager
	a, b     *Proxy
	survival *server
	// seated are the bots on survival-0, oldest first.
	seated []*mctest.Bot
	group  *agentv1alpha1.DirectoryGroup // guarded by mu
}

func newQueueFixture(t *testing.T, seats int, fallback ...string) *queueFixture {
	t.Helper()
	return newQueueFixtureWith(t, nil, seats, fallback...)
}

func newQueueFixtureWith(t *testing.T, sources []permissions.Source, seats int, fallback ...string) *queueFixture {
	t.Helper()
	n := newNetwork(t)
	var cancel context.CancelFunc
	n.ctx, cancel = context.WithCancel(n.ctx)
	t.Cleanup(cancel)
	n.settings.FallbackGroups, n.settings.HoldSeconds, n.settings.MaxHeld = fallback, 0, new(int32(0))
	n.settings.ForcedHosts = []*agentv1alpha1.ForcedHost{{Host: survivalHost, Groups: []string{"survival"}}}
	n.settings.Permissions = []*agentv1alpha1.PermissionGroup{
		{Name: "vips", TrustOfflineNames: true, Players: []string{"vip0", "vip1", "vip2"}, Permissions: []string{"spawnery.queue.priority.survival"}},
		{Name: "staff", TrustOfflineNames: true, Players: []string{"Mod"}, Permissions: []string{"spawnery.join.full.survival", "spawnery.cloud.*"}},
	}
	f := &queueFixture{network: n, manager: n.startRPCManager(), group: &agentv1alpha1.DirectoryGroup{
		Name: "survival", MaxQueueLength: 500, Type: string(v1alpha1.GroupPersistent), MaxServers: 1,
	}}
	n.addServer("lobby-a", serverOptions{})
	f.survival = n.addServer("survival-0", serverOptions{playable: seats, slots: seats + 2})
	quick := func(c *Config) { c.Channel.Timing.ReportSpacing, c.Permissions = time.Millisecond, sources }
	f.a, f.b = f.manager.startProxy("a", quick), f.manager.startProxy("b", quick)
	var publishing sync.WaitGroup
	publishing.Go(f.keepPublishing)
	t.Cleanup(func() { cancel(); publishing.Wait() })
	f.waitForGroup()
	for i := range seats {
		f.seated = append(f.seated, n.connect(f.a, fmt.Sprint("seated", i), toSurvival))
		n.waitForServer(f.seated[i], "survival-0")
	}
	return f
}

func toSurvival(s *mctest.BotSettings) { s.Host = survivalHost }

// keepPublishing sets the directory as the Network controller would: a moment late.
func (f *queueFixture) keepPublishing() {
	for f.ctx.Err() == nil {
		f.mu.Lock()
		wanted := sessions.Directory{Groups: []*agentv1alpha1.DirectoryGroup{{Name: "lobby"}, f.group}}
		for _, s := range f.servers {
			entry := proto.CloneOf(s.entry)
			entry.Players = new(int32(len(s.Players())))
			wanted.Servers = append(wanted.Servers, entry)
		}
		f.mu.Unlock()
		f.manager.store.SetDirectory(types.NamespacedName{Namespace: "minecraft", Name: "production"}, wanted)
		time.Sleep(20 * time.Millisecond)
	}
}

func (f *queueFixture) changeGroup(change func(*agentv1alpha1.DirectoryGroup)) {
	f.mu.Lock()
	f.group = proto.CloneOf(f.group)
	change(f.group)
	f.mu.Unlock()
	f.waitForGroup()
}

func (f *queueFixture) waitForGroup() {
	f.eventually("the proxies know the group", func() bool {
		return proto.Equal(f.a.store.View().Group("survival"), f.group) && proto.Equal(f.b.store.View().Group("survival"), f.group)
	})
}

func (f *queueFixture) length() int {
	return f.manager.store.QueueLength(types.NamespacedName{Namespace: "minecraft", Name: "survival"})
}

// waitForLength waits until the manager and both proxies know the length.
func (f *queueFixture) waitForLength(want int) {
	f.t.Helper()
	f.eventually(fmt.Sprint("the queue has the length ", want), func() bool {
		return f.length() == want && f.a.orders.Queues.Length("survival") == want && f.b.orders.Queues.Length("survival") == want
	})
}

// enqueue logs a bot in through the forced host, and waits until the manager has it in the queue.
func (f *queueFixture) enqueue(p *Proxy, name string, changes ...func(*mctest.BotSettings)) *mctest.Bot {
	f.t.Helper()
	before := f.length()
	bot := f.connect(p, name, append(changes, toSurvival)...)
	f.eventually(name+" is in the queue", func() bool { return f.length() > before })
	return bot
}

// expectAdmitted frees one seat for each bot, and checks that exactly these bots get them.
func (f *queueFixture) expectAdmitted(bots ...*mctest.Bot) {
	f.t.Helper()
	// The fake agent keeps the seat of a player who leaves before it has seen them.
	f.eventually("the agent has seen the players", func() bool { return f.survival.agent.Pending() == 0 })
	joins := f.survival.Joins() + len(bots)
	for _, bot := range f.seated[:len(bots)] {
		bot.Leave()
	}
	f.seated = append(f.seated[len(bots):], bots...)
	f.eventually("the free seats are taken", func() bool { return f.survival.Joins() >= joins && len(f.survival.Players()) == len(f.seated) })
	got := namesOf(f.survival.Server)
	for _, bot := range bots {
		if !slices.Contains(got, bot.Name()) {
			f.t.Fatalf("players on survival-0 = %v, want %s among them", got, bot.Name())
		}
		f.waitForServer(bot, "survival-0")
	}
}

// The first 12 seats become free one by one, and the others ten at a time.
func TestQueueOf200IsServedInOrderAcrossTwoProxies(t *testing.T) {
	f := newQueueFixture(t, 10, "survival")
	var vips, others []*mctest.Bot
	for i := range 200 {
		// The pattern is uneven, so that serving the proxies in turns would fail.
		proxy := []*Proxy{f.a, f.b, f.b, f.a, f.b}[i%5]
		if i%66 == 65 {
			vips = append(vips, f.enqueue(proxy, fmt.Sprint("vip", len(vips))))
		} else {
			others = append(others, f.enqueue(proxy, fmt.Sprint("bot", i)))
		}
	}
	f.waitForLength(200)
	order := slices.Concat(vips, others)
	for _, bot := range order[:12] {
		f.expectAdmitted(bot)
	}
	for wave := range slices.Chunk(order[12:], 10) {
		f.expectAdmitted(wave...)
	}
	f.waitForLength(0)
	if peak := f.survival.PeakPlayers(); peak != 10 {
		t.Errorf("most players on survival-0 = %d, want 10", peak)
	}
	f.expectNoViolations()
}

// The spare slots of survival-0 would take a player who asks for it by name.
func TestEveryKindOfJoinWaitsBehindTheQueue(t *testing.T) {
	f := newQueueFixture(t, 1, "lobby")
	order := []*mctest.Bot{f.enqueue(f.a, "Ada")}
	f.waitForServer(order[0], "lobby-a")
	f.expectChat(order[0], "You are in the queue for survival, at position 1 of 1.")
	for i, request := range []func(*mctest.Bot){
		func(b *mctest.Bot) { f.runCommand(b, "server survival-0") },
		func(b *mctest.Bot) { f.runCommand(b, "server survival") },
		func(b *mctest.Bot) {
			f.sendFromPlugin(f.servers["lobby-a"], b.Name(), bungeeMessage("Connect", "survival-0"))
		},
	} {
		f.waitForLength(i + 1)
		bot := f.join(f.b, fmt.Sprint("bot", i), "lobby-a")
		request(bot)
		f.expectChat(bot, fmt.Sprintf("at position %d of %[1]d.", i+2))
		order = append(order, bot)
	}
	if diff := cmp.Diff(map[string]int32{"survival": 1}, f.a.waiting()); diff != "" {
		t.Errorf("demand (-want +got):\n%s", diff)
	}
	order[1].ClearLines()
	f.runCommand(order[1], "server survival")
	f.expectChat(order[1], "at position 2 of 4.")
	if listed := f.askAdmin(f.b, admin.Request{Verb: admin.ListPlayers, Player: "bot0"}).Players; len(listed) != 1 || listed[0].QueuePosition != 2 {
		t.Errorf("the plugin gets %+v, want position 2", listed)
	}
	for _, bot := range order {
		f.expectAdmitted(bot)
	}
	f.expectNoViolations()
}

func TestStaffPassesTheQueue(t *testing.T) {
	f := newQueueFixture(t, 1, "lobby")
	f.enqueue(f.a, "Ada")
	f.waitForLength(1)
	mod := f.connect(f.b, "Mod", toSurvival)
	f.waitForServer(mod, "survival-0")
	f.runCommand(mod, "cloud info survival")
	f.expectChat(mod, "Queue: 1 of up to 500 players")

	ben := f.join(f.b, "Ben", "lobby-a")
	id := ben.Profile().ID
	f.sendConnectOrder(f.ctx, f.b, 1, &agentv1alpha1.ConnectOrder{Id: "1", Player: &agentv1alpha1.Player{Uuid: id[:]}, From: "lobby-a", To: "survival-0", SkipQueue: true})
	f.waitForServer(ben, "survival-0")
}

func TestWaitOnAServerEndsWithAMessage(t *testing.T) {
	for name, tt := range map[string]struct {
		event func(*queueFixture, *mctest.Bot)
		want  string
	}{
		"the player leaves the queue": {func(f *queueFixture, b *mctest.Bot) { f.runCommand(b, "queue leave") }, messageQueueLeft},
		"the player goes elsewhere": {func(f *queueFixture, b *mctest.Bot) {
			f.addServer("lobby-b", serverOptions{})
			f.eventually("the proxy knows lobby-b", func() bool { return f.a.store.View().Server("lobby-b") != nil })
			f.runCommand(b, "server lobby-b")
		}, messageQueueLeft},
		"the rule is deleted": {func(f *queueFixture, _ *mctest.Bot) {
			f.changeGroup(func(g *agentv1alpha1.DirectoryGroup) { g.MaxQueueLength = 0 })
		}, "The queue for survival was turned off."},
		"the group is pinned to 0": {func(f *queueFixture, _ *mctest.Bot) {
			f.changeGroup(func(g *agentv1alpha1.DirectoryGroup) { g.Pinned = new(int32(0)) })
		}, "survival is closed for now."},
		"the permission is withdrawn": {func(f *queueFixture, _ *mctest.Bot) {
			f.changeGroup(func(g *agentv1alpha1.DirectoryGroup) { g.JoinPermission = requires("survival") })
		}, "You do not have permission to join survival."},
		"the server refuses the player": {func(f *queueFixture, _ *mctest.Bot) {
			f.survival.Refuse(mctest.AtLogin, protocol.Plain("You are banned."))
			f.seated[0].Leave()
		}, "Could not connect to survival: You are banned."},
	} {
		t.Run(name, func(t *testing.T) {
			f := newQueueFixture(t, 1, "lobby")
			ada := f.enqueue(f.a, "Ada")
			f.expectChat(ada, "at position 1 of 1.")
			tt.event(f, ada)
			f.expectChat(ada, tt.want)
			f.eventually("the queue is empty", func() bool { return f.length() == 0 })
			if err := ada.Err(); err != nil || len(f.a.waiting()) != 0 {
				t.Errorf("error, demand = %v, %v, want none", err, f.a.waiting())
			}
		})
	}
}

func TestFullQueueRefuses(t *testing.T) {
	for name, fallback := range map[string]string{"on a server": "lobby", "at the proxy": "survival"} {
		t.Run(name, func(t *testing.T) {
			f := newQueueFixture(t, 1, fallback)
			f.changeGroup(func(g *agentv1alpha1.DirectoryGroup) { g.MaxQueueLength = 1 })
			f.enqueue(f.a, "Ada")
			f.waitForLength(1)
			ben := f.connect(f.b, "Ben", toSurvival)
			if fallback == "survival" {
				f.expectDisconnect(ben, messageQueueFull)
				return
			}
			f.expectChat(ben, messageQueueFull)
			if got := f.trySwitch(f.b, "Ben", "survival"); got != messageQueueFull {
				t.Errorf("refusal = %q, want %q", got, messageQueueFull)
			}
		})
	}
}

func TestPlayerAtTheProxySeesADialogAndIsHeldWhenTheRuleEnds(t *testing.T) {
	f := newQueueFixture(t, 1, "survival")
	settings := proto.CloneOf(f.settings)
	settings.HoldSeconds = 100
	f.manager.store.SetProxySettings("a", settings)
	f.eventually("the proxy has the settings", func() bool { return f.a.store.View().Settings.GetHoldSeconds() == 100 })
	ada := f.enqueue(f.a, "Ada", func(s *mctest.BotSettings) { s.Protocol = 775 })
	f.eventually("the dialog is shown", ada.ShowsDialog)
	f.changeGroup(func(g *agentv1alpha1.DirectoryGroup) { g.MaxQueueLength = 0 })
	f.eventually("the player is held although maxHeld is 0", func() bool { return f.a.front.Players.Held.Count() == 1 })
	f.expectAdmitted(ada)
}

func TestPlaceSurvivesATransferAndTheLossOfTheLobby(t *testing.T) {
	f := newQueueFixture(t, 1, "lobby")
	ada, ben := f.enqueue(f.a, "Ada"), f.enqueue(f.b, "Ben")
	f.expectChat(ada, "at position 1 of")
	f.expectChat(ben, "at position 2 of 2.")
	settings := proto.CloneOf(f.settings)
	settings.Transfer = &agentv1alpha1.Transfer{Address: f.b.address()}
	f.manager.store.SetProxySettings("a", settings)
	f.eventually("the proxy has the settings", func() bool { return f.a.store.View().Settings.GetTransfer() != nil })
	f.a.player("Ada").RequestTransfer(player.TransferRequest{Hops: 1})
	ada = f.follow(ada, "lobby-a")
	f.eventually("Ada is first again", func() bool {
		entry := f.b.player("Ada").Location().Queue
		return entry != nil && entry.Status().Position == 1
	})

	f.servers["lobby-a"].Stop()
	f.manager.waitForPlayers("lobby-a", 0)
	f.expectAdmitted(ada)
	f.expectAdmitted(ben)
}

// The last directory shows a full server, so the proxy must ask the agent anyway.
func TestProxyServesItsPlayersInOrderWithoutManager(t *testing.T) {
	f := newQueueFixture(t, 1, "survival")
	ada, ben := f.enqueue(f.a, "Ada"), f.enqueue(f.a, "Ben")
	f.eventually("the directory shows a full server", func() bool { return f.a.store.View().Server("survival-0").GetPlayers() == 1 })
	f.manager.stop()
	vip := f.connect(f.a, "vip0")
	f.eventually("the third player is in the queue", func() bool { return f.a.orders.Queues.Length("survival") == 3 })
	for _, bot := range []*mctest.Bot{vip, ada, ben} {
		f.expectAdmitted(bot)
	}
}
