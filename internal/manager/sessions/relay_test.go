// SPDX-License-Identifier: Apache-2.0

package sessions

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
)

var supportsRelay = currentProxy

// relayProxies opens two proxy sessions. The first reports the players Ada on lobby-a and Ben on
// duels-a. The second reports Cleo on lobby-a, and is the sender of the requests that the manager
// relays.
func (f *fixture) relayProxies() (*ProxySession, *ProxySession) {
	f.Helper()
	holder, requester := f.populate(supportsRelay), f.OpenProxy(proxyPod("q"), supportsRelay)
	f.proxyReport(requester, &agentv1alpha1.ProxyReport{Roster: []*agentv1alpha1.RosterEntry{
		{Player: &agentv1alpha1.Player{Name: "Cleo"}, Server: "lobby-a"},
	}})
	return holder, requester
}

func (f *fixture) relay(by *ProxySession, request *agentv1alpha1.RelayRequest) {
	f.Helper()
	if err := by.Receive(&agentv1alpha1.ProxyMessage{Message: &agentv1alpha1.ProxyMessage_RelayRequest{RelayRequest: request}}); err != nil {
		f.Fatal(err)
	}
}

func (f *fixture) relayedRequest(session *ProxySession) *agentv1alpha1.RelayRequest {
	f.Helper()
	for {
		if request := f.proxyOrder(session).GetRelayRequest(); request != nil {
			return request
		}
	}
}

func (f *fixture) relayResult(session *ProxySession) *agentv1alpha1.RelayResponse {
	f.Helper()
	for {
		if result := f.proxyOrder(session).GetRelayResponse(); result != nil {
			return result
		}
	}
}

func find(id, name string) *agentv1alpha1.RelayRequest {
	return &agentv1alpha1.RelayRequest{Id: id, Request: &agentv1alpha1.RelayRequest_FindPlayer{
		FindPlayer: &agentv1alpha1.FindPlayer{Player: &agentv1alpha1.Player{Name: name}},
	}}
}

func broadcast(id string) *agentv1alpha1.RelayRequest {
	return &agentv1alpha1.RelayRequest{Id: id, Request: &agentv1alpha1.RelayRequest_TellPlayers{TellPlayers: &agentv1alpha1.TellPlayers{Text: `"hello"`}}}
}

func payloadFor(servers ...string) *agentv1alpha1.RelayRequest {
	return &agentv1alpha1.RelayRequest{Id: "1", Request: &agentv1alpha1.RelayRequest_PluginPayload{
		PluginPayload: &agentv1alpha1.PluginPayload{Servers: servers, Payload: []byte("x")},
	}}
}

func TestRelayReachesPlayersProxyAndReturnsResult(t *testing.T) {
	f := newFixture(t)
	holder, requester := f.relayProxies()
	f.relay(requester, find("7", "ADA"))
	relayed := f.relayedRequest(holder)
	if relayed.GetFindPlayer().GetPlayer().GetName() != "ADA" || !strings.HasSuffix(relayed.GetId(), "/7") {
		t.Errorf("relayed request = %v, want a search for ADA with an ID that ends in /7", relayed)
	}
	for _, id := range []string{"7", "p/7", relayed.GetId(), relayed.GetId()} {
		result := &agentv1alpha1.RelayResponse{Id: id, Result: agentv1alpha1.Result_RESULT_DONE, Address: "203.0.113.7:1"}
		if err := holder.Receive(&agentv1alpha1.ProxyMessage{Message: &agentv1alpha1.ProxyMessage_RelayResponse{RelayResponse: result}}); err != nil {
			t.Fatal(err)
		}
	}
	if got := f.relayResult(requester); got.GetId() != "7" || got.GetResult() != agentv1alpha1.Result_RESULT_DONE || got.GetAddress() != "203.0.113.7:1" {
		t.Errorf("result = %v, want ID 7, DONE and the player's address", got)
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if p, q := f.proxies["p"].relay, f.proxies["q"].relay; len(p.pending)+len(p.requests)+len(q.results) != 0 {
		t.Errorf("still queued: %v, %v and %v, want nothing", p.pending, p.requests, q.results)
	}
}

func TestRelayRouting(t *testing.T) {
	const done, missing, refused = agentv1alpha1.Result_RESULT_DONE, agentv1alpha1.Result_RESULT_NOT_FOUND, agentv1alpha1.Result_RESULT_REFUSED
	for name, tt := range map[string]struct {
		request    *agentv1alpha1.RelayRequest
		want       agentv1alpha1.Result
		wantDetail string
	}{
		"unknown player":           {find("1", "Eve"), missing, `player "Eve" was not found on any proxy`},
		"broadcast":                {broadcast("1"), done, ""},
		"a server with players":    {payloadFor("duels-a"), done, ""},
		"a server without players": {payloadFor("skywars-a"), missing, "no other proxy has players on skywars-a"},
		"unknown request":          {&agentv1alpha1.RelayRequest{Id: "1"}, agentv1alpha1.Result_RESULT_MALFORMED, "upgrade the operator"},
		"request too large": {&agentv1alpha1.RelayRequest{Id: "1", Request: &agentv1alpha1.RelayRequest_TellPlayers{
			TellPlayers: &agentv1alpha1.TellPlayers{Text: strings.Repeat("x", maxRelaySize)},
		}}, refused, "at most 524288 can be relayed"},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			_, requester := f.relayProxies()
			f.relay(requester, tt.request)
			if got := f.relayResult(requester); got.GetResult() != tt.want || !strings.Contains(got.GetDetail(), tt.wantDetail) {
				t.Errorf("result = %v, want %v and %q", got, tt.want, tt.wantDetail)
			}
		})
	}
}

