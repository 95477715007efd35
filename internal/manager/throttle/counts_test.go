// SPDX-License-Identifier: Apache-2.0

package throttle

import (
	"strconv"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/types"
)

// Every object has a new count at every step.
func TestCountIntervalGrowsWithTheBusyObjects(t *testing.T) {
	const step, duration = 100 * time.Millisecond, time.Minute
	for objects, want := range map[int]time.Duration{1: MinCountInterval, 30: 4500 * time.Millisecond, 100: CountInterval, 1000: CountInterval} {
		var pace CountPace
		var pacer Pacer
		began, writes := time.Unix(1e9, 0), 0
		for now := began; now.Sub(began) < duration; now = now.Add(step) {
			for i := range objects {
				if object := types.UID(strconv.Itoa(i)); pacer.WaitForPlayers(object, &pace, now) == 0 {
					pacer.RecordWrite(object, now)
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
	var servers, networks Pacer
	now := time.Unix(1e9, 0)
	for i := range 1000 {
		servers.WaitForPlayers(types.UID(strconv.Itoa(i)), &pace, now)
	}
	for _, want := range []time.Duration{CountInterval, MinCountInterval} {
		networks.RecordWrite("network", now)
		if got := networks.WaitForPlayers("network", &pace, now); got != want {
			t.Errorf("the Network waits %s, want %s", got, want)
		}
		now = now.Add(busyFor)
	}
}
