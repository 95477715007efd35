// SPDX-License-Identifier: Apache-2.0

package prepare_test

import (
	"archive/tar"
	"bytes"
	"io"
	"os"
	"testing"
	"testing/fstest"

	"k8s.io/utils/clock"

	"github.com/spawnery/spawnery-operator/internal/agent/fileserver"
	"github.com/spawnery/spawnery-operator/internal/agent/prepare"
	"github.com/spawnery/spawnery-operator/internal/files"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/testing/filetree"
	"github.com/spawnery/spawnery-operator/internal/world/preflight"
)

func TestSoftwareThatTheScriptsResolveStaysAtItsRelease(t *testing.T) {
	installed := filetree.Tree{".ftb-installed": "119=12252\n", ".gtnh-version": "GT_New_Horizons_2.7.4_Server_Java_17-21.zip\n"}
	for name, test := range map[string]struct {
		env                   variables
		variable, want, after string
	}{
		"no VERSION":              {variables{"TYPE": "SPIGOT"}, "VERSION", "1.21.4", "1.21.4"},
		"LATEST":                  {variables{"VERSION": "latest"}, "VERSION", "1.21.4", "latest"},
		"a version from projects": {variables{"VERSION_FROM_MODRINTH_PROJECTS": "true"}, "VERSION_FROM_MODRINTH_PROJECTS", "false", "true"},
		"the VERSION of a pack":   {variables{"TYPE": "MODRINTH", "MODRINTH_MODPACK": "example"}, "VERSION", "LATEST", "LATEST"},
		"an FTB pack":             {variables{"TYPE": "FTBA", "FTB_MODPACK_ID": "119"}, "FTB_MODPACK_VERSION_ID", "12252", ""},
		"GTNH":                    {variables{"TYPE": "GTNH"}, "SKIP_GTNH_UPDATE_CHECK", "true", ""},
		"Spiget":                  {variables{"TYPE": "PAPER", "SPIGET_RESOURCES": "1"}, "SPIGET_DOWNLOAD_TOLERANCE", "50000000", ""},
	} {
		t.Run(name, func(t *testing.T) {
			c := newEmptyClaim(t).edit(test.env).mustStart()
			installed.Write(t, c.Spec.DataDir)
			c.installs("VERSION")
			// The container of the pod that has created the world restarts, and then a new pod starts.
			c.play("1.21.4", "terrain").expectInstalled(test.variable, test.want).mustStart().expectInstalled(test.variable, test.want).expectCopies("")
			c.Spec.Install.Update = 1
			c.mustStart().expectCopies("terrain").expectInstalled(test.variable, test.after)
		})
	}
}

func TestNewWorldGetsTheNewestRelease(t *testing.T) {
	newEmptyClaim(t).edit(nil).mustStart().expectInstalled("VERSION", "LATEST")
}

func TestUnsetVersionStaysThroughEdits(t *testing.T) {
	c := newClaim(t, paper).edit(variables{"VERSION": "", "TYPE": "PURPUR"})
	c.mustStart().expectInstalled("VERSION", "1.21.4")
	c.play("1.21.5 Pre-Release 1", "").mustStart().expectInstalled("VERSION", "1.21.5-pre1")
	c.play("26.1 Snapshot 3", "").mustStart().expectInstalled("VERSION", "26.1-snapshot-3")
}

func TestWorldThatNamesNoVersionStaysAtItsLastOneOrIsHeld(t *testing.T) {
	c := newEmptyClaim(t).edit(variables{"VERSION": "1.8.8"}).mustStart()
	filetree.Tree{"world/level.dat": "no version", region: "terrain"}.Write(t, c.Spec.DataDir)
	c.edit(variables{"VERSION": ""}).mustStart().expectInstalled("VERSION", "1.8.8").expectCopies("")
	must(t, os.Remove(c.path(serverspec.SoftwareFile)))
	_ = c.expectHold(preflight.HoldUnknownVersion)
	c.edit(variables{"VERSION": "LATEST"}).mustStart().expectCopies("terrain")

	must(t, os.Remove(c.path(serverspec.SoftwareFile)))
	c.Spec.EnvFrom.Sources, c.Environment = []string{"Secret a"}, []string{serverspec.EnvFromPrefix(0) + "VERSION=1.8.8"}
	c.edit(variables{"VERSION": ""}).mustStart()
}

func TestDamagedLevelFileInstallsNoNewerRelease(t *testing.T) {
	for name, rest := range map[string]func(*claim){
		"the record names the version": func(*claim) {},
		"only the previous file does": func(c *claim) {
			filetree.Tree{"world/level.dat_old": filetree.Level("1.21.4")}.Write(t, c.Spec.DataDir)
			must(t, os.Remove(c.path(serverspec.SoftwareFile)))
		},
	} {
		for _, version := range []string{"", "LATEST"} {
			t.Run(name+" "+version, func(t *testing.T) {
				c := newClaim(t, variables{"TYPE": "PAPER", "VERSION": version}).mustStart()
				rest(c)
				must(t, os.Truncate(c.path("world/level.dat"), 0))
				c.mustStart().expectInstalled("VERSION", "1.21.4").expectCopies("")
			})
		}
	}
}

func TestImportOfAnOlderMapIsAnUpgradeOfThatMap(t *testing.T) {
	c := newClaim(t, variables{"TYPE": "PAPER"}).mustStart().play("1.21.4", "terrain")
	var input, messages bytes.Buffer
	must(t, files.NewStream(nil, &input).Send(files.Request{Operation: files.Import, Mount: c.Spec.DataDir}))
	archive := tar.NewWriter(&input)
	for name, content := range (filetree.Tree{"level.dat": filetree.Level("1.16.5"), "region/r.0.0.mca": "a castle"}) {
		must(t, archive.WriteHeader(&tar.Header{Name: files.ImportedWorld + "/" + name, Size: int64(len(content)), Mode: 0o644}))
		_, err := io.WriteString(archive, content)
		must(t, err)
	}
	must(t, archive.Close())
	fileserver.Serve(t.Context(), fileserver.Config{In: &input, Out: io.Discard, Err: &messages, Clock: clock.RealClock{}})
	// A backup from before the import does not have the map.
	c.Spec.Safeguard.BackedUp = true
	c.mustStart().expectInstalled("VERSION", "1.21.4").expectCopies("a castle")
}

func TestVersionFromASourceIsNotOverridden(t *testing.T) {
	c := newClaim(t, nil).mustStart()
	c.hidden = variables{"VERSION": "1.21.8"}
	c.expectInstalled("VERSION", "1.21.8").expectCopies("first terrain")
}

func TestOtherFilesBehindTheSameImageAreAChange(t *testing.T) {
	image := fstest.MapFS{"server.jar": {Data: []byte("first")}, "etc/hosts": {}, "proc/self/mountinfo": {Data: []byte("1 2 0:3 / /data rw\n")}}
	c := newEmptyClaim(t).edit(nil)
	c.Spec.Software.Image = "images.test/modded:latest"
	start := func(terrain string) *claim {
		must(t, prepare.CheckImage(t.Context(), c.mustStart().Config, prepare.ImageID(image)))
		return c.play("1.21.4", terrain)
	}
	start("first")
	image["etc/hosts"], image["data/world/level.dat"] = &fstest.MapFile{Data: []byte("another pod")}, &fstest.MapFile{}
	start("second").expectCopies("")
	image["server.jar"] = &fstest.MapFile{Data: []byte("other")}
	start("third").expectCopies("second")
	start("fourth").expectCopies("second")
}
