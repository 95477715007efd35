// SPDX-License-Identifier: Apache-2.0

package sessions

import (
	"context"
	"slices"
	"testing"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
)

func moveRequest(to string, selector *agentv1alpha1.MovePlayers) Request {
	selector.To = to
	return Request{Proxy: proxyPod("p"), Cloud: &agentv1alpha1.CommandRequest{Id: "a", Request: &agentv1alpha1.CommandRequest_MovePlayers{MovePlayers: selector}}}
}

func wholeNetwork() *agentv1alpha1.MovePlayers {
	return &agentv1alpha1.MovePlayers{Who: &agentv1alpha1.MovePlayers_Everybody{Everybody: &agentv1alpha1.Everybody{}}}
}

func onServer(name string) *agentv1alpha1.MovePlayers {
	return &agentv1alpha1.MovePlayers{Who: &agentv1alpha1.MovePlayers_Server{Server: name}}
}

func onePlayer(name string) *agentv1alpha1.MovePlayers {
	return &agentv1alpha1.MovePlayers{Who: &agentv1alpha1.MovePlayers_Player{Player: &agentv1alpha1.Player{Name: name}}}
}

// twoProxies calls populate and adds a second proxy, which reports the player Cem on lobby-a and
// Dan on no server. It returns both sessions.
func (f *fixture) twoProxies(hello *agentv1alpha1.Hello) (*ProxySession, *ProxySession) {
	f.Helper()
	first := f.populate(currentProxy)
	second := f.OpenProxy(proxyPod("q"), hello)
	f.proxyReport(second, &agentv1alpha1.ProxyReport{Roster: []*agentv1alpha1.RosterEntry{
		{Player: &agentv1alpha1.Player{Name: "Cem"}, Server: "lobby-a"}, {Player: &agentv1alpha1.Player{Name: "Dan"}},
	}})
	return first, second
}

// respondToConnect makes a proxy respond to its next connect order.
func (f *fixture) respondToConnect(session *ProxySession, verdict agentv1alpha1.Result, detail string) {
	order := f.connectOrder(session)
	result := &agentv1alpha1.ConnectResult{Id: order.GetId(), Result: verdict, Detail: detail}
	if err := session.Receive(&agentv1alpha1.ProxyMessage{Message: &agentv1alpha1.ProxyMessage_ConnectResult{ConnectResult: result}}); err != nil {
		f.Error(err)
	}
}

func TestMovePlayersUsesEachPlayersProxy(t *testing.T) {
	const done, refused = agentv1alpha1.Result_RESULT_DONE, agentv1alpha1.Result_RESULT_REFUSED
	for name, selector := range map[string]*agentv1alpha1.MovePlayers{"all players": wholeNetwork(), "the players of a server": onServer("lobby-a")} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			first, second := f.twoProxies(currentProxy)
			go f.respondToConnect(first, done, "")
			go f.respondToConnect(second, refused, "This round is full.")
			response, moved := f.MovePlayers(t.Context(), moveRequest("duels", selector))
			if response.GetResult() != done || response.GetMoved() != 1 || response.GetStayed() != 1 || response.GetDetail() != "This round is full." {
				t.Errorf("response = %v, want 1 moved and 1 refused", response)
			}
			if len(moved) != 1 || moved[0].GetName() != "Ada" {
				t.Errorf("moved = %v, want Ada", moved)
			}
			if left := len(f.proxies["p"].connects) + len(f.proxies["q"].connects); left != 0 {
				t.Errorf("pending orders = %d, want 0", left)
			}
		})
	}
	t.Run("a player on another proxy, ignoring case", func(t *testing.T) {
		f := newFixture(t)
		_, second := f.twoProxies(currentProxy)
		go f.respondToConnect(second, refused, "You may not join duels.")
		response, moved := f.MovePlayers(t.Context(), moveRequest("duels", onePlayer("cem")))
		if response.GetResult() != refused || response.GetDetail() != "You may not join duels." || moved != nil {
			t.Errorf("response = %v, moved = %v, want a refusal and no move", response, moved)
		}
	})
}

func TestMovePlayersExplainsWhyNoPlayerMoved(t *testing.T) {
	const done, refused, missing = agentv1alpha1.Result_RESULT_DONE, agentv1alpha1.Result_RESULT_REFUSED, agentv1alpha1.Result_RESULT_NOT_FOUND
	for name, tt := range map[string]struct {
		request    Request
		hello      *agentv1alpha1.Hello
		want       agentv1alpha1.Result
		wantDetail string
	}{
		"unknown target":       {moveRequest("nowhere", wholeNetwork()), currentProxy, missing, `there is no server and no group "nowhere" in this network`},
		"unknown player":       {moveRequest("duels", onePlayer("Eve")), currentProxy, missing, `player "Eve" was not found on any server`},
		"player on no server":  {moveRequest("duels", onePlayer("Dan")), currentProxy, missing, `player "Dan" was not found on any server`},
		"player already there": {moveRequest("duels", onePlayer("Ben")), currentProxy, done, "the selected players are already on duels"},
		"empty server":         {moveRequest("duels", onServer("lobby-b")), currentProxy, missing, "there are no players to move"},
		"no selector":          {moveRequest("duels", &agentv1alpha1.MovePlayers{}), currentProxy, missing, "there are no players to move"},
		"outdated proxy":       {moveRequest("duels", onePlayer("Cem")), outdatedProxy, refused, "proxy front-proxy-q (version 2) is outdated and has no servers; try again after the proxy is replaced"},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			f.twoProxies(tt.hello)
			response, moved := f.MovePlayers(t.Context(), tt.request)
			if response.GetResult() != tt.want || response.GetDetail() != tt.wantDetail || moved != nil {
				t.Errorf("response = %v, moved = %v, want %v with %q and no move", response, moved, tt.want, tt.wantDetail)
			}
		})
	}
}

func TestMovePlayersIgnoresOtherNetworks(t *testing.T) {
	f := newFixture(t)
	f.populate(currentProxy)
	pod := proxyPod("q")
	pod.Network = "other"
	f.proxyReport(f.OpenProxy(pod, currentProxy), &agentv1alpha1.ProxyReport{Roster: []*agentv1alpha1.RosterEntry{
		{Player: &agentv1alpha1.Player{Name: "Eve"}, Server: "lobby-a"},
	}})
	moves, _ := f.planMoves(moveRequest("duels", wholeNetwork()))
	if len(moves) != 1 || slices.ContainsFunc(moves, func(m *pendingConnect) bool { return m.order.GetPlayer().GetName() != "Ada" }) {
		t.Errorf("moves = %v, want only Ada", moves)
	}
}

func TestMovePlayersTimesOut(t *testing.T) {
	f := newFixture(t)
	_, second := f.twoProxies(currentProxy)
	ctx, cancel := context.WithCancel(t.Context())
	go func() {
		defer cancel()
		f.connectOrder(second)
	}()
	response, moved := f.MovePlayers(ctx, moveRequest("duels", onePlayer("Cem")))
	want := "proxy front-proxy-q did not confirm the move in time; the player may still be moved"
	if response.GetResult() != agentv1alpha1.Result_RESULT_FAILED || response.GetDetail() != want || moved != nil {
		t.Errorf("response = %v, want a failure with %q", response, want)
	}
	response, _ = f.MovePlayers(ctx, moveRequest("duels", wholeNetwork()))
	if response.GetStayed() != 2 || response.GetDetail() != "timed out before all players were moved" {
		t.Errorf("response = %v, want 2 players not moved because of the timeout", response)
	}
}
