// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"os"
	"time"

	"k8s.io/utils/clock"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/agent/players"
	"github.com/spawnery/spawnery-operator/internal/agent/upgrademark"
	"github.com/spawnery/spawnery-operator/internal/agent/vitals"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
)

// The pause between two scans of the world is scanPauseFactor times as long as a scan, within these bounds.
const (
	minScanPause    = 5 * time.Second
	maxScanPause    = time.Minute
	scanPauseFactor = 10
)

// upgradeEvidence finds the progress of a world upgrade that the log does not show.
type upgradeEvidence struct {
	dataDir string
	clock   clock.PassiveClock

	notifications int
	fingerprint   int64
	// nextScanAt is zero before the first scan of an upgrade.
	nextScanAt time.Time
}

func (e *upgradeEvidence) collect(upgrade *vitals.Upgrade, game players.Observation, now time.Time) {
	if game.UpgradeSteps != e.notifications {
		e.notifications = game.UpgradeSteps
		upgrade.Advance(now)
	}
	switch isFirst := e.nextScanAt.IsZero(); {
	case !upgrade.Begun, game.Presence.Loaded():
		e.nextScanAt = time.Time{}
	case isFirst:
		e.scan()
	case upgrade.NeedsEvidence(now) && !now.Before(e.nextScanAt) && e.scan():
		upgrade.Advance(now)
	}
}

// scan reports whether the world has changed since the last scan.
func (e *upgradeEvidence) scan() bool {
	began, before := e.clock.Now(), e.fingerprint
	// The game controls the directory. A link must not lead out of it.
	if root, err := os.OpenRoot(e.dataDir); err == nil {
		e.fingerprint = datadir.Fingerprint(root.FS())
		_ = root.Close()
	}
	e.nextScanAt = e.clock.Now().Add(min(max(minScanPause, scanPauseFactor*e.clock.Since(began)), maxScanPause))
	return e.fingerprint != before
}

// markUpgrade records the beginning and the end of an upgrade for the next agent in this pod.
func (a *Agent) markUpgrade(before, after *agentv1alpha1.GameActivity) {
	mark, begun := upgrademark.Clear, after.GetUpgrade() != nil
	if begun == (before.GetUpgrade() != nil) {
		return
	} else if begun {
		mark = upgrademark.Set
	}
	if err := mark(a.cfg.RunDir); err != nil {
		a.log.Error(err, "could not record the state of the world upgrade")
	}
}
