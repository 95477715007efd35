// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"strings"
	"testing"
	"time"

	"github.com/spawnery/spawnery-operator/internal/agent/worldcopy"
	"github.com/spawnery/spawnery-operator/internal/base/volume"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/testing/filetree"
)

const diskBytes = 100 << 20

func diskWithFree(bytes int64) volume.Space {
	return volume.Space{Size: volume.Amount{Bytes: diskBytes}, Free: volume.Amount{Bytes: bytes}}
}

func TestVolumeWithoutFreeInodesIsFull(t *testing.T) {
	for free, want := range map[int64]int32{0: 100, 100: 91, 1000: 75} {
		space := diskWithFree(diskBytes / 4)
		space.Size.Files, space.Free.Files = 1024, free
		if got := usedPercent(space); got != want {
			t.Errorf("with %d free inodes, the use is %d%%, want %d%%", free, got, want)
		}
	}
}

func TestDiskIsFullFromTheReserveUntilTwiceTheReserve(t *testing.T) {
	gauge := diskGauge{dataDir: t.TempDir()}
	for i, step := range []struct {
		freeMiB int64
		want    bool
	}{{3, false}, {1, false}, {3, false}, {1, false}, {1, true}, {3, true}, {4, false}, {3, false}} {
		if got := gauge.read(diskWithFree(step.freeMiB<<20), reading{}).GetFull(); got != step.want {
			t.Errorf("measurement %d, with %d MiB free: full = %t, want %t", i, step.freeMiB, got, step.want)
		}
	}
}

func TestRoomForACopyCountsOnlyTheWorlds(t *testing.T) {
	terrain := strings.Repeat("x", 8<<20)
	world := filetree.Tree{"world/level.dat": "", "world/region/r.0.0.mca": terrain, "logs/latest.log": terrain}
	gauge := func() *diskGauge { return &diskGauge{dataDir: world.Write(t, t.TempDir())} }
	for freeMiB, want := range map[int64]bool{60: false, 13: false, 11: true} {
		if got := gauge().read(diskWithFree(freeMiB<<20), reading{withFiles: true}).GetLacksRoomForCopy(); got != want {
			t.Errorf("with %d MiB free, a copy of 8 MiB lacks room: %t, want %t", freeMiB, got, want)
		}
	}
	world[serverspec.CopyDir+"/world/region/r.0.0.mca"], world[serverspec.CopyDir+"/.spawnery-copy"] = terrain, `{"paths":["world"]}`
	updated := gauge()
	if !updated.read(diskWithFree(11<<20), reading{withFiles: true, at: time.Now()}).GetLacksRoomForCopy() {
		t.Error("the room of a copy that is kept counts as free")
	}
	if updated.read(diskWithFree(11<<20), reading{withFiles: true, at: time.Now().Add(worldcopy.SeriesGap)}).GetLacksRoomForCopy() {
		t.Error("the room of the copy that the next one replaces does not count")
	}
}

func TestClaimIsUnusedOnlyIfAReadyGameWritesNothing(t *testing.T) {
	for name, test := range map[string]struct {
		file           string
		wasReady, want bool
	}{
		"only prepared files":        {"config/paper-global.yml", true, true},
		"a game that still starts":   {"eula.txt", false, false},
		"a world":                    {"world/session.lock", true, false},
		"data in another format":     {"lobby.polar", true, false},
		"data beside prepared files": {"config/state.db", true, false},
	} {
		tree := filetree.Tree{"server.properties": "", serverspec.WorldMarkFile: "", test.file: ""}
		gauge := diskGauge{dataDir: tree.Write(t, t.TempDir())}
		look := func() bool {
			return gauge.read(diskWithFree(diskBytes), reading{wasReady: test.wasReady, withFiles: true}).GetUnused()
		}
		if first, second := look(), look(); first || second != test.want {
			t.Errorf("%s: the claim is unused at first: %t, and then: %t, want false and %t", name, first, second, test.want)
		}
	}
}
