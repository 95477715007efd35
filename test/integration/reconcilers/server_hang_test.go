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
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

var _ = Describe("A Server that stops reporting players", Label("server"), func() {
	It("is failed, drained and replaced if its game hangs", func() {
		name, hang := f.startHungServer()
		f.repeatReport(name, 5*time.Minute, hang)
		Expect(f.get.serverStatus(name).Phase).To(Equal(v1alpha1.ServerReady), "the game may still recover")
		Expect(f.get.occupiedPods(naming.RoleServer)).To(BeEmpty(), "the group has not been reconciled yet")
		f.reconcile(serverGroupKind, "hub")
		Expect(f.get.occupiedPods(naming.RoleServer)).To(ConsistOf(name), "a server with an unknown player count is occupied")
		f.repeatReport(name, 5*time.Second, hang)
		f.expectHungServerReplaced(name)
	})

	// On a real cluster, the pod's readiness probe also fails while the game hangs.
	It("is also replaced if the hang makes its pod unready", func() {
		name, hang := f.startHungServer()
		f.repeatReport(name, 20*time.Second, hang)
		f.kubelet.setPodStatus(name, func(pod *corev1.Pod) { pod.Status.Conditions = nil })
		f.reconcileUntilStable(serverKind, name)
		Expect(f.get.serverStatus(name).Phase).To(Equal(v1alpha1.ServerStarting), "the server gets no new players")
		f.repeatReport(name, 280*time.Second, hang)
		Expect(f.get.serverStatus(name).Phase).To(Equal(v1alpha1.ServerStarting))
		f.repeatReport(name, 5*time.Second, hang)
		f.expectHungServerReplaced(name)
	})

	// The agent does not notice the hang. It keeps sending the last player count with its old
	// SampledAt.
	It("counts as hung if its agent keeps sending an old count", func() {
		name := f.startEmptyHub(1)[0]
		f.reportAndReconcile(name, 3)
		sampledAt := f.clock.Now()
		repeat := func() {
			f.agents.sendSampledAt(name, &agentv1alpha1.ServerReport{
				GameState: agentv1alpha1.GameState_GAME_STATE_READY, Online: 3, Slots: 50, JoinsOpen: true,
				Forwarding: agentv1alpha1.ForwardingState_FORWARDING_STATE_ACTIVE,
			}, sampledAt)
		}
		f.repeatReport(name, 305*time.Second, repeat)
		Expect(f.get.serverStatus(name).Phase).To(Equal(v1alpha1.ServerReady))
		Expect(f.get.serverStatus(name).Players).To(BeNil(), "a stale count is treated as unknown")
		f.repeatReport(name, 5*time.Second, repeat)
		f.expectHungServerReplaced(name)
	})

	It("keeps running if only its agent is unreachable", func() {
		name := f.startEmptyHub(1)[0]
		f.reportAndReconcile(name, 3)
		f.agents.session(name).Close()
		f.repeatReport(name, 20*time.Minute, func() {})
		f.resyncHub()
		status := f.get.serverStatus(name)
		Expect(status.Phase).To(Equal(v1alpha1.ServerReady))
		Expect(status.Registered).To(HaveValue(BeTrue()), "players can stay on the server and reconnect to it")
		Expect(status.ReadinessLosses).To(HaveValue(BeZero()))
		Expect(status.Players).To(BeNil())
		Expect(f.get.serversExcept(name)).To(BeEmpty())
		Expect(f.get.groupStatus("hub").FreeSlots).To(HaveValue(BeZero()), "the server's seats do not count as free")
		Expect(naming.OccupancyOf(get[corev1.Pod](name))).To(Equal(naming.Occupied))
	})
})

// hungGameReport returns an agent's report of a hung game with three players.
func hungGameReport() *agentv1alpha1.ServerReport {
	return &agentv1alpha1.ServerReport{
		GameState: agentv1alpha1.GameState_GAME_STATE_NOT_ANSWERING, Online: 3, Slots: 50, JoinsOpen: true,
		Forwarding: agentv1alpha1.ForwardingState_FORWARDING_STATE_ACTIVE,
	}
}
