// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"net"
	"slices"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

const (
	growingLobby = `
  type: Ephemeral
  playableSlots: 2
  scaling: {minReplicas: 1, maxReplicas: 2, spareSlots: 1, scaleDownStabilizationSeconds: 5}
  image: spawnery.test/minestom:dev
  server: {flavor: Custom}
  resources: {requests: {cpu: 100m}, limits: {memory: 512Mi}}
  env: [{name: FORWARDING_SECRET, valueFrom: {secretKeyRef: {name: production-forwarding, key: secret}}}]`

	// withRCONAndMap gives a world RCON, and a web server on a declared port.
	withRCONAndMap = `{"spec":{"server":{"properties":{"enable-rcon":"true","rcon.password":"not-a-secret"}},"ports":[{"name":"map","port":8100}],
"sidecars":[{"name":"map","image":"spawnery.test/busybox:1","command":["/bin/sh","-c","trap exit TERM; busybox httpd -f -p 8100 & wait"]}]}}`

	strangerPod = `
apiVersion: v1
kind: Pod
metadata: {name: stranger, namespace: minecraft}
spec:
  securityContext: {runAsUser: 1000, runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
  containers:
  - name: shell
    image: spawnery.test/busybox:1
    command: [/bin/sh, -c, sleep 3600]
    securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
`
	// blockGames lets the proxies reach DNS, the manager and the agents, but no game.
	blockGames = `
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: block-games, namespace: minecraft}
spec:
  podSelector: {matchLabels: {spawnery.cloud/role: proxy}}
  policyTypes: [Egress]
  egress: [{ports: [{port: 53, protocol: UDP}, {port: 9443}, {port: 9357}]}]
`
)

