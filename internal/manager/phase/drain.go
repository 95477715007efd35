// SPDX-License-Identifier: Apache-2.0

package phase

// DrainOutcome says how a drain ended.
type DrainOutcome string

const (
	// DrainCompleted means that no players were left.
	DrainCompleted DrainOutcome = "completed"
	// DrainTimedOut means that players may have been left at the deadline.
	DrainTimedOut DrainOutcome = "timed_out"
	// DrainInterrupted means that the pod stopped before the drain had ended.
	DrainInterrupted DrainOutcome = "interrupted"
)

// OutcomeOfDrain returns the outcome for a server that leaves the phase Draining with this input.
func OutcomeOfDrain(in Input) DrainOutcome {
	switch f := newFacts(&in); {
	case podGone(&f):
		return DrainInterrupted
	case occupied(&f):
		return DrainTimedOut
	}
	return DrainCompleted
}
