// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spawnery/spawnery-operator/internal/backup/restic"
	"github.com/spawnery/spawnery-operator/internal/channel/job"
)

// maxDrillAttempts limits how often a drill starts again because a prune has changed the repository.
const maxDrillAttempts = 3

// Drill reads the snapshot that Restore would select, and keeps none of its files. It takes no lock
// and writes nothing to the repository, so no other run waits for it.
func Drill(ctx context.Context, cfg Config) job.Result {
	if len(cfg.Spec.Paths) > 0 {
		return execute(ctx, cfg, (*run).sendFiles)
	}
	return execute(ctx, cfg, (*run).drill)
}

func (r *run) drill(ctx context.Context) (job.Result, error) {
	switch err := r.open(ctx); {
	case failureOf(err) == job.RepositoryNotFound:
		return job.Result{}, fail(job.RepositoryNotFound, "There is no repository at this location. If no world has been backed up yet, make a "+
			"backup to create the repository. Otherwise check RESTIC_REPOSITORY in the Secret, or repository.claimName. Details: %v", err)
	case err != nil:
		return job.Result{}, err
	}
	for range maxDrillAttempts {
		before, err := r.listFiles(ctx)
		if err != nil {
			return job.Result{}, err
		}
		result, failure := r.attemptDrill(ctx, before.snapshots)
		if failure == nil || failureOf(failure) == job.RepositoryUnreachable {
			return result, failure
		}
		switch after, err := r.listFiles(ctx); {
		case err != nil:
			return job.Result{}, err
		case !before.prunedIn(after):
			return job.Result{}, explainDamage(failure)
		}
		r.progress.step("Starting again, because old snapshots were removed meanwhile")
	}
	return job.Result{}, fail(job.Interrupted, "Old snapshots were removed from the repository during each of %d attempts, so the drill has no result. "+
		"Run the drill when no backup is running.", maxDrillAttempts)
}

// repositoryFiles holds the IDs of a repository's snapshots and index files.
type repositoryFiles struct{ snapshots, indexes []string }

func (r *run) listFiles(ctx context.Context) (repositoryFiles, error) {
	snapshots, err := r.command(ctx, "list", "snapshots", "--no-lock")
	if err != nil {
		return repositoryFiles{}, err
	}
	indexes, err := r.command(ctx, "list", "index", "--no-lock")
	return repositoryFiles{strings.Fields(string(snapshots)), strings.Fields(string(indexes))}, err
}

// prunedIn reports whether a file is gone in a later list. A prune looks like damage to a reader
// without a lock. But it removes the index files that name a pack before it removes that pack
// (cmd/restic/cmd_prune.go in 0.14, internal/repository/prune.go in 0.18).
func (f repositoryFiles) prunedIn(later repositoryFiles) bool {
	left := slices.Concat(later.snapshots, later.indexes)
	return slices.ContainsFunc(slices.Concat(f.snapshots, f.indexes), func(id string) bool { return !slices.Contains(left, id) })
}

// explainDamage adds the remedy to an error that shows damage. It returns other errors as they are.
func explainDamage(err error) error {
	if details := resticError(err); !details.Corrupt && details.Failure != job.RepositoryDamaged {
		return err
	}
	return fail(job.RepositoryDamaged, "The repository has damaged or missing data. A new backup alone does not repair it. Run restic check --read-data "+
		"and the repair commands that it prints, and then back up and run the drill again. Or switch to a new repository. Details: %v", err)
}

// attemptDrill is one attempt of a drill. ids are the snapshot files of the repository.
func (r *run) attemptDrill(ctx context.Context, ids []string) (job.Result, error) {
	all, err := r.listAll(ctx, ids)
	if err != nil {
		return job.Result{}, err
	}
	r.lost = all.findLost(r.Spec.Expected)
	switch {
	case r.Spec.Check:
		return r.checkGroup(ctx, all)
	case r.Spec.ListWorlds:
		return r.listWorlds(all), nil
	}
	return r.readBack(ctx, all)
}

// readBack reads the snapshot that a restore would choose.
func (r *run) readBack(ctx context.Context, all catalog) (job.Result, error) {
	if err := r.checkNewest(all); err != nil {
		return job.Result{}, err
	}
	chosen, err := r.choose(all)
	if err != nil {
		return job.Result{}, err
	}
	listed, err := r.readFiles(ctx, chosen)
	if err != nil {
		return job.Result{}, err
	}
	read := listed.SizeBytes
	if recorded := chosen.sizes()[bytesKey]; read < recorded {
		return job.Result{}, fail(job.VerificationFailed, "Snapshot %s has %d bytes, but had %d when it was made, so the snapshot has since been repaired or "+
			"rewritten. Back up the world, and run the drill again.", chosen, read, recorded)
	}
	if room := r.Spec.CapacityBytes; room > 0 && read > room {
		return job.Result{}, fail(job.ClaimTooSmall, "Snapshot %s is intact, but its size is %s, and a Restore would create a claim of only %s. "+
			"Raise the group's storage.size, or the drill's spec.size if that field is set.", chosen, formatBytes(read), formatBytes(room))
	}
	return listed, nil
}

// listAll fails if restic cannot read one of the snapshots. A drill would otherwise test an older one.
func (r *run) listAll(ctx context.Context, ids []string) (catalog, error) {
	all, err := r.listReadable(ctx)
	if err != nil {
		return nil, err
	}
	listed := make(map[string]bool, len(all))
	for _, s := range all {
		listed[s.ID] = true
	}
	for _, id := range ids {
		if listed[id] {
			continue
		}
		if _, err := r.command(ctx, "cat", "snapshot", id, "--no-lock"); err != nil {
			return nil, fmt.Errorf("reading snapshot %.8s: %w", id, err)
		}
		return nil, &restic.Error{Failure: job.RepositoryUnreachable, Detail: fmt.Sprintf("snapshot %.8s could be read only at the second attempt", id)}
	}
	return all, nil
}

// checkNewest fails if the world has no snapshot, or if a receipt or a Backup shows that its newest
// one is gone.
func (r *run) checkNewest(all catalog) error {
	if r.Spec.SnapshotID != "" || !r.Spec.Before.IsZero() {
		return nil
	}
	host, recorded := hostOf(r.Spec.World), r.Spec.LastBackup
	own := all.ofTitle(r.Spec.World.Title)
	good, receipts := own.good(host), own.filter(func(s snapshot) bool { return s.isReceipt() && s.Hostname == receiptPrefix+host })
	if len(receipts) > 0 && !slices.ContainsFunc(good, func(s snapshot) bool { return s.tag(copyKey) == receipts[0].tag(copyKey) }) {
		recorded = receipts[0].Time
	}
	switch newest, found := all.newestOf(r.Spec.World); {
	case found && !newest.Time.Before(recorded):
		return nil
	case recorded.IsZero():
		return fail(job.SnapshotNotFound, "There is no snapshot of %s yet. Back up the world, and run the drill again. %s", nameOf(host, r.Spec.World.Title), all.overview())
	}
	return fail(job.VerificationFailed, "The snapshot of the last backup, from %s, is no longer in the repository. Find out what has removed the "+
		"snapshot, and whether RESTIC_REPOSITORY has changed. Then back up the world, and "+
		"run the drill again. %s", recorded.UTC().Format(time.RFC3339), all.overview())
}
