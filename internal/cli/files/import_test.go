// SPDX-License-Identifier: Apache-2.0

package files

import (
	"archive/zip"
	"bytes"
	"encoding/binary"
	"encoding/json"
	"hash/crc32"
	"maps"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/testing/filetree"
)

// expectInUse compares the claim without its replaced worlds.
func (h *harness) expectInUse(want tree) {
	h.Helper()
	got := filetree.Read(h, os.DirFS(h.claim))
	maps.DeleteFunc(got, func(name, _ string) bool { return strings.HasPrefix(name, "replaced-worlds/") })
	if diff := cmp.Diff(want, got); diff != "" {
		h.Fatalf("the claim differs (-want +got):\n%s", diff)
	}
}

// replaces runs a command, and returns the undo that it prints.
func (h *harness) replaces(line string) string {
	h.Helper()
	said := h.run(line)
	undo := regexp.MustCompile(`To go back: .*files (import .*) --restart`).FindStringSubmatch(said)
	if undo == nil {
		h.Fatalf("%s says %q", line, said)
	}
	return undo[1]
}

func (h *harness) changeSpec(patch string) {
	h.Helper()
	h.must(json.Unmarshal([]byte(patch), &h.group.Spec), h.client.Update(h.Context(), h.group))
}

func TestPrintedCommandUndoesAnImportByRenaming(t *testing.T) {
	old := tree{"world/level.dat": "old", "world_the_end/DIM1/e": "e", "bukkit.yml": "", serverspec.SoftwareFile: "x"}
	h := newHarness(t, old, tree{"map/level.dat": "new"})
	before, err := os.Stat(h.claim + "/world/level.dat")
	h.must(err)
	undo := h.replaces("import survival map")
	h.fails(undo+" --into arena", "no earlier version of arena")
	redo := h.replaces(undo)
	h.fails(undo, "already been brought back")
	h.expectInUse(old)
	if after, err := os.Stat(h.claim + "/world/level.dat"); err != nil || !os.SameFile(before, after) {
		t.Errorf("the old world was copied: %v", err)
	}
	h.replaces(redo)
	h.expectInUse(tree{"world/level.dat": "new", "bukkit.yml": "", serverspec.SoftwareFile: "x"})
}

func TestImportOfAnotherWorldNeedsItsDestination(t *testing.T) {
	for _, file := range []string{"creative/" + region, "world/DIM1/" + region, "world_nether/DIM-1/" + region, "world/dimensions/minecraft/plots/" + region} {
		folder := strings.TrimSuffix(strings.TrimSuffix(file, "/"+region), "/DIM-1")
		exported := tree{"bukkit.yml": "", "world/level.dat": "main", "world/" + overworld + region: "home", serverspec.SoftwareFile: "x", file: "exported"}
		h := newHarness(t, exported, nil)
		h.succeeds("export survival out.zip --world "+folder, "Exported")
		changed := maps.Clone(exported)
		changed[file] = "changed"
		changed.Write(t, h.claim)
		h.fails("import survival out.zip", "--into")
		changed.Expect(t, h.claim)
		undo := h.replaces("import survival out.zip --into " + folder)
		h.expectInUse(exported)
		h.replaces(undo)
		h.expectInUse(changed)
	}
}

func TestImportRefusesAnUnsuitableDestinationBeforeTheStop(t *testing.T) {
	onClaim := tree{"world/level.dat": "l", "world_nether/DIM-1/" + region: "n", "arena/" + region: "a", "plugins/a.jar": "j"}
	h := newHarness(t, onClaim, tree{"map/" + region: "m", "end/DIM1/" + region: "e", "Arena/level.dat": "a"})
	pod := h.startWorld()
	for arguments, want := range map[string]string{
		"map --into plugins":           "not the folder of a world",
		"map --into /":                 "not the folder of a world",
		"map --into replaced-worlds/x": "not the folder of a world",
		"map --into plugins/a.jar":     "is not a folder",
		"map --into world_nether":      `in the folders ["DIM-1"]`,
		"end --into arena":             `has it in ["DIM1"]`,
		"end --into world":             "single dimension",
		"end --into world/DIM1":        "the folder of one dimension",
		"Arena --world Arena":          `--into "arena"`,
		"--undo plugins":               "is not a world that an import or an update replaced",
		"map --undo replaced-worlds/x": "unexpected argument",
		"--undo=":                      "the value of --undo is empty",
		"map --undo=":                  "the value of --undo is empty",
	} {
		h.fails("import survival --restart "+arguments, want)
	}
	if onClaim.Expect(t, h.claim); len(h.pods) > 0 {
		t.Error("an import got past its dry run")
	}
	h.must(h.client.Delete(t.Context(), pod))
	h.succeeds("import survival end --force", "into world/")
	h.succeeds("import survival Arena --into world", "into world/")
}

