// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package reconcilers

import (
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"google.golang.org/protobuf/types/known/timestamppb"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
)

var _ = Describe("A sleeping group", Label("servergroup", "scaling"), func() {
	It("starts a server for a player who waits on a server of another group", func() {
		group := newEphemeralGroup()
		group.Spec.Scaling.SpareSlots = new(int32(0))
		Expect(f.startHub(group)).To(BeEmpty())

		proxy := f.proxies.open("front-proxy-a", "p")
		report := &agentv1alpha1.ProxyReport{
			SampledAt: timestamppb.New(f.clock.Now()),
			Roster:    []*agentv1alpha1.RosterEntry{{Player: &agentv1alpha1.Player{Name: "Ada"}, Server: "survival-0"}},
			Waiting:   []*agentv1alpha1.WaitingPlayers{{Group: "hub", Players: 1, Names: []string{"Ada"}}},
		}
		Expect(proxy.Receive(&agentv1alpha1.ProxyMessage{Message: &agentv1alpha1.ProxyMessage_Report{Report: report}})).To(Succeed())
		f.reconcileUntilStable(serverGroupKind, "hub")
		Expect(f.get.activeServers()).NotTo(BeEmpty())
	})
})

var _ = Describe("A group with a queue", Label("servergroup"), func() {
	It("counts the queued players while their proxy reports", func() {
		f.createPersistentGroup()
		proxy := f.proxies.open("front-proxy-a", "p")
		f.clock.Step(time.Minute)
		report := &agentv1alpha1.ProxyReport{
			SampledAt: timestamppb.New(f.clock.Now()),
			Roster:    []*agentv1alpha1.RosterEntry{{Player: &agentv1alpha1.Player{Name: "Ada"}, Queue: &agentv1alpha1.QueueEntry{Id: 1, Group: "survival"}}},
		}
		Expect(proxy.Receive(&agentv1alpha1.ProxyMessage{Message: &agentv1alpha1.ProxyMessage_Report{Report: report}})).To(Succeed())
		Expect(f.reconcileUntilStable(serverGroupKind, "survival").RequeueAfter).To(Equal(10 * time.Second))
		Expect(f.get.groupStatus("survival").QueuedPlayers).To(BeEquivalentTo(1))
		f.reconcileAfter(time.Minute, serverGroupKind, "survival")
		Expect(f.get.groupStatus("survival").QueuedPlayers).To(BeZero())
	})
})
