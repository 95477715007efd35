// SPDX-License-Identifier: Apache-2.0

package datadir

import (
	"errors"
	"io/fs"
	"maps"
	"path"
	"slices"
	"time"
)

// Listing is a file system of names without content, with which Inspect reads an archive or a list of
// files. It holds the names in each folder.
type Listing map[string]map[string]bool

// Add adds a file and its folders. The path must be clean and relative.
func (l Listing) Add(name string) {
	for folder := path.Dir(name); folder != name; name, folder = folder, path.Dir(folder) {
		if l[folder] == nil {
			l[folder] = map[string]bool{}
		}
		l[folder][path.Base(name)] = true
	}
}

// Open implements fs.FS, and always fails.
func (Listing) Open(string) (fs.File, error) { return nil, errors.ErrUnsupported }

// Stat implements fs.StatFS.
func (l Listing) Stat(name string) (fs.FileInfo, error) {
	if l[name] == nil && !l[path.Dir(name)][path.Base(name)] {
		return nil, fs.ErrNotExist
	}
	return l.info(name), nil
}

// ReadDir implements fs.ReadDirFS.
func (l Listing) ReadDir(folder string) ([]fs.DirEntry, error) {
	var entries []fs.DirEntry
	for _, name := range slices.Sorted(maps.Keys(l[folder])) {
		entries = append(entries, fs.FileInfoToDirEntry(l.info(path.Join(folder, name))))
	}
	return entries, nil
}

func (l Listing) info(name string) listed {
	if l[name] != nil {
		return listed{name, fs.ModeDir}
	}
	return listed{name: name}
}

type listed struct {
	name string
	mode fs.FileMode
}

func (l listed) Name() string      { return path.Base(l.name) }
func (l listed) Mode() fs.FileMode { return l.mode }
func (l listed) IsDir() bool       { return l.mode.IsDir() }
func (listed) Size() int64         { return 0 }
func (listed) ModTime() time.Time  { return time.Time{} }
func (listed) Sys() any            { return nil }
