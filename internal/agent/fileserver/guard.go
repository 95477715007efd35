// SPDX-License-Identifier: Apache-2.0

package fileserver

import (
	"errors"
	"fmt"
	"slices"

	"github.com/spawnery/spawnery-operator/internal/minecraft/datadir"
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
	var inUse []string
	if s.InUse != "" {
		for _, world := range slices.Concat(datadir.WorldFolders(s.mainWorld()), s.findWorlds()) {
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
			return fmt.Errorf("%s is on a separate volume of the group; if that volume is a claim, specify it as pvc/NAME", volume)
		}
	}
	return nil
}
