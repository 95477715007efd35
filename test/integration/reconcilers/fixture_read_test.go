// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package reconcilers

import (
	"reflect"
	"slices"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	kstatus "sigs.k8s.io/cli-utils/pkg/kstatus/status"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// reader reads the objects of a spec from the API server. Its methods are f.get.
type reader struct{ api *apiServer }

func (r reader) claim() *corev1.PersistentVolumeClaim {
	GinkgoHelper()
	return read[corev1.PersistentVolumeClaim](r.api, claimName)
}

func (r reader) serverStatus(name string) v1alpha1.ServerStatus {
	GinkgoHelper()
	return read[v1alpha1.Server](r.api, name).Status
}

func (r reader) groupStatus(name string) v1alpha1.ServerGroupStatus {
	GinkgoHelper()
	return read[v1alpha1.ServerGroup](r.api, name).Status
}

func (r reader) proxyGroupStatus() v1alpha1.ProxyGroupStatus {
	GinkgoHelper()
	return read[v1alpha1.ProxyGroup](r.api, "front").Status
}

func (r reader) networkCondition(name, conditionType string) string {
	GinkgoHelper()
	return formatCondition(read[v1alpha1.Network](r.api, name).Status.Conditions, conditionType)
}

func (r reader) groupCondition(name, conditionType string) string {
	GinkgoHelper()
	return formatCondition(r.groupStatus(name).Conditions, conditionType)
}

func (r reader) serverCondition(name, conditionType string) string {
	GinkgoHelper()
	return formatCondition(r.serverStatus(name).Conditions, conditionType)
}

func (r reader) proxyGroupCondition(conditionType string) string {
	GinkgoHelper()
	return formatCondition(r.proxyGroupStatus().Conditions, conditionType)
}

func (r reader) servers() []v1alpha1.Server {
	GinkgoHelper()
	var list v1alpha1.ServerList
	Expect(r.api.Client.List(r.api.ctx, &list, client.InNamespace(r.api.namespace))).To(Succeed())
	return list.Items
}

func (r reader) pods(role naming.Role) []corev1.Pod {
	GinkgoHelper()
	var list corev1.PodList
	Expect(r.api.Client.List(r.api.ctx, &list, client.InNamespace(r.api.namespace),
		client.MatchingLabels{naming.LabelRole: string(role)})).To(Succeed())
	return list.Items
}

func (r reader) serverNames() []string {
	return namesOf(r.servers(), func(*v1alpha1.Server) bool { return true })
}

func (r reader) terminatingServers() []string {
	return namesOf(r.servers(), func(server *v1alpha1.Server) bool { return server.DeletionTimestamp != nil })
}

// serversExcept returns the names of all Servers except the known ones.
func (r reader) serversExcept(known ...string) []string { return without(r.serverNames(), known) }

func (r reader) activeServersExcept(known ...string) []string {
	return without(r.activeServers(), known)
}

// activeServers returns the sorted names of the Servers that are neither deleted nor retired.
func (r reader) activeServers() []string {
	names := namesOf(r.servers(), func(server *v1alpha1.Server) bool {
		return server.DeletionTimestamp == nil && server.Spec.RetireReason == ""
	})
	slices.Sort(names)
	return names
}

func (r reader) retireReason(name string) v1alpha1.RetireReason {
	GinkgoHelper()
	return read[v1alpha1.Server](r.api, name).Spec.RetireReason
}

// occupiedPods returns the names of a role's pods that are labelled as occupied.
func (r reader) occupiedPods(role naming.Role) []string {
	return namesOf(r.pods(role), func(pod *corev1.Pod) bool { return naming.OccupancyOf(pod) == naming.Occupied })
}

// consecutiveFailures returns status.consecutiveFailures of the group "survival".
func (r reader) consecutiveFailures() int {
	return int(*r.groupStatus("survival").ConsecutiveFailures)
}

// proxyNames returns the names of the proxy pods that are not terminating.
func (r reader) proxyNames() []string {
	return namesOf(r.pods(naming.RoleProxy), func(pod *corev1.Pod) bool { return pod.DeletionTimestamp == nil })
}

// onlyNewProxy expects exactly one proxy besides the given ones and returns its name.
func (r reader) onlyNewProxy(before ...string) string {
	GinkgoHelper()
	now := without(r.proxyNames(), before)
	Expect(now).To(HaveLen(1))
	return now[0]
}

func (r reader) boosts() []v1alpha1.ScaleBoost {
	GinkgoHelper()
	var list v1alpha1.ScaleBoostList
	Expect(r.api.Client.List(r.api.ctx, &list, client.InNamespace(r.api.namespace))).To(Succeed())
	return list.Items
}

func (r reader) unstructured(kind client.Object, name string) *unstructured.Unstructured {
	GinkgoHelper()
	object := &unstructured.Unstructured{}
	object.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(reflect.TypeOf(kind).Elem().Name()))
	Expect(r.api.Client.Get(r.api.ctx, r.api.key(name), object)).To(Succeed())
	return object
}

// health returns the health that the kstatus library computes for an object, as "Status: message".
// It also checks that the script for Argo CD gives the same result.
func (r reader) health(kind client.Object, name string) string {
	GinkgoHelper()
	object := r.unstructured(kind, name)
	result, err := kstatus.Compute(object)
	Expect(err).NotTo(HaveOccurred())
	expectArgoAgrees(object, result)
	return result.Status.String() + ": " + result.Message
}

// namesOf returns the names of the objects that match.
func namesOf[T any, P pointerTo[T]](objects []T, matches func(P) bool) []string {
	var names []string
	for i := range objects {
		if object := P(&objects[i]); matches(object) {
			names = append(names, object.GetName())
		}
	}
	return names
}

func without(names, known []string) []string {
	var rest []string
	for _, name := range names {
		if !slices.Contains(known, name) {
			rest = append(rest, name)
		}
	}
	return rest
}
