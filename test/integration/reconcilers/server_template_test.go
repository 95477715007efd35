// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package reconcilers

import (
	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

var _ = Describe("A world with a template in the game's image", Label("server"), func() {
	It("pulls that image as the group says, and reports a map that was left out", func() {
		const server = "survival-0"
		group := newPersistentGroup(1)
		group.Spec.ImagePullPolicy, group.Spec.Server.Template = "Always", []v1alpha1.TemplateLayer{{FromGameImage: "/maps"}}
		f.createNetworkWith(group)
		f.reconcileUntilStable(serverKind, server)
		pod, pulls := get[corev1.Pod](server), HaveField("ImagePullPolicy", corev1.PullAlways)
		Expect(pod.Spec.InitContainers).To(ContainElement(And(HaveField("Name", naming.ContainerImage), pulls)))
		Expect(pod.Spec.Containers[0].ImagePullPolicy).To(Equal(corev1.PullIfNotPresent), "a restart of the game keeps the image that was checked")
		Expect(pod.Spec.InitContainers).To(ContainElement(And(HaveField("Name", naming.ContainerTemplate), pulls)))
		f.kubelet.setPodStatus(server, func(pod *corev1.Pod) {
			completed := corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{Message: "world was kept"}}
			pod.Status.InitContainerStatuses = []corev1.ContainerStatus{{Name: naming.ContainerTemplate, State: completed}}
		})
		f.startServer(server, 0)
		Expect(f.get.serverCondition(server, "TemplateCopied")).To(MatchRegexp("^False WorldLeftOut: world was kept.*kubectl spawnery files import " + server))
	})

	It("names a jar that an update has not replaced", func() {
		const server = "survival-0"
		group := newPersistentGroup(1)
		group.Spec.Server.Template = []v1alpha1.TemplateLayer{{FromGameImage: "/content"}}
		f.createNetworkWith(group)
		f.reconcileUntilStable(serverKind, server)
		f.kubelet.setPodStatus(server, func(pod *corev1.Pod) {
			completed := corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{Message: serverspec.JarsKept + "plugins/Shop.jar"}}
			pod.Status.InitContainerStatuses = []corev1.ContainerStatus{{Name: naming.ContainerTemplate, State: completed}}
		})
		f.startServer(server, 0)
		Expect(f.get.serverCondition(server, "TemplateCopied")).To(MatchRegexp("^False JarKept: .*were kept: plugins/Shop.jar. .*delete them"))
	})
})

var _ = Describe("A world that cannot restore a setting", Label("server"), func() {
	It("reports the note of the container prepare, but not its failure", func() {
		const server = "survival-0"
		f.createNetworkWith(newPersistentGroup(1))
		f.reconcileUntilStable(serverKind, server)
		endPrepare := func(code int32) {
			f.kubelet.setPodStatus(server, func(pod *corev1.Pod) {
				ended := corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: code, Message: "level-name was kept"}}
				pod.Status.InitContainerStatuses = []corev1.ContainerStatus{{Name: naming.ContainerPrepare, State: ended}}
			})
		}
		endPrepare(1)
		f.reconcileUntilStable(serverKind, server)
		Expect(get[v1alpha1.Server](server).Status.Conditions).NotTo(ContainElement(HaveField("Type", "SettingsRestored")))
		endPrepare(0)
		f.startServer(server, 0)
		Expect(f.get.serverCondition(server, "SettingsRestored")).To(Equal("False SettingKept: level-name was kept"))
	})
})

var _ = Describe("A world with a folder that belongs to root", Label("server"), func() {
	It("names the folder and the remedy", func() {
		const server = "survival-0"
		f.createNetworkWith(newPersistentGroup(1))
		f.reconcileUntilStable(serverKind, server)
		f.kubelet.setPodStatus(server, func(pod *corev1.Pod) {
			ended := corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{Message: serverspec.FoldersOfRoot + "plugins"}}
			pod.Status.InitContainerStatuses = []corev1.ContainerStatus{{Name: naming.ContainerPrepare, State: ended}}
		})
		f.reconcileUntilStable(serverKind, server)
		Expect(f.get.serverCondition(server, "FoldersWritable")).To(MatchRegexp("^False FolderOwnedByRoot: .*root: plugins.*files sftp"))
		Expect(get[v1alpha1.Server](server).Status.Conditions).NotTo(ContainElement(HaveField("Type", "SettingsRestored")))
	})
})
