// SPDX-License-Identifier: Apache-2.0

package datadir

import (
	"io/fs"
	"path"
)

// Jars returns the paths of the mods that a mod loader finds in a data directory, sorted.
func Jars(data fs.FS) []string {
	var jars []string
	folder := path.Join(GameDir(data), ModsDir)
	for _, entry := range readFolder(data, folder) {
		if path.Ext(entry.Name()) == ".jar" {
			jars = append(jars, path.Join(folder, entry.Name()))
		}
	}
	return jars
}
