// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"context"
	"strings"
	"testing"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

// sendConnectOrder delivers a ConnectOrder to the proxy the given number of times, and returns the
// last result.
func (n *network) sendConnectOrder(ctx context.Context, p *Proxy, times int, order *agentv1alpha1.ConnectOrder) *agentv1alpha1.ConnectResult {
	n.t.Helper()
	results := make(chan *agentv1alpha1.ConnectResult, times)
	var last *agentv1alpha1.ConnectResult
	for range times {
		p.peer().OnOrder(ctx, &agentv1alpha1.ProxyOrder{Order: &agentv1alpha1.ProxyOrder_Connect{Connect: order}},
			func(message *agentv1alpha1.ProxyMessage) { results <- message.GetConnectResult() })
		select {
		case last = <-results:
		case <-n.ctx.Done():
			n.t.Fatal("timed out waiting for a result")
		}
	}
	if last.GetId() != order.GetId() {
		n.t.Errorf("result ID = %q, want %q", last.GetId(), order.GetId())
	}
	return last
}

func TestConnectOrderMovesPlayerOnce(t *testing.T) {
	n := newNetwork(t)
	n.addServer("lobby-a", serverOptions{})
	n.addServer("survival-0", serverOptions{})
	p := n.startProxy()
	b := n.join(p, "Ada", "lobby-a")
	id := p.player("Ada").Profile().ID
	order := func(id, from, to string, playerID []byte) *agentv1alpha1.ConnectOrder {
		return &agentv1alpha1.ConnectOrder{Id: id, Player: &agentv1alpha1.Player{Uuid: playerID, Name: "Ada"}, From: from, To: to}
	}
	if got := n.sendConnectOrder(n.ctx, p, 2, order("1", "lobby-a", "survival", id[:])); got.GetResult() != agentv1alpha1.Result_RESULT_DONE {
		t.Errorf("result = %v, want DONE", got)
	}
	n.waitForServer(b, "survival-0")
	if got := len(b.Stats().Switches); got != 1 {
		t.Errorf("switches = %d, want 1", got)
	}
	for what, wrong := range map[string]*agentv1alpha1.ConnectOrder{
		"wrong source server": order("2", "lobby-a", "survival", id[:]),
		"unknown UUID":        order("3", "survival-0", "lobby", make([]byte, 16)),
		"no UUID":             order("4", "survival-0", "lobby", nil),
	} {
		if got := n.sendConnectOrder(n.ctx, p, 1, wrong); got.GetResult() != agentv1alpha1.Result_RESULT_NOT_FOUND || got.GetDetail() == "" {
			t.Errorf("%s: result = %v, want NOT_FOUND with a detail", what, got)
		}
	}
	n.waitForServer(b, "survival-0")
	n.expectNoViolations()
}

func TestRefusedConnectOrderReportsReason(t *testing.T) {
	n := newNetwork(t)
	n.addServer("lobby-a", serverOptions{})
	survival := n.addServer("survival-0", serverOptions{})
	survival.Stop()
	<-survival.Done()
	p := n.startProxy()
	b := n.join(p, "Ada", "lobby-a")
	id := p.player("Ada").Profile().ID
	got := n.sendConnectOrder(n.ctx, p, 2, &agentv1alpha1.ConnectOrder{Id: "1", Player: &agentv1alpha1.Player{Uuid: id[:]}, From: "lobby-a", To: "survival-0"})
	if got.GetResult() != agentv1alpha1.Result_RESULT_REFUSED || got.GetDetail() != "Could not connect to survival-0: the server is not responding" {
		t.Errorf("result = %v, want REFUSED with the reason", got)
	}
	n.waitForServer(b, "lobby-a")
}

func TestUnfinishedConnectOrderReportsUnknownOutcome(t *testing.T) {
	n := newNetwork(t)
	n.addServer("lobby-a", serverOptions{})
	p := n.startProxy()
	b := n.join(p, "Ada", "lobby-a")
	ctx, end := context.WithCancel(n.ctx)
	done := make(chan struct{})
	defer close(done)
	n.addFaultyServer("survival-0", func(*protocol.Conn, *protocol.Version) { end(); <-done })
	id := p.player("Ada").Profile().ID
	got := n.sendConnectOrder(ctx, p, 1, &agentv1alpha1.ConnectOrder{Id: "1", Player: &agentv1alpha1.Player{Uuid: id[:]}, From: "lobby-a", To: "survival-0"})
	if got.GetResult() != agentv1alpha1.Result_RESULT_FAILED || !strings.Contains(got.GetDetail(), "the player may still be moved") {
		t.Errorf("result = %v, want FAILED with an unknown outcome", got)
	}
	n.waitForServer(b, "lobby-a")
}

func TestRepeatedConnectOrderReportsEndOfSlowSwitch(t *testing.T) {
	n := newNetwork(t)
	n.addServer("lobby-a", serverOptions{})
	p := n.startProxy()
	b := n.join(p, "Ada", "lobby-a")
	reported := make(chan struct{})
	n.addFaultyServer("survival-0", func(*protocol.Conn, *protocol.Version) { <-reported })
	id := p.player("Ada").Profile().ID
	order := &agentv1alpha1.ConnectOrder{Id: "1", Player: &agentv1alpha1.Player{Uuid: id[:]}, From: "lobby-a", To: "survival-0"}
	first := n.sendConnectOrder(n.ctx, p, 1, order)
	close(reported)
	if first.GetResult() != agentv1alpha1.Result_RESULT_FAILED {
		t.Fatalf("result = %v, want FAILED while the server does not answer", first)
	}
	n.eventually("the repeated order is refused", func() bool {
		return n.sendConnectOrder(n.ctx, p, 1, order).GetResult() == agentv1alpha1.Result_RESULT_REFUSED
	})
	n.waitForServer(b, "lobby-a")
}
