// SPDX-License-Identifier: Apache-2.0

package worldcopy_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/base/volume"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/testing/filetree"
	"github.com/spawnery/spawnery-operator/internal/world/worldcopy"
)

const diskBytes = 100 << 20

func diskWithFree(bytes int64) volume.Space {
	return volume.Space{Size: volume.Amount{Bytes: diskBytes}, Free: volume.Amount{Bytes: bytes}}
}

func newGauge(t *testing.T, tree filetree.Tree) *worldcopy.Gauge {
	t.Helper()
	return &worldcopy.Gauge{Spec: serverspec.Spec{DataDir: tree.Write(t, t.TempDir())}, RunDir: t.TempDir()}
}

func read(t *testing.T, gauge *worldcopy.Gauge, space volume.Space, with worldcopy.Reading) *agentv1alpha1.DiskUsage {
	t.Helper()
	gauge.Measure = func(string) volume.Space { return space }
	usage, err := gauge.Read(with)
	if err != nil {
		t.Fatal(err)
	}
	return usage
}

func TestVolumeWithoutFreeInodesIsFull(t *testing.T) {
	for free, want := range map[int64]int32{0: 100, 100: 91, 1000: 75} {
		space := diskWithFree(diskBytes / 4)
		space.Size.Files, space.Free.Files = 1024, free
		if got := read(t, newGauge(t, nil), space, worldcopy.Reading{}).GetUsedPercent(); got != want {
			t.Errorf("with %d free inodes, the use is %d%%, want %d%%", free, got, want)
		}
	}
}

func TestDiskIsFullFromTheReserveUntilTwiceTheReserve(t *testing.T) {
	gauge := newGauge(t, nil)
	for i, step := range []struct {
		freeMiB int64
		want    bool
	}{{3, false}, {1, false}, {3, false}, {1, false}, {1, true}, {3, true}, {4, false}, {3, false}} {
		if got := read(t, gauge, diskWithFree(step.freeMiB<<20), worldcopy.Reading{}).GetFull(); got != step.want {
			t.Errorf("measurement %d, with %d MiB free: full = %t, want %t", i, step.freeMiB, got, step.want)
		}
	}
}

func TestRoomForACopyCountsOnlyTheWorlds(t *testing.T) {
	terrain := strings.Repeat("x", 8<<20)
	world := filetree.Tree{"world/level.dat": "", "world/region/r.0.0.mca": terrain, "logs/latest.log": terrain}
	for freeMiB, want := range map[int64]bool{60: false, 13: false, 11: true} {
		if got := read(t, newGauge(t, world), diskWithFree(freeMiB<<20), worldcopy.Reading{WithFiles: true}).GetLacksRoomForCopy(); got != want {
			t.Errorf("with %d MiB free, a copy of 8 MiB lacks room: %t, want %t", freeMiB, got, want)
		}
	}
	world[serverspec.CopyDir+"/world/region/r.0.0.mca"], world[serverspec.CopyDir+"/.spawnery-copy"] = terrain, `{"paths":["world"]}`
	updated, now := newGauge(t, world), time.Now()
	if err := worldcopy.MarkAllReady(updated.Spec.DataDir, now); err != nil {
		t.Fatal(err)
	}
	small := volume.Space{Size: volume.Amount{Bytes: 32 << 20}, Free: volume.Amount{Bytes: 8 << 20}}
	if usage := read(t, updated, small, worldcopy.Reading{WithFiles: true, At: now}); !usage.GetLacksRoomForCopy() || len(usage.GetCopies()) != 1 {
		t.Errorf("the report is %v, want that a copy that is kept takes room", usage)
	}
	if read(t, updated, small, worldcopy.Reading{WithFiles: true, At: now.Add(worldcopy.Lifetime + time.Second)}).GetLacksRoomForCopy() {
		t.Error("the room of the copy that the next one replaces does not count")
	}
}

func TestOnlyAnExpiredCopyIsRemovedAndOnlyWhenSpaceIsShort(t *testing.T) {
	const record = `{"paths":["world"],"serial":7}`
	for name, test := range map[string]struct {
		folder      string
		readyBefore time.Duration
		freeMiB     int64
		want        bool
	}{
		"an expired copy":                {serverspec.CopyDir, 8 * 24 * time.Hour, 20, true},
		"an expired, earlier copy":       {serverspec.CopyDir + "-7", 8 * 24 * time.Hour, 20, true},
		"an expired copy with room":      {serverspec.CopyDir, 8 * 24 * time.Hour, 21, false},
		"a copy within its lifetime":     {serverspec.CopyDir, 6 * 24 * time.Hour, 0, false},
		"an update that was never Ready": {serverspec.CopyDir, 0, 0, false},
		"a copy that the owner renamed":  {serverspec.CopyDir + "-keep", 8 * 24 * time.Hour, 0, false},
		"what a rollback has set aside":  {"replaced-worlds/2026-01-01-000000", 8 * 24 * time.Hour, 0, false},
	} {
		t.Run(name, func(t *testing.T) {
			gauge := newGauge(t, filetree.Tree{test.folder + "/.spawnery-copy": record, test.folder + "/world/level.dat": "old"})
			now := time.Now().Add(60 * 24 * time.Hour)
			if test.readyBefore != 0 {
				mark := filepath.Join(filetree.Tree{test.folder + "/" + worldcopy.ReadyFile: ""}.Write(t, gauge.Spec.DataDir), test.folder, worldcopy.ReadyFile)
				if err := os.Chtimes(mark, time.Time{}, now.Add(-test.readyBefore)); err != nil {
					t.Fatal(err)
				}
			}
			removed := read(t, gauge, diskWithFree(test.freeMiB<<20), worldcopy.Reading{At: now}).GetRemovedCopies()
			_, err := os.Stat(filepath.Join(gauge.Spec.DataDir, test.folder))
			if isGone := err != nil; isGone != test.want || isGone != (len(removed) == 1 && removed[0].GetFolder() == test.folder) {
				t.Errorf("the copy is gone: %t, want %t; the report names %v", isGone, test.want, removed)
			}
		})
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
		gauge := newGauge(t, filetree.Tree{"server.properties": "", serverspec.WorldMarkFile: "", test.file: ""})
		look := func() bool {
			return read(t, gauge, diskWithFree(diskBytes), worldcopy.Reading{WasReady: test.wasReady, WithFiles: true}).GetUnused()
		}
		if first, second := look(), look(); first || second != test.want {
			t.Errorf("%s: the claim is unused at first: %t, and then: %t, want false and %t", name, first, second, test.want)
		}
	}
}
