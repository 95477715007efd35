// SPDX-License-Identifier: Apache-2.0

package channel

import (
	"cmp"
	"math/rand/v2"
	"time"
)

func (t Timing) withDefaults() Timing {
	return Timing{
		ReportInterval: cmp.Or(t.ReportInterval, 5*time.Second),
		ReportSpacing:  cmp.Or(t.ReportSpacing, 100*time.Millisecond),
		ConnectTimeout: cmp.Or(t.ConnectTimeout, 10*time.Second),
		SendTimeout:    cmp.Or(t.SendTimeout, 15*time.Second),
		IdleTimeout:    cmp.Or(t.IdleTimeout, 90*time.Second),
		RenewAfter:     cmp.Or(t.RenewAfter, 8*time.Minute),
		MaxAge:         cmp.Or(t.MaxAge, 10*time.Minute),
		RetryMin:       cmp.Or(t.RetryMin, 500*time.Millisecond),
		RetryMax:       cmp.Or(t.RetryMax, 5*time.Second),
		ResolveTimeout: cmp.Or(t.ResolveTimeout, 5*time.Second),
	}
}

// handoverRetries is the number of additional attempts before the delay grows beyond twice its
// minimum. With the default timing they take at least 20 s, which is longer than a standby manager
// needs to become the leader.
const handoverRetries = 40

// retryBackoff computes exponential delays with an upper limit. It adds jitter, so that clients
// that lost the same manager do not all reconnect at the same moment.
type retryBackoff struct {
	minDelay, maxDelay time.Duration
	// plateau is the number of times that the second delay is repeated.
	plateau  int
	failures int
}

// next returns how long to wait before the next attempt.
func (r *retryBackoff) next() time.Duration {
	wait := r.maxDelay
	if doublings := max(min(r.failures, 1), r.failures-r.plateau); doublings < 16 {
		wait = min(r.minDelay<<doublings, r.maxDelay)
	}
	r.failures++
	return wait/2 + rand.N(wait/2+1)
}

// resetIfStable resets the backoff if a session lasted at least the maximum delay. A session that
// ended sooner counts as another failure.
func (r *retryBackoff) resetIfStable(lifetime time.Duration) {
	if lifetime >= r.maxDelay {
		r.failures = 0
	}
}

// withJitter shortens a delay by up to 1/16, so that clients do not all renew at the same time.
func withJitter(delay time.Duration) time.Duration {
	return delay - rand.N(delay/16+1)
}
