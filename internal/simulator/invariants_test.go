// SPDX-License-Identifier: Apache-2.0

package simulator

import (
	"fmt"
	"slices"
	"time"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/backoff"
)

// recoveryTime is how long the manager may need to recover after a disruption. It is that long
// because, when the response to a write is lost, the manager waits half a minute for the write to
// appear in its cache.
const recoveryTime = 40 * time.Second

// invariant is a property of every run. Its check returns a description of a violation, or an empty
// string.
type invariant struct {
	name  string
	check func(c *groupChecker, e *event) string
}

// removalInvariants say which servers a group may remove. Unlike the other invariants, they also hold if
// edits and failures follow each other faster than the manager's cache.
var removalInvariants = []invariant{
	{"no player is disconnected before the drain deadline", checkDrainDeadline},
	{"no server is deleted while it may have players", checkDeletesOnlyEmpty},
	{"a shrinking group gives up a server that has never been Ready first", checkUnstartedGoFirst},
	{"a rollout respects maxUnavailable", checkMaxUnavailable},
	{"WhenEmpty retires only empty servers", checkWhenEmpty},
}

// invariants describe behaviour that a user can observe. They are written independently of the
// manager's rules.
var invariants = slices.Concat(removalInvariants, []invariant{
	{"an empty server is kept for the stabilization time", checkStabilization},
	{"an outage of a group's agents creates at most one server", checkGroupOutage},
	{"no action is taken while most agents are silent", checkChannelOutage},
	{"a new leader waits for the servers' reports", checkNewLeaderWaits},
	{"the ceiling is not exceeded", checkCeiling},
	{"no more servers are created than are missing", checkNoOverProvisioning},
	{"missing servers are created within one resync", checkScaleUpDelay},
	{"spareSlots are free again after a boot and a resync", checkSpareRestored},
	{"failed starts back off", checkBackoff},
	{"crashes never make a group give up", checkCrashesAreNoFailedStarts},
	{"crashes delay a server by 160 seconds at most", checkCrashDelay},
	{"a rollout retires no server before a new one has stayed up", checkStayedUp},
	{"a lost pod does not count as a failure", checkLostPodIsNoFailure},
	{"at constant load no scale-up follows a scale-down", checkScaleUpJustified},
	{"at constant load no scale-down follows a scale-up", checkScaleDownJustified},
	{"a rollout keeps enough servers available", checkMinAvailable},
	{"unneeded servers are deleted", checkIdleDeleted},
})

// invariantChecker is the observer that checks the invariants during a run.
type invariantChecker struct {
	invariants []invariant
	groups     map[*group]*groupChecker
	// violation is the first violation, or nil.
	violation *violation
	// revision is the sum of the groups' revisions at the last check. silentSince is the time since
	// which most agents of the network have not reported.
	revision    int
	silentSince time.Time
}

// violation describes a violated invariant.
type violation struct {
	at        time.Time
	group     string
	invariant string
	details   string
}

// String returns the time, the group and the details of the violation.
func (v *violation) String() string {
	return fmt.Sprintf("%s: group %s violated the invariant %q: %s", v.at.Format("Mon 15:04:05.000"), v.group, v.invariant, v.details)
}

