// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package reconcilers

import (
	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

var _ = Describe("An upgraded manager", Label("servergroup", "proxygroup"), func() {
	It("reports an outdated agent and keeps it running", func() {
		f.startSurvival(3)
		progressingAfterUpgrade := func(release string) string {
			upgradeManager(release)
			f.agents.report("survival-0", 3)
			f.reconcileUntilStable(serverGroupKind, "survival")
			return formatCondition(f.get.groupStatus("survival").Conditions, "Progressing")
		}
		Expect(progressingAfterUpgrade("0.4.1")).To(HavePrefix("False Settled"))
		Expect(progressingAfterUpgrade("0.5.0")).To(Equal("False AgentOutdated: operator 0.5.0 supports agents and proxies of version 0.3 or later, " +
			"but older versions run in survival-0 (0.2); to replace them, change this group's spawnery.cloud/restartedAt annotation"))
		Expect(f.takeEvents()).To(ContainSubstring("Warning AgentOutdated"))
		f.editSurvival(func(spec *v1alpha1.ServerGroupSpec) { spec.Backup.Repository = testRepository })
		Expect(progressingAfterUpgrade("0.4.1")).To(HavePrefix(
			"False AgentOutdated: the agent is too old for a feature in survival-0 (0.2): spec.backup needs 0.3; to replace them"))
		Expect(get[v1alpha1.Server]("survival-0").DeletionTimestamp).To(BeNil())
	})

	It("reports an outdated proxy and keeps it running", func() {
		f.startProxies(1)
		name := f.get.proxyNames()[0]
		upgradeManager("0.5.0")
		f.proxies.report(name, 3)
		f.reconcileUntilStable(proxyGroupKind, "front")
		Expect(f.get.proxyGroupCondition("Progressing")).To(MatchRegexp(`^False AgentOutdated: .* run in %s \(0.2\); .*restartedAt`, name))
		Expect(f.get.proxyNames()).To(ConsistOf(name))

		edit("front", func(g *v1alpha1.ProxyGroup) { g.Spec.Image = "registry.example/proxy:0.2.0" })
		f.kubelet.removePod(name)
		f.reconcileUntilStable(proxyGroupKind, "front")
		f.proxies.report(f.get.proxyNames()[0], 0)
		f.runProxies()
		Expect(f.get.proxyGroupCondition("Progressing")).To(HaveSuffix("to replace them, set a newer spec.image, or remove that field"))
	})
})

func upgradeManager(release string) {
	f.release = release
	f.restartManager()
}
