// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package reconcilers

import (
	"context"
	"reflect"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"google.golang.org/protobuf/testing/protocmp"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/throttle"
)

var _ = Describe("The status of a Server", Label("server"), func() {
	It("reports a count mismatch between the game and the proxies", func() {
		f.createProxyAndPersistentGroups()
		f.runProxies()
		f.startServer("survival-0", 1)
		report := func(players int32, roster ...*agentv1alpha1.RosterEntry) {
			for range 7 {
				f.clock.Step(5 * time.Second)
				f.agents.report("survival-0", players)
				f.proxies.reportRoster(roster...)
				f.reconcileUntilStable(serverKind, "survival-0")
			}
		}
		report(1, rosterEntry("Ada"))
		Expect(f.get.serverCondition("survival-0", "CountsAgree")).To(HavePrefix("True CountsMatch"))
		f.takeEvents()

		By("reporting more players in the game")
		report(4, rosterEntry("Ada"))
		Expect(f.get.serverCondition("survival-0", "CountsAgree")).To(Equal("False RosterDisagrees: the game server reports 4 players and the proxies report 1. " +
			"Players may be bypassing the proxies, or a plugin or mod adds fake players. The operator uses 4 as the player count, so the server does not count as empty"))
		Expect(f.takeEvents()).To(ContainSubstring("RosterDisagrees"))
		Expect(f.get.serverStatus("survival-0").Players).To(HaveValue(BeEquivalentTo(4)))

		By("reporting more players on the proxies")
		report(0, rosterEntry("Ada"), rosterEntry("Ben"))
		Expect(f.get.serverCondition("survival-0", "CountsAgree")).To(HavePrefix(
			"False RosterDisagrees: the proxies report 2 players and the game server reports 0. A plugin may be hiding"))
		Expect(f.get.serverStatus("survival-0").Players).To(HaveValue(BeEquivalentTo(2)), "the higher count is used")
		Expect(f.takeEvents()).NotTo(ContainSubstring("RosterDisagrees"), "the mismatch continues, so there is no new event")

		report(2, rosterEntry("Ada"), rosterEntry("Ben"))
		Expect(f.get.serverCondition("survival-0", "CountsAgree")).To(HavePrefix("True CountsMatch"))
	})

	It("agrees with the groups and the Network within five seconds of a join", func() {
		f.createProxyAndPersistentGroups()
		f.runProxies()
		f.startServer("survival-0", 0)
		reconcileAll := func() time.Duration {
			f.reconcile(serverGroupKind, "survival")
			f.reconcile(proxyGroupKind, "front")
			f.reconcile(networkKind, "production")
			return f.reconcile(serverKind, "survival-0").RequeueAfter
		}
		var roster []*agentv1alpha1.RosterEntry
		var due time.Duration
		for _, name := range []string{"Ada", "Ben", "Cem"} {
			f.clock.Step(300 * time.Millisecond)
			roster = append(roster, rosterEntry(name))
			f.agents.report("survival-0", int32(len(roster)))
			f.proxies.reportRoster(roster...)
			due = reconcileAll()
		}
		Expect(due).To(And(BeNumerically(">", 0), BeNumerically("<", 5*time.Second)), "the writes are merged")

		f.clock.Step(throttle.MinCountInterval)
		reconcileAll()
		Expect([]*int32{
			f.get.serverStatus("survival-0").Players, f.get.groupStatus("survival").OnlinePlayers,
			f.get.proxyGroupStatus().ConnectedPlayers, get[v1alpha1.Network]("production").Status.OnlinePlayers,
		}).To(HaveEach(HaveValue(BeEquivalentTo(3))))
	})

	// The plugin opens or closes the server to new players (JoinsOpen) ten times per second, and
	// finally leaves it closed.
	It("is written at a limited rate while a plugin toggles the door", func() {
		f.startSurvival(0)
		report := func(open bool, players int32) {
			f.agents.send("survival-0", &agentv1alpha1.ServerReport{
				GameState: agentv1alpha1.GameState_GAME_STATE_READY, Online: players, Slots: 50, JoinsOpen: open,
				Forwarding: agentv1alpha1.ForwardingState_FORWARDING_STATE_ACTIVE,
			})
		}
		writes, version := 0, f.resourceVersion(serverKind, "survival-0")
		for i := range 100 {
			f.clock.Step(100 * time.Millisecond)
			report(i%2 == 1, 0)
			result := f.reconcile(serverKind, "survival-0")
			if now := f.resourceVersion(serverKind, "survival-0"); now != version {
				writes, version = writes+1, now
			} else if !reflect.DeepEqual(f.get.serverStatus("survival-0").JoinsOpen, new(i%2 == 1)) {
				Expect(result.RequeueAfter).To(BeNumerically("~", 8*time.Second, 8*time.Second), "a delayed write schedules a reconcile")
			}
		}
		Expect(writes).To(BeNumerically("<=", throttle.WriteBurst+1))

		report(false, 3)
		f.reconcile(serverKind, "survival-0")
		Expect(f.get.serverStatus("survival-0").Players).To(HaveValue(BeEquivalentTo(3)), "the write limit does not delay the first player")
		f.clock.Step(throttle.CountInterval)
		report(false, 3)
		f.reconcile(serverKind, "survival-0")
		Expect(f.get.serverStatus("survival-0").JoinsOpen).To(HaveValue(BeFalse()), "the final state is written")
	})

	// Before the restart, survival-0 is closed to new players, survival-1 has crashed, survival-2
	// is draining and survival-3 is open. The new manager must rebuild this state before any agent
	// reports.
	It("lets a restarted manager continue a drain and rebuild the directory", func() {
		f.createProxyGroup(1, exposeClusterIP())
		f.createGroup(newPersistentGroup(4))
		f.runProxies()
		names := []string{"survival-0", "survival-1", "survival-2", "survival-3"}
		for _, name := range names {
			f.startServer(name, 3)
		}
		f.agents.send("survival-0", &agentv1alpha1.ServerReport{
			GameState: agentv1alpha1.GameState_GAME_STATE_READY, Online: 3, Slots: 50, PlayableSlots: new(int32(7)),
			Forwarding: agentv1alpha1.ForwardingState_FORWARDING_STATE_ACTIVE,
		})
		f.reconcileUntilStable(serverKind, "survival-0")
		f.exitAndReconcile("survival-1", 1)
		f.deleteServer("survival-2")
		doors := map[string]string{}
		before, statuses := fullDirectory(), map[string]v1alpha1.ServerStatus{}
		for _, name := range names {
			doors[name], statuses[name] = before[name].GetDoor().String(), f.get.serverStatus(name)
		}
		Expect(doors).To(Equal(map[string]string{
			"survival-0": "ADMISSION_STATE_BY_NAME", "survival-1": "ADMISSION_STATE_CLOSED",
			"survival-2": "ADMISSION_STATE_MOVING", "survival-3": "ADMISSION_STATE_OPEN",
		}))

		By("restarting the manager")
		f.clock.Step(20 * time.Second)
		f.restartManager()
		for _, name := range names {
			f.reconcileUntilStable(serverKind, name)
			Expect(f.get.serverStatus(name)).To(Equal(statuses[name]), name)
		}
		f.reconcileUntilStable(serverGroupKind, "survival")
		Expect(f.get.servers()).To(HaveLen(4))
		after := fullDirectory()
		for _, name := range names {
			// The new manager has no player counts until the agents report again.
			before[name].Players = nil
			Expect(after[name]).To(BeComparableTo(before[name], protocmp.Transform()), name)
		}

		f.reconcileAfter(41*time.Second, serverKind, "survival-2")
		Expect(f.get.serverStatus("survival-2").Phase).To(Equal(v1alpha1.ServerTerminating), "the restart does not extend the drain deadline")
	})
})

// rosterEntry returns a proxy's report of one player who is on survival-0.
func rosterEntry(name string) *agentv1alpha1.RosterEntry {
	return &agentv1alpha1.RosterEntry{Player: &agentv1alpha1.Player{Name: name}, Server: "survival-0"}
}

// fullDirectory reconnects the first proxy and returns the full list of servers that it receives,
// by server name.
func fullDirectory() map[string]*agentv1alpha1.DirectoryServer {
	GinkgoHelper()
	f.reconcileUntilStable(networkKind, "production")
	pod := f.get.proxyNames()[0]
	f.proxies.connect(pod)
	f.proxies.report(pod, 0)
	for {
		ctx, cancel := context.WithTimeout(f.ctx, time.Minute)
		order, err := f.proxies.session(pod).Next(ctx)
		cancel()
		Expect(err).NotTo(HaveOccurred(), "the proxy received no full directory")
		if directory := order.GetDirectory(); directory.GetFull() {
			servers := map[string]*agentv1alpha1.DirectoryServer{}
			for _, server := range directory.GetServers() {
				servers[server.GetName()] = server
			}
			return servers
		}
	}
}
