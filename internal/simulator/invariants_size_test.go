// SPDX-License-Identifier: Apache-2.0

package simulator

import (
	"fmt"
	"time"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/phase"
)

const (
	// initialBackoff is the delay after the first failed start. maxAttempts is how many starts may
	// fail in a row.
	initialBackoff, maxAttempts = 10 * time.Second, 6
	// maxIdle is how long an unneeded server may remain after scaleDownStabilizationSeconds have
	// passed.
	maxIdle = 2 * time.Minute
)

// checkCeiling checks that creating a server does not make the group larger than its ceiling
// (maxReplicas or a pin). After a change of the ceiling, the old value is allowed until the cache
// shows the change.
func checkCeiling(c *groupChecker, e *event) string {
	if e.kind != serverCreated {
		return ""
	}
	now, known := c.g.limits()
	t := c.g.actualState()
	if allowed := max(now.ceiling, known.ceiling); t.alive > allowed {
		return fmt.Sprintf("%d servers are alive, but the ceiling is %d", t.alive, allowed)
	}
	return ""
}

// checkNoOverProvisioning checks that a reconcile creates no more servers than are missing. It uses
// the counts that the manager has received and the servers that are really starting. The very first
// start of a group may create one extra server.
func checkNoOverProvisioning(c *groupChecker, e *event) string {
	if e.kind != planApplied || c.created == 0 {
		return ""
	}
	t := c.g.actualState()
	alive, starting := t.alive-c.created, t.starting-c.created
	free, _ := knownSeats(e.reconcile)
	allowed := max(0, c.allowedForDemand(e.reconcile, free, starting), c.cachedLimits.floor-alive)
	if c.before.outdated > 0 && t.startingUpdated == c.created {
		// A rollout creates a server with the new spec before it retires an old server.
		allowed = max(1, allowed)
	}
	if c.created == allowed+1 && c.g.cached.Status.FirstRegisteredAt == nil && c.extras == 0 {
		c.extras++
		return ""
	}
	if c.created > allowed {
		return fmt.Sprintf("%d servers were created, but %d are missing (%d alive, %d starting, %d seats free, %d players waiting)",
			c.created, allowed, alive, starting, free, e.reconcile.in.Waiting)
	}
	return ""
}

// allowedForDemand returns how many servers a reconcile may create because seats are missing. For
// held players it may create at most one server more than spareSlots requires.
func (c *groupChecker) allowedForDemand(rec *groupReconcile, free, starting int) int {
	seats := starting * c.cachedLimits.capacity
	displaced := c.g.displaced()
	short := c.cachedLimits.spare + rec.in.Waiting + displaced - free - seats
	spare := c.cachedLimits.spare + displaced - free - max(0, seats-rec.in.Waiting)
	return min(c.serversFor(short), c.serversFor(spare)+1)
}

// displaced returns how many players may need seats at once because of a node drain. This is the
// number of players on the fullest server that must leave its node, even if that server was just
// deleted.
func (g *group) displaced() int {
	most := 0
	for _, s := range g.servers {
		if s.stored != nil && s.departing() {
			most = max(most, len(s.pod.players)+s.pod.incoming)
			if s.pod.state == notAnswering {
				// The last count of a hung game still includes the players who have timed out.
				most = max(most, int(s.pod.agent.lastReport.GetOnline()))
			}
		}
	}
	return most
}

// serversFor returns the number of servers that provide the given seats.
func (c *groupChecker) serversFor(seats int) int {
	return (max(0, seats) + c.cachedLimits.capacity - 1) / c.cachedLimits.capacity
}

// knownSeats returns the free and the taken seats on joinable servers, as the manager knows them.
func knownSeats(rec *groupReconcile) (int, int) {
	free, taken := 0, 0
	for i := range rec.in.Servers {
		s := &rec.in.Servers[i]
		retiring := model.HasAction(rec.plan.Retire, s.Name)
		if s.Alive() && !retiring && s.Phase == v1alpha1.ServerReady && s.Registration != model.Deregistered &&
			s.Counts.State() == model.CountsFresh && s.Door == model.DoorOpen && s.Pod == model.PodObserved {
			open := max(0, s.Playable-s.Counts.Seated())
			free += open
			taken += s.Playable - open
		}
	}
	return free, taken
}

