// SPDX-License-Identifier: Apache-2.0

package waiting_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/utils/clock"

	"github.com/spawnery/spawnery-operator/internal/base/waiting"
)

func TestSleepEndsWithItsDurationOrItsContext(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cause, start := errors.New("stopped"), time.Now()
		ctx, cancel := context.WithTimeoutCause(t.Context(), 90*time.Second, cause)
		defer cancel()
		if err := waiting.Sleep(ctx, clock.RealClock{}, time.Minute); err != nil || time.Since(start) != time.Minute {
			t.Errorf("Sleep() = %v after %s, want nil after a minute", err, time.Since(start))
		}
		if err := waiting.Sleep(ctx, clock.RealClock{}, time.Minute); !errors.Is(err, cause) {
			t.Errorf("Sleep() = %v, want the cause of the context", err)
		}
	})
}

func TestTicksEndWhenDoneIsClosed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), 3500*time.Millisecond)
		defer cancel()
		ticks := 0
		for range waiting.Ticks(ctx.Done(), clock.RealClock{}, time.Second) {
			ticks++
		}
		if ticks != 3 {
			t.Errorf("got %d ticks in 3.5 s, want 3", ticks)
		}
	})
}

func TestAlignedIntervalsEndTogetherAndNeverLate(t *testing.T) {
	second := time.Unix(1e9, 0)
	for _, tt := range []struct{ interval, start, want time.Duration }{
		{5 * time.Second, 0, 0},
		{5 * time.Second, 999 * time.Millisecond, 0},
		{30 * time.Second, 4500 * time.Millisecond, 4 * time.Second},
		{50 * time.Millisecond, 37 * time.Millisecond, 30 * time.Millisecond},
		{0, time.Millisecond, time.Millisecond},
	} {
		if got := waiting.Align(second.Add(tt.start), tt.interval).Sub(second); got != tt.want {
			t.Errorf("an interval of %s that starts at %s counts from %s, want %s", tt.interval, tt.start, got, tt.want)
		}
	}
}
