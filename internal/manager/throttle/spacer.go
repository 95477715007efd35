// SPDX-License-Identifier: Apache-2.0

package throttle

import (
	"context"
	"maps"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/workqueue"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"
)

// Priority says how long a trigger may wait.
type Priority int

const (
	// Routine triggers wait for the object's interval, and for a backoff after a failed reconcile.
	Routine Priority = iota
	// Prompt triggers wait for a tenth of the interval, and for no backoff.
	Prompt
)

const (
	promptDivisor = 10
	minBackoff    = 100 * time.Millisecond
	// maxBackoff is short, because a reconcile that cannot write still sends news to the proxies.
	maxBackoff = 5 * time.Second
	// retention is how long an object that is not reconciled is remembered.
	retention = time.Minute
)

// Queue is a controller's work queue.
type Queue = workqueue.TypedRateLimitingInterface[reconcile.Request]

// Spacer merges a burst of triggers into one reconcile per interval. The first trigger after a quiet
// interval does not wait. A work queue alone merges only the triggers that arrive during a reconcile,
// and any trigger ends its backoff after an error.
type Spacer struct {
	clock clock.PassiveClock

	mu       sync.Mutex
	objects  map[types.NamespacedName]history
	prunedAt time.Time
}

type history struct {
	// reconciledAt is the start of the running reconcile, or the end of the last one.
	reconciledAt      time.Time
	interval, backoff time.Duration
}

// NewSpacer returns a Spacer that delays nothing until SetInterval is called or a reconcile fails.
func NewSpacer(clk clock.PassiveClock) *Spacer {
	return &Spacer{clock: clk, objects: map[types.NamespacedName]history{}}
}

// SetInterval sets the time between an object's reconciles. The reconciler calls it once it knows
// the object's size. A nil Spacer ignores the call.
func (s *Spacer) SetInterval(object types.NamespacedName, interval time.Duration) {
	if s != nil {
		s.update(object, func(h *history) { h.interval = interval })
	}
}

// Reconciler wraps a reconciler, and records when it runs and whether it fails.
func (s *Spacer) Reconciler(inner reconcile.Reconciler) reconcile.Reconciler {
	return reconcile.Func(func(ctx context.Context, request reconcile.Request) (reconcile.Result, error) {
		s.update(request.NamespacedName, func(h *history) { h.reconciledAt = s.clock.Now() })
		result, err := inner.Reconcile(ctx, request)
		s.update(request.NamespacedName, func(h *history) {
			h.reconciledAt = s.clock.Now()
			h.backoff = min(max(2*h.backoff, minBackoff), maxBackoff)
			if err == nil {
				h.backoff = 0
			}
		})
		return result, err
	})
}

func (s *Spacer) update(object types.NamespacedName, change func(*history)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	h := s.objects[object]
	change(&h)
	s.objects[object] = h
	if now := s.clock.Now(); now.Sub(s.prunedAt) >= retention {
		s.prunedAt = now
		maps.DeleteFunc(s.objects, func(_ types.NamespacedName, h history) bool { return now.Sub(h.reconciledAt) >= retention })
	}
}

func (s *Spacer) delay(object types.NamespacedName, priority Priority) time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	h, known := s.objects[object]
	if !known {
		return 0
	}
	wait := max(h.interval, h.backoff)
	if priority == Prompt {
		wait = h.interval / promptDivisor
	}
	return max(0, wait-s.clock.Since(h.reconciledAt))
}

// Queue returns a view of a queue whose Add waits. The queue keeps the earliest time of an item, so
// a prompt trigger is not held up by a routine one.
func (s *Spacer) Queue(queue Queue, priority Priority) Queue {
	return spacedQueue{Queue: queue, spacer: s, priority: priority}
}

type spacedQueue struct {
	Queue
	spacer   *Spacer
	priority Priority
}

// Add enqueues the request for the time at which its object may be reconciled again.
func (q spacedQueue) Add(request reconcile.Request) {
	q.AddAfter(request, q.spacer.delay(request.NamespacedName, q.priority))
}

// Source spaces the triggers of a source that needs no cache sync.
func (s *Spacer) Source(inner source.Source, priority Priority) source.Source {
	return source.Func(func(ctx context.Context, queue Queue) error { return inner.Start(ctx, s.Queue(queue, priority)) })
}

// Handler spaces the triggers of a watch.
func (s *Spacer) Handler(inner handler.EventHandler, priority Priority) handler.EventHandler {
	return handler.Funcs{
		CreateFunc:  func(ctx context.Context, e event.CreateEvent, q Queue) { inner.Create(ctx, e, s.Queue(q, priority)) },
		UpdateFunc:  func(ctx context.Context, e event.UpdateEvent, q Queue) { inner.Update(ctx, e, s.Queue(q, priority)) },
		DeleteFunc:  func(ctx context.Context, e event.DeleteEvent, q Queue) { inner.Delete(ctx, e, s.Queue(q, priority)) },
		GenericFunc: func(ctx context.Context, e event.GenericEvent, q Queue) { inner.Generic(ctx, e, s.Queue(q, priority)) },
	}
}
