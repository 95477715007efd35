// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/test/e2e/framework"
)

// queueNamespace is the namespace of testdata/queue.yaml.
const queueNamespace = "queue"

var _ = Describe("A queue", Label("proxy", "slow"), func() {
	It("serves 200 players in order across two proxies and a restart of the manager", func(ctx SpecContext) {
		const seats = 10
		players, proxies, survival := createQueueNetwork(ctx)
		seated := botNames(seats)
		for _, name := range seated {
			Expect(players.ConnectBots(ctx, name)).To(Succeed())
			Expect(players.WaitUntilOn(ctx, timeout, []string{name}, []string{survival})).To(Succeed())
		}

		By("queueing 200 players, three of them with priority")
		var vips, others []string
		for i := range 200 {
			name, line := fmt.Sprint("waits", i), &others
			if i%66 == 65 {
				name, line = fmt.Sprint("vip", len(vips)), &vips
			}
			*line = append(*line, name)
			// The pattern is uneven, so that serving the proxies in turns would fail.
			players.Address = proxies[[]int{0, 1, 1, 0, 1}[i%5]]
			Expect(players.ConnectBots(ctx, name)).To(Succeed())
			position := slices.Index(slices.Concat(vips, others), name) + 1
			Eventually(ctx, players.Bot(name).Lines).WithPolling(10 * time.Millisecond).
				Should(ContainElement(ContainSubstring("in the queue for survival, at position %d of", position)))
		}
		order := slices.Concat(vips, others)
		admit := func(next ...string) {
			GinkgoHelper()
			players.Leave(seated[:len(next)]...)
			seated = append(seated[len(next):], next...)
			Eventually(ctx, func() []string { return players.On(survival) }).WithPolling(20 * time.Millisecond).Should(HaveLen(seats))
			Expect(players.On(survival)).To(ConsistOf(seated))
		}

		By("freeing ten seats one by one")
		for _, name := range order[:seats] {
			admit(name)
		}

		By("replacing the manager")
		leader := waitForLeader(ctx, "")
		kubectl(ctx, "rollout", "restart", managerDeployment, inSystem)
		waitForLeader(ctx, leader)
		// Only the new manager can tell each proxy about the other's new player.
		late := []string{"late0", "late1"}
		for i, name := range late {
			players.Address = proxies[i]
			Expect(players.JoinBots(ctx, timeout, name)).To(Succeed())
		}
		for _, name := range late {
			waitForQueueLength(ctx, players, name, len(order)-seats+len(late))
		}

		By("freeing the other seats ten at a time")
		for wave := range slices.Chunk(order[seats:], seats) {
			admit(wave...)
		}
		Expect(players.Disconnected()).To(Succeed())
	})
})

// waitForQueueLength asks with /queue until the player's proxy knows the players of both proxies.
func waitForQueueLength(ctx context.Context, players *framework.Players, name string, length int) {
	GinkgoHelper()
	bot := players.Bot(name)
	Eventually(ctx, func() (string, error) {
		bot.ClearLines()
		if err := bot.Command("queue"); err != nil {
			return "", err
		}
		return bot.WaitLine(ctx, func(line string) bool { return strings.Contains(line, "queue") })
	}).Should(ContainSubstring(" of %d.", length))
}

// createQueueNetwork creates a second network, and deletes it when the spec ends. It returns an empty
// set of players, the addresses of the two proxies, and the server that has the queue.
func createQueueNetwork(ctx context.Context) (*framework.Players, []string, string) {
	GinkgoHelper()
	kubectl(ctx, "apply", "-f", "testdata/queue.yaml")
	DeferCleanup(deleteNetwork, queueNamespace)
	DeferCleanup(expectNoProtocolViolations, queueNamespace)
	DeferCleanup(func(ctx SpecContext) {
		if CurrentSpecReport().Failed() {
			dumpState(ctx, queueNamespace)
		}
	})
	network := cluster.InNamespace(queueNamespace)
	Expect(errorOf(network.WaitForSize(ctx, hub, 1, timeout))).To(Succeed())
	servers, err := network.WaitForSize(ctx, "survival", 1, timeout)
	Expect(err).NotTo(HaveOccurred())
	Expect(errorOf(network.WaitForAddress(ctx, edge, timeout))).To(Succeed())
	kubectl(ctx, "wait", "--for=jsonpath={.status.readyReplicas}=2", "proxygroup", edge, "-n", queueNamespace, timeoutArg)
	pods, err := network.Pods(ctx, naming.RoleProxy)
	Expect(err).NotTo(HaveOccurred())
	Expect(pods).To(HaveLen(2))
	proxies := []string{podAddress(pods[0]), podAddress(pods[1])}
	return newPlayers(proxies[0]), proxies, servers[0]
}
