// SPDX-License-Identifier: Apache-2.0

package files

import (
	"archive/zip"
	"bytes"
	"errors"
	"maps"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/spawnery/spawnery-operator/internal/testing/filetree"
)

func zipOf(t *testing.T, content tree) string {
	t.Helper()
	var out bytes.Buffer
	archive := zip.NewWriter(&out)
	var errs []error
	for name, text := range content {
		file, err := archive.CreateHeader(&zip.FileHeader{Name: name})
		if err == nil {
			_, err = file.Write([]byte(text))
		}
		errs = append(errs, err)
	}
	if err := errors.Join(append(errs, archive.Close())...); err != nil {
		t.Fatal(err)
	}
	return out.String()
}

func TestImportFindsWorldsAsPeopleHaveThem(t *testing.T) {
	single := tree{"world/level.dat": "l", "world/region/r.0.0.mca": "r"}
	bukkit := tree{"in/w/level.dat": "l", "in/w_nether/level.dat": "nl", "in/w_nether/DIM-1/n": "n", "in/w_the_end/DIM1/e": "e", "in/plugins/a.jar": "j"}
	apart := tree{"world/level.dat": "l", "world_nether/level.dat": "nl", "world_nether/DIM-1/n": "n", "world_the_end/DIM1/e": "e"}
	zipped := func(content tree) tree { return tree{"in": zipOf(t, content)} }
	for name, test := range map[string]struct {
		onClaim, local tree
		arguments      string
		want           tree
	}{
		"a single-player save": {nil, tree{"in/level.dat": "l", "in/region/r.0.0.mca": "r", "in/session.lock": "x"}, "in", single},
		"a zip of its content": {nil, zipped(tree{"level.dat": "l", "region/r.0.0.mca": "r"}), "in", single},
		"a download from a Mac": {nil, zipped(tree{
			"Map v2/§6Castle/level.dat": "l", "Map v2/§6Castle/region/r.0.0.mca": "r", "Map v2/README.txt": "x",
			"Map v2/§6Castle/.DS_Store": "x", "__MACOSX/Map v2/§6Castle/._level.dat": "x",
		}), "in", single},
		"a zip from Windows": {nil, zipped(tree{"H\x94hle\\level.dat": "l", "H\x94hle\\region\\": "", "H\x94hle\\region\\r.0.0.mca": "r"}), "in", single},
		"one of several":     {nil, zipped(tree{"a/level.dat": "x", "b/level.dat": "l", "b/region/r.0.0.mca": "r"}), "in --world b/", single},
		"a copy inside":      {nil, tree{"in/level.dat": "l", "in/old/level.dat": "o"}, "in", tree{"world/level.dat": "l", "world/old/level.dat": "o"}},
		"regions alone": {
			nil, zipped(tree{"m/dimensions/minecraft/overworld/region/r.0.0.mca": "r"}), "in", tree{"world/dimensions/minecraft/overworld/region/r.0.0.mca": "r"},
		},
		"Bukkit's server folder":   {tree{"bukkit.yml": ""}, bukkit, "in", apart},
		"Bukkit's main folder":     {tree{"bukkit.yml": ""}, bukkit, "in/w", apart},
		"Bukkit's for other games": {nil, zipped(bukkit), "in", tree{"world/level.dat": "l", "world/DIM-1/n": "n", "world/DIM1/e": "e"}},
		"another level-name":       {tree{"server.properties": "level-name=maps/island"}, tree{"in/level.dat": "l"}, "in", tree{"maps/island/level.dat": "l"}},
	} {
		t.Run(name, func(t *testing.T) {
			h := newHarness(t, test.onClaim, test.local)
			h.succeeds("import survival "+test.arguments, "Imported")
			want := maps.Clone(test.want)
			maps.Copy(want, test.onClaim)
			want.Expect(t, h.claim)
		})
	}
}

func TestImportRefusesBeforeAnythingChanges(t *testing.T) {
	good := zipOf(t, tree{"level.dat": "intact"})
	for want, local := range map[string]tree{
		"it has no world; name":     {"in": zipOf(t, tree{"pack.mcmeta": "x"})},
		"but the archive map.zip":   {"in": zipOf(t, tree{"map.zip": "x"})},
		`with --world: ["a" "b/c"]`: {"in": zipOf(t, tree{"a/level.dat": "x", "b/c/level.dat": "x"})},
		"leads out of the archive":  {"in": zipOf(t, tree{"level.dat": "x", `..\evil`: "x"})},
		"Bedrock":                   {"in": zipOf(t, tree{"level.dat": "x", "db/CURRENT": "x"})},
		"is empty":                  {"in/level.dat": ""},
		"is a link":                 {"in/level.dat": "x", "in/region": "-> .."},
		"no complete zip":           {"in": good[:len(good)-30]},
		"checksum":                  {"in": strings.Replace(good, "intact", "broken", 1)},
	} {
		t.Run(want, func(t *testing.T) {
			onClaim := tree{"world/level.dat": "old"}
			h := newHarness(t, onClaim, local)
			h.fails("import survival in", want)
			onClaim.Expect(t, h.claim)
		})
	}
}

func TestPrintedCommandsUndoAnImport(t *testing.T) {
	old := tree{"world/level.dat": "old", "world_the_end/DIM1/e": "e", "bukkit.yml": ""}
	h := newHarness(t, old, tree{"map/level.dat": "new"})
	said := h.run("import survival map")
	commands := regexp.MustCompile(`files (get .*) && .*files (import .*) --restart`).FindStringSubmatch(said)
	if commands == nil {
		t.Fatalf("import says %q", said)
	}
	h.succeeds(commands[1], "Copied 2 files")
	h.succeeds(commands[2], "Imported 2 files")
	h.must(os.RemoveAll(h.claim + "/replaced-worlds"))
	old.Expect(t, h.claim)
}

func TestExportHasTheWorldsFoldersAlone(t *testing.T) {
	want := tree{"island/level.dat": "l", "island/region/r.0.0.mca": "r", "island_nether/DIM-1/ü": "n"}
	h := newHarness(t, tree{
		"server.properties": "level-name=maps/island", "plugins/a.jar": "j", "creative/level.dat": "c", "maps/island/session.lock": "s",
	}, nil)
	want.Write(t, h.claim+"/maps")
	h.succeeds("export survival out.zip", "--world exports: creative")

	tree{"maps/island/data": "-> ../../plugins"}.Write(t, h.claim)
	h.fails("export survival out.zip", "is a link")
	archive, err := zip.OpenReader("out.zip")
	h.must(err)
	if diff := cmp.Diff(want, filetree.Read(t, archive)); diff != "" {
		t.Errorf("the zip differs (-want +got):\n%s", diff)
	}
	h.must(archive.Close())
}
