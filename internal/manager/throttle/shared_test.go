// SPDX-License-Identifier: Apache-2.0

package throttle

import (
	"testing"
	"time"
)

func TestObjectKeepsItsTurnUntilItHasCome(t *testing.T) {
	now := time.Date(2026, 9, 18, 20, 0, 0, 0, time.UTC)
	var budget SharedBudget
	var hub Turn
	for i := range SharedBurst {
		if wait := budget.Reserve(&Turn{}, now); wait != 0 {
			t.Fatalf("write %d of the burst waits %s", i, wait)
		}
	}
	for range 3 {
		if wait := budget.Reserve(&hub, now); wait != SharedSpacing {
			t.Fatalf("wait = %s, want %s", wait, SharedSpacing)
		}
		hub.RecordWrite(now)
	}
	now = now.Add(SharedSpacing)
	if wait := budget.Reserve(&hub, now); wait != 0 {
		t.Errorf("wait at its turn = %s, want none", wait)
	}
	hub.RecordWrite(now)
	if wait := budget.Reserve(&hub, now); wait != SharedSpacing {
		t.Errorf("wait after its turn = %s, want %s", wait, SharedSpacing)
	}
}

func TestAllowanceRefillsOnceASecond(t *testing.T) {
	start := time.Date(2026, 9, 18, 20, 0, 0, 0, time.UTC)
	var allowance Allowance
	taken := 0
	for step := range 1001 {
		if allowance.Take(start.Add(time.Duration(step) * 10 * time.Millisecond)) {
			taken++
		}
	}
	if want := SharedBurst + 10; taken != want {
		t.Errorf("writes in ten seconds = %d, want %d", taken, want)
	}
}
