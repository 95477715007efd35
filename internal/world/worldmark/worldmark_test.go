// SPDX-License-Identifier: Apache-2.0

package worldmark

import (
	"os"
	"testing"

	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/testing/filetree"
)

func open(t *testing.T, files filetree.Tree) *os.Root {
	t.Helper()
	root, err := os.OpenRoot(files.Write(t, t.TempDir()))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = root.Close() })
	return root
}

func TestMeasureCountsOnlyTheOverworldOfTheMainWorld(t *testing.T) {
	const nested = "world/dimensions/minecraft/"
	for name, files := range map[string]filetree.Tree{
		"before 26.1":     {"world/region/a.mca": "12", "world/region/b.mca": "3", "world/region/note": "x", "world/poi/a.mca": "x", "world/DIM1/region/a.mca": "x"},
		"since 26.1":      {nested + "overworld/region/a.mca": "123", nested + "plots/region/a.mca": "x"},
		"in both layouts": {nested + "overworld/region/a.mca": "12", "world/region/a.mca": "123"},
		"with level-name": {"server.properties": "level-name=map\n", "map/region/a.mca": "123", "world/region/a.mca": "x"},
	} {
		if got := Measure(open(t, files).FS()); got.TerrainBytes != 3 {
			t.Errorf("%s: got %+v, want 3 bytes", name, got)
		}
	}
}

func TestMeasureTellsAMissingWorldFromAnUnreadableOne(t *testing.T) {
	root := open(t, nil)
	if got := Measure(root.FS()); got != (Content{Folder: Digest("world")}) {
		t.Errorf("an empty directory has %+v", got)
	}
	if err := root.Symlink("/elsewhere", "world"); err != nil {
		t.Fatal(err)
	}
	if got := Measure(root.FS()); got != (Content{}) {
		t.Errorf("a world that cannot be read has %+v", got)
	}
}

func TestEnsureReplacesADamagedMarkOnce(t *testing.T) {
	root := open(t, filetree.Tree{serverspec.WorldMarkFile: "{"})
	var ids [2]string
	for i := range ids {
		if err := Ensure(root); err != nil {
			t.Fatal(err)
		}
		ids[i] = Measure(root.FS()).ID
	}
	if ids[0] == "" || ids[0] != ids[1] {
		t.Errorf("the IDs are %q, want the same one twice", ids)
	}
}
