// SPDX-License-Identifier: Apache-2.0

package fileserver

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"path/filepath"

	"github.com/dustin/go-humanize"
	"golang.org/x/sys/unix"

	"github.com/spawnery/spawnery-operator/internal/minecraft/datadir"
	"github.com/spawnery/spawnery-operator/internal/volume"
)

const (
	// blockSize is the unit in which a file takes space.
	blockSize = 4 << 10
	// spareBytes stay free after a copy, so that the game can start.
	spareBytes = 1 << 20
)

// checkSpace refuses a copy that does not fit. needs is the start of the error, with a verb for the size.
func (s *server) checkSpace(needs string, bytes int64) error {
	free, known := volume.FreeBytes(s.dir.Root.Name())
	if s.DryRun {
		// The real run first removes what a killed one has left.
		left, _ := s.dir.Describe(datadir.ImportDir)
		free += left.Size
	}
	if known && free < bytes {
		return fmt.Errorf(needs+", and the claim has %s free. Nothing was changed; free some space with the files rm command, or raise storage.size",
			humanize.IBytes(uint64(bytes)), humanize.IBytes(uint64(free)))
	}
	return nil
}

// checkWritable finds out whether files can be created in a folder, which need not exist yet. It accepts
// the read-only mount of a dry run.
func (s *server) checkWritable(folder string) error {
	switch info, err := s.dir.Root.Stat(folder); {
	case errors.Is(err, fs.ErrNotExist) && !s.dir.Exists(folder) && folder != ".":
		return s.checkWritable(path.Dir(folder))
	case err != nil:
		return err
	case !info.IsDir():
		return fmt.Errorf("%s exists and is not a folder; remove it, or choose another name", folder)
	}
	if err := unix.Access(filepath.Join(s.dir.Root.Name(), folder), unix.W_OK); errors.Is(err, fs.ErrPermission) {
		return &fs.PathError{Op: "writing", Path: folder, Err: err}
	}
	return nil
}

// checkReplacement finds everything that could keep the folders of a world from being moved.
func (s *server) checkReplacement(world string) error {
	for _, folder := range foldersOf(s.dir, world) {
		if target, err := s.dir.Root.Readlink(folder); err == nil {
			return fmt.Errorf("%s is a link to %s; set level-name to the world's own folder, or remove the link", folder, target)
		}
		if err := cmp.Or(s.checkWritable(folder), s.checkWritable(path.Dir(folder)), s.dir.MayChange(folder)); err != nil {
			return err
		}
	}
	return nil
}
