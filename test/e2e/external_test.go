// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"context"
	"crypto/rand"
	"fmt"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"syscall"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"github.com/onsi/gomega/gbytes"
	"github.com/onsi/gomega/gexec"
	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/test/e2e/framework"
)

const modded, moddedServer = "modded", "modded-external"

var _ = Describe("Minestom outside the cluster", Label("proxy"), orderMinigame, func() {
	It("gives its last seat to one of two proxies, stops, comes back and outlives its ExternalServer", Label(slowLabel), func(ctx SpecContext) {
		startScenario(ctx)
		DeferCleanup(patchProxyGroup, edge, `{"spec":{"replicas":1}}`)
		patchProxyGroup(ctx, edge, `{"spec":{"replicas":2}}`)
		machine, secret := createMachine(ctx), rand.Text()
		minestom := machine.startMinestom(ctx, secret)
		Eventually(ctx, func() (*v1alpha1.ProxyGroup, error) { return cluster.ProxyGroup(ctx, edge) }).Should(HaveField("Status.ReadyReplicas", pointTo(2)))
		proxies := proxyPods(ctx)
		Expect(proxies).To(HaveLen(2))

		By("naming a wrong secret, and a host that the cluster's DNS does not know")
		DeferCleanup(kubectl, "delete", "externalserver,secret", "-l=test=external", inNetwork)
		applyExternal(ctx, "mistaken", machine.address.String(), "not the server's secret")
		// The test cluster's DNS forwards no query.
		applyExternal(ctx, "unknown", "nowhere.invalid", secret)
		applyExternal(ctx, modded, machine.address.String(), secret)
		eventuallyExternal(ctx, "mistaken").Should(haveCondition(v1alpha1.ConditionForwardingActive, v1alpha1.ReasonSecretRejected, "Secret mistaken"))
		eventuallyExternal(ctx, "unknown").Should(haveCondition(v1alpha1.ConditionReachable, v1alpha1.ReasonAddressNotResolved))
		eventuallyExternal(ctx, modded).Should(haveCondition(v1alpha1.ConditionReady, v1alpha1.ReasonGameReady))

		By("taking the first of two seats")
		left, right := newPlayers(podAddress(proxies[0])), newPlayers(podAddress(proxies[1]))
		left.Version, right.Version = framework.MinestomVersion, framework.MinestomVersion
		joinBots(ctx, left, "Ada", "Ben")
		joinBots(ctx, right, "Cleo")
		sendToModded(ctx, left, "Ada")

		By("racing for the last seat")
		Expect(left.Bot("Ben").Command("server " + modded)).To(Succeed())
		Expect(right.Bot("Cleo").Command("server " + modded)).To(Succeed())
		onModded := func() []string { return slices.Concat(left.On(moddedServer), right.On(moddedServer)) }
		Eventually(ctx, onModded).Should(HaveLen(2))
		Eventually(ctx, func() []string { return slices.Concat(left.Bot("Ben").Lines(), right.Bot("Cleo").Lines()) }).Should(ContainElement(ContainSubstring("full")))
		eventuallyExternal(ctx, modded).Should(HaveField("Status.Players", pointTo(2)))
		Expect(onModded()).To(HaveLen(2))
		Expect(spawnery(ctx, "status")).To(ContainSubstring("ExternalServer modded: Ready, 2/2 players"))

		By("stopping the server, and starting it again")
		Eventually(ctx, minestom.Kill()).Should(gexec.Exit())
		waitUntilMoved(ctx, left, moddedServer, "Ada", "Ben")
		waitUntilMoved(ctx, right, moddedServer, "Cleo")
		eventuallyExternal(ctx, modded).Should(haveCondition(v1alpha1.ConditionReachable, v1alpha1.ReasonUnreachable))
		Expect(spawnery(ctx, "why", modded)).To(ContainSubstring("does not answer pings"))
		minestom = machine.startMinestom(ctx, secret)
		eventuallyExternal(ctx, modded).Should(haveCondition(v1alpha1.ConditionReady, v1alpha1.ReasonGameReady))
		Eventually(ctx, func() (string, error) { return spawnery(ctx, "send", "Cleo", modded) }).Should(ContainSubstring("Cleo is on " + moddedServer))
		Expect(right.WaitUntilOn(ctx, timeout, []string{"Cleo"}, []string{moddedServer})).To(Succeed())

		By("deleting the ExternalServer")
		right.Bot("Cleo").ClearLines()
		kubectl(ctx, "delete", "externalserver", modded, inNetwork)
		waitUntilMoved(ctx, right, moddedServer, "Cleo")
		Eventually(ctx, right.Bot("Cleo").Lines).Should(ContainElement(
			SatisfyAll(HavePrefix("You were moved here from "+moddedServer), Not(ContainSubstring("connection")))))
		kubectl(ctx, "wait", "--for=delete", "pod/"+moddedServer, inNetwork, "--timeout="+timeout.String())
		Expect(minestom).NotTo(gexec.Exit())
		Expect(left.Disconnected()).To(Succeed())
		Expect(right.Disconnected()).To(Succeed())
	})
})

