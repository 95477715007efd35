// SPDX-License-Identifier: Apache-2.0

package datadir

import (
	"fmt"
	"path"
	"strings"
	"uuid"
)

// logSuffixes name the files without which a database is damaged: those of SQLite (sqlite.org/tempfiles.html),
// and the log of DuckDB.
var logSuffixes = []string{"-wal", "-shm", "-journal", ".wal"}

// IsPartOf reports whether a path is Within another, or is one of its companions.
func IsPartOf(name, whole string) bool { return Within(name, whole) || MainFile(name) == whole }

// MainFile returns the file with which a companion must be restored, or the path itself:
//   - A chunk of more than 1 MiB lies beside its region file (RegionFile.getExternalChunkPath).
//   - A database has a log.
//   - The game and mods keep more files of a player beside UUID.dat.
func MainFile(name string) string {
	folder, base := path.Split(name)
	for _, suffix := range logSuffixes {
		if database, found := strings.CutSuffix(base, suffix); found && database != "" {
			return folder + database
		}
	}
	if id, _, found := strings.Cut(base, "."); found && isPlayerFolder(path.Clean(folder)) && isUUID(id) {
		return folder + id + ".dat"
	}
	var x, z int
	if _, err := fmt.Sscanf(base, "c.%d.%d.mcc", &x, &z); err == nil && path.Ext(base) == ".mcc" {
		return folder + Region{x >> chunkShift, z >> chunkShift}.fileName()
	}
	return name
}

func isPlayerFolder(folder string) bool {
	return path.Base(folder) == "playerdata" || strings.HasSuffix("/"+folder, "/players/data")
}

func isUUID(text string) bool {
	_, err := uuid.Parse(text)
	return err == nil
}