// groupChecker holds the state that the checks need for one group.
type groupChecker struct {
	parent *invariantChecker
	w      *World
	g      *group
	// revision is the group's revision at the last check.
	revision int
	// actual is the group's real state after the last simulation step. limits come from the API
	// server, and cachedLimits from the manager's cache.
	actual               actualState
	limits, cachedLimits limits
	// before is the state at the start of the current reconcile. created counts the servers that
	// this reconcile created.
	before  actualState
	created int
	// extras counts the unneeded servers that were created at the group's very first start.
	extras int
	// These are the start times of three states that must not last long. shortSince: too few
	// servers are running or starting. belowSpareSince: too few seats are free. idleSince: a server
	// is unneeded. free and need are the free and the required seats at the last
	// checkSpareRestored.
	shortSince, belowSpareSince, idleSince time.Time
	free, need                             int
	// silentSince is the time since which no agent of the group has reported. createdWhileSilent
	// counts the servers created for demand since then.
	silentSince        time.Time
	createdWhileSilent int
	// failed counts consecutive failed server starts while the ServerGroup's metadata.generation is
	// failedGeneration. Servers that fail together count as one attempt. failedAt is the time of
	// the first failure in the last attempt.
	failed                     int
	failedAt                   time.Time
	failedServer               *server
	failedGeneration           int64
	lastScaleUp, lastScaleDown scaleAction
	// failedStarts counts the servers that have failed without having been Ready.
	failedStarts int
	// podChangedAt is the last time at which the manager found a new spec for the pods.
	podChangedAt time.Time
	// gate and onTrial come from the last plan.
	gate    model.Gate
	onTrial bool
	// disruptions counts events that justify a scale-up or a scale-down at any load.
	disruptions int
}

// scaleAction is a scale-up or a scale-down, with the group's state at that time.
type scaleAction struct {
	at time.Time
	// load counts the taken seats and the waiting players. offered counts all playable seats.
	load, offered int
	disruptions   int
	limits        limits
}

func newInvariantChecker(w *World) *invariantChecker {
	c := &invariantChecker{invariants: invariants, groups: map[*group]*groupChecker{}}
	for _, g := range w.groups {
		c.groups[g] = &groupChecker{parent: c, w: w, g: g}
	}
	return c
}

func (c *invariantChecker) observe(w *World, e *event) {
	switch {
	case c.violation != nil:
	case e.group != nil:
		c.checkGroup(c.groups[e.group], e)
	default:
		c.trackSilence(w)
		for _, g := range w.groups {
			c.checkGroup(c.groups[g], e)
		}
	}
}

// trackSilence records the time at which most agents of the network stopped reporting.
func (c *invariantChecker) trackSilence(w *World) {
	revision := 0
	for _, g := range w.groups {
		revision += g.revision
	}
	if revision != c.revision {
		c.revision = revision
		c.silentSince = trueSince(c.silentSince, w.now, w.mostAgentsSilent())
	}
}

func (c *invariantChecker) checkGroup(checker *groupChecker, e *event) {
	if e.kind == taskDone {
		if checker.revision == checker.g.revision {
			return
		}
		checker.revision = checker.g.revision
	}
	checker.update(e)
	for _, rule := range c.invariants {
		if details := rule.check(checker, e); details != "" {
			c.violation = &violation{checker.w.now, checker.g.config.Name, rule.name, details}
			return
		}
	}
}

// update records the state that the invariants compare with.
func (c *groupChecker) update(e *event) {
	switch e.kind {
	case planDecided:
		c.recordPlan(e)
	case serverCreated:
		c.created++
	case faultInjected, playerLostServer, podChanged:
		c.disruptions++
	case serverDeleted:
		c.recordDeletion(e.server)
	case serverRetired:
		if e.server.stored.Spec.RetireReason != v1alpha1.RetireConsolidation {
			c.disruptions++
		}
	case phaseChanged:
		c.recordPhase(e.server)
	case taskDone:
		c.actual = c.g.actualState()
		c.limits, c.cachedLimits = c.g.limits()
		c.silentSince = trueSince(c.silentSince, c.w.now, c.actual.noneReporting())
		if c.silentSince.IsZero() {
			c.createdWhileSilent = 0
		}
	case planApplied, serverUnretired, podDeleted, serverGone, playerSeated, playerJoined, playerLeft, playerHeld, playerRefused:
	}
}

func (c *groupChecker) recordPlan(e *event) {
	c.before = c.g.actualState()
	c.limits, c.cachedLimits = c.g.limits()
	c.created = 0
	c.gate, c.onTrial = e.reconcile.plan.Gate, e.reconcile.plan.Rollout.OnTrial
	if c.g.cached.Status.ObservedPodHash != c.g.podHash {
		c.podChangedAt = c.w.now
	}
}

