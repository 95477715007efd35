// SPDX-License-Identifier: Apache-2.0

package throttle

import (
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
)

const (
	// SharedBurst is the number of writes that a SharedBudget or an Allowance permits at once.
	SharedBurst = 20
	// SharedSpacing is the time between two writes of a SharedBudget after the burst. A status
	// write costs the API server about 10 ms of processor time.
	SharedSpacing = 100 * time.Millisecond
	// allowanceSpacing is the time between two writes of an Allowance after the burst.
	allowanceSpacing = time.Second
)

// nextTurn returns the time of the turn that follows the turn at last. Up to SharedBurst unused
// turns are saved, so the result can be in the past.
func nextTurn(last, now time.Time, spacing time.Duration) time.Time {
	if oldest := now.Add(-SharedBurst * spacing); last.Before(oldest) {
		last = oldest
	}
	return last.Add(spacing)
}

// SharedBudget limits the status writes of all objects of one kind together. It is for writes that
// no decision depends on, such as player counts. Objects take turns in the order in which they
// asked, and each holds at most one turn. The zero value is ready to use and is safe for concurrent
// use.
type SharedBudget struct {
	mu    sync.Mutex
	last  time.Time
	turns map[types.UID]time.Time
}

// Reserve gives the object a turn, unless it has one, and returns the time until that turn.
func (b *SharedBudget) Reserve(object types.UID, now time.Time) time.Duration {
	b.mu.Lock()
	defer b.mu.Unlock()
	turn, ok := b.turns[object]
	if !ok {
		if b.turns == nil {
			b.turns = map[types.UID]time.Time{}
		}
		turn = nextTurn(b.last, now, SharedSpacing)
		b.last, b.turns[object] = turn, turn
	}
	return max(0, turn.Sub(now))
}

// Wait returns the time until the object's turn, or 0 if it has none.
func (b *SharedBudget) Wait(object types.UID, now time.Time) time.Duration {
	b.mu.Lock()
	defer b.mu.Unlock()
	return max(0, b.turns[object].Sub(now))
}

// RecordWrite ends the object's turn if it has come. A later turn is kept. Otherwise an object that
// is often written for other reasons would take new turns faster than they pass.
func (b *SharedBudget) RecordWrite(object types.UID, now time.Time) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if !b.turns[object].After(now) {
		delete(b.turns, object)
	}
}

// Forget drops the turn of a deleted object.
func (b *SharedBudget) Forget(object types.UID) {
	b.mu.Lock()
	defer b.mu.Unlock()
	delete(b.turns, object)
}

// Allowance permits writes that are useful but not needed, as long as they are few: SharedBurst at
// once, and then one a second. The zero value is ready to use and is safe for concurrent use.
type Allowance struct {
	mu   sync.Mutex
	last time.Time
}

// Take reports whether a write is permitted now, and counts it if so.
func (a *Allowance) Take(now time.Time) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	turn := nextTurn(a.last, now, allowanceSpacing)
	if turn.After(now) {
		return false
	}
	a.last = turn
	return true
}
