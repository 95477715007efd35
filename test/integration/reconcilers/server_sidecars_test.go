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
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

var _ = Describe("A server with the user's containers", Label("server", "sidecars"), func() {
	const server = "survival-0"

	BeforeEach(func() {
		group := newPersistentGroup(1)
		group.Spec.InitContainers = []v1alpha1.Container{{Name: "fetch", Image: "images.test/tools:1"}}
		group.Spec.Sidecars = []v1alpha1.Container{{Name: "backup", Image: "images.test/tools:1"}}
		f.createNetworkWith(group)
		f.reconcileUntilStable(serverKind, server)
	})

	It("stays Ready while a sidecar crashes, and names the sidecar", func() {
		f.startServer(server, 3)
		for range 4 {
			stopContainers("backup")
			Expect(f.get.serverCondition(server, "SidecarsRunning")).To(Equal(
				"False SidecarNotRunning: container backup of pod survival-0 exited with code 7. Read the log: kubectl logs survival-0 -c backup -n " + f.namespace))
			Expect(f.get.serverStatus(server).Phase).To(Equal(v1alpha1.ServerReady))
			stopContainers()
			Expect(f.get.serverCondition(server, "SidecarsRunning")).To(HavePrefix("True"))
		}
		Expect(f.get.serverStatus(server).Phase).To(Equal(v1alpha1.ServerReady))
		Expect(f.takeEvents()).To(ContainSubstring("Warning SidecarNotRunning"))
	})

	It("is joinable through the proxies while a sidecar crashes", func() {
		f.startServer(server, 3)
		stopContainers("backup")
		f.reconcile(serverGroupKind, "survival")
		Expect(f.get.groupCondition("survival", "Joinable")).NotTo(HavePrefix("False"))
	})

	It("loses readiness if the agent stops beside a crashed sidecar", func() {
		f.startServer(server, 3)
		stopContainers("backup", naming.ContainerAgent)
		Expect(f.get.serverStatus(server).Phase).To(Equal(v1alpha1.ServerStarting))
	})

	It("loses readiness if its node goes down while a sidecar is crashed", func() {
		f.startServer(server, 3)
		stopContainers("backup")
		f.nodes.stopNode1()
		f.reconcileAndExpect(serverKind, server, "Ready", "False NodeNotReady")
	})

	It("blames a sidecar only until the game has started", func() {
		f.terminateContainer(server, initContainers, "backup", corev1.ContainerStateTerminated{StartedAt: metav1.NewTime(f.clock.Now())})
		f.reconcileAndExpect(serverGroupKind, "survival", "StartBlocked", "True CrashLoopBackoff: container backup of pod survival-0 exited with code 0")
		stopContainers("backup")
		f.reconcileAndExpect(serverGroupKind, "survival", "StartBlocked", "False")
	})

	It("fails if an init container fails, without quoting it", func() {
		f.terminateContainer(server, initContainers, "fetch", corev1.ContainerStateTerminated{
			ExitCode: 2, Message: "password", StartedAt: metav1.NewTime(f.clock.Now()),
		})
		readLog := "log: kubectl logs survival-0 -c fetch -n " + f.namespace
		Expect(f.get.serverCondition(server, "Ready")).To(HavePrefix(
			"False PrepareFailed: Preparing the game failed: container fetch of pod survival-0 exited with code 2. Read the " + readLog))
		f.reconcileUntilStable(serverGroupKind, "survival")
		Expect(f.get.groupCondition("survival", "StartBlocked")).To(Equal(
			"True PrepareFailed: container fetch of pod survival-0 exited with code 2. Read the " + readLog))
	})
})

// stopContainers simulates a kubelet that runs a pod in which only the named sidecars have crashed,
// and reconciles the Server survival-0.
func stopContainers(crashed ...string) {
	GinkgoHelper()
	const name = "survival-0"
	f.kubelet.runPod(name)
	f.kubelet.setPodStatus(name, func(pod *corev1.Pod) {
		states := map[string]corev1.ContainerStatus{}
		for _, container := range crashed {
			pod.Status.Conditions[0] = corev1.PodCondition{Type: corev1.PodReady, Status: corev1.ConditionFalse, Reason: "ContainersNotReady"}
			states[container] = corev1.ContainerStatus{
				Name:  container,
				State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "CrashLoopBackOff", Message: "back-off 10s"}},
				LastTerminationState: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{
					ExitCode: 7, StartedAt: metav1.NewTime(f.clock.Now().Add(-time.Second)), FinishedAt: metav1.NewTime(f.clock.Now()),
				}},
			}
		}
		pod.Status.InitContainerStatuses = nil
		for _, container := range []string{naming.ContainerAgent, "backup"} {
			status, found := states[container]
			if !found {
				status = corev1.ContainerStatus{Name: container, Ready: true, State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}}
			}
			pod.Status.InitContainerStatuses = append(pod.Status.InitContainerStatuses, status)
		}
	})
	f.reconcileUntilStable(serverKind, name)
}

var _ = Describe("An exposed world with a sidecar", Label("servergroup", "crashes"), func() {
	It("is not joinable while the sidecar is down", func() {
		group := newPersistentGroup(1)
		group.Spec.Server.Authentication, group.Spec.Expose.Type = v1alpha1.AuthenticationGame, v1alpha1.ServiceNodePort
		group.Spec.Sidecars = []v1alpha1.Container{{Name: "backup", Image: "images.test/tools:1"}}
		f.createNetworkWith(group)
		f.startServer("survival-0", 1)
		stopContainers("backup")
		f.reconcileAndExpect(serverGroupKind, "survival", "Joinable", "False SidecarNotRunning: no player can connect through spec.expose")
		Expect(get[corev1.Service]("survival-game").Spec.PublishNotReadyAddresses).To(BeFalse())
		stopContainers()
		f.reconcile(serverGroupKind, "survival")
		Expect(f.get.groupCondition("survival", "Joinable")).NotTo(HavePrefix("False"))
	})
})
