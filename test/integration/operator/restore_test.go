// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package operator

import (
	"slices"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/testing/testenv"
)

// Velero restores some kinds first, and all others in alphabetical order (vmware-tanzu/velero
// v1.18.1, defaultRestorePriorities in pkg/cmd/server/config). Pods therefore come before their
// groups, and Servers after them.
var (
	unownedKinds = []string{"PersistentVolumeClaim.v1.", "ServiceAccount.v1.", "Secret.v1.", "ConfigMap.v1."}
	laterKinds   = []string{
		"Pod.v1.", "Service.v1.", "NetworkPolicy.v1.networking.k8s.io", "Network.v1alpha1.spawnery.cloud",
		"PodDisruptionBudget.v1.policy", "ProxyGroup.v1alpha1.spawnery.cloud", "ServerGroup.v1alpha1.spawnery.cloud", serverKind,
	}
	ownedKinds = []string{"Pod.v1.", "Service.v1.", "NetworkPolicy.v1.networking.k8s.io", "PodDisruptionBudget.v1.policy", serverKind}
)

const serverKind = "Server.v1alpha1.spawnery.cloud"

var _ = Describe("A namespace that has lost its owner references", Ordered, ContinueOnFailure, orderLong, Label("restore"), func() {
	var (
		c      *cluster
		backup map[string][]unstructured.Unstructured
	)
	createGroups := func() {
		proxies, hub := newProxyGroup(), newHubGroup()
		proxies.Spec.Expose = v1alpha1.Expose{Type: v1alpha1.ExposeClusterIP, ClusterIP: v1alpha1.ExposeByClusterIP{Address: "play.example.org"}}
		c.create(proxies, hub, newSurvivalGroup(1))
	}

	BeforeAll(func() {
		c = startCluster((*testenv.Env).Namespace)
		c.StartControllers(GinkgoTB(), "garbage-collector-controller")
		c.startManager()
		c.kubelet.setPlayers("survival-0", 1)
		c.create(newNetwork())
		createGroups()
		c.waitForRecovery()
		Eventually(c.servers).Should(HaveLen(3), "the hub's extra server from the start is deleted")
		backup = map[string][]unstructured.Unstructured{}
		for _, kind := range slices.Concat(unownedKinds, laterKinds) {
			backup[kind] = c.listKinds(kind)
			Expect(backup[kind]).NotTo(BeEmpty(), kind)
		}
	})

	Context("after a restore", func() {
		var target *cluster
		// restore creates the objects of some kinds. Like Velero, it skips those that exist.
		restore := func(prepare func(*unstructured.Unstructured), kinds ...string) {
			GinkgoHelper()
			for _, kind := range kinds {
				for _, saved := range backup[kind] {
					object := saved.DeepCopy()
					object.SetNamespace(target.namespace)
					prepare(object)
					Expect(client.IgnoreAlreadyExists(c.Client.Create(ctx, object))).To(Succeed(), kind)
				}
			}
		}

		BeforeEach(func() {
			target = &cluster{Env: c.Env, namespace: c.Namespace(GinkgoTB())}
			target.kubelet = newFakeKubelet(c.Client, target.namespace, c.clock)
			runPeriodically(target.kubelet.syncPods)
			restore(resetLikeVelero, unownedKinds...)
			claim := target.claim("survival-0-data")
			DeferCleanup(func() { Expect(target.claim(claim.Name)).To(Equal(claim), "the claim must not change") })
		})

		It("recovers in Velero's order, and keeps the world's pod and the Service", func() {
			restore(resetLikeVelero, laterKinds[:len(laterKinds)-1]...)
			service := target.uids("Service.v1.")
			pod := target.uids("Pod.v1.")["Pod/survival-0"]
			By("restoring the Servers after the groups have created their own")
			Eventually(target.survivalServers).Should(HaveLen(1))
			Eventually(target.hubServers).Should(HaveLen(2))
			restore(resetLikeVelero, serverKind)
			target.waitForRecovery()
			Expect(target.server("survival-0").Status.PodUID).To(BeEquivalentTo(pod))
			Expect(target.uids("Service.v1.")).To(Equal(service))
		})

		It("recovers in the opposite order", func() {
			kinds := slices.Clone(laterKinds)
			slices.Reverse(kinds)
			restore(resetLikeVelero, kinds...)
			target.waitForRecovery()
		})

		It("recovers if the owner references name the old UIDs", func() {
			restore(func(object *unstructured.Unstructured) {
				owners := object.GetOwnerReferences()
				resetLikeVelero(object)
				object.SetOwnerReferences(owners)
			}, laterKinds...)
			target.waitForRecovery()
		})
	})

	It("replaces nothing when the groups are deleted with --cascade=orphan and applied again", func() {
		before := c.uids(ownedKinds...)
		for _, group := range []client.Object{c.proxyGroup(), c.group("hub"), c.group("survival")} {
			Expect(c.Client.Delete(ctx, group, client.PropagationPolicy(metav1.DeletePropagationOrphan))).To(Succeed())
		}
		Eventually(c.listKinds).WithArguments("ProxyGroup.v1alpha1.spawnery.cloud", "ServerGroup.v1alpha1.spawnery.cloud").Should(BeEmpty())
		createGroups()
		c.waitForRecovery()
		Expect(c.uids(ownedKinds...)).To(Equal(before))
	})

	It("replaces nothing when the references are removed from running objects", func() {
		before := c.uids(ownedKinds...)
		for _, object := range c.listKinds(ownedKinds...) {
			Expect(c.Client.Patch(ctx, &object, client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"ownerReferences":null}}`)))).To(Succeed())
		}
		c.waitForRecovery()
		Expect(c.uids(ownedKinds...)).To(Equal(before))
	})
})

// resetLikeVelero removes the fields that Velero does not restore. Labels, annotations and
// finalizers stay (vmware-tanzu/velero v1.18.1, pkg/restore/restore.go and pkg/restore/actions).
func resetLikeVelero(object *unstructured.Unstructured) {
	for _, field := range []string{"uid", "resourceVersion", "generation", "creationTimestamp", "ownerReferences"} {
		unstructured.RemoveNestedField(object.Object, "metadata", field)
	}
	for _, field := range []string{"nodeName", "priority", "clusterIP", "clusterIPs"} {
		unstructured.RemoveNestedField(object.Object, "spec", field)
	}
	unstructured.RemoveNestedField(object.Object, "status")
}

// listKinds returns the namespace's objects of the given kinds, each written as Kind.version.group.
func (c *cluster) listKinds(kinds ...string) []unstructured.Unstructured {
	GinkgoHelper()
	var all []unstructured.Unstructured
	for _, kind := range kinds {
		parsed, _ := schema.ParseKindArg(kind)
		var list unstructured.UnstructuredList
		list.SetGroupVersionKind(*parsed)
		Expect(c.Client.List(ctx, &list, client.InNamespace(c.namespace))).To(Succeed())
		all = append(all, list.Items...)
	}
	return all
}

// uids returns the UIDs of the namespace's objects of the given kinds, by Kind/name.
func (c *cluster) uids(kinds ...string) map[string]types.UID {
	GinkgoHelper()
	all := map[string]types.UID{}
	for _, object := range c.listKinds(kinds...) {
		all[object.GetKind()+"/"+object.GetName()] = object.GetUID()
	}
	return all
}

// waitForRecovery waits until every object has a controller that exists, the groups report no
// conflict, and the servers are Ready.
func (c *cluster) waitForRecovery() {
	GinkgoHelper()
	Eventually(func(g Gomega) {
		existing := c.uids(laterKinds...)
		for _, name := range []string{
			"Service/" + naming.ProxyServiceName("front"), "NetworkPolicy/hub-server", "NetworkPolicy/survival-server",
			"PodDisruptionBudget/front-proxy", "PodDisruptionBudget/hub-server", "PodDisruptionBudget/survival-server",
		} {
			g.Expect(existing).To(HaveKey(name))
		}
		for _, object := range c.listKinds(ownedKinds...) {
			name, owner := object.GetKind()+"/"+object.GetName(), metav1.GetControllerOf(&object)
			g.Expect(object.GetDeletionTimestamp()).To(BeNil(), name)
			g.Expect(owner).NotTo(BeNil(), name)
			g.Expect(existing).To(HaveKeyWithValue(owner.Kind+"/"+owner.Name, owner.UID), name)
		}
		for _, conditions := range [][]metav1.Condition{
			c.proxyGroup().Status.Conditions, c.group("hub").Status.Conditions, c.group("survival").Status.Conditions,
		} {
			g.Expect(apimeta.FindStatusCondition(conditions, v1alpha1.ConditionAccepted)).To(HaveField("Status", metav1.ConditionTrue))
		}
		g.Expect(c.server("survival-0").Status.Phase).To(Equal(v1alpha1.ServerReady))
		g.Expect(len(c.readyHubs())).To(BeNumerically(">=", 2))
		var proxies corev1.PodList
		g.Expect(c.Client.List(ctx, &proxies, client.InNamespace(c.namespace),
			client.MatchingLabels(naming.GroupPods(naming.RoleProxy, "front")))).To(Succeed())
		g.Expect(proxies.Items).To(HaveLen(1))
	}).WithPolling(4 * pollInterval).Should(Succeed())
}
