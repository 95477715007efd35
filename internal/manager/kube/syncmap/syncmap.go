// SPDX-License-Identifier: Apache-2.0

// Package syncmap has a typed map with a lock, for what controllers remember between reconciles.
package syncmap

import "sync"

// Map is safe for concurrent use, and its zero value is empty. A caller that reads an entry and then
// writes it must be the only writer of that key, as a reconcile is for its object.
type Map[K comparable, V any] struct {
	mu      sync.Mutex
	entries map[K]V
}

// Get returns the value of a key, or the zero value and false.
func (m *Map[K, V]) Get(key K) (V, bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	value, ok := m.entries[key]
	return value, ok
}

// Set stores the value of a key.
func (m *Map[K, V]) Set(key K, value V) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.entries == nil {
		m.entries = map[K]V{}
	}
	m.entries[key] = value
}

// Delete removes a key.
func (m *Map[K, V]) Delete(key K) {
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.entries, key)
}
