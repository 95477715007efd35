// SPDX-License-Identifier: Apache-2.0

package fileserver

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"slices"

	"github.com/spawnery/spawnery-operator/internal/files"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
	"github.com/spawnery/spawnery-operator/internal/world/worldcopy"
)

// remove checks all paths before it removes the first. It only moves a folder with terrain, and does that last,
// because the move needs room for a folder.
func (s *server) remove(context.Context) error {
	var found []string
	for _, name := range s.Paths {
		switch err := s.checkRemoval(name); {
		case err == nil:
			found = append(found, name)
		case !s.IgnoreMissing || !errors.Is(err, fs.ErrNotExist):
			return err
		}
	}
	s.predictCopy(func(jars map[string]string) {
		maps.DeleteFunc(jars, func(jar, _ string) bool { return withinAny(jar, found) })
	})
	if s.DryRun {
		return s.stream.Send(files.Reply{})
	}
	var reply files.Reply
	kept := s.withTerrain(found)
	for _, name := range found {
		if withinAny(name, kept) {
			continue
		}
		if err := s.takeAway(name, s.dir.Root.RemoveAll); err != nil {
			return err
		}
		reply.Paths = append(reply.Paths, files.Escape(name))
	}
	if err := s.keep(kept, &reply); err != nil {
		return err
	}
	return s.stream.Send(reply)
}

func (s *server) checkRemoval(name string) error {
	switch info, err := s.dir.Root.Lstat(name); {
	case err != nil:
		return err
	case name == ".":
		return errors.New("the whole directory cannot be removed; specify the files and folders inside it")
	case info.IsDir() && !s.Folder:
		return fmt.Errorf("%s is a folder; add -r to remove it with all its files", name)
	}
	return cmp.Or(s.dir.MayChange(name), s.checkMods(name))
}

// withTerrain returns the folders among names that hold a world, a dimension or its regions. None is inside another.
func (s *server) withTerrain(names []string) []string {
	candidates := slices.DeleteFunc(slices.Compact(slices.Sorted(slices.Values(names))), func(name string) bool {
		info, err := s.dir.Root.Lstat(name)
		return err != nil || !info.IsDir() || worldcopy.IsReserved(s.dir.Resolve(name))
	})
	if len(candidates) == 0 || s.DeleteTerrain {
		return nil
	}
	terrain := s.terrainFolders()
	var kept []string
	for _, name := range candidates {
		resolved := s.dir.Resolve(name)
		if !withinAny(name, kept) && slices.ContainsFunc(terrain, func(folder string) bool { return datadir.Within(folder, resolved) }) {
			kept = append(kept, name)
		}
	}
	return kept
}

func (s *server) terrainFolders() []string {
	var terrain []string
	for _, folder := range append(s.findWorlds(), s.mainWorld()) {
		world := s.dir.Inspect(folder)
		if world.HasParts() {
			terrain = append(terrain, s.dir.Resolve(folder))
		}
		for _, dimension := range world.Dimensions {
			terrain = append(terrain, s.dir.Resolve(dimension.RegionFolder()))
		}
	}
	return terrain
}

// keep moves folders to where an import keeps the world that it replaces.
func (s *server) keep(names []string, reply *files.Reply) error {
	if len(names) > 0 {
		reply.Aside = s.nameForReplaced()
	}
	for _, name := range names {
		to := path.Join(reply.Aside, name)
		if err := cmp.Or(s.dir.MakeFolder(path.Dir(to)), s.dir.Root.Rename(name, to)); err != nil {
			return fmt.Errorf("%s holds terrain, and could not be moved to %s: %w", name, datadir.ReplacedDir, err)
		}
		reply.Kept = append(reply.Kept, files.Escape(name))
	}
	return nil
}