// checkScaleUpDelay limits the time from a shortage of seats to the creation of servers.
func checkScaleUpDelay(c *groupChecker, e *event) string {
	if e.kind != taskDone {
		return ""
	}
	previous, t := c.shortSince, &c.actual
	missing := t.missingSeats(&c.limits, c.g.waiting)
	short := (missing > 0 && !c.limits.pinned || t.alive < c.limits.floor) && t.alive < c.limits.ceiling
	excused := c.mayDelayScaleUp()
	if !excused && c.lasted(previous, resyncPeriod+propagationDelay) {
		return fmt.Sprintf("since %s, %d of %d spare seats are missing, with %d servers alive and %d starting",
			previous.Format(time.TimeOnly), missing, c.limits.spare, t.alive, t.starting)
	}
	c.shortSince = trueSince(previous, c.w.now, short && !excused)
	return ""
}

// checkSpareRestored limits how long a group may have fewer free seats than spareSlots and the held
// players require. The timer restarts when more seats are required or fewer are free.
func checkSpareRestored(c *groupChecker, e *event) string {
	if e.kind != taskDone {
		return ""
	}
	previous, t := c.belowSpareSince, &c.actual
	need := c.limits.spare + min(c.g.waiting, c.limits.capacity)
	excused := c.limits.pinned || t.alive >= c.limits.ceiling || t.startWillFail || c.mayDelayScaleUp()
	if !excused && c.lasted(previous, c.slowestBoot()+resyncPeriod+2*propagationDelay) {
		return fmt.Sprintf("since %s, only %d seats are free, but %d are required", previous.Format(time.TimeOnly), c.free, c.need)
	}
	if t.free < c.free || need > c.need {
		previous = time.Time{}
	}
	c.free, c.need = t.free, need
	c.belowSpareSince = trueSince(previous, c.w.now, t.free < need && !excused)
	return ""
}

func (c *groupChecker) slowestBoot() time.Duration {
	boot := c.g.config.Boot.Max
	for _, image := range c.g.images {
		boot = max(boot, image.Boot.Max)
	}
	return boot
}

// checkBackoff requires a doubling delay after each failed start, and no attempt after maxAttempts.
func checkBackoff(c *groupChecker, e *event) string {
	if e.kind != serverCreated || c.failed == 0 || c.failedGeneration != c.g.cached.Generation {
		return ""
	}
	switch waited := c.w.now.Sub(c.failedAt); {
	case waited < propagationDelay: // the failure may not be known yet
	case c.failedServer.stale() && c.failedServer.cached != nil && c.failedServer.cached.Status.FailedAt == nil: // the cache is slow
	case c.failed >= maxAttempts:
		return fmt.Sprintf("%s was created after %d failed attempts", e.server.name, c.failed)
	case waited < c.backoffDelay()-time.Second:
		return fmt.Sprintf("%s was created %s after failure number %d", e.server.name, waited, c.failed)
	}
	return ""
}

// backoffDelay returns the required delay after the last failure.
func (c *groupChecker) backoffDelay() time.Duration {
	return initialBackoff << (min(c.failed, maxAttempts-1) - 1)
}

func checkLostPodIsNoFailure(_ *groupChecker, e *event) string {
	if e.kind != phaseChanged || !e.server.failed() || e.server.pod == nil {
		return ""
	}
	if e.server.pod.status == phase.PodEvicted || e.server.pod.deleting {
		return e.server.name + " is Failed, but its pod was evicted or deleted"
	}
	return ""
}

// newScaleAction returns a scaleAction with the group's current state.
func (c *groupChecker) newScaleAction(e *event) scaleAction {
	free, taken := knownSeats(e.reconcile)
	now, _ := c.g.limits()
	return scaleAction{
		at: c.w.now, load: taken + e.reconcile.in.Waiting, offered: free + taken, disruptions: c.disruptions, limits: now,
	}
}

// unjustified returns true if two scale actions are less than scaleDownStabilizationSeconds apart,
// and no rollout, disruption or change of limits explains the second action.
func (c *groupChecker) unjustified(this, before scaleAction) bool {
	return !before.at.IsZero() && this.at.Sub(before.at) < this.limits.stabilization &&
		c.g.actualState().outdated == 0 && this.disruptions == before.disruptions && this.limits == before.limits &&
		!this.at.Before(c.w.disruptedUntil.Add(recoveryTime))
}

