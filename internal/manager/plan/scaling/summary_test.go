// SPDX-License-Identifier: Apache-2.0

package scaling_test

import (
	"testing"

	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/scaling"
)

func TestSummaryKeepsItsFormat(t *testing.T) {
	const want = "provisional 1, spare 2, waiting 3, to move 4, wanted 5, alive 6, floor 7, ceiling 8: create 2; rollout: waiting"
	summary := scaling.Summary{
		Provisional: 1, Spare: 2, Waiting: 3, Displaced: 4, Wanted: 5, Alive: 6, Floor: 7, Ceiling: 8, Outcome: "create 2; rollout: waiting",
	}
	if got := summary.String(); got != want {
		t.Errorf("String() = %q, want %q", got, want)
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
