// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"
	"fmt"
	"slices"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
	"github.com/spawnery/spawnery-operator/internal/manager/claims/live"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/backups"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// checkImage enforces backup.beforeImageChange before a pod is created. The group makes the backup,
// and then names the image in its status. The spec and the status come from one object, so a stale
// cache cannot allow a new image. A claim that does not exist yet needs no backup. By default, a
// world whose last software is unknown needs none either, because its prepare container finds a change.
func (r *Reconciler) checkImage(ctx context.Context, group *v1alpha1.ServerGroup, mount claims.Mount) (claims.Problem, error) {
	software := backups.SoftwareOf(&group.Spec)
	allowed := func(world v1alpha1.WorldBackupStatus) bool {
		return world.ClaimName == mount.Claim && software.Continues(backups.Software{Image: world.Image, VersionDigest: world.VersionDigest})
	}
	known := func(world v1alpha1.WorldBackupStatus) bool {
		ofServer := world.Ordinal != nil && naming.PersistentServerName(group.Name, *world.Ordinal) == mount.Server
		return world.Image != "" && (ofServer || world.ClaimName == mount.Claim)
	}
	policy, worlds := &group.Spec.Backup, group.Status.Backup.Worlds
	if !policy.GuardsChanges() || slices.ContainsFunc(worlds, allowed) || policy.BeforeImageChange == nil && !slices.ContainsFunc(worlds, known) {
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
