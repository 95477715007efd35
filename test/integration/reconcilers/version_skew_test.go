// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package reconcilers

import (
	"math"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/cli-runtime/pkg/genericiooptions"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/testing/testenv"
)

var _ = Describe("An upgraded manager", Label("servergroup", "proxygroup"), func() {
	progressing := func() string {
		GinkgoHelper()
		f.reconcileUntilStable(proxyGroupKind, "front")
		return f.get.proxyGroupCondition("Progressing")
	}
	connectWithoutCapabilities := func(pod string, players int) {
		GinkgoHelper()
		uid := get[corev1.Pod](pod).UID
		f.proxies.sessions[uid] = f.proxies.openAs(pod, uid, &agentv1alpha1.Hello{Version: podRelease})
		f.proxies.reportSynced(pod, players)
	}

	It("keeps an outdated agent running, and names the command that replaces it", func() {
		f.startSurvival(3)
		progressingAfterUpgrade := func(release string) string {
			upgradeManager(release)
			f.agents.report("survival-0", 3)
			f.reconcileUntilStable(serverGroupKind, "survival")
			return f.get.groupCondition("survival", "Progressing")
		}
		Expect(progressingAfterUpgrade("0.3.1")).To(HavePrefix("False Settled"))
		message := progressingAfterUpgrade("0.4.0")
		Expect(message).To(Equal("False AgentOutdated: operator 0.4.0 supports agents and proxies of version 0.3 or later, " +
			"but older versions run in survival-0 (0.2); to replace them, run: kubectl spawnery restart servergroup/survival -n " + f.namespace))
		Expect(f.takeEvents()).To(ContainSubstring("Warning AgentOutdated"))
		Expect(get[v1alpha1.Server]("survival-0").DeletionTimestamp).To(BeNil())

		runSuggestedCommand(message)
		f.reconcileUntilStable(serverGroupKind, "survival")
		Expect(f.get.groupCondition("survival", "Progressing")).To(HavePrefix("True RollingOut"))
		Expect(get[v1alpha1.Server]("survival-0").DeletionTimestamp).NotTo(BeNil())
	})

	It("serves an outdated proxy that has every capability, and names the command that replaces it", func() {
		f.startProxies(1)
		name := f.get.proxyNames()[0]
		upgradeManager("0.3.0")
		f.proxies.report(name, 3)
		Expect(progressing()).To(HavePrefix("False Settled"))
		upgradeManager("0.4.0")
		f.proxies.report(name, 3)
		message := progressing()
		Expect(message).To(MatchRegexp(`^False AgentOutdated: .* run in %s \(0.2\); .*restart proxygroup/front`, name))
		Expect(f.proxies.lastSettings(name)).To(HaveField("Withdrawn", false))
		Expect(f.get.proxyNames()).To(ConsistOf(name))

		runSuggestedCommand(message)
		Expect(progressing()).To(HavePrefix("True RollingOut"))
		Expect(f.get.proxyNames()).To(HaveLen(2))
	})

	It("takes proxies that lack a capability out of service, and replaces them all at once on request", func() {
		f.startProxies(2)
		old := f.get.proxyNames()
		for _, name := range old {
			connectWithoutCapabilities(name, 3)
		}
		Expect(progressing()).To(HavePrefix("False AgentOutdated: these proxies are too old to enforce all rules, so they are given no servers " +
			"and admit no players: " + strings.Join(old, ", ")))
		Expect(f.proxies.lastSettings(old[0])).To(And(
			HaveField("Withdrawn", true), HaveField("DrainSeconds", BeEquivalentTo(math.MaxInt32)), HaveField("GetTransfer().GetTakers()", BeZero())))
		for _, name := range old {
			f.kubelet.setPodStatus(name, func(pod *corev1.Pod) { pod.Status.Conditions = nil })
		}
		message := progressing()
		Expect(message).To(HavePrefix("False AgentOutdated"), "the reason outlasts the readiness")
		Expect(f.get.proxyNames()).To(ConsistOf(old))
		Expect(get[corev1.Pod](old[0]).Labels).To(HaveKeyWithValue(naming.LabelOccupied, "true"), "its players are protected from an eviction")

		runSuggestedCommand(message)
		Expect(progressing()).To(MatchRegexp(`^True RollingOut: .*2 to be replaced: .*waiting for its players to leave`))
		Expect(f.get.proxyNames()).To(And(HaveLen(4), ContainElements(old)))
		for _, name := range old {
			f.proxies.report(name, 0)
		}
		progressing()
		for _, name := range old {
			Expect(f.get.proxyNames()).NotTo(ContainElement(name))
		}
	})

	It("explains why a rollout to an image without a capability waits", func() {
		f.startProxies(1)
		current := f.get.proxyNames()[0]
		f.proxies.reportSynced(current, 3)
		edit("front", func(g *v1alpha1.ProxyGroup) { g.Spec.Image = "registry.example/proxy:0.2.0" })
		progressing()
		replacement := f.get.onlyNewProxy(current)
		f.kubelet.runPod(replacement)
		connectWithoutCapabilities(replacement, 0)
		Expect(progressing()).To(MatchRegexp(`^False AgentOutdated: .*: %s; to replace them, set a newer spec.image, or remove that field$`, replacement))
		Expect(get[corev1.Pod](current).Annotations).NotTo(HaveKey(naming.AnnotationWithdrawnAt))
		Expect(f.get.proxyNames()).To(ConsistOf(current, replacement))
	})
})

func upgradeManager(release string) {
	f.release = release
	f.restartManager()
}

// runSuggestedCommand runs the plugin's command at the end of a message. It confirms, and does not wait.
func runSuggestedCommand(message string) {
	GinkgoHelper()
	_, command, found := strings.Cut(message, "run: kubectl spawnery ")
	Expect(found).To(BeTrue(), message)
	args := append(strings.Fields(command), "--yes", "--wait=false", "--kubeconfig", testenv.Kubeconfig(GinkgoTB(), f.Config))
	Expect(cli.Run(f.ctx, args, genericiooptions.IOStreams{Out: GinkgoWriter, ErrOut: GinkgoWriter})).To(Succeed())
	reads.clear() // The plugin's client bypasses this cache.
}
