// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package reconcilers

import (
	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

var _ = Describe("A server template", Label("servergroup", "template"), func() {
	It("with an image layer is refused until Kubernetes can mount images", func() {
		f.kubernetesVersion = "v1.34.2"
		group := newEphemeralGroup()
		group.Spec.Server.Template = templateLayers(true)
		f.createNetworkWith(group)
		Expect(f.get.groupCondition("hub", "Accepted")).To(And(
			HavePrefix("False TemplateUnsupported: server.template, layer 3 is an image, but Kubernetes v1.34.2 cannot mount images"),
			ContainSubstring("fromGameImage"), ContainSubstring("persistentVolumeClaim")))
		Expect(f.get.servers()).To(BeEmpty())
		f.kubernetesVersion = "v1.35.0"
		f.reconcileAndExpect(serverGroupKind, "hub", "Accepted", "True")
		Expect(f.get.servers()).To(HaveLen(1))
	})

	It("is admitted under the restricted Pod Security level", func() {
		f.admission.enforcePodSecurity("restricted")
		createOrdinalWithTemplate(templateLayers(true))
		pod := get[corev1.Pod]("survival-0")
		Expect(podspec.LayerClaims(pod)).To(Equal([]string{"maps"}))
	})

	It("fails the server if a layer cannot be copied", func() {
		createOrdinalWithTemplate(templateLayers(false))
		f.terminateContainer("survival-0", initContainers, naming.ContainerTemplate, corev1.ContainerStateTerminated{
			ExitCode: 1, Message: "server.template, layer 2 (claim maps, path /lobby): the directory does not exist",
		})
		f.reconcileAndExpect(serverKind, "survival-0", "Ready",
			"False PrepareFailed: Preparing the game failed: server.template, layer 2 (claim maps, path /lobby): the directory does not exist")
		f.reconcileUntilStable(serverGroupKind, "survival")
		Expect(f.get.groupStatus("survival").ConsecutiveFailures).To(HaveValue(BeEquivalentTo(1)))
	})

	It("is named in the status while its claim is not mounted", func() {
		createOrdinalWithTemplate(templateLayers(false))
		f.kubelet.setPodStatus("survival-0", func(pod *corev1.Pod) {
			pod.Status.Phase = corev1.PodPending
			pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReadyToStartContainers, Status: corev1.ConditionFalse}}
		})
		f.reconcileUntilStable(serverKind, "survival-0")
		Expect(f.get.serverCondition("survival-0", "Ready")).To(And(
			HavePrefix("False GameNotReady"), ContainSubstring("has not mounted the pod's volumes yet. server.template uses maps"),
			ContainSubstring("kubectl describe pod survival-0 -n "+f.namespace)))
	})

	It("that Kubernetes does not support retires no running server", func() {
		name := f.createHub(1, 4)[0]
		f.startServer(name, 0)
		f.kubernetesVersion = "v1.33.0"
		editAndReconcile("hub", func(g *v1alpha1.ServerGroup) { g.Spec.Server.Template = templateLayers(true) })
		Expect(f.get.groupCondition("hub", "Accepted")).To(HavePrefix("False TemplateUnsupported"))
		Expect(f.get.servers()).To(HaveLen(1))
		Expect(f.get.servers()[0].Spec.RetireReason).To(BeEmpty(), "no replacement could be created")
	})

	It("is accepted if the Kubernetes version cannot be read", func() {
		f.kubernetesVersion = ""
		group := newEphemeralGroup()
		group.Spec.Server.Template = templateLayers(true)
		f.createNetworkWith(group)
		Expect(f.get.groupCondition("hub", "Accepted")).To(HavePrefix("True"))
	})
})

func templateLayers(image bool) []v1alpha1.TemplateLayer {
	layers := []v1alpha1.TemplateLayer{
		{FromGameImage: "/data"}, {PersistentVolumeClaim: v1alpha1.LocalReference{Name: "maps"}, Path: "/lobby"},
	}
	if image {
		layers = append(layers, v1alpha1.TemplateLayer{
			Image: "images.test/plugins@sha256:4355a46b19d348dc2f57c046f8ef63d4538ebb936000f3c9ee954a27460dd865",
		})
	}
	return layers
}

// createOrdinalWithTemplate creates the Network, the group "survival" with these layers, and the
// pod of survival-0.
func createOrdinalWithTemplate(layers []v1alpha1.TemplateLayer) {
	GinkgoHelper()
	group := newPersistentGroup(1)
	group.Spec.Server.Template = layers
	f.createNetworkWith(group)
	f.reconcileUntilStable(serverKind, "survival-0")
}
