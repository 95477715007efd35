// SPDX-License-Identifier: Apache-2.0

// Package worldcopy keeps copies of a claim's worlds on that claim, such as one from before a change that cannot be undone.
package worldcopy

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spawnery/spawnery-operator/internal/base/folders"
	"github.com/spawnery/spawnery-operator/internal/base/limited"
	"github.com/spawnery/spawnery-operator/internal/base/volume"
	"github.com/spawnery/spawnery-operator/internal/files"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
	"github.com/spawnery/spawnery-operator/internal/world/lastrun"
	"github.com/spawnery/spawnery-operator/internal/world/preflight"
)

const (
	// RecordFile holds the Record of a folder in datadir.ReplacedDir.
	RecordFile     = serverspec.InternalFileMarker + "copy"
	maxRecordBytes = 1 << 20

	// An unfinished copy is in datadir.ImportDir, which the next start removes.
	draftDir = datadir.ImportDir + "/copy"

	// WorldDepth is how far below the data directory worlds are looked for. It reaches plugins/NAME/WORLD,
	// and spares the millions of tiles of a web map.
	WorldDepth = 3
)

// Record describes a folder that holds all worlds of a data directory, each at its own path.
type Record struct {
	// Folder is the path of that folder.
	Folder string `json:"-"`
	// Updated is the time of the copy's update. ReadyAt is when a game was first Ready after that, or zero. Only List sets them.
	Updated, ReadyAt time.Time `json:"-"`
	// Paths are the worlds' folders, as files.Escape returns them.
	Paths []string `json:"paths"`
	// Whole is true if the folder is a whole data directory. It then has no Paths.
	Whole bool `json:"whole,omitempty"`
	// SavedAt is the time of a staged snapshot, in Unix seconds.
	SavedAt int64 `json:"savedAt,omitempty"`
	// Serial is the serverspec.Safeguard.Serial of the pod that made the copy.
	Serial int64 `json:"serial,omitempty"`
	// Late is true if a game of that pod had run before, so that its Server may have been Ready before the update.
	Late bool `json:"late,omitempty"`
	// Version is the version of Minecraft that had saved the main world, or empty.
	Version string `json:"version,omitempty"`
	// Mark changes when the owner replaces or edits the main world, and Fingerprint with any write to it.
	Mark        string `json:"mark,omitempty"`
	Fingerprint int64  `json:"fingerprint,omitempty"`
}

// Read returns the record of a folder, and false if it has none. The game can write it, so its paths are checked.
func Read(data fs.FS, folder string) (Record, bool) {
	record := Record{Folder: folder}
	content, err := limited.Limit{Bytes: maxRecordBytes}.ReadRegular(data, path.Join(folder, RecordFile))
	if err != nil || json.Unmarshal(content, &record) != nil || slices.ContainsFunc(record.Paths, isNoWorld) {
		return Record{}, false
	}
	return record, true
}

// Is reports whether both records describe the same copy, whose folder may have been renamed.
func (r Record) Is(other Record) bool {
	return r.Serial == other.Serial && r.Fingerprint == other.Fingerprint
}

// Run returns what last ran the copy's worlds.
func (r Record) Run(data fs.FS) (preflight.Run, error) {
	folder, err := fs.Sub(data, r.Folder)
	if err != nil {
		return preflight.Run{}, err
	}
	last, _ := lastrun.Load(folder).Last(folder)
	return last, nil
}

// Write stores the record as a file.
func (r Record) Write(root *os.Root, name string) error {
	content, err := json.Marshal(r)
	return cmp.Or(err, root.WriteFile(name, content, 0o664))
}

// List returns the copies that starts have made, oldest first. One that the owner has renamed is not among them.
func List(data fs.FS) []Record {
	var records []Record
	// Without the folder, there is no copy.
	for _, name := range folders.Select(data, datadir.ReplacedDir, func(entry fs.DirEntry) bool { return !entry.Type().IsRegular() }) {
		folder := path.Join(datadir.ReplacedDir, name)
		if record, found := Read(data, folder); found && record.hasOwnName() {
			record.Updated, record.ReadyAt = modified(data, path.Join(folder, RecordFile)), modified(data, path.Join(folder, ReadyFile))
			records = append(records, record)
		}
	}
	slices.SortFunc(records, func(a, b Record) int { return cmp.Or(cmp.Compare(a.Serial, b.Serial), a.Updated.Compare(b.Updated)) })
	return records
}

// modified returns zero if a file is missing.
func modified(data fs.FS, name string) time.Time {
	if info, err := fs.Stat(data, name); err == nil {
		return info.ModTime()
	}
	return time.Time{}
}

func (r Record) hasOwnName() bool {
	repeats, isEarlier := strings.CutPrefix(r.Folder, earlierName(r.Serial))
	return r.Folder == serverspec.CopyDir || isEarlier && strings.ReplaceAll(repeats, "-0", "") == ""
}

func earlierName(serial int64) string {
	return serverspec.CopyDir + "-" + strconv.FormatInt(serial, 10)
}

