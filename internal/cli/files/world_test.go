// SPDX-License-Identifier: Apache-2.0

package files

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"compress/gzip"
	"errors"
	"maps"
	"os"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/spawnery/spawnery-operator/internal/testing/filetree"
)

const (
	region        = "region/r.0.0.mca"
	settings      = "data/minecraft/world_gen_settings.dat"
	overworld     = "dimensions/minecraft/overworld/"
	paperSettings = overworld + settings
)

func tarOf(t *testing.T, content tree) string {
	t.Helper()
	var out bytes.Buffer
	archive := tar.NewWriter(&out)
	if err := errors.Join(archive.AddFS(os.DirFS(content.Write(t, t.TempDir()))), archive.Close()); err != nil {
		t.Fatal(err)
	}
	return out.String()
}

func gzipOf(t *testing.T, content string) string {
	t.Helper()
	var out bytes.Buffer
	packer := gzip.NewWriter(&out)
	if _, err := packer.Write([]byte(content)); errors.Join(err, packer.Close()) != nil {
		t.Fatal("cannot compress")
	}
	return out.String()
}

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
		"Bukkit's server folder":     {tree{"bukkit.yml": ""}, bukkit, "in", apart},
		"Bukkit's main folder":       {tree{"bukkit.yml": ""}, bukkit, "in/w", apart},
		"Bukkit's for other games":   {nil, zipped(bukkit), "in", tree{"world/level.dat": "l", "world/DIM-1/n": "n", "world/DIM1/e": "e"}},
		"Paper 26's for other games": {nil, tree{"in/level.dat": "l", "in/" + paperSettings: "seed"}, "in", tree{"world/level.dat": "l", "world/" + settings: "seed"}},
		"Paper 26's for Paper": {
			tree{"bukkit.yml": ""}, tree{"in/level.dat": "l", "in/" + paperSettings: "seed"}, "in", tree{"world/level.dat": "l", "world/" + paperSettings: "seed"},
		},
		"for Paper 26.4":     {tree{"config/paper-global.yml": "_version: 32"}, bukkit, "in", apart},
		"a panel's backup":   {tree{"bukkit.yml": ""}, tree{"in": gzipOf(t, tarOf(t, bukkit))}, "in", apart},
		"a padded .tar.gz":   {nil, tree{"in": gzipOf(t, tarOf(t, single)) + strings.Repeat("\x00", 99)}, "in", single},
		"a plain tar":        {nil, tree{"in": tarOf(t, single)}, "in", single},
		"a Russian zip":      {nil, zipped(tree{"level.dat": "l", "\x8c\xa8\xe0": "d"}), "in --encoding cp866", tree{"world/level.dat": "l", "world/Мир": "d"}},
		"a Japanese zip":     {nil, zipped(tree{"w\\level.dat": "l", "w\\\x95\x5c": "d"}), "in --encoding shift_jis", tree{"world/level.dat": "l", "world/表": "d"}},
		"another level-name": {tree{"server.properties": "level-name=maps/island"}, tree{"in/level.dat": "l"}, "in", tree{"maps/island/level.dat": "l"}},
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
	packed := gzipOf(t, tarOf(t, tree{"level.dat": "intact"}))
	for want, local := range map[string]tree{
		"the source has no world; specify":          {"in": zipOf(t, tree{"pack.mcmeta": "x"})},
		"but contains the archive map.zip":          {"in": zipOf(t, tree{"map.zip": "x"})},
		`with --world: ["a" "b/c"]`:                 {"in": zipOf(t, tree{"a/level.dat": "x", "b/c/level.dat": "x"})},
		"points outside the archive":                {"in": zipOf(t, tree{"level.dat": "x", `..\evil`: "x"})},
		"Bedrock":                                   {"in": zipOf(t, tree{"level.dat": "x", "db/CURRENT": "x"})},
		"is empty":                                  {"in/level.dat": ""},
		"is a link":                                 {"in/level.dat": "x", "in/region": "-> .."},
		"not a complete zip":                        {"in": good[:len(good)-30]},
		"Bedrock Edition":                           {"in/level.dat": "x", "in/chunks.dat": "x"},
		"the 7z format":                             {"in": "7z\xbc\xaf\x27\x1c"},
		"the RAR format":                            {"in": "Rar!\x1a\x07"},
		"unexpected EOF":                            {"in": packed[:len(packed)-20]},
		"gzip: invalid checksum":                    {"in": packed[:len(packed)-8] + "12345678"},
		"nether: the import contains only a single": {"in": zipOf(t, tree{"world_nether/level.dat": "n", "world_nether/DIM-1/" + region: "lava"})},
		"DIM1: the import contains only a single":   {"in": zipOf(t, tree{"DIM1/" + region: "e"})},
		"checksum":                                  {"in": strings.Replace(good, "intact", "broken", 1)},
	} {
		t.Run(want, func(t *testing.T) {
			onClaim := tree{"world/level.dat": "old"}
			h := newHarness(t, onClaim, local)
			h.fails("import survival in", want)
			onClaim.Expect(t, h.claim)
		})
	}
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
	h.expectZip(want)
}

