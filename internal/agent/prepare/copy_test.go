// SPDX-License-Identifier: Apache-2.0

package prepare_test

import (
	"bytes"
	"context"
	"errors"
	"io"
	"os"
	"strings"
	"testing"
	"time"

	"k8s.io/utils/clock"

	"github.com/spawnery/spawnery-operator/internal/agent/fileserver"
	"github.com/spawnery/spawnery-operator/internal/agent/prepare"
	"github.com/spawnery/spawnery-operator/internal/base/volume"
	"github.com/spawnery/spawnery-operator/internal/files"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/testing/filetree"
	"github.com/spawnery/spawnery-operator/internal/world/preflight"
	"github.com/spawnery/spawnery-operator/internal/world/worldcopy"
	"github.com/spawnery/spawnery-operator/internal/world/worldmark"
)

var paper = variables{"TYPE": "PAPER", "VERSION": "1.21.4"}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestOnlyAnIrreversibleChangeMakesACopy(t *testing.T) {
	pack := variables{"TYPE": "MODRINTH", "MODRINTH_MODPACK": "example", "MODRINTH_VERSION": "a"}
	mods := variables{"TYPE": "FABRIC", "VERSION": "1.21.4", "MODRINTH_PROJECTS": "create, lithium"}
	for name, test := range map[string]struct {
		before, edit variables
		want         bool
	}{
		"no edit":                      {paper, nil, false},
		"another setting":              {paper, variables{"MOTD": "hello"}, false},
		"a newer version":              {paper, variables{"VERSION": "26.3"}, true},
		"a version that is unset":      {paper, variables{"VERSION": ""}, false},
		"the world's own version":      {variables{"TYPE": "PAPER"}, variables{"VERSION": "1.21.4"}, false},
		"the newest version":           {paper, variables{"VERSION": "LATEST"}, true},
		"another type":                 {paper, variables{"TYPE": "FABRIC"}, true},
		"the default type":             {paper, variables{"TYPE": ""}, true},
		"the type in other letters":    {paper, variables{"TYPE": "paper"}, false},
		"another release of a pack":    {pack, variables{"MODRINTH_VERSION": "b"}, true},
		"a pack that is unlocked":      {pack, variables{"MODRINTH_VERSION": ""}, false},
		"a mod excluded from a pack":   {pack, variables{"MODRINTH_EXCLUDE_FILES": "create"}, true},
		"a pack that ignores VERSION":  {variables{"TYPE": "AUTO_CURSEFORGE", "CF_FILE_ID": "1", "VERSION": "26.3"}, nil, false},
		"a mod that is added":          {mods, variables{"MODRINTH_PROJECTS": "create,lithium,sodium"}, false},
		"mods in another order":        {mods, variables{"MODRINTH_PROJECTS": "lithium\ncreate"}, false},
		"a mod that is removed":        {mods, variables{"MODRINTH_PROJECTS": "lithium"}, true},
		"a mod that is commented":      {mods, variables{"MODRINTH_PROJECTS": "lithium\n# create"}, true},
		"the last mod that is removed": {mods, variables{"MODRINTH_PROJECTS": ""}, true},
	} {
		t.Run(name, func(t *testing.T) {
			if got := newClaim(t, test.before).edit(test.edit).mustStart().copies(); (got == "first terrain") != test.want {
				t.Errorf("the copies hold %q, want one: %t", got, test.want)
			}
		})
	}
}

func TestAChangeOutsideOfTheVariablesMakesACopy(t *testing.T) {
	for name, change := range map[string]func(*claim){
		"an image with its own game": func(c *claim) { c.Spec.Software.Image = "images.test/modded:2" },
		"a jar that is deleted":      func(c *claim) { must(t, os.Remove(c.path("mods/create.jar"))) },
		"a value in a ConfigMap":     func(c *claim) { c.Environment = []string{serverspec.SourcePrefix + "FORGE_VERSION=2"} },
		"an older world without a record": func(c *claim) {
			must(t, os.Remove(c.path(serverspec.SoftwareFile)))
			c.convert("1.20.1", "first terrain")
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := newClaim(t, paper)
			c.Environment = []string{serverspec.SourcePrefix + "FORGE_VERSION=1"}
			filetree.Tree{"mods/create.jar": "jar"}.Write(t, c.Spec.DataDir)
			change(c.mustStart().expectCopies("").play("1.21.4", "first terrain"))
			c.mustStart().expectCopies("first terrain")
		})
	}
}

