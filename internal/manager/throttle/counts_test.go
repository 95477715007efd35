// SPDX-License-Identifier: Apache-2.0

package throttle

import (
	"testing"
	"time"
)

// Every object has a new count at every step.
func TestCountIntervalGrowsWithTheBusyObjects(t *testing.T) {
	const step, duration = 100 * time.Millisecond, time.Minute
	for objects, want := range map[int]time.Duration{1: MinCountInterval, 30: 4500 * time.Millisecond, 100: CountInterval, 1000: CountInterval} {
		var pace CountPace
		pacers := make([]Pacer, objects)
		began, writes := time.Unix(1e9, 0), 0
		for now := began; now.Sub(began) < duration; now = now.Add(step) {
			for i := range objects {
				if pacers[i].WaitForPlayers(&pace, 0, now) == 0 {
					pacers[i].RecordWrite(now)
					writes++
				}
			}
		}
		if each := int((duration + want - 1) / want); writes != each*objects {
			t.Errorf("%d objects were written %d times, want each every %s", objects, writes, want)
		}
	}
}

func TestCountIntervalCoversAllKindsAndShrinksAfterARush(t *testing.T) {
	var pace CountPace
	var network Pacer
	now := time.Unix(1e9, 0)
	for range 1000 {
		new(Pacer).WaitForPlayers(&pace, 0, now)
	}
	for _, want := range []time.Duration{CountInterval, MinCountInterval} {
		network.RecordWrite(now)
		if got := network.WaitForPlayers(&pace, 0, now); got != want {
			t.Errorf("the Network waits %s, want %s", got, want)
		}
		now = now.Add(busyFor)
	}
}
