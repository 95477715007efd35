// SPDX-License-Identifier: Apache-2.0

package lastrun

import (
	"crypto/sha256"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"path"
	"slices"

	"github.com/spawnery/spawnery-operator/internal/base/folders"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
	"github.com/spawnery/spawnery-operator/internal/world/preflight"
)

// tailBytes is the part of a jar that is read. A zip file ends with the checksums and offsets of its entries.
const tailBytes = 32 << 10

// Jars returns the value of preflight.Run.Jars for the mods and plugins in a data directory. If the world has a
// template, which may bring the server itself, the jars in the directory itself count too.
func Jars(data fs.FS) map[string]string {
	jars := map[string]string{}
	for _, jar := range datadir.Jars(data) {
		jars[jar] = FileDigest(data, jar)
	}
	others := []string{path.Join(datadir.GameDir(data), "plugins")}
	if _, err := fs.Stat(data, serverspec.LayersFile); err == nil {
		others = append(others, ".")
	}
	for _, folder := range others {
		for _, name := range folders.Select(data, folder, func(entry fs.DirEntry) bool { return path.Ext(entry.Name()) == ".jar" }) {
			jars[path.Join(folder, name)] = FileDigest(data, path.Join(folder, name))
		}
	}
	return jars
}

// FileDigest identifies a jar or a small file by its size and its end. It returns "" for anything that it cannot read.
func FileDigest(data fs.FS, name string) string {
	info, err := fs.Stat(data, name)
	if err != nil || !info.Mode().IsRegular() {
		return ""
	}
	file, err := data.Open(name)
	if err != nil {
		return ""
	}
	defer func() { _ = file.Close() }()
	content, canSeek := file.(io.ReaderAt)
	if !canSeek {
		return ""
	}
	digest := sha256.New()
	if _, err := io.Copy(digest, io.NewSectionReader(content, max(0, info.Size()-tailBytes), tailBytes)); err != nil {
		return ""
	}
	return fmt.Sprintf("%.6x%x", digest.Sum(nil), info.Size())
}

// ExpectedJars completes the jars that a container finds, for the start after last. That container cannot see the game's
// mounts, and the installer brings back a missing jar that it manages. The check after the set-up makes sure of both.
func ExpectedJars(last preflight.Run, found map[string]string, mounts []string) map[string]string {
	isMounted := func(jar, _ string) bool {
		return slices.ContainsFunc(mounts, func(point string) bool { return datadir.Within(jar, point) })
	}
	maps.DeleteFunc(found, isMounted)
	managed := map[string]bool{}
	for _, step := range last.Steps {
		for _, jar := range step.Jars {
			managed[jar] = last.Watched
		}
	}
	for jar, digest := range last.Jars {
		if _, isFound := found[jar]; !isFound && (managed[jar] || isMounted(jar, "")) {
			found[jar] = digest
		}
	}
	return found
}

// LostMods returns preflight.Facts.LostMods for the next start, if the claim then has the jars in found.
func LostMods(data fs.FS, found map[string]string, mounts []string) string {
	last, _ := Load(data).Last(data)
	// The command that removes a mod notes it, even if the game has not been seen with it.
	known := map[string]string{}
	for _, jar := range datadir.Jars(data) {
		known[jar] = ""
	}
	maps.Copy(known, last.Jars)
	last.Jars = known
	return last.LostDigest(preflight.Run{Jars: ExpectedJars(last, found, mounts)})
}
