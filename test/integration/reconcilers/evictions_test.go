// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package reconcilers

import (
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

var _ = Describe("A pod that the platform ends or refuses", Label("server", "evictions"), func() {
	const world = "survival-0"
	reject := func(pod string) {
		GinkgoHelper()
		f.kubelet.setPodStatus(pod, func(p *corev1.Pod) {
			p.Status.Phase, p.Status.Reason, p.Status.Message = corev1.PodFailed, "OutOfmemory", "no room"
		})
	}
	backsOff := MatchRegexp("^False PodEvicted: 3 pods in a row .*no room")

	It("is replaced without a failure, and after a delay the third time", func() {
		f.createPersistentGroup()
		f.startServer(world, 0)
		for range 3 {
			reject(world)
			f.reconcileUntilStable(serverKind, world)
			f.reconcileUntilStable(serverGroupKind, "survival")
			f.reconcileUntilStable(serverKind, world)
		}
		f.reconcile(serverGroupKind, "survival")
		Expect(f.get.serverCondition(world, "Accepted")).To(backsOff)
		Expect(f.get.groupCondition("survival", "StartBlocked")).To(ContainSubstring("no room"))
		Expect(f.get.serverStatus(world)).To(And(HaveField("PodUID", ""), HaveField("StartedAt", BeNil())))
		Expect(f.get.groupStatus("survival")).To(And(HaveField("LastFailureAt", BeNil()), HaveField("RecentCrashes", BeEmpty())))
		f.clock.Step(15 * time.Second)
		f.startServer(world, 0)
	})

	It("delays a proxy in the same way", func() {
		f.startProxies(1)
		for range 3 {
			reject(f.get.proxyNames()[0])
			f.reconcileUntilStable(proxyGroupKind, "front")
		}
		Expect(f.get.proxyGroupCondition("Accepted")).To(backsOff)
		Expect(f.get.proxyNames()).To(BeEmpty())
		f.reconcileAfter(15*time.Second, proxyGroupKind, "front")
		Expect(f.get.proxyNames()).To(HaveLen(1))
	})

	It("delays the pod of an external server in the same way", func() {
		startExternal()
		for range 3 {
			reject(moddedPod)
			f.reconcile(externalKind, modded)
			f.reconcileUntilStable(externalKind, modded)
		}
		Expect(formatCondition(get[v1alpha1.ExternalServer](modded).Status.Conditions, "Accepted")).To(backsOff)
		f.reconcileAfter(15*time.Second, externalKind, modded)
		Expect(f.isGone(&corev1.Pod{}, moddedPod)).To(BeFalse())
	})

	It("is kept if it is all that keeps a deleted claim", func() {
		f.startSurvival(0)
		f.delete(f.get.claim())
		reject(world)
		f.reconcileUntilStable(serverKind, world)
		Expect(f.isDeleted(&corev1.Pod{}, world)).To(BeFalse())
		Expect(f.get.serverCondition(world, "Ready")).To(ContainSubstring("its claim is being deleted"))
	})

	It("is created during the retention, once the API server accepts it", func() {
		quota := f.admission.exhaustPodQuota()
		f.createPersistentGroup()
		f.reconcileUntilStable(serverKind, world)
		f.reconcileAfter(6*time.Minute, serverKind, world)
		f.reconcileAll()
		Expect(f.get.serverStatus(world).Phase).To(Equal(v1alpha1.ServerFailed))
		Expect(f.get.consecutiveFailures()).To(Equal(1))

		f.delete(quota)
		Eventually(func() string {
			f.reconcile(serverKind, world)
			return f.get.serverStatus(world).PodUID
		}).ShouldNot(BeEmpty(), "admission reads quotas from a cache")
		f.kubelet.runPod(world)
		f.reportAndReconcile(world, 0)
		Expect(f.get.serverStatus(world).Phase).To(Equal(v1alpha1.ServerReady))
	})
})
