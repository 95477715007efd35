// SPDX-License-Identifier: Apache-2.0

package prepare_test

import (
	"os"
	"testing"

	"github.com/spawnery/spawnery-operator/internal/files"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/testing/filetree"
	"github.com/spawnery/spawnery-operator/internal/world/worldcopy"
)

func TestCopyHasTheJarsThatItsWorldHasRunWith(t *testing.T) {
	c, jars := newEmptyClaim(t).edit(variables{"TYPE": "FABRIC", "VERSION": "1.21.4"}), filetree.Tree{"a.jar": "removed", "b.jar": "replaced", "c.jar": "stays"}
	jars.Write(t, c.path("mods"))
	c.mustStart().play("1.21.4", "first terrain")
	dir, err := files.Open(c.Spec.DataDir)
	must(t, err)
	defer dir.Close()
	for _, jar := range []string{"mods/a.jar", "mods/b.jar"} {
		worldcopy.KeepJar(dir, jar)
		must(t, os.Remove(c.path(jar)))
	}
	filetree.Tree{"b.jar": "newer", "d.jar": "added"}.Write(t, c.path("mods"))

	c.mustStart().expectCopies("first terrain")
	if jars.Expect(t, c.path(serverspec.CopyDir+"/mods")); dir.Exists(worldcopy.RemovedJarsDir) {
		t.Error("the removed jars are kept twice")
	}
}
