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

	"github.com/spawnery/spawnery-operator/internal/agent/worldcopy"
	"github.com/spawnery/spawnery-operator/internal/base/volume"
	"github.com/spawnery/spawnery-operator/internal/base/waiting"
	"github.com/spawnery/spawnery-operator/internal/files"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
	"github.com/spawnery/spawnery-operator/internal/world/lastrun"
	"github.com/spawnery/spawnery-operator/internal/world/preflight"
	"github.com/spawnery/spawnery-operator/internal/world/worldmark"
)

const progressInterval = 2 * time.Second

// copyPlan says what a change needs, given the copies that exist.
type copyPlan struct {
	needed bool
	// replaceable has the expendable copies after which a game has been Ready.
	replaceable []worldcopy.Record
}

// planCopy decides whether next must be made. If no game has been Ready since the last copy, no player has
// changed the world, and it may be half converted. In doubt, there is a new copy, and the old one stays.
func planCopy(existing []worldcopy.Record, next worldcopy.Record, guard serverspec.Safeguard) copyPlan {
	plan := copyPlan{needed: true}
	knownSince := max(guard.LastReady, guard.WatchedSince)
	expendable := worldcopy.Expendable(existing, time.Unix(guard.Serial, 0))
	for _, old := range existing {
		wasReady := guard.LastReady != 0 && old.Serial <= guard.LastReady
		unplayed := !wasReady && knownSince != 0 && old.Serial >= knownSince
		untouched := old.Fingerprint == next.Fingerprint && len(old.Paths) == len(next.Paths)
		plan.needed = old.Mark != next.Mark || !unplayed && !untouched
		if wasReady && slices.ContainsFunc(expendable, old.Is) {
			plan.replaceable = append(plan.replaceable, old)
		}
	}
	return plan
}

// protect copies the worlds if the start needs that. It returns a preflight.Hold if there is no room, but an
// update alone is given up, so that the world still starts.
func (d dataDir) protect(ctx context.Context, s *start) error {
	if s.verdict.Need != preflight.Copy || d.spec.Ordinal == nil {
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
	if err := d.copyIfNeeded(ctx, dir, s); err != nil {
		return err
	}
	if err := worldcopy.NoteUpdate(dir); err != nil {
		logr.FromContextOrDiscard(ctx).Info("the time of the update was not recorded in the world's copy", "cause", err.Error())
	}
	return nil
}

func (d dataDir) copyIfNeeded(ctx context.Context, dir *files.Dir, s *start) error {
	mark, change := worldmark.Load(dir.FS()), s.verdict.Change
	next := worldcopy.Record{
		Paths: worldcopy.Paths(dir, s.World.Folder), Serial: d.spec.Safeguard.Serial, Version: s.World.Version,
		Mark: serverspec.Digest(s.World.Folder, mark.ID, mark.Edit), Fingerprint: datadir.Fingerprint(dir.FS()),
	}
	plan := planCopy(worldcopy.List(dir.FS()), next, d.guardAfter(s.Last))
	if len(next.Paths) == 0 || !plan.needed {
		return nil
	}
	if s.isLate {
		// The new copy may already lack their blocks.
		plan.replaceable = nil
	}
	plan.replaceable = slices.DeleteFunc(plan.replaceable, func(old worldcopy.Record) bool { return d.returnsTo(old, s) })
	job := copyJob{dataDir: d, dir: dir, start: s, change: change, record: next, replaceable: plan.replaceable}
	err := job.run(ctx)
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

	dir         *files.Dir
	start       *start
	change      string
	record      worldcopy.Record
	replaceable []worldcopy.Record
}

// run keeps the old copies until the new one is complete, unless it needs their room.
func (j copyJob) run(ctx context.Context) error {
	size, err := worldcopy.Size(j.dir.Root, j.record.Paths...)
	if err != nil {
		return err
	}
	if j.missing(size) != "" {
		if missing := j.missing(size.Minus(j.replaceableSize())); missing != "" {
			return j.withoutRoom(ctx, missing)
		}
		if err := j.removeReplaceable(); err != nil {
			return err
		}
	}
	progress, stop := logProgress(ctx, j.change, size.Bytes)
	err = worldcopy.Make(ctx, j.dir, worldcopy.Job{Record: j.record, Amend: j.recordPast, Progress: progress})
	stop()
	switch {
	case errors.Is(err, syscall.ENOSPC), errors.Is(err, syscall.EDQUOT):
		// A quota does not always show in the measurement.
		return j.withoutRoom(ctx, "")
	case err != nil:
		return err
	}
	logr.FromContextOrDiscard(ctx).Info("copied the world", "before", j.change, "folder", serverspec.CopyDir)
	return j.removeReplaceable()
}

func (j copyJob) withoutRoom(ctx context.Context, missing string) error {
	s := j.start
	s.Room.LacksCopy, s.Room.ForCopy = true, missing
	if s.verdict = preflight.Check(s.Facts); s.verdict.Hold.Found() {
		return s.verdict.Hold
	}
	logr.FromContextOrDiscard(ctx).Info("starting without a copy of the world, as confirmed", "change", j.change)
	return nil
}

// replaceableSize leaves out a copy that cannot be read.
func (j copyJob) replaceableSize() volume.Amount {
	var sum volume.Amount
	for _, old := range j.replaceable {
		size, _ := worldcopy.Size(j.dir.Root, old.Folder)
		sum = sum.Plus(size)
	}
	return sum
}

// removeReplaceable lists the copies again, because a new copy renames the one before it.
func (j copyJob) removeReplaceable() error {
	for _, old := range worldcopy.List(j.dir.FS()) {
		if !old.Is(j.record) && slices.ContainsFunc(j.replaceable, old.Is) {
			if err := worldcopy.Remove(j.dir, old.Folder); err != nil {
				return err
			}
		}
	}
	return nil
}

// recordPast stores with the copy what has run it. If the owner goes back and keeps the new spec, the next
// start then finds the same change. It repeats neither an update nor a confirmation.
func (j copyJob) recordPast(copied *os.Root) error {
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