func TestFirstStartAfterTheOperatorsUpgradeCopiesOnlyAfterAnEdit(t *testing.T) {
	for edited, want := range map[bool]string{false: "", true: "first terrain"} {
		c := newClaim(t, variables{"TYPE": "FABRIC", "VERSION": "LATEST", "MODRINTH_PROJECTS": "create"})
		must(t, os.Remove(c.path(serverspec.NotesFile)))
		filetree.Tree{serverspec.SoftwareFile: `{"started":{"image":"` + itzgImage + `","variables":{"TYPE":"FABRIC","VERSION":"LATEST"}}}`}.Write(t, c.Spec.DataDir)
		c.Spec.Safeguard.ModsEdited = edited
		c.mustStart().expectCopies(want).expectInstalled("VERSION", "1.21.4")
	}
}

func TestCopyHoldsEveryWorldAndNothingElse(t *testing.T) {
	c := newClaim(t, paper)
	worlds := filetree.Tree{
		"world_nether/DIM-1/region/r.0.0.mca": "nether", "creative/level.dat": "a plugin's world", "big/region/r.1.1.mca": "linked",
		"world/playerdata/ada.dat": "inventory", region: "first terrain", "world/level.dat": filetree.Level("1.21.4"),
	}
	worlds.Write(t, c.Spec.DataDir)
	imported := filetree.Tree{"world/level.dat": "what an import has replaced"}
	imported.Write(t, c.path("replaced-worlds/2027-01-01-000000"))
	filetree.Tree{"logs/latest.log": "log", "world/session.lock": "lock"}.Write(t, c.Spec.DataDir)
	must(t, os.Symlink("../big", c.path("world/DIM1")))

	// The game converts its files in place, so a hard link would change too.
	c.edit(variables{"VERSION": "26.1"}).mustStart().play("26.1", "converted")
	copied := filetree.Read(t, os.DirFS(c.path(serverspec.CopyDir)))
	for name, content := range worlds {
		if copied[name] != content {
			t.Errorf("the copy of %s is %q, want %q", name, copied[name], content)
		}
	}
	for name := range copied {
		if _, isWorld := worlds[name]; !isWorld && name != "world/DIM1" && !strings.HasPrefix(name, serverspec.InternalFileMarker) {
			t.Errorf("the copy has %s", name)
		}
	}
	c.wait(8 * day).edit(variables{"VERSION": "26.3"}).mustStart().expectCopies("converted")
	imported.Expect(t, c.path("replaced-worlds/2027-01-01-000000"))
}

func TestCopyIsReplacedOnlyAfterAGameHasBeenReady(t *testing.T) {
	c := newClaim(t, paper).edit(variables{"VERSION": "26.1"}).mustStart()
	c.mustStart().expectCopies("first terrain").convert("26.1", "half converted")
	c.wait(8*day).edit(variables{"VERSION": "26.2"}).mustStart().expectCopies("first terrain").play("26.2", "played")
	c.mustStart().expectCopies("first terrain")
	c.wait(8*day).edit(variables{"VERSION": "26.3"}).mustStart().expectCopies("played").convert("26.3", "perhaps played")

	// A recreated group does not know whether 26.3 has been Ready.
	c.Spec.Safeguard.LastReady, c.Spec.Safeguard.WatchedSince = 0, c.Spec.Safeguard.Serial+1
	c.wait(8*day).edit(variables{"TYPE": "PURPUR"}).mustStart().expectCopies("played, perhaps played").play("26.3", "last")
	c.wait(8 * day).edit(variables{"TYPE": "FOLIA"}).mustStart().expectCopies("last")
}

