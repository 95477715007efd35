// SPDX-License-Identifier: Apache-2.0

package vitals

import (
	"cmp"
	"time"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/minecraft/gamelog"
)

const (
	// maxSaveTime and maxUpgradeTime limit the pause of the startup deadline. The manager's messages name them.
	maxSaveTime    = 15 * time.Minute
	maxUpgradeTime = 24 * time.Hour
	// deadAfter is how long a crashed game must show no progress.
	deadAfter = 30 * time.Second
	// upgradeStall is how long an upgrade may go without a further chunk.
	upgradeStall = time.Minute
	// stopDelay is how long a game that has logged its shutdown may still seem ready.
	stopDelay = 30 * time.Second
)

// Sample is what the agent knows about the game at one moment.
type Sample struct {
	Now time.Time
	// World is true if the game's files outlive its pod. No other save is worth waiting for.
	World             bool
	Ready, PortClosed bool
	// SaveAnnounced is true while the management protocol reports a save or a shutdown.
	SaveAnnounced bool
	// CrashedAt is the time of the latest crash report, in any run.
	CrashedAt time.Time
	// FilesChanged is true if the log or the crash report has changed since the last Sample.
	FilesChanged bool
}

// Activity follows what a game does while it is not ready. Its zero value is ready to use.
type Activity struct {
	// saveLoggedAt is zero unless the log shows an unfinished save.
	saveLoggedAt time.Time
	// shutDown is true once the log shows the end of that save.
	shutDown bool
	// chunks is the latest count of an upgrade, and upgradedAt the time at which it changed.
	chunks     int
	upgradedAt time.Time
	// savingSince and upgradingSince start the limits. Only a game that is ready again gets new ones.
	savingSince, upgradingSince time.Time
	quietSince                  time.Time
}

// Add records a notice, and ignores those that are about lag.
func (a *Activity) Add(notice gamelog.Notice, now time.Time) {
	switch notice.Kind {
	case gamelog.SaveBegan:
		a.saveLoggedAt, a.shutDown = now, false
	case gamelog.SaveEnded:
		a.saveLoggedAt, a.shutDown = time.Time{}, a.shutDown || !a.saveLoggedAt.IsZero()
	case gamelog.Upgrading:
		if notice.Amount != a.chunks {
			a.chunks, a.upgradedAt, a.upgradingSince = notice.Amount, now, cmp.Or(a.upgradingSince, now)
		}
	case gamelog.NoNotice, gamelog.FellBehind, gamelog.Stalled:
	}
}

// Observe returns nil if there is nothing to report.
func (a *Activity) Observe(s Sample) *agentv1alpha1.GameActivity {
	a.advance(s)
	activity := &agentv1alpha1.GameActivity{
		Saving:    a.saves(s) && within(a.savingSince, maxSaveTime, s.Now),
		Upgrading: within(a.upgradedAt, upgradeStall, s.Now) && within(a.upgradingSince, maxUpgradeTime, s.Now),
		Dead:      within(s.CrashedAt, gamelog.MaxShutdown, a.quietSince) && !within(a.quietSince, deadAfter, s.Now),
	}
	if activity.GetSaving() || activity.GetUpgrading() || activity.GetDead() {
		return activity
	}
	return nil
}

func (a *Activity) advance(s Sample) {
	switch {
	case s.Ready && within(a.saveLoggedAt, stopDelay, s.Now):
		*a = Activity{saveLoggedAt: a.saveLoggedAt}
	case s.Ready:
		*a = Activity{}
	case a.saves(s):
		a.savingSince = cmp.Or(a.savingSince, s.Now)
	}
	if s.FilesChanged || !s.PortClosed || a.quietSince.IsZero() {
		a.quietSince = s.Now
	}
}

func (a *Activity) saves(s Sample) bool {
	return s.World && !a.shutDown && (s.SaveAnnounced || !a.saveLoggedAt.IsZero())
}

func within(start time.Time, limit time.Duration, now time.Time) bool {
	return !start.IsZero() && now.Sub(start) < limit
}
