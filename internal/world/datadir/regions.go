// SPDX-License-Identifier: Apache-2.0

package datadir

import (
	"fmt"
	"path"
	"slices"
	"strings"
)

// A region has 32 by 32 chunks, and a chunk 16 by 16 blocks.
const chunkShift, blockShift = 5, 9

// Region has the coordinates in the name of a region file.
type Region struct {
	X int `json:"x"`
	Z int `json:"z"`
}

// RegionAt returns the region that contains a block.
func RegionAt(x, z int) Region { return Region{x >> blockShift, z >> blockShift} }

// String returns the region's name and its blocks.
func (r Region) String() string {
	return fmt.Sprintf("r.%d.%d (blocks %d,%d to %d,%d)", r.X, r.Z, r.X<<blockShift, r.Z<<blockShift, (r.X+1)<<blockShift-1, (r.Z+1)<<blockShift-1)
}

func (r Region) fileName() string { return fmt.Sprintf("r.%d.%d.mca", r.X, r.Z) }

// Files returns the paths of the region's terrain, entities and points of interest, in this order. They need not exist.
func (r Region) Files(dimension string) []string {
	return []string{path.Join(dimension, regionDir, r.fileName()), path.Join(dimension, "entities", r.fileName()), path.Join(dimension, "poi", r.fileName())}
}

// FindDimension returns the folder of a dimension. text is its ID, with or without "minecraft:", or the folder itself.
// It refuses an ID whose terrain is in two folders, because an earlier game has then left one behind.
func (w World) FindDimension(text string) (string, error) {
	all := slices.Concat(w.Dimensions, w.PackDimensions())
	named := slices.DeleteFunc(slices.Clone(all), func(d Dimension) bool { return d.ID != text && d.ID != "minecraft:"+text })
	switch named = prefer(named, func(d Dimension) bool { return d.HasTerrain }); {
	case len(named) == 1:
		return named[0].Folder, nil
	case len(named) > 1:
		return "", fmt.Errorf("the claim has this dimension more than once: %s; set --dimension to the folder that the game uses", describeDimensions(named))
	case isFolder(w.data, path.Join(text, regionDir)):
		return path.Clean(text), nil
	}
	return "", fmt.Errorf("the world has no dimension %q; set --dimension to the folder that contains region/, or to one of these: %s",
		text, describeDimensions(all))
}

func describeDimensions(dimensions []Dimension) string {
	var texts []string
	for _, d := range dimensions {
		texts = append(texts, d.ID+" in "+d.Folder)
	}
	return strings.Join(texts, ", ")
}