// forEachKindOfUpdate gives a test a claim, and a function that plays it with other software.
func forEachKindOfUpdate(t *testing.T, test func(c *claim, run func(software, terrain string))) {
	t.Helper()
	editing := func(name string) func(*claim, string) {
		return func(c *claim, value string) { c.edit(variables{name: value}) }
	}
	for name, choose := range map[string]func(c *claim, value string){
		"a server type":         editing("TYPE"),
		"a mod in a list":       editing("MODRINTH_PROJECTS"),
		"a release of a loader": editing("FORGE_VERSION"),
		"an image":              func(c *claim, value string) { c.Spec.Software.Image = "images.test/modded:" + value },
		"a value in a ConfigMap": func(c *claim, value string) {
			c.Environment = []string{serverspec.SourcePrefix + "FORGE_VERSION=" + value}
		},
		"a jar": func(c *claim, value string) {
			c.serve(files.Request{Operation: files.Remove, Paths: []string{"mods"}, Folder: true})
			filetree.Tree{"mods/" + value + ".jar": "jar"}.Write(c.t, c.Spec.DataDir)
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := newClaim(t, paper)
			run := func(software, terrain string) {
				choose(c, software)
				c.mustStart().play("1.21.4", terrain).mustStart()
			}
			run("forge", "intact")
			test(c.wait(8*day), run)
		})
	}
}

func TestUndoneUpdateKeepsTheCopyFromBeforeIt(t *testing.T) {
	forEachKindOfUpdate(t, func(c *claim, run func(software, terrain string)) {
		run("fabric", "damaged")
		c.expectCopies("intact").wait(30 * day)
		run("forge", "later")
		c.expectCopies("intact, damaged").wait(8 * day)
		run("quilt", "last")
		c.expectCopies("later")
	})
}

func TestSeriesOfUpdatesKeepsTheCopyFromBeforeTheFirst(t *testing.T) {
	forEachKindOfUpdate(t, func(c *claim, run func(software, terrain string)) {
		run("fabric", "damaged")
		run("quilt", "second")
		c.expectCopies("intact, damaged").wait(6 * day)
		run("neoforge", "third")
		c.expectCopies("intact, second").wait(6 * day)
		run("mohist", "fourth")
		c.expectCopies("second, third").wait(8 * day)
		run("magma", "last")
		c.expectCopies("fourth")
	})
}

// serve runs a request of kubectl spawnery files, and returns its messages.
func (c *claim) serve(request files.Request) string {
	c.t.Helper()
	var input, messages bytes.Buffer
	request.Mount, request.ClaimBytes = c.Spec.DataDir, c.Spec.Safeguard.ClaimBytes
	must(c.t, files.NewStream(nil, &input).Send(request))
	fileserver.Serve(c.t.Context(), fileserver.Config{In: &input, Out: io.Discard, Err: &messages, Clock: clock.RealClock{}, Measure: c.Measure})
	return messages.String()
}

// isRolledBack reports whether the messages of a request only confirm a rollback.
func isRolledBack(messages string) bool {
	return strings.HasPrefix(messages, `{"note":"The world is now as it was before the update of `) && strings.Count(messages, "\n") == 1
}

func TestRollbackAfterAnUndoLeadsToTheIntactWorld(t *testing.T) {
	forEachKindOfUpdate(t, func(c *claim, run func(software, terrain string)) {
		run("fabric", "damaged")
		run("forge", "still damaged")
		intact := worldcopy.List(os.DirFS(c.Spec.DataDir))[0].Folder
		rollback := files.Request{Operation: files.Import, Replaced: serverspec.CopyDir, DryRun: true}
		if got := c.serve(rollback); !strings.Contains(got, "use --undo "+intact+",") {
			c.t.Errorf("going back to the newest copy prints %q, want a refusal that names %s", got, intact)
		}
		if rollback.Force = true; c.serve(rollback) != "" {
			c.t.Error("--force is refused")
		}
		if got := c.serve(files.Request{Operation: files.Import, Replaced: intact}); !isRolledBack(got) || read(c.t, c.path(region)) != "intact" {
			c.t.Fatalf("going back to %s prints %q, and gives the world %q", intact, got, read(c.t, c.path(region)))
		}
		// The damaged copy is left over, and must not count as the first of the next series.
		c.mustStart().play("1.21.4", "good")
		run("quilt", "bad")
		run("magma", "worse")
		run("mohist", "worst")
		c.expectCopies("damaged, good, worse")
	})
}

