// SPDX-License-Identifier: Apache-2.0

package prepare_test

import (
	"os"
	"strings"
	"testing"
	"time"

	"github.com/spawnery/spawnery-operator/internal/agent/prepare"
	"github.com/spawnery/spawnery-operator/internal/base/volume"
	"github.com/spawnery/spawnery-operator/internal/files"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/testing/filetree"
	"github.com/spawnery/spawnery-operator/internal/world/preflight"
	"github.com/spawnery/spawnery-operator/internal/world/worldcopy"
)

// shareDisk makes the claim a folder on a disk that has other data.
func (c *claim) shareDisk(bytes, others int64) {
	c.limitDisk(bytes - others)
	own := c.Measure
	c.Spec.Safeguard.ClaimBytes, c.Measure = bytes/4, func(directory string) volume.Space {
		return volume.Space{Size: volume.Amount{Bytes: bytes}, Free: own(directory).Free}
	}
}

func (c *claim) leaveFree(bytes int64) *claim {
	c.Measure = func(string) volume.Space {
		return volume.Space{Size: volume.Amount{Bytes: 100 * mebibyte}, Free: volume.Amount{Bytes: bytes}}
	}
	return c
}

func TestCopyOnASharedDiskLeavesTheMarginOfTheKubelet(t *testing.T) {
	for name, test := range map[string]struct {
		terrain, others int64
		isCopied        bool
	}{
		"a copy that would leave 5% free":     {6 * mebibyte, 26 * mebibyte, false},
		"a copy that would leave 15% free":    {6 * mebibyte, 22 * mebibyte, false},
		"a copy that leaves 20% free":         {6 * mebibyte, 20 * mebibyte, true},
		"a tiny copy on a disk that is tight": {1, 36 * mebibyte, true},
	} {
		t.Run(name, func(t *testing.T) {
			c := newClaim(t, paper).play("1.21.4", strings.Repeat("x", int(test.terrain)))
			c.shareDisk(40*mebibyte, test.others)
			if c.edit(variables{"VERSION": "26.1"}); test.isCopied {
				c.mustStart()
			} else {
				_ = c.expectHold(preflight.HoldNoRoomForCopy)
			}
			if got := c.copies() != ""; got != test.isCopied {
				t.Errorf("the world is copied: %t, want %t", got, test.isCopied)
			}
		})
	}
}

func TestClaimAsLargeAsTheDiskOfItsNodeIsSharedToo(t *testing.T) {
	c := newClaim(t, paper).play("1.21.4", strings.Repeat("x", 6*mebibyte))
	c.Spec.Safeguard.ClaimBytes, c.Measure = 40*mebibyte, func(string) volume.Space {
		return volume.Space{Size: volume.Amount{Bytes: 40 * mebibyte}, Free: volume.Amount{Bytes: 10 * mebibyte}, OfNode: true}
	}
	_ = c.edit(variables{"VERSION": "26.1"}).expectHold(preflight.HoldNoRoomForCopy)
}

func TestStartNeedsTwoReservesOnlyAfterTheDiskHasBeenFull(t *testing.T) {
	c := newClaim(t, paper).leaveFree(3 * mebibyte).mustStart()
	_ = c.leaveFree(mebibyte).expectHold(preflight.HoldDiskFull)
	_ = c.leaveFree(3 * mebibyte).expectHold(preflight.HoldDiskFull)
	c.leaveFree(4 * mebibyte).mustStart().leaveFree(3 * mebibyte).mustStart()

	// A save or the end of the game may free a little after the agent has stopped it.
	gauge := worldcopy.Gauge{Spec: c.Spec, Measure: c.leaveFree(mebibyte).Measure}
	for range 2 {
		_, err := gauge.Read(worldcopy.Reading{})
		must(t, err)
	}
	_ = c.leaveFree(3 * mebibyte).expectHold(preflight.HoldDiskFull)
}

func TestStartOnAFullDiskRemovesAnExpiredCopyAndNamesTheOthers(t *testing.T) {
	terrain := strings.Repeat("x", mebibyte)
	c := newClaim(t, paper).play("1.21.4", terrain).edit(variables{"TYPE": "PURPUR"}).mustStart().play("1.21.4", terrain)
	filetree.Tree{"replaced-worlds/imported/world/level.dat": terrain + terrain}.Write(t, c.Spec.DataDir)
	c.limitDisk(4 * mebibyte)
	kept := c.wait(6 * day).expectHold(preflight.HoldDiskFull).Copies
	if len(kept) != 2 || !strings.HasPrefix(kept[1].Describe(time.Now()), serverspec.CopyDir+" (1.0 MiB, 6 days old)") {
		t.Errorf("the hold names %+v, want both copies", kept)
	}
	c.wait(day).mustStart().expectCopies("")
	if removed := worldcopy.Removed(c.RunDir); len(removed) != 1 || read(t, c.path("replaced-worlds/imported/world/level.dat")) == "" {
		t.Errorf("the agent learns of the removal of %+v, want one copy", removed)
	}
}

