// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"context"
	"crypto/rand"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/google/uuid"
	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/players/permissions"
	"github.com/spawnery/spawnery-operator/internal/proxy/login/ticket"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
	"github.com/spawnery/spawnery-operator/test/e2e/framework"
)

// onlineNamespace is the namespace of testdata/online.yaml.
const onlineNamespace = "online"

var _ = Describe("A proxy rollout with transfers", Label("proxy", "network"), orderTransfers, func() {
	// The players connect through the Service, so kube-proxy chooses their proxies.
	It("moves 300 players in online mode without a second authentication", func(ctx SpecContext) {
		const playerCount = 300
		// A short stall of the machine delays the few transfers that are under way, so the target
		// applies to 95 % of them. The limit for all is the time for which the manager keeps a server
		// for a transferring player.
		const target, limit = 5 * time.Second, 15 * time.Second
		sessionServer := startFakeSessionServer(ctx)
		players, _ := createSecondNetwork(ctx, onlineNamespace, 3)

		By("connecting the players")
		bots := map[string]*framework.TransferBot{}
		var account mctest.Account
		for _, name := range botNames(playerCount) {
			profile := protocol.Profile{Name: name, ID: uuid.New(), Properties: []protocol.Property{
				{Name: "textures", Value: strings.Repeat("v", 900), Signature: strings.Repeat("s", 684)},
			}}
			account = mctest.Account{Profile: profile, Token: sessionServer.Register(profile), SessionServer: sessionServer.URL()}
			bot, err := players.ConnectTransferBot(ctx, account)
			Expect(err).NotTo(HaveOccurred())
			bots[name] = bot
		}
		Expect(players.WaitForCount(ctx, timeout, playerCount)).To(Succeed())
		serverBefore := map[string]string{}
		for name, bot := range bots {
			serverBefore[name] = bot.Server()
		}
		sessionServer.SetRateLimit(60)

		By("replacing the ticket key, and all proxies at once afterwards")
		kubectl(ctx, "patch", "secret", framework.TicketKey.Secret, "-n", onlineNamespace, "--type=merge",
			"-p", fmt.Sprintf(`{"stringData":{%q:%q}}`, framework.TicketKey.Key, rand.Text()))
		restartProxies(ctx, onlineNamespace)
		Expect(players.WaitForCount(ctx, timeout, playerCount)).To(Succeed())

		var durations []time.Duration
		for name, bot := range bots {
			Expect(bot.TransferDurations()).NotTo(BeEmpty(), "%s was not transferred", name)
			Expect(bot.Server()).To(Equal(serverBefore[name]), "server of %s", name)
			durations = append(durations, bot.TransferDurations()...)
		}
		slices.Sort(durations)
		slowest := durations[len(durations)-1]
		GinkgoWriter.Printf("%d players, %d transfers, no player lost; from transfer to play: %s median, %s at most\n",
			playerCount, len(durations), durations[len(durations)/2], slowest)
		Expect(durations[len(durations)*95/100]).To(BeNumerically("<=", target), "the 95th percentile")
		Expect(slowest).To(BeNumerically("<=", limit), "the slowest transfer")
		Expect(sessionServer.HasJoinedRequests()).To(Equal(playerCount), "requests to the session server")

		By("presenting tickets that no proxy has signed")
		players.Leave(account.Profile.Name)
		for signer, requests := range map[framework.Signer]int{framework.TicketKey: 0, framework.ForwardingSecret: 1} {
			before := sessionServer.HasJoinedRequests()
			sealed, err := cluster.InNamespace(onlineNamespace).SignTicket(ctx, signer, ticket.Ticket{Profile: account.Profile, Authentication: permissions.Authenticated})
			Expect(err).NotTo(HaveOccurred())
			Expect(players.JoinWithTicket(ctx, account, sealed)).NotTo(BeEmpty())
			Expect(sessionServer.HasJoinedRequests()-before).To(Equal(requests), "authentications for a ticket signed with %s", signer.Secret)
		}
	})

	// A retiring server is deleted when it is empty, and it looks empty while its only player
	// reconnects to another proxy.
	It("keeps a retiring server for its transferring player", func(ctx SpecContext) {
		players := startScenario(ctx)
		joinNora(ctx, players)
		lobby := players.ServerOf("Nora")
		waitForPlayerCount(ctx, lobby, 1)

		By("retiring all lobbies")
		pinHubToZero(ctx, time.Now().Add(time.Hour))
		waitForServers(ctx, hub, "no Ready lobby", func(ready []string, _ []v1alpha1.Server) bool { return len(ready) == 0 })

		By("replacing the proxy")
		DeferCleanup(patchProxyGroup, edge, `{"spec":{"update":null}}`)
		patchProxyGroup(ctx, edge, fmt.Sprintf(
			`{"spec":{"drain":{"timeoutSeconds":300},"update":{"transfer":"Enabled","transferAddress":%q,"withdrawSeconds":10}}}`,
			serviceAddress(ctx, framework.Namespace)))
		restartProxies(ctx, framework.Namespace)
		Expect(players.WaitUntilOn(ctx, timeout, []string{"Nora"}, []string{lobby})).To(Succeed())
	})
})