func TestRollbackIsNotRefusedForAnOlderCopyThatOnlyHasTheSameSettings(t *testing.T) {
	for name, history := range map[string]func(*claim){
		"an unset VERSION stands for another version": func(c *claim) {
			c.edit(variables{"VERSION": "26.1"}).mustStart().play("26.1", "second")
			c.edit(variables{"VERSION": "26.3"}).mustStart().play("26.3", "third")
			c.edit(variables{"VERSION": ""}).mustStart().play("26.3", "fourth")
		},
		"an update is repeated after its rollback": func(c *claim) {
			c.edit(variables{"TYPE": "FABRIC"}).mustStart().play("1.21.4", "damaged")
			c.edit(variables{"TYPE": "PAPER"}).mustStart().play("1.21.4", "still damaged")
			c.serve(files.Request{Operation: files.Import, Replaced: worldcopy.List(os.DirFS(c.Spec.DataDir))[0].Folder})
			c.mustStart().play("1.21.4", "good").edit(variables{"TYPE": "FABRIC"}).mustStart().play("1.21.4", "damaged again")
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := newClaim(t, variables{"TYPE": "PAPER"})
			history(c)
			if got := c.serve(files.Request{Operation: files.Import, Replaced: serverspec.CopyDir, DryRun: true}); got != "" {
				t.Errorf("going back to the newest copy prints %q", got)
			}
		})
	}
}

func TestNewTerrainBeginsASeriesOfItsOwn(t *testing.T) {
	for name, mark := range map[string]func(*worldmark.Mark){
		"an imported world":  func(m *worldmark.Mark) { m.ID = "imported" },
		"a repaired terrain": func(m *worldmark.Mark) { m.Edit = "repaired" },
	} {
		t.Run(name, func(t *testing.T) {
			c := newClaim(t, paper).edit(variables{"TYPE": "FABRIC"}).mustStart().play("1.21.4", "new")
			root, err := os.OpenRoot(c.Spec.DataDir)
			must(t, err)
			changed := worldmark.Load(root.FS())
			mark(&changed)
			must(t, errors.Join(worldmark.Store(root, changed), root.Close()))
			c.edit(variables{"TYPE": "FORGE"}).mustStart().play("1.21.4", "damaged")
			c.edit(variables{"TYPE": "QUILT"}).mustStart().expectCopies("first terrain, new, damaged")
		})
	}
}

func TestUpdateWithoutACopyOfItsOwnContinuesTheSeries(t *testing.T) {
	terrain := strings.Repeat("x", 4*mebibyte)
	for name, update := range map[string]func(*claim){
		"the game before it was never Ready": func(c *claim) { c.wait(30 * day).edit(variables{"TYPE": "FORGE"}).mustStart() },
		"the owner has confirmed it": func(c *claim) {
			c.limitDisk(9 * mebibyte)
			c.play("1.21.4", "y"+terrain).edit(variables{"TYPE": "FORGE"})
			c.Spec.Safeguard.Confirmed = []string{c.expectHold(preflight.HoldNoRoomForCopy).Confirmation}
			c.mustStart().Measure = nil
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := newClaim(t, paper).play("1.21.4", terrain).edit(variables{"TYPE": "FABRIC"}).mustStart()
			update(c)
			c.expectCopies(terrain).play("1.21.4", "damaged").wait(6 * day)
			c.edit(variables{"TYPE": "QUILT"}).mustStart().expectCopies(terrain + ", damaged")
		})
	}
}

func TestUndoneUpdateDoesNotTakeTheRoomOfTheCopyFromBeforeItUntilThatExpires(t *testing.T) {
	terrain := strings.Repeat("x", 4*mebibyte)
	c := newClaim(t, paper).play("1.21.4", terrain)
	c.limitDisk(9 * mebibyte)
	c.edit(variables{"TYPE": "FABRIC"}).mustStart().play("1.21.4", "y"+terrain)
	_ = c.wait(6 * day).edit(variables{"TYPE": "PAPER"}).expectHold(preflight.HoldNoRoomForCopy)
	c.expectCopies(terrain).wait(2 * day).mustStart().expectCopies("y" + terrain)
}