// IsReserved reports whether a path holds worlds that no game opens.
func IsReserved(name string) bool {
	return datadir.Within(name, datadir.ReplacedDir) || datadir.Within(name, datadir.ImportDir)
}

func isNoWorld(name string) bool {
	return !filepath.IsLocal(name) || name != path.Clean(name) || name == "." || IsReserved(name) || name == datadir.LostAndFound ||
		strings.HasPrefix(name, serverspec.InternalFileMarker)
}

// Paths returns the folders of the main world and of all others that a game could open, with links resolved.
// None is inside another.
func Paths(dir *files.Dir, main string) []string {
	data := dir.FS()
	var paths []string
	for _, world := range append(datadir.Find(data, ".", WorldDepth), datadir.Inspect(data, main)) {
		if IsReserved(world.Folder) || !world.HasParts() || world.Folder == "." && main != "." {
			continue
		}
		for _, folder := range foldersOf(data, world) {
			paths = append(paths, dir.Resolve(folder))
		}
	}
	slices.Sort(paths)
	paths = slices.DeleteFunc(slices.Compact(paths), func(name string) bool { return isNoWorld(name) || !dir.Exists(name) })
	all := slices.Clone(paths)
	return slices.DeleteFunc(paths, func(name string) bool {
		return slices.ContainsFunc(all, func(other string) bool { return other != name && datadir.Within(name, other) })
	})
}

// foldersOf includes each dimension and its regions, because a link may lead them out of the world's folder.
func foldersOf(data fs.FS, world datadir.World) []string {
	paths := datadir.FoldersOf(data, world.Folder)
	if world.Folder == "." {
		paths = append(paths, folders.Select(data, ".", func(fs.DirEntry) bool { return true })...)
	}
	for _, dimension := range world.Dimensions {
		paths = append(paths, dimension.Folder, dimension.RegionFolder())
	}
	return paths
}

// Job describes one copy. The caller holds the lock of the data directory.
type Job struct {
	Record Record
	// Jars is the result of JarsFor.
	Jars map[string]string
	// Amend adds files to the complete copy, before it counts.
	Amend func(copied *os.Root) error
	// Progress receives the number of bytes that were just copied. Several goroutines call it.
	Progress func(bytes int64)
}

// Make copies the worlds to serverspec.CopyDir. A copy that is there gets another name.
func Make(ctx context.Context, dir *files.Dir, job Job) error {
	err := job.fillDraft(ctx, dir)
	if err == nil {
		err = cmp.Or(volume.Sync(ctx, dir.Root.Name()), dir.Root.MkdirAll(datadir.ReplacedDir, 0o777))
	}
	if err == nil {
		err = cmp.Or(publish(dir, draftDir), volume.Sync(ctx, dir.Root.Name()))
	}
	return errors.Join(err, dir.Root.RemoveAll(datadir.ImportDir))
}

func (j Job) fillDraft(ctx context.Context, dir *files.Dir) error {
	if err := dir.Root.MkdirAll(draftDir, 0o777); err != nil {
		return err
	}
	draft, err := dir.Root.OpenRoot(draftDir)
	if err != nil {
		return err
	}
	defer func() { _ = draft.Close() }()
	if err := copyTrees(ctx, dir.Root, draft, j); err != nil {
		return err
	}
	record := j.Record
	record.Paths = nil
	for jar, source := range j.Jars {
		if err := copyJar(ctx, fileCopy{from: dir.Root, to: draft, name: jar, source: source}, j.Progress); err != nil {
			return err
		}
	}
	for _, name := range j.Record.Paths {
		record.Paths = append(record.Paths, files.Escape(name))
	}
	return cmp.Or(j.Amend(draft), record.Write(draft, RecordFile))
}

// publish makes a folder the copy of the last update.
func publish(dir *files.Dir, folder string) error {
	if folder == serverspec.CopyDir {
		return nil
	}
	if err := Supersede(dir); err != nil {
		return err
	}
	return dir.Root.Rename(folder, serverspec.CopyDir)
}

// Supersede gives the copy in serverspec.CopyDir, if there is one, the name of an earlier copy.
func Supersede(dir *files.Dir) error {
	if !dir.Exists(serverspec.CopyDir) {
		return nil
	}
	earlier, _ := Read(dir.FS(), serverspec.CopyDir)
	name := earlierName(earlier.Serial)
	// A pod can make several copies.
	for dir.Exists(name) {
		name += "-0"
	}
	return dir.Root.Rename(serverspec.CopyDir, name)
}

// Renew lets a copy that has the present worlds serve for the update of next too. Its lifetime begins again.
func Renew(dir *files.Dir, old, next Record) error {
	old.Serial, old.Late = next.Serial, next.Late
	content, err := json.Marshal(old)
	if err := cmp.Or(err, publish(dir, old.Folder)); err != nil {
		return err
	}
	return cmp.Or(volume.Replace(dir.Root, path.Join(serverspec.CopyDir, RecordFile), content), dir.Root.RemoveAll(path.Join(serverspec.CopyDir, ReadyFile)))
}
