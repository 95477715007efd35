// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"context"
	"time"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/agent/crashfiles"
	"github.com/spawnery/spawnery-operator/internal/agent/players"
	"github.com/spawnery/spawnery-operator/internal/agent/upgrademark"
	"github.com/spawnery/spawnery-operator/internal/agent/vitals"
	"github.com/spawnery/spawnery-operator/internal/minecraft/gamelog"
)

// filesPollInterval is the longest time between two reads of the game's files.
const filesPollInterval = time.Second

// findings is what the game's files show. The fields change together, so that a new crash report is never
// reported with an older run's activity.
type findings struct {
	// errors is nil until the game has written an error.
	errors   *agentv1alpha1.GameErrors
	activity *agentv1alpha1.GameActivity
	lost     time.Duration
	lagging  bool
	// shutDown is true once the game has logged the end of its last save.
	shutDown bool
	// upgrades is true while a signal would interrupt an upgrade.
	upgrades bool
}

// followFiles keeps the findings up to date, until ctx is cancelled.
func (a *Agent) followFiles(ctx context.Context, files *crashfiles.Reader) {
	ticker := a.clock.NewTicker(filesPollInterval)
	defer ticker.Stop()
	follower := fileFollower{files: files, upgrade: upgradeEvidence{dataDir: a.cfg.Spec.DataDir, clock: a.clock}}
	follower.activity.Upgrade.Begun = upgrademark.IsSet(a.cfg.RunDir)
	for ctx.Err() == nil {
		before, _ := a.snapshot()
		found := follower.read(&before, a.clock.Now())
		if found.activity.GetSaving() {
			// The time of a save must not count towards a freeze.
			a.watcher.Heard()
		}
		a.markUpgrade(before.found.activity, found.activity)
		if found != before.found {
			a.updateState(func(s *state) { s.found = found })
		}
		ready := before.gameStatus().ready()
		a.waitForState(ctx, ticker.C(), func(s state) bool {
			return s.gameStatus().ready() != ready || s.game.Run != before.game.Run || s.stopping != before.stopping ||
				s.worksOnRequest() != before.worksOnRequest() || s.saves.unconfirmed != before.saves.unconfirmed
		})
	}
}

// fileFollower holds what lasts from one read to the next.
type fileFollower struct {
	files    *crashfiles.Reader
	lag      vitals.Lag
	activity vitals.Activity
	upgrade  upgradeEvidence
	run      int
	wasReady bool
}

// read does not search for errors while the game stays ready, because that is the expensive part.
func (f *fileFollower) read(s *state, now time.Time) findings {
	found, ready := s.found, s.gameStatus().ready()
	if s.game.Run != f.run {
		f.run, f.lag, f.wasReady = s.game.Run, vitals.Lag{}, false
	}
	if !ready || !f.wasReady {
		f.files.Scan(now)
	}
	found.errors = f.files.Observe(crashfiles.Game{Run: s.game.Run, Answers: s.game.Presence == players.Answering}, now)
	f.wasReady = ready
	logged := f.files.Follow(func(line []byte) {
		notice := gamelog.NoticeOf(line)
		f.lag.Add(notice, now)
		f.activity.Add(notice, now)
	})
	f.upgrade.collect(&f.activity.Upgrade, s.game, now)
	found.lost, found.lagging = f.lag.Measure(now)
	found.activity = f.activity.Observe(vitals.Sample{
		Now: now, World: s.spec.Ordinal != nil, Ready: ready, SaveAnnounced: s.game.Saving,
		Loaded: s.game.Presence.Loaded(), PodStopping: s.stopping,
		SaveRequested: s.worksOnRequest(), SaveUnconfirmed: s.saves.unconfirmed,
		// A stopping game closes its port first, and is not pinged.
		PortClosed: s.game.Presence == players.Absent || s.game.Presence == players.Stopping,
		CrashedAt:  found.errors.GetCrashReport().GetWrittenAt().AsTime(), FilesChanged: logged || found.errors != s.found.errors,
	})
	found.shutDown = f.activity.ShutDown()
	found.upgrades = f.activity.Upgrade.IsUnderWay(now) && !found.shutDown
	return found
}