func TestCopyThatTheOwnerHasRenamedStays(t *testing.T) {
	c := newClaim(t, paper).edit(variables{"VERSION": "26.1"}).mustStart().play("26.1", "second")
	must(t, os.Rename(c.path(serverspec.CopyDir), c.path("replaced-worlds/season-1")))
	c.edit(variables{"VERSION": "26.3"}).mustStart().expectCopies("second")
	if got := read(t, c.path("replaced-worlds/season-1/"+region)); got != "first terrain" {
		t.Errorf("the renamed copy holds %q", got)
	}
}

func TestInterruptedCopyDoesNotCount(t *testing.T) {
	c := newClaim(t, paper).edit(variables{"VERSION": "26.1"}).mustStart().play("26.1", "second").wait(8 * day).edit(variables{"VERSION": "26.3"})
	stopped, cancel := context.WithCancel(t.Context())
	cancel()
	if prepare.Run(stopped, c.Config) == nil {
		t.Fatal("the game may start after an interrupted copy")
	}
	// A killed container leaves its draft behind.
	filetree.Tree{".spawnery-import/copy/" + region: "sec"}.Write(t, c.expectCopies("first terrain").Spec.DataDir)
	must(t, fileserver.Settle(t.Context(), c.Spec.DataDir))
	c.mustStart().expectCopies("second")
}

func TestChangeWithoutRoomIsHeldUntilThereIsRoomOrAConfirmation(t *testing.T) {
	terrain := strings.Repeat("x", 4*mebibyte)
	c := newClaim(t, paper).play("1.21.4", terrain)
	// The copy would fit, but not beside the reserve.
	c.limitDisk(8*mebibyte + 200<<10)
	c.mustStart().edit(variables{"VERSION": "26.1"})
	hold := c.expectHold(preflight.HoldNoRoomForCopy)
	if hold.Subject != "the change from Minecraft 1.21.4 to 26.1" || hold.Missing == "" {
		t.Errorf("the hold is %+v, want the change and the missing room", hold)
	}
	c.limitDisk(9 * mebibyte)
	c.mustStart().expectCopies(terrain).play("26.1", "y"+terrain)
	c.wait(8*day).edit(variables{"VERSION": "26.2"}).mustStart().expectCopies("y"+terrain).play("26.2", terrain+terrain[:mebibyte/2])

	c.edit(variables{"VERSION": "26.3"})
	c.Spec.Safeguard.Confirmed = []string{hold.Confirmation}
	c.Spec.Safeguard.Confirmed = []string{c.expectHold(preflight.HoldNoRoomForCopy).Confirmation}
	c.expectCopies("y" + terrain).mustStart().expectCopies("y" + terrain)
}

func TestAGameDoesNotStartOnADiskThatCannotTakeASave(t *testing.T) {
	for name, free := range map[string]volume.Amount{"space": {Bytes: 96 << 10, Files: 4000}, "inodes": {Bytes: 8 * mebibyte, Files: 10}} {
		t.Run(name, func(t *testing.T) {
			c := newClaim(t, paper)
			c.Measure = func(string) volume.Space {
				return volume.Space{Size: volume.Amount{Bytes: 16 * mebibyte, Files: 4096}, Free: free}
			}
			_ = c.expectHold(preflight.HoldDiskFull)
		})
	}
}

// roomyClock frees the disk whenever the container waits.
type roomyClock struct {
	clock.RealClock

	size *int64
}

func (c roomyClock) NewTimer(time.Duration) clock.Timer {
	*c.size *= 2
	return c.RealClock.NewTimer(0)
}

func (c roomyClock) After(d time.Duration) <-chan time.Time { return c.NewTimer(d).C() }

