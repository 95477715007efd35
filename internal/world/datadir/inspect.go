// SPDX-License-Identifier: Apache-2.0

package datadir

import (
	"compress/gzip"
	"io"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/base/folders"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

const maxLevelBytes = 16 << 20

// World describes a folder that may hold a world.
type World struct {
	Folder string
	// HasLevel reports whether the folder has a level.dat. A server such as Minestom saves only regions.
	HasLevel bool
	// HasRegions reports whether a dimension inside Folder has a region file.
	HasRegions bool
	// Dimensions also has those that Bukkit keeps beside Folder.
	Dimensions []Dimension
	Layout     Layout

	data fs.FS
}

// Inspect decides whether a folder holds a world, and describes it. It follows links, and treats what
// it cannot read as missing. data should implement fs.StatFS, so that a named pipe is never opened.
func Inspect(data fs.FS, folder string) World {
	w := World{Folder: folder, HasLevel: isFile(data, path.Join(folder, LevelFile)), data: data}
	for _, inside := range dimensionFolders(data, folder) {
		hasTerrain := hasRegions(data, folder, inside)
		w.HasRegions = w.HasRegions || hasTerrain
		w.Dimensions = append(w.Dimensions, Dimension{dimensionID(inside), path.Join(folder, inside), hasTerrain, inside})
	}
	for _, bukkit := range BukkitDimensions {
		beside := folder + bukkit.Suffix
		for _, inside := range dimensionFolders(data, beside) {
			if dimensionID(inside) == bukkit.ID {
				w.Layout = Bukkit
				w.Dimensions = append(w.Dimensions, Dimension{bukkit.ID, path.Join(beside, inside), hasRegions(data, beside, inside), inside})
			}
		}
	}
	if isFile(data, path.Join(folder, overworldDir, settingsFile)) {
		w.Layout = Paper26
	}
	return w
}

// Find returns the worlds in a folder and up to depth levels below it. A negative depth has no limit,
// and is only for a Listing, which has no links. Bukkit's Nether and End are listed after their main folder.
func Find(data fs.FS, folder string, depth int) []World {
	var found []World
	world := Inspect(data, folder)
	if world.Exists() {
		found = append(found, world)
	}
	if world.HasLevel || depth == 0 {
		return found
	}
	// Only the folders with worlds are kept, because a plugin may have a folder for each player.
	worldsIn := map[string][]World{}
	holdsWorlds := func(name string) bool {
		// Stray regions in a server's folder must not hide its worlds.
		below := path.Join(folder, name)
		if world.Exists() && slices.ContainsFunc(world.Dimensions, func(d Dimension) bool { return Within(d.Folder, below) }) {
			return false
		}
		worlds := Find(data, below, depth-1)
		if len(worlds) > 0 {
			worldsIn[name] = worlds
		}
		return len(worlds) > 0
	}
	for _, name := range subfolders(data, folder, holdsWorlds) {
		found = append(found, worldsIn[name]...)
	}
	return found
}

// Exists reports whether the folder holds a world.
func (w World) Exists() bool { return w.HasLevel || w.HasRegions }

// Regions reads the region files of all dimensions inside Folder, relative to it. Their order is stable.
func (w World) Regions() []string {
	var regions []string
	for _, inside := range dimensionFolders(w.data, w.Folder) {
		for _, name := range folders.Select(w.data, path.Join(w.Folder, inside, regionDir), isRegionFile) {
			regions = append(regions, path.Join(inside, regionDir, name))
		}
	}
	return regions
}

// Version reads the Minecraft version that last saved the world. It returns "" if that is unknown.
// Like the game, it takes the previous file if a power cut has damaged level.dat.
func (w World) Version() string {
	if version := w.versionIn(LevelFile); version != "" {
		return version
	}
	return w.versionIn(LevelFile + "_old")
}

func (w World) versionIn(name string) string {
	if !isFile(w.data, path.Join(w.Folder, name)) {
		return ""
	}
	level, err := w.data.Open(path.Join(w.Folder, name))
	if err != nil {
		return ""
	}
	defer func() { _ = level.Close() }()
	return ReadVersion(level)
}

// ReadVersion returns the version in the content of a level.dat, or "".
func ReadVersion(level io.Reader) string {
	unpacked, err := gzip.NewReader(level)
	if err != nil {
		return ""
	}
	// The version may be in the part that could be read.
	content, _ := io.ReadAll(io.LimitReader(unpacked, maxLevelBytes))
	return protocol.LevelVersion(content)
}

// dimensionFolders returns paths relative to folder. Since 26.1, the game's own dimensions are in
// dimensions/NAMESPACE/NAME too (PaperMC/Paper, pull request 13736).
func dimensionFolders(data fs.FS, folder string) []string {
	// Listing every folder would be slow, because plugins keep a file for each player.
	if !slices.ContainsFunc([]string{LevelFile, regionDir, "DIM-1", "DIM1", dimensionsDir}, func(name string) bool {
		_, err := fs.Stat(data, path.Join(folder, name))
		return err == nil
	}) {
		return nil
	}
	var found []string
	isKnown := func(name string) bool {
		return name == regionDir || name == dimensionsDir || strings.HasPrefix(name, "DIM")
	}
	for _, name := range subfolders(data, folder, isKnown) {
		switch name {
		case regionDir:
			found = slices.Insert(found, 0, ".")
		case dimensionsDir:
			for _, namespace := range subfolders(data, path.Join(folder, name), anyName) {
				for _, dimension := range subfolders(data, path.Join(folder, name, namespace), anyName) {
					found = append(found, path.Join(name, namespace, dimension))
				}
			}
		default:
			found = append(found, name)
		}
	}
	return found
}

func hasRegions(data fs.FS, folder, dimension string) bool {
	return folders.Contains(data, path.Join(folder, dimension, regionDir), isRegionFile)
}

func isRegionFile(entry fs.DirEntry) bool { return IsRegion(path.Join(regionDir, entry.Name())) }

// subfolders returns the sorted names that match. It includes links, which may lead to folders.
func subfolders(data fs.FS, folder string, matches func(name string) bool) []string {
	return folders.Select(data, folder, func(entry fs.DirEntry) bool { return !entry.Type().IsRegular() && matches(entry.Name()) })
}

func anyName(string) bool { return true }

func isFile(data fs.FS, name string) bool {
	info, err := fs.Stat(data, name)
	return err == nil && info.Mode().IsRegular()
}
