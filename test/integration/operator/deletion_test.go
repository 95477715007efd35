// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package operator

import (
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/testing/testenv"
)

var _ = Describe("A server with players, under Kubernetes' garbage collector", Ordered, ContinueOnFailure, Label("deletion"), func() {
	var c *cluster

	BeforeAll(func() {
		c = startCluster((*testenv.Env).Namespace)
		c.StartControllers(GinkgoTB(), "garbage-collector-controller")
		c.startManager()
		c.create(newNetwork())
	})

	// expectDrain checks that the pod runs until its players have left, and that it is then deleted.
	expectDrain := func(pod *corev1.Pod) {
		GinkgoHelper()
		current := func() (*corev1.Pod, error) {
			found := &corev1.Pod{}
			return found, c.Client.Get(ctx, c.key(pod.Name), found)
		}
		drainingServer := And(
			HaveField("Status.Phase", v1alpha1.ServerDraining),
			// A foreground or orphan deletion adds a finalizer. Wait until the garbage collector
			// has removed it.
			HaveField("Finalizers", ConsistOf(v1alpha1.FinalizerDrain)),
		)
		Eventually(c.server).WithArguments(pod.Name).Should(drainingServer)
		Consistently(current, 500*time.Millisecond, pollInterval).Should(And(HaveField("UID", pod.UID), HaveField("DeletionTimestamp", BeNil())))
		Expect(c.server(pod.Name)).To(drainingServer)

		serverUID := c.server(pod.Name).UID
		c.kubelet.setPlayers(pod.Name, 0)
		Eventually(c.server).WithArguments(pod.Name).ShouldNot(HaveField("UID", serverUID))
		if found, err := current(); !apierrors.IsNotFound(err) {
			Expect(found.UID).NotTo(Equal(pod.UID), "the pod outlived its Server")
		}
		Expect(c.claim(naming.DataClaimName(pod.Name)).DeletionTimestamp).To(BeNil())
	}

	DescribeTable("is drained before its pod is deleted",
		func(group string, kind podspec.Kind, policy metav1.DeletionPropagation) {
			pod := c.startOccupiedWorld(group)
			var deleted client.Object = c.group(group)
			if kind == podspec.KindServer {
				deleted = c.server(pod.Name)
			}
			Expect(c.Client.Delete(ctx, deleted, client.PropagationPolicy(policy))).To(Succeed())
			expectDrain(pod)
		},
		Entry("when the Server is deleted in the foreground", "alpha", podspec.KindServer, metav1.DeletePropagationForeground),
		Entry("when the Server is deleted in the background", "beta", podspec.KindServer, metav1.DeletePropagationBackground),
		Entry("when the Server is deleted with the orphan policy", "gamma", podspec.KindServer, metav1.DeletePropagationOrphan),
		Entry("when the group is deleted in the foreground", "delta", podspec.KindServerGroup, metav1.DeletePropagationForeground),
		Entry("when the group is deleted in the background", "epsilon", podspec.KindServerGroup, metav1.DeletePropagationBackground),
	)

	It("keeps its pod when the channel ConfigMap is deleted", func() {
		pod := c.startOccupiedWorld("zeta")
		var configMap corev1.ConfigMap
		Expect(c.Client.Get(ctx, c.key(naming.ChannelConfigMap), &configMap)).To(Succeed())
		owner := HaveField("OwnerReferences", ContainElement(HaveField("UID", configMap.UID)))
		Expect(pod).To(owner)

		Expect(c.Client.Delete(ctx, &configMap, client.PropagationPolicy(metav1.DeletePropagationForeground))).To(Succeed())
		Eventually(func(g Gomega) {
			g.Expect(c.Client.Get(ctx, c.key(pod.Name), pod)).To(Succeed())
			g.Expect(pod).NotTo(owner)
		}).Should(Succeed())
		Expect(pod.DeletionTimestamp).To(BeNil())
		Expect(metav1.IsControlledBy(pod, c.server(pod.Name))).To(BeTrue())
	})
})

// startOccupiedWorld creates a Persistent group with one server and a player, and returns the pod.
func (c *cluster) startOccupiedWorld(name string) *corev1.Pod {
	GinkgoHelper()
	group := newSurvivalGroup(1)
	group.Name = name
	group.Spec.Drain.TimeoutSeconds = 600
	server := naming.PersistentServerName(name, 0)
	c.kubelet.setPlayers(server, 1)
	c.create(group)
	Eventually(c.server).WithArguments(server).Should(And(
		HaveField("Status.Phase", v1alpha1.ServerReady), HaveField("Status.Players", HaveValue(BeEquivalentTo(1)))))
	pod := &corev1.Pod{}
	Expect(c.Client.Get(ctx, c.key(server), pod)).To(Succeed())
	return pod
}
