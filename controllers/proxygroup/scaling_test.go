// SPDX-License-Identifier: Apache-2.0

package proxygroup

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

// scalingGroup has one to four proxies for 100 players each, and serving proxies with the given players.
func scalingGroup(players ...int) groupState {
	g := groupState{now: now, drainTimeout: 5 * time.Minute, scaling: v1alpha1.ProxyScaling{
		MinReplicas: 1, MaxReplicas: 4, PlayersPerProxy: 100, ScaleDownStabilizationSeconds: 300,
	}}
	for i, count := range players {
		g.proxies = append(g.proxies, pod(fmt.Sprint("p", i), stateServing, count))
		g.proxies[i].available = count != unknownPlayers
	}
	return g
}

func TestDecideSize(t *testing.T) {
	const follows, stabilizing, changing = v1alpha1.ProxyScalingFollowsPlayers, v1alpha1.ProxyScalingStabilizing, v1alpha1.ProxyScalingProxiesChanging
	low := func(replicas, peak int) sizeMemory {
		return sizeMemory{replicas: replicas, peak: peak, lowSince: now.Add(-5 * time.Minute)}
	}
	tests := map[string]struct {
		players []int
		change  func(*groupState)
		before  sizeMemory
		want    int
		reason  v1alpha1.ProxyScalingReason
		limited bool
	}{
		"a new group has its minimum":            {change: func(g *groupState) { g.scaling.MinReplicas = 2 }, want: 2, reason: follows},
		"a full proxy is enough":                 {players: []int{100}, want: 1, reason: follows},
		"scales up at once":                      {players: []int{201}, want: 3, reason: follows},
		"stops at the maximum":                   {players: []int{401}, want: 4, reason: follows, limited: true},
		"scales up on the counts that are known": {players: []int{250, -1}, want: 3, reason: follows},
		"starts from the proxies that run":       {players: []int{0, 0, 0}, want: 3, reason: stabilizing},
		"waits after a restart of the manager":   {players: []int{0, 0, 0}, before: sizeMemory{replicas: 3}, want: 3, reason: stabilizing},
		"scales down in one step":                {players: []int{30, 30, 30}, before: low(3, 1), want: 1, reason: follows},
		"scales down only to the recent peak":    {players: []int{1, 1, 1}, before: low(3, 2), want: 2, reason: follows},
		"leaves a margin":                        {players: []int{46, 45}, before: low(2, 1), want: 2, reason: follows},
		"keeps its size on an unknown count":     {players: []int{0, -1}, before: low(2, 1), want: 2, reason: v1alpha1.ProxyScalingCountsUnknown},
		"obeys a lower maximum at once": {
			players: []int{0, 0, 0, 0}, before: low(4, 3), change: func(g *groupState) { g.scaling.MaxReplicas = 2 }, want: 2, reason: stabilizing,
		},
		"keeps its size during a rollout": {
			players: []int{0, 0, 0}, before: low(2, 1), change: func(g *groupState) { g.proxies[0].reason = outdatedSpec }, want: 2, reason: changing,
		},
		"keeps its size during a node drain": {
			players: []int{0, 0}, before: low(2, 1), change: func(g *groupState) { g.proxies[0].reason = onLeavingNode }, want: 2, reason: changing,
		},
		"keeps its size while no proxy is ready": {
			players: []int{0, 0}, before: low(2, 1), want: 2, reason: changing,
			change: func(g *groupState) { g.proxies[0].available, g.proxies[1].available = false, false },
		},
		"does not count a transferred player twice": {
			players: []int{60, 60}, before: sizeMemory{replicas: 1}, change: func(g *groupState) { g.proxies[0].state = stateCordoned }, want: 1, reason: follows,
		},
		"takes a proxy back whose players have not left": {
			players: []int{1, 1}, before: sizeMemory{replicas: 1}, want: 2, reason: changing,
			change: func(g *groupState) { g.proxies[0].state, g.drainTimeout = stateCordoned, time.Minute },
		},
		"removes only empty proxies with a host port": {
			players: []int{1, 0, 1}, before: low(3, 1), change: func(g *groupState) { g.port = hostPort }, want: 2, reason: follows,
		},
		"waits for an empty proxy with a host port": {
			players: []int{1, 1}, before: low(2, 1), change: func(g *groupState) { g.port = hostPort }, want: 2, reason: v1alpha1.ProxyScalingNoEmptyProxy,
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			g := scalingGroup(test.players...)
			if test.change != nil {
				test.change(&g)
			}
			got := decideSize(g, test.before)
			if got.replicas != test.want || got.reason != test.reason || got.limited != test.limited {
				t.Errorf("decideSize() = %+v, want %d replicas, reason %s and limited %t", got, test.want, test.reason, test.limited)
			}
			waits := got.reason == stabilizing || got.reason == v1alpha1.ProxyScalingNoEmptyProxy
			if got.lowSince.IsZero() == waits {
				t.Errorf("lowSince = %v with reason %s, want it set only while the group waits", got.lowSince, got.reason)
			}
		})
	}
}

