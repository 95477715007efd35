// SPDX-License-Identifier: Apache-2.0

package ui

import (
	"context"
	"maps"
	"sync"
	"time"
)

const (
	// pollTimeout is longer than the wait for a proxy that does not answer.
	pollTimeout = time.Minute
	// forgetAfter is the time after which an answer that no page shows is dropped.
	forgetAfter = 10 * time.Minute
)

// answer is the result of a request. Known is false until the first request has ended.
type answer[V any] struct {
	Value V
	Err   error
	Known bool
}

// polled keeps the answers to requests, and repeats a request while pages ask for it. It never makes a
// page wait, and all tabs share one request.
type polled[K comparable, V any] struct {
	ctx      context.Context
	interval time.Duration
	notify   func()
	// keepsValue makes a failed request leave the last value.
	keepsValue bool

	mu      sync.Mutex
	entries map[K]*poll[V]
}

type poll[V any] struct {
	answer  answer[V]
	ended   time.Time
	running bool
}

func newPolled[K comparable, V any](ctx context.Context, interval time.Duration, notify func()) *polled[K, V] {
	return &polled[K, V]{ctx: ctx, interval: interval, notify: notify, entries: map[K]*poll[V]{}}
}

// get returns the last answer for a key. If that is old, it calls request in the background, and then notify.
func (p *polled[K, V]) get(key K, request func(context.Context) (V, error)) answer[V] {
	p.mu.Lock()
	defer p.mu.Unlock()
	entry := p.entries[key]
	if entry == nil {
		maps.DeleteFunc(p.entries, func(_ K, old *poll[V]) bool { return !old.running && time.Since(old.ended) > forgetAfter })
		entry = &poll[V]{}
		p.entries[key] = entry
	}
	if !entry.running && time.Since(entry.ended) >= p.interval {
		entry.running = true
		go p.refresh(entry, request)
	}
	return entry.answer
}

// expire makes the next get of each key repeat its request.
func (p *polled[K, V]) expire() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, entry := range p.entries {
		entry.ended = time.Now().Add(-p.interval)
	}
}

func (p *polled[K, V]) refresh(entry *poll[V], request func(context.Context) (V, error)) {
	ctx, cancel := context.WithTimeout(p.ctx, pollTimeout)
	defer cancel()
	value, err := request(ctx)
	p.mu.Lock()
	if err != nil && p.keepsValue && entry.answer.Known {
		value = entry.answer.Value
	}
	*entry = poll[V]{answer: answer[V]{value, err, true}, ended: time.Now()}
	p.mu.Unlock()
	p.notify()
}
