// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package reconcilers

import (
	"context"
	"fmt"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"k8s.io/apimachinery/pkg/types"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/sessions"
)

var _ = Describe("A party that fits nowhere", Label("servergroup", "scaling"), func() {
	It("gets one new server, although three servers have two free seats each", func() {
		f.startHub(newEphemeralGroup(), 48, 48, 48)
		editAndReconcile("hub", func(g *v1alpha1.ServerGroup) {
			g.Spec.Scaling.SpareSlots, g.Spec.Scaling.MaxReplicas = new(int32(0)), 8
		})
		Expect(f.get.activeServers()).To(HaveLen(3))

		beginPartyWait("hub", 4)
		f.reconcile(serverGroupKind, "hub")
		Expect(f.get.groupStatus("hub").Decision).To(And(
			HaveField("Parties", BeEquivalentTo(1)), HaveField("PartiesWithoutRoom", BeEquivalentTo(1)),
			HaveField("Outcome", "create 1 for a party that fits on no server")))
		Expect(why("hub")).To(ContainSubstring("Of 1 waiting party, 1 does not fit on any current server"))
		f.reconcileUntilStable(serverGroupKind, "hub")
		Expect(f.get.activeServers()).To(HaveLen(4))
	})
})

// beginPartyWait makes a party from another group wait until the spec ends. Its proxy finds no seats.
func beginPartyWait(group string, size int) {
	GinkgoHelper()
	network := types.NamespacedName{Namespace: f.namespace, Name: "production"}
	f.store.SetDirectory(network, sessions.Directory{Groups: []*agentv1alpha1.DirectoryGroup{{Name: group, Type: string(v1alpha1.GroupEphemeral)}}})
	proxy := f.store.OpenProxy(
		sessions.ProxyPod{UID: "party", Pod: types.NamespacedName{Namespace: f.namespace, Name: "edge-a"}, Network: network.Name},
		&agentv1alpha1.Hello{Capabilities: agentv1alpha1.RequiredProxyCapabilities()})
	party, report := &agentv1alpha1.Party{}, &agentv1alpha1.ProxyReport{}
	for i := range size {
		player := &agentv1alpha1.Player{Name: fmt.Sprint("friend", i)}
		party.Players, report.Roster = append(party.Players, player), append(report.Roster, &agentv1alpha1.RosterEntry{Player: player, Server: "lobby-a"})
	}
	Expect(proxy.Receive(&agentv1alpha1.ProxyMessage{Message: &agentv1alpha1.ProxyMessage_Report{Report: report}})).To(Succeed())

	ctx, cancel := context.WithCancel(f.ctx)
	DeferCleanup(cancel)
	go f.store.MoveParty(ctx, sessions.Request{
		Pod: sessions.ServerPod{Server: types.NamespacedName{Namespace: f.namespace, Name: "lobby-a"}, Network: network.Name},
		Ask: &agentv1alpha1.PluginRequest{Request: &agentv1alpha1.PluginRequest_Connect{Connect: &agentv1alpha1.Connect{Party: party, To: group}}},
	}, func(*agentv1alpha1.PluginResponse) {})
	for {
		next, err := proxy.Next(ctx)
		Expect(err).NotTo(HaveOccurred())
		order := next.GetConnect()
		result := &agentv1alpha1.ConnectResult{Id: order.GetId(), Result: agentv1alpha1.Result_RESULT_DONE}
		if step := order.GetParty().GetStep(); step == agentv1alpha1.PartyStep_PARTY_STEP_WAIT {
			return
		} else if step == agentv1alpha1.PartyStep_PARTY_STEP_RESERVE {
			result.Result, result.Party = agentv1alpha1.Result_RESULT_REFUSED, &agentv1alpha1.PartySeats{WaitSeconds: 3600}
		}
		Expect(proxy.Receive(&agentv1alpha1.ProxyMessage{Message: &agentv1alpha1.ProxyMessage_ConnectResult{ConnectResult: result}})).To(Succeed())
	}
}