// listenAsSessionServer starts a fake of Mojang's session server on this machine.
func listenAsSessionServer(ctx context.Context) *mctest.SessionServer {
	GinkgoHelper()
	// Dialing UDP sends nothing. It only selects the local address that the nodes can reach.
	probe, err := net.Dial("udp", net.JoinHostPort(proxyPods(ctx)[0].Status.HostIP, "1"))
	Expect(err).NotTo(HaveOccurred())
	defer probe.Close()
	host, _, err := net.SplitHostPort(probe.LocalAddr().String())
	Expect(err).NotTo(HaveOccurred())
	server, err := mctest.StartSessionServerAt(ctx, net.JoinHostPort(host, "0"))
	Expect(err).NotTo(HaveOccurred())
	return server
}

// startFakeSessionServer also passes the URL to the manager. Proxies that are created before the spec
// ends use it.
func startFakeSessionServer(ctx context.Context) *mctest.SessionServer {
	GinkgoHelper()
	server := listenAsSessionServer(ctx)
	const firstArg = `"path":"/spec/template/spec/containers/0/args/0"`
	patchManager(ctx, `[{"op":"add",`+firstArg+`,"value":"--session-server=`+server.URL()+`"}]`)
	DeferCleanup(patchManager, `[{"op":"remove",`+firstArg+`}]`)
	return server
}

// patchManager applies a JSON patch to the manager's Deployment and waits for the new leader.
func patchManager(ctx context.Context, patch string) {
	GinkgoHelper()
	old := waitForLeader(ctx, "")
	kubectl(ctx, "patch", managerDeployment, inSystem, "--type=json", "-p", patch)
	waitForLeader(ctx, old)
}

// createSecondNetwork creates the network in testdata that is named after its namespace, and deletes
// it when the spec ends. It returns an empty set of players that connect through the network's
// Service, and the names of the lobbies.
func createSecondNetwork(ctx context.Context, namespace string, lobbies int) (*framework.Players, []string) {
	GinkgoHelper()
	kubectl(ctx, "apply", "-f", "testdata/"+namespace+".yaml")
	DeferCleanup(deleteNetwork, namespace)
	DeferCleanup(expectNoProtocolViolations, namespace)
	DeferCleanup(dumpStateAfterFailure, namespace)
	network := cluster.InNamespace(namespace)
	names, err := network.WaitForSize(ctx, hub, lobbies, timeout)
	Expect(err).NotTo(HaveOccurred())
	Expect(errorOf(network.WaitForAddress(ctx, edge, timeout))).To(Succeed())
	address := serviceAddress(ctx, namespace)
	Eventually(ctx, func() error {
		conn, err := net.DialTimeout("tcp", address, time.Second)
		if err == nil {
			conn.Close()
		}
		return err
	}).Should(Succeed(), "the Service must lead to a proxy")
	return newPlayers(address), names
}

func dumpStateAfterFailure(ctx context.Context, namespace string) {
	if CurrentSpecReport().Failed() {
		dumpState(ctx, namespace)
	}
}

// deleteNetwork deletes a network's proxies and then its namespace. If the namespace were deleted
// first, Kubernetes would wait for half of a proxy's grace period (see docs/concepts/draining.md).
func deleteNetwork(ctx context.Context, namespace string) {
	GinkgoHelper()
	for _, args := range [][]string{
		{"delete", "proxygroups", "--all", "-n", namespace, timeoutArg},
		{"wait", "--for=delete", "pod", "-l", naming.LabelRole + "=" + string(naming.RoleProxy), "-n", namespace, timeoutArg},
		{"delete", "namespace", namespace, timeoutArg},
	} {
		Expect(errorOf(cluster.Kubectl(ctx, "", args...))).To(Succeed(), func() string {
			remaining, _ := cluster.Kubectl(ctx, "", "get", "minecraft,pods", "-n", namespace)
			return "remaining objects:\n" + remaining
		})
	}
}

// serviceAddress returns the cluster IP and port of the edge group's Service.
func serviceAddress(ctx context.Context, namespace string) string {
	GinkgoHelper()
	var service corev1.Service
	Expect(cluster.Get(ctx, client.ObjectKey{Namespace: namespace, Name: naming.ProxyServiceName(edge)}, &service)).To(Succeed())
	return net.JoinHostPort(service.Spec.ClusterIP, strconv.Itoa(int(podspec.ProxyPort)))
}

// restartProxies starts a rollout of the edge group and waits until all old proxies are deleted.
func restartProxies(ctx context.Context, namespace string) {
	GinkgoHelper()
	old, err := cluster.InNamespace(namespace).Pods(ctx, naming.RoleProxy)
	Expect(err).NotTo(HaveOccurred())
	kubectl(ctx, "annotate", "proxygroup", edge, "-n", namespace, "--overwrite",
		v1alpha1.AnnotationRestartedAt+"="+time.Now().Format(time.RFC3339))
	for _, pod := range old {
		kubectl(ctx, "wait", "--for=delete", "pod/"+pod.Name, "-n", namespace, fmt.Sprint("--timeout=", 2*timeout))
	}
}
