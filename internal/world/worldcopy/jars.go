// SPDX-License-Identifier: Apache-2.0

package worldcopy

import (
	"context"
	"io/fs"
	"maps"
	"os"
	"path"
	"slices"

	"github.com/spawnery/spawnery-operator/internal/base/volume"
	"github.com/spawnery/spawnery-operator/internal/files"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
	"github.com/spawnery/spawnery-operator/internal/world/lastrun"
	"github.com/spawnery/spawnery-operator/internal/world/preflight"
)

// RemovedJarsDir keeps the jars that the owner removes or replaces until the next start, whose copy needs them.
const RemovedJarsDir = datadir.ReplacedDir + "/removed-jars"

// OwnJars is preflight.Run.OwnJars for a record that the game can write.
func OwnJars(run preflight.Run) []string {
	return slices.DeleteFunc(run.OwnJars(), func(jar string) bool { return isNoWorld(jar) || path.Ext(jar) != ".jar" })
}

// KeepJar is called before a jar changes. It needs no room, and does nothing on a volume without hard links.
func KeepJar(dir *files.Dir, jar string) {
	kept := path.Join(RemovedJarsDir, jar)
	if dir.Exists(jar) && dir.Root.MkdirAll(path.Dir(kept), 0o777) == nil {
		// If the link exists, it has the jar that last ran.
		_ = dir.Root.Link(jar, kept)
	}
}

// DropKeptJars removes what KeepJar has kept.
func DropKeptJars(data *os.Root) {
	if _, err := data.Lstat(RemovedJarsDir); err == nil && data.RemoveAll(RemovedJarsDir) == nil {
		// This fails unless the folder is empty.
		_ = data.Remove(datadir.ReplacedDir)
	}
}

// JarsFor returns where each of the OwnJars of a run is now, for a copy of the worlds in paths. It lacks those that are gone.
func JarsFor(data fs.FS, run preflight.Run, paths []string) map[string]string {
	sources := map[string]string{}
	for _, jar := range OwnJars(run) {
		for _, source := range []string{jar, path.Join(RemovedJarsDir, jar)} {
			if digest := lastrun.FileDigest(data, source); digest != "" && (digest == run.Jars[jar] || run.Jars[jar] == "") {
				sources[jar] = source
			}
		}
	}
	maps.DeleteFunc(sources, func(jar, _ string) bool {
		return slices.ContainsFunc(paths, func(world string) bool { return datadir.Within(jar, world) })
	})
	return sources
}

// Size returns the room that the copy takes.
func (j Job) Size(data *os.Root) (volume.Amount, error) {
	return Size(data, slices.AppendSeq(slices.Clone(j.Record.Paths), maps.Values(j.Jars))...)
}

func copyJar(ctx context.Context, jar fileCopy, progress func(int64)) error {
	var err error
	if jar.info, err = jar.from.Stat(jar.source); err != nil {
		return err
	}
	if err := jar.to.MkdirAll(path.Dir(jar.name), 0o777); err != nil {
		return err
	}
	return jar.run(ctx, progress)
}
