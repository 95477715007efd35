// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"github.com/pires/go-proxyproto"
	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
)

const (
	// tunneled replaces edge in the tunnel's recipe, so that the suite's own proxy stays reachable.
	tunneled      = "tunneled"
	tunneledGroup = `
apiVersion: spawnery.cloud/v1alpha1
kind: ProxyGroup
metadata: {name: tunneled, namespace: minecraft}
spec:
  networkRef: {name: production}
  replicas: 1
  expose: {type: NodePort, nodePort: {port: 30647}}
  routing: {fallbackGroups: [hub]}
  drain: {timeoutSeconds: 5}
`
	// addOldLog gives the pruning job the folder of a server that stopped long ago.
	addOldLog = `{"spec":{"jobTemplate":{"spec":{"template":{"spec":{"initContainers":[{"name":"old","image":"spawnery.test/busybox:1",
"command":["/bin/sh","-ec","cd /logs; mkdir -p old-x7k2/logs; touch -t 202001010000 old-x7k2/logs/latest.log old-x7k2/logs old-x7k2"],
"securityContext":{"allowPrivilegeEscalation":false,"capabilities":{"drop":["ALL"]}},"volumeMounts":[{"name":"logs","mountPath":"/logs"}]}]}}}}}}`
)

var (
	yamlBlock  = regexp.MustCompile("(?s)```yaml\n(.*?)```")
	frpcTarget = regexp.MustCompile(`localIP = "(.+)"\s+localPort = (\d+)\s+transport.proxyProtocolVersion = "v2"`)
)

// The recipe for an SRV record needs no node. TestSRVRecipeOfTheManual in internal/proxy runs it.
var _ = Describe("The recipes of the manual", Label("proxy", "recipes", slowLabel), orderProxies, func() {
	It("show a player's address through a tunnel that runs as a pod", func(ctx SpecContext) {
		tunnel, _ := startTunnel(ctx)
		joinThroughTunnel(ctx, tunnel)
	})

	It("keep the log of a removed server, and prune only old logs", func(ctx SpecContext) {
		const group = "logged"
		printTimelineOnFailure(ctx)
		objects, part := readRecipe("docs/guides/keep-logs.md",
			"storageClassName: nfs", "storageClassName: shared", "docker.io/library/busybox:1.37", "spawnery.test/busybox:1")
		DeferCleanup(kubectl, "delete", "cronjob/prune-logs", "job/prune-logs", "pvc/logs", inNetwork, "--ignore-not-found", "--wait=false")
		apply(ctx, objects)
		spec := "  image: spawnery.test/double:paper\n  server: {acceptEula: true}" + strings.TrimPrefix(part, "spec:")
		server := createEphemeralGroups(ctx, map[string]string{group: spec})[group]

		By("removing the server")
		deleteGroups(ctx, []string{group})

		By("pruning")
		kubectl(ctx, "patch", "cronjob/prune-logs", inNetwork, "--type=merge", "-p", addOldLog)
		kubectl(ctx, "create", "job", "prune-logs", "--from=cronjob/prune-logs", inNetwork)
		kubectl(ctx, "wait", "--for=condition=Complete", "job/prune-logs", inNetwork, timeoutArg)

		By("reading the log")
		Expect(spawnery(ctx, "files", "ls", "pvc/logs")).To(And(ContainSubstring(server), Not(ContainSubstring("old-x7k2"))))
		Expect(spawnery(ctx, "files", "cat", "pvc/logs", server+"/logs/latest.log")).To(MatchRegexp(`(?s)Done \(.*Stopping server`))
	})
})

// readRecipe returns the two YAML blocks of a page: whole objects, and a part of a group. The pairs of
// old and new text adapt them to the test cluster.
func readRecipe(page string, pairs ...string) (string, string) {
	GinkgoHelper()
	content, err := os.ReadFile(filepath.Join(repoRoot, page))
	Expect(err).NotTo(HaveOccurred())
	for i := 0; i < len(pairs); i += 2 {
		Expect(string(content)).To(ContainSubstring(pairs[i]))
	}
	blocks := yamlBlock.FindAllStringSubmatch(strings.NewReplacer(pairs...).Replace(string(content)), -1)
	Expect(blocks).To(HaveLen(2), "YAML blocks of %s", page)
	return blocks[0][1], blocks[1][1]
}

