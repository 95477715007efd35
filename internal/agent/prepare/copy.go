// SPDX-License-Identifier: Apache-2.0

package prepare

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/dustin/go-humanize"
	"github.com/go-logr/logr"
	"k8s.io/utils/clock"

	"github.com/spawnery/spawnery-operator/internal/base/volume"
	"github.com/spawnery/spawnery-operator/internal/base/waiting"
	"github.com/spawnery/spawnery-operator/internal/files"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
	"github.com/spawnery/spawnery-operator/internal/world/lastrun"
	"github.com/spawnery/spawnery-operator/internal/world/preflight"
	"github.com/spawnery/spawnery-operator/internal/world/worldcopy"
	"github.com/spawnery/spawnery-operator/internal/world/worldmark"
)

const progressInterval = 2 * time.Second

// servingCopy returns the newest copy if it makes next unnecessary. If no game has been Ready since that copy, no
// player has changed the world, and it may be half converted. In doubt, there is a new copy, and the old one stays.
func servingCopy(existing []worldcopy.Record, next worldcopy.Record, guard serverspec.Safeguard) (worldcopy.Record, bool) {
	if len(existing) == 0 {
		return worldcopy.Record{}, false
	}
	old, knownSince := existing[len(existing)-1], max(guard.LastReady, guard.WatchedSince)
	unplayed := old.ReadyAt.IsZero() && old.Serial > guard.LastReady && knownSince != 0 && old.Serial >= knownSince
	untouched := old.Fingerprint == next.Fingerprint && len(old.Paths) == len(next.Paths)
	return old, old.Mark == next.Mark && (unplayed || untouched)
}

func (d dataDir) diskOf(dir *files.Dir) worldcopy.Disk {
	return worldcopy.Disk{Dir: dir, Measure: d.measure, ClaimBytes: d.spec.Safeguard.ClaimBytes, Now: d.clock.Now()}
}

// makeRoom removes expired copies if space is short, and returns what a world's disk still lacks for a save.
func (d dataDir) makeRoom(log logr.Logger) preflight.Room {
	dir, err := files.Open(d.spec.DataDir)
	if err != nil {
		return preflight.Room{}
	}
	defer dir.Close()
	disk, lastReady := d.diskOf(dir), d.spec.Safeguard.LastReady
	for _, old := range worldcopy.List(dir.FS()) {
		// The agent of 0.8.0 has not marked its copies.
		if lastReady != 0 && (old.Serial < lastReady || old.Serial == lastReady && !old.Late) {
			err = errors.Join(err, old.MarkReady(dir, old.Updated))
		}
	}
	if d.spec.Ordinal != nil {
		err = errors.Join(err, disk.Reclaim(d.runDir))
	}
	if err != nil {
		log.Info("the expired copies of the world were not removed", "cause", err.Error())
	}
	room := preflight.Room{ForSave: worldcopy.MissingForSave(disk.Space(), disk.ClaimBytes, disk.WasFull())}
	if disk.SetFull(room.ForSave != ""); room.ForSave != "" {
		room.Copies = disk.Kept()
	}
	return room
}

// protect copies the worlds if the start needs that. It returns a preflight.Hold if there is no room, but an
// update alone is given up, so that the world still starts.
func (d dataDir) protect(ctx context.Context, s *start) error {
	if s.verdict.Change == "" || s.isGuarded || d.spec.Ordinal == nil {
		return nil
	}
	err := d.copyBefore(ctx, s)
	if hold, held := errors.AsType[preflight.Hold](err); held && hold.Subject == preflight.AnUpdate {
		s.Next = s.Next.WithoutUpdate("the claim has no room for a copy of the world")
		s.verdict = preflight.Check(s.Facts)
		return nil
	}
	return err
}

func (d dataDir) copyBefore(ctx context.Context, s *start) error {
	dir, err := files.Open(d.spec.DataDir)
	if err != nil {
		return err
	}
	defer dir.Close()
	unlock, err := volume.Lock(dir.Root, syscall.LOCK_EX)
	if err != nil {
		return err
	}
	defer unlock()
	if s.verdict.Need == preflight.Copy {
		if err := d.copyIfNeeded(ctx, dir, s); err != nil || s.verdict.Need == preflight.Copy {
			return err
		}
	}
	if err := d.outdateCopies(dir); err != nil {
		logr.FromContextOrDiscard(ctx).Info("the copies of earlier updates were left as they are", "cause", err.Error())
	}
	return nil
}

// outdateCopies is for an update without a copy of its own. serverspec.CopyDir must not lead further back than that update.
func (d dataDir) outdateCopies(dir *files.Dir) error {
	disk := d.diskOf(dir)
	var err error
	for _, old := range worldcopy.List(dir.FS()) {
		if old.IsExpired(disk.Now) {
			err = errors.Join(err, disk.Discard(old, d.runDir))
		} else if old.Folder == serverspec.CopyDir && !old.ReadyAt.IsZero() {
			err = errors.Join(err, worldcopy.Supersede(dir))
		}
	}
	return err
}

