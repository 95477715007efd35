// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"cmp"
	"context"
	"errors"
	"path"
	"path/filepath"

	"golang.org/x/sys/unix"

	"github.com/spawnery/spawnery-operator/internal/base/volume"
	"github.com/spawnery/spawnery-operator/internal/channel/job"
	claimfiles "github.com/spawnery/spawnery-operator/internal/files"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
	"github.com/spawnery/spawnery-operator/internal/world/worldcopy"
)

// stage writes a snapshot to a folder beside its world, whose game may run. The record comes last, and the
// file server swaps no folder without one.
func (r *run) stage(ctx context.Context, chosen snapshot, size int64) (job.Result, error) {
	dir, err := claimfiles.Open(r.WorldDir)
	if err != nil {
		return job.Result{}, err
	}
	defer dir.Close()
	if err := r.makeRoom(dir, chosen, size); err != nil {
		return job.Result{}, err
	}
	folder := serverspec.StageDir(chosen.ID)
	if err := dir.Root.MkdirAll(folder, 0o777); err != nil {
		return job.Result{}, err
	}
	r.WorldDir = filepath.Join(r.WorldDir, folder)
	result, err := r.fill(ctx, chosen, size)
	if err == nil {
		record := worldcopy.Record{Whole: true, Version: result.Software.Version, SavedAt: chosen.Time.Unix()}
		err = cmp.Or(record.Write(dir.Root, path.Join(folder, worldcopy.RecordFile)), volume.Sync(ctx, r.WorldDir))
	}
	if err != nil {
		return job.Result{}, errors.Join(err, dir.Root.RemoveAll(folder))
	}
	return result, nil
}

// makeRoom removes what earlier restores have staged. The snapshot must then leave as much room as any other copy.
func (r *run) makeRoom(dir *claimfiles.Dir, chosen snapshot, size int64) error {
	unlock, err := volume.Lock(dir.Root, unix.LOCK_EX)
	if err != nil {
		return err
	}
	defer unlock()
	if dir.Exists(datadir.ImportPlan) {
		return fail(job.WorldUnreadable, "An earlier restore or import was interrupted. The next start of the world finishes it, so try again after that.")
	}
	disk := worldcopy.Disk{Dir: dir, Measure: r.Measure, ClaimBytes: r.Spec.CapacityBytes, Now: r.Clock.Now()}
	if disk.Measure == nil {
		disk.Measure = volume.Measure
	}
	for _, earlier := range disk.Staged() {
		if err := worldcopy.Remove(dir, earlier); err != nil {
			return err
		}
	}
	if missing := disk.MissingForCopy(volume.Amount{Bytes: size}); missing != "" {
		return fail(job.ClaimTooSmall, "The claim has no room for both the world and snapshot %s (%s), and needs %s more. "+
			"Raise spec.storage.size, or delete files with kubectl spawnery files rm%s.", chosen, formatBytes(size), missing, disk.DescribeKept())
	}
	return nil
}
