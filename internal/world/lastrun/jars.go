// SPDX-License-Identifier: Apache-2.0

package lastrun

import (
	"crypto/sha256"
	"fmt"
	"io"
	"io/fs"
	"path"

	"github.com/spawnery/spawnery-operator/internal/base/folders"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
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
