// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/test/e2e/framework"
)

var _ = Describe("The lobby group", Label("sizing"), orderScaling, func() {
	var players *framework.Players

	BeforeEach(func(ctx SpecContext) {
		players = startScenario(ctx)
	})

	It("adds exactly one server when it is full, and refuses no player", Label(smokeLabel), func(ctx SpecContext) {
		timeline := cluster.RecordTimeline(ctx)
		defer timeline.Stop()

		By("connecting one player more than there are seats")
		names := botNames(minLobbies*seatsPerServer + 1)
		Expect(players.ConnectBots(ctx, names...)).To(Succeed())
		// The shortage begins when six of the eight seats are taken. Two seats are then free, which
		// is below the group's spareSlots of 3.
		Expect(players.WaitForCount(ctx, timeout, minLobbies*seatsPerServer-2)).To(Succeed())
		shortageStart := time.Now()
		waitForServers(ctx, hub, "a third lobby", func(_ []string, all []v1alpha1.Server) bool { return len(all) > minLobbies })
		GinkgoWriter.Printf("the third lobby existed %s after the shortage began\n", time.Since(shortageStart))
		Expect(players.WaitUntilPlaying(ctx, timeout, names...)).To(Succeed())

		By("checking that no further server is created")
		Consistently(ctx, players.Disconnected).WithTimeout(2 * resyncPeriod).Should(Succeed())
		Expect(timeline.PeakServers(hub)).To(Equal(minLobbies + 1))
		eventuallyGroup(ctx, hub).Should(HaveField("Status.FreeSlots", pointTo(3)))
		Expect(players.Disconnected()).To(Succeed())

		By("scaling down after the players have left")
		players.Leave()
		waitForSize(ctx, hub, minLobbies)
	})

	It("keeps the empty servers of a boost until the boost expires", Label(smokeLabel), func(ctx SpecContext) {
		applyBoost(ctx, 2, time.Now().Add(time.Hour))
		waitForSize(ctx, hub, minLobbies+2)
		eventuallyGroup(ctx, hub).Should(HaveField("Status.BoostedReplicas", pointTo(2)))

		By("shortening the boost")
		// Set the real expiry only now that the servers are Ready, because their startup time is
		// not known in advance.
		expires := time.Now().Add(3 * resyncPeriod).Truncate(time.Second)
		applyBoost(ctx, 2, expires)
		Consistently(ctx, func(g Gomega) {
			servers, err := cluster.Servers(ctx, hub)
			g.Expect(err).NotTo(HaveOccurred())
			if time.Now().Before(expires) {
				g.Expect(servers).To(HaveLen(minLobbies+2), framework.FormatPhases(servers))
			}
		}).WithTimeout(max(0, time.Until(expires))).Should(Succeed())

		By("waiting for the boost to expire")
		eventuallyGroup(ctx, hub).Should(HaveField("Status.BoostedReplicas", pointTo(0)))
		waitForSize(ctx, hub, minLobbies)
	})
})
