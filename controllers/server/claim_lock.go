// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"
	"fmt"
	"maps"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
	"github.com/spawnery/spawnery-operator/internal/manager/claims/live"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/result"
)

// inFlightTimeout is how long the API server may still create a pod after the request has failed
// for the manager. It is the default of kube-apiserver's --request-timeout.
const inFlightTimeout = time.Minute

// createPodOnFreeClaim creates the Server's pod, unless another pod uses its claim. The API server
// is asked for such pods, so the answer holds with a stale cache and after a restart. The claim is
// locked from that question until the pod exists, because Servers are reconciled concurrently and
// may see different versions of their group.
func (r *Reconciler) createPodOnFreeClaim(ctx context.Context, rs *reconcileState) result.Outcome {
	if !hasWorld(rs.server, rs.observed.group) {
		return r.buildAndCreatePod(ctx, rs)
	}
	mount := rs.observed.mount
	if other := r.claimLocks.lock(mount, r.Clock.Now()); other != "" {
		return waitForClaim(claims.Problem{Reason: v1alpha1.ReasonClaimInUse, Message: fmt.Sprintf(
			"claim %s may be mounted by pod %s, which is being created; wait, the operator checks again", mount.Claim, other)})
	}
	var busyUntil time.Time
	defer func() { r.claimLocks.unlock(mount, busyUntil) }()
	problem, err := live.CheckUsers(ctx, r.Live, mount)
	switch {
	case err != nil:
		return result.Retry(err)
	case problem.Found():
		return waitForClaim(problem)
	}
	outcome := r.buildAndCreatePod(ctx, rs)
	if outcome.Err != nil {
		busyUntil = r.Clock.Now().Add(inFlightTimeout)
	}
	return outcome
}

// claimLocks records which Server is creating a pod on which claim. The zero value is ready to use.
type claimLocks struct {
	mu    sync.Mutex
	locks map[types.NamespacedName]claimLock
}

type claimLock struct {
	server string
	// held is true while a reconcile has the lock.
	held bool
	// busyUntil keeps other Servers out after a request whose result is unknown.
	busyUntil time.Time
}

// lock locks the claim and returns "", or returns the name of the other Server that has the lock.
func (l *claimLocks) lock(mount claims.Mount, now time.Time) string {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.locks == nil {
		l.locks = map[types.NamespacedName]claimLock{}
	}
	maps.DeleteFunc(l.locks, func(_ types.NamespacedName, lock claimLock) bool { return !lock.held && !now.Before(lock.busyUntil) })
	key := types.NamespacedName{Namespace: mount.Namespace, Name: mount.Claim}
	lock, found := l.locks[key]
	if found && lock.server != mount.Server {
		return lock.server
	}
	l.locks[key] = claimLock{server: mount.Server, held: true, busyUntil: lock.busyUntil}
	return ""
}

// unlock releases the claim. Other Servers can lock it from busyUntil, which may be zero, or from
// the later time that an earlier call has set.
func (l *claimLocks) unlock(mount claims.Mount, busyUntil time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	key := types.NamespacedName{Namespace: mount.Namespace, Name: mount.Claim}
	if earlier := l.locks[key].busyUntil; earlier.After(busyUntil) {
		busyUntil = earlier
	}
	l.locks[key] = claimLock{server: mount.Server, busyUntil: busyUntil}
}
