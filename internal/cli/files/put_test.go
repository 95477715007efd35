// SPDX-License-Identifier: Apache-2.0

package files

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

func TestPutMixesNoWorlds(t *testing.T) {
	server := tree{"plugins/a.jar": "a", "world/level.dat": "mine", "world/" + region: "mine"}
	for name, onClaim := range map[string]tree{
		"a generated world":        {"world/level.dat": "generated", "world/region/r.-1.0.mca": "generated"},
		"a Minestom world":         {"world/" + region: "built", "world/region/r.1.0.mca": "built"},
		"a Nether that is left":    {"world_nether/DIM-1/" + region: "old"},
		"the same names and sizes": {"world/level.dat": "mine", "world/" + region: "ours"},
	} {
		t.Run(name, func(t *testing.T) {
			h := newHarness(t, onClaim, tree{"old.tar": tarOf(t, server), "terrain/" + region: "map"})
			server.Write(t, "old")
			for _, sources := range []string{"old/. /", "old/world /", "--tar old.tar /", "terrain/. world", "old/world/level.dat old/world/region world"} {
				h.fails("put survival "+sources, "use files import")
			}
			h.fails("put survival old/world/. terrain/. new", "two worlds would be copied to new")
			onClaim.Expect(t, h.claim)
		})
	}
}

func TestRefusedPutChangesNothing(t *testing.T) {
	onClaim := tree{"a.json": "today", "world/level.dat": "today", "y": "file", "z/a": "in a folder"}
	for file, want := range map[string]string{"world/level.dat": "mix", "world/icon.png": "is in use", "y/a": "different file type", "z": "different file type"} {
		h := newHarness(t, onClaim, tree{"old/a.json": "last year", "old/" + file: "last year"})
		h.startWorld()
		if want != "is in use" {
			if h.fails("put survival old/. / --restart", want); len(h.pods) > 0 {
				t.Errorf("%s was refused only after the dry run", file)
			}
		}
		h.fails("put survival old/. /", want)
		onClaim.Expect(t, h.claim)
	}
}

func TestDryRunCountsAWorldThatIsNotSavedYet(t *testing.T) {
	h := newHarness(t, tree{"world/session.lock": ""}, tree{"world/level.dat": "mine"})
	h.startWorld()
	if h.fails("put survival world / --restart", "would mix"); len(h.pods) > 0 {
		t.Error("the copy got past its dry run")
	}
}

func TestInterruptedPutLeavesNoHalfWorldAndCanBeRepeated(t *testing.T) {
	terrain := strings.Repeat("r", 1<<20)
	world := tree{"level.dat": "l", region: terrain, "region/r.0.1.mca": terrain}
	for name, test := range map[string]struct {
		onClaim           tree
		arguments, folder string
	}{
		"the main world":       {tree{}, "map world", "world"},
		"beside a game":        {tree{"world/level.dat": "main"}, "map /", "map"},
		"the whole directory":  {tree{}, "map/. /", "."},
		"regions as a repair":  {tree{"world/level.dat": "l", "world/" + region: "damaged"}, "map/region world", "world"},
		"in place of the last": {tree{"world/level.dat": "old", "world/region/r.9.9.mca": "old"}, "map/. world --replace-worlds", "world"},
	} {
		t.Run(name, func(t *testing.T) {
			h := newHarness(t, test.onClaim, nil)
			if world.Write(t, "map"); test.folder == "map" {
				h.startWorld()
			}
			h.cutAfter = 3 << 19
			h.fails("put survival "+test.arguments, "repeat the command")
			test.onClaim.Expect(t, h.claim)
			h.cutAfter = 1 << 60
			h.succeeds("put survival "+test.arguments, "Copied")
			// The answer may have been lost.
			h.succeeds("put survival map/. "+test.folder, "Copied")
			world.Expect(t, h.claim+"/"+test.folder)
		})
	}
}

func TestPutIntoAWorldKeepsLinksAndPermissions(t *testing.T) {
	h := newHarness(t, tree{"world/level.dat": "l", "world/a": "-> ../shared", "shared": "old"}, tree{"a": "new"})
	h.must(os.Chmod(h.claim+"/shared", 0o600))
	h.succeeds("put survival a world/", "Copied 1 file")
	tree{"world/level.dat": "l", "world/a": "-> ../shared", "shared": "new"}.Expect(t, h.claim)
	if info, err := os.Stat(h.claim + "/shared"); err != nil || info.Mode() != 0o600 {
		t.Errorf("the file is %v, with the error %v", info, err)
	}
}

func TestPutReplacesWorldsWithTheirDimensionsAndTheirRecord(t *testing.T) {
	old := tree{"world/level.dat": "old", "world_nether/DIM-1/" + region: "old", "maps/world/level.dat": "map"}
	h := newHarness(t, old, tree{"new/world/level.dat": "new", "new/maps/world/level.dat": "new map", "stray/" + serverspec.SoftwareFile: "another's"})
	tree{serverspec.SoftwareFile: "old"}.Write(t, h.claim)
	h.succeeds("put survival stray/. /", "was left out")
	h.succeeds("cat survival "+serverspec.SoftwareFile, "old")
	kept := regexp.MustCompile(`replaced-worlds/[\d-]+`).FindString(h.run("put survival new/. / --replace-worlds"))
	h.expectInUse(tree{"world/level.dat": "new", "maps/world/level.dat": "new map"})
	h.succeeds("import survival --into maps/world --undo "+kept, "Moved")
	h.succeeds("import survival --undo "+kept, "Moved")
	h.expectInUse(old)
}

func TestOlderPodsGetNoRequestThatTheyWouldMisread(t *testing.T) {
	h := newHarness(t, tree{"world/level.dat": "old"}, tree{"old/world/level.dat": "new", "a": "a"})
	h.withoutRevision = []string{naming.ContainerFiles}
	for _, line := range []string{"put survival old/. /", "import survival old --into arena", "import survival --undo x", "export survival --single-player"} {
		h.fails(line, "upgrade the operator")
	}
	h.succeeds("put survival a /", "Copied 1 file")
	tree{"world/level.dat": "old", "a": "a"}.Expect(t, h.claim)

	h.withoutRevision, h.pods = []string{naming.ContainerAgent}, nil
	h.startWorld()
	if h.fails("put survival old/. / --restart", "would mix"); len(h.pods) != 1 || podspec.WritesFiles(h.pods[0]) {
		t.Errorf("want the dry run in one pod that only reads, got %v", h.pods)
	}
}
