// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"github.com/spawnery/spawnery-operator/internal/backup/restic"
	"github.com/spawnery/spawnery-operator/internal/base/folders"
	"github.com/spawnery/spawnery-operator/internal/base/shorten"
	"github.com/spawnery/spawnery-operator/internal/base/volume"
	"github.com/spawnery/spawnery-operator/internal/channel/job"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
)

// maxListedWorlds limits the worlds in the message about a missing snapshot.
const maxListedWorlds = 10

// Restore fills the empty world directory from a snapshot, or stages the snapshot beside its world.
func Restore(ctx context.Context, cfg Config) job.Result { return execute(ctx, cfg, (*run).restore) }

func (r *run) restore(ctx context.Context) (job.Result, error) {
	if err := r.checkTarget(); err != nil {
		return job.Result{}, err
	}
	if err := r.open(ctx); err != nil {
		return job.Result{}, err
	}
	all, err := r.listReadable(ctx)
	if err != nil {
		return job.Result{}, err
	}
	chosen, err := r.choose(all)
	if err != nil {
		return job.Result{}, err
	}
	if title := chosen.tag(titleKey); title != "" && r.Spec.World.Title == "" {
		// The claim would not say whose world it holds.
		return job.Result{}, fail(job.SnapshotNotFound, "The snapshot %s holds the private world %s. To restore it, specify that title in source.title or --title.", chosen, title)
	}
	size, err := r.sizeOf(ctx, chosen)
	if err != nil {
		return job.Result{}, err
	}
	if r.Spec.Stage {
		return r.stage(ctx, chosen, size)
	}
	if err := r.checkRoom(chosen, size); err != nil {
		return job.Result{}, err
	}
	return r.fill(ctx, chosen, size)
}

// fill writes a snapshot to the world directory, which is empty.
func (r *run) fill(ctx context.Context, chosen snapshot, size int64) (job.Result, error) {
	if err := r.extract(ctx, chosen, size); err != nil {
		return job.Result{}, err
	}
	err := hoist(r.WorldDir, chosen)
	restored, scanErr := scan(r.WorldDir, newExcludes(nil))
	software, recordErr := r.restoreSoftware(chosen)
	if err := errors.Join(err, scanErr, recordErr, volume.Sync(ctx, r.WorldDir)); err != nil {
		return job.Result{}, fail(job.VerificationFailed, "The restored files are not usable. Check the claim's storage, and restore to another claim. Details: %v", err)
	}
	r.checkContent(chosen, restored)
	result := job.Result{SnapshotID: chosen.ID, SnapshotTime: chosen.Time.UTC(), SizeBytes: size, Files: restored.count, Software: software}
	// An ID can select a world of another namespace, whose rules are for another network.
	if chosen.tag("namespace") == r.Spec.World.Namespace {
		result.RulesOrigin = chosen.rulesOrigin()
	}
	return result, nil
}

// checkContent warns if the restored files match their snapshot, but may not be the world.
func (r *run) checkContent(chosen snapshot, restored files) {
	if !chosen.isOwn() {
		r.checkLevel(restored)
	}
	// restic repair snapshots drops what the repository has lost, and keeps the tags (cmd/restic/cmd_rewrite.go).
	if has, had := restored.bytes, chosen.sizes()[bytesKey]; has < had {
		r.warn("The snapshot is %s smaller than when it was made, so it has since been repaired or rewritten. Check the restored world, "+
			"or restore another snapshot.", formatBytes(had-has))
	}
}

// checkTarget checks that the world directory is writable, and empty unless the snapshot is staged.
func (r *run) checkTarget() error {
	names, err := firstEntries(r.WorldDir)
	if len(names) > 0 && !r.Spec.Stage {
		return fail(job.ClaimNotEmpty, "The claim already holds %q, and a restore never overwrites data. Restore to a new claim.", names[0])
	}
	if err == nil {
		err = unix.Access(r.WorldDir, unix.W_OK|unix.X_OK)
	}
	if err != nil {
		return fail(job.WorldUnreadable, "User %d cannot write to the claim. Use a storage class that applies fsGroup, "+
			"or set the group's spec.server.user to the volume's owner. Details: %v", os.Getuid(), err)
	}
	return nil
}

