// SPDX-License-Identifier: Apache-2.0

package backuprun

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/backup/job"
	"github.com/spawnery/spawnery-operator/internal/manager/status"
)

// markRemoved reports on earlier Backups that this run has removed their snapshots. removed is
// job.Result.Removed. The cache may not show the snapshot of a Backup that has just ended.
func (d *Driver) markRemoved(ctx context.Context, observed *Observation, removed []string) error {
	if len(removed) == 0 {
		return nil
	}
	var backups v1alpha1.BackupList
	if err := list(ctx, d.Live, observed.Run, &backups); err != nil {
		return err
	}
	var errs []error
	for i := range backups.Items {
		earlier := OfBackup(backups.Items[i].DeepCopy())
		id := fmt.Sprintf("%.*s", job.ShortID, earlier.Status.SnapshotID)
		if earlier.Group != observed.Run.Group || earlier.Status.Phase != v1alpha1.RunSucceeded || !slices.Contains(removed, id) {
			continue
		}
		next := earlier.Status
		conditions := status.NewConditions(next.Conditions, earlier.GetGeneration(), observed.Now)
		conditions.True(v1alpha1.ConditionSucceeded, v1alpha1.ReasonSnapshotRemoved, fmt.Sprintf(
			"Backup %s has removed snapshot %s because of backup.keep, so it cannot be restored", observed.Run.GetName(), id))
		next.Conditions = conditions.List()
		errs = append(errs, d.writeStatus(ctx, earlier, next))
	}
	return errors.Join(errs...)
}
