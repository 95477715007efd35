// SPDX-License-Identifier: Apache-2.0

// Package expectations remembers writes to the API server until the cache shows them. This keeps a
// controller with a lagging cache from repeating a write. The controller applies the pending writes
// to the state that it read from the cache, so it does not have to wait for them.
package expectations

import (
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

// TTL is how long a write stays pending if the cache does not show it. It also applies to
// writes with an unknown outcome.
const TTL = 30 * time.Second

// Tracker tracks the pending creates, deletes and retirements of one owner. The zero value is ready to use.
type Tracker struct {
	creates map[string]time.Time
	deletes map[types.UID]time.Time
	retires map[types.UID]retirement
}

type retirement struct {
	reason v1alpha1.RetireReason
	since  time.Time
}

// Pending holds an owner's writes that the cache does not show yet.
type Pending struct {
	// Creates are the sorted names of created objects.
	Creates []string
	// Deletes are the UIDs of deleted objects.
	Deletes map[types.UID]struct{}
	// Retires are the retire reasons that were written, by UID. RetireNone means that the server
	// was unretired.
	Retires map[types.UID]v1alpha1.RetireReason
	// ExpiresAt is the time at which the first pending write expires. It is zero if no write is
	// pending. The owner must be requeued at that time, because a write with an unknown outcome may
	// never cause a watch event.
	ExpiresAt time.Time
}

// ExpectCreate records that an object with the given name is being created.
func (t *Tracker) ExpectCreate(name string, now time.Time) { set(&t.creates, name, now) }

// CancelCreate reverts ExpectCreate. Call it if the API server rejected the request.
func (t *Tracker) CancelCreate(name string) { delete(t.creates, name) }

// ExpectDelete records that an object is being deleted.
func (t *Tracker) ExpectDelete(uid types.UID, now time.Time) { set(&t.deletes, uid, now) }

// CancelDelete reverts ExpectDelete. Call it if the API server rejected the request.
func (t *Tracker) CancelDelete(uid types.UID) { delete(t.deletes, uid) }

// ExpectRetire records that a retire reason is being written. RetireNone unretires the server.
func (t *Tracker) ExpectRetire(uid types.UID, reason v1alpha1.RetireReason, now time.Time) {
	set(&t.retires, uid, retirement{reason, now})
}

// CancelRetire reverts ExpectRetire. Call it if the API server rejected the request.
func (t *Tracker) CancelRetire(uid types.UID) { delete(t.retires, uid) }

func set[K comparable, V any](writes *map[K]V, key K, value V) {
	if *writes == nil {
		*writes = map[K]V{}
	}
	(*writes)[key] = value
}

// CachedObject is the state of one child object in the cache.
type CachedObject struct {
	Name     string
	UID      types.UID
	Deleting bool
	Retire   v1alpha1.RetireReason
}

// Observe drops the writes that the cache shows or that are older than TTL, and returns the
// remaining writes.
func (t *Tracker) Observe(cached []CachedObject, now time.Time) Pending {
	if len(t.creates)+len(t.deletes)+len(t.retires) == 0 {
		return Pending{}
	}
	alive := map[types.UID]CachedObject{}
	for _, child := range cached {
		delete(t.creates, child.Name)
		if !child.Deleting {
			alive[child.UID] = child
		}
	}
	return t.prune(alive, now)
}

// prune drops fulfilled and expired writes, and returns the remaining writes.
func (t *Tracker) prune(alive map[types.UID]CachedObject, now time.Time) Pending {
	pending := Pending{Deletes: map[types.UID]struct{}{}, Retires: map[types.UID]v1alpha1.RetireReason{}}
	for name, since := range t.creates {
		if now.Sub(since) >= TTL {
			delete(t.creates, name)
			continue
		}
		pending.Creates = append(pending.Creates, name)
		pending.trackExpiry(since)
	}
	for uid, since := range t.deletes {
		if _, ok := alive[uid]; !ok || now.Sub(since) >= TTL {
			delete(t.deletes, uid)
			continue
		}
		pending.Deletes[uid] = struct{}{}
		pending.trackExpiry(since)
	}
	for uid, written := range t.retires {
		child, ok := alive[uid]
		if !ok || child.Retire == written.reason || now.Sub(written.since) >= TTL {
			delete(t.retires, uid)
			continue
		}
		pending.Retires[uid] = written.reason
		pending.trackExpiry(written.since)
	}
	slices.Sort(pending.Creates)
	return pending
}

func (p *Pending) trackExpiry(since time.Time) {
	if expiry := since.Add(TTL); p.ExpiresAt.IsZero() || expiry.Before(p.ExpiresAt) {
		p.ExpiresAt = expiry
	}
}
