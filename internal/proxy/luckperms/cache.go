// SPDX-License-Identifier: Apache-2.0

package luckperms

import (
	"context"
	"maps"
	"sync"
	"time"
)

const (
	// liveLifetime is how long an answer is used while the event stream works. Some changes cause no
	// event: those made through the API itself, and the end of a group's temporary parent.
	liveLifetime = time.Minute
	// blindLifetime is how long an answer is used without the event stream.
	blindLifetime = 10 * time.Second
	// minLifetime applies to a failure, and to a node that has expired by the proxy's clock.
	minLifetime = time.Second
)

// cache holds results of requests. Callers that need the same result share one request. Dropping a
// running request keeps its result out of the cache, because that result may predate a change.
type cache[K comparable, V any] struct {
	mu      sync.Mutex
	entries map[K]*entry[V]
}

// entry is a running or finished request.
type entry[V any] struct {
	started time.Time
	done    chan struct{}
	result  result[V] // valid after done is closed
}

type result[V any] struct {
	value   V
	expires time.Time // zero unless the value depends on a temporary node
	err     error
}

// freshness is the current time and the current lifetime of answers.
type freshness struct {
	now      time.Time
	lifetime time.Duration
}

// get returns the result for key with the time at which it expires. If there is none, it calls load,
// which continues after ctx has ended.
func (c *cache[K, V]) get(ctx context.Context, key K, at freshness, load func() result[V]) result[V] {
	c.mu.Lock()
	e := c.entries[key]
	if e == nil || e.expired(at) {
		e = &entry[V]{started: at.now, done: make(chan struct{})}
		if c.entries == nil {
			c.entries = map[K]*entry[V]{}
		}
		c.entries[key] = e
		go func() {
			defer close(e.done)
			e.result = load()
		}()
	}
	c.mu.Unlock()
	select {
	case <-e.done:
		return result[V]{value: e.result.value, expires: e.expires(at.lifetime), err: e.result.err}
	case <-ctx.Done():
		return result[V]{err: ctx.Err()}
	}
}

func (e *entry[V]) expired(at freshness) bool {
	select {
	case <-e.done:
		return !at.now.Before(e.expires(at.lifetime))
	default:
		return false
	}
}

func (e *entry[V]) expires(lifetime time.Duration) time.Time {
	switch {
	case e.result.err != nil:
		lifetime = minLifetime
	case !e.result.expires.IsZero():
		lifetime = min(lifetime, max(e.result.expires.Sub(e.started), minLifetime))
	}
	return e.started.Add(lifetime)
}

func (c *cache[K, V]) drop(matches func(K) bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	maps.DeleteFunc(c.entries, func(key K, _ *entry[V]) bool { return matches(key) })
}

func (c *cache[K, V]) dropBefore(oldest time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	maps.DeleteFunc(c.entries, func(_ K, e *entry[V]) bool { return e.started.Before(oldest) })
}
