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
// ignores logs, which always grow and are useful even if they are cut off.
func (f files) changedSince(before files) []string {
	var names []string
	for name, now := range f {
		old, ok := before[name]
		if !ok || !os.SameFile(old, now) || old.Size() != now.Size() || !old.ModTime().Equal(now.ModTime()) {
			names = append(names, name)
		}
	}
	for name := range before {
		if f[name] == nil {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return slices.DeleteFunc(names, func(name string) bool { return strings.HasPrefix(name, "logs/") || path.Ext(name) == ".log" })
}

// holdsTerrain reports whether a file is a region file with blocks. Paper neither saves nor unloads
// chunks while autosave is off, unless a plugin saves the world (PaperMC/Paper 6c8d413, patch 0001 and
// CraftWorld.save). Empty region files and those in poi and entities do not count, because a game
// without Paper's chunk system may write them at any time.
func (f files) holdsTerrain(name string) bool {
	return path.Ext(name) == ".mca" && path.Base(path.Dir(name)) == "region" && f[name] != nil && f[name].Size() > 0
}

// excludes are restic's patterns, anchored at the world's directory. restic matches absolute paths,
// so without the anchor, the pattern "world" would exclude the mount path and with it everything.
type excludes []exclude

type exclude struct {
	pattern string
	// negation is "!" for a pattern that includes files again.
	negation string
}

func newExcludes(patterns []string) excludes {
	var list excludes
	for _, pattern := range append(slices.Clone(patterns), "/"+lostAndFound) {
		var negation string
		if rest, ok := strings.CutPrefix(pattern, "!"); ok {
			pattern, negation = rest, "!"
		}
		if pattern == "" {
			continue
		}
		if !path.IsAbs(pattern) {
			pattern = "/**/" + pattern
		}
		list = append(list, exclude{path.Clean(pattern), negation})
	}
	return list
}

func (e excludes) flags(root string) []string {
	var flags []string
	for _, entry := range e {
		flags = append(flags, "--exclude="+entry.negation+path.Join(root, entry.pattern))
	}
	return flags
}

// match reports whether a relative path is excluded, as in restic's internal/filter/filter.go.
func (e excludes) match(name string) bool {
	excluded := false
	for _, entry := range e {
		if matchParts(strings.Split(entry.pattern, "/")[1:], strings.Split(name, "/")) {
			excluded = entry.negation == ""
		}
	}
	return excluded
}

// matchParts reports whether pattern matches name or one of its parent directories.
func matchParts(pattern, name []string) bool {
	switch {
	case len(pattern) == 0:
		return true
	case pattern[0] == "**":
		return matchParts(pattern[1:], name) || len(name) > 0 && matchParts(pattern, name[1:])
	case len(name) == 0:
		return false
	}
	// restic reports an invalid pattern.
	matched, _ := path.Match(pattern[0], name[0])
	return matched && matchParts(pattern[1:], name[1:])
}
