// SPDX-License-Identifier: Apache-2.0

package sessions

import (
	"strings"
	"testing"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
)

// setIslands publishes the group islands with one running world, and the given assignments.
func (f *fixture) setIslands(group *agentv1alpha1.DirectoryGroup, worlds ...*agentv1alpha1.PrivateWorld) {
	f.SetDirectory(objectKey("production"), Directory{
		Groups: []*agentv1alpha1.DirectoryGroup{group, {Name: "lobby"}},
		Servers: []*agentv1alpha1.DirectoryServer{
			{Name: "islands-0", Group: "islands", Address: "10.0.0.1:25565", SeatAddress: "10.0.0.1:9357", Door: agentv1alpha1.AdmissionState_ADMISSION_STATE_OPEN},
			{Name: "lobby-a", Group: "lobby", Address: "10.0.0.2:25565"},
		},
		Rules: &agentv1alpha1.JoinRules{PrivateWorlds: worlds},
	})
}

var (
	privateIslands = &agentv1alpha1.DirectoryGroup{Name: "islands", Type: "Persistent", MaxServers: 9, Sleeps: true, PrivateWorlds: true}
	adasIsland     = &agentv1alpha1.PrivateWorld{Name: "islands-7", Group: "islands", Title: "ada", Players: []string{"Ada"}}
)

func TestConnectWaitsForAWorldThatWasJustAssigned(t *testing.T) {
	f := newFixture(t)
	session := f.populate(currentProxy)
	f.setIslands(privateIslands)
	if got := f.proxyDirectory(session).GetServers()[0]; got.GetAddress() == "" {
		t.Errorf("entry = %v, want an address for a new proxy", got)
	}
	go f.Connect(f.Context(), connectRequest(&agentv1alpha1.Player{Name: "Ada"}, "islands/ada"))
	f.setIslands(privateIslands, adasIsland)
	if order := f.connectOrder(session); order.GetTo() != "islands-7" {
		t.Errorf("order = %v, want one to islands-7", order)
	}
}

func TestRequestThatDoesNotSuitAPrivateWorldIsRefused(t *testing.T) {
	ada := &agentv1alpha1.Player{Name: "Ada"}
	withLabels := func(request Request) Request {
		request.Ask.GetConnect().Labels = map[string]string{"map": "dojo"}
		return request
	}
	for name, test := range map[string]struct {
		request Request
		want    string
	}{
		"a title and labels":           {withLabels(connectRequest(ada, "islands/ada")), "omit the labels"},
		"a party, a title and labels":  {withLabels(partyRequest("islands/ada", "Ada")), "omit the labels"},
		"a party without a title":      {partyRequest("islands", "Ada"), "name the party's world as islands/TITLE"},
		"a title in an ordinary group": {connectRequest(ada, "lobby/ada"), `there is no private world "lobby/ada"`},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			f.populate(currentProxy)
			f.setIslands(privateIslands, adasIsland)
			var got *agentv1alpha1.PluginResponse
			if party, _ := test.request.Party(); party != nil {
				got = f.MoveParty(f.Context(), test.request, nil)
			} else {
				got, _ = f.Connect(f.Context(), test.request)
			}
			if got.GetResult() == agentv1alpha1.Result_RESULT_DONE || !strings.Contains(got.GetDetail(), test.want) {
				t.Errorf("response = %v, want a refusal with %q", got, test.want)
			}
		})
	}
}

func TestLimitedProxyReachesOnlyThePrivateWorldsOfItsGroups(t *testing.T) {
	f := newFixture(t)
	session := f.limitedProxy(currentProxy)
	f.setIslands(privateIslands, adasIsland)
	if orders := f.pendingOrders(session); strings.Contains(orders, "islands") {
		t.Errorf("orders = %s, want nothing about islands", orders)
	}
	send := moveRequest("islands/ada", onePlayer("Cleo")).Cloud
	if got := session.proxy.scope().refuseCloud(send); got.GetResult() != agentv1alpha1.Result_RESULT_NOT_FOUND {
		t.Errorf("response to staff = %v, want NOT_FOUND", got)
	}
	if got, _ := f.Connect(f.Context(), connectRequest(&agentv1alpha1.Player{Name: "Cleo"}, "islands/ada")); !strings.Contains(got.GetDetail(), "allowedGroups") {
		t.Errorf("response to a plugin = %v, want a refusal that names allowedGroups", got)
	}

	f.SetAllowedGroups("q", []string{"lobby", "islands"})
	if orders := f.pendingOrders(session); !strings.Contains(orders, adasIsland.GetName()) {
		t.Errorf("orders = %s, want Ada's island", orders)
	}
	if got := session.proxy.scope().refuseCloud(send); got != nil {
		t.Errorf("response to staff = %v, want the request to pass", got)
	}
}
