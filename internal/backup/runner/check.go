// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"context"
	"fmt"

	"github.com/spawnery/spawnery-operator/internal/channel/job"
)

// findLost marks the IDs that belong to no good copy. A restore does not choose a copy without its receipt.
func (c catalog) findLost(expected []string) job.Marks {
	good := make(map[string]bool, len(c))
	for _, s := range c {
		if s.receipt != nil {
			good[fmt.Sprintf("%.*s", job.ShortID, s.ID)] = true
		}
	}
	return job.Mark(expected, func(id string) bool { return !good[id] })
}

// noticeLost looks for the world's earlier snapshots, before the backup removes any. Only a complete list
// of all hosts proves a loss. If that cannot be read, the backup's later steps report the cause.
func (b *backup) noticeLost(ctx context.Context) {
	if len(b.earlier.findLost(b.Spec.Expected).Select(b.Spec.Expected)) == 0 {
		return
	}
	stored, err := b.listFiles(ctx)
	if err != nil {
		return
	}
	if all, err := b.listAll(ctx, stored.snapshots); err == nil {
		b.lost = all.findLost(b.Spec.Expected)
	}
}

// checkGroup stands in for the backups that a schedule has skipped. Single lost snapshots do not fail it,
// because the owner may have removed old ones.
func (r *run) checkGroup(ctx context.Context, all catalog) (job.Result, error) {
	if world := r.Spec.World; len(all.goodInGroup(world)) == 0 {
		return job.Result{}, fail(job.SnapshotNotFound, "No good snapshot of %s/%s is left. Find out what has removed the snapshots, "+
			"and whether RESTIC_REPOSITORY has changed. %s", world.Namespace, world.Group, all.overview())
	}
	if start := r.Spec.SeriesStart; start.IsZero() || !all.hasCheck(start, r.Clock.Now()) {
		if err := r.check(ctx, "--no-lock"); err != nil {
			return job.Result{}, err
		}
	}
	if lost := len(r.lost.Select(r.Spec.Expected)); lost > 0 {
		r.warn("The repository lacks %d of the %d snapshots that the group's Backups refer to.", lost, len(r.Spec.Expected))
	}
	return job.Result{Worlds: []job.StoredWorld{}}, nil
}

// check runs restic's check, which reads no contents of files.
func (r *run) check(ctx context.Context, flags ...string) error {
	r.progress.step("Checking the repository")
	_, err := r.command(ctx, append([]string{"check", "--quiet", "--with-cache"}, flags...)...)
	return err
}
