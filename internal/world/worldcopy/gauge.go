// SPDX-License-Identifier: Apache-2.0

package worldcopy

import (
	"errors"
	"fmt"
	"time"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/base/volume"
	"github.com/spawnery/spawnery-operator/internal/files"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
	"github.com/spawnery/spawnery-operator/internal/world/lastrun"
	"github.com/spawnery/spawnery-operator/internal/world/preflight"
)

// Gauge measures the disk of a running world, and removes expired copies before it calls the disk full.
type Gauge struct {
	Spec    serverspec.Spec
	RunDir  string
	Measure func(directory string) volume.Space

	// lows counts the consecutive measurements below the reserve. A single one may be a temporary file.
	lows int
	full bool
	// emptyRuns counts the consecutive looks at which a game that was ready had written nothing.
	emptyRuns int
	room      copyRoom
	lostMods  string
}

// copyRoom is the result of a visit to each file of the worlds and the copies.
type copyRoom struct {
	lacking bool
	kept    []preflight.KeptCopy
	// These describe the disk at that time.
	usedBytes, spareBytes int64
	copies                string
}

// Reading says what a measurement includes.
type Reading struct {
	WasReady, WithFiles bool
	At                  time.Time
}

// Read returns nil if the file system reports no size. An error means that an expired copy was not removed.
func (g *Gauge) Read(with Reading) (*agentv1alpha1.DiskUsage, error) {
	dir, err := files.Open(g.Spec.DataDir)
	if err != nil {
		return nil, err
	}
	defer dir.Close()
	disk := Disk{Dir: dir, Measure: g.Measure, ClaimBytes: g.Spec.Safeguard.ClaimBytes, Now: with.At}
	err = disk.Reclaim(g.RunDir)
	space := disk.Space()
	if space.Size.Bytes == 0 {
		return nil, err
	}
	if g.lows++; MissingForSave(space, disk.ClaimBytes, g.full) == "" {
		g.lows = 0
	}
	g.full = g.lows > 1
	disk.SetFull(g.full)
	if with.WithFiles {
		g.readFiles(disk, space)
		if g.emptyRuns++; !with.WasReady || !datadir.IsUnused(dir.FS()) {
			g.emptyRuns = 0
		}
	}
	return &agentv1alpha1.DiskUsage{
		UsedPercent: space.UsedPercent(), SizeBytes: space.Size.Bytes, Full: g.full, Unused: g.emptyRuns > 1,
		LacksRoomForCopy: g.room.lacking, LostMods: g.lostMods, Copies: toProto(g.room.kept), RemovedCopies: toProto(Removed(g.RunDir)),
	}, err
}

// readFiles visits each file only if the use of the disk has changed by a hundredth, if the copies have, or
// if a copy may no longer fit. New terrain takes its room twice.
func (g *Gauge) readFiles(disk Disk, space volume.Space) {
	data, used := disk.Dir.FS(), space.Used().Bytes
	copies := fmt.Sprint(disk.Folders(), len(Expendable(List(data), disk.Now)))
	change := used - g.room.usedBytes
	if max(change, -change) >= used/100 || copies != g.room.copies || !g.room.lacking && change > 0 && 2*change > g.room.spareBytes {
		g.room = copyRoom{usedBytes: used, copies: copies}
		g.room.lacking, g.room.spareBytes = disk.forecast()
		if g.room.lacking || space.UsedPercent() >= ShortPercent {
			g.room.kept = disk.Kept()
		}
	}
	if g.lostMods = ""; g.room.lacking {
		g.lostMods = lastrun.LostMods(data, lastrun.Jars(data), g.Spec.GameMounts())
	}
}

// MarkAllReady begins the lifetime of the copies in a data directory whose game has just become ready.
func MarkAllReady(dataDir string, now time.Time) error {
	dir, err := files.Open(dataDir)
	if err != nil {
		return err
	}
	defer dir.Close()
	for _, copied := range List(dir.FS()) {
		err = errors.Join(err, copied.MarkReady(dir, now))
	}
	return err
}

func toProto(copies []preflight.KeptCopy) []*agentv1alpha1.WorldCopy {
	var converted []*agentv1alpha1.WorldCopy
	for _, copied := range copies {
		converted = append(converted, &agentv1alpha1.WorldCopy{Folder: copied.Folder, Bytes: copied.Bytes, MadeAt: copied.MadeAt})
	}
	return converted
}
