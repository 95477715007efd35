// SPDX-License-Identifier: Apache-2.0

package worldcopy

import (
	"cmp"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/dustin/go-humanize"

	"github.com/spawnery/spawnery-operator/internal/base/folders"
	"github.com/spawnery/spawnery-operator/internal/base/volume"
	"github.com/spawnery/spawnery-operator/internal/files"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
	"github.com/spawnery/spawnery-operator/internal/world/lastrun"
	"github.com/spawnery/spawnery-operator/internal/world/preflight"
)

const (
	// ShortPercent is the use of a disk from which expired copies are removed. The kubelet evicts from 85% on.
	ShortPercent = 80

	// fullFile is on the claim from the time when the disk has less than its reserve, until it has twice that.
	fullFile = serverspec.InternalFileMarker + "full"
	// removedFile in the pod's run directory lists the expired copies that were removed.
	removedFile = "removed-copies"
	// maxNameBytes keeps preflight.MaxCopies within a termination message.
	maxNameBytes = 100
)

// Disk answers what has room on a claim. The prepare container, the agent and the dry run of a command all ask it.
type Disk struct {
	Dir     *files.Dir
	Measure func(directory string) volume.Space
	// ClaimBytes is storage.size, or 0.
	ClaimBytes int64
	Now        time.Time
}

// Space measures the file system.
func (d Disk) Space() volume.Space { return d.Measure(d.Dir.Root.Name()) }

// MissingForSave returns what the disk lacks for a game, or "". wasFull is the result of WasFull.
func MissingForSave(space volume.Space, claimBytes int64, wasFull bool) string {
	if !wasFull && space.Fits(space.Reserve(claimBytes)) {
		return ""
	}
	return missing(space, space.StartReserve(claimBytes))
}

// WasFull returns the last value of SetFull.
func (d Disk) WasFull() bool { return d.Dir.Exists(fullFile) }

// SetFull remembers for the next start whether the disk is full. If that fails, it needs less room, and is stopped sooner.
func (d Disk) SetFull(full bool) {
	switch wasFull := d.WasFull(); {
	case full && !wasFull:
		_ = d.Dir.Root.WriteFile(fullFile, nil, 0o664)
	case wasFull && !full:
		_ = d.Dir.Root.Remove(fullFile)
	}
}

// MissingForCopy returns what the disk lacks for a copy of a size if it replaces other copies, or "".
func (d Disk) MissingForCopy(size volume.Amount, replaced ...Record) string {
	space := d.Space()
	needed := space.ForCopy(size, d.ClaimBytes)
	for _, old := range replaced {
		// A copy that cannot be read frees nothing.
		freed, _ := Size(d.Dir.Root, old.Folder)
		needed = needed.Minus(freed)
	}
	return missing(space, needed)
}

// LacksRoomForCopy predicts whether a copy of the present worlds would be held.
func (d Disk) LacksRoomForCopy() bool {
	lacking, _ := d.forecast()
	return lacking
}

// forecast also returns the bytes that a copy would leave to spare, at least.
func (d Disk) forecast() (bool, int64) {
	space := d.Space()
	spare := func(size volume.Amount) int64 { return space.Free.Bytes - space.ForCopy(size, d.ClaimBytes).Bytes }
	if d.MissingForCopy(space.Used()) == "" {
		return false, spare(space.Used())
	}
	// What cannot be read is left to the prepare container.
	data := d.Dir.FS()
	last, _ := lastrun.Load(data).Last(data)
	paths := Paths(d.Dir, datadir.MainWorld(data))
	size, _ := Job{Record: Record{Paths: paths}, Jars: JarsFor(data, last, paths)}.Size(d.Dir.Root)
	return len(paths) > 0 && size.Bytes > 0 && d.MissingForCopy(size, Expendable(List(data), d.Now)...) != "", spare(size)
}

func missing(space volume.Space, needed volume.Amount) string {
	switch {
	case space.Fits(needed):
		return ""
	case needed.Bytes > space.Free.Bytes:
		return humanize.IBytes(uint64(needed.Bytes - space.Free.Bytes))
	}
	return strconv.FormatInt(needed.Files-space.Free.Files, 10) + " inodes"
}

