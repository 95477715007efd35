// SPDX-License-Identifier: Apache-2.0

package layers

import (
	"crypto/sha256"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
)

// originPrefix and a hash name a file in a world. It says which layer's world this is, and is empty or unfinished.
const originPrefix = serverspec.InternalFileMarker + "origin-"

// chunkFolders hold an overworld that has no folder of its own, as before 26.1.
var chunkFolders = []string{"region", "entities", "poi"}

// inspect treats a directory that cannot be read as empty. The copy then reports the error.
func inspect(tree *os.Root, name string) datadir.World { return datadir.Inspect(tree.FS(), name) }

// replaces reports whether later is a world of its own, and not only some files for an earlier one.
func replaces(later, earlier datadir.World) bool {
	return earlier.Exists() && later.HasRegions && (later.HasLevel || !earlier.HasLevel)
}

// dimensionFolders returns the folders that an owner deletes to reset the dimensions of a world.
func dimensionFolders(tree *os.Root, main string) []string {
	world, folders := inspect(tree, main), datadir.FoldersOf(tree.FS(), main)[1:]
	for _, name := range chunkFolders {
		folders = append(folders, path.Join(world.Folder, name))
	}
	for _, dimension := range world.Dimensions {
		if dimension.Folder != world.Folder {
			folders = append(folders, dimension.Folder)
		}
	}
	return folders
}

// admitWorld returns fs.SkipDir for a directory of the layer that would be mixed with another world.
func (c *layerCopier) admitWorld(name string) error {
	if strings.HasPrefix(name, c.world+"/") || !inspect(c.tree, name).Exists() {
		return nil
	}
	c.world = name
	main := datadir.MainFolder(c.tree.FS(), name)
	if c.replacedLater(name) || c.replacedLater(main) {
		c.log.Info("left out a world, because a later layer has another one", "path", name)
		return fs.SkipDir
	}
	if c.mode == serverspec.LayerAlways || c.spec.Ordinal == nil {
		return nil
	}
	return c.admitIfMissing(name, main)
}

// admitIfMissing decides about a folder of a persistent world in an IfMissing layer.
func (c *layerCopier) admitIfMissing(name, main string) error {
	origin, err := c.originOf(main)
	if err != nil {
		return readError(path.Join(main, datadir.LevelFile), err)
	}
	kept := c.existingFolder(main)
	switch mark, err := c.data.Lstat(origin); {
	case kept == "":
		return c.stageOrigin(origin)
	case err != nil:
		c.log.Info("left out a world, because the data directory has one", "path", name, "kept", kept)
		c.leftOut = append(c.leftOut, fmt.Sprintf("%s was kept, and the map in template layer %d was not copied", kept, c.index+1))
		return fs.SkipDir
	case mark.Size() > 0:
		c.completing = append(c.completing, origin)
	default:
		c.copiedBefore = append(c.copiedBefore, dimensionFolders(c.tree, main)...)
	}
	return nil
}

func (c *layerCopier) replacedLater(name string) bool {
	return slices.ContainsFunc(c.trees[c.index+1:], func(later *os.Root) bool { return replaces(inspect(later, name), inspect(c.tree, name)) })
}

// existingFolder returns the first folder of a world that the data directory has, or "".
func (c *layerCopier) existingFolder(main string) string {
	for _, name := range datadir.FoldersOf(c.data.FS(), main) {
		if inspect(c.data.Root, name).Exists() {
			return name
		}
	}
	return ""
}

// originOf returns the path of the file that marks a copy of the layer's world. It reads no terrain,
// because it runs at each start.
func (c *layerCopier) originOf(main string) (string, error) {
	hash := sha256.New()
	for _, name := range datadir.WorldFolders(main) {
		_, _ = fmt.Fprintln(hash, inspect(c.tree, name).Regions())
	}
	if inspect(c.tree, main).HasLevel {
		level, err := c.tree.Open(path.Join(main, datadir.LevelFile))
		if err != nil {
			return "", err
		}
		defer func() { _ = level.Close() }()
		if _, err := io.Copy(hash, level); err != nil {
			return "", err
		}
	}
	return path.Join(main, fmt.Sprintf("%s%.8x", originPrefix, hash.Sum(nil))), nil
}

// stageOrigin marks a new world. The mark sorts before the game's files and the other two folders, so it
// is moved into place first, and the next start completes an interrupted move.
func (c *layerCopier) stageOrigin(origin string) error {
	staged := path.Join(stagingDir, origin)
	err := c.data.MkdirAll(path.Dir(staged), 0o775)
	if err == nil {
		err = c.data.WriteFile(staged, nil, 0o664)
	}
	if err != nil {
		return c.data.volumeError(err)
	}
	return nil
}
