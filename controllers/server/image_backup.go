// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"
	"fmt"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
	"github.com/spawnery/spawnery-operator/internal/manager/claims/live"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/backups"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
)

// checkImage enforces backup.beforeImageChange before a pod is created. The group makes the backup,
// and then names the image in its status. The spec and the status come from one object, so a stale
// cache cannot allow a new image. A claim that does not exist yet needs no backup.
func (r *Reconciler) checkImage(ctx context.Context, server *v1alpha1.Server, observed *observation) (claims.Problem, error) {
	group, mount := observed.group, observed.mount
	clearance, allowed := backups.ClearanceFor(group, *server.Spec.Ordinal, mount.Claim, backups.SoftwareOf(&group.Spec, podspec.UpdateRequest(group)))
	if observed.backedUp = clearance.BackedUp; allowed {
		return claims.Problem{}, nil
	}
	if claim, err := live.Claim(ctx, r.Live, mount.Namespace, mount.Claim); claim == nil {
		return claims.Problem{}, err
	}
	return claims.Problem{Reason: v1alpha1.ReasonImageAwaitsBackup, Message: fmt.Sprintf(
		"the world on claim %s must be backed up before the server starts with image %s and the game version in spec.env. "+
			"A failed backup is retried, and the BackedUp condition of ServerGroup %s shows "+
			"why the backup failed. %s", mount.Claim, group.Spec.Image, group.Name, backups.HowToSkip)}, nil
}
