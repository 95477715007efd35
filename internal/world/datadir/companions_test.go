// SPDX-License-Identifier: Apache-2.0

package datadir_test

import (
	"testing"

	"github.com/spawnery/spawnery-operator/internal/world/datadir"
)

func TestMainFile(t *testing.T) {
	const id = "11111111-1111-4111-8111-111111111111"
	for name, want := range map[string]string{
		"plugins/a/blocks.db-wal": "plugins/a/blocks.db", "plugins/a/blocks.db-shm": "plugins/a/blocks.db", "blocks-journal": "blocks",
		"plugins/a/blocks.duckdb.wal": "plugins/a/blocks.duckdb", "world/region/c.-1.64.mcc": "world/region/r.-1.2.mca",
		"world/playerdata/" + id + ".cosarmor": "world/playerdata/" + id + ".dat", "/w/players/data/" + id + ".dat_old": "/w/players/data/" + id + ".dat",
		"world/stats/" + id + ".json": "", "world/playerdata/notes.txt": "", "plugins/a/.wal": "", "plugins/a/blocks.db": "", "c.1.2.mcc.bak": "",
	} {
		if got := datadir.MainFile(name); got != want && (want != "" || got != name) {
			t.Errorf("MainFile(%q) = %q, want %q", name, got, want)
		}
	}
}
