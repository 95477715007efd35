// SPDX-License-Identifier: Apache-2.0

package throttle

import (
	"maps"
	"sync"
	"time"
)

const (
	// MinCountInterval is the time between two writes of an object's player count in a small network.
	MinCountInterval = 2 * time.Second
	// intervalPerObject makes the interval 4.5 s for 30 busy objects, and CountInterval for 100.
	intervalPerObject = 150 * time.Millisecond
	// busyFor is how long an object is busy after its count has changed.
	busyFor = 2 * CountInterval
)

// CountPace sets the time between two writes of a player count from the number of objects whose counts
// are changing. All controllers share one, because a Network is a single object at any size. The zero
// value is ready to use and is safe for concurrent use.
type CountPace struct {
	mu        sync.Mutex
	changedAt map[*Pacer]time.Time
	prunedAt  time.Time
}

// interval records that an object has a new count. A nil CountPace returns MinCountInterval.
func (p *CountPace) interval(object *Pacer, now time.Time) time.Duration {
	if p == nil {
		return MinCountInterval
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.changedAt == nil {
		p.changedAt = map[*Pacer]time.Time{}
	}
	p.changedAt[object] = now
	if now.Sub(p.prunedAt) >= time.Second {
		p.prunedAt = now
		maps.DeleteFunc(p.changedAt, func(_ *Pacer, at time.Time) bool { return now.Sub(at) >= busyFor })
	}
	return max(MinCountInterval, time.Duration(len(p.changedAt))*intervalPerObject)
}
