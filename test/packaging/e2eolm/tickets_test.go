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
)

func enableTransfers(ctx context.Context, _ *upgrade) {
	GinkgoHelper()
	kubectl(ctx, "patch", "proxygroup", edge, inNetwork, "--type=merge", "--patch", `{"spec":{"update":{"transfer":"Enabled"}}}`)
}

// itReplacesTheTicketKey needs the old proxy, which signs tickets with the forwarding secret. New players
// join the hub, and the tickets name the world. A player's server therefore shows whether the ticket was accepted.
func itReplacesTheTicketKey(u *upgrade) {
	network := &u.network
	var bots []*framework.TransferBot
	accepts := func(ctx context.Context, signer framework.Signer, name string) (bool, error) {
		account := offlineAccount(name)
		sealed, err := cluster.SignTicket(ctx, signer, ticket.Ticket{Profile: account.Profile, Server: worldServer})
		if err != nil {
			return false, err
		}
		server, err := network.players.JoinWithTicket(ctx, account, sealed)
		return server == worldServer, err
	}

	It("names the proxy that lacks the ticket key", func(ctx SpecContext) {
		By("connecting players that follow transfers")
		network.players.Leave()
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
		// A later backup must know how many of these players have joined the world.
		network.joinWorld(ctx, "Ulla")
	})
}

func offlineAccount(name string) mctest.Account {
	return mctest.Account{Profile: protocol.Profile{Name: name, ID: protocol.OfflineUUID(name)}}
}

// ticketCondition returns the status and the message of the Network's condition TicketKeyEnforced.
func ticketCondition(ctx context.Context) (string, error) {
	out, err := cluster.Kubectl(ctx, "", "get", "networks.spawnery.cloud", "production", inNetwork,
		`--output=jsonpath={.status.conditions[?(@.type=="TicketKeyEnforced")]['status','message']}`)
	return strings.TrimSpace(out), err
}
