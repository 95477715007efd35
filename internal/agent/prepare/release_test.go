// SPDX-License-Identifier: Apache-2.0

package prepare_test

import (
	"os"
	"testing"

	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/testing/filetree"
)

func TestUnpinnedSoftwareStaysAtTheReleaseOfItsWorld(t *testing.T) {
	installed := filetree.Tree{
		".modrinth-modpack-manifest.json": `{"projectSlug":"example","versionId":"AbCd1234"}`,
		".curseforge-manifest.json":       "{\n  \"modId\" : 715572,\n  \"fileId\" : 5458414,\n  \"fileName\" : \"a.zip\"\n}",
		".ftb-installed":                  "119=12252\n",
		".gtnh-version":                   "GT_New_Horizons_2.7.4_Server_Java_17-21.zip\n",
	}
	for name, test := range map[string]struct {
		env            variables
		variable, want string
	}{
		"no VERSION":              {variables{"TYPE": "PAPER"}, "VERSION", "1.21.4"},
		"LATEST":                  {variables{"VERSION": "latest"}, "VERSION", "1.21.4"},
		"a version from projects": {variables{"VERSION_FROM_MODRINTH_PROJECTS": "true"}, "VERSION_FROM_MODRINTH_PROJECTS", "false"},
		"a Modrinth pack":         {variables{"TYPE": "MODRINTH", "MODRINTH_MODPACK": "example"}, "MODRINTH_VERSION", "AbCd1234"},
		"the VERSION of a pack":   {variables{"TYPE": "MODRINTH", "MODRINTH_MODPACK": "example"}, "VERSION", "LATEST"},
		"a CurseForge pack":       {variables{"TYPE": "AUTO_CURSEFORGE", "CF_SLUG": "atm9"}, "CF_FILE_ID", "5458414"},
		"an FTB pack":             {variables{"TYPE": "FTBA", "FTB_MODPACK_ID": "119"}, "FTB_MODPACK_VERSION_ID", "12252"},
		"GTNH":                    {variables{"TYPE": "GTNH"}, "SKIP_GTNH_UPDATE_CHECK", "true"},
	} {
		t.Run(name, func(t *testing.T) {
			c := newClaim(t, test.env)
			installed.Write(t, c.Spec.DataDir)
			// The container of the pod that has created the world restarts, and then a new pod starts.
			c.expectInstalled(test.variable, test.want).mustStart().expectInstalled(test.variable, test.want).expectCopies("")
		})
	}
}

func TestNewWorldGetsTheNewestRelease(t *testing.T) {
	c := newClaim(t, nil)
	must(t, os.RemoveAll(c.path("world")))
	c.mustStart().expectInstalled("VERSION", "LATEST")
}

func TestUnsetVersionStaysThroughEditsAndRestarts(t *testing.T) {
	c := newClaim(t, paper).edit(variables{"VERSION": "", "TYPE": "PURPUR"})
	c.Spec.Safeguard.Restart = "today"
	c.mustStart().expectInstalled("VERSION", "1.21.4")
	c.play("26.1 Snapshot 3", "").mustStart().expectInstalled("VERSION", "26.1-snapshot-3")
	c.play("1.21.5 Pre-Release 1", "").mustStart().expectInstalled("VERSION", "1.21.5-pre1")
}

func TestWorldThatRecordsNoVersionStaysAtItsLastOneOrIsCopied(t *testing.T) {
	c := newClaim(t, variables{"VERSION": "1.8.8"})
	filetree.Tree{"world/level.dat": "no version"}.Write(t, c.Spec.DataDir)
	c.edit(variables{"VERSION": ""}).mustStart().expectInstalled("VERSION", "1.8.8").expectCopies("")
	must(t, os.Remove(c.path(serverspec.SoftwareFile)))
	c.mustStart().expectCopies("first terrain")
}

func TestLatestMovesOnceAfterARestartOfTheGroup(t *testing.T) {
	c := newClaim(t, variables{"VERSION": "LATEST"})
	for _, next := range []struct{ restart, copied, version string }{{"monday", "first terrain", "26.1"}, {"friday", "26.1", "26.3"}} {
		c.Spec.Safeguard.Restart = next.restart
		c.wait(8*day).mustStart().expectCopies(next.copied).expectInstalled("VERSION", "LATEST")
		c.play(next.version, next.version).expectInstalled("VERSION", next.version)
	}
	c.mustStart().expectInstalled("VERSION", "26.3").expectCopies("26.1")
}

func TestAnotherPackDoesNotGetTheOldOnesRelease(t *testing.T) {
	c := newClaim(t, variables{"TYPE": "MODRINTH", "MODRINTH_MODPACK": "example"})
	filetree.Tree{".modrinth-modpack-manifest.json": `{"versionId":"AbCd1234"}`}.Write(t, c.Spec.DataDir)
	c.edit(variables{"MODRINTH_MODPACK": "other"}).mustStart().expectCopies("first terrain").expectInstalled("MODRINTH_VERSION", "")
}

func TestVersionFromASourceIsNotOverridden(t *testing.T) {
	c := newClaim(t, nil).mustStart()
	c.env = variables{"VERSION": "1.21.8"}
	c.expectInstalled("VERSION", "1.21.8")
}
