// SPDX-License-Identifier: Apache-2.0

package placement

import (
	"testing"
	"time"

	clocktesting "k8s.io/utils/clock/testing"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
)

func TestEstimateUsesHighestCount(t *testing.T) {
	clk := clocktesting.NewFakePassiveClock(time.Unix(1000, 0))
	e := newEstimates(clk)
	lobby := &agentv1alpha1.DirectoryServer{Name: "lobby-a", Players: new(int32(3))}
	expect := func(what string, want int) {
		t.Helper()
		if got := e.players(lobby); got != want {
			t.Errorf("%s: %d players, want %d", what, got, want)
		}
	}
	expect("only the directory", 3)
	for range 5 {
		e.addLocal("lobby-a", 1)
	}
	expect("local count is higher", 5)
	e.recordAgentCount("lobby-a", 9)
	expect("agent count is higher", 9)
	e.recordAgentCount("lobby-a", 8)
	expect("older agent count arrives late", 9)
	clk.SetTime(clk.Now().Add(agentCountTTL))
	expect("agent count expired", 5)
	e.recordAgentCount("lobby-a", 4)
	expect("new agent count is lower", 5)
	for range 5 {
		e.addLocal("lobby-a", -1)
	}
	expect("local players left", 4)
	clk.SetTime(clk.Now().Add(agentCountTTL))
	expect("all agent counts expired", 3)
	e.recordAgentCount("survival-0", 1)
	if len(e.reported) != 1 || len(e.local) != 0 {
		t.Errorf("agent counts = %v, local counts = %v; want one and none", e.reported, e.local)
	}
}

func TestOpenRequestsCountButNeverFillAServer(t *testing.T) {
	e := newEstimates(clocktesting.NewFakePassiveClock(time.Unix(1000, 0)))
	lobby := &agentv1alpha1.DirectoryServer{Name: "lobby-a", PlayableSlots: 20}
	e.recordAgentCount("lobby-a", 10)
	for _, step := range []struct{ delta, want int }{{3, 13}, {12, 19}, {-14, 11}, {1, 12}, {-2, 10}} {
		for range step.delta {
			e.beginRequest(lobby)
		}
		for range -step.delta {
			e.addLocal("lobby-a", -1)
			e.endRequest("lobby-a")
		}
		if got := e.expected(lobby); got != step.want {
			t.Errorf("players after %+d requests = %d, want %d", step.delta, got, step.want)
		}
	}
}

func TestBurstLeavesAFullerServerOnlyUntilBothAreEven(t *testing.T) {
	e := newEstimates(clocktesting.NewFakePassiveClock(time.Unix(1000, 0)))
	fuller, emptier := &agentv1alpha1.DirectoryServer{Name: "lobby-a"}, &agentv1alpha1.DirectoryServer{Name: "lobby-b"}
	// The servers had 42 and 40 players. Twenty more have a seat on each, and now compare them.
	moved := 0
	for taken := 41; taken <= 60; taken++ {
		if better, _ := e.lessCrowded(&Place{Server: fuller, taken: taken + 2}, &Place{Server: emptier, taken: taken}); better.Server == emptier {
			moved++
		}
	}
	if moved != 11 {
		t.Errorf("%d players moved, want 11, so that each server has 51", moved)
	}
}
