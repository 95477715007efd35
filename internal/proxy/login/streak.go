// SPDX-License-Identifier: Apache-2.0

package login

import (
	"errors"
	"sync"
	"time"
)

const (
	minFailures = 3
	// failureMemory is how long failures are reported after the last one. Only a login can show that the
	// session server has recovered, so without this limit an idle proxy would report them forever.
	failureMemory = 10 * time.Minute
)

// failureStreak counts the logins in a row for which the session server gave no usable answer.
type failureStreak struct {
	mu    sync.Mutex
	count int
	last  time.Time
}

func (f *failureStreak) record(err error, now time.Time) {
	f.mu.Lock()
	defer f.mu.Unlock()
	switch {
	case err == nil, errors.Is(err, ErrUnauthenticated):
		f.count = 0
	case !errors.Is(err, ErrQueueTimeout):
		f.count, f.last = f.count+1, now
	}
}

func (f *failureStreak) lasts(now time.Time) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.count >= minFailures && now.Sub(f.last) < failureMemory
}
