// SPDX-License-Identifier: Apache-2.0

package servergroup

import (
	"testing"
	"time"
)

func TestResyncIsDueOncePerInterval(t *testing.T) {
	var timer resyncTimer
	if !timer.startIfDue(0, now) || timer.startIfDue(0, now.Add(4*time.Second)) || !timer.startIfDue(0, now.Add(resyncInterval)) {
		t.Error("want resyncs at 0s and 5s, and none at 4s")
	}
	if got := timer.untilNext(0, now.Add(resyncInterval+2*time.Second)); got != 3*time.Second {
		t.Errorf("time until the next resync = %v, want 3s", got)
	}
}

func TestLateResyncsDoNotLengthenTheInterval(t *testing.T) {
	var timer resyncTimer
	at := now
	for range 10 {
		if at = at.Add(300 * time.Millisecond); !timer.startIfDue(0, at) {
			t.Fatalf("no resync is due after %s", at.Sub(now))
		}
		at = at.Add(timer.untilNext(0, at))
	}
	if got := at.Sub(now); got != 10*resyncInterval {
		t.Errorf("ten resyncs took %s, want %s", got, 10*resyncInterval)
	}
}
