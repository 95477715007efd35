// SPDX-License-Identifier: Apache-2.0

package worldsource

import (
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/minecraft/datadir"
)

// maxListed limits the worlds that an error names.
const maxListed = 10

// choose returns the folder of the one world among the paths. choice may be empty.
func choose(names []string, choice string) (string, error) {
	worlds := findWorlds(names)
	listed := fmt.Sprintf("%q", worlds[:min(len(worlds), maxListed)])
	if choice != "" && len(worlds) > 0 {
		if !slices.Contains(worlds, path.Clean(choice)) {
			return "", fmt.Errorf("it has no world %q; set --world to one of %s", choice, listed)
		}
		worlds = []string{path.Clean(choice)}
	}
	switch {
	case len(worlds) > 1:
		return "", fmt.Errorf("it has %d worlds; choose one with --world: %s", len(worlds), listed)
	case len(worlds) == 0:
		return "", noWorld(names)
	case slices.Contains(names, path.Join(worlds[0], "db/CURRENT")) && !slices.ContainsFunc(names, datadir.IsRegion):
		return "", errors.New("it has a database and no regions, like a world of the Bedrock Edition; convert it to the Java Edition first")
	}
	return worlds[0], nil
}

func noWorld(names []string) error {
	if at := slices.IndexFunc(names, func(name string) bool { return strings.EqualFold(path.Ext(name), ".zip") }); at >= 0 {
		return fmt.Errorf("it has no world, but the archive %s; if the world is in there, import that file", names[at])
	}
	return errors.New("it has no world; name a zip or a folder that has " + datadir.LevelFile + " somewhere inside")
}

// findWorlds returns the sorted folders of worlds, except those that are part of another. Without any
// level.dat, regions count, because a map for a server such as Minestom needs nothing else.
func findWorlds(names []string) []string {
	found, terrain := map[string]bool{}, map[string]bool{}
	for _, name := range names {
		if path.Base(name) == datadir.LevelFile {
			found[path.Dir(name)] = true
		} else if datadir.IsRegion(name) {
			terrain[worldOfRegion(name)] = true
		}
	}
	if len(found) == 0 {
		found = terrain
	}
	all := slices.Sorted(maps.Keys(found))
	return slices.DeleteFunc(slices.Clone(all), func(world string) bool {
		return slices.ContainsFunc(all, func(other string) bool { return other != world && partOf(other, world) >= 0 })
	})
}

// worldOfRegion knows WORLD/region, and WORLD/dimensions/NAMESPACE/NAME/region (PaperMC/Paper, pull request 13736).
func worldOfRegion(name string) string {
	world, _, _ := strings.Cut("/"+path.Dir(path.Dir(name)), "/dimensions/")
	return path.Join(".", world)
}

// partOf returns which of a world's folders has a path, or -1.
func partOf(world, name string) int {
	return slices.IndexFunc(datadir.WorldFolders(world), func(folder string) bool { return datadir.Within(name, folder) })
}