func (d dataDir) copyIfNeeded(ctx context.Context, dir *files.Dir, s *start) error {
	mark, change := worldmark.Load(dir.FS()), s.verdict.Change
	next := worldcopy.Record{
		Paths: worldcopy.Paths(dir, s.World.Folder), Serial: d.spec.Safeguard.Serial, Late: s.Last.Serial == d.spec.Safeguard.Serial, Version: s.World.Version,
		Mark: serverspec.Digest(s.World.Folder, mark.ID, mark.Edit), Fingerprint: datadir.Fingerprint(dir.FS()),
	}
	existing := worldcopy.List(dir.FS())
	var err error
	switch old, serves := servingCopy(existing, next, d.guardAfter(s.Last)); {
	case len(next.Paths) == 0:
	case serves:
		err = worldcopy.Renew(dir, old, next)
	default:
		job := copyJob{dataDir: d, disk: d.diskOf(dir), start: s, change: change, record: next}
		job.chooseReplaced(existing)
		err = job.run(ctx)
	}
	if _, held := errors.AsType[preflight.Hold](err); err != nil && !held {
		return fmt.Errorf("copying the world to %s before %s: %w", serverspec.CopyDir, change, d.permissionError(failedPath(err), err))
	}
	return err
}

// returnsTo reports whether the owner has gone back to the software of a copy. The update that is undone
// may have damaged the world, so that copy may be the only intact one.
func (d dataDir) returnsTo(old worldcopy.Record, s *start) bool {
	copied, err := old.Run(d.root.FS())
	if err != nil {
		return true
	}
	// An update undoes nothing.
	back := preflight.Facts{Last: copied, Next: s.Next.WithoutUpdate(""), World: preflight.World{Exists: true, Version: old.Version}}
	return s.verdict.Change != preflight.AnUpdate && preflight.Check(back).Change == ""
}

func failedPath(err error) string {
	if failure, ok := errors.AsType[*os.PathError](err); ok {
		return failure.Path
	}
	return "."
}

// copyJob makes one copy.
type copyJob struct {
	dataDir

	disk   worldcopy.Disk
	start  *start
	change string
	record worldcopy.Record
	// replaced are removed when the new copy is complete, and yielding before it if it needs their room.
	replaced, yielding []worldcopy.Record
}

// chooseReplaced spares a copy that may be the only intact one, as long as its lifetime or the room allows.
func (j *copyJob) chooseReplaced(existing []worldcopy.Record) {
	for _, old := range worldcopy.Expendable(existing, j.disk.Now) {
		// A late copy may already lack the blocks of the lost mods.
		isSpared := j.start.isLate || j.returnsTo(old, j.start)
		if !isSpared {
			j.replaced = append(j.replaced, old)
		}
		if !isSpared || old.IsExpired(j.disk.Now) {
			j.yielding = append(j.yielding, old)
		}
	}
}

func (j *copyJob) run(ctx context.Context) error {
	job := worldcopy.Job{Record: j.record, Jars: worldcopy.JarsFor(j.root.FS(), j.start.Last, j.record.Paths), Amend: j.recordPast}
	size, err := job.Size(j.disk.Dir.Root)
	if err != nil {
		return err
	}
	if j.disk.MissingForCopy(size) != "" {
		if missing := j.disk.MissingForCopy(size, j.yielding...); missing != "" {
			return j.withoutRoom(ctx, missing)
		}
		if err := j.remove(j.yielding); err != nil {
			return err
		}
	}
	var stop context.CancelFunc
	job.Progress, stop = logProgress(ctx, j.change, size.Bytes)
	err = worldcopy.Make(ctx, j.disk.Dir, job)
	stop()
	switch {
	case errors.Is(err, syscall.ENOSPC), errors.Is(err, syscall.EDQUOT):
		// A quota does not always show in the measurement.
		return j.withoutRoom(ctx, "")
	case err != nil:
		return err
	}
	logr.FromContextOrDiscard(ctx).Info("copied the world", "before", j.change, "folder", serverspec.CopyDir)
	return j.remove(j.replaced)
}

func (j *copyJob) withoutRoom(ctx context.Context, missing string) error {
	s := j.start
	s.Room = preflight.Room{LacksCopy: true, ForCopy: missing, Copies: j.disk.Kept()}
	if s.verdict = preflight.Check(s.Facts); s.verdict.Hold.Found() {
		return s.verdict.Hold
	}
	logr.FromContextOrDiscard(ctx).Info("starting without a copy of the world, as confirmed", "change", j.change)
	return nil
}

// remove lists the copies again, because a new copy renames the one before it.
func (j *copyJob) remove(copies []worldcopy.Record) error {
	for _, old := range worldcopy.List(j.disk.Dir.FS()) {
		if !old.Is(j.record) && slices.ContainsFunc(copies, old.Is) {
			if err := j.disk.Discard(old, j.runDir); err != nil {
				return err
			}
		}
	}
	return nil
}

// recordPast stores with the copy what has run it. If the owner goes back and keeps the new spec, the next
// start then finds the same change. It repeats neither an update nor a confirmation.
func (j *copyJob) recordPast(copied *os.Root) error {
	run := j.start.Last
	run.Origin, run.Used = preflight.FromCopy, j.start.used()
	return cmp.Or(lastrun.Record{Started: run}.Store(copied), lastrun.ReadNotes(j.root.FS()).Store(copied))
}

// logProgress logs how much is copied, until stop is called. kubectl spawnery why shows the last line.
func logProgress(ctx context.Context, change string, total int64) (func(int64), context.CancelFunc) {
	var copied atomic.Int64
	ctx, stop := context.WithCancel(ctx)
	report := func() {
		logr.FromContextOrDiscard(ctx).Info(serverspec.CopyProgress, "before", change,
			"progress", humanize.IBytes(uint64(copied.Load()))+" of "+humanize.IBytes(uint64(total)))
	}
	report()
	go func() {
		for range waiting.Ticks(ctx.Done(), clock.RealClock{}, progressInterval) {
			report()
		}
	}()
	return func(bytes int64) { copied.Add(bytes) }, stop
}
