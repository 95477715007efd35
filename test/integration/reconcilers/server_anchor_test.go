// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package reconcilers

import (
	"slices"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

var _ = Describe("The second owner of a server pod", Label("server", "cleanup"), func() {
	removeOwner := func(pod, kind string) {
		GinkgoHelper()
		edit(pod, func(p *corev1.Pod) {
			p.OwnerReferences = slices.DeleteFunc(p.OwnerReferences, func(o metav1.OwnerReference) bool { return o.Kind == kind })
		})
	}

	It("is added to a running pod without replacing it", func() {
		name := f.startEmptyHub(1)[0]
		// Simulate a pod from an earlier release, whose only owner was its Server.
		removeOwner(name, "ConfigMap")
		before := get[corev1.Pod](name)
		f.reconcile(serverKind, name)
		after := get[corev1.Pod](name)
		Expect(after.UID).To(Equal(before.UID))
		Expect(after.Spec).To(Equal(before.Spec))
		Expect(after.OwnerReferences).To(HaveExactElements(
			podspec.ControlledBy(podspec.KindServer, get[v1alpha1.Server](name)),
			podspec.Anchor(get[corev1.ConfigMap](naming.ChannelConfigMap).UID),
		))
	})

	It("does not keep a pod whose Server is deleted before its status names the pod", func() {
		name := f.createHub(1, 1)[0]
		f.reconcile(serverKind, name)
		server := get[v1alpha1.Server](name)
		Expect(f.Client.Status().Patch(f.ctx, server, client.RawPatch(types.MergePatchType, []byte(`{"status":null}`)))).To(Succeed())
		f.delete(server)
		removeOwner(name, "Server")
		f.reconcileUntilStable(serverKind, name)
		Expect(f.isDeleted(&corev1.Pod{}, name)).To(BeTrue())
	})

	It("keeps the pod only while its Server exists", func() {
		names := f.startEmptyHub(2)
		for _, name := range names {
			// The garbage collector removes this owner reference when the Server is deleted,
			// because the pod has a second owner.
			removeOwner(name, "Server")
		}
		f.forceDelete(get[v1alpha1.Server](names[0]))
		Expect(f.sweepOrphans(&emptyCacheClient{Client: f.cache})).To(Succeed())
		Expect(f.isDeleted(&corev1.Pod{}, names[0])).To(BeTrue())
		Expect(f.isDeleted(&corev1.Pod{}, names[1])).To(BeFalse(), "the Server is missing only from the cache")
	})
})
