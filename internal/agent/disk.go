// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"context"
	"math"
	"os"
	"time"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/agent/worldcopy"
	"github.com/spawnery/spawnery-operator/internal/base/volume"
	"github.com/spawnery/spawnery-operator/internal/base/waiting"
	"github.com/spawnery/spawnery-operator/internal/files"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
)

const (
	// diskPollInterval is the time between two measurements of the world.
	diskPollInterval = 30 * time.Second
	// The free space is measured more often, and most often from tightPercent on.
	spacePollInterval = 10 * time.Second
	tightPollInterval = time.Second
	tightPercent      = 80
	// fullDiskPatience is how long the manager has to move the players and stop a world whose disk is full.
	fullDiskPatience = 30 * time.Second
	fullDiskWarning  = "The disk of this server is almost full. The server saves the world and shuts down."
)

// watchDisk measures a persistent world and its file system, until ctx is cancelled.
func (a *Agent) watchDisk(ctx context.Context) {
	if a.cfg.Spec.Ordinal == nil {
		return
	}
	gauge := diskGauge{dataDir: a.cfg.Spec.DataDir, claimBytes: a.cfg.Spec.Safeguard.ClaimBytes}
	for measuredAt := (time.Time{}); ; {
		s, _ := a.snapshot()
		now := a.clock.Now()
		isDue := now.Sub(measuredAt) >= diskPollInterval
		// A system call cannot be interrupted, and a volume that hangs must not delay the agent's exit.
		measured := make(chan *agentv1alpha1.DiskUsage, 1)
		go func() {
			measured <- gauge.read(a.cfg.MeasureDisk(gauge.dataDir), reading{wasReady: s.wasReady, withFiles: isDue, at: now})
		}()
		pause := spacePollInterval
		select {
		case usage := <-measured:
			a.updateState(func(s *state) { s.disk = usage })
			if usage.GetUsedPercent() >= tightPercent {
				pause = tightPollInterval
			}
		case <-ctx.Done():
			return
		}
		if isDue {
			measuredAt = now
			a.measureContent(ctx)
		}
		if waiting.Sleep(ctx, a.clock, pause) != nil {
			return
		}
	}
}

// diskGauge holds what lasts from one measurement to the next.
type diskGauge struct {
	dataDir    string
	claimBytes int64

	// lows counts the consecutive measurements below the reserve. A single one may be a temporary file.
	lows int
	full bool
	// emptyRuns counts the consecutive looks at which a game that was ready had written nothing.
	emptyRuns int
	// copySize is what a new copy of the worlds adds to the disk. It was measured when sizedAt was in use,
	// and a new copy could replace expendable others.
	copySize, sizedAt volume.Amount
	expendable        int
}

// reading says what a measurement includes.
type reading struct {
	wasReady, withFiles bool
	at                  time.Time
}

// read returns nil if the file system reports no size.
func (g *diskGauge) read(space volume.Space, with reading) *agentv1alpha1.DiskUsage {
	if space.Size.Bytes == 0 {
		return nil
	}
	if g.lows++; space.Fits(space.Reserve(g.claimBytes)) {
		g.lows = 0
	}
	g.full = g.lows > 1 || g.full && !space.Fits(space.StartReserve(g.claimBytes))
	if with.withFiles {
		g.sizeCopy(space, with.at)
		if g.emptyRuns++; !with.wasReady || !datadir.IsUnused(os.DirFS(g.dataDir)) {
			g.emptyRuns = 0
		}
	}
	return &agentv1alpha1.DiskUsage{
		UsedPercent: usedPercent(space), SizeBytes: space.Size.Bytes, Full: g.full, Unused: g.emptyRuns > 1,
		LacksRoomForCopy: g.copySize.Bytes > 0 && !space.Fits(g.copySize.Plus(space.StartReserve(g.claimBytes))),
	}
}

// sizeCopy visits each file of the worlds. It does so only if the disk is more than half full, and if its use
// has changed by a hundredth or other copies are expendable.
func (g *diskGauge) sizeCopy(space volume.Space, now time.Time) {
	used := space.Used()
	if space.Fits(used.Plus(space.StartReserve(g.claimBytes))) {
		g.copySize, g.sizedAt = volume.Amount{}, volume.Amount{}
		return
	}
	dir, err := files.Open(g.dataDir)
	if err != nil {
		return
	}
	defer dir.Close()
	expendable := worldcopy.Expendable(worldcopy.List(dir.FS()), now)
	if change := used.Bytes - g.sizedAt.Bytes; max(change, -change) < used.Bytes/100 && len(expendable) == g.expendable {
		return
	}
	// What cannot be read is left to the prepare container.
	g.copySize, _ = worldcopy.Size(dir.Root, worldcopy.Paths(dir, datadir.MainWorld(dir.FS()))...)
	for _, old := range expendable {
		replaced, _ := worldcopy.Size(dir.Root, old.Folder)
		g.copySize = g.copySize.Minus(replaced)
	}
	g.sizedAt, g.expendable = used, len(expendable)
}

// usedPercent counts space or inodes, whichever is fuller.
func usedPercent(space volume.Space) int32 {
	used := space.Used()
	share := float64(used.Bytes) / float64(space.Size.Bytes)
	if space.Size.Files > 0 {
		share = max(share, float64(used.Files)/float64(space.Size.Files))
	}
	return int32(max(1, math.Ceil(100*share)))
}

// guardDisk warns the players and saves the world while the save still fits. The manager then stops the
// server. If it does not, the agent keeps the game stopped until there is room again.
func (a *Agent) guardDisk(ctx context.Context) {
	endangered := func(s state) bool { return s.disk.GetFull() && !s.stopping }
	for a.waitForState(ctx, nil, func(s state) bool { return endangered(s) && s.game.Presence.Loaded() }) && ctx.Err() == nil {
		a.log.Info("the disk is almost full, so the world is saved and stopped")
		// The stop must not wait for a game that cannot show the warning.
		_ = a.broadcast(ctx, fullDiskWarning)
		if err := a.save(ctx, saveTimeout); err != nil {
			a.log.Info("the world was not saved", "cause", err.Error())
		}
		stopCtx, cancel := context.WithCancel(ctx)
		go func() {
			defer cancel()
			a.waitForState(stopCtx, nil, func(s state) bool { return !endangered(s) })
		}()
		if waiting.Sleep(stopCtx, a.clock, fullDiskPatience) == nil {
			a.keepRequestingStop(stopCtx)
		}
		cancel()
	}
}
