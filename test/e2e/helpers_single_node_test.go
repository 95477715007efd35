// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
	"github.com/spawnery/spawnery-operator/test/e2e/framework"
)

// The node, and the games on it. The lobby is foyer.
const (
	onlyNode                               = "node1"
	exposedWorld, sleepingWorld, plainGame = "exposed", "sleeper", "plain"
)

// singleNode is a small network beside a Deployment without probe delays.
type singleNode struct {
	// sides are the columns of the result. The Deployment is last.
	sides [4]fragileServer
	// joins holds the join count that each side last showed.
	joins  [4]int
	visits atomic.Int32
}

func startSingleNode(ctx context.Context) *singleNode {
	GinkgoHelper()
	Expect(restoreNodesAtEnd(ctx)).To(ConsistOf(onlyNode), "run make e2e-single-node")
	repository, err := json.Marshal(createRepositoryClaim(ctx, "single-repository"))
	Expect(err).NotTo(HaveOccurred())
	const game = oneWorld + "\n  image: spawnery.test/double:shell"
	network := startWorldNetwork(ctx, foyer, map[string]string{
		sleepingWorld: game + sleepsAtOnce + "\n  server: {acceptEula: true}",
		exposedWorld: game + `
  server: {acceptEula: true, authentication: Game, properties: {white-list: "false"}}
  expose: {type: ClusterIP, confirmBypass: true}
  backup: {repository: ` + string(repository) + "}",
	})
	// The watch of the worlds takes each restart of a game for a fault.
	network.Stop()
	DeferCleanup(kubectl, "delete", "mcbackup", "--all", inNetwork)
	DeferCleanup(kubectl, "delete", "deployment,service,pvc", "-l", "plain", inNetwork, "--wait=false")
	apply(ctx, fmt.Sprintf(plainDeployment, plainGame, fragileGame, 0))
	waitForSize(ctx, exposedWorld, 1)
	inWorld(ctx, framework.Namespace, exposedWorld+"-0", buildWorld)
	n := &singleNode{sides: [4]fragileServer{
		{name: exposedWorld, address: gameAddress(ctx, naming.ExposedName(exposedWorld))},
		{name: sleepingWorld, address: network.address},
		{name: foyer, address: network.address},
		{name: plainGame, address: gameAddress(ctx, plainGame)},
	}}
	n.timeToJoin(ctx, nil)
	return n
}

// timeToJoin returns the seconds until a player is in each game, and checks that no world has lost a join.
// If strike is set, each side first calls it.
func (n *singleNode) timeToJoin(ctx context.Context, strike func(side string)) [4]float64 {
	var seconds [4]float64
	var running sync.WaitGroup
	for i, side := range n.sides {
		running.Go(func() {
			defer GinkgoRecover()
			if strike != nil {
				strike(side.name)
			}
			began := time.Now()
			bot := n.enter(ctx, side)
			defer bot.Leave()
			seconds[i] = time.Since(began).Seconds()
			if world := side.name + "-0"; side.name == exposedWorld || side.name == sleepingWorld {
				Eventually(ctx, framework.JoinCounts).WithArguments(bot, world).Should(ConsistOf(BeNumerically(">", n.joins[i])), "the joins that %s has saved", world)
				n.joins[i] = framework.JoinCounts(bot, world)[0]
			}
			time.Sleep(shortestStay)
		})
	}
	running.Wait()
	Expect(CurrentSpecReport().Failed()).To(BeFalse())
	return seconds
}

// enter connects until a player is in a game. An attempt lasts longer than the start of a sleeping world.
func (n *singleNode) enter(ctx context.Context, side fragileServer) *mctest.Bot {
	GinkgoHelper()
	var bot *mctest.Bot
	Eventually(ctx, func() error {
		// A dropped first packet would otherwise add TCP's back-off to the result.
		probe, err := (&net.Dialer{Timeout: time.Second}).DialContext(ctx, "tcp", side.address)
		if err != nil {
			return err
		}
		probe.Close()
		attempt, cancel := context.WithTimeout(ctx, 10*time.Second)
		defer cancel()
		if bot, err = mctest.Join(attempt, mctest.BotSettings{Address: side.address, Host: hostOf(side.name), Name: fmt.Sprint("Guest", n.visits.Add(1))}); err != nil {
			return err
		}
		if _, err = waitForLine(attempt, bot, mctest.WelcomePrefix+side.name); err != nil {
			bot.Leave()
		}
		return err
	}).WithTimeout(2*timeout).WithPolling(time.Second/2).Should(Succeed(), "joining %s", side.name)
	return bot
}

// playDuring checks that a player stays in each of our games while something happens.
func (n *singleNode) playDuring(ctx context.Context, event func()) {
	GinkgoHelper()
	bots := []*mctest.Bot{n.enter(ctx, n.sides[0]), n.enter(ctx, n.sides[1]), n.enter(ctx, n.sides[2])}
	event()
	for _, bot := range bots {
		Expect(bot.Err()).To(Succeed())
		Expect(visitedServers(bot)).To(HaveLen(1))
		bot.Leave()
	}
}

// expectHealth also saves both worlds, so that the next incident must not lose a join.
func (n *singleNode) expectHealth(ctx context.Context) {
	GinkgoHelper()
	runToEnd(ctx, "backup", exposedWorld)
	waitForWorld(ctx, sleepingWorld, 0, v1alpha1.WorldAsleep)
	for _, group := range []string{exposedWorld, sleepingWorld, foyer} {
		Expect(getGroup(ctx, group).Status).To(And(HaveField("RecentCrashes", BeEmpty()), HaveField("LastFailureAt", BeNil())), group)
	}
}

// runningContainers names each run of a container in the pods that match the arguments of kubectl.
func runningContainers(ctx context.Context, selection ...string) []string {
	return strings.Fields(kubectl(ctx, append([]string{
		"get", "pods", "--field-selector=status.phase=Running", "-o", "jsonpath={.items[*].status['containerStatuses','initContainerStatuses'][*].containerID}",
	}, selection...)...))
}