// startTunnel follows the tunnel's recipe. The cluster has no image of frp, so the pod forwards its own port
// to the target in frpc.toml. It returns the address of that port, and the target as arguments of nc.
func startTunnel(ctx context.Context) (string, string) {
	GinkgoHelper()
	printTimelineOnFailure(ctx)
	resetNetwork(ctx)
	podRange := netip.PrefixFrom(netip.MustParseAddr(proxyPods(ctx)[0].Status.PodIP), 16).Masked()
	const frpc = "args: [-c, /etc/frp/frpc.toml]"
	objects, part := readRecipe("docs/guides/tunnel.md", edge, tunneled, "10.42.0.0/16", podRange.String(),
		"ghcr.io/fatedier/frpc:v0.70.1", "spawnery.test/busybox:1")
	Expect(objects).To(ContainSubstring(frpc))
	DeferCleanup(func(ctx context.Context) {
		kubectl(ctx, "delete", "proxygroup/"+tunneled, "networkpolicy/"+tunneled+"-from-tunnel", "deployment/tunnel", "configmap/tunnel", "secret/tunnel",
			inNetwork, "--ignore-not-found", "--wait=false")
		Eventually(ctx, proxyNames).Should(HaveLen(1))
	})
	apply(ctx, tunneledGroup)
	waitForAddress(ctx, tunneled)
	patchProxyGroup(ctx, tunneled, part)

	target := frpcTarget.FindStringSubmatch(objects)
	Expect(target).NotTo(BeNil(), "the target in frpc.toml")
	var service corev1.Service
	Eventually(ctx, func(g Gomega) {
		g.Expect(cluster.Get(ctx, networkKey(target[1]), &service)).To(Succeed())
		g.Expect(service.Spec.Type).To(Equal(corev1.ServiceTypeClusterIP))
	}).Should(Succeed())
	destination := service.Spec.ClusterIP + " " + target[2]
	forwarder := fmt.Sprintf(`command: [/bin/sh, -c, "trap exit TERM; /bin/nc -ll -p 25565 -e /bin/nc %s & wait"]`, destination)
	kubectl(ctx, "create", "secret", "generic", "tunnel", inNetwork, "--from-literal=token=TOKEN")
	apply(ctx, strings.Replace(objects, frpc, forwarder, 1))
	kubectl(ctx, "rollout", "status", "deployment/tunnel", inNetwork, timeoutArg)
	pod := kubectl(ctx, "get", "pods", "-l", "app=tunnel", inNetwork, "--sort-by=.metadata.creationTimestamp", "-o", "jsonpath={.items[-1:].status.podIP}")
	return net.JoinHostPort(pod, "25565"), destination
}

// joinThroughTunnel joins with the header that frpc writes (fatedier/frp v0.70.1, client/proxy/proxy.go), and
// expects its address in the proxy's log. It retries, because no status shows when a proxy has new settings.
func joinThroughTunnel(ctx context.Context, tunnel string) {
	GinkgoHelper()
	player := &net.TCPAddr{IP: net.IPv4(203, 0, 113, 9), Port: 50000}
	sendHeader := func(nc net.Conn) net.Conn {
		// A failed write also fails the login.
		_, _ = proxyproto.HeaderProxyFromAddrs(2, player, nc.RemoteAddr()).WriteTo(nc)
		return nc
	}
	Eventually(ctx, func(g Gomega) {
		attempt, cancel := context.WithTimeout(ctx, 2*resyncPeriod)
		defer cancel()
		bot, err := mctest.Join(attempt, mctest.BotSettings{Address: tunnel, Host: "play.example.org", Name: "Ada", WrapConn: sendHeader})
		g.Expect(err).NotTo(HaveOccurred())
		defer bot.Leave()
		g.Expect(waitForLine(attempt, bot, mctest.WelcomePrefix)).To(beLobby())
	}).WithPolling(resyncPeriod / 5).Should(Succeed())
	Expect(kubectl(ctx, "logs", inNetwork, "-l", naming.LabelGroup+"="+tunneled, "--tail=-1")).To(MatchRegexp(`player connected.*"203\.0\.113\.9"`))
}
