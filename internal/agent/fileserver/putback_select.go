// SPDX-License-Identifier: Apache-2.0

package fileserver

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/files"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
	"github.com/spawnery/spawnery-operator/internal/world/worldcopy"
)

// keptRecord holds the record of a folder in files.KeptDir.
const keptRecord = serverspec.InternalFileMarker + "kept"

// record describes a folder in files.KeptDir. Required are the paths that the folder has. The other Paths did not exist.
type record = files.Selection

// selectPart finds the paths that the request stands for, and checks that they can be replaced.
func (s *server) selectPart() (files.Selection, error) {
	world := s.dir.Inspect(s.mainWorld())
	selection, err := s.findPart(world)
	if err != nil {
		return selection, err
	}
	if len(selection.Paths) == 0 {
		return selection, errors.New("the request names nothing to restore")
	}
	worlds := slices.Concat(s.findWorlds(), datadir.WorldFolders(s.dir.Resolve(world.Folder)))
	saved := selection.Version
	selection.Version, selection.Kept = "", s.unusedName(files.KeptDir)
	for _, name := range selection.Paths {
		if withinAny(name, worlds) {
			selection.Version = world.Version()
		}
		if err := s.checkPart(name, world.Folder); err != nil {
			return selection, err
		}
	}
	return selection, selection.CheckVersion(saved)
}

// findPart resolves links, because a snapshot has the files at their real paths.
func (s *server) findPart(world datadir.World) (files.Selection, error) {
	var found files.Selection
	switch {
	case s.Replaced != "":
		return s.readRecord(world)
	case s.Part.Player != "":
		player, err := world.FindPlayer(s.Part.Player)
		own := s.filesOf(player, world)
		return files.Selection{Paths: own, Required: own[:1], Player: player}, err
	case len(s.Part.Regions) > 0:
		dimension, err := world.FindDimension(s.Part.Dimension)
		for _, region := range s.Part.Regions {
			own := s.resolveAll(region.Files(dimension))
			found.Paths, found.Required = append(found.Paths, own...), append(found.Required, own[0])
		}
		return found, err
	}
	names := s.resolveAll(s.Paths)
	for i, name := range names {
		if main := datadir.MainFile(name); s.dir.Exists(main) && !s.dir.IsFolder(name) {
			names[i] = main
		}
	}
	for _, name := range slices.Sorted(slices.Values(names)) {
		if !found.Covers(name) {
			found.Paths = append(found.Paths, name)
		}
	}
	found.Required = found.Paths
	return found, nil
}

func (s *server) resolveAll(names []string) []string {
	var resolved []string
	for _, name := range names {
		resolved = append(resolved, s.dir.Resolve(name))
	}
	return resolved
}

// filesOf does not follow a link in place of a file, because its target is not the player's own.
func (s *server) filesOf(player datadir.Player, world datadir.World) []string {
	own := world.PlayerFiles(player.ID)
	for i, name := range own {
		own[i] = path.Join(s.dir.Resolve(path.Dir(name)), path.Base(name))
	}
	return own
}

// readRecord returns what an undo replaces. The game can write the record, so it is checked like a request.
func (s *server) readRecord(world datadir.World) (record, error) {
	var kept record
	content, err := recordLimit.ReadRegular(s.dir.FS(), path.Join(s.Replaced, keptRecord))
	if err == nil {
		err = json.Unmarshal(content, &kept)
	}
	if err != nil || path.Dir(s.Replaced) != files.KeptDir {
		return kept, fmt.Errorf("%s does not hold the files that a restore replaced, or they have already been brought back; "+
			"set --undo to a folder that the files ls command shows in %s or %s", s.Replaced, datadir.ReplacedDir, files.KeptDir)
	}
	own := s.filesOf(kept.Player, world)
	for _, name := range kept.Paths {
		if slices.Contains(kept.Required, name) && !s.dir.Exists(path.Join(s.Replaced, name)) {
			return kept, fmt.Errorf("%s has been removed from %s, so nothing was changed; restore a snapshot instead", name, s.Replaced)
		}
		if kept.IsPlayer() && !slices.Contains(own, datadir.MainFile(name)) {
			return kept, fmt.Errorf("the game no longer keeps this player's files in %s, so nothing was changed", path.Dir(name))
		}
	}
	return kept, nil
}

func (s *server) checkPart(name, main string) error {
	switch {
	case !fs.ValidPath(name):
		return fmt.Errorf("%s is outside the data directory, so no snapshot has it", name)
	case datadir.Within(main, name), datadir.Within(s.dir.Resolve(main), name):
		return fmt.Errorf("%s/ contains the whole main world; to restore that, omit --path", name)
	case worldcopy.IsReserved(name), datadir.Within(name, datadir.LostAndFound), strings.HasPrefix(name, serverspec.InternalFileMarker):
		return fmt.Errorf("%s is not part of the game's files, and cannot be replaced; to copy it to this machine, use --file", name)
	}
	err := cmp.Or(s.checkVolume(name), s.checkWritable(path.Dir(name)), s.checkWritable(files.KeptDir))
	if err == nil && s.dir.IsFolder(name) {
		// Moving a folder changes its entry for the parent.
		return s.checkWritable(name)
	}
	return err
}
