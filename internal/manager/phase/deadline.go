// SPDX-License-Identifier: Apache-2.0

package phase

import "time"

// Deadline returns the time at which a server must leave its phase, if nothing else has ended the
// phase before. It returns the zero time if the phase has no deadline, or its clock is not running.
func Deadline(in Input) time.Time {
	switch in.Phase {
	case pending, starting:
		return after(in.StartedAt, in.Limits.Startup)
	case retiring:
		if retirementBounded(&facts{Input: &in}) {
			return after(in.RetiringSince, in.Limits.MaxStale)
		}
	case draining:
		return after(in.DrainStartedAt, in.Limits.Drain)
	case failed:
		return after(in.FailedAt, in.Limits.Retention)
	case ready, terminating:
	}
	return time.Time{}
}
