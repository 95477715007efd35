// SPDX-License-Identifier: Apache-2.0

package scaling_test

import (
	"testing"

	"pgregory.net/rapid"

	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/scaling"
)

func TestEveryDecisionCanBeReadBack(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		plan := scaling.Decide(anyGroup(t))
		got, ok := scaling.ParseSummary(plan.String())
		if !ok || got != plan.Summary {
			t.Fatalf("ParseSummary(%q) = %#v, %t", plan.String(), got, ok)
		}
	})
}

func TestParseSummaryReadsTheReleasedFormat(t *testing.T) {
	const line = "provisional 1, spare 2, waiting 3, to move 4, wanted 5, alive 6, floor 7, ceiling 8: create 2; rollout: waiting"
	want := scaling.Summary{
		Provisional: 1, Spare: 2, Waiting: 3, Displaced: 4, Wanted: 5, Alive: 6, Floor: 7, Ceiling: 8, Outcome: "create 2; rollout: waiting",
	}
	if got, ok := scaling.ParseSummary(line); !ok || got != want {
		t.Errorf("ParseSummary() = %#v, %t, want %#v", got, ok, want)
	}
	for _, line := range []string{"", "replicas 2: nothing to do", "no servers are created: a mount is invalid"} {
		if _, ok := scaling.ParseSummary(line); ok {
			t.Errorf("ParseSummary(%q) found numbers", line)
		}
	}
}

func TestGroupGrowsWhenItsHeadroomIsExceeded(t *testing.T) {
	with := func(players int) scaling.Plan {
		return scaling.Decide(group([]model.Server{serving("a", 20), serving("b", players)}, waiting(4)))
	}
	summary := with(0).Summary
	if last, first := with(summary.Headroom()), with(summary.Headroom()+1); last.Creates != 0 || first.Creates != 1 {
		t.Errorf("headroom %d: %q, and one player later %q", summary.Headroom(), last.String(), first.String())
	}
}
