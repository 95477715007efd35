// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package reconcilers

import (
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

var _ = Describe("The claim of a Server", coreRules, Label("server", "storage"), func() {
	It("is not mounted until it has the managed-by label", func() {
		f.createPersistentGroup()
		createForeignClaim()
		f.takeEvents()
		for range 3 {
			result := f.reconcileUntilStable(serverKind, "survival-0")
			Expect(result.RequeueAfter).To(Equal(30*time.Second), "a claim without the label triggers no watch event")
			Expect(f.get.serverCondition("survival-0", "Accepted")).To(And(
				HavePrefix("False ClaimNotOurs: claim survival-0-data "),
				ContainSubstring("spawnery.cloud/managed-by=spawnery-operator to hand it over")))
			Expect(f.get.serverStatus("survival-0").Phase).To(Equal(v1alpha1.ServerPending), "a waiting server does not fail")
			Expect(f.get.serverStatus("survival-0").StartedAt).To(BeNil(), "the startup deadline has not started")
			f.clock.Step(time.Hour)
		}
		Expect(f.takeEvents()).To(MatchRegexp("^Warning ClaimNotOurs [^\n]*$"), "repeated reconciles record only one event")
		f.reconcileUntilStable(serverGroupKind, "survival")
		Expect(f.get.groupStatus("survival").ConsecutiveFailures).To(HaveValue(BeZero()))
		Expect(f.get.pods(naming.RoleServer)).To(BeEmpty())

		By("adding the label")
		edit(claimName, func(c *corev1.PersistentVolumeClaim) { c.Labels = naming.ManagedLabels() })
		f.reconcileAndExpect(serverKind, "survival-0", "Accepted", "True Accepted")
		Expect(f.get.pods(naming.RoleServer)).To(HaveLen(1), "the label is enough to hand the claim over")
		Expect(f.get.serverStatus("survival-0").StartedAt.Time).To(BeTemporally("~", f.clock.Now(), time.Second))
		Expect(f.get.claim().Labels).To(Equal(naming.ManagedLabels()), "the operator adds no labels")
	})

	It("is created after a foreign claim with its name is deleted", func() {
		f.createPersistentGroup()
		createForeignClaim()
		f.reconcileUntilStable(serverKind, "survival-0")
		edit(claimName, func(c *corev1.PersistentVolumeClaim) { c.Finalizers = nil })
		f.delete(f.get.claim())
		f.reconcileUntilStable(serverKind, "survival-0")
		Expect(f.get.claim().Labels).To(HaveKeyWithValue(naming.LabelManagedBy, naming.ManagedBy))
		Expect(f.get.serverStatus("survival-0").PodName).To(Equal("survival-0"))
	})

	// The existing claim differs from the group's spec in its labels, StorageClass and access mode.
	// It must still be mounted, because it holds the world.
	It("is mounted unchanged if it already exists", func() {
		f.createPersistentGroup()
		claim := podspec.BuildDataClaim(get[v1alpha1.ServerGroup]("survival"), 0)
		claim.Labels[naming.LabelGroup], claim.Labels[naming.LabelNetwork], claim.Labels[naming.LabelServer] = "other", "other", "other-7"
		claim.Spec.StorageClassName = new("fast")
		claim.Spec.AccessModes = []corev1.PersistentVolumeAccessMode{corev1.ReadWriteMany}
		f.create(claim)
		before := f.get.claim()
		f.reconcileUntilStable(serverKind, "survival-0")
		Expect(f.get.serverStatus("survival-0").PodName).To(Equal("survival-0"))
		Expect(f.get.claim()).To(Equal(before))
	})

	It("is not mounted while it is terminating", func() {
		f.createPersistentGroup()
		before := createProtectedClaim()
		f.delete(f.get.claim())
		f.reconcileUntilStable(serverKind, "survival-0")
		f.reconcileAfter(24*time.Hour, serverKind, "survival-0")
		Expect(f.get.serverCondition("survival-0", "Accepted")).To(And(
			HavePrefix("False ClaimTerminating: claim survival-0-data is being deleted"),
			ContainSubstring("an empty claim is created"), ContainSubstring("kubernetes.io/pvc-protection")))
		Expect(f.get.pods(naming.RoleServer)).To(BeEmpty(), "a pod would block the deletion of the claim")
		Expect(f.get.serverStatus("survival-0").Phase).To(Equal(v1alpha1.ServerPending), "a waiting server does not fail")
		removeClaimFinalizers()
		f.reconcileUntilStable(serverKind, "survival-0")
		Expect(f.get.claim().UID).NotTo(Equal(before))
		Expect(f.get.serverStatus("survival-0").PodName).To(Equal("survival-0"))
		Expect(f.get.serverCondition("survival-0", "Accepted")).To(HavePrefix("True Accepted"))
	})

	It("is reported if it is deleted while the server runs", func() {
		f.createPersistentGroup()
		createProtectedClaim()
		f.startServer("survival-0", 1)
		f.delete(f.get.claim())
		edit("survival", func(g *v1alpha1.ServerGroup) { g.Spec.Storage.Size = quantity("2Gi") })
		f.reconcileUntilStable(serverKind, "survival-0")
		Expect(f.get.serverStatus("survival-0").Phase).To(Equal(v1alpha1.ServerReady), "the server keeps running")
		Expect(f.get.serverCondition("survival-0", "Accepted")).To(And(
			HavePrefix("False ClaimTerminating"), ContainSubstring("as soon as pod survival-0 stops"), ContainSubstring("files export survival-0")))
		Expect(f.get.claim().Spec.Resources.Requests.Storage().String()).To(Equal("1Gi"), "a terminating claim is not resized")
	})

	It("can lose its labels without stopping the server", func() {
		f.startSurvival(1)
		edit(claimName, func(c *corev1.PersistentVolumeClaim) { c.Labels = nil })
		f.reconcileUntilStable(serverKind, "survival-0")
		Expect(f.get.serverStatus("survival-0").Phase).To(Equal(v1alpha1.ServerReady))
		Expect(f.get.claim().Labels).To(BeEmpty())
		f.exitAndReconcile("survival-0", 1)
		Expect(f.get.serverStatus("survival-0").Phase).To(Equal(v1alpha1.ServerFailed))
	})

	It("is kept when the group is deleted", func() {
		f.startSurvival(0)
		before := f.get.claim()
		f.delete(get[v1alpha1.ServerGroup]("survival"))
		f.deleteServer("survival-0")
		Expect(f.get.claim().UID).To(Equal(before.UID))
		Expect(f.get.claim().OwnerReferences).To(BeEmpty())
		Expect(f.get.claim().DeletionTimestamp).To(BeNil())
	})

	It("gets storage.annotations only when it is created", func() {
		f.createPersistentGroup()
		f.reconcileUntilStable(serverKind, "survival-0")
		edit("survival", func(g *v1alpha1.ServerGroup) {
			g.Spec.Replicas, g.Spec.Storage.Annotations = new(int32(2)), map[string]string{"volumeType": "local"}
		})
		hash := get[v1alpha1.Server]("survival-0").Spec.PodHash
		f.reconcileUntilStable(serverGroupKind, "survival")
		for _, name := range []string{"survival-0", "survival-1"} {
			f.reconcileUntilStable(serverKind, name)
		}
		Expect(f.get.claim().Annotations).NotTo(HaveKey("volumeType"))
		Expect(get[corev1.PersistentVolumeClaim]("survival-1-data").Annotations).To(HaveKeyWithValue("volumeType", "local"))
		Expect(get[v1alpha1.Server]("survival-1").Spec.PodHash).To(Equal(hash), "storage settings do not change the pod digest")
	})
})

// createForeignClaim creates the claim of survival-0 with all labels except managed-by.
func createForeignClaim() {
	GinkgoHelper()
	claim := podspec.BuildDataClaim(get[v1alpha1.ServerGroup]("survival"), 0)
	delete(claim.Labels, naming.LabelManagedBy)
	f.create(claim)
}

// createProtectedClaim creates the claim of survival-0 with the pvc-protection finalizer, and
// returns its UID.
func createProtectedClaim() types.UID {
	GinkgoHelper()
	claim := podspec.BuildDataClaim(get[v1alpha1.ServerGroup]("survival"), 0)
	claim.Finalizers = []string{"kubernetes.io/pvc-protection"}
	f.create(claim)
	return claim.UID
}

func removeClaimFinalizers() {
	GinkgoHelper()
	edit(claimName, func(c *corev1.PersistentVolumeClaim) { c.Finalizers = nil })
}
