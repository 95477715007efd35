// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"cmp"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/spawnery/spawnery-operator/internal/world/datadir"
)

// maxLinks ends a loop of links.
const maxLinks = 40

// layout follows paths as the game does. The game sees the claim at another path than this pod, and
// may see other volumes inside it.
type layout struct {
	// root is the claim's directory in this pod, and dataDir in the game's.
	root, dataDir string
	otherVolumes  []string
}

// trace follows a path that is absolute or relative to the data directory. It returns where the path
// leads on the claim. If it leaves the claim, the second result names the link, the volume or the
// absolute path instead.
func (l layout) trace(name string) (string, string) {
	dataDir := cmp.Or(l.dataDir, l.root)
	link, directory, rest := "", ".", ""
	for range maxLinks {
		if !path.IsAbs(name) {
			name = path.Join(dataDir, directory, name)
		}
		relative, err := filepath.Rel(dataDir, path.Join(name, rest))
		if err != nil || !filepath.IsLocal(relative) {
			return "", cmp.Or(link, name)
		}
		at, target := l.firstDetour(relative)
		switch {
		case at == "":
			return relative, ""
		case target == "":
			return "", at
		}
		link, name, directory, rest = at, target, path.Dir(at), relative[len(at):]
	}
	return "", link
}

// firstDetour returns the shortest part of a path that is a link or another volume, and the link's target.
func (l layout) firstDetour(relative string) (string, string) {
	var at string
	for part := range strings.SplitSeq(relative, "/") {
		at = path.Join(at, part)
		if slices.Contains(l.otherVolumes, at) {
			return at, ""
		}
		if target, err := os.Readlink(filepath.Join(l.root, at)); err == nil {
			return at, target
		}
	}
	return "", ""
}

// levelName returns the directory of the game's main world.
func (l layout) levelName() string { return datadir.MainWorld(l) }

// Open implements fs.FS. A file outside the claim does not exist, and a named pipe does not block.
func (l layout) Open(name string) (fs.File, error) {
	relative, exit := l.trace(name)
	if exit != "" {
		return nil, fs.ErrNotExist
	}
	return os.OpenFile(filepath.Join(l.root, relative), os.O_RDONLY|syscall.O_NONBLOCK, 0)
}

// Stat implements fs.StatFS, so that a file exists even if it cannot be opened.
func (l layout) Stat(name string) (fs.FileInfo, error) {
	relative, exit := l.trace(name)
	if exit != "" {
		return nil, fs.ErrNotExist
	}
	return os.Stat(filepath.Join(l.root, relative))
}