func TestHoldIsReportedOnceAndThenEndsByItself(t *testing.T) {
	c, free := newClaim(t, paper), int64(1<<10)
	c.Measure = func(string) volume.Space {
		return volume.Space{Size: volume.Amount{Bytes: 16 * mebibyte}, Free: volume.Amount{Bytes: free}}
	}
	timer := roomyClock{size: &free}
	code, message := prepare.TerminationOf(prepare.RunOrWait(t.Context(), c.Config, timer))
	if hold := preflight.ParseHold(int32(code), message); hold.Cause != preflight.HoldDiskFull || free != 1<<10 {
		t.Fatalf("the first run ends with %d and %q, want the hold at once", code, message)
	}
	must(t, prepare.RunOrWait(t.Context(), c.Config, timer))
}

func TestOtherUUIDsAreHeldAfterTheGroupOrItsNetworkWasRecreated(t *testing.T) {
	for name, change := range map[string]func(*serverspec.Spec){
		"offline mode":  func(spec *serverspec.Spec) { spec.OnlineMode = false },
		"no forwarding": func(spec *serverspec.Spec) { spec.Forwarding = serverspec.ForwardingNone },
	} {
		t.Run(name, func(t *testing.T) {
			guarded, recreated := newClaim(t, paper), newClaim(t, paper)
			change(&guarded.Spec)
			guarded.mustStart()

			recreated.Spec.Safeguard.Guardians, recreated.Spec.Forwarding = "second", serverspec.ForwardingGame
			recreated.mustStart().Spec.Safeguard.Guardians = "third"
			change(&recreated.Spec)
			recreated.Spec.Safeguard.Confirmed = []string{recreated.expectHold(preflight.HoldOtherUUIDs).Confirmation}
			recreated.mustStart()
		})
	}
}

func TestWorldInAnotherFolderIsGuardedToo(t *testing.T) {
	for name, move := range map[string]func(*claim){
		"an argument":          func(c *claim) { c.Spec.WorldDir = "./worlds/" },
		"an absolute argument": func(c *claim) { c.Spec.WorldDir = c.path("worlds") },
		"bukkit.yml": func(c *claim) {
			filetree.Tree{"bukkit.yml": "settings:\r\n  world-container: 'worlds' # for Multiverse\r\n"}.Write(t, c.Spec.DataDir)
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := newClaim(t, variables{"TYPE": "PAPER"})
			must(t, os.RemoveAll(c.path("world")))
			filetree.Tree{"worlds/world/level.dat": filetree.Level("26.1")}.Write(t, c.Spec.DataDir)
			move(c)
			c.mustStart().expectInstalled("VERSION", "26.1")
			if err := c.edit(variables{"VERSION": "1.21.4"}).start(); err == nil {
				t.Error("1.21.4 may open a world of 26.1")
			}
		})
	}
}

func TestMountInTheWorldHoldsAnUpgradeFrom261(t *testing.T) {
	c := newEmptyClaim(t).edit(variables{"TYPE": "PAPER", "VERSION": "26.1.2"}).mustStart().play("26.1.2", "terrain")
	c.Spec.MountPoints = []string{"world/datapacks"}
	_ = c.mustStart().edit(variables{"VERSION": "26.3"}).expectHold(preflight.HoldMountInWorld)
}

func TestSidecarsMountInTheWorldHoldsNoUpgrade(t *testing.T) {
	c := newClaim(t, paper).edit(variables{"VERSION": "26.3"})
	c.Spec.MountPoints = []string{"world"}
	_ = c.expectHold(preflight.HoldMountInWorld)
	c.Spec.SidecarPoints = c.Spec.MountPoints
	c.mustStart()
}

func TestACopyThatComesTooLateReplacesNoOther(t *testing.T) {
	for lockedAfter, want := range map[time.Duration]string{time.Hour: "first terrain, later terrain", -time.Hour: "later terrain"} {
		c := newClaim(t, paper)
		filetree.Tree{"mods/a.jar": "", "world/session.lock": ""}.Write(t, c.Spec.DataDir)
		c.edit(variables{"VERSION": "1.21.8"}).mustStart().play("1.21.8", "terrain").mustStart().play("1.21.8", "later terrain").wait(8 * day)
		locked := time.Now().Add(lockedAfter)
		if err := errors.Join(os.Remove(c.path("mods/a.jar")), os.Chtimes(c.path("world/session.lock"), locked, locked)); err != nil {
			t.Fatal(err)
		}
		c.mustStart().expectCopies(want)
	}
}
