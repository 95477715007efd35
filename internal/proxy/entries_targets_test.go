// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"slices"
	"sync/atomic"
	"testing"

	"google.golang.org/protobuf/proto"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
)

// Velocity knows only the group. In these tests, a move must still end on one particular server of it.

const messageNoWorld = "You have no world in survival."

func movePartyThroughEntry(f *entryNetwork) {
	f.addWorld(serverOptions{playable: 1})
	f.addServer("survival-1", serverOptions{playable: 2, realAgent: true})
	f.sync()
	ada := f.enter("Ada")
	f.addProxy()
	ben := f.enter("Ben")
	f.addProxy()
	f.manager.waitForPlayers("lobby-a", 2)
	answer := f.manager.store.MoveParty(f.ctx, partyRequest("survival", "Ada", "Ben"), func(*agentv1alpha1.PluginResponse) { f.t.Error("the party waits") })
	failed := func(member *agentv1alpha1.PartyMember) bool {
		return member.GetResult() != agentv1alpha1.Result_RESULT_DONE
	}
	if answer.GetParty().GetServer() != "survival-1" || slices.ContainsFunc(answer.GetParty().GetMembers(), failed) {
		f.t.Fatalf("response = %v, want both on survival-1", answer)
	}
	f.expect(map[*mctest.Bot]string{ada: "survival-1", ben: "survival-1"})
}

func TestSwitchOfMemberCancelsTheWaitOfTheParty(t *testing.T) {
	f := newEntryNetwork(newNetwork(t))
	f.changeWorlds(func(g *agentv1alpha1.DirectoryGroup) { g.Sleeps = true })
	f.addEntry("pvp", "pvp")
	f.addServer("pvp-a", serverOptions{})
	f.addProxy()
	f.sync()
	ada, ben := f.enter("Ada"), f.enter("Ben")
	f.manager.waitForPlayers("lobby-a", 2)
	result := make(chan *agentv1alpha1.PluginResponse, 1)
	go func() {
		result <- f.manager.store.MoveParty(f.ctx, partyRequest("survival", "Ada", "Ben"), func(*agentv1alpha1.PluginResponse) {})
	}()
	f.expectChat(ada, "Your party is waiting")
	f.choose(ada, "pvp")
	if got := <-result; got.GetResult() != agentv1alpha1.Result_RESULT_REFUSED {
		t.Errorf("response = %v, want REFUSED", got)
	}
	for _, b := range []*mctest.Bot{ada, ben} {
		f.expectChat(b, "Your party is no longer waiting for survival.")
	}
	f.expect(map[*mctest.Bot]string{ada: "pvp-a", ben: "lobby-a"})
}

func connectByLabelsThroughEntry(f *entryNetwork) {
	for _, name := range []string{"survival-0", "survival-1", "survival-2"} {
		f.addServer(name, serverOptions{})
	}
	f.setMap("survival-1", "ice")
	f.sync()
	ada, first := f.enter("Ada"), f.current()
	f.addProxy()
	f.sendToMap(first, ada, "survival", "dojo", `survival has no free seat on an open server with the labels map="dojo"`)
	f.sendToMap(first, ada, "survival", "ice", "")
	f.expectOn(ada, "survival-1")
}

// assignWorlds gives survival-0 to Ada, and survival-1 to Ben and Ada.
func (f *entryNetwork) assignWorlds() {
	f.t.Helper()
	f.changeWorlds(func(g *agentv1alpha1.DirectoryGroup) { g.PrivateWorlds, g.Sleeps, g.MaxServers = true, true, 2 })
	f.manager.rules = &agentv1alpha1.JoinRules{PrivateWorlds: []*agentv1alpha1.PrivateWorld{
		{Name: "survival-0", Group: "survival", Title: "ada", Players: []string{"Ada"}},
		{Name: "survival-1", Group: "survival", Title: "ben", Players: []string{"Ben", "Ada"}},
	}}
	f.sync()
	f.eventually("the proxy has the worlds", func() bool { return f.current().store.View().HasTarget("survival/ben") })
}

func joinPrivateWorldsThroughEntry(f *entryNetwork) {
	first, second := f.addWorld(serverOptions{}), f.addServer("survival-1", serverOptions{})
	f.assignWorlds()
	ada := f.enter("Ada")
	f.sendFromPlugin(f.lobby, "Ada", bungeeMessage("Connect", "survival/ben"))
	f.expectOn(ada, "survival-1")
	f.choose(ada, "hub")
	f.expectOn(ada, "lobby-a")
	f.choose(ada, "survival")
	f.expectOn(ada, "survival-0")

	ben, eve := f.dialForcedHost("Ben"), f.dialForcedHost("Eve")
	all := map[*mctest.Bot]string{ada: "survival-0", ben: "survival-1", eve: "lobby-a"}
	f.expect(all)
	f.expectChat(eve, messageNoWorld)
	f.choose(eve, "survival")
	f.expectChat(eve, "Unable to connect to survival: "+messageNoWorld)
	f.expectJoins(first, 1)
	f.expectJoins(second, 2)
	f.replaceProxy()
	f.expect(all)
}

func TestLoginAtAnEntryWakesOnlyTheOwnWorld(t *testing.T) {
	f := newEntryNetwork(newNetwork(t))
	f.assignWorlds()
	ben := f.dialForcedHost("Ben")
	f.eventually("the world is named", func() bool { return slices.Equal(f.current().namedWorlds(), []string{"survival-1"}) })
	f.addServer("survival-1", serverOptions{})
	f.sync()
	f.expectOn(ben, "survival-1")
	f.expectJoins(f.lobby, 0)
}

// The two hooks only fix the timing: the manager goes away during a seat request, and the player quits
// during the move that follows.
func TestPlayerWhoQuitsDuringACorrectionDoesNotEndTheProxy(t *testing.T) {
	f := newEntryNetwork(newNetwork(t))
	world := f.addWorld(serverOptions{})
	ada := f.dial("Ada", startingAt("survival", "hub"))
	f.expectOn(ada, "survival-0")
	world.Refuse(mctest.AtLogin, protocol.Plain("You are already online"))

	next := f.addProxy()
	var managerGone, quit atomic.Bool
	next.front.Players.ManagerConnected = func() bool { world.Admit(); return !managerGone.Swap(true) }
	next.front.Players.ReportForwarding = func(server string, _ agentv1alpha1.ForwardingState) {
		if server == "survival-0" {
			ada.Leave()
			quit.Store(true)
		}
	}
	settings := proto.CloneOf(f.settings)
	settings.Withdrawn, settings.Transfer = true, &agentv1alpha1.Transfer{Takers: 1}
	f.manager.store.SetProxySettings("edge-0", settings)

	f.eventually("Ada has quit", func() bool { return quit.Load() && next.roster.Size() == 0 })
	f.enter("Ben")
}
