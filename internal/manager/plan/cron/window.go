// SPDX-License-Identifier: Apache-2.0

package cron

import "time"

// Window is a period of a fixed length that starts at each due time of a schedule.
type Window struct {
	Schedule *Schedule
	Length   time.Duration
}

// OpenSince returns the start of the period that includes now, or the zero time if there is none. If
// periods overlap, it is the latest start. Unlike Advance, it needs no earlier position.
func (w Window) OpenSince(now time.Time) time.Time {
	return w.Schedule.Advance(Position{Next: w.Schedule.Next(now.Add(-w.Length))}, now).Last
}
