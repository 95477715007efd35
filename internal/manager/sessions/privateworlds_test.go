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
			{Name: "islands-0", Group: "islands", Address: "10.0.0.1:25565", SeatAddress: "10.0.0.1:9357", Door: agentv1alpha1.DoorState_DOOR_STATE_OPEN},
			{Name: "lobby-a", Group: "lobby", Address: "10.0.0.2:25565"},
		},
		Rules: &agentv1alpha1.JoinRules{PrivateWorlds: worlds},
	})
}

var (
	publicIslands  = &agentv1alpha1.DirectoryGroup{Name: "islands", Type: "Persistent", MaxServers: 9, Sleeps: true}
	privateIslands = &agentv1alpha1.DirectoryGroup{Name: "islands", Type: "Persistent", MaxServers: 9, Sleeps: true, PrivateWorlds: true}
	adasIsland     = &agentv1alpha1.PrivateWorld{Name: "islands-7", Group: "islands", Title: "ada", Players: []string{"Ada"}}
)

func TestOldProxyCannotReachPrivateWorlds(t *testing.T) {
	f := newFixture(t)
	session := f.populate(supportsConnect)
	f.setIslands(publicIslands)
	f.proxyDirectory(session)
	// The entry of the server does not change.
	f.setIslands(privateIslands, adasIsland)
	f.clock.Step(minDeltaInterval)
	got := f.proxyDirectory(session)
	if group := got.GetGroups()[0]; group.GetMaxServers() != 0 || group.GetSleeps() || len(got.GetServers()) != 2 {
		t.Fatalf("directory = %v, want a closed group and all servers", got)
	}
	island, lobby := got.GetServers()[0], got.GetServers()[1]
	if island.GetAddress()+island.GetSeatAddress() != "" || island.GetDoor() != agentv1alpha1.DoorState_DOOR_STATE_CLOSED || lobby.GetAddress() == "" {
		t.Errorf("servers = %v, want only the island closed and without addresses", got.GetServers())
	}
	response, _ := f.Connect(f.Context(), connectRequest(&agentv1alpha1.Player{Name: "Ada"}, "islands/ada"))
	if !strings.Contains(response.GetDetail(), "is too old for private worlds") {
		t.Errorf("response = %v, want a refusal that names the proxy's age", response)
	}
}

func TestConnectWaitsForAWorldThatWasJustAssigned(t *testing.T) {
	f := newFixture(t)
	session := f.populate(&agentv1alpha1.Hello{Capabilities: []string{agentv1alpha1.CapabilityConnect, agentv1alpha1.CapabilityPrivateWorlds}})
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
