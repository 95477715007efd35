// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/backup/restic"
	"github.com/spawnery/spawnery-operator/internal/channel/job"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
)

// maxPasses limits how often the world is copied because files changed during the copy. Paper writes
// player files and level.dat also while autosave is off (PaperMC/Paper 6c8d413, patch 0014).
const maxPasses = 3

// Backup copies the world to the repository.
func Backup(ctx context.Context, cfg Config) job.Result { return execute(ctx, cfg, (*run).backup) }

// pass is one run of restic's backup. The fields with tags come from its summary.
type pass struct {
	Type  string `json:"message_type"`
	Files int64  `json:"total_files_processed"`
	Bytes int64  `json:"total_bytes_processed"`
	Added int64  `json:"data_added"`
	// SnapshotID is shortened in 0.14 (internal/ui/backup/json.go).
	SnapshotID string `json:"snapshot_id"`

	copyID string
	// changed lists the files that changed during the pass.
	changed []string
	sizes   sizes
}

// backup is a run that copies a world.
type backup struct {
	*run

	host     string
	excludes job.Excludes
	layout   layout
	// earlier holds the world's snapshots from before the copy.
	earlier catalog
	// passes has the copy IDs of the snapshots that this backup has written after the advance pass.
	passes []string
	// passFlags are additional flags for each pass.
	passFlags []string
	// totalBytes is the size of the world at the last scan.
	totalBytes int64
	// added sums the new data of all passes.
	added int64
	// checks has the receipts of the backups that had checked the repository in this series when this one began.
	checks catalog
	// checked is true if this backup has checked the repository. Only then does it remove data.
	checked bool
	// unpruned is true if other backups may have removed snapshots, and left their data.
	unpruned bool
}

func (r *run) newBackup() *backup {
	return &backup{
		run: r, host: hostOf(r.Spec.World), excludes: newExcludes(r.Spec.Exclude),
		layout: layout{root: r.WorldDir, dataDir: r.Spec.DataDir, otherVolumes: r.Spec.OtherVolumes},
	}
}

func (r *run) backup(ctx context.Context) (job.Result, error) {
	b := r.newBackup()
	world, err := b.scan()
	if err := cmp.Or(b.checkCoverage(), err); err != nil {
		return job.Result{}, err
	}
	b.warnOfManyFiles(world)
	if err := b.openOrCreate(ctx); err != nil {
		return job.Result{}, err
	}
	best, err := b.copyAndCheck(ctx, world)
	if err != nil {
		b.recordFailure(ctx)
		return job.Result{}, err
	}
	all, made, err := b.confirm(ctx, best)
	if err != nil {
		return job.Result{}, err
	}
	if len(best.changed) > 0 {
		b.warn("Files kept changing during the copy, and may be inconsistent: %s. If you do not need these "+
			"files, add them to backup.exclude.", listPaths(best.changed))
	}
	removed := b.retain(ctx, all, made)
	return job.Result{
		SnapshotID: made.ID, SnapshotTime: made.Time.UTC(), SizeBytes: best.Bytes, AddedBytes: b.added, Files: best.Files,
		Software: made.software(), Content: b.measureContent(), EarlierTerrain: all.earlierTerrain(made),
		Removed: removed.good, RemovedIncomplete: removed.incomplete,
	}, nil
}

// copyAndCheck returns the pass that deserves a receipt.
func (b *backup) copyAndCheck(ctx context.Context, world files) (pass, error) {
	var best pass
	var main mainWorld
	// restic would visit each file a second time, only to show a percentage (cmd/restic/cmd_backup.go in 0.18).
	b.passFlags = b.ifSupported(ctx, "backup", "--no-scan")
	err := b.awaitLock(ctx, b.Limits.Lock, func() error {
		if err := b.prepare(ctx, world); err != nil {
			return err
		}
		return b.whilePaused(ctx, func(ctx context.Context) error {
			var err error
			main = b.findMainWorld()
			best, err = b.copyUntilStable(ctx)
			return err
		})
	})
	if err != nil {
		return pass{}, err
	}
	if err := b.checkOncePerSeries(ctx); err != nil {
		return pass{}, err
	}
	return best, b.checkSnapshot(ctx, best, main)
}

