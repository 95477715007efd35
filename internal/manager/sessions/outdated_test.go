// SPDX-License-Identifier: Apache-2.0

package sessions

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
)

var (
	currentProxy  = &agentv1alpha1.Hello{Version: "2", Capabilities: agentv1alpha1.RequiredProxyCapabilities()}
	outdatedProxy = &agentv1alpha1.Hello{Version: "2"}
)

// releasedCapabilities is the Hello of a 0.7.0 proxy whose Secret has no ticket key.
var releasedCapabilities = strings.Fields(`connect labels config newcomers parties rule-deltas errands roster-deltas join-rules
	address-bans queues sleep entries private-worlds pass-through known-hosts`)

func openServerEntry(name, group string) *agentv1alpha1.DirectoryServer {
	return &agentv1alpha1.DirectoryServer{
		Name: name, Group: group, Address: "192.0.2.1:25565", SeatAddress: "192.0.2.1:9357", Door: agentv1alpha1.AdmissionState_ADMISSION_STATE_OPEN,
	}
}

func TestOnlyAProxyWithEveryCapabilityGetsServers(t *testing.T) {
	type row struct {
		version      string
		capabilities []string
		served       bool
	}
	rows := map[string]row{
		"0.7.0":                 {"0.7.0", releasedCapabilities, true},
		"0.5.0, which has them": {"0.5.0", releasedCapabilities, true},
		"a further capability":  {"9.0.0", append([]string{"unknown"}, releasedCapabilities...), true},
		"0.1.0, which has none": {"0.1.0", nil, false},
	}
	for i, missing := range releasedCapabilities {
		rows["without "+missing] = row{"0.7.0", slices.Delete(slices.Clone(releasedCapabilities), i, i+1), false}
	}
	for name, row := range rows {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			session := f.OpenProxy(proxyPod("p"), &agentv1alpha1.Hello{Version: row.version, Capabilities: row.capabilities})
			if got := f.Proxy("p"); got.Pod.Outdated == row.served || got.Version != row.version {
				t.Errorf("state = %+v, want its version, and Outdated = %t", got, !row.served)
			}
			groups := []*agentv1alpha1.DirectoryGroup{{Name: "lobby", MaxServers: 9}}
			for i, added := range []string{"lobby-a", "lobby-b"} {
				entry := openServerEntry(added, "lobby")
				f.SetDirectory(objectKey("production"), Directory{Groups: groups, Servers: []*agentv1alpha1.DirectoryServer{entry}})
				f.clock.Step(minDeltaInterval)
				got := f.proxyDirectory(session)
				want := &agentv1alpha1.Directory{Revision: got.GetRevision(), Full: i == 0}
				if row.served {
					want.Groups, want.Servers, want.Removed = groups, []*agentv1alpha1.DirectoryServer{entry}, []string{"lobby-a"}[:i]
				}
				if !proto.Equal(got, want) {
					t.Errorf("directory = %v, want %v", got, want)
				}
			}
		})
	}
}

func TestPlayersOfAnOutdatedProxyStayCountedAndGetNowhereElse(t *testing.T) {
	f := newFixture(t)
	session := f.OpenProxy(proxyPod("p"), outdatedProxy)
	draining := openServerEntry("lobby-a", "lobby")
	draining.Door = agentv1alpha1.AdmissionState_ADMISSION_STATE_MOVING
	network := Directory{
		Groups:  []*agentv1alpha1.DirectoryGroup{{Name: "lobby"}, {Name: "duels"}},
		Servers: []*agentv1alpha1.DirectoryServer{draining, openServerEntry("duels-a", "duels")},
	}
	f.SetDirectory(objectKey("production"), network)
	report := roster(playerOn("Eve", "lobby-a", ""))
	report.Waiting = []*agentv1alpha1.WaitingPlayers{{Group: "duels", Players: 1}}
	f.proxyReport(session, report)

	local := map[string]*agentv1alpha1.DirectoryServer{}
	applyOrders(f, session, local)
	want := &agentv1alpha1.DirectoryServer{Name: "lobby-a", Group: "lobby", Door: draining.GetDoor()}
	if len(local) != 1 || !proto.Equal(local["lobby-a"], want) {
		t.Errorf("servers = %v, want only %v", slices.Collect(maps.Values(local)), want)
	}
	if got := f.Presence(objectKey("lobby-a")).Online; got != 1 {
		t.Errorf("players on lobby-a = %d, want 1", got)
	}
	if got := f.CountPlayers(objectKey("duels"), nil).Waiting; got != 0 {
		t.Errorf("waiting players = %d, want none, because the proxy could not send them to a new server", got)
	}

	network.Rules = banOfEve()
	f.SetDirectory(objectKey("production"), network)
	f.clock.Step(time.Second)
	if got := f.proxyOrder(session); !proto.Equal(got.GetJoinRules(), banOfEve()) {
		t.Errorf("order = %v, want the whole list of rules", got)
	}
}
