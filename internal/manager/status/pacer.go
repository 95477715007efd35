// SPDX-License-Identifier: Apache-2.0

package status

import (
	"cmp"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

// CountInterval is the minimum time between two status writes of an object if only counts, such as
// the number of players, have changed.
const CountInterval = 15 * time.Second

const (
	minRetryDelay = 10 * time.Millisecond
	maxRetryDelay = 30 * time.Second
)

// RetryLimiter returns the backoff for failed reconciles. The default backoff is not used, because
// it grows to about 15 minutes and would keep users waiting long after they fixed the cause.
func RetryLimiter() workqueue.TypedRateLimiter[reconcile.Request] {
	return workqueue.NewTypedItemExponentialFailureRateLimiter[reconcile.Request](minRetryDelay, maxRetryDelay)
}

// Pacer tracks when the status of each object was last written. The zero value is ready to use and
// is safe for concurrent use.
type Pacer struct {
	// Interval replaces CountInterval, unless it is zero.
	Interval time.Duration

	mu      sync.Mutex
	written map[types.UID]time.Time
}

// Wait returns how long a status write must wait if it changes only counts. It returns 0 if the
// write is allowed now.
func (p *Pacer) Wait(object types.UID, now time.Time) time.Duration {
	return p.WaitFor(object, cmp.Or(p.Interval, CountInterval), now)
}

// WaitFor returns the time until the given interval has passed since the object's last write.
func (p *Pacer) WaitFor(object types.UID, interval time.Duration, now time.Time) time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	last, ok := p.written[object]
	if !ok {
		return 0
	}
	return max(0, interval-now.Sub(last))
}

// RecordWrite records that the object's status was written.
func (p *Pacer) RecordWrite(object types.UID, now time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.written == nil {
		p.written = map[types.UID]time.Time{}
	}
	p.written[object] = now
}

// Forget removes the record of a deleted object.
func (p *Pacer) Forget(object types.UID) {
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.written, object)
}
