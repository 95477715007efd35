// SPDX-License-Identifier: Apache-2.0

package fileserver

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"syscall"

	"github.com/dustin/go-humanize"

	"github.com/spawnery/spawnery-operator/internal/agent/mountpoints"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
	"github.com/spawnery/spawnery-operator/internal/world/worldcopy"
)

const (
	// blockSize is the unit in which a file takes space.
	blockSize = 4 << 10
	// spareBytes stay free after a copy, so that the game can start.
	spareBytes = 1 << 20
)

// checkSpace refuses a copy that does not fit. needs is the start of the error, with a verb for the size.
func (s *server) checkSpace(needs string, bytes int64) error {
	disk := s.disk()
	space := disk.Space()
	free, known := space.Free.Bytes, space.Size.Bytes > 0
	if s.DryRun {
		// The real run first removes what a killed one has left.
		left, _ := s.dir.Describe(datadir.ImportDir)
		free += left.Size
	}
	if known && free < bytes {
		return fmt.Errorf(needs+", and the claim has %s free. Nothing was changed; free some space with the files rm command, or raise storage.size%s",
			humanize.IBytes(uint64(bytes)), humanize.IBytes(uint64(free)), disk.DescribeKept())
	}
	return nil
}

func (s *server) disk() worldcopy.Disk {
	return worldcopy.Disk{Dir: s.dir, Measure: s.measure, ClaimBytes: s.ClaimBytes, Now: s.clock.Now()}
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
	if !mountpoints.IsDenied(s.dir.Root, folder) {
		return nil
	}
	switch blocker := mountpoints.Blocker(s.dir.Root, folder); {
	case blocker == "" || !mountpoints.IsLeftover(s.dir.Root, blocker):
	case s.DryRun:
		return nil
	case s.InUse == "" && s.ReadOnly == "":
		s.note(blocker + " belonged to root because of a mount, and now belongs to the game's user.")
		return mountpoints.Replace(s.dir.Root, blocker)
	}
	return &fs.PathError{Op: "writing", Path: folder, Err: syscall.EACCES}
}

// checkMovable finds what would keep a path from being replaced by renames.
func (s *server) checkMovable(name string) error {
	err := cmp.Or(s.dir.MayChange(name), s.checkWritable(path.Dir(name)))
	if info, statErr := s.dir.Root.Lstat(name); err == nil && statErr == nil && info.IsDir() {
		// Moving a folder changes its entry for the parent.
		return s.checkWritable(name)
	}
	return err
}

// explainDenial returns the remedy for a path that this user may not access. The path may be empty.
func (s *server) explainDenial(name string) string {
	var blocker string
	if s.dir != nil {
		blocker = mountpoints.Blocker(s.dir.Root, name)
	}
	switch {
	case blocker == "":
		return "change the files' owner or, unless that is root, set the group's server.user to it. On a node with SELinux, " +
			"set the Network's defaults.seLinuxLevel and start the world once"
	case mountpoints.IsReplaced(blocker):
		return blocker + " was left by a mount, and only root can remove it. It has no content, so it can stay"
	case mountpoints.IsLeftover(s.dir.Root, blocker):
		return blocker + " belongs to root, because it was created for a mount. The next start of the world repairs that, and so does files put with --restart"
	case mountpoints.IsDenied(s.dir.Root, path.Dir(blocker)):
		return blocker + " belongs to root, and its parent folder cannot be written either; change their owner on the volume"
	}
	return blocker + " belongs to root. To replace it, " + serverspec.ReplaceFolderAdvice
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