// These specs need the cluster of `make e2e-policies`.
var _ = Describe("Enforced NetworkPolicies", Label("policies", slowLabel, ownTargetLabel), func() {
	JustAfterEach(printRunsOnFailure)

	DescribeTable("admit players and backups, and keep other pods out", func(ctx SpecContext, mode v1alpha1.PolicyMode, group string) {
		world, lobby := group+"-0", group+"-lobby"
		DeferCleanup(setPolicyMode, v1alpha1.PolicyIngress)
		setPolicyMode(ctx, mode)
		createBackedUpGroup(ctx, persistentGroup{name: group, replicas: 1}, createRepositoryClaim(ctx, group+"-repository"))
		first := podUID(ctx, world)
		patchGroup(ctx, group, withRCONAndMap)
		waitForNewPod(ctx, world, first)

		By("filling a Minestom lobby")
		players := startWorldNetwork(ctx, lobby, map[string]string{lobby: growingLobby}).players(lobby)
		server := waitForSize(ctx, lobby, 1)[0]
		for _, name := range botNames(2) {
			Expect(players.JoinGroup(ctx, timeout, name, lobby)).To(Equal(server))
		}
		waitForSize(ctx, lobby, 2)
		eventuallyGroup(ctx, lobby).Should(HaveField("Status.Game.Protocols", ConsistOf(players.Version.Protocol)))

		By("backing up the running world")
		runToEnd(ctx, "backup", world)

		By("connecting from another pod")
		apply(ctx, strangerPod)
		DeferCleanup(kubectl, "delete", "pod", "stranger", inNetwork, "--now")
		kubectl(ctx, "wait", "--for=condition=Ready", "pod/stranger", inNetwork, timeoutArg)
		Eventually(ctx, portsOpenToStranger).WithArguments(world).Should(ConsistOf("8100"))
		Expect(portsOpenToStranger(ctx, server)).To(BeEmpty())

		By("checking that only the policy has closed these ports")
		setPolicyMode(ctx, v1alpha1.PolicyDisabled)
		Eventually(ctx, portsOpenToStranger).WithArguments(world).Should(ConsistOf("8100", "9357", "25565", "25575"))
		Expect(players.Disconnected()).To(Succeed())
	}, Entry("with Ingress", v1alpha1.PolicyIngress, "ingress"), Entry("with Strict", v1alpha1.PolicyStrict, "strict"))

	It("admit players to an old and a new server while the game's port changes", func(ctx SpecContext) {
		const group = "moving"
		players := startWorldNetwork(ctx, group, map[string]string{group: twoDoubles + "\n  deferUpdate: {until: Empty}"}).players(group)
		servers := waitForSize(ctx, group, 2)
		occupied, err := players.JoinGroup(ctx, timeout, "Ada", group)
		Expect(err).NotTo(HaveOccurred())
		waitForPlayerCount(ctx, occupied, 1)
		empty := servers[1-slices.Index(servers, occupied)]
		old := podUID(ctx, empty)
		patchGroup(ctx, group, `{"spec":{"server":{"port":25570}}}`)
		waitForNewPod(ctx, empty, old)
		joinBots(ctx, players, "Ben")
		for _, server := range []string{empty, occupied} {
			Eventually(ctx, func(g Gomega) {
				g.Expect(players.Bot("Ben").Command("server " + server)).To(Succeed())
				g.Expect(players.ServerOf("Ben")).To(Equal(server))
			}).WithPolling(2 * time.Second).Should(Succeed())
		}
		Expect(getServer(ctx, empty).Status.Address).To(HaveSuffix(":25570"))
		Expect(getServer(ctx, occupied).Status.Address).To(HaveSuffix(":25565"))
	})

	It("let only the tunnel of the manual reach its proxies", func(ctx SpecContext) {
		tunnel, target := startTunnel(ctx)
		joinThroughTunnel(ctx, tunnel)
		apply(ctx, strangerPod)
		DeferCleanup(kubectl, "delete", "pod", "stranger", inNetwork, "--now")
		kubectl(ctx, "wait", "--for=condition=Ready", "pod/stranger", inNetwork, timeoutArg)
		connect := func() string {
			return kubectl(ctx, "exec", "stranger", inNetwork, "--", "/bin/sh", "-c",
				"if busybox nc -w 3 "+target+" -e busybox true 2>/dev/null; then echo open; fi")
		}
		Eventually(ctx, connect).Should(BeEmpty())
		kubectl(ctx, "delete", "networkpolicy", tunneled+"-from-tunnel", inNetwork)
		Eventually(ctx, connect).Should(Equal("open\n"))
	})

	It("are named by status while one blocks the proxies", func(ctx SpecContext) {
		resetNetwork(ctx)
		forgetCrashes(ctx)
		DeferCleanup(kubectl, "delete", "networkpolicy", "block-games", inNetwork, "--ignore-not-found")
		apply(ctx, blockGames)
		Eventually(ctx, spawnery).WithArguments("status", survival).WithPolling(resyncPeriod).Should(
			MatchRegexp(`Error: ServerGroup survival: Unreachable\n.* to port 25565 of survival-0\. Check for a NetworkPolicy`))
		kubectl(ctx, "delete", "networkpolicy", "block-games", inNetwork)
		Eventually(ctx, spawnery).WithArguments("status").WithPolling(resyncPeriod).Should(HavePrefix("No problems"))
	})
})

func setPolicyMode(ctx context.Context, mode v1alpha1.PolicyMode) {
	GinkgoHelper()
	kubectl(ctx, "patch", "networks.spawnery.cloud/production", inNetwork, "--type=merge", "-p", fmt.Sprintf(`{"spec":{"networkPolicy":%q}}`, mode))
}

// portsOpenToStranger tries the ports of a server's map, agent, game and RCON.
func portsOpenToStranger(ctx context.Context, server string) []string {
	GinkgoHelper()
	host, _, err := net.SplitHostPort(getServer(ctx, server).Status.Address)
	Expect(err).NotTo(HaveOccurred())
	return strings.Fields(kubectl(ctx, "exec", "stranger", inNetwork, "--", "/bin/sh", "-c",
		"for port in 8100 9357 25565 25575; do if busybox nc -w 3 "+host+" $port -e busybox true 2>/dev/null; then echo $port; fi; done"))
}
