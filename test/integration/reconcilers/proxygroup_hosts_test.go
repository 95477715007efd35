// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package reconcilers

import (
	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

var _ = Describe("A ProxyGroup with refuseUnknownHosts", Label("proxygroup"), func() {
	It("tells its running proxies, and says when they admit everyone or no one", func() {
		f.createProxyGroup(1, exposeClusterIP())
		f.runProxies()
		pod := f.get.proxyNames()[0]
		f.proxies.report(pod, 0)
		expect := func(prefix string) {
			GinkgoHelper()
			f.reconcileAndExpect(proxyGroupKind, "front", "RoutesAllowed", prefix)
		}
		edit("front", func(g *v1alpha1.ProxyGroup) {
			g.Spec.Routing.RefuseUnknownHosts, g.Spec.Routing.ForcedHosts = new(true), []v1alpha1.ForcedHost{{Host: "example.org", Groups: []string{"hub"}}}
		})
		expect("False ProxiesOutdated: these proxies are too old to support spec.routing.refuseUnknownHosts, so they accept every host name: " + pod)
		f.restartManager()
		expect("False ProxiesOutdated")

		f.proxies.connect(pod, agentv1alpha1.CapabilityKnownHosts)
		f.proxies.report(pod, 0)
		expect("True RoutesAllowed")
		Expect(f.proxies.lastSettings(pod).GetRefuseUnknownHosts()).To(BeTrue())
		Expect(f.get.proxyNames()).To(ConsistOf(pod))

		edit("front", func(g *v1alpha1.ProxyGroup) { g.Spec.Routing.ForcedHosts = nil })
		expect("False NoRoute")
	})
})
