// SPDX-License-Identifier: Apache-2.0

package files

import (
	"fmt"
	"slices"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
)

// KeptDir has a folder for each PutBack. These are one level deeper than the replaced worlds, so that the
// undo of an import cannot take a few regions for a whole world.
const KeptDir = datadir.ReplacedDir + "/files"

// Part names what a PutBack replaces, unless its Request has Paths or is an undo.
type Part struct {
	// Player is a name or a UUID.
	Player    string           `json:"player,omitempty"`
	Regions   []datadir.Region `json:"regions,omitempty"`
	Dimension string           `json:"dimension,omitempty"`
}

// Selection says what a PutBack replaces on its claim.
type Selection struct {
	// Paths are files and folders. None is inside another.
	Paths []string `json:"paths"`
	// Required are the Paths without which a snapshot is of no use.
	Required []string `json:"required,omitempty"`
	// Player is zero unless the Paths are that player's files.
	Player datadir.Player `json:"player,omitzero"`
	// Version is the Minecraft version that has saved the main world. It is empty unless one of the Paths is in a world.
	Version string `json:"version,omitempty"`
	// Kept is the folder that receives what is replaced.
	Kept string `json:"kept,omitempty"`
}

// IsPlayer reports whether the Paths are a player's files, which may change while the game runs.
func (s Selection) IsPlayer() bool { return s.Player != datadir.Player{} }

// Covers reports whether a path belongs to one of the Paths.
func (s Selection) Covers(name string) bool {
	return slices.ContainsFunc(s.Paths, func(whole string) bool { return datadir.IsPartOf(name, whole) })
}

// CheckComplete refuses a snapshot that lacks a Required path.
func (s Selection) CheckComplete(has func(name string) bool) error {
	for _, name := range s.Required {
		if !has(name) {
			return fmt.Errorf("the snapshot has no %s, so nothing was changed; choose another snapshot", name)
		}
	}
	return nil
}

// CheckVersion refuses files that the world's game would not find, or could not load.
func (s Selection) CheckVersion(saved string) error {
	const newLayout = "26.1"
	switch {
	case protocol.IsNewer(saved, s.Version):
		return fmt.Errorf("the files are from Minecraft %s, which the world's version %s cannot load; choose an older snapshot", saved, s.Version)
	case protocol.IsNewer(s.Version, saved) && protocol.IsNewer(newLayout, saved) && !protocol.IsNewer(newLayout, s.Version):
		return fmt.Errorf("the files are from Minecraft %s, and version %s keeps them in other folders; choose a snapshot from after the upgrade",
			saved, s.Version)
	}
	return nil
}