func TestCopyOfRelease080ExpiresToo(t *testing.T) {
	c := newClaim(t, paper).edit(variables{"TYPE": "PURPUR"}).mustStart().convert("1.21.4", "played").wait(60 * day)
	c.leaveFree(10 * mebibyte).mustStart().expectCopies("first terrain")
	c.Spec.Safeguard.LastReady = c.Spec.Safeguard.Serial
	c.mustStart().expectCopies("")
}

func TestCopyForAnUpdateThatHasNotBeenReadyNeverExpires(t *testing.T) {
	for name, update := range map[string]func(*claim){
		"a game that crashes": func(c *claim) { c.edit(variables{"TYPE": "FORGE"}).mustStart() },
		"an update that takes over the copy of an untouched world": func(c *claim) {
			c.edit(variables{"TYPE": "FORGE"}).mustStart()
			must(c.t, worldcopy.MarkAllReady(c.Spec.DataDir, time.Now()))
			c.Spec.Safeguard.LastReady = c.Spec.Safeguard.Serial
			c.edit(variables{"TYPE": "FABRIC"}).mustStart()
		},
		"a mod that is lost within a pod that has been Ready": func(c *claim) {
			filetree.Tree{"mods/a.jar": "a"}.Write(c.t, c.Spec.DataDir)
			c.mustStart().play("1.21.4", "first terrain")
			must(c.t, os.Remove(c.path("mods/a.jar")))
			must(c.t, prepare.Run(c.t.Context(), c.Config))
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := newClaim(t, paper)
			update(c)
			c.convert("1.21.4", "half converted").wait(100 * day).leaveFree(10 * mebibyte).mustStart().expectCopies("first terrain")
		})
	}
}

func TestFrequentUpdatesLeaveNoCopyBeyondItsLifetime(t *testing.T) {
	c := newClaim(t, paper)
	for i := range 9 {
		c.edit(variables{"FORGE_VERSION": string(rune('1' + i))}).mustStart().play("1.21.4", string(rune('1'+i))).wait(4 * day)
	}
	c.expectCopies("7, 8")
}

func TestRollbackDoesNotTakeTheCopyOfAnEarlierUpdate(t *testing.T) {
	for name, test := range map[string]struct {
		between time.Duration
		want    string
	}{"a copy within its lifetime": {day, "To go further back, to before the update of 20"}, "an expired copy": {180 * day, "has no copy"}} {
		t.Run(name, func(t *testing.T) {
			c := newClaim(t, variables{"TYPE": "FABRIC", "VERSION": "1.21.4", "MODRINTH_PROJECTS": "create:1"})
			c.edit(variables{"MODRINTH_PROJECTS": "create:2"}).mustStart().play("1.21.4", "much play").wait(test.between)
			c.Spec.Safeguard.BackedUp = true
			c.edit(variables{"MODRINTH_PROJECTS": "create:3"}).mustStart().play("1.21.4", "damaged")
			said := c.serve(files.Request{Operation: files.Import, Replaced: serverspec.CopyDir})
			if got := read(t, c.path(region)); got != "damaged" || !strings.Contains(said, test.want) {
				t.Errorf("the rollback gives %q and prints %q, want a refusal with %q", got, said, test.want)
			}
		})
	}
}

func TestDryRunPredictsTheHoldAfterAModIsRemoved(t *testing.T) {
	c := newClaim(t, paper)
	filetree.Tree{"mods/a.jar": "a", "mods/notes.txt": "", "plugins/b.jar": "b"}.Write(t, c.Spec.DataDir)
	c.mustStart().play("1.21.4", strings.Repeat("x", 4*mebibyte))
	predicts := func(name string) bool {
		return strings.Contains(c.serve(files.Request{Operation: files.Remove, Paths: []string{name}, Folder: true, DryRun: true}), `"shortage"`)
	}
	if c.limitDisk(9 * mebibyte); predicts("mods/a.jar") {
		t.Error("the removal is refused although the copy fits")
	}
	c.limitDisk(7 * mebibyte)
	for name, want := range map[string]bool{"mods/a.jar": true, "mods": true, "mods/notes.txt": false, "plugins/b.jar": false} {
		if got := predicts(name); got != want {
			t.Errorf("the removal of %s predicts a hold: %t, want %t", name, got, want)
		}
	}
	must(t, os.Remove(c.path("mods/a.jar")))
	gauge := worldcopy.Gauge{Spec: c.Spec, Measure: c.Measure}
	if usage, err := gauge.Read(worldcopy.Reading{WithFiles: true}); err != nil || usage.GetLostMods() == "" {
		t.Errorf("after a shell has removed the mod, the agent reports %v: %v", usage, err)
	}
	_ = c.expectHold(preflight.HoldNoRoomForCopy)
}
