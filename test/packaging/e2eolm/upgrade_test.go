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

// The first versions that have each feature.
const (
	firstWithBackups = "0.2.1"
	firstWithIslands = "0.3.0"
	firstForOLMv1    = "0.3.0"
	firstWithDirect  = "0.4.0"
	firstWithFiles   = "0.5.0"
)

// upgrade is the state of one run of the spec. Its BeforeAll fills it in.
type upgrade struct {
	from         origin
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

// preparations make the old version store data, in this order.
var preparations = []struct {
	appliesTo func(origin) bool
	run       func(context.Context, *upgrade)
}{
	{only("0.2.0"), enableTransfers},
	{only("0.3.0"), expectNamedPort},
	{since(firstWithFiles), putFile},
	{since(firstWithBackups), backUpAndBan},
	{since(firstWithIslands), addIsland},
	{since(firstWithDirect), addDirectWorld},
}

// checks add the specs that follow the upgrade, in this order.
var checks = []struct {
	appliesTo func(origin) bool
	add       func(*upgrade)
}{
	// All old pods still run.
	{only("0.3.0"), itNumbersThePort},
	{since(firstWithBackups), itKeepsBansAndBackups},
	{since(firstWithFiles), itServesPluginsOnOldPods},
	{since("0.1.0"), itKeepsTheNetwork},
	// The old proxy and its players remain.
	{since(firstWithFiles), itServesTheOldPluginOnNewPods},
	{since(firstWithDirect), itKeepsTheDirectWorld},
	{since(firstWithIslands), itKeepsTheIsland},
	// These let all players leave, and replace the proxy.
	{only("0.2.0"), itReplacesTheTicketKey},
	{before(firstWithBackups), itAddsBackupsAndBans},
	{since(firstWithBackups), itRestoresAndBans},
	{since(firstWithFiles), itServesTheOldPluginAfterARestore},
}

// A release requires the runs without the label "other". See hack/nightly.txt.
var _ = Describe("An upgrade with players", func() {
	origins := listOrigins()
	first, newest := origins[0], origins[len(origins)-1]
	previous := lastOfEarlierMinor(origins, newest)

	describeUpgrade(first, skippingSubscription, "release")
	describeUpgrade(first, operatorSDK, "sdk")
	for _, from := range origins[1:] {
		by, v0Label, v1Label := subscription, "other", "other"
		switch from {
		case commit615ca04:
			by = manualSubscription
		case previous:
			v0Label = "previous"
		case newest:
			v0Label, v1Label = "newest", "newest"
		}
		describeUpgrade(from, by, append([]string{v0Label}, v0Aliases[from.name]...)...)
		if since(firstForOLMv1)(from) {
			describeUpgrade(from, clusterExtension, append([]string{v1Label}, v1Aliases[from.name]...)...)
		}
	}
})

// These are released values of RUN. A new version needs no entry, because its number selects it.
var (
	v0Aliases = map[string]Labels{
		"615ca04": {"commit"}, "0.2.0": {"tickets"}, "12d35fd": {"stored"}, "0.3.0": {"private"}, "0.4.0": {"direct"}, "0.5.0": {"plugin"},
	}
	v1Aliases = map[string]Labels{"0.5.0": {"v1plugin"}}
)

// describeUpgrade is the upgrade spec. It runs every step that applies to the old version.
func describeUpgrade(from origin, by installer, labels ...string) {
	Describe("from "+from.name+" by "+by.name, Ordered, Label(from.name), by.labels, Label(labels...), func() {
		u := &upgrade{from: from}

		BeforeAll(func(ctx SpecContext) {
			from.build(ctx)
			by.install(ctx, u)
			u.network.start(ctx)
			for _, step := range preparations {
				if step.appliesTo(from) {
					step.run(ctx, u)
				}
			}
			u.network.remember(ctx)
		})

		It("replaces the manager", func(ctx SpecContext) { by.upgrade(ctx, u) })

		for _, step := range checks {
			if step.appliesTo(from) {
				step.add(u)
			}
		}
		by.lastSpecs(u)
	})
}

// publish pushes the images of the old version and of the working tree.
func (u *upgrade) publish(ctx context.Context) {
	GinkgoHelper()
	u.old, u.current = u.from.publish(ctx), publish(ctx, inBin("e2e-olm", "working-tree"), nil)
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
