// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"context"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
	"github.com/spawnery/spawnery-operator/test/e2e/framework"
)

const (
	// islands is the namespace and the group of testdata/islands.yaml.
	islands = "islands"
	// towerPrefix starts the line that Island of examples/minestom sends to a joining player, and after /build.
	towerPrefix = "The height of your tower is "
)

var _ = Describe("An island on Minestom", Label("sleep"), orderSleep, func() {
	It("is found again by its player after it has slept, and refuses a stranger", Label(smokeLabel), func(ctx SpecContext) {
		const world = islands + "-0"
		title := protocol.OfflineUUID("Ada").String()
		players, lobbies := createSecondNetwork(ctx, islands, 1)
		players.Version = framework.MinestomVersion
		network := cluster.InNamespace(islands)
		joinBots(ctx, players, "Ada", "Eve")
		expectStrangerRefused := func() {
			GinkgoHelper()
			for _, target := range []string{islands + "/" + title, world} {
				Expect(replyTo(ctx, players.Bot("Eve"), "server "+target, target)).To(Equal(" is private, and you are not a member."))
			}
			Expect(spawnery(ctx, "send", "Eve", islands+"/"+title, "-n", islands)).Error().To(MatchError(ContainSubstring("is private")))
			Expect(spawnery(ctx, "send", "Eve", "Ada", islands+"/"+title, "-n", islands)).Error().To(MatchError(ContainSubstring("Eve: " + world + " is private")))
		}

		By("asking for an island, and building on it")
		Expect(replyTo(ctx, players.Bot("Ada"), "island", towerPrefix)).To(Equal("0."))
		Expect(replyTo(ctx, players.Bot("Ada"), "build", towerPrefix)).To(Equal("1."))
		Expect(players.ServerOf("Ada")).To(Equal(world))
		time.Sleep(shortestStay)
		expectStrangerRefused()

		By("leaving, until the island sleeps")
		players.Leave("Ada")
		Eventually(ctx, network.Group).WithArguments(islands).Should(HaveField("Status.Worlds", ContainElement(SatisfyAll(
			HaveField("Title", title), HaveField("State", v1alpha1.WorldAsleep),
		))))
		joinBots(ctx, players, "Ada")
		Eventually(ctx, network.ProxyGroup).WithArguments(edge).Should(HaveField("Status.ConnectedPlayers", pointTo(2)))
		expectStrangerRefused()
		Expect(network.Servers(ctx, islands)).To(BeEmpty())

		By("asking again")
		Expect(replyTo(ctx, players.Bot("Ada"), "island", towerPrefix)).To(Equal("1."))
		Expect(kubectl(ctx, "get", "worldassignments,pvc", "-n", islands, "-o", "jsonpath={.items[*].metadata.name}")).To(Equal(world + " " + world + "-data"))
		Expect(players.ServerOf("Eve")).To(Equal(lobbies[0]))
		players.Leave()
	})
})

// replyTo runs a command, and returns the rest of the first new chat line that has a prefix.
func replyTo(ctx context.Context, bot *mctest.Bot, command, prefix string) (string, error) {
	bot.ClearLines()
	if err := bot.Command(command); err != nil {
		return "", err
	}
	return waitForLine(ctx, bot, prefix)
}