func TestScaleDownKeepsTheProxyThatIsReady(t *testing.T) {
	g := scalingGroup(0, 0)
	g.replicas, g.proxies[1].available = 1, false
	if got := names(decide(g).cordon); !slices.Equal(got, []string{"p1"}) {
		t.Errorf("cordoned proxies = %v, want p1", got)
	}
}

func TestEmptySurplusProxyStaysUntilLoadBalancersHaveNoticed(t *testing.T) {
	g := scalingGroup(5, 0)
	g.withdrawTime, g.proxies[1].state, g.proxies[1].cordonedAt = 15*time.Second, stateCordoned, now
	sized := decideSize(g, sizeMemory{replicas: 1})
	early := decideFor(g, sized)
	if len(early.remove) > 0 || !early.recheck.Equal(now.Add(g.withdrawTime)) {
		t.Errorf("plan at the cordon = %+v, want no deletion, and a recheck after withdrawTime", early)
	}
	if want := "the group runs 1 proxy for up to 100 players; cordoned until empty: p1"; early.size.message != want {
		t.Errorf("message = %q, want %q", early.size.message, want)
	}
	g.now = early.recheck
	if got := names(decideFor(g, sized).remove); !slices.Equal(got, []string{"p1"}) {
		t.Errorf("deleted proxies after withdrawTime = %v, want p1", got)
	}
}

func TestDrainStartsWhenAProxyStopsBeingSpared(t *testing.T) {
	for name, change := range map[string]func(*groupState){
		"a rollout":            func(g *groupState) { g.proxies[0].reason, g.proxies[1].reason = outdatedSpec, outdatedSpec },
		"a node drain":         func(g *groupState) { g.proxies[1].reason = onLeavingNode },
		"spec.scaling is gone": func(g *groupState) { g.scaling = v1alpha1.ProxyScaling{} },
		"the pod is deleted":   func(g *groupState) { g.proxies[1].state = stateTerminating },
	} {
		t.Run(name, func(t *testing.T) {
			g := scalingGroup(5, 5)
			g.replicas, g.proxies[1].state, g.proxies[1].cordonedAt, g.proxies[1].drainStartedAt = 1, stateCordoned, now.Add(-time.Hour), time.Time{}
			if spared := decide(g); len(spared.drains) > 0 {
				t.Errorf("drains of a spared proxy = %v, want none", spared.drains)
			}
			change(&g)
			if p, want := decide(g), (drain{now, time.Hour + g.drainTimeout}); len(p.remove) > 0 || p.drains["p1"] != want {
				t.Errorf("plan = %+v, want no deletion and the drain %+v", p, want)
			}
		})
	}
}

// Players come and go at random, and nobody is transferred.
func TestScalingNeverDeletesAProxyWithPlayers(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		g, memory, changedAt := scalingGroup(), sizeMemory{}, now
		for step := range 40 {
			g.now = g.now.Add(time.Duration(rapid.IntRange(0, 400).Draw(t, "seconds")) * time.Second)
			for i := range g.proxies {
				g.proxies[i].players = rapid.SampledFrom([]int{unknownPlayers, 0, 5, 5, 5, 5, 150}).Draw(t, "players")
			}
			sized := decideSize(g, memory)
			if sized.replicas < memory.replicas && g.now.Sub(changedAt) < 5*time.Minute {
				t.Fatalf("scaled down to %d only %s after the last change", sized.replicas, g.now.Sub(changedAt))
			}
			if sized.replicas != memory.replicas {
				changedAt = g.now
			}
			memory = sized.sizeMemory
			g.proxies = carryOut(t, g, decideFor(g, sized), step)
		}
	})
}

func carryOut(t *rapid.T, g groupState, p plan, step int) []proxy {
	var after []proxy
	for _, member := range g.proxies {
		switch {
		case slices.Contains(names(p.remove), member.name):
			if member.players != 0 {
				t.Fatalf("%s is deleted with %d players", member.name, member.players)
			}
			continue
		case p.cordons(member.name):
			member.state, member.cordonedAt = stateCordoned, g.now
		case slices.Contains(names(p.uncordon), member.name):
			member.state = stateServing
		}
		after = append(after, member)
	}
	for i := range p.create {
		after = append(after, proxy{name: fmt.Sprint(step, "-", i), available: true, createdAt: g.now})
	}
	return after
}
