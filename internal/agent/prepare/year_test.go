// SPDX-License-Identifier: Apache-2.0

package prepare_test

import (
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/base/volume"
	"github.com/spawnery/spawnery-operator/internal/files"
	"github.com/spawnery/spawnery-operator/internal/manager/starts"
	"github.com/spawnery/spawnery-operator/internal/testing/filetree"
	"github.com/spawnery/spawnery-operator/internal/world/preflight"
	"github.com/spawnery/spawnery-operator/internal/world/worldcopy"
)

var years = flag.Int("years", 8, "number of simulated years of a growing world, each with its own seed")

// year is a careless owner's world that grows, on a claim or on a shared disk. The owner acts only when the world is down.
type year struct {
	*claim

	random *rand.Rand
	gauge  worldcopy.Gauge
	today  int
	// readyOn has the day on which a game was first Ready after each copy, by the copy's terrain.
	readyOn map[string]int
	// changes counts the updates and the saves, and mods the jars that are left.
	changes, mods int
}

func TestWorldIsDownForSpaceOnlyIfItsOwnDataAndProtectedCopiesFillTheDisk(t *testing.T) {
	for seed := range *years {
		t.Run("seed "+strconv.Itoa(seed), func(t *testing.T) {
			t.Parallel()
			y := year{claim: newEmptyClaim(t), random: rand.New(rand.NewPCG(uint64(seed), 0)), readyOn: map[string]int{}, mods: 8}
			for mod := range y.mods {
				filetree.Tree{fmt.Sprintf("mods/%d.jar", mod): "jar"}.Write(t, y.Spec.DataDir)
			}
			if y.limitDisk(2 * mebibyte); seed%2 == 1 {
				y.shareDisk(8*mebibyte, 5*mebibyte)
			}
			y.edit(paper)
			y.restart()
			for growth := 2<<10 + y.random.IntN(6<<10); y.today < 365 && y.grow(growth); {
				y.takeStep()
			}
		})
	}
}

// grow lets some days pass. It returns false once the world's own data fill the disk.
func (y *year) grow(bytesPerDay int) bool {
	days := 1 + y.random.IntN(20)
	y.today += days
	y.wait(time.Duration(days) * day)
	filetree.Tree{fmt.Sprintf("world/region/r.1.%d.mca", y.today): strings.Repeat("x", days*bytesPerDay)}.Write(y.t, y.Spec.DataDir)
	if _, isFull := y.measure(); isFull {
		return y.restart()
	}
	return true
}

// takeStep makes a change only if the manager or the command would let the world stop for it.
func (y *year) takeStep() {
	lacksRoom, _ := y.measure()
	switch y.random.IntN(4) {
	case 0:
		if !lacksRoom {
			y.edit(variables{"FORGE_VERSION": strconv.Itoa(y.changes)})
			y.restart()
		}
	case 1:
		removal := files.Request{Operation: files.Remove, Paths: []string{fmt.Sprintf("mods/%d.jar", y.mods-1)}, DryRun: true}
		if y.mods > 0 && y.serve(removal) == "" {
			removal.DryRun, y.mods = false, y.mods-1
			y.serve(removal)
			y.restart()
		}
	case 2:
		y.restart()
	case 3:
		filetree.Tree{fmt.Sprintf("mods/%d.jar", y.mods): "jar"}.Write(y.t, y.Spec.DataDir)
		y.mods++
	}
}

// measure returns whether the agent reports that a copy lacks room, and that the disk is full.
func (y *year) measure() (bool, bool) {
	_, firstErr := y.gauge.Read(worldcopy.Reading{At: time.Now()})
	usage, err := y.gauge.Read(worldcopy.Reading{WithFiles: true, At: time.Now()})
	must(y.t, errors.Join(firstErr, err))
	return usage.GetLacksRoomForCopy(), usage.GetFull()
}

// restart returns false if the world stays down although it has no copy left.
func (y *year) restart() bool {
	for {
		before := y.Measure(y.Spec.DataDir)
		err := y.start()
		hold, isHeld := errors.AsType[preflight.Hold](err)
		if !isHeld {
			must(y.t, err)
			y.checkMargin(before)
			y.becomeReady()
			return true
		}
		copies := y.checkHold(hold)
		if len(copies) == 0 {
			return false
		}
		y.serve(files.Request{Operation: files.Remove, Paths: []string{copies[0].Folder}, Folder: true})
	}
}

func (y *year) becomeReady() {
	y.changes++
	y.play("1.21.4", strconv.Itoa(y.changes))
	y.gauge = worldcopy.Gauge{Spec: y.Spec, RunDir: y.RunDir, Measure: y.Measure}
	for terrain := range strings.SplitSeq(y.copies(), ", ") {
		if _, known := y.readyOn[terrain]; !known {
			y.readyOn[terrain] = y.today
		}
	}
}

func (y *year) checkMargin(before volume.Space) {
	after := y.Measure(y.Spec.DataDir)
	isCopied := before.Free.Bytes-after.Free.Bytes > 32<<10
	if y.Spec.Safeguard.ClaimBytes != 0 && isCopied && 100*after.Free.Bytes < 15*after.Size.Bytes {
		y.t.Fatalf("on day %d, a copy leaves %d%% of the shared disk free", y.today, 100*after.Free.Bytes/after.Size.Bytes)
	}
}

// checkHold is the invariant. It returns the copies on the claim.
func (y *year) checkHold(hold preflight.Hold) []worldcopy.Record {
	message := starts.Describe(&v1alpha1.Server{Namespace: "mc", Name: "survival-0"}, hold, time.Now())
	if hold.Cause != preflight.HoldDiskFull {
		y.t.Fatalf("on day %d, the world was stopped for a start that is held: %s", y.today, message)
	}
	if space := y.Measure(y.Spec.DataDir); space.Free.Bytes*25 > 2*mebibyte {
		y.t.Fatalf("on day %d, the world is down with %d bytes free", y.today, space.Free.Bytes)
	}
	copies := worldcopy.List(os.DirFS(y.Spec.DataDir))
	for _, copied := range copies {
		if age := y.today - y.readyOn[read(y.t, y.path(copied.Folder+"/"+region))]; age > 7 {
			y.t.Fatalf("on day %d, the world is down beside a copy that is %d days old", y.today, age)
		}
		if !strings.Contains(message, " old), run: kubectl spawnery files rm -r survival-0 "+copied.Folder+" -n mc") {
			y.t.Fatalf("on day %d, the message does not name %s: %s", y.today, copied.Folder, message)
		}
	}
	return copies
}
