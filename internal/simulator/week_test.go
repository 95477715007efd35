// SPDX-License-Identifier: Apache-2.0

package simulator

import (
	"flag"
	"fmt"
	"os"
	"runtime/debug"
	"testing"
	"time"
)

var (
	oneSeed   = flag.Uint64("seed", 0, "run this seed only")
	allSeeds  = flag.Uint64("seeds", 25, "run the seeds up to this one")
	resizings = flag.Uint64("resizings", 200, "run the seeds of TestInvariantsHoldWhileResizing up to this one")
)

// TestMain makes garbage collection less frequent, because a run allocates only small, short-lived
// objects.
func TestMain(m *testing.M) {
	debug.SetGCPercent(800)
	os.Exit(m.Run())
}

// TestInvariantsHoldInEveryWeek runs 25 random weeks by default. "make simulate" runs 100.
func TestInvariantsHoldInEveryWeek(t *testing.T) {
	checkSeeds(t, randomWeek, invariants, sample(1, *allSeeds))
}

// TestInvariantsHoldWhileResizing runs 200 seeds by default. "make simulate" runs 10,000.
func TestInvariantsHoldWhileResizing(t *testing.T) {
	checkSeeds(t, randomResizing, removalInvariants, sample(20, *resizings))
}

// sample returns the number of seeds to run with -short, or without it.
func sample(short, full uint64) uint64 {
	if testing.Short() {
		return min(short, full)
	}
	return full
}

func checkSeeds(t *testing.T, scenario func(seed uint64) *Scenario, rules []invariant, last uint64) {
	t.Helper()
	first, test := uint64(1), t.Name()
	if *oneSeed != 0 {
		first, last = *oneSeed, *oneSeed
	}
	for seed := first; seed <= last; seed++ {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			violated := firstViolation(scenario(seed), rules)
			if violated == nil {
				return
			}
			log := newEventLog()
			w := New(scenario(seed))
			w.addObservers(log)
			w.runUntil(violated.at, never)
			t.Fatalf("%s\n%s\nrun it again: go test ./internal/simulator -run %s -seed %d",
				violated, log.tail(violated.at, 20*time.Minute, 100), test, seed)
		})
	}
}

// firstViolation runs a scenario and returns its first violation, or nil.
func firstViolation(s *Scenario, rules []invariant) *violation {
	w := New(s)
	c := newInvariantChecker(w)
	c.invariants = rules
	w.addObservers(c)
	w.runUntil(s.End, func() bool { return c.violation != nil })
	if c.violation == nil {
		return w.checkSettled()
	}
	return c.violation
}