func checkScaleUpJustified(c *groupChecker, e *event) string {
	if e.kind != serverCreated {
		return ""
	}
	this := c.newScaleAction(e)
	c.lastScaleUp = this
	c.lastScaleUp.offered += this.limits.capacity
	if c.unjustified(this, c.lastScaleDown) && this.load <= c.lastScaleDown.load && this.offered >= c.lastScaleDown.offered {
		return fmt.Sprintf("a server was created %s after a deletion, but the load has not increased", this.at.Sub(c.lastScaleDown.at))
	}
	return ""
}

func checkScaleDownJustified(c *groupChecker, e *event) string {
	if e.kind != serverDeleted || e.server.firstStart() || e.server.failed() || e.server.pod == nil || e.server.departing() {
		return ""
	}
	this := c.newScaleAction(e)
	c.lastScaleDown = this
	c.lastScaleDown.offered -= e.server.pod.seats().Playable
	if c.unjustified(this, c.lastScaleUp) && this.load >= c.lastScaleUp.load && this.offered <= c.lastScaleUp.offered {
		return fmt.Sprintf("%s was deleted %s after a creation, but the load has not decreased", e.server.name, this.at.Sub(c.lastScaleUp.at))
	}
	return ""
}

// checkIdleDeleted limits how long an unneeded server remains. A server is unneeded if it has been
// known to be empty for scaleDownStabilizationSeconds, the group is above its minimum size, and the
// other servers have enough free seats.
func checkIdleDeleted(c *groupChecker, e *event) string {
	if e.kind == serverDeleted {
		c.idleSince = time.Time{}
	}
	if e.kind != taskDone {
		return ""
	}
	previous, idle := c.idleSince, c.idleServer()
	excused := !c.undisturbed() || c.actual.starting > 0 && !c.inBackoff()
	if idle != "" && !excused && c.lasted(previous, maxIdle) {
		return fmt.Sprintf("%s has been unneeded since %s", idle, previous.Format(time.TimeOnly))
	}
	c.idleSince = trueSince(previous, c.w.now, idle != "" && !excused)
	return ""
}

func (c *groupChecker) idleServer() string {
	if c.actual.alive <= c.limits.floor {
		return ""
	}
	for _, s := range c.g.servers {
		needed := c.actual.outdated+c.actual.retiring > 0 && s.stored != nil && (!s.outdated() || c.onTrial) // a rollout needs this server
		if !needed && s.idle(c.limits.stabilization) &&
			c.actual.free-s.pod.seats().Playable >= c.limits.spare+min(c.g.waiting, c.limits.capacity) {
			return s.name
		}
	}
	return ""
}

// idle returns true if the server is joinable and empty, and its status.emptySince is at least the
// given duration ago.
func (s *server) idle(stabilization time.Duration) bool {
	if s.stored == nil || s.leaving() || s.firstStart() || !s.joinable() || len(s.pod.players)+s.pod.incoming > 0 {
		return false
	}
	empty := s.stored.Status.EmptySince
	return empty != nil && s.group.w.now.Sub(empty.Time) >= stabilization
}

// checkSettled checks the end of a run, after hours without players or faults. Every group must
// have exactly the servers that it needs.
func (w *World) checkSettled() *violation {
	for _, g := range w.groups {
		now, _ := g.limits()
		t := g.actualState()
		needed := min(now.ceiling, max(now.floor, (now.spare+now.capacity-1)/now.capacity))
		switch {
		case t.alive != needed || t.starting > 0 || len(g.servers) != needed:
			return &violation{
				w.now, g.config.Name, "an idle group settles at its required size",
				fmt.Sprintf("%d servers exist (%d alive, %d starting), but %d are needed", len(g.servers), t.alive, t.starting, needed),
			}
		case t.outdated > 0 && t.alive < now.ceiling:
			return &violation{w.now, g.config.Name, "a rollout completes", fmt.Sprintf("%d servers have an old spec", t.outdated)}
		}
	}
	return nil
}
