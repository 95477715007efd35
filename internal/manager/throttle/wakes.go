// SPDX-License-Identifier: Apache-2.0

package throttle

import (
	"context"
	"sync"
	"time"

	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"
)

const (
	// promptWakeRate and promptWakeBurst limit the wakes per second that are enqueued at once.
	promptWakeRate  = 20
	promptWakeBurst = 200
	// WakeDelay is long enough to merge most of the reports that one player's move causes.
	WakeDelay = 400 * time.Millisecond
)

// MergeWakes returns a source that merges the wakes of a busy network. While wakes are few, it
// passes them on at once. Otherwise each waits for as long as delay says, and the queue merges
// the wakes of one object. It drops none.
func MergeWakes(wakes source.Source, clk clock.PassiveClock, delay func(reconcile.Request) time.Duration) source.Source {
	return source.Func(func(ctx context.Context, queue Queue) error {
		return wakes.Start(ctx, &mergingQueue{Queue: queue, clock: clk, delay: delay})
	})
}

type mergingQueue struct {
	Queue
	clock clock.PassiveClock
	delay func(reconcile.Request) time.Duration

	mu       sync.Mutex
	tokens   float64
	lastWake time.Time
}

// Add enqueues the request now, or after its delay. The queue keeps the earliest time of a request.
func (q *mergingQueue) Add(request reconcile.Request) {
	if q.takeToken() {
		q.Queue.Add(request)
		return
	}
	q.AddAfter(request, q.delay(request))
}

// takeToken implements a token bucket in which a refused wake also empties the bucket. A flood
// therefore gets no prompt wakes, each of which would cost a reconcile that merges nothing.
func (q *mergingQueue) takeToken() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	now := q.clock.Now()
	available := min(q.tokens+now.Sub(q.lastWake).Seconds()*promptWakeRate, promptWakeBurst)
	q.tokens, q.lastWake = max(available-1, 0), now
	return available >= 1
}
