// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"context"
	"time"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/base/waiting"
	"github.com/spawnery/spawnery-operator/internal/world/worldcopy"
)

const (
	// diskPollInterval is the time between two measurements of the world.
	diskPollInterval = 30 * time.Second
	// The free space is measured more often, and most often when space is short.
	spacePollInterval = 10 * time.Second
	tightPollInterval = time.Second
	// fullDiskPatience is how long the manager has to move the players and stop a world whose disk is full.
	fullDiskPatience = 30 * time.Second
	fullDiskWarning  = "The disk of this server is almost full. The server saves the world and shuts down."
)

// watchDisk measures a persistent world and its file system, until ctx is cancelled.
func (a *Agent) watchDisk(ctx context.Context) {
	if a.cfg.Spec.Ordinal == nil {
		return
	}
	gauge := worldcopy.Gauge{Spec: a.cfg.Spec, RunDir: a.cfg.RunDir, Measure: a.cfg.MeasureDisk}
	for measuredAt := (time.Time{}); ; {
		s, _ := a.snapshot()
		now := a.clock.Now()
		isDue := now.Sub(measuredAt) >= diskPollInterval
		// A system call cannot be interrupted, and a volume that hangs must not delay the agent's exit.
		measured := make(chan *agentv1alpha1.DiskUsage, 1)
		go func() {
			usage, err := gauge.Read(worldcopy.Reading{WasReady: s.wasReady, WithFiles: isDue, At: now})
			if err != nil && isDue {
				a.log.Info("the expired copies of the world were not removed", "cause", err.Error())
			}
			measured <- usage
		}()
		pause := spacePollInterval
		select {
		case usage := <-measured:
			a.updateState(func(s *state) { s.disk = usage })
			if usage.GetUsedPercent() >= worldcopy.ShortPercent {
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

// markCopies begins the lifetime of the copies each time that a run of the game becomes ready.
func (a *Agent) markCopies(ctx context.Context) {
	for a.cfg.Spec.Ordinal != nil && a.waitForState(ctx, nil, func(s state) bool { return s.wasReady }) && ctx.Err() == nil {
		ready, _ := a.snapshot()
		// As in watchDisk, a volume that hangs must not delay the agent's exit.
		go func() {
			if err := worldcopy.MarkAllReady(a.cfg.Spec.DataDir, a.clock.Now()); err != nil {
				a.log.Info("the lifetime of the world's copies has not begun", "cause", err.Error())
			}
		}()
		a.waitForState(ctx, nil, func(s state) bool { return s.game.Run != ready.game.Run || !s.wasReady })
	}
}

// guardDisk warns the players and saves the world while the save still fits. The manager then stops the
// server. If it does not, the agent keeps the game stopped until there is room again.
func (a *Agent) guardDisk(ctx context.Context) {
	endangered := func(s state) bool { return s.disk.GetFull() && !s.disk.GetUnused() && !s.stopping }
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
