// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"cmp"
	"encoding/binary"
	"errors"
	"hash/maphash"
	"io/fs"
	"iter"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"unique"

	"golang.org/x/sys/unix"

	"github.com/spawnery/spawnery-operator/internal/base/folders"
	"github.com/spawnery/spawnery-operator/internal/channel/job"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
)

// lostAndFound belongs to the file system. Only root can read it.
const lostAndFound = "lost+found"

// blockBytes is the usual unit in which a file system stores a file.
const blockBytes = 4096

// files lists the regular files of a world. All paths are relative.
type files struct {
	folders map[string]folder
	// terrain holds the sizes of the files with terrain.
	terrain      map[string]int64
	count, bytes int64
	// replacedBytes is the part of bytes that is in datadir.ReplacedDir.
	replacedBytes int64
}

// folder lists the files directly in one directory. A web map has millions, so each is only a name, a
// slash and a stamp in one string. Two scans share the string of a directory that has not changed.
type folder struct {
	packed unique.Handle[string]
	count  int64
}

const stampBytes = 8

var stampSeed = maphash.MakeSeed()

// stampOf returns a hash of the values that datadir.Changed compares.
func stampOf(stat *unix.Stat_t) uint64 {
	return maphash.Comparable(stampSeed, struct {
		inode          uint64
		size, modified int64
	}{stat.Ino, stat.Size, stat.Mtim.Nano()})
}

// stamps yields the name and the stamp of each file.
func (f folder) stamps() iter.Seq2[string, string] {
	return func(yield func(string, string) bool) {
		if f.count == 0 {
			return
		}
		for packed := f.packed.Value(); packed != ""; {
			name, rest, _ := strings.Cut(packed, "/")
			if !yield(name, rest[:stampBytes]) {
				return
			}
			packed = rest[stampBytes:]
		}
	}
}

// scanner builds a list of files.
type scanner struct {
	files

	root     string
	patterns job.Excludes
}

// scan lists the files that patterns do not exclude. It fails if one of them cannot be read.
func scan(root string, patterns job.Excludes) (files, error) {
	s := scanner{files{folders: map[string]folder{}, terrain: map[string]int64{}}, root, patterns}
	err := s.addFolder(".")
	return s.files, err
}

// addFolder descends only when it has read the folder to its end, so that the game has little time to change it.
func (s *scanner) addFolder(directory string) error {
	subfolders, err := s.addFiles(directory)
	if err != nil {
		return err
	}
	for _, name := range subfolders {
		// The game may just have removed or renamed it.
		if err := s.addFolder(name); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}

// addFiles returns the paths of the subfolders.
func (s *scanner) addFiles(directory string) ([]string, error) {
	parent, err := os.OpenFile(filepath.Join(s.root, directory), os.O_RDONLY|unix.O_DIRECTORY, 0)
	if err != nil {
		return nil, err
	}
	defer func() { _ = parent.Close() }()
	prefix := strings.TrimPrefix(directory+"/", "./")
	var subfolders []string
	var packed strings.Builder
	var count int64
	for entry, err := range folders.EntriesOf(parent) {
		if err != nil {
			return nil, err
		}
		switch name := prefix + entry.Name(); {
		case s.patterns.Match(name):
		case entry.IsDir():
			subfolders = append(subfolders, name)
		case entry.Type().IsRegular():
			if stamp, err := s.addFile(int(parent.Fd()), name); err == nil {
				packed.Write(binary.BigEndian.AppendUint64([]byte(entry.Name()+"/"), stamp))
				count++
			} else if !errors.Is(err, fs.ErrNotExist) {
				return nil, err
			}
		}
	}
	s.folders[directory] = folder{unique.Make(packed.String()), count}
	s.count += count
	return subfolders, nil
}

// addFile returns the file's stamp. Two scans run while autosave is off, so it uses the descriptor of the
// parent, which is faster than a whole path.
func (s *scanner) addFile(parent int, name string) (uint64, error) {
	var stat unix.Stat_t
	var err error = unix.EINTR
	for base := path.Base(name); errors.Is(err, unix.EINTR); {
		err = cmp.Or(unix.Faccessat(parent, base, unix.R_OK, 0), unix.Fstatat(parent, base, &stat, unix.AT_SYMLINK_NOFOLLOW))
	}
	if err != nil {
		return 0, &fs.PathError{Op: "read", Path: filepath.Join(s.root, name), Err: err}
	}
	if s.bytes += stat.Size; datadir.Within(name, datadir.ReplacedDir) {
		s.replacedBytes += stat.Size
	}
	if datadir.HoldsTerrain(name, stat.Size) {
		s.terrain[name] = stat.Size
	}
	return stampOf(&stat), nil
}

func isHalfImported(root string) bool {
	_, err := os.Lstat(filepath.Join(root, datadir.ImportPlan))
	return err == nil
}

// isEmpty reports whether root certainly holds nothing but directories and lostAndFound.
func isEmpty(root string) bool {
	return folders.Scan(os.DirFS(root), ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case !entry.IsDir():
			return fs.ErrExist
		case name == lostAndFound:
			return fs.SkipDir
		}
		return nil
	}) == nil
}

