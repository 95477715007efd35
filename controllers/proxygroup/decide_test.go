// SPDX-License-Identifier: Apache-2.0

package proxygroup

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"
)

var now = time.Date(2026, 9, 18, 20, 0, 0, 0, time.UTC)

func pod(name string, at podState, players int) proxy {
	cordonedAt := now.Add(-time.Minute)
	return proxy{name: name, state: at, players: players, createdAt: now.Add(-time.Hour), cordonedAt: cordonedAt, drainStartedAt: cordonedAt}
}

func names(actions []action) []string {
	var all []string
	for _, target := range actions {
		all = append(all, target.name)
	}
	return all
}

func TestDecideMaintainsReplicas(t *testing.T) {
	type want struct {
		Create                   int
		Uncordon, Cordon, Remove []string
	}
	tests := map[string]struct {
		replicas, pendingCreates int
		proxies                  []proxy
		want                     want
	}{
		"creates all proxies of a new group": {2, 0, nil, want{Create: 2}},
		"does not repeat a pending create": {
			2, 1, []proxy{pod("a", stateServing, 0)}, want{},
		},
		"changes nothing in a settled group": {1, 0, []proxy{pod("a", stateServing, 5)}, want{}},
		"cordons the surplus with the fewest players": {
			1, 0,
			[]proxy{pod("a", stateServing, 7), pod("b", stateServing, 3), pod("c", stateServing, 5)},
			want{Cordon: []string{"b", "c"}},
		},
		"treats an unknown player count as full": {
			1, 0, []proxy{pod("a", stateServing, -1), pod("b", stateServing, 300)}, want{Cordon: []string{"b"}},
		},
		"cordons an unschedulable replacement before a proxy that serves": {
			1, 0,
			[]proxy{{name: "a", reason: onLeavingNode, available: true, players: 7}, {name: "b", unschedulableSince: now}, pod("c", stateCordoned, 3)},
			want{Cordon: []string{"b"}},
		},
		"keeps a cordoned proxy with players": {
			1, 0, []proxy{pod("a", stateServing, 7), pod("b", stateCordoned, 3)}, want{},
		},
		"keeps a cordoned proxy with an unknown player count": {
			1, 0, []proxy{pod("a", stateServing, 7), pod("b", stateCordoned, -1)}, want{},
		},
		"deletes an empty cordoned proxy": {
			1, 0, []proxy{pod("a", stateServing, 7), pod("b", stateCordoned, 0)}, want{Remove: []string{"b"}},
		},
		"uncordons before it creates": {
			3, 0,
			[]proxy{pod("a", stateServing, 7), pod("b", stateCordoned, 1), pod("c", stateCordoned, 4), pod("d", stateCordoned, 9)},
			want{Uncordon: []string{"d", "c"}},
		},
		"deletes and replaces a stopped pod": {
			1, 0, []proxy{pod("a", stateStopped, -1)}, want{Create: 1, Remove: []string{"a"}},
		},
		"replaces a terminating pod": {1, 0, []proxy{pod("a", stateTerminating, 4)}, want{Create: 1}},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			p := decide(groupState{now: now, replicas: test.replicas, pendingCreates: test.pendingCreates, proxies: test.proxies, drainTimeout: time.Hour})
			got := want{p.create, names(p.uncordon), names(p.cordon), names(p.remove)}
			if diff := cmp.Diff(test.want, got); diff != "" {
				t.Errorf("plan (-want +got):\n%s", diff)
			}
		})
	}
}

func TestCordonedProxyIsDeletedAtDrainDeadline(t *testing.T) {
	g := groupState{now: now, replicas: 1, drainTimeout: time.Hour, proxies: []proxy{pod("a", stateServing, 7), pod("b", stateCordoned, 3)}}
	deadline := now.Add(-time.Minute).Add(time.Hour)
	if got := decide(g).recheck; !got.Equal(deadline) {
		t.Errorf("recheck = %v, want the deadline %v", got, deadline)
	}
	g.now = deadline
	if got := names(decide(g).remove); len(got) != 1 || got[0] != "b" {
		t.Errorf("deleted at the deadline = %v, want b", got)
	}
}

func TestOccupiedProxyIsKeptUntilDeadline(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		g := groupState{now: now, replicas: rapid.IntRange(1, 5).Draw(t, "replicas"), drainTimeout: time.Hour}
		byName := map[string]proxy{}
		for i := range rapid.IntRange(0, 6).Draw(t, "proxies") {
			member := pod(string(rune('a'+i)), podState(rapid.IntRange(0, 3).Draw(t, "state")), rapid.IntRange(-1, 3).Draw(t, "players"))
			g.proxies = append(g.proxies, member)
			byName[member.name] = member
		}
		p := decide(g)
		for _, name := range names(p.remove) {
			if member := byName[name]; member.state != stateStopped && member.players != 0 {
				t.Fatalf("plan deletes %s, which has %d players", name, member.players)
			}
		}
		if p.create > 0 && len(p.cordon) > 0 {
			t.Fatalf("plan creates %d and also cordons %v", p.create, names(p.cordon))
		}
	})
}
