// SPDX-License-Identifier: Apache-2.0

//go:build e2eolm

package e2eolm

import (
	"context"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/test/e2e/framework"
)

// The private world in testdata/islands.yaml.
const (
	islands      = "islands"
	islandServer = islands + "-0"
	islandTitle  = "isle"
	islandOwner  = "Ida"
)

// addIsland creates the private world, and backs it up after one visit.
func addIsland(ctx context.Context, u *upgrade) {
	GinkgoHelper()
	kubectl(ctx, "apply", "-f", "testdata/islands.yaml")
	useRepository(ctx, islands)
	Expect(u.network.visitIsland(ctx)).To(Equal(1))
	backUpGroup(ctx, islands, "island-before-upgrade")
}

func itKeepsTheIsland(u *upgrade) {
	network := &u.network
	It("lets the private world sleep until its owner comes", func(ctx SpecContext) {
		stranger := network.players.Bot("Emil")
		Expect(stranger.Command("server " + islands + "/" + islandTitle)).To(Succeed())
		Eventually(ctx, stranger.Lines).Should(ContainElement(ContainSubstring("is private")))
		Expect(cluster.Servers(ctx, islands)).To(BeEmpty())
		Expect(network.visitIsland(ctx)).To(Equal(2), "the world's count of joins")
	})

	It("restores the private world's old snapshot by its title", func(ctx SpecContext) {
		restoreGroup(ctx, islands, "ordinal: 0, title: "+islandTitle)
		Expect(network.visitIsland(ctx)).To(Equal(2), "the restored world's count of joins")
	})
}

// visitIsland lets the owner wake the private world, and leave until it sleeps. It returns the
// world's count of joins, with this one.
func (n *runningNetwork) visitIsland(ctx context.Context) int {
	GinkgoHelper()
	By("visiting the private world")
	n.join(ctx, hub, islandOwner)
	owner := n.players.Bot(islandOwner)
	Expect(n.players.SwitchTo(ctx, timeout, islandOwner, islands)).To(Succeed())
	counts := func() []int { return framework.JoinCounts(owner, islandServer) }
	Eventually(ctx, counts).ShouldNot(BeEmpty())
	n.waitUntilCounted(ctx)
	n.players.Leave(islandOwner)

	Eventually(ctx, cluster.Servers).WithArguments(islands).Should(BeEmpty())
	Eventually(ctx, cluster.Group).WithArguments(islands).Should(HaveField("Status.Worlds", ContainElement(And(
		HaveField("Title", islandTitle), HaveField("State", v1alpha1.WorldAsleep),
	))))
	return counts()[0]
}
