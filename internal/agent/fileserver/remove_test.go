// SPDX-License-Identifier: Apache-2.0

package fileserver

import (
	"strings"
	"testing"

	"github.com/spawnery/spawnery-operator/internal/files"
	"github.com/spawnery/spawnery-operator/internal/testing/filetree"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
)

func TestRemoveKeepsFoldersWithTerrain(t *testing.T) {
	claim := filetree.Tree{
		"world/level.dat": filetree.Level("1.21.4"), "world/region/r.0.0.mca": "overworld", "world/DIM-1/region/r.0.0.mca": "nether",
		"world/datapacks/a/pack.mcmeta": "pack",
		"plugins/Plots/plots/level.dat": "plots", "plugins/Map/tiles/0.png": "tile", "replaced-worlds/old/world/level.dat": "old",
	}
	for paths, isKept := range map[string]bool{
		"world": true, "world/DIM-1": true, "world/region": true, "plugins": true, "world/DIM-1 world": true, "world world": true,
		"world/datapacks": false, "world/region/r.0.0.mca": false, "plugins/Map": false, "replaced-worlds/old": false, "replaced-worlds": false,
	} {
		t.Run(paths, func(t *testing.T) {
			dir, err := files.Open(claim.Write(t, t.TempDir()))
			must(t, err)
			defer dir.Close()
			names := strings.Fields(paths)
			if said := request(t, dir, files.Request{Operation: files.Remove, Paths: names, Folder: true}); said != "" {
				t.Fatal(said)
			}
			aside := datadir.ReplacedDir + newClock().Now().UTC().Format("/2006-01-02-150405/")
			left := filetree.Read(t, dir.FS())
			for name, content := range claim {
				isRemoved := withinAny(name, names)
				if (left[name] == content) == isRemoved || (left[aside+name] == content) != (isRemoved && isKept) {
					t.Errorf("%s has %q, and %q in %s; want it removed: %t, and kept: %t", name, left[name], left[aside+name], aside, isRemoved, isKept)
				}
			}
			if undo := (files.Request{Operation: files.Import, Replaced: strings.TrimSuffix(aside, "/"), Paths: names[len(names)-1:]}); isKept {
				if said := request(t, dir, undo); strings.Contains(said, `"error"`) || dir.Exists(undo.Replaced) {
					t.Errorf("the undo prints %q, or leaves its folder", said)
				}
				back := filetree.Read(t, dir.FS())
				for name, content := range claim {
					if back[name] != content {
						t.Errorf("after the undo, %s has %q, want %q", name, back[name], content)
					}
				}
			}
		})
	}
}

func TestRemovedDimensionDoesNotReplaceTheMainWorld(t *testing.T) {
	dir := openTree(t, filetree.Tree{"world/level.dat": "level", "world/DIM-1/region/r.0.0.mca": "nether"})
	request(t, dir, files.Request{Operation: files.Remove, Paths: []string{"world/DIM-1"}, Folder: true})
	undo := files.Request{Operation: files.Import, Replaced: datadir.ReplacedDir + newClock().Now().UTC().Format("/2006-01-02-150405")}
	if said := request(t, dir, undo); !strings.Contains(said, "only a part of world") || !dir.Exists("world/level.dat") {
		t.Errorf("the undo without --into prints %q, want a refusal", said)
	}
}