func (b *backup) scan() (files, error) {
	world, err := scan(b.WorldDir, b.excludes)
	switch {
	case err != nil:
		return files{}, unreadable(err)
	case isHalfImported(b.WorldDir):
		return files{}, fail(job.WorldUnreadable, "An import of the world was interrupted. The next backup or server start finishes the import, "+
			"so try again.")
	case world.count == 0 && isEmpty(b.WorldDir):
		return files{}, fail(job.WorldEmpty, "The claim has no files to back up. Start the server or restore its world.")
	case datadir.IsUnused(b.layout):
		return files{}, fail(job.WorldEmpty, "The claim has no world, but only the files that Spawnery writes before a start. If the game has run, "+
			"set server.dataDir to the folder in which it keeps its world.")
	case world.count == 0:
		return files{}, fail(job.WorldUnreadable, "The claim is not empty, but has no files to copy. Check backup.exclude. The backup does not "+
			"follow symbolic links.")
	}
	b.totalBytes = world.bytes
	return world, nil
}

// warnOfManyFiles names the folder that makes a backup slow. It also prints the warning at once, because
// a pod that runs out of memory has no result.
func (b *backup) warnOfManyFiles(world files) {
	directory, count := world.fullestFolder()
	if world.count < b.Limits.ManyFiles || directory == "." {
		return
	}
	warning := fmt.Sprintf("The folder %s holds %d of the %d files, and each file increases the backup's memory use and the time that autosave is paused.", directory, count, world.count)
	if world.terrainBytes(directory) == 0 {
		warning += fmt.Sprintf(" If these files can be generated again (for example, map tiles), add /%s to backup.exclude.", patternFor(directory))
	}
	b.progress.step(warning)
	b.warn("%s", warning)
}

func unreadable(err error) error {
	return fail(job.WorldUnreadable, "A file of the world cannot be read. "+
		"Make it readable for the server's user, or add it to backup.exclude. "+
		"On a node with SELinux, set the Network's defaults.seLinuxLevel and start the world once. Details: %v", err)
}

// prepare does what it can before autosave is paused. Listing the snapshots takes a lock, which
// proves that the repository is writable and not being pruned.
//
// The advance pass does not depend on what looks changed. Uploaded or moved files look old, and so do
// those that are no longer excluded.
func (b *backup) prepare(ctx context.Context, world files) error {
	all, err := b.listOwn(ctx)
	if err != nil {
		return err
	}
	b.earlier = all
	b.noticeLost(ctx)
	if b.Spec.Agent == nil || world.bytes+world.count*blockBytes < b.Limits.WarmUpBytes {
		return nil
	}
	b.progress.step("Uploading while autosave is still on")
	// Owners look for the tags of an image change and of a name, so they must not lead them to this snapshot.
	spec, copyID := b.Spec, rand.Text()
	spec.BeforeImageChange, spec.KeepAs = false, ""
	if _, err := b.copyOnce(ctx, spec, copyID, b.incompleteTags(copyID)); err != nil && !resticError(err).Incomplete {
		return err
	}
	return nil
}

// listOwn returns the snapshots that the backup compares with its own, and may remove.
func (b *backup) listOwn(ctx context.Context, flags ...string) (catalog, error) {
	all, err := b.list(ctx, append([]string{"--host", b.host, "--host", receiptPrefix + b.host}, flags...)...)
	return all.ofTitle(b.Spec.World.Title), err
}

// copyUntilStable copies the world until no file changes during a pass. It returns the last pass that
// has read all files, and in which no terrain was written. A file that is renamed during a pass makes
// that pass incomplete.
func (b *backup) copyUntilStable(ctx context.Context) (pass, error) {
	b.progress.step("Copying the world")
	before, err := b.scan()
	if err != nil {
		return pass{}, err
	}
	var best pass
	var flaw error
	for range maxPasses {
		current, copyErr := b.copyWhilePaused(ctx, before)
		if copyErr != nil && !resticError(copyErr).Incomplete {
			return pass{}, copyErr
		}
		after, err := b.scan()
		if err != nil {
			return pass{}, err
		}
		current.changed, before = after.changedSince(before), after
		current.sizes = b.measure(current, after)
		if flaw = current.check(copyErr, after); flaw == nil {
			if best = current; len(best.changed) == 0 {
				break
			}
		}
		b.progress.step("Copying the files that changed meanwhile")
	}
	if best.copyID == "" {
		return pass{}, flaw
	}
	return best, nil
}

