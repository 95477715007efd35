// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package reconcilers

import (
	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

var _ = Describe("The resources of the operator's containers", Label("server", "resources"), func() {
	limits := func(cpu, memory string) *corev1.ResourceRequirements {
		return &corev1.ResourceRequirements{Limits: corev1.ResourceList{
			corev1.ResourceCPU: *quantity(cpu), corev1.ResourceMemory: *quantity(memory),
		}}
	}

	BeforeEach(func() {
		group := newPersistentGroup(1)
		group.Spec.Resources = limits("2", "2Gi")
		// A layer from the game image adds the init containers "install" and "template" to the pod.
		group.Spec.Server.Template = []v1alpha1.TemplateLayer{{FromGameImage: "/template"}}
		f.createNetworkWith(group)
	})

	It("satisfy a quota on limits.cpu when the Network sets a CPU limit", func() {
		hard := corev1.ResourceList{corev1.ResourceLimitsCPU: *quantity("4"), corev1.ResourceLimitsMemory: *quantity("4Gi")}
		f.admission.createQuota("cpu", hard, limitsUsed("0", "0"))
		f.admission.waitForRefusal(newProbePod(), "failed quota: cpu")
		f.reconcileUntilStable(serverKind, "survival-0")
		Expect(f.get.serverCondition("survival-0", "Accepted")).To(And(
			HavePrefix("False QuotaExceeded"), ContainSubstring("must specify limits.cpu for: agent,install,prepare,spawnery-image,template")))

		edit("production", func(n *v1alpha1.Network) {
			n.Spec.Defaults = &v1alpha1.NetworkDefaults{AgentResources: &corev1.ResourceRequirements{
				Limits: corev1.ResourceList{corev1.ResourceCPU: *quantity("500m")},
			}}
		})
		f.reconcileAndExpect(serverKind, "survival-0", "Accepted", "True")
		Expect(f.get.serverStatus("survival-0").PodName).To(Equal("survival-0"))
		Expect(get[corev1.ResourceQuota]("cpu").Status.Used).To(BeComparableTo(limitsUsed("2500m", "2176Mi")),
			"the quota counts the game and the agent, which keeps its default memory limit")
	})

	It("make the pod Burstable by default", func() {
		f.reconcileUntilStable(serverKind, "survival-0")
		Expect(get[corev1.Pod]("survival-0").Status.QOSClass).To(Equal(corev1.PodQOSBurstable))
	})

	It("make the pod Guaranteed when the group sets limits, whatever the Network requests", func() {
		edit("production", func(n *v1alpha1.Network) {
			n.Spec.Defaults = &v1alpha1.NetworkDefaults{AgentResources: &corev1.ResourceRequirements{
				Requests: corev1.ResourceList{corev1.ResourceCPU: *quantity("20m")},
			}}
		})
		edit("survival", func(g *v1alpha1.ServerGroup) { g.Spec.AgentResources = limits("250m", "256Mi") })
		f.reconcileUntilStable(serverKind, "survival-0")
		Expect(get[corev1.Pod]("survival-0").Status.QOSClass).To(Equal(corev1.PodQOSGuaranteed))
	})
})

func limitsUsed(cpu, memory string) corev1.ResourceList {
	return corev1.ResourceList{corev1.ResourceLimitsCPU: *quantity(cpu), corev1.ResourceLimitsMemory: *quantity(memory)}
}
