// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"
	"fmt"
	"time"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
	"github.com/spawnery/spawnery-operator/internal/manager/claims/live"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/result"
)

// createPodOnFreeClaim creates the Server's pod, unless another pod uses its claim. The API server
// is asked for such pods, so the answer holds with a stale cache and after a restart. The claim is
// locked from that question until the pod exists, because Servers are reconciled concurrently and
// may see different versions of their group. Backups and Restores take the same lock.
func (r *Reconciler) createPodOnFreeClaim(ctx context.Context, rs *reconcileState) result.Outcome {
	if !hasWorld(rs.server, rs.observed.group) {
		return r.buildAndCreatePod(ctx, rs)
	}
	mount := rs.observed.mount
	if other := r.ClaimLocks.Lock(mount, r.Clock.Now()); other != "" {
		return waitForClaim(claims.Problem{Reason: v1alpha1.ReasonClaimInUse, Message: fmt.Sprintf(
			"claim %s may be mounted by pod %s, which is being created; wait for the operator to check again", mount.Claim, other)})
	}
	var busyUntil time.Time
	defer func() { r.ClaimLocks.Unlock(mount, busyUntil) }()
	problem, err := r.checkLockedClaim(ctx, &rs.observed)
	switch {
	case err != nil:
		return result.Retry(err)
	case problem.Found():
		return waitForClaim(problem)
	}
	outcome := r.buildAndCreatePod(ctx, rs)
	if outcome.Err != nil {
		busyUntil = r.Clock.Now().Add(claims.InFlightTimeout)
	}
	return outcome
}

// checkLockedClaim reads the claim again, because a Restore may have created another claim with its name
// since the first check. Then it looks for other pods on the claim.
func (r *Reconciler) checkLockedClaim(ctx context.Context, observed *observation) (claims.Problem, error) {
	mount := observed.mount
	claim, err := live.Claim(ctx, r.Live, mount.Namespace, mount.Claim)
	if err != nil {
		return claims.Problem{}, err
	}
	if problem := observed.checkNewMount(claim); problem.Found() {
		return problem, nil
	}
	return live.CheckUsers(ctx, r.Live, mount)
}
