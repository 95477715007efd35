// SPDX-License-Identifier: Apache-2.0

package fileserver

import (
	"errors"
	"fmt"
	"path"
	"slices"

	"github.com/spawnery/spawnery-operator/internal/base/volume"
	"github.com/spawnery/spawnery-operator/internal/files"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
)

// newGuard returns the rule for every change, whether it comes from a command or through SFTP.
func (s *server) newGuard() func(name string) error {
	if s.DryRun {
		// The question is whether the change would work once the game has stopped.
		return s.checkVolume
	}
	if s.ReadOnly != "" {
		return func(string) error { return errors.New(s.ReadOnly) }
	}
	if s.InUse == "" {
		return s.checkVolume
	}
	var inUse []string
	for _, world := range slices.Concat(datadir.WorldFolders(s.mainWorld()), slices.DeleteFunc(s.findWorlds(), s.mayBeUpload)) {
		inUse = append(inUse, world, s.dir.Resolve(world))
	}
	return func(name string) error {
		for _, world := range slices.Concat(inUse, s.lockedAround(name)) {
			if datadir.Within(name, world) || datadir.Within(world, name) {
				return fmt.Errorf("%s was not changed, because the world in %s/ is in use. %s", name, world, s.InUse)
			}
		}
		return s.checkVolume(name)
	}
}

// mayBeUpload reports whether another SFTP connection may still be sending a world.
func (s *server) mayBeUpload(world string) bool {
	return len(s.KnownWorlds) > 0 && !slices.Contains(s.KnownWorlds, files.Escape(world)) && !s.isLocked(world)
}

// lockedAround returns the world that the game has opened at or above a path. An SFTP connection can last for
// hours, so it is checked at each change.
func (s *server) lockedAround(name string) []string {
	for ; s.Operation == files.SFTP && name != path.Dir(name); name = path.Dir(name) {
		if s.isLocked(name) {
			return []string{name}
		}
	}
	return nil
}

// isLocked reports whether a game has a world open (vanilla, DirectoryLock). A files pod runs on the game's node.
func (s *server) isLocked(world string) bool {
	file, _, err := s.dir.OpenFile(path.Join(world, datadir.SessionLock))
	if err != nil {
		return false
	}
	defer func() { _ = file.Close() }()
	locked, err := volume.IsLocked(file)
	return locked || err != nil
}

// checkVolume refuses a path at which the game sees other files than this pod.
func (s *server) checkVolume(name string) error {
	for _, other := range s.OtherVolumes {
		if datadir.Within(name, other) {
			return fmt.Errorf("%s is on a separate volume of the group; if that volume is a claim, specify it as pvc/NAME", other)
		}
	}
	return nil
}
