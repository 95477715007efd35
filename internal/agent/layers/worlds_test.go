// SPDX-License-Identifier: Apache-2.0

package layers_test

import (
	"context"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/spawnery/spawnery-operator/internal/agent/layers"
)

// mapOf returns a world with a region that every world has, and one of its own.
func mapOf(name string, folders ...string) tree {
	files := tree{}
	for _, folder := range folders {
		maps.Copy(files, tree{folder + "/level.dat": name, folder + "/region/r.0.0.mca": name, folder + "/region/" + name + ".mca": name})
	}
	return files
}

func (files tree) with(more tree) tree {
	all := maps.Clone(files)
	maps.Copy(all, more)
	return all
}

// expectStart copies the layers, and checks the game's files and the note.
func expectStart(t *testing.T, cfg layers.Config, want tree, wantNote string) {
	t.Helper()
	cfg.TerminationLog = filepath.Join(t.TempDir(), "note")
	if err := layers.Run(t.Context(), cfg); err != nil {
		t.Fatal(err)
	}
	got := readTree(t, cfg.DataDir)
	maps.DeleteFunc(got, func(name, _ string) bool { return strings.Contains(name, "/.spawnery-origin-") })
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	if note, _ := os.ReadFile(cfg.TerminationLog); string(note) != wantNote {
		t.Errorf("the note is %q, want %q", note, wantNote)
	}
}

const keptWorld = "the existing folder world was kept, and the map in template layer 1 was not copied"

func TestWorldsAreNotMixed(t *testing.T) {
	old, bukkit := mapOf("old", "world"), mapOf("new", "world", "world_nether", "world_the_end")
	pack, level := tree{"world/datapacks/a.zip": ""}, tree{"world/level.dat": "rules"}
	unsaved, nether := tree{"world/dimensions/minecraft/overworld/region/r.0.0.mca": ""}, mapOf("old", "world_nether")
	for name, test := range map[string]struct {
		world    tree
		layers   []layer
		want     tree
		wantNote string
	}{
		"a generated world gets none of three folders": {old, []layer{{ifMissing, bukkit.with(tree{"a.jar": ""})}}, old.with(tree{"a.jar": ""}), keptWorld},
		"terrain without level.dat is a world":         {unsaved, []layer{{ifMissing, bukkit}}, unsaved, keptWorld},
		"a Nether gets no other overworld":             {nether, []layer{{ifMissing, bukkit}}, nether, strings.Replace(keptWorld, "world", "world_nether", 1)},
		"a world gets no dimension of another one":     {old, []layer{{ifMissing, bukkit.with(mapOf("new", "world_a_b/dimensions/a/b"))}}, old, keptWorld},
		"a folder with only data packs gets the world": {pack, []layer{{ifMissing, bukkit}}, bukkit.with(pack), ""},
		"a world gets data packs":                      {old, []layer{{ifMissing, pack}}, old.with(pack), ""},
		"a world with another name is added":           {old, []layer{{ifMissing, mapOf("new", "maps/[a]")}}, old.with(mapOf("new", "maps/[a]")), ""},
		"the last layer's world is the only one":       {nil, []layer{{always, pack}, {always, bukkit}, {ifMissing, old}}, old.with(pack), ""},
		"a later layer may change single files":        {nil, []layer{{always, old}, {always, level}}, old.with(level), ""},
		"the folders may come from two layers":         {nil, []layer{{ifMissing, nether}, {ifMissing, old}}, old.with(nether), ""},
		"Always overwrites and deletes nothing":        {old, []layer{{always, bukkit}}, old.with(bukkit), ""},
	} {
		t.Run(name, func(t *testing.T) {
			cfg := newConfig(t, test.world, test.layers...)
			for range 2 {
				expectStart(t, cfg, test.want, test.wantNote)
			}
		})
	}
}

// reset deletes folders from the data directory, and returns the files that remain.
func (files tree) reset(t *testing.T, cfg layers.Config, folders ...string) tree {
	t.Helper()
	rest := maps.Clone(files)
	for _, folder := range folders {
		if err := os.RemoveAll(filepath.Join(cfg.DataDir, folder)); err != nil {
			t.Fatal(err)
		}
		maps.DeleteFunc(rest, func(name, _ string) bool { return strings.HasPrefix(name, folder+"/") })
	}
	return rest
}

func TestInterruptedWorldIsCompletedOnlyFromTheSameMap(t *testing.T) {
	bukkit := mapOf("new", "world", "world_nether", "world_the_end")
	cfg := newConfig(t, nil, layer{ifMissing, bukkit})
	expectStart(t, cfg, bukkit, "")
	bukkit.reset(t, cfg, "world_the_end")
	writeTree(t, cfg.DataDir, mapOf("new", ".spawnery-template/world_the_end"))
	interrupted, cancel := context.WithCancel(t.Context())
	cancel()
	if layers.Run(interrupted, cfg) == nil {
		t.Fatal("the second start was not interrupted")
	}
	expectStart(t, cfg, bukkit, "")
	rest := bukkit.reset(t, cfg, "world_the_end")
	expectStart(t, cfg, rest, "")
	writeTree(t, cfg.Spec.Layers[0].Root, mapOf("third", "world"))
	expectStart(t, cfg, rest, keptWorld)
}

// everyLayout has the dimensions of Vanilla, of Bukkit and of 26.1.
var everyLayout = mapOf("map", "world", "world_nether").with(tree{
	"world/entities/r.0.0.mca": "", "world/DIM1/region/r.0.0.mca": "looted", "world/DIM1/data/raids.dat": "",
	"world/dimensions/minecraft/the_end/region/r.0.0.mca": "looted", "world/dimensions/minecraft/overworld/data/a.dat": "",
})

func TestAResetDimensionIsNotCopiedAgain(t *testing.T) {
	for _, folders := range []string{"world/DIM1", "world/DIM1/region", "world_nether", "world/dimensions/minecraft/the_end", "world/region world/entities"} {
		t.Run(folders, func(t *testing.T) {
			// Release 0.5.0 has written this origin file.
			cfg := newConfig(t, everyLayout.with(tree{"world/.spawnery-origin-1e1b42893a828d80": ""}), layer{ifMissing, everyLayout})
			rest, pack := everyLayout.reset(t, cfg, strings.Fields(folders)...), tree{"world/datapacks/a.zip": ""}
			expectStart(t, cfg, rest, "")

			// The layer gets a data pack, whose first copy is interrupted.
			writeTree(t, cfg.Spec.Layers[0].Root, pack)
			writeTree(t, filepath.Join(cfg.DataDir, ".spawnery-template"), pack)
			expectStart(t, cfg, rest.with(pack), "")
		})
	}
}

func TestAnEmptiedWorldIsCopiedAgain(t *testing.T) {
	world := mapOf("map", "world")
	cfg := newConfig(t, nil, layer{ifMissing, world})
	expectStart(t, cfg, world, "")
	world.reset(t, cfg, "world/region", "world/level.dat")
	expectStart(t, cfg, world, "")
}
