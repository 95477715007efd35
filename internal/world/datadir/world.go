// SPDX-License-Identifier: Apache-2.0

package datadir

import (
	"io/fs"
	"os"
	"path"
	"strings"
)

const (
	// LevelFile holds the settings of a world. Inspect decides what a world is.
	LevelFile = "level.dat"
	// SessionLock belongs to the game that has a world open, and is no part of the world.
	SessionLock = "session.lock"
	// ImportDir holds an unfinished import or copy of a world. Once ImportPlan exists, that is no longer
	// undone, and the world's folders may be half swapped.
	ImportDir  = ".spawnery-import"
	ImportPlan = ImportDir + "/plan.json"
	// ReplacedDir has a folder for each world that was replaced, and serverspec.CopyDir.
	ReplacedDir = "replaced-worlds"
	// LostAndFound belongs to the file system.
	LostAndFound = "lost+found"
	// ModsDir holds the jars of a mod loader, below the GameDir.
	ModsDir = "mods"
)

// BukkitDimensions lists the dimensions that Bukkit keeps beside the main world. Each is in Folder, below the
// main world's name with the Suffix (PaperMC/docs 9bca0c06, migration.md).
var BukkitDimensions = []struct{ Suffix, Folder, ID string }{{"_nether", "DIM-1", nether}, {"_the_end", "DIM1", end}}

// WorldFolders returns the folders that any world may have, beginning with its main one. See also FoldersOf.
func WorldFolders(world string) []string {
	folders := []string{world}
	for _, dimension := range BukkitDimensions {
		folders = append(folders, world+dimension.Suffix)
	}
	return folders
}

// Within reports whether a path is a folder, or lies below it.
func Within(name, folder string) bool {
	return folder == "." || name == folder || strings.HasPrefix(name, folder+"/")
}

// Below returns a path relative to a folder that it is Within.
func Below(name, folder string) string {
	if name == folder {
		return "."
	}
	return strings.TrimPrefix(name, folder+"/")
}

// IsRegion reports whether a path names a region file.
func IsRegion(name string) bool {
	return path.Ext(name) == ".mca" && path.Base(path.Dir(name)) == regionDir
}

// HoldsTerrain reports whether a file is a region file with blocks. Paper neither saves nor unloads
// chunks while autosave is off, unless a plugin saves the world (PaperMC/Paper 6c8d413, patch 0001 and
// CraftWorld.save). Empty region files and those in poi and entities do not count, because a game
// without Paper's chunk system may write them at any time.
func HoldsTerrain(name string, size int64) bool {
	return IsRegion(name) && size > 0
}

// Changed reports whether a file was written or replaced between two looks at it.
func Changed(before, after fs.FileInfo) bool {
	return !os.SameFile(before, after) || before.Size() != after.Size() || !before.ModTime().Equal(after.ModTime())
}
