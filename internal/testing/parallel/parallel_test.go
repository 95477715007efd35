// SPDX-License-Identifier: Apache-2.0

package parallel

import (
	"sync/atomic"
	"testing"
	"time"

	clocktesting "k8s.io/utils/clock/testing"
)

func TestAwaitIdle(t *testing.T) {
	for name, tc := range map[string]struct {
		busyAt func(sample int) bool
		want   time.Duration
	}{
		"idle":                   {func(int) bool { return false }, idleSamples * sampleInterval},
		"busy at first":          {func(sample int) bool { return sample <= 100 }, (100 + idleSamples) * sampleInterval},
		"idle only for a moment": {func(sample int) bool { return sample%idleSamples == 0 }, longestWait},
	} {
		t.Run(name, func(t *testing.T) {
			began, samples := time.Unix(0, 0), 0
			clk := clocktesting.NewFakeClock(began)
			awaitIdle(clk, func() bool { samples++; return tc.busyAt(samples) })
			if got := clk.Since(began); got != tc.want {
				t.Errorf("waited %s, want %s", got, tc.want)
			}
		})
	}
}

func TestOthersAtWorkSeesAComputingGoroutine(t *testing.T) {
	var stop atomic.Bool
	defer stop.Store(true)
	go func() {
		for !stop.Load() {
			continue
		}
	}()
	// The runtime's counts are approximate, so one sample may be wrong.
	for _, want := range []bool{true, false} {
		for deadline := time.Now().Add(time.Minute); othersAtWork() != want; time.Sleep(sampleInterval) {
			if time.Now().After(deadline) {
				t.Fatalf("othersAtWork() never returned %v", want)
			}
		}
		stop.Store(true)
	}
}
