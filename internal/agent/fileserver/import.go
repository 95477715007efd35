// SPDX-License-Identifier: Apache-2.0

package fileserver

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/spawnery/spawnery-operator/internal/base/folders"
	"github.com/spawnery/spawnery-operator/internal/base/volume"
	"github.com/spawnery/spawnery-operator/internal/files"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
	"github.com/spawnery/spawnery-operator/internal/world/worldcopy"
)

// importWorld receives a world beside the old one, and swaps them when it is complete.
func (s *server) importWorld(ctx context.Context) error {
	unlock, err := volume.Lock(s.dir.Root, unix.LOCK_EX)
	if err != nil {
		return err
	}
	defer unlock()
	world, err := s.destination()
	if err != nil {
		return err
	}
	if copied, found := worldcopy.Read(s.dir.FS(), s.Replaced); found && s.Replaced != "" {
		return s.goBack(ctx, copied)
	}
	if strings.HasPrefix(s.Replaced, serverspec.StagePrefix) {
		return fmt.Errorf("%s does not hold a complete snapshot, so nothing was changed; repeat the restore", s.Replaced)
	}
	if s.Replaced != "" {
		return s.undoImport(ctx, world)
	}
	needed := int64(spareBytes)
	for _, source := range s.Sources {
		needed += source.Size + source.Files*blockSize
		if !s.Force {
			err = cmp.Or(err, s.checkName(source, world), s.checkShape(source, world))
		}
	}
	if err := cmp.Or(err, s.checkSpace("the world needs %s in addition to the space that the old world uses", needed)); err != nil {
		return err
	}
	if s.DryRun {
		return s.endImportDryRun(needed)
	}
	r := s.newReplacement(path.Join(receivedDir, files.ImportedWorld), world)
	r.keep = s.pluginWorlds(s.dir.Inspect(world))
	return r.run(ctx, s.receiveWorld)
}

// endImportDryRun keeps a running world from being stopped for one whose start would be held.
func (s *server) endImportDryRun(size int64) error {
	if s.Converts && !s.Force {
		needed := size + s.disk().Space().ForCopy(volume.Amount{Bytes: size}, s.ClaimBytes).Bytes
		if err := s.checkSpace("the world and the copy that precedes its conversion to the server's version need %s", needed); err != nil {
			return fmt.Errorf("%w. To import it anyway, and then confirm its start without a copy, add --force", err)
		}
	}
	return s.stream.Send(files.Reply{})
}

// destination returns the world that an import or an undo replaces.
func (s *server) destination() (string, error) {
	world := s.nextWorld()
	if len(s.Paths) == 0 || s.path() == world {
		if !filepath.IsLocal(world) || world == "." {
			return "", fmt.Errorf("level-name is %q; set it to a folder inside the data directory", world)
		}
		return world, s.checkReplacement(world)
	}
	isUsed := folders.HasEntries(s.dir.FS(), s.path())
	if worldcopy.IsReserved(s.path()) || datadir.Within(world, s.path()) || isUsed && !s.dir.IsWorld(s.path()) && !s.Force {
		return "", fmt.Errorf("%s is not the folder of a world; set --into to an existing world or to a new folder", s.path())
	}
	return s.path(), s.checkReplacement(s.path())
}

// checkName keeps the copy of another world of this server from replacing the main one by default.
func (s *server) checkName(source files.Entry, main string) error {
	if len(s.Paths) > 0 || source.Name == path.Base(main) {
		return nil
	}
	others := s.findWorlds()
	for _, folder := range s.pluginWorlds(s.dir.Inspect(main)) {
		others = append(others, path.Join(main, folder))
	}
	if at := slices.IndexFunc(others, func(other string) bool { return other != main && strings.EqualFold(path.Base(other), source.Name) }); at >= 0 {
		return fmt.Errorf("the server has another world named %s; add --into %q to replace that world, or --into %q to replace the main world",
			source.Name, others[at], main)
	}
	return nil
}

// checkShape refuses a world whose terrain the game would not find at its destination.
func (s *server) checkShape(source files.Entry, world string) error {
	old := s.dir.Inspect(world)
	switch {
	case s.isMain(world) && source.IsDimension:
		return files.ErrLoneDimension
	case s.isMain(world), len(source.Terrain) == 0:
		return nil
	case isInsideWorld(s.dir, world) && !slices.Equal(source.Terrain, []string{"."}):
		return fmt.Errorf("%s is the folder of one dimension, but the imported folder has a different layout; import "+
			"a folder that has terrain only in its region/ subfolder, or add --force", world)
	case isInsideWorld(s.dir, world), !old.HasRegions:
		return nil
	case (source.IsDimension || old.IsLoneDimension()) && !slices.Equal(source.Terrain, old.Terrain()):
		return fmt.Errorf("%s has its terrain in the folders %q, but the new world has it in %q; set --into to another folder, or add --force",
			world, old.Terrain(), source.Terrain)
	}
	return nil
}

// openReceived creates the folder in which new files wait for a swap. The caller must close it.
func (s *server) openReceived() (*files.Dir, error) {
	if err := s.dir.Root.Mkdir(receivedDir, 0o777); err != nil {
		return nil, err
	}
	received, err := files.Open(filepath.Join(s.dir.Root.Name(), receivedDir))
	if err != nil {
		return nil, err
	}
	received.MinMode = s.dir.MinMode
	return received, nil
}

func (s *server) receiveWorld() error {
	received, err := s.openReceived()
	if err != nil {
		return err
	}
	defer received.Close()
	if err := s.stream.Send(files.Reply{}); err != nil {
		return err
	}
	if err := received.Unpack(s.stream.Reader); err != nil {
		return err
	}
	if !received.IsFolder(files.ImportedWorld) {
		return errors.New("the kubectl-spawnery plugin did not send a world")
	}
	return s.adaptLayout(received)
}

// adaptLayout converts a world of Bukkit or Paper for other games. Those two convert it back by themselves
// (PaperMC/docs 9bca0c06, migration.md), so a game that has not started yet gets this layout too.
func (s *server) adaptLayout(received *files.Dir) error {
	moves := received.Inspect(files.ImportedWorld).ToVanilla()
	if len(moves) == 0 || s.isBukkit() {
		return nil
	}
	for _, move := range moves {
		err := received.Root.RemoveAll(cmp.Or(move.To, move.From))
		if err == nil && move.To != "" {
			err = step{merge, move.From, move.To}.run(received)
		}
		if err != nil {
			return err
		}
	}
	s.note("The world is converted from the Paper or Spigot layout to the vanilla layout, which Paper and Spigot can also open.")
	return nil
}
