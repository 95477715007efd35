// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"slices"
	"strings"
	"testing"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/admin"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
)

const messagePrivate = "is private, and you are not a member."

// makePrivate gives survival-0 to the first players with the title ada, and survival-1 to Ben.
func (f *worldFixture) makePrivate(players ...string) {
	f.proxy.store.SetRules(&agentv1alpha1.JoinRules{PrivateWorlds: []*agentv1alpha1.PrivateWorld{
		{Name: "survival-0", Group: "survival", Title: "ada", Players: players},
		{Name: "survival-1", Group: "survival", Title: "ben", Players: []string{"Ben"}},
	}})
	f.changeWorlds(func(g *agentv1alpha1.DirectoryGroup) { g.PrivateWorlds = true })
}

// waysToPrivateWorld are the requests with which Ada can ask for survival-0.
var waysToPrivateWorld = map[string]func(f *worldFixture, ada *mctest.Bot){
	"/server GROUP/TITLE": func(f *worldFixture, ada *mctest.Bot) { f.runCommand(ada, "server survival/ada") },
	"/server WORLD":       func(f *worldFixture, ada *mctest.Bot) { f.runCommand(ada, "server survival-0") },
	"Connect": func(f *worldFixture, _ *mctest.Bot) {
		f.sendFromPlugin(f.lobby, "Ada", bungeeMessage("Connect", "Survival/Ada"))
	},
}

func TestMemberWakesPrivateWorld(t *testing.T) {
	t.Parallel()
	for name, request := range waysToPrivateWorld {
		t.Run(name, func(t *testing.T) {
			f := newWorldFixture(t, "lobby")
			ada := f.join(f.proxy, "Ada", "lobby-a")
			f.makePrivate(strings.ToUpper(f.proxy.player("Ada").Profile().ID.String()))
			request(f, ada)
			f.expectWake(ada, "survival-0")
		})
	}
}

func TestStrangerNeitherWakesNorJoinsPrivateWorld(t *testing.T) {
	t.Parallel()
	for name, request := range waysToPrivateWorld {
		for _, state := range []string{"asleep", "running"} {
			t.Run(name+" "+state, func(t *testing.T) {
				f := newWorldFixture(t, "lobby")
				f.makePrivate("Cat")
				if state == "running" {
					f.addServer("survival-0", serverOptions{})
				}
				ada := f.join(f.proxy, "Ada", "lobby-a")
				request(f, ada)
				f.expectChat(ada, messagePrivate)
				f.expectNamed()
			})
		}
	}
}

func TestOrderOfTheManagerMovesNoStrangerToPrivateWorld(t *testing.T) {
	f := newWorldFixture(t, "lobby")
	f.makePrivate("Cat")
	f.addServer("survival-0", serverOptions{})
	f.join(f.proxy, "Ada", "lobby-a")
	id := f.proxy.player("Ada").Profile().ID
	order := &agentv1alpha1.ConnectOrder{Id: "1", Player: &agentv1alpha1.Player{Uuid: id[:]}, From: "lobby-a", To: "survival-0", SkipQueue: true}
	if got := f.sendConnectOrder(f.ctx, f.proxy, 1, order); got.GetResult() != agentv1alpha1.Result_RESULT_REFUSED || !strings.Contains(got.GetDetail(), "is private, and the player is not a member") {
		t.Errorf("result = %v, want a refusal", got)
	}
}

func TestPrivateWorldIsNoFallback(t *testing.T) {
	f := newWorldFixture(t, "survival", "lobby")
	f.makePrivate("Ada")
	world := f.addServer("survival-0", serverOptions{})
	for _, name := range []string{"Ada", "Eve"} {
		f.waitForServer(f.connect(f.proxy, name, withHost(survivalHost)), "lobby-a")
	}
	f.addServer("lobby-b", serverOptions{})
	f.setDoor("lobby-a", agentv1alpha1.AdmissionState_ADMISSION_STATE_MOVING)
	f.eventually("Eve is moved", func() bool { return f.proxy.player("Eve").Server() == "lobby-b" })
	if joins := world.Joins(); joins != 0 {
		t.Errorf("joins of the private world = %d, want 0", joins)
	}
	f.expectNamed()
}

func TestPlayerSeesAndGetsOnlyTheirOwnWorld(t *testing.T) {
	f := newWorldFixture(t, "lobby")
	f.makePrivate("Ada")
	eve, ben := f.join(f.proxy, "Eve", "lobby-a"), f.join(f.proxy, "Ben", "lobby-a")
	f.runCommand(eve, "server survival")
	f.expectChat(eve, "You have no world in survival.")
	f.runCommand(ben, "server")
	f.expectChat(ben, "survival/ben")
	if lines := ben.Lines(); slices.ContainsFunc(lines, func(line string) bool { return strings.Contains(line, "ada") || strings.Contains(line, "survival-") }) {
		t.Errorf("chat lines = %q, want no world of others", lines)
	}
	f.runCommand(ben, "server survival")
	f.expectWake(ben, "survival-1")
}

func TestPlayerIsToldThatTooManyWorldsRun(t *testing.T) {
	f := newWorldFixture(t, "lobby")
	f.makePrivate("Ada")
	f.changeWorlds(delayAll(agentv1alpha1.WakeDelay_WAKE_DELAY_MAX_AWAKE))
	ada := f.join(f.proxy, "Ada", "lobby-a")
	f.runCommand(ada, "server survival/ada")
	f.eventually("the delay is shown", func() bool { return strings.Contains(ada.ActionBar(), "Too many worlds are running.") })
	f.makePrivate("Cat")
	f.expectChat(ada, messagePrivate)
	f.expectNamed()
}

func TestFormerMemberDoesNotReturn(t *testing.T) {
	f := newReturnFixture(t, "lobby")
	f.makePrivate("Ada")
	f.moveOut()
	f.makePrivate("Cat")
	f.expectChat(f.ada, messagePrivate)
	f.expectNamed()
}

func TestPartyNeedsEveryPlayerToBeAMember(t *testing.T) {
	f := newPartyFixture(newPatientNetwork(t), func(g *agentv1alpha1.DirectoryGroup) {
		g.Type, g.Sleeps, g.PrivateWorlds = string(v1alpha1.GroupPersistent), true, true
	}, "Ada", "Ben", "Eve")
	f.manager.setRules(&agentv1alpha1.JoinRules{PrivateWorlds: []*agentv1alpha1.PrivateWorld{
		{Name: "arena-2", Group: "arena", Title: "ours", Players: []string{"Ada", "Ben"}},
	}})
	f.expectRefused(f.move(partyRequest("arena/ours", "Ada", "Eve")), "Eve: arena-2 "+messagePrivate)

	result := make(chan *agentv1alpha1.PluginResponse, 1)
	f.running.Go(func() {
		result <- f.manager.store.MoveParty(f.ctx, partyRequest("arena/ours", "Ada", "Ben"), func(*agentv1alpha1.PluginResponse) {})
	})
	f.eventually("the world is awaited", func() bool { return slices.Equal(f.manager.store.AwaitedWorlds(arenaKey), []string{"arena-2"}) })
	f.addArena("arena-2", 4)
	f.expectMoved(<-result, "arena-2")

	again := admin.Request{Verb: admin.SendPlayer, Player: "Ada", To: "arena/ours"}
	if got := f.askAdmin(f.proxies[0], again); got.Error != "" {
		t.Errorf("sending Ada where she is: %s", got.Error)
	}
}
