// SPDX-License-Identifier: Apache-2.0

package relay

import (
	"sync"

	"github.com/spawnery/spawnery-operator/internal/base/panics"
)

// sendQueue is a bounded queue that delivers items in the background, so that a slow receiver does
// not block the sender.
type sendQueue[T any] struct {
	mu    sync.Mutex
	items []queueItem[T]
	size  int
	busy  bool
	// maxItems and maxBytes limit the queue. deliver sends one item.
	maxItems, maxBytes int
	deliver            func(T) error
	onPanic            panics.Handler
}

type queueItem[T any] struct {
	value T
	size  int
}

// put queues an item of size bytes. It returns false if the queue is full.
func (q *sendQueue[T]) put(value T, size int) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	if len(q.items) == q.maxItems || q.size+size > q.maxBytes {
		return false
	}
	q.items, q.size = append(q.items, queueItem[T]{value, size}), q.size+size
	if !q.busy {
		q.busy = true
		q.onPanic.Go(q.deliverAll)
	}
	return true
}

// deliverAll delivers items until the queue is empty. An item that fails is dropped, because the
// connection is closed.
func (q *sendQueue[T]) deliverAll() {
	for next, more := q.next(); more; next, more = q.next() {
		_ = q.deliver(next)
	}
}

func (q *sendQueue[T]) next() (T, bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if len(q.items) == 0 {
		q.busy, q.items = false, nil
		var none T
		return none, false
	}
	first := q.items[0]
	q.items, q.size = q.items[1:], q.size-first.size
	return first.value, true
}
