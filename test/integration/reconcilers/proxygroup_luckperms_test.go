// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package reconcilers

import (
	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

var _ = Describe("The LuckPermsConnected condition of a ProxyGroup", Label("proxygroup"), func() {
	It("follows the worst report, and exists only while the Network sets luckPerms", func() {
		f.createProxyGroup(2, exposeClusterIP())
		edit("production", func(n *v1alpha1.Network) { n.Spec.LuckPerms.SecretRef.Name = "permissions" })
		for _, name := range f.get.proxyNames() {
			f.kubelet.removePod(name)
		}
		f.reconcileUntilStable(proxyGroupKind, "front")
		f.runProxies()
		names := f.get.proxyNames()
		condition := func(states ...agentv1alpha1.LuckPermsState) string {
			for i, state := range states {
				f.proxies.reportConfigProblems(names[i]) // This opens the session.
				f.proxies.send(names[i], &agentv1alpha1.ProxyReport{LuckPerms: &agentv1alpha1.LuckPermsStatus{State: state, Cause: "the cause"}})
			}
			f.reconcileUntilStable(proxyGroupKind, "front")
			return f.get.proxyGroupCondition("LuckPermsConnected")
		}
		const connected = agentv1alpha1.LuckPermsState_LUCK_PERMS_STATE_CONNECTED
		Expect(condition(connected, agentv1alpha1.LuckPermsState_LUCK_PERMS_STATE_UNSPECIFIED)).To(HavePrefix("True LuckPermsConnected"))
		for state, pattern := range map[agentv1alpha1.LuckPermsState]string{
			agentv1alpha1.LuckPermsState_LUCK_PERMS_STATE_NO_EVENTS:      "NoEvents: .*the cause; update",
			agentv1alpha1.LuckPermsState_LUCK_PERMS_STATE_UNREACHABLE:    "Unreachable: .*the cause; .*Secret permissions",
			agentv1alpha1.LuckPermsState_LUCK_PERMS_STATE_KEY_REFUSED:    "KeyRefused: .*the cause; .*Secret permissions",
			agentv1alpha1.LuckPermsState_LUCK_PERMS_STATE_SECRET_INVALID: "SecretInvalid: .*Secret permissions: the cause",
		} {
			Expect(condition(connected, state)).To(MatchRegexp("^False LuckPerms" + pattern))
		}
		Expect(f.get.proxyGroupCondition("Available")).To(HavePrefix("True"))

		By("restarting the manager")
		before := condition()
		f.restartManager()
		Expect(condition()).To(And(HavePrefix("False LuckPerms"), Equal(before)))

		By("removing the field")
		edit("production", func(n *v1alpha1.Network) { n.Spec.LuckPerms = v1alpha1.LuckPerms{} })
		f.reconcileUntilStable(proxyGroupKind, "front")
		Expect(get[v1alpha1.ProxyGroup]("front").Status.Conditions).NotTo(ContainElement(HaveField("Type", "LuckPermsConnected")))
	})
})