func TestImportComparesVersions(t *testing.T) {
	for name, test := range map[string]struct{ world, server, flags, want string }{
		"a newer world":     {"26.1.2", "1.21.4", "--restart", "^error: .*26.1.2.*1.21.4.*--force"},
		"a newer patch":     {"1.21.10", "1.21.9", "", "^error: "},
		"forced":            {"26.1.2", "1.21.4", "--force", "^Imported.*\n$"},
		"the same version":  {"26.1.2", "26.1.2", "", "^Imported.*\n$"},
		"an older world":    {"1.21.4", "26.1.2", "", "^Imported.*\n$"},
		"an unknown server": {"26.1.2", "LATEST", "", "^Imported.*\nWarning: .*26.1.2"},
		"a weekly snapshot": {"25w35a", "1.21.4", "", "^Imported.*\nWarning: .*25w35a"},
		"an unknown world":  {"", "1.21.4", "", "^Imported.*\nWarning: "},
	} {
		save := tree{"in/level.dat": filetree.Level(test.world)}
		for _, local := range []tree{save, {"in": tarOf(t, save)}} {
			h := newHarness(t, nil, local)
			h.changeSpec(`{"env": [{"name": "VERSION", "value": "` + test.server + `"}]}`)
			if said := h.run("import survival in " + test.flags); !regexp.MustCompile(test.want).MatchString(said) {
				t.Errorf("%s: import says %q, want %q", name, said, test.want)
			}
		}
	}
}

func TestImportComparesWithTheVersionThatTheGameReports(t *testing.T) {
	for world, want := range map[string]string{"1.21.7": "^Imported.*\n$", "26.1.2": "^Imported.*\nWarning: .*26.1.2.*reports 1.21.7"} {
		h := newHarness(t, nil, tree{"in/level.dat": filetree.Level(world)})
		h.group.Status.Game.Version = "1.21.7"
		h.changeSpec(`{"env": []}`)
		if said := h.run("import survival in"); !regexp.MustCompile(want).MatchString(said) {
			t.Errorf("import of %s says %q, want %q", world, said, want)
		}
	}
}

func TestUndoRefusesAWorldThatIsNewerThanTheServer(t *testing.T) {
	h := newHarness(t, tree{"replaced-worlds/x/world/level.dat": filetree.Level("26.1.2")}, nil)
	h.changeSpec(`{"env": [{"name": "VERSION", "value": "1.21.4"}]}`)
	h.fails("import survival --undo replaced-worlds/x", "from Minecraft 26.1.2")
	h.succeeds("import survival --undo replaced-worlds/x --force", "Moved")
}

func TestImportAndUndoKeepThePluginWorldsOfPaper26(t *testing.T) {
	const plots, arena, moon = "dimensions/minecraft/plots/" + region, "dimensions/minecraft/arena/" + region, "dimensions/pack/moon/" + region
	const version = "_version: 32"
	for _, test := range []struct{ file, terrain string }{{"bukkit.yml", overworld + region}, {"bukkit.yml", region}, {"config/paper-global.yml", region}} {
		file, terrain := test.file, test.terrain
		old := tree{file: version, "world/level.dat": "old", "world/" + overworld + region: "old", "world/" + plots: "builds", "world/" + arena: "old"}
		h := newHarness(t, old, tree{"map/level.dat": "new", "map/" + terrain: "new", "map/" + arena: "new", "map/" + moon: "new"})
		undo := h.replaces("import survival map")
		h.expectInUse(tree{
			file: version, "world/level.dat": "new", "world/" + terrain: "new", "world/" + plots: "builds", "world/" + arena: "new", "world/" + moon: "new",
		})
		h.replaces(undo)
		h.expectInUse(old)
	}
}

func TestImportReplacesTheDimensionsOfMods(t *testing.T) {
	h := newHarness(t, tree{"world/" + overworld + region: "old", "world/dimensions/mod/moon/" + region: "old"}, tree{"map/level.dat": "new"})
	h.replaces("import survival map")
	h.expectInUse(tree{"world/level.dat": "new"})
}

func TestImportGoesWhereTheNextStartLooks(t *testing.T) {
	h := newHarness(t, tree{"server.properties": "level-name=world", "world/level.dat": "old"}, tree{"castle/level.dat": "new"})
	h.changeSpec(`{"server": {"properties": {"level-name": "season2"}}}`)
	h.succeeds("export survival out.zip", "Exported world ")
	h.succeeds("import survival castle", "into season2/")
	tree{"server.properties": "level-name=world", "world/level.dat": "old", "season2/level.dat": "new"}.Expect(t, h.claim)
	h.succeeds("export survival out.zip", "Exported season2 ")
}

func TestImportGoesToTheWorldThatARemovedLevelNameRestores(t *testing.T) {
	h := newHarness(t, tree{
		"server.properties": "level-name=event\nmanagement-server-host=127.0.0.1", "world/level.dat": "old", "event/level.dat": "event",
		serverspec.SettingsFile: `{"server.properties": {"level-name": {"written": ["event"]}}}`,
	}, tree{"castle/level.dat": "new"})
	h.succeeds("export survival out.zip", "Exported world ")
	h.succeeds("import survival castle", "into world/")
}

