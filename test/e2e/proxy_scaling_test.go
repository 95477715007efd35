// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
	"github.com/spawnery/spawnery-operator/test/e2e/framework"
)

var _ = Describe("Proxies that scale", Label("proxy"), orderProxies, func() {
	It("go from 1 to 3 and back to 1 without a disconnect", Label(slowLabel), func(ctx SpecContext) {
		const namespace = "proxy-scaling"
		players, _ := createSecondNetwork(ctx, namespace, 1)
		kubectl(ctx, "patch", "proxygroup", edge, "-n", namespace, "--type=merge", "-p", `{"spec":{"update":{"transferAddress":"`+players.Address+`"}}}`)
		network := cluster.InNamespace(namespace)
		connect := func(names []string) []*framework.TransferBot {
			var bots []*framework.TransferBot
			for _, name := range names {
				bot, err := players.ConnectTransferBot(ctx, mctest.Account{Profile: protocol.Profile{Name: name, ID: protocol.OfflineUUID(name)}})
				Expect(err).NotTo(HaveOccurred())
				bots = append(bots, bot)
			}
			Expect(players.WaitUntilPlaying(ctx, timeout, names...)).To(Succeed())
			return bots
		}
		expectSize := func(proxies, connected int) {
			GinkgoHelper()
			Eventually(ctx, func(g Gomega) {
				g.Expect(network.Pods(ctx, naming.RoleProxy)).To(HaveLen(proxies))
				g.Expect(network.ProxyGroup(ctx, edge)).To(SatisfyAll(
					HaveField("Generation", BeEquivalentTo(2)),
					HaveField("Status.Scaling.DesiredReplicas", BeEquivalentTo(proxies)),
					HaveField("Status.ReadyReplicas", pointTo(proxies)),
					HaveField("Status.ConnectedPlayers", pointTo(connected)),
				))
			}).WithTimeout(2 * timeout).Should(Succeed())
			Expect(players.Disconnected()).To(Succeed())
		}
		expectSize(1, 0)

		By("connecting players for three proxies")
		names := botNames(90)
		crowd, stayers := names[:66], names[66:]
		connect(crowd)
		expectSize(3, len(crowd))

		By("connecting more players to each proxy")
		// They bypass the Service, which may not have the new proxies yet.
		pods, err := network.Pods(ctx, naming.RoleProxy)
		Expect(err).NotTo(HaveOccurred())
		var bots []*framework.TransferBot
		for i := range pods {
			players.Address = podAddress(pods[i])
			bots = append(bots, connect(stayers[8*i:8*(i+1)])...)
		}
		expectSize(3, len(names))

		By("leaving players for one proxy")
		players.Leave(crowd...)
		expectSize(1, len(stayers))
		Expect(players.WaitUntilPlaying(ctx, timeout, stayers...)).To(Succeed())
		transfers := 0
		for _, bot := range bots {
			transfers += len(bot.TransferDurations())
		}
		GinkgoWriter.Printf("%d players stayed, with %d transfers and no disconnect\n", len(stayers), transfers)
		Expect(transfers).To(BeNumerically(">=", 16), "the players of two proxies")
	})
})
