// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package reconcilers

import (
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/observe"
)

var _ = Describe("A Server that missed a deadline", Label("server", "recovery"), func() {
	It("returns to service with its own pod, even if its group has given up", func() {
		name := f.startWithBrokenOrdinal(1)
		f.advanceUntilFailures(6)
		pod := get[corev1.Pod](name).UID
		f.clock.Step(time.Minute)
		f.kubelet.runPod(name)
		f.reconcileUntilStable(serverKind, name)
		Expect(f.get.serverCondition(name, "Ready")).To(HavePrefix("False StartupTimeout"), "the agent has not reported yet")

		expectReturnToService(name, "survival")
		Expect(get[corev1.Pod](name).UID).To(Equal(pod))
		Expect(f.get.groupStatus("survival").Phase).To(Equal(v1alpha1.GroupReady))

		By("waiting until its retention would have ended")
		f.clock.Step(2 * time.Hour)
		f.reconcileAll()
		Expect(f.get.serverStatus(name).Phase).To(Equal(v1alpha1.ServerReady))
	})

	It("returns to an Ephemeral group, which deletes the replacement above maxReplicas", func() {
		name := f.createHub(1, 1)[0]
		f.reconcileUntilStable(serverKind, name)
		f.reconcileAfter(5*time.Minute, serverKind, name)
		f.reconcileAfter(10*time.Second, serverGroupKind, "hub")
		Expect(f.get.groupStatus("hub").ConsecutiveFailures).To(HaveValue(BeEquivalentTo(1)))
		Expect(f.get.serversExcept(name)).To(HaveLen(1))

		f.kubelet.runPod(name)
		expectReturnToService(name, "hub")
		Expect(f.get.activeServers()).To(ConsistOf(name))
	})

	It("stops moving its players when its game responds again", func() {
		name, hang := f.startHungServer()
		hang()
		f.clock.Step(5 * time.Minute)
		f.repeatReport(name, 5*time.Second, hang)
		f.expectHungServerReplaced(name)
		expectReturnToService(name, "hub")
	})

	It("stays Failed in an Ephemeral group if it failed for another reason", func() {
		name := f.startEmptyHub(1)[0]
		for range 3 {
			loseReadiness(name)
			f.reportAndReconcile(name, 0)
		}
		Expect(f.get.serverCondition(name, "Ready")).To(HavePrefix("False Flapping"))
	})
})

// expectReturnToService reports a ready game with one player. It expects that the Server is Ready
// and that its group has no failures.
func expectReturnToService(name, group string) {
	GinkgoHelper()
	f.reportAndReconcile(name, 1)
	status := f.get.serverStatus(name)
	Expect(status.Phase).To(Equal(v1alpha1.ServerReady))
	Expect(observe.DoorOf(&status)).To(Equal(agentv1alpha1.AdmissionState_ADMISSION_STATE_OPEN))
	Expect(status.FailedAt).To(BeNil())
	Expect(status.DrainStartedAt).To(BeNil(), "a later drain gets its full timeout")
	f.reconcileUntilStable(serverGroupKind, group)
	Expect(f.get.groupStatus(group).ConsecutiveFailures).To(HaveValue(BeZero()))
}
