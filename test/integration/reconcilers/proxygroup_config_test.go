// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package reconcilers

import (
	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/secretdigest"
)

var _ = Describe("The ConfigApplied condition of a ProxyGroup", Label("proxygroup"), func() {
	It("names an invalid ConfigMap, the key and the reason", func() {
		names := startProxiesWithConfigMaps(2)
		f.proxies.reportConfigProblems(names[0])
		f.reconcileUntilStable(proxyGroupKind, "front")
		Expect(f.get.proxyGroupCondition("ConfigApplied")).To(Equal("True ConfigApplied: the proxies have applied all ConfigMaps that spec.config references"))
		f.proxies.reportConfigProblems(names[0], invalidFavicon, configProblem(agentv1alpha1.ConfigPart_CONFIG_PART_PROTOCOLS, "", "it does not exist"),
			configProblem(agentv1alpha1.ConfigPart_CONFIG_PART_UNSPECIFIED, "x", "of a newer proxy"))
		f.proxies.reportConfigProblems(names[1], invalidFavicon)
		f.reconcileUntilStable(proxyGroupKind, "front")
		Expect(f.get.proxyGroupCondition("ConfigApplied")).To(Equal("False ConfigMapInvalid: " +
			"ConfigMap pictures, key icon.png (config.favicon): the file is not a PNG. ConfigMap rows (config.protocols): it does not exist"))
		Expect(f.get.proxyGroupCondition("Available")).To(HavePrefix("True"), "an invalid ConfigMap stops no proxy")

		By("restarting the manager")
		f.restartManager()
		f.reconcileUntilStable(proxyGroupKind, "front")
		Expect(f.get.proxyGroupCondition("ConfigApplied")).To(HavePrefix("False ConfigMapInvalid"), "the condition stays until the proxies report again")
		f.proxies.reportConfigProblems(names[0])
		f.proxies.reportConfigProblems(names[1])
		f.reconcileAndExpect(proxyGroupKind, "front", "ConfigApplied", "True")
	})

	It("ignores a proxy that mounts a previous ConfigMap", func() {
		old := startProxiesWithConfigMaps(1)[0]
		f.proxies.reportConfigProblems(old)
		f.reconcileUntilStable(proxyGroupKind, "front")
		edit("front", func(g *v1alpha1.ProxyGroup) { g.Spec.Config.Favicon.Name = "others" })
		f.proxies.reportConfigProblems(old, invalidFavicon)
		f.reconcileUntilStable(proxyGroupKind, "front")
		Expect(f.get.proxyGroupCondition("ConfigApplied")).To(HavePrefix("True"), "the old proxy mounts a different ConfigMap")
		replacement := f.get.onlyNewProxy(old)
		f.kubelet.runPod(replacement)
		f.proxies.reportConfigProblems(replacement, invalidFavicon)
		f.reconcileAndExpect(proxyGroupKind, "front", "ConfigApplied", "False ConfigMapInvalid: ConfigMap others, key icon.png")
	})

	It("reports an upstream secret that servers know, until it has a new value", func() {
		f.startProxies(1)
		f.proxies.reportConfigProblems(f.get.proxyNames()[0], configProblem(agentv1alpha1.ConfigPart_CONFIG_PART_UNSPECIFIED, secretdigest.SharedUpstreamKey, ""))
		f.reconcileAndExpect(proxyGroupKind, "front", "ConfigApplied", "False UpstreamSecretShared: the Secret in spec.upstream.secretRef")
		f.proxies.reportConfigProblems(f.get.proxyNames()[0])
		f.reconcileAndExpect(proxyGroupKind, "front", "ConfigApplied", "True")
	})

	It("names an unsupported tag of the MOTD until it is corrected", func() {
		f.startProxies(1)
		edit("front", func(g *v1alpha1.ProxyGroup) { g.Spec.Config.MOTD = "<glod>Welcome" })
		f.reconcileAndExpect(proxyGroupKind, "front", "ConfigApplied", "False UnsupportedTag: spec.config.motd has")
		Expect(f.get.proxyGroupCondition("ConfigApplied")).To(ContainSubstring("<glod>"))
		Expect(f.get.proxyGroupCondition("Available")).To(HavePrefix("True"), "a MOTD stops no proxy")
		edit("front", func(g *v1alpha1.ProxyGroup) { g.Spec.Config.MOTD = "<gold>Welcome" })
		f.reconcileAndExpect(proxyGroupKind, "front", "ConfigApplied", "True")
	})

	It("is true if the group references no ConfigMap", func() {
		f.startProxies(1)
		f.proxies.reportConfigProblems(f.get.proxyNames()[0], invalidFavicon)
		f.reconcileUntilStable(proxyGroupKind, "front")
		Expect(f.get.proxyGroupCondition("ConfigApplied")).To(Equal("True ConfigApplied: spec.config does not reference a ConfigMap"))
	})
})

func configProblem(part agentv1alpha1.ConfigPart, key, reason string) *agentv1alpha1.ConfigProblem {
	return &agentv1alpha1.ConfigProblem{Part: part, Key: key, Reason: reason}
}

var invalidFavicon = configProblem(agentv1alpha1.ConfigPart_CONFIG_PART_FAVICON, "icon.png", "the file is not a PNG")

// startProxiesWithConfigMaps creates a ProxyGroup that references two ConfigMaps, and returns the
// names of its running proxies.
func startProxiesWithConfigMaps(replicas int32) []string {
	GinkgoHelper()
	f.createProxyGroup(replicas, exposeClusterIP())
	edit("front", func(g *v1alpha1.ProxyGroup) {
		g.Spec.Config.Favicon = v1alpha1.FaviconSource{Name: "pictures", Key: "icon.png"}
		g.Spec.Config.Protocols = v1alpha1.LocalReference{Name: "rows"}
	})
	for _, name := range f.get.proxyNames() {
		f.kubelet.removePod(name)
	}
	f.reconcileUntilStable(proxyGroupKind, "front")
	f.runProxies()
	return f.get.proxyNames()
}