// firstEntries returns up to two names in a directory, without lost+found.
func firstEntries(directory string) ([]string, error) {
	var names []string
	for name, err := range folders.Names(os.DirFS(directory), ".") {
		if err != nil || len(names) == 2 {
			return names, err
		}
		if name != lostAndFound {
			names = append(names, name)
		}
	}
	return names, nil
}

// choose selects the snapshot. Only an ID can select one that is not a good copy.
func (r *run) choose(all catalog) (snapshot, error) {
	id := r.Spec.SnapshotID
	if id == "" {
		return r.chooseNewest(all)
	}
	matches := all.filter(func(s snapshot) bool { return !s.isReceipt() && strings.HasPrefix(s.ID, id) })
	if len(matches) != 1 {
		return snapshot{}, fail(job.SnapshotNotFound, "The ID %s matches %d snapshots of worlds. Correct source.snapshotID. %s", id, len(matches), all.overview())
	}
	if wanted, found := r.Spec.World.Title, matches[0].tag(titleKey); wanted != "" && found != "" && found != wanted {
		return snapshot{}, fail(job.SnapshotNotFound, "The snapshot %s holds a private world with another title, %s. Correct source.snapshotID or source.title.", matches[0], found)
	}
	r.warnOfID(all, matches[0])
	return matches[0], nil
}

// warnOfID gives the warnings for a snapshot that an ID has selected.
func (r *run) warnOfID(all catalog, chosen snapshot) {
	if title := r.Spec.World.Title; title != chosen.tag(titleKey) && title != "" {
		r.warn("The snapshot has no private world title, and is restored with the title %s. Check that it contains the right world.", title)
	}
	switch {
	case chosen.incomplete:
		r.warn("The snapshot is not the result of a successful backup, and may be inconsistent.")
	case chosen.isUnconfirmed():
		r.warn("The snapshot has no receipt. If its backup has failed, it may be inconsistent.")
	}
	r.warnOfLoss(all, chosen)
	// An ID asks for an older state on purpose, but a recovery must learn that the world went on elsewhere.
	if history := all.sameWorldAs(chosen); len(history) > 0 && history[0].Hostname != chosen.Hostname {
		r.warnOfNewer(history[0], chosen)
	}
}

// warnOfLoss warns if an older copy of the chosen one's world is much larger.
func (r *run) warnOfLoss(all catalog, chosen snapshot) {
	if lost, ok := all.sameWorldAs(chosen).olderThan(chosen).findLoss(chosen.sizes()); ok {
		r.warn("The restored %s. If the restored world is a newly generated one, restore that older snapshot by its ID.", lost)
	}
}

// chooseNewest selects the newest good copy of the world.
func (r *run) chooseNewest(all catalog) (snapshot, error) {
	world, before := r.Spec.World, r.Spec.Before
	candidates := all.until(before)
	chosen, found := candidates.newestOf(world)
	if !found {
		name, remedy := nameOf(hostOf(world), world.Title), "Correct the source."
		if !before.IsZero() {
			name += " from " + before.UTC().Format(time.RFC3339) + " or earlier"
			remedy = "Choose a later time, or correct the Restore's spec.source."
		}
		return snapshot{}, fail(job.SnapshotNotFound, "There is no good snapshot of %s. %s %s", name, remedy, all.overview())
	}
	r.warnOfLoss(candidates, chosen)
	newest := candidates.historyOf(world)[0]
	if world.Title == "" {
		// The world may have been private for a while.
		newest = candidates.good(chosen.Hostname)[0]
	}
	r.warnOfNewer(newest, chosen)
	if newer := candidates.ofTitle(world.Title).filter(func(s snapshot) bool {
		return s.isUnconfirmed() && s.Hostname == chosen.Hostname && s.Time.After(chosen.Time)
	}); len(newer) > 0 {
		r.warn("There is a newer snapshot without a receipt, %s, whose backup may have failed or may still run. It is restored only by its ID.", newer[0])
	}
	return chosen, nil
}

