// SPDX-License-Identifier: Apache-2.0

package claims

import (
	"maps"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
)

// InFlightTimeout is how long the API server may still create a pod after the request has failed
// for the manager. It is the default of kube-apiserver's --request-timeout.
const InFlightTimeout = time.Minute

// Locks records which pod is being created on which claim. Mount.Server is the name of that pod. The
// zero value is ready to use.
type Locks struct {
	mu    sync.Mutex
	locks map[types.NamespacedName]lock
}

type lock struct {
	pod string
	// held is true while a reconcile has the lock.
	held bool
	// busyUntil keeps other pods out after a request whose result is unknown.
	busyUntil time.Time
}

// Lock locks the claim and returns "", or returns the name of the other pod that has the lock.
func (l *Locks) Lock(mount Mount, now time.Time) string {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.locks == nil {
		l.locks = map[types.NamespacedName]lock{}
	}
	maps.DeleteFunc(l.locks, func(_ types.NamespacedName, entry lock) bool { return !entry.held && !now.Before(entry.busyUntil) })
	key := types.NamespacedName{Namespace: mount.Namespace, Name: mount.Claim}
	entry, found := l.locks[key]
	if found && entry.pod != mount.Server {
		return entry.pod
	}
	l.locks[key] = lock{pod: mount.Server, held: true, busyUntil: entry.busyUntil}
	return ""
}

// Unlock releases the claim. Other pods can lock it from busyUntil, which may be zero, or from the
// later time that an earlier call has set.
func (l *Locks) Unlock(mount Mount, busyUntil time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	key := types.NamespacedName{Namespace: mount.Namespace, Name: mount.Claim}
	if earlier := l.locks[key].busyUntil; earlier.After(busyUntil) {
		busyUntil = earlier
	}
	l.locks[key] = lock{pod: mount.Server, busyUntil: busyUntil}
}
