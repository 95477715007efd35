// SPDX-License-Identifier: Apache-2.0

package throttle

import (
	"cmp"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
)

const (
	// CountInterval is the time between two status writes of an object if only figures, such as the
	// tick rate, have changed. CountPace shortens it for player counts.
	CountInterval = 15 * time.Second
	// WriteBurst is the number of writes that Pacer.WaitAfterBurst allows in each interval.
	WriteBurst = 5
)

// Pacer limits the writes of each object. The zero value is ready to use and is safe for concurrent
// use.
type Pacer struct {
	// Interval replaces CountInterval, unless it is zero.
	Interval time.Duration

	mu sync.Mutex
	// written holds the times of the last writes, newest first.
	written map[types.UID][WriteBurst]time.Time
}

// Wait returns the time until Interval has passed since the object's last write. It returns 0 if a
// write is allowed now.
func (p *Pacer) Wait(object types.UID, now time.Time) time.Duration {
	return p.wait(object, 1, p.Interval, now)
}

// WaitForPlayers is like Wait for a new player count, which waits less while few counts are changing.
func (p *Pacer) WaitForPlayers(object types.UID, pace *CountPace, now time.Time) time.Duration {
	return p.wait(object, 1, min(cmp.Or(p.Interval, CountInterval), pace.interval(object, now)), now)
}

// WaitFor is like Wait, but with another interval.
func (p *Pacer) WaitFor(object types.UID, interval time.Duration, now time.Time) time.Duration {
	return p.wait(object, 1, interval, now)
}

// WaitAfterBurst is like Wait, but allows WriteBurst writes in each interval. It is for changes whose
// rate the operator does not control, such as a plugin that closes and opens its server to new players.
func (p *Pacer) WaitAfterBurst(object types.UID, now time.Time) time.Duration {
	return p.wait(object, WriteBurst, p.Interval, now)
}

func (p *Pacer) wait(object types.UID, writes int, interval time.Duration, now time.Time) time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	return max(0, cmp.Or(interval, CountInterval)-now.Sub(p.written[object][writes-1]))
}

// RecordWrite records a write of the object.
func (p *Pacer) RecordWrite(object types.UID, now time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.written == nil {
		p.written = map[types.UID][WriteBurst]time.Time{}
	}
	previous, times := p.written[object], [WriteBurst]time.Time{now}
	copy(times[1:], previous[:])
	p.written[object] = times
}

// Forget removes the records of a deleted object.
func (p *Pacer) Forget(object types.UID) {
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.written, object)
}