// Folders returns the paths of all that is kept in datadir.ReplacedDir.
func (d Disk) Folders() []string {
	names := folders.Select(d.Dir.FS(), datadir.ReplacedDir, func(entry fs.DirEntry) bool {
		return entry.IsDir() && !strings.HasPrefix(entry.Name(), serverspec.InternalFileMarker) && len(files.Escape(entry.Name())) <= maxNameBytes
	})
	for i, name := range names {
		names[i] = path.Join(datadir.ReplacedDir, name)
	}
	return names
}

// Kept describes the largest of the Folders. It visits each of their files.
func (d Disk) Kept() []preflight.KeptCopy {
	var kept []preflight.KeptCopy
	for _, folder := range d.Folders() {
		kept = append(kept, d.Describe(folder))
	}
	slices.SortStableFunc(kept, func(a, b preflight.KeptCopy) int { return cmp.Compare(b.Bytes, a.Bytes) })
	return kept[:min(len(kept), preflight.MaxCopies)]
}

// DescribeKept returns a sentence for each entry of Kept. Each begins with ". ".
func (d Disk) DescribeKept() string {
	var list strings.Builder
	for _, kept := range d.Kept() {
		list.WriteString(". " + kept.Describe(d.Now) + " takes room")
	}
	return list.String()
}

// Staged returns those of the Folders that hold a snapshot, or a part of one.
func (d Disk) Staged() []string {
	return slices.DeleteFunc(d.Folders(), func(folder string) bool { return !strings.HasPrefix(folder, serverspec.StagePrefix) })
}

// expired returns what may be removed to make room: first the snapshots that an interrupted restore has left, and then the oldest copies.
func (d Disk) expired() []Record {
	var abandoned []Record
	for _, folder := range d.Staged() {
		if d.Now.Sub(modified(d.Dir.FS(), folder)) >= stageLifetime {
			abandoned = append(abandoned, Record{Folder: folder})
		}
	}
	return append(abandoned, slices.DeleteFunc(List(d.Dir.FS()), func(r Record) bool { return !r.IsExpired(d.Now) })...)
}

// Describe measures one of the Folders.
func (d Disk) Describe(folder string) preflight.KeptCopy {
	size, _ := Size(d.Dir.Root, folder)
	madeAt := cmp.Or(modified(d.Dir.FS(), path.Join(folder, RecordFile)), modified(d.Dir.FS(), folder))
	return preflight.KeptCopy{Folder: files.Escape(folder), Bytes: size.Bytes, MadeAt: madeAt.Unix()}
}

// Reclaim removes expired copies, oldest first, while space is short. It lists them in the run directory.
func (d Disk) Reclaim(runDir string) error {
	isShort := func() bool { return d.Space().UsedPercent() >= ShortPercent }
	if !isShort() || !d.Dir.Exists(trashDir) && len(d.expired()) == 0 {
		return nil
	}
	unlock, err := volume.Lock(d.Dir.Root, syscall.LOCK_EX)
	if err != nil {
		return err
	}
	defer unlock()
	// An interrupted rollback has moved a part of its copy.
	if d.Dir.Exists(datadir.ImportPlan) {
		return volume.ErrBusy
	}
	err = d.Dir.Root.RemoveAll(trashDir)
	for _, old := range d.expired() {
		if isShort() {
			err = errors.Join(err, d.Discard(old, runDir))
		}
	}
	return err
}

// Discard removes a copy, and adds an expired one to Removed. The caller holds the lock. runDir may be empty.
func (d Disk) Discard(old Record, runDir string) error {
	if runDir == "" || !old.IsExpired(d.Now) {
		return Remove(d.Dir, old.Folder)
	}
	removed := append(Removed(runDir), d.Describe(old.Folder))
	if err := Remove(d.Dir, old.Folder); err != nil {
		return err
	}
	content, err := json.Marshal(removed[max(0, len(removed)-preflight.MaxCopies):])
	return cmp.Or(err, os.WriteFile(filepath.Join(runDir, removedFile), content, 0o644))
}

// Removed returns the expired copies that this pod has removed.
func Removed(runDir string) []preflight.KeptCopy {
	var removed []preflight.KeptCopy
	// Without the file, there are none.
	content, _ := os.ReadFile(filepath.Join(runDir, removedFile))
	_ = json.Unmarshal(content, &removed)
	return removed
}
