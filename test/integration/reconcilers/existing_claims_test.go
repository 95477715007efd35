// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package reconcilers

import (
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
	"github.com/spawnery/spawnery-operator/internal/manager/claims/live"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

var _ = Describe("An existing claim", Label("server", "storage", "import"), func() {
	It("is waited for until it exists, is safe, is handed over and is free", func() {
		group := newPersistentGroup(1)
		group.Spec.Storage.ExistingClaims = []v1alpha1.ExistingClaim{{Ordinal: new(int32(0)), Name: "old", SubPath: "games/mc"}}
		group.Spec.VolumeMounts = []v1alpha1.VolumeMount{{Name: "data", MountPath: "/logs", SubPathExpr: "logs/$(SPAWNERY_SERVER)"}}
		f.createNetworkWith(group)
		f.expectWaitForClaim("survival-0", "ClaimNotFound: claim old does not exist")
		Expect(claimStates()).To(BeEmpty(), "the operator creates no claim")

		f.foreign.createClaim("old", "")
		edit("old", func(c *corev1.PersistentVolumeClaim) {
			c.OwnerReferences = []metav1.OwnerReference{{APIVersion: "apps/v1", Kind: "StatefulSet", Name: "mc", UID: "1"}}
		})
		f.expectWaitForClaim("survival-0", "ClaimNotRetained: claim old is owned by StatefulSet mc")
		edit("old", func(c *corev1.PersistentVolumeClaim) { c.OwnerReferences = nil })
		f.expectWaitForClaim("survival-0", "ClaimNotOurs: claim old has not been handed over")

		pod := f.foreign.createPodOnClaim("mc-0", "old")
		edit("old", func(c *corev1.PersistentVolumeClaim) { c.Labels = worldLabels("survival") })
		f.expectWaitForClaim("survival-0", "ClaimInUse: claim old is mounted by pod mc-0, which can write")
		f.delete(pod)
		f.expectWaitForClaim("survival-0", "ClaimInUse: claim old is mounted by pod mc-0, which is still terminating")
		f.reconcileUntilStable(serverGroupKind, "survival")
		Expect(f.get.groupCondition("survival", "StartBlocked")).To(ContainSubstring("claim old is mounted by pod mc-0"))

		before := get[corev1.PersistentVolumeClaim]("old")
		f.kubelet.releasePod(pod)
		f.startServer("survival-0", 0)
		started := get[corev1.Pod]("survival-0")
		Expect(podspec.WorldClaim(started)).To(Equal("old"))
		for _, container := range []corev1.Container{started.Spec.InitContainers[0], started.Spec.Containers[0]} {
			Expect(container.VolumeMounts).To(ContainElement(corev1.VolumeMount{Name: "data", MountPath: "/data", SubPath: "games/mc"}))
		}
		Expect(started.Spec.Containers[0].VolumeMounts).To(ContainElement(HaveField("SubPathExpr", "games/mc/logs/$(SPAWNERY_SERVER)")))
		Expect(get[corev1.PersistentVolumeClaim]("old")).To(Equal(before), "the operator does not change the claim")
		Expect(claimStates()).To(Equal(map[string]claims.State{"old": claims.InService}))
	})

	It("replaces the claim of one running ordinal, once it is usable", func() {
		f.startOrdinals(2)
		f.assignClaims("survival", map[int32]string{0: "restored"})
		Expect(f.get.terminatingServers()).To(BeEmpty(), "a wrong name stops no server")
		Expect(f.get.groupCondition("survival", "Progressing")).To(ContainSubstring("survival-0 is not recreated yet: claim restored does not exist"))
		Expect(f.reconcile(serverGroupKind, "survival").RequeueAfter).To(Equal(5 * time.Second))

		f.foreign.createClaim("restored", "survival")
		pod := f.foreign.createPodOnClaim("restore", "restored")
		f.reconcileUntilStable(serverGroupKind, "survival")
		Expect(f.get.groupCondition("survival", "Progressing")).To(ContainSubstring("claim restored is mounted by pod restore"))
		f.kubelet.setPodStatus(pod.Name, func(p *corev1.Pod) { p.Status.Phase = corev1.PodSucceeded })
		f.reconcileUntilStable(serverGroupKind, "survival")
		Expect(f.get.terminatingServers()).To(Equal([]string{"survival-0"}))
		Expect(claimStates()).To(HaveEach(claims.InService))

		f.finishDrain("survival-0")
		f.startServer("survival-0", 0)
		f.reconcileUntilStable(serverGroupKind, "survival")
		Expect(podspec.WorldClaim(get[corev1.Pod]("survival-0"))).To(Equal("restored"))
		Expect(f.get.groupCondition("survival", "Progressing")).To(HavePrefix("False Settled"))
		Expect(claimStates()).To(Equal(map[string]claims.State{
			"restored": claims.InService, "survival-0-data": claims.Orphaned, "survival-1-data": claims.InService,
		}))
	})

	It("replaces no server if it is the ordinal's default claim", func() {
		f.startOrdinals(1)
		f.assignClaims("survival", map[int32]string{0: "survival-0-data"})
		Expect(f.get.groupCondition("survival", "Progressing")).To(HavePrefix("False Settled"))
	})

	It("can be swapped between two ordinals, also with a stale cache and a new manager", func() {
		f.startOrdinals(2)
		f.assignClaims("survival", map[int32]string{0: "survival-1-data", 1: "survival-0-data"})
		Expect(f.get.terminatingServers()).To(Equal([]string{"survival-1"}))
		f.finishDrain("survival-1")
		f.reconcileUntilStable(serverKind, "survival-1")
		f.reconcileUntilStable(serverGroupKind, "survival")
		Expect(f.get.terminatingServers()).To(Equal([]string{"survival-0"}))
		f.expectWaitForClaim("survival-1", "ClaimInUse: claim survival-0-data is mounted by pod survival-0 of ServerGroup survival")
		f.finishDrain("survival-0")
		f.reconcileUntilStable(serverKind, "survival-1")
		Expect(podspec.WorldClaim(get[corev1.Pod]("survival-1"))).To(Equal("survival-0-data"))

		By("undoing the swap before survival-0 has a pod")
		f.restartManager()
		f.cache.hidePods = true
		edit("survival", func(g *v1alpha1.ServerGroup) { g.Spec.Storage.ExistingClaims = nil })
		f.expectWaitForClaim("survival-0", "ClaimInUse: claim survival-0-data is mounted by pod survival-1")
	})

	It("stops no ordinal for the claim of an ordinal that cannot leave it", func() {
		f.startOrdinals(2)
		f.assignClaims("survival", map[int32]string{0: "missing", 1: "survival-0-data"})
		Expect(f.get.terminatingServers()).To(BeEmpty())
		Expect(f.get.groupCondition("survival", "Progressing")).To(ContainSubstring("claim survival-0-data is mounted by pod survival-0"))
	})

	It("belongs to one group, and is not mounted twice when it changes the group", func() {
		f.startOrdinals(1)
		other := newPersistentGroup(1)
		other.Name = "creative"
		f.create(other)
		f.assignClaims("creative", map[int32]string{0: "survival-0-data"})
		f.expectWaitForClaim("creative-0", "ClaimNotOurs: claim survival-0-data belongs to ServerGroup survival")
		edit(claimName, func(c *corev1.PersistentVolumeClaim) { c.Labels = worldLabels("creative") })
		f.expectWaitForClaim("creative-0", "ClaimInUse: claim survival-0-data is mounted by pod survival-0")

		f.removeServerPod("survival-0")
		f.reconcileUntilStable(serverGroupKind, "survival")
		f.expectWaitForClaim("survival-0", "ClaimNotOurs: claim survival-0-data belongs to ServerGroup creative")
		f.reconcileUntilStable(serverKind, "creative-0")
		Expect(podspec.WorldClaim(get[corev1.Pod]("creative-0"))).To(Equal(claimName))
	})

	It("is waited for while a server of another group can write to it", func() {
		f.createNetwork()
		f.foreign.createClaim("shared", "survival")
		other := newPersistentGroup(1)
		other.Name = "creative"
		shareClaim(other, "shared")
		f.create(other)
		f.reconcileUntilStable(serverGroupKind, "creative")
		f.startServer("creative-0", 0)

		f.create(newPersistentGroup(1))
		f.assignClaims("survival", map[int32]string{0: "shared"})
		f.expectWaitForClaim("survival-0", "ClaimInUse: claim shared is mounted by pod creative-0 of ServerGroup creative, which can write")
		f.restartManager()
		f.cache.hidePods = true
		f.expectWaitForClaim("survival-0", "ClaimInUse: claim shared is mounted by pod creative-0")
		f.cache.hidePods = false
		f.kubelet.removePod("creative-0")
		f.reconcileUntilStable(serverKind, "survival-0")
		Expect(podspec.WorldClaim(get[corev1.Pod]("survival-0"))).To(Equal("shared"))
	})

	DescribeTable("moves out of the group's volumes after the other ordinals have let go of it", func(before, after map[int32]string, order []string) {
		f.createNetwork()
		group := newPersistentGroup(2)
		shareClaim(group, "shared")
		f.create(group)
		f.foreign.createClaim("shared", "survival")
		f.foreign.createClaim("own", "survival")
		f.assignClaims("survival", before)
		f.startServer("survival-0", 1)
		f.startServer("survival-1", 1)

		edit("survival", func(g *v1alpha1.ServerGroup) { g.Spec.Volumes, g.Spec.VolumeMounts = nil, nil })
		f.assignClaims("survival", after)
		for _, name := range order {
			Expect(f.get.terminatingServers()).To(Equal([]string{name}))
			f.finishDrain(name)
			f.startServer(name, 0)
			f.reconcileUntilStable(serverGroupKind, "survival")
		}
		Expect(podspec.WorldClaim(get[corev1.Pod](order[1]))).To(Equal("shared"))
		Expect(f.get.groupCondition("survival", "Progressing")).To(HavePrefix("False Settled"))
	},
		Entry("to the lowest ordinal", nil, map[int32]string{0: "shared"}, []string{"survival-1", "survival-0"}),
		Entry("to the highest ordinal", nil, map[int32]string{1: "shared"}, []string{"survival-0", "survival-1"}),
		Entry("beside an ordinal that keeps its existing claim",
			map[int32]string{1: "own"}, map[int32]string{0: "shared", 1: "own"}, []string{"survival-1", "survival-0"}),
	)

	DescribeTable("stops no server and starts none if no pod could mount it", func(spec corev1.PersistentVolumeClaimSpec, phase corev1.PersistentVolumeClaimPhase, cause string) {
		f.startOrdinals(1)
		claim := podspec.BuildDataClaim(newPersistentGroup(1), 0)
		claim.ObjectMeta = metav1.ObjectMeta{Name: "broken", Labels: worldLabels("survival")}
		claim.Spec.VolumeName, claim.Spec.VolumeMode = spec.VolumeName, spec.VolumeMode
		f.create(claim)
		claim.Status.Phase = phase
		Expect(f.Client.Status().Update(f.ctx, claim)).To(Succeed())

		f.assignClaims("survival", map[int32]string{0: "broken"})
		Expect(f.get.terminatingServers()).To(BeEmpty())
		Expect(f.get.groupCondition("survival", "Progressing")).To(ContainSubstring("survival-0 is not recreated yet: claim broken " + cause))

		edit("survival", func(g *v1alpha1.ServerGroup) { g.Spec.Replicas = new(int32(2)) })
		f.assignClaims("survival", map[int32]string{1: "broken"})
		f.expectWaitForClaim("survival-1", "ClaimNotUsable: claim broken "+cause)
	},
		Entry("Lost", corev1.PersistentVolumeClaimSpec{VolumeName: "pv"}, corev1.ClaimLost, "has lost its volume"),
		Entry("Pending for a named volume", corev1.PersistentVolumeClaimSpec{VolumeName: "pv"}, corev1.ClaimPending, "is not bound"),
		Entry("Block", corev1.PersistentVolumeClaimSpec{VolumeName: "pv", VolumeMode: new(corev1.PersistentVolumeBlock)}, corev1.ClaimBound, "has volumeMode Block"),
	)

	It("is expanded, and is adopted with a restored pod", func() {
		f.startOrdinals(1)
		f.storage.bindClaim("1Gi")
		f.removeServerPod("survival-0")
		f.delete(get[v1alpha1.ServerGroup]("survival"))
		edit(claimName, func(c *corev1.PersistentVolumeClaim) { c.Labels = worldLabels("creative") })
		other := newPersistentGroup(1)
		other.Name, other.Spec.Storage.Size = "creative", quantity("2Gi")
		f.create(other)
		f.assignClaims("creative", map[int32]string{0: claimName})
		f.startServer("creative-0", 0)
		Expect(f.get.serverStatus("creative-0").StorageResizeError).To(
			ContainSubstring(`"survival-0-data" is forbidden`), "the claim has no class that allows the expansion")

		By("replacing the Server with one that expects another claim")
		edit("creative-0", func(p *corev1.Pod) { p.OwnerReferences = nil })
		f.forceDelete(get[v1alpha1.Server]("creative-0"))
		f.assignClaims("creative", map[int32]string{0: "missing"})
		f.reconcileUntilStable(serverKind, "creative-0")
		Expect(get[v1alpha1.Server]("creative-0").Spec.ClaimName).To(Equal(claimName))
		Expect(claimStates()).To(Equal(map[string]claims.State{claimName: claims.InService}))
	})
})

func worldLabels(group string) map[string]string {
	return map[string]string{naming.LabelManagedBy: naming.ManagedBy, v1alpha1.LabelWorldOf: group}
}

// shareClaim gives all servers of a group a writable mount of a claim.
func shareClaim(group *v1alpha1.ServerGroup, claim string) {
	group.Spec.Volumes = []v1alpha1.Volume{{Name: "shared", PersistentVolumeClaim: v1alpha1.ClaimVolume{ClaimName: claim}}}
	group.Spec.VolumeMounts = []v1alpha1.VolumeMount{{Name: "shared", MountPath: "/shared"}}
}

func claimStates() map[string]claims.State {
	GinkgoHelper()
	inventory, err := live.Inventory(f.ctx, f.Client, f.namespace)
	Expect(err).NotTo(HaveOccurred())
	states := map[string]claims.State{}
	for _, claim := range inventory.Claims {
		states[claim.Name] = claim.State
	}
	return states
}
