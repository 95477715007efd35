// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package reconcilers

import (
	"context"
	"errors"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/job"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
)

// patchRefuser refuses each patch, like an outdated admission policy.
type patchRefuser struct{ client.Client }

func (patchRefuser) Patch(_ context.Context, object client.Object, _ client.Patch, _ ...client.PatchOption) error {
	return apierrors.NewForbidden(corev1.Resource("persistentvolumeclaims"), object.GetName(), errors.New("denied by policy"))
}

var _ = Describe("A Restore", Label("backup"), func() {
	It("fills a new claim in an empty namespace, and says how to use it", func() {
		f.admission.enforcePodSecurity("restricted")
		Expect(createRestore("early").succeeded()).To(HavePrefix("Unknown GroupNotFound"))
		r := createRestore("rescued", func(r *v1alpha1.Restore) {
			r.Spec.Repository, r.Spec.Size, r.Spec.Source.Namespace = testRepository, quantity("2Gi"), "lost"
		})
		Expect(r.job()).To(Equal(job.Spec{
			Name: "rescued", World: job.World{Namespace: "lost", Group: "survival", Ordinal: new(int32(0))}, CapacityBytes: 2 << 30,
		}))
		Expect(get[v1alpha1.Restore]("rescued").Status.ClaimName).To(Equal("rescued"))

		r.exit(goodResult)
		f.cache.Client = patchRefuser{f.Client}
		r.expect("Unknown PermissionDenied")
		f.cache.Client = f.Client
		r.expect("True Completed: snapshot abababab (3 files, 2.0 KiB) is restored to claim rescued and verified")
		Expect(r.succeeded()).To(HaveSuffix("spec.storage.existingClaims of ServerGroup survival: {ordinal: 0, name: rescued}"))
		Expect(get[corev1.PersistentVolumeClaim]("rescued")).To(And(HaveField("Labels", worldLabels("survival")), HaveField("OwnerReferences", BeEmpty())))
		Expect(r.hasPod()).To(BeFalse())
	})

	It("stages a snapshot beside a running game, and changes no claim", func() {
		f.admission.enforcePodSecurity("restricted")
		createStoppedWorld()
		f.startServer("survival-0", 2)
		stageFor := func(ordinal *int32, title string) func(*v1alpha1.Restore) {
			return func(r *v1alpha1.Restore) {
				r.Spec.Stage, r.Spec.TargetOrdinal, r.Spec.Source.Title = new(true), ordinal, title
			}
		}
		Expect(createRestore("nowhere", stageFor(nil, "")).succeeded()).To(HavePrefix("False ClaimNotUsable: spec.stage needs spec.targetOrdinal"))
		Expect(createRestore("missing", stageFor(new(int32(5)), "")).succeeded()).To(HavePrefix("False ClaimNotUsable: claim survival-5-data does not exist"))
		Expect(createRestore("foreign", stageFor(new(int32(0)), "ada")).succeeded()).To(ContainSubstring("differs from source.title"))

		before := f.get.claim()
		r := createRestore("staged", stageFor(new(int32(0)), ""))
		Expect(r.job()).To(And(HaveField("Stage", true), HaveField("Agent", BeNil())))
		pod := get[corev1.Pod](get[v1alpha1.Restore]("staged").Status.PodName)
		Expect(podspec.RunClaim(pod)).To(Equal(claimName))
		Expect(pod.Annotations).To(HaveKeyWithValue(podspec.AnnotationServerPod, string(get[corev1.Pod]("survival-0").UID)))
		Expect(pod.Spec.InitContainers).To(ContainElement(HaveField("Name", "selinux")))
		r.exit(goodResult)
		r.expect("True Completed: snapshot abababab (3 files, 2.0 KiB) is verified in replaced-worlds/snapshot-abababab on claim " + claimName)
		Expect(f.get.claim()).To(Equal(before))
	})

	It("lets a server that names its claim start only after it has succeeded", func() {
		createStoppedWorld()
		f.assignClaims("survival", map[int32]string{0: "rescued"})
		r := createRestore("rescued")
		r.exit(goodResult)
		f.expectWaitForClaim("survival-0", "ClaimNotRestored: claim rescued does not hold a complete world until Restore rescued has succeeded")
		r.expect("True")
		Expect(r.succeeded()).To(HaveSuffix("ServerGroup survival gives it to ordinal 0"))
		f.startServer("survival-0", 0)
		Expect(podspec.WorldClaim(get[corev1.Pod]("survival-0"))).To(Equal("rescued"))

		By("being applied again")
		before := get[corev1.PersistentVolumeClaim]("rescued")
		f.delete(r.object)
		again := createRestore("rescued")
		Expect(again.succeeded()).To(And(HavePrefix("False ClaimExists"), ContainSubstring("An earlier Restore has already written to the claim")))
		Expect(again.hasPod()).To(BeFalse())
		Expect(get[corev1.PersistentVolumeClaim]("rescued")).To(Equal(before))
	})

	It("leaves a claim that no server and no backup uses if it fails and is deleted", func() {
		createStoppedWorld()
		r := createRestore("broken")
		r.exit(job.Result{Failure: job.VerificationFailed, Message: "a file differs."})
		r.expect("False VerificationFailed: a file differs. Claim broken is incomplete")
		f.delete(r.object)
		f.assignClaims("survival", map[int32]string{0: "broken"})
		f.expectWaitForClaim("survival-0", "ClaimNotRestored")
		Expect(createBackup("nightly").succeeded()).To(HavePrefix("False ClaimNotUsable: claim broken does not hold a complete world"))
		Expect(createRestore("broken").succeeded()).To(HavePrefix("False ClaimExists"))
	})

	It("creates no claim that a pod would mount at once, or that a server would create", func() {
		createStoppedWorld()
		f.foreign.createPodOnClaim("files", "wanted")
		Expect(createRestore("wanted").succeeded()).To(HavePrefix("Unknown ClaimInUse: pod files references claim wanted"))
		Expect(f.isGone(&corev1.PersistentVolumeClaim{}, "wanted")).To(BeTrue())

		for name, claim := range map[string]string{"survival-1-data": "", "named": "creative-0-data"} {
			restore := get[v1alpha1.Restore]("wanted")
			restore.ObjectMeta, restore.Spec.ClaimName = metav1.ObjectMeta{Namespace: f.namespace, Name: name}, claim
			Expect(f.Client.Create(f.ctx, restore)).To(MatchError(ContainSubstring("must not be named like <group>-<ordinal>-data")))
		}
	})
})
