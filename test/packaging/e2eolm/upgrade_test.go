// SPDX-License-Identifier: Apache-2.0

//go:build e2eolm

package e2eolm

import (
	"context"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/test/e2e/framework"
)

// upgrade is the state of one run of the spec. Its BeforeAll fills it in.
type upgrade struct {
	// from is the number of the old version.
	from         string
	old, current version
	network      runningNetwork
	// The old version took these snapshots.
	snapshot       worldSnapshot
	directSnapshot string
}

// installer is a way to install and upgrade the operator.
type installer struct {
	name   string
	labels Labels
	// install starts a cluster, publishes both versions, and installs the old one.
	install func(context.Context, *upgrade)
	// upgrade returns when the new manager is the leader.
	upgrade func(context.Context, *upgrade)
	// lastSpecs adds the installer's own specs, which may remove the operator.
	lastSpecs func(*upgrade)
}

var _ = Describe("An upgrade with players", func() {
	for _, by := range []installer{subscription, operatorSDK, clusterExtension} {
		describeUpgrade(previousRelease(), by)
	}
})

// describeUpgrade is the upgrade spec.
func describeUpgrade(from string, by installer) {
	Describe("from "+from+" by "+by.name, Ordered, by.labels, func() {
		u := &upgrade{from: from}

		BeforeAll(func(ctx SpecContext) {
			buildRelease(ctx, "hack/e2e-olm-origin.sh", from)
			by.install(ctx, u)
			u.network.start(ctx)
			u.oldPlugin().putAndGet(ctx, worldServer, inSnapshot)
			u.storeData(ctx)
			u.network.remember(ctx)
		})

		It("replaces the manager", func(ctx SpecContext) { by.upgrade(ctx, u) })

		// All old pods still run.
		itKeepsBansAndBackups(u)
		itServesPluginsOnOldPods(u)
		itKeepsTheNetwork(u)
		// The old proxy and its players remain.
		itServesTheOldPluginOnNewPods(u)
		itKeepsTheDirectWorld(u)
		itKeepsTheIsland(u)
		// These let all players leave, and replace the proxy.
		itRestoresAndBans(u)
		itServesTheOldPluginAfterARestore(u)
		by.lastSpecs(u)
	})
}

// storeData makes the installed version store each kind of data, in a network that has started.
func (u *upgrade) storeData(ctx context.Context) {
	GinkgoHelper()
	backUpAndBan(ctx, u)
	addIsland(ctx, u)
	addDirectWorld(ctx, u)
}

// publish pushes the images of the old version and of the working tree.
func (u *upgrade) publish(ctx context.Context) {
	GinkgoHelper()
	u.old, u.current = publish(ctx, inBin("released", u.from), nil), publish(ctx, inBin("e2e-olm", "working-tree"), nil)
}

// itKeepsTheNetwork begins with the old pods. Afterwards, the world and one lobby have the new agent.
func itKeepsTheNetwork(u *upgrade) {
	network, current := &u.network, &u.current
	It("keeps players connected and containers running, and changes no object or world file", func(ctx SpecContext) {
		network.expectUnchanged(ctx)
	})

	It("counts a new player through the old agents and the old proxy", func(ctx SpecContext) {
		network.joinWorld(ctx, "Xaver")
		network.join(ctx, hub, "Emil")
		network.waitUntilCounted(ctx)
	})

	It("moves players from an old server through the old proxy, and replaces the server with a new one", func(ctx SpecContext) {
		players := network.players
		server := players.FullestServer(hub)
		names := players.On(server)
		kubectl(ctx, "delete", "server", server, inNetwork, timeoutArg)
		Expect(players.WaitUntilMovedFrom(ctx, timeout, names, server)).To(Succeed())

		ready, err := cluster.WaitForSize(ctx, hub, lobbies, timeout)
		Expect(err).NotTo(HaveOccurred())
		Expect(agentImage(ctx, ready[len(ready)-1])).To(Equal(current.operatorImage))
	})

	It("opens the old world with the new agent", func(ctx SpecContext) {
		restartWorld(ctx)
		Expect(agentImage(ctx, worldServer)).To(Equal(current.operatorImage))
		network.joinWorld(ctx, "Yara")
		Expect(network.players.Disconnected()).To(Succeed())
	})
}

// agentImage returns the image of a server's first init container, which prepares its data.
func agentImage(ctx context.Context, server string) string {
	GinkgoHelper()
	var pod corev1.Pod
	Expect(cluster.Get(ctx, client.ObjectKey{Namespace: framework.Namespace, Name: server}, &pod)).To(Succeed())
	return pod.Spec.InitContainers[0].Image
}
