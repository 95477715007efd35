// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"errors"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"github.com/spawnery/spawnery-operator/internal/minecraft/datadir"
)

// lostAndFound belongs to the file system. Only root can read it.
const lostAndFound = "lost+found"

// files holds the regular files of a world, by their relative paths.
type files map[string]fs.FileInfo

// scan lists the files that patterns do not exclude. It fails if one of them cannot be read.
func scan(root string, patterns excludes) (files, error) {
	found := files{}
	err := filepath.WalkDir(root, func(name string, entry fs.DirEntry, err error) error {
		relative := strings.TrimPrefix(name, filepath.Clean(root)+"/")
		switch {
		case name == root:
			return err
		case err != nil:
		case patterns.match(relative) && entry.IsDir():
			return fs.SkipDir
		case !patterns.match(relative) && entry.Type().IsRegular():
			err = found.add(name, relative)
		}
		if errors.Is(err, fs.ErrNotExist) {
			// The game has just removed or renamed it.
			return nil
		}
		return err
	})
	return found, err
}

func isHalfImported(root string) bool {
	_, err := os.Lstat(filepath.Join(root, datadir.ImportPlan))
	return err == nil
}

// isEmpty reports whether root certainly holds nothing but directories and lostAndFound.
func isEmpty(root string) bool {
	return fs.WalkDir(os.DirFS(root), ".", func(name string, entry fs.DirEntry, err error) error {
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

func (f files) add(name, relative string) error {
	if err := unix.Access(name, unix.R_OK); err != nil {
		return &fs.PathError{Op: "read", Path: name, Err: err}
	}
	info, err := os.Lstat(name)
	if err == nil {
		f[relative] = info
	}
	return err
}

// bytesSince returns the size of the files that were written after a time.
func (f files) bytesSince(since time.Time) int64 {
	var total int64
	for _, info := range f {
		if info.ModTime().After(since) {
			total += info.Size()
		}
	}
	return total
}

// changedSince returns the sorted names of the files that were written, created or removed. It
// ignores logs, which always grow and are useful even if they are cut off, and temporary files, which
// Paper's profiler replaces each minute (lucko/spark 2954351, AsyncProfilerJob.java).
func (f files) changedSince(before files) []string {
	var names []string
	for name, now := range f {
		old, ok := before[name]
		if !ok || datadir.Changed(old, now) {
			names = append(names, name)
		}
	}
	for name := range before {
		if f[name] == nil {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return slices.DeleteFunc(names, func(name string) bool {
		return strings.HasPrefix(name, "logs/") || path.Ext(name) == ".log" || path.Ext(name) == ".tmp"
	})
}

func (f files) holdsTerrain(name string) bool {
	return f[name] != nil && datadir.HoldsTerrain(name, f[name])
}

// terrainBytes returns the size of the terrain below a directory, which may be ".".
func (f files) terrainBytes(directory string) int64 {
	var total int64
	for name, info := range f {
		if f.holdsTerrain(name) && datadir.Within(name, directory) {
			total += info.Size()
		}
	}
	return total
}
