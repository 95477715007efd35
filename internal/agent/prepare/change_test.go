// SPDX-License-Identifier: Apache-2.0

package prepare_test

import (
	"errors"
	"os"
	"testing"
	"time"

	"github.com/spawnery/spawnery-operator/internal/agent/prepare"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/testing/filetree"
	"github.com/spawnery/spawnery-operator/internal/world/preflight"
)

func TestOnlyABackupForThisStartReplacesTheCopy(t *testing.T) {
	pack := variables{"TYPE": "AUTO_CURSEFORGE", "CF_SLUG": "example", "CF_FILE_ID": "1"}
	for name, change := range map[string]func(*claim){
		"another release":     func(c *claim) { c.edit(variables{"CF_FILE_ID": "2"}) },
		"the first exclusion": func(c *claim) { c.edit(variables{"CF_EXCLUDE_MODS": "create"}) },
		"an update":           func(c *claim) { c.Spec.Install.Update = 1 },
	} {
		for backedUp, want := range map[bool]string{true: "", false: "first terrain"} {
			t.Run(name, func(t *testing.T) {
				c := newClaim(t, pack)
				change(c)
				c.Spec.Safeguard.BackedUp = backedUp
				c.mustStart().expectCopies(want)
			})
		}
	}
}

// The kubelet runs the prepare container again when the node has restarted.
func TestBackupFromBeforeThePodsFirstGameReplacesNoLaterCopy(t *testing.T) {
	c := newClaim(t, paper).edit(variables{"VERSION": "26.3"})
	filetree.Tree{"mods/create.jar": "jar"}.Write(t, c.Spec.DataDir)
	c.Spec.Safeguard.BackedUp = true
	c.mustStart().convert("26.3", "played")
	must(t, errors.Join(os.Remove(c.path("mods/create.jar")), prepare.Run(t.Context(), c.Config)))
	c.expectCopies("played")
}

func TestLostJarIsCopiedWhateverCameBefore(t *testing.T) {
	for before, edit := range map[string]variables{
		"the last start changed nothing":     nil,
		"the last start was an update":       {"TYPE": "QUILT"},
		"the image installs one of the mods": {"MODRINTH_PROJECTS": "fabric-api"},
	} {
		for how, lose := range map[string]func(string) error{
			"deleted":  os.Remove,
			"disabled": func(name string) error { return os.Rename(name, name+".disabled") },
			"replaced": func(name string) error { return os.WriteFile(name, []byte("version 2"), 0o644) },
		} {
			t.Run(before+", "+how, func(t *testing.T) {
				c := newClaim(t, variables{"TYPE": "FABRIC", "VERSION": "1.21.4"})
				filetree.Tree{"mods/create.jar": "version 1", "plugins/a.jar": ""}.Write(t, c.Spec.DataDir)
				c.edit(edit).mustStart().play("1.21.4", "a month of building").wait(30 * day)
				copies := c.copies()
				must(t, os.Remove(c.path("plugins/a.jar")))
				c.mustStart().expectCopies(copies)
				must(t, lose(c.path("mods/create.jar")))
				c.mustStart().expectCopies("a month of building")
			})
		}
	}
}

func TestServerThatATemplateReplacesIsCopied(t *testing.T) {
	for layers, want := range map[string]string{serverspec.LayersFile: "built", "no-template": ""} {
		c := newClaim(t, variables{"TYPE": "CUSTOM", "CUSTOM_SERVER": "server.jar"})
		filetree.Tree{"server.jar": "version 1", layers: "{}"}.Write(t, c.Spec.DataDir)
		c.mustStart().play("1.21.4", "built").mustStart().expectCopies("")
		filetree.Tree{"server.jar": "version 2"}.Write(t, c.Spec.DataDir)
		c.mustStart().expectCopies(want)
	}
}

func TestJarThatTheImageHasReplacedCausesNoLateCopy(t *testing.T) {
	c := newClaim(t, variables{"TYPE": "FABRIC", "VERSION": "1.21.4", "MODRINTH_PROJECTS": "create"})
	filetree.Tree{"mods/create-1.jar": "", "world/session.lock": ""}.Write(t, c.Spec.DataDir)
	c.mustStart()
	must(t, os.Rename(c.path("mods/create-1.jar"), c.path("mods/create-2.jar")))
	must(t, os.Chtimes(c.path("world/session.lock"), time.Time{}, time.Now().Add(time.Minute)))
	c.play("1.21.4", "later").mustStart().expectCopies("")
}

func TestNewSeasonIsJudgedByItsOwnFolder(t *testing.T) {
	c := newClaim(t, paper)
	c.Spec.Properties = map[string]string{"level-name": "season2"}
	c.edit(variables{"VERSION": "1.21.1", "MODS": "a"}).mustStart()
	filetree.Tree{"season2/level.dat": filetree.Level("1.21.1")}.Write(t, c.Spec.DataDir)
	c.mustStart().Spec.Properties = map[string]string{"level-name": "world"}
	if hold := c.expectHold(preflight.HoldDowngrade); hold.Confirmation != "1.21.4-to-1.21.1" {
		t.Errorf("the hold is %+v", hold)
	}
}

func TestReturnToAnEarlierSeasonIsCopiedIfTheSoftwareHasChangedSince(t *testing.T) {
	for mods, want := range map[string]string{"a": "", "": "first terrain"} {
		c := newClaim(t, variables{"TYPE": "FABRIC", "VERSION": "1.21.4", "MODS": "a"})
		c.Spec.Properties = map[string]string{"level-name": "season2"}
		c.mustStart().edit(variables{"MODS": mods}).Spec.Safeguard.BackedUp = true
		filetree.Tree{"season2/level.dat": filetree.Level("1.21.4")}.Write(t, c.Spec.DataDir)
		c.mustStart().Spec.Safeguard.BackedUp = false
		filetree.Tree{"season2/region/r.0.0.mca": "played"}.Write(t, c.Spec.DataDir)
		c.Spec.Properties = map[string]string{"level-name": "world"}
		c.mustStart().expectCopies(want)
	}
}

func TestConfirmationWorksOnce(t *testing.T) {
	c := newClaim(t, paper).edit(variables{"VERSION": "1.21.1"})
	for _, want := range []string{"1.21.4-to-1.21.1", "1.21.4-to-1.21.1-2"} {
		if got := c.expectHold(preflight.HoldDowngrade).Confirmation; got != want {
			t.Fatalf("the hold asks for %q, want %q", got, want)
		}
		c.Spec.Safeguard.Confirmed = []string{want}
		// A pod that ends before its game has opened the world does not use it up.
		c.mustStart().mustStart().installs("VERSION")
		c.play("1.21.1", "older").edit(variables{"VERSION": "1.21.4"}).mustStart().play("1.21.4", "newer").edit(variables{"VERSION": "1.21.1"})
	}
}
