// SPDX-License-Identifier: Apache-2.0

package reconcilers

import (
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/testing/kubelet"
)

// The API server runs without a scheduler, kubelets or a storage driver. These helpers do their
// work.

// schedule binds an unscheduled pod to a node. It alternates between the two nodes.
func (f *fixture) schedule(pod *corev1.Pod) {
	GinkgoHelper()
	if pod.Spec.NodeName == "" {
		f.scheduledPods++
		f.bind(pod.Name, []string{node2, node1}[f.scheduledPods%2])
	}
}

// bind binds a pod to a node.
func (f *fixture) bind(pod, node string) {
	GinkgoHelper()
	Expect(kubelet.Bind(f.ctx, f.Client, get[corev1.Pod](pod), node)).To(Succeed())
}

// setPodStatus simulates a kubelet that updates a pod's status. It first schedules the pod if
// necessary.
func (f *fixture) setPodStatus(name string, change func(*corev1.Pod)) {
	GinkgoHelper()
	pod := get[corev1.Pod](name)
	f.schedule(pod)
	pod = get[corev1.Pod](name)
	change(pod)
	Expect(f.Client.Status().Update(f.ctx, pod)).To(Succeed())
}

// runPod marks a pod as running and ready.
func (f *fixture) runPod(name string) {
	GinkgoHelper()
	f.setPodStatus(name, func(pod *corev1.Pod) {
		kubelet.SetReady(pod, "10.0.0.9")
		pod.Status.Conditions = append(pod.Status.Conditions, corev1.PodCondition{Type: corev1.PodReadyToStartContainers, Status: corev1.ConditionTrue})
		if pod.Status.StartTime == nil {
			pod.Status.StartTime = new(metav1.NewTime(f.clock.Now()))
		}
	})
}

// runPodOn binds a pod to a node and marks it as running and ready.
func (f *fixture) runPodOn(pod, node string) {
	GinkgoHelper()
	f.bind(pod, node)
	f.runPod(pod)
}

// runProxies runs all proxy pods and reconciles the ProxyGroup "front".
func (f *fixture) runProxies() {
	GinkgoHelper()
	for _, name := range f.proxyNames() {
		f.runPod(name)
	}
	f.reconcileUntilStable(proxyGroupKind, "front")
}

// exitGame sets the status of a pod whose game container has exited with this code. With
// restartPolicy Always, the container is in CrashLoopBackOff.
func (f *fixture) exitGame(name string, code int32) {
	GinkgoHelper()
	f.setPodStatus(name, func(pod *corev1.Pod) {
		game := kubelet.Exited(pod, podspec.ContainerServer, corev1.ContainerStateTerminated{ExitCode: code, FinishedAt: metav1.NewTime(f.clock.Now())})
		pod.Status.Phase, pod.Status.ContainerStatuses = corev1.PodRunning, []corev1.ContainerStatus{game}
		pod.Status.Conditions = nil
	})
}

// terminateContainer marks a container as terminated and reconciles the Server. Unless
// restartPolicy is Never, the container is in CrashLoopBackOff.
func (f *fixture) terminateContainer(
	name string, statuses func(*corev1.PodStatus) *[]corev1.ContainerStatus,
	container string, termination corev1.ContainerStateTerminated,
) {
	GinkgoHelper()
	f.setPodStatus(name, func(pod *corev1.Pod) {
		*statuses(&pod.Status) = []corev1.ContainerStatus{kubelet.Exited(pod, container, termination)}
		pod.Status.Conditions = nil
	})
	f.reconcileUntilStable(serverKind, name)
}

func initContainers(status *corev1.PodStatus) *[]corev1.ContainerStatus {
	return &status.InitContainerStatuses
}

func mainContainers(status *corev1.PodStatus) *[]corev1.ContainerStatus {
	return &status.ContainerStatuses
}

// removePod simulates a kubelet that removes a pod after all containers have stopped.
func (f *fixture) removePod(name string) {
	GinkgoHelper()
	Expect(kubelet.Remove(f.ctx, f.Client, get[corev1.Pod](name))).To(Succeed())
}

// cordonNode marks a node as unschedulable until the spec ends.
func (f *fixture) cordonNode(name string) {
	f.setUnschedulable(name, true)
	DeferCleanup(f.setUnschedulable, name, false)
}

func (f *fixture) setUnschedulable(name string, unschedulable bool) {
	GinkgoHelper()
	var node corev1.Node
	Expect(f.Client.Get(f.ctx, client.ObjectKey{Name: name}, &node)).To(Succeed())
	after := node.DeepCopy()
	after.Spec.Unschedulable = unschedulable
	Expect(f.Client.Patch(f.ctx, after, client.MergeFrom(&node))).To(Succeed())
}

// bindClaim simulates a provisioner. It binds the claim of survival-0 to a volume of the given
// size.
func (f *fixture) bindClaim(size string) {
	GinkgoHelper()
	edit(claimName, func(c *corev1.PersistentVolumeClaim) { c.Spec.VolumeName = "volume-" + f.namespace })
	f.setClaimStatus(func(status *corev1.PersistentVolumeClaimStatus) {
		status.Phase = corev1.ClaimBound
		status.Capacity = corev1.ResourceList{corev1.ResourceStorage: *quantity(size)}
	})
}

// setClaimStatus simulates a resizer or a kubelet that updates the status of survival-0's claim.
func (f *fixture) setClaimStatus(change func(*corev1.PersistentVolumeClaimStatus)) {
	GinkgoHelper()
	claim := f.claim()
	change(&claim.Status)
	Expect(f.Client.Status().Update(f.ctx, claim)).To(Succeed())
}

// setFileSystemResizePending simulates a resizer that has grown the volume but not its file system.
// It sets the claim's FileSystemResizePending condition.
func (f *fixture) setFileSystemResizePending(name string, since time.Time) {
	GinkgoHelper()
	claim := get[corev1.PersistentVolumeClaim](name)
	claim.Status.Conditions = []corev1.PersistentVolumeClaimCondition{{
		Type: corev1.PersistentVolumeClaimFileSystemResizePending, Status: corev1.ConditionTrue, LastTransitionTime: metav1.NewTime(since),
	}}
	Expect(f.Client.Status().Update(f.ctx, claim)).To(Succeed())
}
