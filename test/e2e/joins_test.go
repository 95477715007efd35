// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	apimeta "k8s.io/apimachinery/pkg/api/meta"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/test/e2e/framework"
)

var _ = Describe("A joining player", Label("proxy", "network"), orderJoins, func() {
	var players *framework.Players

	BeforeEach(func(ctx SpecContext) {
		players = startScenario(ctx)
	})

	It("lands in a lobby and is counted", Label(smokeLabel), func(ctx SpecContext) {
		joinNora(ctx, players)
		lobby := players.ServerOf("Nora")
		Expect(lobby).To(beLobby())
		waitForPlayerCount(ctx, lobby, 1)
		conditions := getServer(ctx, lobby).Status.Conditions
		Expect(apimeta.IsStatusConditionTrue(conditions, v1alpha1.ConditionForwardingActive)).
			To(BeTrue(), "ForwardingActive is not True in %v", conditions)
		waitForConnectedPlayers(ctx, 1)
	})

	It("reads an announcement of the kubectl plugin, and is kicked by it", Label("cli", smokeLabel), func(ctx SpecContext) {
		joinBots(ctx, players, "Ada", "Ben")
		ada, ben := players.Bot("Ada"), players.Bot("Ben")
		Expect(spawnery(ctx, "announce", "<red>We start at eight.")).To(Equal("The announcement reached 2 players.\n"))
		Expect(waitForLine(ctx, ada, "[Announcement] ")).To(Equal("<red>We start at eight."))

		Expect(spawnery(ctx, "kick", "ben", "--reason", "Stop spamming.")).To(Equal("Kicked 1 player: Ben.\n"))
		Eventually(ctx, ben.Done()).Should(BeClosed())
		Expect(disconnectReason(ben)).To(ContainSubstring("Stop spamming."))
		players.Leave("Ben")
		waitForConnectedPlayers(ctx, 1)
	})

	It("reaches a third-party server and is counted", Label(smokeLabel), func(ctx SpecContext) {
		server := joinGroup(ctx, players, "Olga", npm)
		waitForPlayerCount(ctx, server, 1)
		players.Leave("Olga")
		waitForPlayerCount(ctx, server, 0)
	})

	It("sees /cloud list only with a permission", func(ctx SpecContext) {
		nora := joinNora(ctx, players)
		joinBots(ctx, players, "Guest")
		servers, err := cluster.Servers(ctx, "")
		Expect(err).NotTo(HaveOccurred())
		ready := framework.ReadyNames(servers)

		By("running the command with the permission")
		for _, server := range ready {
			Expect(errorOf(nora.RunCommand(ctx, "cloud list", timeout, func(line string) bool { return strings.Contains(line, server) }))).To(Succeed(), "/cloud list does not show %s", server)
		}

		By("running the command without the permission")
		guest := players.Bot("Guest")
		guest.ClearLines()
		Expect(guest.Command("cloud list")).To(Succeed())
		// The proxy forwards the command to the lobby, which replies that the command is unknown.
		Eventually(ctx, guest.Lines).Should(ContainElement(HavePrefix("Unknown or incomplete command")))
		for _, server := range ready {
			Expect(guest.Lines()).NotTo(ContainElement(ContainSubstring(server)))
		}
	})
})
