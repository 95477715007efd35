// SPDX-License-Identifier: Apache-2.0

package fileserver

import (
	"context"
	"path"
	"slices"

	"github.com/spawnery/spawnery-operator/internal/files"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
	"github.com/spawnery/spawnery-operator/internal/world/worldcopy"
)

// lastWorld returns the folder of the main world according to the game's own files.
func (s *server) lastWorld() string {
	if !s.dir.Exists("server.properties") {
		return s.nextWorld()
	}
	return path.Clean(datadir.MainWorld(s.dir.FS()))
}

func (s *server) nextWorld() string {
	return datadir.NextWorld(s.dir.FS(), datadir.Level{Name: s.Level, Unset: s.LevelUnset})
}

// mainWorld returns the world that is played, or that waits for the next start.
func (s *server) mainWorld() string {
	if next := s.nextWorld(); s.InUse == "" && s.dir.IsWorld(next) {
		return next
	}
	return s.lastWorld()
}

func (s *server) isMain(world string) bool {
	return slices.Contains([]string{s.dir.Resolve(s.lastWorld()), s.dir.Resolve(s.nextWorld())}, s.dir.Resolve(world))
}

// findWorlds returns the folders of the worlds that a game could open.
func (s *server) findWorlds() []string {
	var folders []string
	for _, world := range datadir.Find(s.dir.FS(), ".", worldcopy.WorldDepth) {
		// Stray regions at the top do not make the whole directory a world.
		if !worldcopy.IsReserved(world.Folder) && (world.Folder != "." || world.HasLevel) {
			folders = append(folders, world.Folder)
		}
	}
	return folders
}

func (s *server) listWorlds(context.Context) error {
	var reply files.Reply
	for _, world := range append(s.findWorlds(), s.mainWorld()) {
		reply.Paths = append(reply.Paths, files.Escape(world))
	}
	return s.stream.Send(reply)
}

// isInsideWorld reports whether a path lies below the folder of a world, as a dimension does.
func isInsideWorld(dir *files.Dir, name string) bool {
	parent := path.Dir(name)
	return parent != "." && parent != name && (dir.IsWorld(parent) || isInsideWorld(dir, parent))
}

// foldersOf returns the folders that are replaced and exported together. A dimension stands alone.
func foldersOf(dir *files.Dir, world string) []string {
	if isInsideWorld(dir, world) {
		return []string{world}
	}
	return datadir.FoldersOf(dir.FS(), world)
}

// isBukkit asks the spec first, because an earlier game leaves its files behind. Paper 26.4 has no bukkit.yml.
func (s *server) isBukkit() bool {
	data := s.dir.FS()
	return !s.LacksBukkit && (s.dir.Exists(path.Join(datadir.GameDir(data), "bukkit.yml")) || datadir.PaperSettings(data).Merged)
}

// nestsPluginWorlds reports whether plugins keep their worlds among a world's dimensions, as on Paper 26.
func (s *server) nestsPluginWorlds(world datadir.World) bool {
	return world.Layout == datadir.Paper26 || s.isBukkit() && world.NestsOverworld()
}

// pluginWorlds returns such worlds, relative to the one that holds them. In an imported map that Paper has
// not converted yet, their own settings tell them from the dimensions of a data pack.
func (s *server) pluginWorlds(world datadir.World) []string {
	return slices.DeleteFunc(world.CustomDimensions(), func(folder string) bool {
		folder = path.Join(world.Folder, folder)
		return !s.dir.Exists(folder) || !s.nestsPluginWorlds(world) && !s.dir.Inspect(folder).IsLoneDimension()
	})
}
