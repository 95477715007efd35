// SPDX-License-Identifier: Apache-2.0

package servergroup

import (
	"cmp"
	"sync/atomic"
	"time"

	"github.com/spawnery/spawnery-operator/controllers/servergroup/boosting"
	"github.com/spawnery/spawnery-operator/internal/base/waiting"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/expectations"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/pdb"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/scaling"
	"github.com/spawnery/spawnery-operator/internal/manager/status"
	"github.com/spawnery/spawnery-operator/internal/manager/stopcheck"
)

// groupMemory is what the controller remembers about one group. A new leader starts without it.
type groupMemory struct {
	writes  expectations.Tracker
	version expectations.Version
	budget  pdb.Reconciler
	failing status.FailingWrites
	history writeHistory
	resync  resyncTimer
	// boosts delays the next attempt to write a scheduled boost.
	boosts boosting.Refusals
	// dryRun is the reported refusal of a Persistent group, or else its latest dry run.
	dryRun stopcheck.DryRun
	// triedSpec is the digest of the last spec that has passed its trial, or needs none.
	triedSpec string
	// hasInherited is true once no saved WorldAssignment is left for the group.
	hasInherited bool
	// consolidation has the timers that delay the retirement of a server with few players. A leader
	// change can therefore delay a consolidation, but never make it happen earlier.
	consolidation scaling.ConsolidationTimers
	// headroom is nil while the group is being observed, because the old one may be too high. The work
	// queue reads it.
	headroom atomic.Pointer[headroom]
}

// resyncTimer records a group's last resync. A reconcile between two resyncs may scale up immediately,
// but does not scale down for lack of demand. An interval of zero means resyncInterval.
type resyncTimer struct{ last time.Time }

// startIfDue reports whether a resync is due. If so, it records that the resync has started.
func (t *resyncTimer) startIfDue(interval time.Duration, now time.Time) bool {
	interval = cmp.Or(interval, resyncInterval)
	if now.Sub(t.last) < interval {
		return false
	}
	t.last = waiting.Align(now, interval)
	return true
}

// untilNext returns the time until the next resync.
func (t *resyncTimer) untilNext(interval time.Duration, now time.Time) time.Duration {
	return max(time.Millisecond, cmp.Or(interval, resyncInterval)-now.Sub(t.last))
}
