// SPDX-License-Identifier: Apache-2.0

package throttle

import (
	"cmp"
	"time"
)

const (
	// CountInterval is the time between two status writes of an object if only figures, such as the
	// tick rate, have changed. CountPace shortens it for player counts.
	CountInterval = 15 * time.Second
	// WriteBurst is the number of writes that Pacer.WaitAfterBurst allows in each interval.
	WriteBurst = 5
)

// Pacer limits the writes of one object. The zero value is ready to use. In all its methods, an interval
// of zero means CountInterval.
type Pacer struct {
	// written holds the times of the last writes, newest first.
	written [WriteBurst]time.Time
}

// Wait returns the time until the interval has passed since the last write. It returns 0 if a write is
// allowed now.
func (p *Pacer) Wait(interval time.Duration, now time.Time) time.Duration {
	return p.wait(1, interval, now)
}

// WaitForPlayers is like Wait for a new player count, which waits less while few counts are changing.
func (p *Pacer) WaitForPlayers(pace *CountPace, interval time.Duration, now time.Time) time.Duration {
	return p.wait(1, min(cmp.Or(interval, CountInterval), pace.interval(p, now)), now)
}

// WaitAfterBurst is like Wait, but allows WriteBurst writes in each interval. It is for changes whose
// rate the operator does not control, such as a plugin that closes and opens its server to new players.
func (p *Pacer) WaitAfterBurst(interval time.Duration, now time.Time) time.Duration {
	return p.wait(WriteBurst, interval, now)
}

func (p *Pacer) wait(writes int, interval time.Duration, now time.Time) time.Duration {
	return max(0, cmp.Or(interval, CountInterval)-now.Sub(p.written[writes-1]))
}

// RecordWrite records a write of the object.
func (p *Pacer) RecordWrite(now time.Time) {
	copy(p.written[1:], p.written[:])
	p.written[0] = now
}
