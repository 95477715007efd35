// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/test/e2e/framework"
)

var _ = Describe("A node with lobbies", Label("proxy", "network"), orderNodes, func() {
	var (
		nodes   []string
		players *framework.Players
	)

	BeforeEach(func(ctx SpecContext) {
		nodes = restoreNodesAtEnd(ctx)
		players = startScenario(ctx)
	})

	It("is drained without disconnecting a player", Label(smokeLabel), func(ctx SpecContext) {
		// A proxy on the drained node is replaced too, and disconnects its players when its drain
		// timeout ends. Raise that timeout, because the test network's 20 seconds are too short.
		patchProxyGroup(ctx, edge, `{"spec":{"drain":{"timeoutSeconds":300}}}`)
		joinNora(ctx, players)
		joinBots(ctx, players, botNames(3)...)
		lobby := players.ServerOf("Nora")
		affected := players.On(lobby)
		node := lobbyNodes(ctx)[lobby]
		waitUntilProtected(ctx, hub, lobby)
		lobbyPods := naming.LabelGroup + "=" + hub + "," + naming.LabelRole + "=" + string(naming.RoleServer)

		By("checking that the occupied lobby cannot be evicted")
		Expect(drainNode(ctx, node, lobbyPods, "--dry-run=server", "--timeout=3s")).To(beBlockedByBudget(lobby))

		By("draining the node")
		Expect(drainNode(ctx, node, lobbyPods, timeoutArg)).To(Succeed())
		waitUntilMoved(ctx, players, lobby, affected...)
		waitForSize(ctx, hub, minLobbies)
		Expect(lobbyNodes(ctx)).NotTo(ContainElement(node))
	})

	It("keeps its servers when it is cordoned and no other node can run them", func(ctx SpecContext) {
		joinBots(ctx, players, botNames(2)...)
		cordoned := lobbyNodes(ctx)[players.FullestServer(hub)]
		// Taint all other nodes, so that no replacement can be scheduled. Existing pods stay on
		// their nodes.
		for _, node := range nodes {
			if node != cordoned {
				kubectl(ctx, "taint", "node", node, noScheduleTaint)
			}
		}
		before := snapshotUIDs(ctx)

		kubectl(ctx, "cordon", cordoned)
		waitForBlockedDrain(ctx, hub, cordoned)
		// The manager may create Pending pods to trigger a node autoscaler. It must not delete or
		// replace any existing Server or pod.
		Consistently(ctx, func(g Gomega) {
			g.Expect(before.DeletedOrReplaced(snapshotUIDs(ctx))).To(BeEmpty())
			g.Expect(players.Disconnected()).To(Succeed())
		}).WithTimeout(3 * resyncPeriod).Should(Succeed())

		By("checking that the Pending pods are deleted after an uncordon")
		kubectl(ctx, "uncordon", cordoned)
		Eventually(ctx, func() (framework.UIDSnapshot, error) { return cluster.SnapshotUIDs(ctx) }).Should(Equal(before))
	})
})
