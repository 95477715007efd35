// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package reconcilers

import (
	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

var _ = Describe("A ProxyGroup with refuseUnknownHosts", Label("proxygroup"), func() {
	It("tells its running proxies, and says when they admit no one", func() {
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
		expect("True RoutesAllowed")
		Expect(f.proxies.lastSettings(pod).GetRefuseUnknownHosts()).To(BeTrue())
		Expect(f.get.proxyNames()).To(ConsistOf(pod))

		edit("front", func(g *v1alpha1.ProxyGroup) { g.Spec.Routing.ForcedHosts = nil })
		expect("False NoRoute")
	})
})