func TestImportWarnsOfAGuessedEncoding(t *testing.T) {
	const legacy = "w/\x95\x5c.zip"
	var withUnicode bytes.Buffer
	archive := zip.NewWriter(&withUnicode)
	extra := append(binary.LittleEndian.AppendUint32([]byte("up\x0e\x00\x01"), crc32.ChecksumIEEE([]byte(legacy))), "w/表.zip"...)
	_, first := archive.CreateHeader(&zip.FileHeader{Name: legacy, Extra: extra})
	_, second := archive.Create("w/" + region)
	h := newHarness(t, nil, tree{"plain": zipOf(t, tree{"w/" + region: "", legacy: ""})})
	h.must(first, second, archive.Close(), os.WriteFile("unicode", withUnicode.Bytes(), 0o600))

	h.fails("import survival plain --encoding russian", "such as cp850")
	h.succeeds("import survival plain", "If w/ò_.zip looks wrong, import the zip with --encoding")
	h.succeeds("import survival unicode", "Imported")
	tree{region: "", "表.zip": ""}.Expect(t, h.claim+"/world")
}

func TestLeftoverBukkitFileDoesNotHideTheNether(t *testing.T) {
	const converted, kept = "world/DIM-1/" + region, "world_nether/DIM-1/" + region
	for spec, want := range map[string]string{
		`{"env": [{"name": "TYPE", "value": "FABRIC"}]}`:                                   converted,
		`{"env": [{"name": "MODPACK_PLATFORM", "value": "MODRINTH"}]}`:                     converted,
		`{"server": {"flavor": "Vanilla"}}`:                                                converted,
		`{"server": {"flavor": "Fabric"}, "env": [{"name": "TYPE", "value": "ARCLIGHT"}]}`: kept,
		`{"server": {"flavor": "Custom"}, "env": [{"name": "TYPE", "value": "CUSTOM"}]}`:   kept,
		`{"env": [{"name": "TYPE", "value": "PAPER"}]}`:                                    kept,
	} {
		h := newHarness(t, tree{"bukkit.yml": "", "world/level.dat": "old"}, tree{"in/w/level.dat": "l", "in/w_nether/DIM-1/" + region: "lava"})
		h.changeSpec(spec)
		h.succeeds("import survival in", "Imported")
		h.expectInUse(tree{"bukkit.yml": "", "world/level.dat": "l", want: "lava"})
	}
}

// Before 26.1, Paper keeps the dimension of a data pack in LEVEL_NAMESPACE_NAME.
const mine, moon = "_pack_mine/dimensions/pack/mine/" + region, "_pack_moon/dimensions/pack/moon/" + region

func TestDimensionsOfDataPacksMoveWithTheirWorld(t *testing.T) {
	old := tree{"bukkit.yml": "", "world/level.dat": "old", "world" + mine: "old", "world" + moon: "old", "world_of_fun/level.dat": "other"}
	source := tree{"in/w/level.dat": "new", "in/w_pack_mine/level.dat": "new", "in/w" + mine: "new"}
	want := tree{"bukkit.yml": "", "world/level.dat": "new", "world_pack_mine/level.dat": "new", "world" + mine: "new", "world_of_fun/level.dat": "other"}
	h := newHarness(t, old, source)
	for _, local := range []string{"in/w", "in"} {
		undo := h.replaces("import survival " + local)
		h.expectInUse(want)
		h.replaces(undo)
		h.expectInUse(old)
	}
	h.succeeds("export survival out.zip", "Exported")
	h.succeeds("put survival in/w/. world --replace-worlds", "The old worlds are kept")
	h.expectInUse(tree{"bukkit.yml": "", "world/level.dat": "new", "world_of_fun/level.dat": "other"})
	h.replaces("import survival out.zip")
	h.expectInUse(old)
}

func TestDimensionOfADataPackIsConvertedForOtherGames(t *testing.T) {
	h := newHarness(t, nil, tree{"in/w/level.dat": "new", "in/w_pack_mine/level.dat": "new", "in/w" + mine: "new"})
	h.succeeds("import survival in", "converted")
	h.expectInUse(tree{"world/level.dat": "new", "world/dimensions/pack/mine/" + region: "new"})
}

func TestDimensionOfADataPackIsMixedWithNoOtherWorld(t *testing.T) {
	onClaim := tree{"bukkit.yml": "", "world_pack_mine/level.dat": "a plugin's", "world" + moon: "left"}
	h := newHarness(t, onClaim, tree{"world/level.dat": "new", "world" + mine: "new"})
	h.fails("import survival world", "needs the folder world_pack_mine")
	h.fails("put survival world /", "would mix")
	onClaim.Expect(t, h.claim)
}