// copyWhilePaused makes a pass that may become the good copy. It repeats the tags with which its receipt
// would keep other copies, because that receipt may get lost.
func (b *backup) copyWhilePaused(ctx context.Context, before files) (pass, error) {
	keeps := b.earlier.keepsTags(b.host, b.measure(pass{Bytes: before.bytes}, before))
	made, err := b.copyOnce(ctx, b.Spec, rand.Text(), append(keeps, b.incompleteTags()...))
	if made.SnapshotID != "" {
		b.passes = append(b.passes, made.copyID)
	}
	return made, err
}

// measure returns the sizes of a pass, without the worlds that no game opens. after lists the files at its end.
func (b *backup) measure(p pass, after files) sizes {
	level, _ := b.layout.trace(b.layout.levelName())
	measured := sizes{
		bytesKey: max(0, p.Bytes-after.replacedBytes), terrainKey: after.terrainBytes(".") - after.terrainBytes(datadir.ReplacedDir),
		mainTerrainKey: after.terrainBytes(level), replacedKey: 0,
	}
	if _, exists := after.folders[datadir.ReplacedDir]; exists {
		measured[replacedKey] = 1
	}
	return measured
}

// check returns why a pass is no good copy, or nil. after lists the files at its end.
func (p pass) check(copyErr error, after files) error {
	if copyErr != nil {
		return unreadable(copyErr)
	}
	if at := slices.IndexFunc(p.changed, after.holdsTerrain); at >= 0 {
		return fail(job.AutosaveNotPaused, "Region files such as %s kept changing, so the copy may be damaged and does not count as a backup. "+
			"Stop the plugin or program that saves this world, add the world to backup.exclude, or back up the world while its server is "+
			"stopped.", p.changed[at])
	}
	return nil
}

// copyOnce writes one snapshot. The relative path puts the world's files at the snapshot's root.
func (b *backup) copyOnce(ctx context.Context, spec job.Spec, copyID string, moreTags []string) (pass, error) {
	spec.Software = b.lastSoftware()
	tags := strings.Join(slices.Concat([]string{tagsOf(spec, copyID)}, b.runTags(), moreTags), ",")
	args := slices.Concat([]string{"backup", "--json", "--host", b.host, "--tag", tags}, b.excludes.Flags(b.WorldDir), b.passFlags)
	var summary pass
	_, err := b.restic.Run(ctx, restic.Command{Args: append(args, "."), Dir: b.WorldDir, OnLine: func(line []byte) {
		b.progress.observe(line, b.totalBytes)
		var message pass
		if json.Unmarshal(line, &message) == nil && message.Type == "summary" {
			summary = message
		}
	}})
	summary.copyID = copyID
	b.added += summary.Added
	return summary, err
}

// confirm writes the receipt of a good pass. It returns the world's snapshots, and that of the pass.
func (b *backup) confirm(ctx context.Context, good pass) (catalog, snapshot, error) {
	repeated := slices.DeleteFunc(slices.Clone(b.passes), func(id string) bool { return id == good.copyID })
	tags := slices.Concat([]string{receiptTag, copyKey + "=" + good.copyID, b.checkTag()}, good.sizes.tags(), b.earlier.keepsTags(b.host, good.sizes),
		b.incompleteTags(repeated...), b.reportUnconfirmed())
	rulesTags, content, err := b.receiptContent()
	if err != nil {
		return nil, snapshot{}, err
	}
	err = b.awaitLock(ctx, b.Limits.Lock, func() error {
		b.progress.step("Marking the snapshot as good")
		return b.writeRecord(ctx, slices.Concat(tags, rulesTags), content)
	})
	if err != nil {
		return nil, snapshot{}, err
	}
	all, err := b.listOwn(ctx, "--no-lock")
	if err != nil {
		return nil, snapshot{}, err
	}
	for _, s := range all.good(b.host) {
		if s.tag(copyKey) == good.copyID {
			return all, s, nil
		}
	}
	return nil, snapshot{}, errors.New("the new snapshot is missing from the repository; another process may have removed it")
}

// writeRecord writes a receipt or a failure record.
func (b *backup) writeRecord(ctx context.Context, tags []string, text string) error {
	if title := b.Spec.World.Title; title != "" {
		tags = append(slices.Clip(tags), titleKey+"="+title)
	}
	_, err := b.restic.Run(ctx, restic.Command{
		Args:  []string{"backup", "--quiet", "--host", receiptPrefix + b.host, "--tag", strings.Join(tags, ","), "--stdin", "--stdin-filename", receiptFile},
		Input: text,
	})
	return err
}
