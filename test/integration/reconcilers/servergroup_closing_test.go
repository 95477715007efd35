// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package reconcilers

import (
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"k8s.io/apimachinery/pkg/types"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/sessions"
)

var _ = Describe("An empty server", Label("servergroup", "scaling"), func() {
	It("is closed first, reopens for a player who got a seat, and is deleted only if it stays empty", func() {
		names := f.startHub(newEphemeralGroup(), 3, 0)
		busy, empty := names[0], names[1]
		uid := types.UID(f.get.serverStatus(empty).PodUID)
		agent := f.store.OpenServer(sessions.ServerPod{UID: uid, Server: f.key(empty), Group: "hub", Network: "production"},
			&agentv1alpha1.Hello{Version: podRelease, Capabilities: []string{agentv1alpha1.CapabilityClosing}})
		f.agents.sessions[uid] = agent
		nextClosing := func() int64 {
			GinkgoHelper()
			for {
				order, err := agent.Next(f.ctx)
				Expect(err).NotTo(HaveOccurred())
				if order.GetSettings() != nil {
					return order.GetSettings().GetClosing()
				}
			}
		}
		isDeletedAfter := func(closing int64, seats int32) bool {
			GinkgoHelper()
			f.agents.send(empty, &agentv1alpha1.ServerReport{
				GameState: agentv1alpha1.GameState_GAME_STATE_READY, Slots: 50, JoinsOpen: true, Closing: closing, SeatsPending: seats,
			})
			f.reconcileUntilStable(serverGroupKind, "hub")
			return get[v1alpha1.Server](empty).DeletionTimestamp != nil
		}
		editAndReconcile("hub", func(g *v1alpha1.ServerGroup) { g.Spec.Scaling.MinReplicas = new(int32(1)) })
		f.advanceHub(10*time.Minute, map[string]int32{busy: 3, empty: 0})
		first := nextClosing()
		Expect(first).NotTo(BeZero())
		Expect(isDeletedAfter(0, 0)).To(BeFalse(), "the report is older than the request")

		By("a seat that was granted just before the agent closed")
		Expect(isDeletedAfter(first, 1)).To(BeFalse())
		Expect(nextClosing()).To(BeZero())
		Expect(f.get.serverStatus(empty).Phase).To(Equal(v1alpha1.ServerReady))

		By("the next attempt")
		f.advanceHub(10*time.Minute, map[string]int32{busy: 3, empty: 0})
		second := nextClosing()
		Expect(isDeletedAfter(first, 0)).To(BeFalse(), "the report confirms the earlier attempt")
		Expect(isDeletedAfter(second, 0)).To(BeTrue())
	})
})
