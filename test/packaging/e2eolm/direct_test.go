// SPDX-License-Identifier: Apache-2.0

//go:build e2eolm

package e2eolm

import (
	"context"
	"net"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/spawnery/spawnery-operator/test/e2e/framework"
)

// The world in testdata/direct.yaml.
const (
	direct       = "direct"
	directServer = direct + "-0"
	directPort   = "30566"
)

func addDirectWorld(ctx context.Context, u *upgrade) {
	GinkgoHelper()
	kubectl(ctx, "apply", "-f", "testdata/direct.yaml")
	useRepository(ctx, direct)
	DeferCleanup(func() { u.network.direct.Leave() })
	Expect(u.network.joinDirectly(ctx, "Dan")).To(Equal(1))
	u.directSnapshot = backUpGroup(ctx, direct, "direct-before-upgrade")
}

func itKeepsTheDirectWorld(u *upgrade) {
	network := &u.network
	It("copies files to and from an old pod's world and a sleeping world", func(ctx SpecContext) {
		for _, world := range []string{directServer, islandServer} {
			currentPlugin.putAndGet(ctx, world, "Be kind.")
		}
		Expect(network.direct.Disconnected()).To(Succeed())
	})

	It("restores the old snapshot of the world without a proxy", func(ctx SpecContext) {
		Expect(network.joinDirectly(ctx, "Vera")).To(Equal(2))
		network.direct.Leave()
		old := statusField(ctx, "server/"+directServer, "podUID")
		restoreGroup(ctx, direct, `snapshotID: "`+u.directSnapshot+`"`)
		Expect(cluster.WaitForNewPod(ctx, directServer, old, timeout)).To(Succeed())
		Expect(network.joinDirectly(ctx, "Rudi")).To(Equal(2), "the restored world's count of joins")
	})
}

// joinDirectly connects a bot without a proxy, and returns the world's count of joins.
func (n *runningNetwork) joinDirectly(ctx context.Context, name string) int {
	GinkgoHelper()
	node, _, err := net.SplitHostPort(n.players.Address)
	Expect(err).NotTo(HaveOccurred())
	n.direct.Address = net.JoinHostPort(node, directPort)
	// The game throttles logins, and each refused attempt starts the wait again.
	Eventually(ctx, func() error { return n.direct.JoinBots(ctx, timeout, name) }).WithPolling(threeResyncs / 3).Should(Succeed())
	counts := func() []int { return framework.JoinCounts(n.direct.Bot(name), directServer) }
	Eventually(ctx, counts).ShouldNot(BeEmpty())
	return counts()[0]
}