func TestExportForSinglePlayerHasTheVanillaLayout(t *testing.T) {
	for name, test := range map[string]struct{ onClaim, want tree }{
		"Paper 26": {
			tree{"world/level.dat": "l", "world/" + paperSettings: "seed", "world/" + settings: "stale", "world/" + overworld + region: "r"},
			tree{"world/level.dat": "l", "world/" + settings: "seed", "world/" + overworld + region: "r"},
		},
		"Bukkit": {
			tree{"world/level.dat": "l", "world/DIM-1/stale": "x", "world_nether/level.dat": "n", "world_nether/DIM-1/" + region: "r"},
			tree{"world/level.dat": "l", "world/DIM-1/" + region: "r"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			h := newHarness(t, test.onClaim, nil)
			h.succeeds("export survival out.zip", "export it with --single-player")
			h.expectZip(test.onClaim)
			h.succeeds("export survival out.zip --single-player", "Exported")
			h.expectZip(test.want)
			test.onClaim.Expect(t, h.claim)
		})
	}
}

func TestNameThatIsNotUTF8IsCopiedListedAndRemoved(t *testing.T) {
	h := newHarness(t, tree{"world/level.dat": "l", "world/H\xf6hle/a": "cave", "world/H\xf6hle/\xe4": "b", `as\xe4typed`: "literal"}, nil)
	h.succeeds("export survival out.zip", "Exported world (6 B)")
	h.succeeds("get survival world", "Copied 3 files")
	h.succeeds("put survival world copy\xff", `Copied 3 files (6 B) to /copy\xff`)
	h.succeeds("ls survival world", `H\xf6hle/`)
	h.succeeds(`cat survival copy\xff/H\xf6hle/a`, "cave")
	h.succeeds(`rm -r survival as\xe4typed copy\xff`+" world/H\xf6hle", `Moved copy\xff of`)
	h.succeeds("rm -r survival replaced-worlds", "Removed replaced-worlds")
	tree{"world/level.dat": "l"}.Expect(t, h.claim)
}

func (h *harness) expectZip(want tree) {
	h.Helper()
	archive, err := zip.OpenReader("out.zip")
	h.must(err)
	if diff := cmp.Diff(want, filetree.Read(h, archive)); diff != "" {
		h.Errorf("the zip differs (-want +got):\n%s", diff)
	}
	h.must(archive.Close())
}

func TestGetOfTheDirectoryMixesNoLocalWorld(t *testing.T) {
	// The pod does not name the last world in advance, like that of an earlier release.
	for local, remote := range map[string]string{"world": "world", "world_nether/DIM-1": "world", "a/b/c/d/arena": "a/b/c/d/arena"} {
		earlier := tree{"copy/" + local + "/region/r.5.5.mca": "one"}
		h := newHarness(t, tree{"banned-ips.json": "", remote + "/level.dat": "two", remote + "/region/r.0.0.mca": "two"}, earlier)
		h.fails("get survival / copy", "copy/"+remote+" already contains a world")
		earlier.Expect(t, ".")
	}
	h := newHarness(t, tree{"world/level.dat": "two"}, tree{"copy/other/level.dat": "one"})
	h.succeeds("get survival / copy", "Copied")
	tree{"other/level.dat": "one", "world/level.dat": "two"}.Expect(t, "copy")
}
