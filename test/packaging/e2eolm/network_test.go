// SPDX-License-Identifier: Apache-2.0

//go:build e2eolm

package e2eolm

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
	"github.com/spawnery/spawnery-operator/test/e2e/framework"
)

// The network in testdata/network.yaml.
const (
	edge        = "edge"
	hub         = "hub"
	survival    = "survival"
	worldServer = survival + "-0"
	// lobbies is the hub group's minReplicas plus its boost.
	lobbies = 2
)

// threeResyncs is long enough for the manager to reconcile every group three times.
const threeResyncs = 15 * time.Second

// runningNetwork is a network with players, and its state before an upgrade.
type runningNetwork struct {
	players *framework.Players
	// direct holds the players who pass no proxy.
	direct framework.Players
	// objects holds what the cluster stores, by kind and name.
	objects map[string]storedObject
	// restarts holds the restart count of each container, by pod and container.
	restarts map[string]int32
	// files holds the content of each file on the volumes, by path.
	files map[string]string
	// joins is how many players have joined the world.
	joins int
}

// start creates the network with the installed version, saves its world once, and connects
// players to the world and to the lobbies. Call it in BeforeAll.
func (n *runningNetwork) start(ctx context.Context) {
	GinkgoHelper()
	By("creating a network")
	kubectl(ctx, "apply", "-f", "testdata/network.yaml")
	Expect(cluster.WaitForSize(ctx, hub, lobbies, timeout)).To(HaveLen(lobbies))
	Expect(cluster.WaitForSize(ctx, survival, 1, timeout)).To(HaveLen(1))
	address, err := cluster.WaitForAddress(ctx, edge, timeout)
	Expect(err).NotTo(HaveOccurred())
	n.players = &framework.Players{Address: address}
	DeferCleanup(func() { n.players.Leave() })

	By("connecting players")
	// The double writes its world when it stops.
	n.joinWorld(ctx, "Builder")
	n.players.Leave()
	restartWorld(ctx)
	// A lobby's bot can reach the world before the routing change reaches the proxy. Wilma joins
	// last, so that n.joins includes such a join.
	n.join(ctx, hub, "Anna", "Bert", "Carl", "Dora")
	n.joinWorld(ctx, "Wilma")
	kubectl(ctx, framework.FallbackGroupsArgs(edge, hub)...)
	n.remember(ctx)
}

// remember records the state that expectUnchanged compares with.
func (n *runningNetwork) remember(ctx context.Context) {
	GinkgoHelper()
	n.waitUntilCounted(ctx)
	var err error
	n.objects, err = storedObjects(ctx)
	Expect(err).NotTo(HaveOccurred())
	n.restarts, err = containerRestarts(ctx)
	Expect(err).NotTo(HaveOccurred())
	n.files = worldFiles()
	Expect(n.files).To(HaveKey(HaveSuffix("level.dat")))
}

// join routes new players to a group, and connects bots.
func (n *runningNetwork) join(ctx context.Context, group string, names ...string) {
	GinkgoHelper()
	kubectl(ctx, framework.FallbackGroupsArgs(edge, group)...)
	for _, name := range names {
		Expect(n.players.JoinGroup(ctx, timeout, name, group)).NotTo(BeEmpty())
	}
}

// joinWorld connects a bot to the world, and checks that the world remembers all earlier joins.
func (n *runningNetwork) joinWorld(ctx context.Context, name string) {
	GinkgoHelper()
	n.join(ctx, survival, name)
	counts := func() []int { return framework.JoinCounts(n.players.Bot(name), worldServer) }
	Eventually(ctx, counts).ShouldNot(BeEmpty())
	joins := counts()[0]
	Expect(joins).To(BeNumerically(">", n.joins), "the world's count of joins")
	n.joins = joins
}

// restartWorld deletes the world's Server, and waits until its replacement is Ready.
func restartWorld(ctx context.Context) {
	GinkgoHelper()
	replaceWorldPod(ctx, func() { kubectl(ctx, "delete", "server", worldServer, inNetwork, "--wait=false") })
}

