// SPDX-License-Identifier: Apache-2.0

// Package waiting lets a goroutine wait on a clock that tests can replace, and lets another one wake it.
package waiting

import (
	"context"
	"iter"
	"time"

	"k8s.io/utils/clock"
)

// Sleep waits for a duration. If ctx ends first, it returns the cause.
func Sleep(ctx context.Context, clk clock.Clock, duration time.Duration) error {
	timer := clk.NewTimer(duration)
	defer timer.Stop()
	select {
	case <-ctx.Done():
		return context.Cause(ctx)
	case <-timer.C():
		return nil
	}
}

// Ticks yields once after each interval, until done is closed.
func Ticks(done <-chan struct{}, clk clock.WithTicker, interval time.Duration) iter.Seq[time.Time] {
	return func(yield func(time.Time) bool) {
		ticker := clk.NewTicker(interval)
		defer ticker.Stop()
		for {
			select {
			case <-done:
				return
			case at := <-ticker.C():
				if !yield(at) {
					return
				}
			}
		}
	}
}

// slotsPerInterval is the number of batches in which periodic work is done.
const slotsPerInterval = 5

// Align moves the start of an interval back by less than a fifth of it, and less than a second. Periodic
// timers that count from such a time fire together, and waking an idle process costs more than most of their work.
func Align(start time.Time, interval time.Duration) time.Time {
	// Truncate alone would drop the monotonic clock.
	return start.Add(-start.Sub(start.Truncate(min(interval/slotsPerInterval, time.Second))))
}

// Wake sends a signal on a channel with a buffer size of 1, without blocking.
func Wake(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}
