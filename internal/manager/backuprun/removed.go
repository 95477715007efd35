// SPDX-License-Identifier: Apache-2.0

package backuprun

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/job"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/observe"
	"github.com/spawnery/spawnery-operator/internal/manager/status"
)

// markRemoved reports on earlier Backups that this run has removed their snapshots. removed is
// job.Result.Removed.
func (d *Driver) markRemoved(ctx context.Context, observed *Observation, removed []string) error {
	if len(removed) == 0 {
		return nil
	}
	candidates, err := d.BackupsOfWorld(ctx, observed)
	errs := []error{err}
	for i := range candidates {
		// The cache may not show the snapshot of a Backup that has just ended.
		if cached := &candidates[i]; cached.UID != observed.Run.GetUID() && cached.Status.StartedAt != nil &&
			(!cached.Status.Phase.Ended() || slices.Contains(removed, shortID(cached))) {
			errs = append(errs, d.markIfRemoved(ctx, observed, client.ObjectKeyFromObject(cached), removed))
		}
	}
	return errors.Join(errs...)
}

// BackupsOfWorld returns the cached Backups whose snapshots a run may remove: those of its ordinal, and
// those that name a claim.
func (d *Driver) BackupsOfWorld(ctx context.Context, observed *Observation) ([]v1alpha1.Backup, error) {
	run := observed.Run
	byClaim, err := kube.ListBackups(ctx, d.Client, run.GetNamespace(), kube.BackupsOfOrdinal(run.Group, nil))
	if err != nil || observed.Ordinal == nil {
		return byClaim, err
	}
	byOrdinal, err := kube.ListBackups(ctx, d.Client, run.GetNamespace(), kube.BackupsOfOrdinal(run.Group, observed.Ordinal))
	return append(byClaim, byOrdinal...), err
}

func shortID(backup *v1alpha1.Backup) string {
	return fmt.Sprintf("%.*s", job.ShortID, backup.Status.SnapshotID)
}

func (d *Driver) markIfRemoved(ctx context.Context, observed *Observation, key client.ObjectKey, removed []string) error {
	backup, err := observe.Get[v1alpha1.Backup](ctx, d.Live, "Backup", key)
	if backup == nil || backup.Status.Phase != v1alpha1.RunSucceeded || !slices.Contains(removed, shortID(backup)) {
		return err
	}
	return d.markGone(ctx, backup, v1alpha1.ReasonSnapshotRemoved, fmt.Sprintf(
		"Backup %s has removed snapshot %s because of backup.keep, so the snapshot cannot be restored", observed.Run.GetName(), shortID(backup)))
}

// markGone records on a successful Backup why its snapshot no longer exists.
func (d *Driver) markGone(ctx context.Context, backup *v1alpha1.Backup, reason, message string) error {
	earlier := OfBackup(backup)
	next := earlier.Status
	conditions := status.NewConditions(next.Conditions, earlier.GetGeneration(), d.Clock.Now())
	conditions.True(v1alpha1.ConditionSucceeded, reason, message)
	next.Conditions = conditions.List()
	return d.writeStatus(ctx, earlier, next)
}