// replaceWorldPod makes a change, and waits until the world is Ready in a new pod.
func replaceWorldPod(ctx context.Context, change func()) {
	GinkgoHelper()
	server, err := cluster.Server(ctx, worldServer)
	Expect(err).NotTo(HaveOccurred())
	change()
	Expect(cluster.WaitForNewPod(ctx, worldServer, server.Status.PodUID, timeout)).To(Succeed())
}

// restartProxy starts a rollout of the ProxyGroup, and waits until its old pod is gone.
func restartProxy(ctx context.Context) {
	GinkgoHelper()
	proxies, err := cluster.Pods(ctx, naming.RoleProxy)
	Expect(err).NotTo(HaveOccurred())
	kubectl(ctx, "annotate", "--overwrite", "proxygroup", edge, inNetwork, v1alpha1.AnnotationRestartedAt+"="+time.Now().Format(time.RFC3339))
	kubectl(ctx, "wait", "--for=delete", "pod/"+proxies[0].Name, inNetwork, timeoutArg)
}

// replaceProxy lets all players leave, replaces the proxy, and connects one player through the new one.
func (n *runningNetwork) replaceProxy(ctx context.Context) {
	GinkgoHelper()
	n.players.Leave()
	restartProxy(ctx)
	n.join(ctx, hub, "Nora")
}

// waitUntilCounted waits until the manager reports all players, from the agents and from the proxy.
func (n *runningNetwork) waitUntilCounted(ctx context.Context) {
	GinkgoHelper()
	want := len(n.players.Names())
	Eventually(ctx, func(g Gomega) {
		g.Expect(cluster.PlayerCount(ctx)).To(Equal(want+len(n.direct.Names())), "players on the servers")
		g.Expect(cluster.ProxyGroup(ctx, edge)).To(HaveField("Status.ConnectedPlayers", HaveValue(BeEquivalentTo(want))))
	}).Should(Succeed())
}

// expectUnchanged checks for a while that the objects, the containers and the players are as before,
// and then compares the world's files.
func (n *runningNetwork) expectUnchanged(ctx context.Context) {
	GinkgoHelper()
	Consistently(ctx, func(g Gomega) {
		g.Expect(n.players.Disconnected()).To(Succeed())
		g.Expect(n.direct.Disconnected()).To(Succeed())
		g.Expect(containerRestarts(ctx)).To(Equal(n.restarts))
		objects, err := storedObjects(ctx)
		g.Expect(err).NotTo(HaveOccurred())
		g.Expect(differences(n.objects, objects)).To(BeEmpty())
	}).WithTimeout(threeResyncs).WithPolling(time.Second).Should(Succeed())
	Expect(worldFiles()).To(Equal(n.files))
}

func containerRestarts(ctx context.Context) (map[string]int32, error) {
	restarts := map[string]int32{}
	for _, role := range []naming.Role{naming.RoleServer, naming.RoleProxy} {
		pods, err := cluster.Pods(ctx, role)
		if err != nil {
			return nil, err
		}
		for _, pod := range pods {
			for _, statuses := range [][]corev1.ContainerStatus{pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses} {
				for _, status := range statuses {
					restarts[fmt.Sprintf("%s %s %s", pod.Name, pod.UID, status.Name)] = status.RestartCount
				}
			}
		}
	}
	return restarts, nil
}

// worldFiles reads the node's volumes, which hold the world and its backups. It skips the region,
// which changes while players are online.
func worldFiles() map[string]string {
	GinkgoHelper()
	files := map[string]string{}
	Expect(filepath.WalkDir(inCluster("node1", "volumes"), func(path string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() || strings.HasSuffix(path, mctest.RegionFile) {
			return err
		}
		content, err := os.ReadFile(path)
		files[path] = string(content)
		return err
	})).To(Succeed())
	return files
}
