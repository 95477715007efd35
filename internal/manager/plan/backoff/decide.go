// SPDX-License-Identifier: Apache-2.0

package backoff

import (
	"fmt"
	"time"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
)

const (
	// GiveUpAfter is the number of failed attempts after which a group gives up.
	GiveUpAfter = 6

	firstDelay   = 10 * time.Second
	maxDoublings = 4
)

// delayEnd returns the time at which the delay after the last failure ends. The delay doubles with
// each failure, from 10 s to 160 s.
func (s Streak) delayEnd() time.Time {
	doublings := min(max(s.Attempts()-1, 0), maxDoublings)
	return s.LastFailureAt.Add(firstDelay << doublings)
}

// State is the backoff state of a group.
type State uint8

const (
	// NoFailures means that no start has failed since the count of failures was last reset.
	NoFailures State = iota
	// BackingOff means that the group waits before the next attempt.
	BackingOff
	// Retrying means that the delay has ended and an attempt is due or in progress.
	Retrying
	// GaveUp means that there is no further attempt until a start succeeds, the group is edited, or
	// a retry is requested. WithSlowRetry makes an exception.
	GaveUp
)

// Decision is the backoff state of a group at one point in time.
type Decision struct {
	State  State
	Streak Streak
	// SlowRetry is set by WithSlowRetry.
	SlowRetry SlowRetry
	// NextAttempt is when servers may be created again. It is zero unless the state is BackingOff
	// or a slow retry is scheduled.
	NextAttempt time.Time
	// Recheck is the time at which the decision must be made again, because the delay ends. It is
	// zero if no delay is running.
	Recheck time.Time
	// Note describes the state for the group's conditions.
	Note string
}

// DecideBackoff returns the backoff state of a streak at the given time.
func DecideBackoff(s Streak, now time.Time) Decision {
	d := Decision{Streak: s}
	switch {
	case s.Attempts() <= 0:
		d.Note = "no server has failed to start recently"
	case s.Failures >= GiveUpAfter:
		d.State = GaveUp
		d.Note = fmt.Sprintf("gave up after %d failed attempts, the last at %s; "+
			"to retry, edit the group's spec or change the value of its %s annotation",
			s.Failures, model.FormatTime(s.LastFailureAt), v1alpha1.AnnotationRetry)
	case s.Outages > 0:
		d.waitForOutage(now)
	case now.Before(s.delayEnd()):
		d.State, d.NextAttempt, d.Recheck = BackingOff, s.delayEnd(), s.delayEnd()
		d.Note = fmt.Sprintf("attempt %d of %d failed; next attempt at %s", s.Failures, GiveUpAfter, model.FormatTime(d.NextAttempt))
	default:
		d.State = Retrying
		d.Note = fmt.Sprintf("no server has failed to start recently; earlier, %d of %d attempts failed, the last at %s",
			s.Failures, GiveUpAfter, model.FormatTime(s.LastFailureAt))
	}
	return d
}

// waitForOutage completes the decision for a group whose last attempt has not counted.
func (d *Decision) waitForOutage(now time.Time) {
	s := d.Streak
	d.State, d.Note = Retrying, fmt.Sprintf("a download service was unavailable at %s; the group retries until it is back", model.FormatTime(s.LastFailureAt))
	if now.Before(s.delayEnd()) {
		d.State, d.NextAttempt, d.Recheck = BackingOff, s.delayEnd(), s.delayEnd()
		d.Note += "; next attempt at " + model.FormatTime(d.NextAttempt)
	}
}

// MayCreate returns the gate that applies to every creation of a server. It does not apply to
// deletions, retirements or drains.
func MayCreate(d Decision) model.Gate {
	switch d.State {
	case BackingOff:
		return model.WaitUntil(d.NextAttempt)
	case GaveUp:
		return gateAfterGivingUp(d)
	case NoFailures, Retrying:
	}
	return model.Gate{}
}