func TestRelayListsPlayersOfFreshProxies(t *testing.T) {
	f := newFixture(t)
	_, requester := f.relayProxies()
	list := func(id string) []string {
		f.relay(requester, &agentv1alpha1.RelayRequest{Id: id, Request: &agentv1alpha1.RelayRequest_ListPlayers{ListPlayers: &agentv1alpha1.ListPlayers{}}})
		var names []string
		for _, entry := range f.relayResult(requester).GetRoster() {
			names = append(names, entry.GetPlayer().GetName()+" on "+entry.GetServer())
		}
		return names
	}
	if got := list("1"); !slices.Equal(got, []string{"Ada on lobby-a", "Ben on duels-a"}) {
		t.Errorf("players = %q, want Ada and Ben", got)
	}
	f.clock.Step(MaxSampleAge + time.Second)
	if got := list("2"); len(got) > 0 {
		t.Errorf("players = %q from a stale report, want none", got)
	}
}

func TestPayloadIsRelayedOncePerServer(t *testing.T) {
	f := newFixture(t)
	holder, requester := f.relayProxies()
	third := f.OpenProxy(proxyPod("r"), supportsRelay)
	f.proxyReport(third, &agentv1alpha1.ProxyReport{Roster: []*agentv1alpha1.RosterEntry{
		{Player: &agentv1alpha1.Player{Name: "Dora"}, Server: "duels-a"},
	}})
	f.relay(requester, payloadFor("duels-a", "lobby-a", "skywars-a"))
	f.mu.Lock()
	defer f.mu.Unlock()
	reached := map[string]int{}
	for _, session := range []*ProxySession{holder, requester, third} {
		for _, relayed := range session.proxy.relay.requests {
			for _, server := range relayed.GetPluginPayload().GetServers() {
				reached[server]++
			}
		}
	}
	if want := map[string]int{"duels-a": 1, "lobby-a": 1}; fmt.Sprint(reached) != fmt.Sprint(want) || len(requester.proxy.relay.requests) > 0 {
		t.Errorf("deliveries = %v, want one each to duels-a and lobby-a, and none through the sender", reached)
	}
}

func TestRelayIsLimitedAndDroppedOnDisconnect(t *testing.T) {
	f := newFixture(t)
	holder, requester := f.relayProxies()
	for i := range relayBurst + 50 {
		f.relay(requester, broadcast(strconv.Itoa(i)))
	}
	limited := 0
	for range relayBurst + 50 {
		if f.relayResult(requester).GetResult() == agentv1alpha1.Result_RESULT_TOO_OFTEN {
			limited++
		}
	}
	if limited != 50 {
		t.Errorf("rate-limited requests = %d, want 50", limited)
	}
	for _, id := range []string{"", strings.Repeat("x", maxRelayIDLength+1)} {
		request := &agentv1alpha1.ProxyMessage{Message: &agentv1alpha1.ProxyMessage_RelayRequest{RelayRequest: broadcast(id)}}
		if err := requester.Receive(request); err == nil || !strings.Contains(err.Error(), "must have 1 to 128") {
			t.Errorf("ID of %d bytes: error = %v, want a length error", len(id), err)
		}
	}
	holder.Close()
	f.mu.Lock()
	left := len(f.proxies["p"].relay.requests)
	f.mu.Unlock()
	if left > 0 {
		t.Errorf("requests queued for a disconnected proxy = %d, want 0", left)
	}
}
