// SPDX-License-Identifier: Apache-2.0

package fileserver

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"path/filepath"
	"strconv"

	"github.com/dustin/go-humanize"
	"golang.org/x/sys/unix"

	"github.com/spawnery/spawnery-operator/internal/files"
	"github.com/spawnery/spawnery-operator/internal/minecraft/datadir"
	"github.com/spawnery/spawnery-operator/internal/volume"
)

const (
	// replacedDir has a folder for each world that an import has replaced.
	replacedDir = "replaced-worlds"
	// blockSize is what a file may take beyond its content.
	blockSize = 4 << 10
	// spareBytes stay free after an import, so that the game can start.
	spareBytes = 1 << 20
)

// importWorld receives a world beside the old one, and swaps them when it is complete.
func (s *server) importWorld(ctx context.Context) error {
	unlock, err := lock(s.dir, unix.LOCK_EX)
	if err != nil {
		return err
	}
	defer unlock()
	plan, err := s.planImport()
	if err != nil {
		return err
	}
	if s.DryRun {
		return s.stream.Send(files.Reply{})
	}
	if err := s.dir.Root.Mkdir(datadir.ImportDir, 0o777); err != nil {
		return fmt.Errorf("another import is not finished: %w", err)
	}
	if err = s.receiveWorld(); err == nil {
		err = plan.commit(ctx, s.dir)
	}
	if err := errors.Join(err, settle(ctx, s.dir)); err != nil {
		return err
	}
	return s.stream.Send(files.Reply{Paths: []string{plan.World, plan.Replaced}})
}

// planImport finds everything that could keep the swap from finishing.
func (s *server) planImport() (swap, error) {
	plan := swap{World: s.mainWorld()}
	if !fs.ValidPath(plan.World) || plan.World == "." {
		return swap{}, fmt.Errorf("level-name is %q; set it to a folder inside the data directory", plan.World)
	}
	for _, folder := range datadir.WorldFolders(plan.World) {
		if err := s.checkMove(folder); err != nil {
			return swap{}, err
		}
		if s.dir.Exists(folder) {
			plan.Replaced = s.nameForReplaced()
		}
	}
	needed := int64(spareBytes)
	for _, source := range s.Sources {
		needed += source.Size + source.Files*blockSize
	}
	if free, known := volume.FreeBytes(s.dir.Root.Name()); known && free < needed {
		return swap{}, fmt.Errorf("the world needs %s beside the old one, and the claim has %s free. Nothing was changed; "+
			"make room with files rm, or raise storage.size", humanize.IBytes(uint64(needed)), humanize.IBytes(uint64(free)))
	}
	return plan, nil
}

// checkMove finds out whether a folder can be moved, which changes the folder itself and its parent.
func (s *server) checkMove(folder string) error {
	if target, err := s.dir.Root.Readlink(folder); err == nil {
		return fmt.Errorf("%s is a link to %s; set level-name to the world's own folder, or remove the link", folder, target)
	}
	for _, name := range []string{folder, path.Dir(folder)} {
		if err := unix.Access(filepath.Join(s.dir.Root.Name(), name), unix.W_OK); errors.Is(err, fs.ErrPermission) {
			return &fs.PathError{Op: "moving", Path: name, Err: err}
		}
	}
	return s.dir.MayChange(folder)
}

func (s *server) nameForReplaced() string {
	first := path.Join(replacedDir, s.clock.Now().UTC().Format("2006-01-02-150405"))
	name := first
	for n := 2; s.dir.Exists(name); n++ {
		name = first + "-" + strconv.Itoa(n)
	}
	return name
}

func (s *server) receiveWorld() error {
	if err := s.dir.Root.Mkdir(receivedDir, 0o777); err != nil {
		return err
	}
	received, err := files.Open(filepath.Join(s.dir.Root.Name(), receivedDir))
	if err != nil {
		return err
	}
	defer received.Close()
	received.MinMode = s.dir.MinMode
	if err := s.stream.Send(files.Reply{}); err != nil {
		return err
	}
	if err := received.Unpack(s.stream.Reader); err != nil {
		return err
	}
	if !received.IsFolder(files.ImportedWorld) {
		return errors.New("the plugin has sent no world")
	}
	return s.joinDimensions(received)
}

// joinDimensions moves the Nether and the End of a Bukkit world to where other games look for them.
// Bukkit moves them out again by itself (PaperMC/docs 9bca0c06, migration.md), so a game that has not
// started yet gets this layout too.
func (s *server) joinDimensions(received *files.Dir) error {
	if s.dir.Exists(path.Join(datadir.GameDir(s.dir.Root.FS()), "bukkit.yml")) {
		return nil
	}
	for _, dimension := range datadir.BukkitDimensions {
		from, to := path.Join(files.ImportedWorld+dimension.Suffix, dimension.Folder), path.Join(files.ImportedWorld, dimension.Folder)
		if !received.Exists(from) {
			continue
		}
		// Bukkit has ignored what an earlier game left in the main folder.
		if err := cmp.Or(received.Root.RemoveAll(to), received.Root.Rename(from, to), received.Root.RemoveAll(path.Dir(from))); err != nil {
			return err
		}
		s.note(fmt.Sprintf("This server has no bukkit.yml, so %s goes into the main world's folder.", from))
	}
	return nil
}