func (c *groupChecker) recordDeletion(s *server) {
	if s.firstStart() && (s.outdated() || s.departing()) {
		// Its replacement is no additional server.
		c.createdWhileSilent = max(0, c.createdWhileSilent-1)
	}
	if s.firstStart() && s.outdated() {
		// Its replacement needs a whole boot.
		c.belowSpareSince = time.Time{}
	}
	if s.departing() {
		c.disruptions++
	}
}

// recordPhase handles a server's phase change. It counts failures, and it counts a disruption if a
// server stops or loses readiness without an action of the group.
func (c *groupChecker) recordPhase(s *server) {
	switch s.stored.Status.Phase {
	case v1alpha1.ServerFailed:
		c.disruptions++
		c.recordFailure(s)
	case v1alpha1.ServerReady:
		if !s.outdated() {
			c.failed = 0
		}
	case v1alpha1.ServerStarting:
		if !s.firstStart() {
			c.disruptions++
		}
	case v1alpha1.ServerTerminating:
		if s.stored.DeletionTimestamp == nil && s.stored.Spec.RetireReason == v1alpha1.RetireNone {
			c.disruptions++
		}
	case v1alpha1.ServerPending, v1alpha1.ServerRetiring, v1alpha1.ServerDraining:
	}
}

// recordFailure counts a failed attempt. A failure during the backoff belongs to the previous
// attempt.
func (c *groupChecker) recordFailure(s *server) {
	if s.stored.Status.ReadySince != nil {
		return
	}
	c.failedStarts++
	if c.failedGeneration != c.g.stored.Generation {
		c.failed, c.failedGeneration = 0, c.g.stored.Generation
	}
	if c.failed == 0 || !c.w.now.Before(c.failedAt.Add(c.backoffDelay())) {
		c.failed++
		c.failedAt, c.failedServer = c.w.now, s
	}
}

// trueSince returns the time since which a condition has been continuously true, or the zero time.
func trueSince(previous, now time.Time, holds bool) time.Time {
	switch {
	case !holds:
		return time.Time{}
	case previous.IsZero():
		return now
	}
	return previous
}

// lasted returns true if since is set and is more than limit ago.
func (c *groupChecker) lasted(since time.Time, limit time.Duration) bool {
	return !since.IsZero() && c.w.now.Sub(since) > limit
}

// undisturbed returns true while no fault or recent change disrupts the manager.
func (c *groupChecker) undisturbed() bool {
	m := &c.w.manager
	return m.leading && !c.w.now.Before(c.w.disruptedUntil.Add(recoveryTime)) &&
		!c.w.now.Before(m.leaderSince.Add(model.LeaderSyncTimeout+propagationDelay)) && c.limits == c.cachedLimits && c.parent.silentSince.IsZero()
}

// mayDelayScaleUp returns true while the manager is not required to react to missing seats.
func (c *groupChecker) mayDelayScaleUp() bool {
	return !c.undisturbed() || c.inBackoff() || c.actual.noneReporting() || c.w.manager.cachedChannel == model.ChannelDegraded
}

// inBackoff returns true while failed starts or crashes block the creation of servers.
func (c *groupChecker) inBackoff() bool {
	if c.w.now.Before(c.gate.OpensAt()) {
		return true
	}
	status := &c.g.stored.Status
	if status.ConsecutiveFailures == nil {
		return false
	}
	streak := backoff.Streak{Failures: int(*status.ConsecutiveFailures)}
	if status.LastFailureAt != nil {
		streak.LastFailureAt = status.LastFailureAt.Time
	}
	switch backoff.DecideBackoff(streak, c.w.now).State {
	case backoff.BackingOff, backoff.GaveUp:
		return true
	case backoff.NoFailures, backoff.Retrying:
	}
	return false
}