func (r *run) warnOfNewer(newest, chosen snapshot) {
	if newest.Time.After(chosen.Time) {
		r.warn("There is a newer snapshot of %s: %s.", newest.world(), newest)
	}
}

// overview names the newest good snapshot of each world, and the newest one of each other host.
func (c catalog) overview() string {
	var worlds, lines []string
	for _, s := range c.filter(func(s snapshot) bool { return s.receipt != nil || !s.isOwn() && !s.isReceipt() }) {
		if !slices.Contains(worlds, s.world()) {
			worlds = append(worlds, s.world())
			lines = append(lines, fmt.Sprintf("%s (%s)", s.world(), s))
		}
	}
	if len(lines) == 0 {
		return "The repository has no good snapshots." + c.describeUnconfirmed()
	}
	return "The repository has these worlds (namespace/group/ordinal), each shown with its newest snapshot: " +
		strings.Join(shorten.List(lines, maxListedWorlds), ", ") + "." + c.describeUnconfirmed()
}

// sizeOf returns the size of a snapshot's files.
func (r *run) sizeOf(ctx context.Context, chosen snapshot) (int64, error) {
	stats := struct {
		Bytes int64 `json:"total_size"`
	}{chosen.sizes()[bytesKey]}
	if chosen.receipt == nil {
		output, err := r.command(ctx, "stats", "--json", "--no-lock", "--mode", "restore-size", chosen.ID)
		if err != nil {
			return 0, err
		}
		// 0.19.0 prints its progress before the JSON (cmd/restic/cmd_stats.go).
		if err := json.Unmarshal(output[max(0, bytes.IndexByte(output, '{')):], &stats); err != nil {
			return 0, fmt.Errorf("reading the size of the snapshot: %w", err)
		}
	}
	return stats.Bytes, nil
}

func (r *run) checkRoom(chosen snapshot, size int64) error {
	room, known := volume.FreeBytes(r.WorldDir)
	if capacity := r.Spec.CapacityBytes; capacity > 0 && (!known || capacity < room) {
		room, known = capacity, true
	}
	if known && size > room {
		return fail(job.ClaimTooSmall, "Snapshot %s needs %s, but the claim has room for %s. Restore again with a larger size.",
			chosen, formatBytes(size), formatBytes(room))
	}
	return nil
}

// restoreArgs returns the command that writes the files of a snapshot.
func (r *run) restoreArgs(ctx context.Context, chosen snapshot, target string) []string {
	// Only root can set attributes such as SELinux labels. restic can skip them since 0.18.
	return append([]string{"restore", chosen.ID, "--json", "--target", target}, r.ifSupported(ctx, "restore", "--include-xattr", "user.*")...)
}

// extract writes the files, and lets restic read them again and compare their hashes.
func (r *run) extract(ctx context.Context, chosen snapshot, size int64) error {
	args := append(r.restoreArgs(ctx, chosen, r.WorldDir), "--verify")
	if r.Spec.Stage {
		args = append(args, "--exclude=/"+datadir.ReplacedDir)
	}
	attempt := func() error {
		r.progress.step(fmt.Sprintf("Restoring and verifying snapshot %s (%s)", chosen, formatBytes(size)))
		_, err := r.restic.Run(ctx, restic.Command{Args: args, OnLine: func(line []byte) { r.progress.observe(line, size) }})
		return err
	}
	err := r.awaitLock(ctx, r.Limits.ShortLock, attempt)
	if resticError(err).NoLock {
		// A repository that is read-only, full or locked can still be read. If a prune removes data
		// meanwhile, the restore fails.
		args = append(args, "--no-lock")
		err = attempt()
	}
	if failureOf(err) == job.RepositoryFull {
		// The repository is only read, so it is the claim that is full.
		return fail(job.ClaimTooSmall, "The claim filled up during the restore. Restore to a larger claim. Details: %v", err)
	}
	if failure := failureOf(err); failure == job.ResticFailed || failure == job.RepositoryDamaged {
		return fail(job.VerificationFailed, "The files could not be restored and verified. "+
			"Check the repository with restic check --read-data, and try an older snapshot. Details: %v", err)
	}
	return err
}
