// SPDX-License-Identifier: Apache-2.0

package main

import (
	"slices"
	"testing"
)

func draw(seed uint64, count int) []plannedFault {
	var faults []plannedFault
	for s := newSchedule(seed); len(faults) < count; {
		faults = append(faults, s.nextRound()...)
	}
	return faults[:count]
}

func TestSeedDeterminesTheFaults(t *testing.T) {
	if first, again := draw(1, 50), draw(1, 50); !slices.Equal(first, again) {
		t.Error("the same seed gave different faults")
	}
	if slices.Equal(draw(1, 50), draw(2, 50)) {
		t.Error("different seeds gave the same faults")
	}
}

func TestEveryKindOccursBeforeAnyRepeats(t *testing.T) {
	for seed := range uint64(100) {
		seen := map[string]bool{}
		for _, f := range draw(seed, len(faultKinds)) {
			seen[f.kind.name] = true
		}
		if len(seen) != len(faultKinds) {
			t.Errorf("seed %d: the first %d faults have %d kinds", seed, len(faultKinds), len(seen))
		}
	}
}

func TestRoundHasAFaultAndHitsAtMostOneNode(t *testing.T) {
	s := newSchedule(1)
	for range 1000 {
		round := s.nextRound()
		if len(round) == 0 || len(round) > maxFaultsPerRound {
			t.Fatalf("a round has %d faults", len(round))
		}
		if onNodes := slices.DeleteFunc(round, func(f plannedFault) bool { return !f.kind.hitsNode() }); len(onNodes) > 1 {
			t.Fatalf("a round stops or pauses %d nodes", len(onNodes))
		}
	}
}