// changedSince returns the sorted names of the files that were written, created or removed. It
// ignores logs, which always grow and are useful even if they are cut off, and temporary files, which
// Paper's profiler replaces each minute (lucko/spark 2954351, AsyncProfilerJob.java).
func (f files) changedSince(before files) []string {
	var names []string
	for directory, now := range f.folders {
		names = append(names, now.changedSince(before.folders[directory], directory)...)
	}
	for directory, old := range before.folders {
		if _, exists := f.folders[directory]; !exists {
			names = append(names, folder{}.changedSince(old, directory)...)
		}
	}
	slices.Sort(names)
	return slices.DeleteFunc(slices.Compact(names), func(name string) bool {
		return strings.HasPrefix(name, "logs/") || path.Ext(name) == ".log" || path.Ext(name) == ".tmp"
	})
}

// changedSince lists a file twice if it has another stamp.
func (f folder) changedSince(before folder, directory string) []string {
	if f == before {
		return nil
	}
	return append(f.without(before, directory), before.without(f, directory)...)
}

// without returns the files that other lacks, or has with another stamp. It compares hashes, because a map
// of a folder with a file for each player would be larger than both scans.
func (f folder) without(other folder, directory string) []string {
	hashOf := func(name, stamp string) uint64 { return maphash.Comparable(stampSeed, [2]string{name, stamp}) }
	known := make([]uint64, 0, other.count)
	for name, stamp := range other.stamps() {
		known = append(known, hashOf(name, stamp))
	}
	slices.Sort(known)
	var names []string
	for name, stamp := range f.stamps() {
		if _, found := slices.BinarySearch(known, hashOf(name, stamp)); !found {
			names = append(names, path.Join(directory, name))
		}
	}
	return names
}

func (f files) holdsTerrain(name string) bool { return f.terrain[name] > 0 }

// terrainBytes returns the size of the terrain below a directory, which may be ".".
func (f files) terrainBytes(directory string) int64 {
	var total int64
	for name, size := range f.terrain {
		if datadir.Within(name, directory) {
			total += size
		}
	}
	return total
}

// fullestFolder returns the deepest directory below which more than half of the files are, and their
// number. That may be ".".
func (f files) fullestFolder() (string, int64) {
	below := map[string]int64{}
	for directory, content := range f.folders {
		for ; directory != "."; directory = path.Dir(directory) {
			below[directory] += content.count
		}
	}
	fullest, count := ".", f.count
	for directory, n := range below {
		if 2*n > f.count && datadir.Within(directory, fullest) {
			fullest, count = directory, n
		}
	}
	return fullest, count
}
