// SPDX-License-Identifier: Apache-2.0

package fileserver

import (
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"

	"github.com/spawnery/spawnery-operator/internal/minecraft/datadir"
)

// worldDepth is how far below the data directory worlds are looked for. It reaches plugins/NAME/WORLD,
// and spares the millions of tiles of a web map.
const worldDepth = 3

// newGuard returns the rule for every change, whether it comes from a command or through SFTP.
func (s *server) newGuard() func(name string) error {
	if s.DryRun {
		// The question is whether the change would work once the game has stopped.
		return s.checkVolume
	}
	if s.ReadOnly != "" {
		return func(string) error { return errors.New(s.ReadOnly) }
	}
	var inUse []string
	if s.InUse != "" {
		for _, world := range slices.Concat(datadir.WorldFolders(s.mainWorld()), s.findWorlds(".", worldDepth)) {
			inUse = append(inUse, world, s.dir.Resolve(world))
		}
	}
	return func(name string) error {
		for _, world := range inUse {
			if datadir.Within(name, world) || datadir.Within(world, name) {
				return fmt.Errorf("%s was not changed, because the world in %s/ is in use. %s", name, world, s.InUse)
			}
		}
		return s.checkVolume(name)
	}
}

// checkVolume refuses a path at which the game sees other files than this pod.
func (s *server) checkVolume(name string) error {
	for _, volume := range s.OtherVolumes {
		if datadir.Within(name, volume) {
			return fmt.Errorf("%s is another volume of the group; if that is a claim, name it as pvc/NAME", volume)
		}
	}
	return nil
}

// mainWorld returns the folder of the world that the game opens.
func (s *server) mainWorld() string {
	if s.Level != "" && !s.hasStarted() {
		return path.Clean(s.Level)
	}
	return path.Clean(datadir.MainWorld(s.dir.Root.FS()))
}

func (s *server) hasStarted() bool { return s.dir.Exists("server.properties") }

// findWorlds returns the worlds in and below a folder, except those that an import has put aside.
func (s *server) findWorlds(folder string, depth int) []string {
	switch {
	case s.dir.IsWorld(folder):
		return []string{folder}
	case depth == 0, folder == replacedDir, folder == datadir.ImportDir:
		return nil
	}
	// The game runs as the same user, so it has no world in a folder that cannot be read.
	entries, _ := fs.ReadDir(s.dir.Root.FS(), folder)
	var worlds []string
	for _, entry := range entries {
		if !entry.Type().IsRegular() {
			worlds = append(worlds, s.findWorlds(path.Join(folder, entry.Name()), depth-1)...)
		}
	}
	return worlds
}
