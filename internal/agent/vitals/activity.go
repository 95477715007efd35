// SPDX-License-Identifier: Apache-2.0

package vitals

import (
	"cmp"
	"time"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/minecraft/gamelog"
)

const (
	// maxSaveTime limits the pause of the startup deadline. The manager's messages name it.
	maxSaveTime = serverspec.MaxSaveTime
	// deadAfter is how long a crashed game must show no progress.
	deadAfter = 30 * time.Second
	// stopDelay is how long a game that has logged its shutdown may still seem ready.
	stopDelay = 30 * time.Second
)

// Sample is what the agent knows about the game at one moment.
type Sample struct {
	Now time.Time
	// World is true if the game's files outlive its pod. No other save is worth waiting for.
	World             bool
	Ready, PortClosed bool
	// Loaded is true from the game's first answer until it stops.
	Loaded bool
	// PodStopping is true once the preStop hook has run.
	PodStopping bool
	// SaveAnnounced is true while the management protocol reports a save or a shutdown.
	SaveAnnounced bool
	// SaveRequested is true while the game works on a save or a stop that the agent has requested. The game
	// may still answer pings. SaveUnconfirmed is true if the last such request has not been confirmed.
	SaveRequested, SaveUnconfirmed bool
	// CrashedAt is the time of the latest crash report, in any run.
	CrashedAt time.Time
	// FilesChanged is true if the log or the crash report has changed since the last Sample.
	FilesChanged bool
}

// Activity follows what a game does while it is not ready. Its zero value is ready to use.
type Activity struct {
	Upgrade Upgrade

	// saveLoggedAt is zero unless the log shows an unfinished save.
	saveLoggedAt time.Time
	// shutDown is true once the log shows the end of that save.
	shutDown bool
	// worldOpen is true once the game has been seen to use its world while the pod stops.
	worldOpen bool
	// savingSince starts the limit. Only a game that is ready again gets a new one.
	savingSince time.Time
	quietSince  time.Time
}

// Add records a notice, and ignores those that are about lag.
func (a *Activity) Add(notice gamelog.Notice, now time.Time) {
	switch notice.Kind {
	case gamelog.SaveBegan:
		a.saveLoggedAt, a.shutDown = now, false
	case gamelog.SaveEnded:
		a.saveLoggedAt, a.shutDown = time.Time{}, a.shutDown || !a.saveLoggedAt.IsZero()
	case gamelog.Upgrading:
		a.Upgrade.countChunks(notice.Amount, now)
	case gamelog.UpgradeStep:
		a.Upgrade.Advance(now)
	case gamelog.NoNotice, gamelog.FellBehind, gamelog.Stalled:
	}
}

// Observe returns nil if there is nothing to report.
func (a *Activity) Observe(s Sample) *agentv1alpha1.GameActivity {
	a.advance(s)
	activity := &agentv1alpha1.GameActivity{
		Saving:  a.saves(s) && within(a.savingSince, maxSaveTime, s.Now),
		Upgrade: a.Upgrade.Report(),
		Dead:    within(s.CrashedAt, gamelog.MaxShutdown, a.quietSince) && !within(a.quietSince, deadAfter, s.Now),
		Unsaved: s.World && a.worldOpen && !a.shutDown,
	}
	activity.SaveUnconfirmed = activity.GetUnsaved() && s.SaveUnconfirmed
	if activity.GetSaving() || activity.GetUpgrade() != nil || activity.GetDead() || activity.GetUnsaved() {
		return activity
	}
	return nil
}

// ShutDown reports whether the log shows the end of the game's last save.
func (a *Activity) ShutDown() bool { return a.shutDown }

func (a *Activity) advance(s Sample) {
	switch {
	case a.goesOnSaving(s):
		a.savingSince = cmp.Or(a.savingSince, s.Now)
	case s.Ready && within(a.saveLoggedAt, stopDelay, s.Now):
		*a = Activity{saveLoggedAt: a.saveLoggedAt}
	case s.Ready:
		*a = Activity{}
	}
	if s.Loaded {
		a.Upgrade = Upgrade{}
	}
	a.worldOpen = a.worldOpen || s.PodStopping && a.usesWorld(s)
	if s.FilesChanged || !s.PortClosed || a.quietSince.IsZero() {
		a.quietSince = s.Now
	}
}

// goesOnSaving is false for a game that is ready, unless it works on a save that was requested.
func (a *Activity) goesOnSaving(s Sample) bool { return a.saves(s) && (s.SaveRequested || !s.Ready) }

// usesWorld is false while the image installs the game.
func (a *Activity) usesWorld(s Sample) bool {
	return !s.PortClosed || a.saves(s) || !a.Upgrade.progressAt.IsZero()
}

func (a *Activity) saves(s Sample) bool {
	return s.World && !a.shutDown && (s.SaveAnnounced || s.SaveRequested || !a.saveLoggedAt.IsZero())
}

func within(start time.Time, limit time.Duration, now time.Time) bool {
	return !start.IsZero() && now.Sub(start) < limit
}
