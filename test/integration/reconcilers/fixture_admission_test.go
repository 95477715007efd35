// SPDX-License-Identifier: Apache-2.0

package reconcilers

import (
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// waitForRefusal creates an object as a dry run until the API server refuses it with this message.
// Admission reads quotas, LimitRanges, policies, namespaces and ServiceAccounts from caches. A spec
// cannot repeat its reconcile instead, because the first one may already create the object.
func (f *fixture) waitForRefusal(object client.Object, message string) {
	GinkgoHelper()
	object.SetNamespace(f.namespace)
	Eventually(func() error {
		return f.Client.Create(f.ctx, object.DeepCopyObject().(client.Object), client.DryRunAll)
	}, 30*time.Second, 20*time.Millisecond).Should(MatchError(ContainSubstring(message)))
}

// newProbePod returns a pod that runs as user 1000 and has no resources.
func newProbePod() *corev1.Pod {
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: "probe"}}
	pod.Spec.SecurityContext = &corev1.PodSecurityContext{RunAsUser: new(int64(1000))}
	pod.Spec.Containers = []corev1.Container{{Name: "probe", Image: "example.test/probe"}}
	return pod
}

// exhaustPodQuota makes the quota "pods" refuse every pod, and returns the quota.
func (f *fixture) exhaustPodQuota() *corev1.ResourceQuota {
	GinkgoHelper()
	quota := &corev1.ResourceQuota{ObjectMeta: metav1.ObjectMeta{Name: "pods"}, Spec: corev1.ResourceQuotaSpec{Hard: zeroPods()}}
	f.create(quota)
	quota.Status.Hard, quota.Status.Used = zeroPods(), zeroPods()
	Expect(f.Client.Status().Update(f.ctx, quota)).To(Succeed())
	f.waitForRefusal(newProbePod(), "exceeded quota")
	return quota
}

// limitPodMemory makes a LimitRange refuse every pod.
func (f *fixture) limitPodMemory() {
	GinkgoHelper()
	f.create(&corev1.LimitRange{ObjectMeta: metav1.ObjectMeta{Name: "tiny"}, Spec: corev1.LimitRangeSpec{Limits: []corev1.LimitRangeItem{{
		Type: corev1.LimitTypePod, Max: corev1.ResourceList{corev1.ResourceMemory: *quantity("1Mi")},
	}}}})
	f.waitForRefusal(newProbePod(), "maximum memory usage")
}

// enforcePodSecurity makes the namespace enforce the level baseline or restricted.
func (f *fixture) enforcePodSecurity(level string) {
	GinkgoHelper()
	namespace := &corev1.Namespace{}
	Expect(f.Client.Get(f.ctx, client.ObjectKey{Name: f.namespace}, namespace)).To(Succeed())
	namespace.Labels["pod-security.kubernetes.io/enforce"] = level
	Expect(f.Client.Update(f.ctx, namespace)).To(Succeed())
	pod := newProbePod()
	pod.Spec.HostPID = true
	f.waitForRefusal(pod, `violates PodSecurity "`+level)
}
