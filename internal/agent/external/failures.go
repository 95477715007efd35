// SPDX-License-Identifier: Apache-2.0

package external

import (
	"errors"
	"time"
)

const (
	// reportedFailures is the number of broken logins in a row that the agent reports. One or two can be
	// due to a player's client.
	reportedFailures = 3
	// failureLifetime is how long broken logins count if no other login follows.
	failureLifetime = 10 * time.Minute
)

// failedLogins counts the logins of players that broke off since the server last answered one. They do not
// take the server out of service unless a probe fails too, so a player cannot close it for the others.
type failedLogins struct {
	count int
	last  time.Time
	cause string
}

// recordLogin notes how a player's login has ended, and asks for a probe if the server may be at fault.
func (s *state) recordLogin(l *login, err error, now time.Time) {
	result := verdictOf(l, err)
	if !result.good() {
		s.probeAt = time.Time{}
	}
	// A refusal is the server's decision, and the player reads its reason.
	if _, refused := errors.AsType[*refusedError](err); err == nil || refused || result.misconfigured() {
		s.logins = failedLogins{}
		return
	}
	s.logins = failedLogins{count: s.logins.count + 1, last: now, cause: describe(err)}
}

func (f *failedLogins) expire(now time.Time) {
	if now.Sub(f.last) >= failureLifetime {
		*f = failedLogins{}
	}
}

func (f *failedLogins) problem() string {
	if f.count < reportedFailures {
		return ""
	}
	return f.cause
}
