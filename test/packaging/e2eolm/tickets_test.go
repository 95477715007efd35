// SPDX-License-Identifier: Apache-2.0

//go:build e2eolm

package e2eolm

import (
	"context"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/proxy/login/ticket"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
	"github.com/spawnery/spawnery-operator/test/e2e/framework"
	"github.com/spawnery/spawnery-operator/test/packaging/olmtest"
)

// New players join the hub, and the tickets name the world. A player's server therefore shows whether
// the ticket was accepted.
var _ = Describe("A Subscription to release 0.2.0, with players", Ordered, Label("tickets"), func() {
	var (
		old, current version
		network      runningNetwork
		bots         []*framework.TransferBot
	)
	accepts := func(ctx context.Context, signer framework.Signer, name string) (bool, error) {
		account := offlineAccount(name)
		sealed, err := cluster.SignTicket(ctx, signer, ticket.Ticket{Profile: account.Profile, Server: worldServer})
		if err != nil {
			return false, err
		}
		server, err := network.players.JoinWithTicket(ctx, account, sealed)
		return server == worldServer, err
	}

	BeforeAll(func(ctx SpecContext) {
		startCluster(ctx)
		old, current = publish(ctx, inBin("released", "0.2.0"), nil), publishWorkingTree(ctx)
		install(ctx, olmtest.Catalog{Stable: entries(old)})
		waitUntilInstalled(ctx, old)
		network.start(ctx)

		By("connecting players that follow transfers")
		network.players.Leave()
		kubectl(ctx, "patch", "proxygroup", edge, inNetwork, "--type=merge", "--patch", `{"spec":{"update":{"transfer":"Enabled"}}}`)
		network.join(ctx, survival, "Scout")
		network.players.Leave()
		for _, name := range []string{"Tara", "Theo", "Tina"} {
			// The bots outlive this node's context.
			bot, err := network.players.ConnectTransferBot(context.WithoutCancel(ctx), offlineAccount(name))
			Expect(err).NotTo(HaveOccurred())
			bots = append(bots, bot)
		}
		Expect(network.players.WaitUntilOn(ctx, timeout, network.players.Names(), []string{worldServer})).To(Succeed())
		network.join(ctx, hub, "Scout")
		network.players.Leave("Scout")
		network.remember(ctx)
	})

	It("replaces no pod, and names the proxy that lacks the ticket key", func(ctx SpecContext) {
		upgradeSubscription(ctx, old, current)
		network.expectUnchanged(ctx)
		Eventually(ctx, ticketCondition).Should(SatisfyAll(HavePrefix("False"), ContainSubstring(edge+"-proxy-")))
		Expect(accepts(ctx, framework.ForwardingSecret, "Early")).To(BeTrue())
	})

	It("transfers all players in the first proxy rollout", func(ctx SpecContext) {
		restartProxy(ctx)
		for _, bot := range bots {
			Eventually(ctx, bot.TransferDurations).ShouldNot(BeEmpty())
			Expect(bot.Server()).To(Equal(worldServer))
		}
		Expect(network.players.Disconnected()).To(Succeed())
	})

	It("then refuses a ticket that is signed with the forwarding secret", func(ctx SpecContext) {
		Eventually(ctx, ticketCondition).Should(HavePrefix("True"))
		// The proxy gets its settings a moment after the condition has changed.
		Eventually(ctx, accepts).WithArguments(framework.ForwardingSecret, "Late").Should(BeFalse())
		Expect(accepts(ctx, framework.TicketKey, "Keyed")).To(BeTrue())
		Expect(network.players.Disconnected()).To(Succeed())
	})

	itOpensTheWorld(&network, &current)
	itAddsBackupsAndBans(&network)
})

func offlineAccount(name string) mctest.Account {
	return mctest.Account{Profile: protocol.Profile{Name: name, ID: protocol.OfflineUUID(name)}}
}

// ticketCondition returns the status and the message of the Network's condition TicketKeyEnforced.
func ticketCondition(ctx context.Context) (string, error) {
	out, err := cluster.Kubectl(ctx, "", "get", "networks.spawnery.cloud", "production", inNetwork,
		`--output=jsonpath={.status.conditions[?(@.type=="TicketKeyEnforced")]['status','message']}`)
	return strings.TrimSpace(out), err
}