// applyExternal creates an ExternalServer with two seats, and its Secret.
func applyExternal(ctx context.Context, name, host, secret string) {
	GinkgoHelper()
	apply(ctx, fmt.Sprintf(`
apiVersion: v1
kind: Secret
metadata: {name: %[1]s, namespace: %[2]s, labels: {test: external}}
stringData: {secret: %[4]q}
---
apiVersion: spawnery.cloud/v1alpha1
kind: ExternalServer
metadata: {name: %[1]s, namespace: %[2]s, labels: {test: external}}
spec: {networkRef: {name: production}, address: "%[3]s:25565", maxPlayers: 2, forwardingSecretRef: {name: %[1]s}}
`, name, framework.Namespace, host, secret))
}

func eventuallyExternal(ctx context.Context, name string) AsyncAssertion {
	return Eventually(ctx, func() (*v1alpha1.ExternalServer, error) {
		external := &v1alpha1.ExternalServer{}
		return external, cluster.Get(ctx, networkKey(name), external)
	})
}

// sendToModded repeats the command, because the proxy learns of a Ready server after its status shows it.
func sendToModded(ctx context.Context, players *framework.Players, name string) {
	GinkgoHelper()
	Eventually(ctx, func() (string, error) {
		if server := players.ServerOf(name); server == moddedServer || server == "" {
			return server, nil
		}
		return "", players.Bot(name).Command("server " + modded)
	}).WithPolling(resyncPeriod).Should(Equal(moddedServer))
}

// outsideMachine is a network namespace on the test cluster's bridge that is neither a node nor a pod.
type outsideMachine struct {
	namespace string
	address   netip.Addr
}

// createMachine follows the names and addresses of test/cluster/network.go.
func createMachine(ctx context.Context) outsideMachine {
	GinkgoHelper()
	host := netip.MustParseAddr(hostAddress(ctx)).As4()
	bridge, link := fmt.Sprint("spawnery-", host[2]), fmt.Sprint("out", os.Getpid())
	host[3] = 200
	machine := outsideMachine{fmt.Sprint("outside-", os.Getpid()), netip.AddrFrom4(host)}
	ip := func(ctx context.Context, args ...string) {
		GinkgoHelper()
		output, err := exec.CommandContext(ctx, "ip", args...).CombinedOutput()
		Expect(err).NotTo(HaveOccurred(), "ip %v: %s", args, output)
	}
	ip(ctx, "netns", "add", machine.namespace)
	DeferCleanup(ip, "netns", "del", machine.namespace)
	ip(ctx, "-n", bridge, "link", "add", link, "type", "veth", "peer", "name", "eth0", "netns", machine.namespace)
	ip(ctx, "-n", bridge, "link", "set", link, "master", "br0", "up")
	ip(ctx, "-n", machine.namespace, "addr", "add", machine.address.String()+"/24", "dev", "eth0")
	ip(ctx, "-n", machine.namespace, "link", "set", "eth0", "up")
	ip(ctx, "-n", machine.namespace, "link", "set", "lo", "up")
	var nodes corev1.NodeList
	Expect(cluster.List(ctx, &nodes)).To(Succeed())
	for i := range nodes.Items {
		pods, node := fmt.Sprintf("10.%d.%d.0/24", 244+int(host[2]), i+1), fmt.Sprintf("172.30.%d.%d", host[2], i+2)
		ip(ctx, "-n", machine.namespace, "route", "add", pods, "via", node)
	}
	return machine
}

// startMinestom runs the lobby of examples/minestom until the spec ends.
func (m outsideMachine) startMinestom(ctx context.Context, secret string) *gexec.Session {
	GinkgoHelper()
	bin, err := filepath.Abs(filepath.Join(repoRoot, "bin"))
	Expect(err).NotTo(HaveOccurred())
	javac, err := filepath.EvalSymlinks(filepath.Join(bin, "jdk-25"))
	Expect(err).NotTo(HaveOccurred())
	command := exec.Command("ip", "netns", "exec", m.namespace, filepath.Join(filepath.Dir(javac), "java"),
		"-Xmx256m", "-cp", filepath.Join(bin, "minestom/app/*"), "cloud.spawnery.examples.Lobby")
	command.Dir, command.SysProcAttr = GinkgoT().TempDir(), &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	command.Env = []string{"FORWARDING_SECRET=" + secret, "SPAWNERY_SERVER=" + moddedServer}
	log := gbytes.NewBuffer()
	process, err := gexec.Start(command, log, log)
	Expect(err).NotTo(HaveOccurred())
	DeferCleanup(func() { process.Kill().Wait(timeout) })
	Eventually(ctx, log).Should(gbytes.Say("listens on port"))
	return process
}
