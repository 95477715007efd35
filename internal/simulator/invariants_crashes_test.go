// SPDX-License-Identifier: Apache-2.0

package simulator

import (
	"fmt"
	"time"

	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
)

func checkCrashesAreNoFailedStarts(c *groupChecker, e *event) string {
	if e.kind != planDecided || e.reconcile.plan.Failures.Streak.Failures <= c.failedStarts {
		return ""
	}
	return fmt.Sprintf("the group counts %d failed starts, but had %d", e.reconcile.plan.Failures.Streak.Failures, c.failedStarts)
}

func checkCrashDelay(c *groupChecker, e *event) string {
	if e.kind != planDecided || e.reconcile.plan.Failures.Streak.Failures > 0 || c.gate.State() == model.GateOpen {
		return ""
	}
	if c.gate.State() == model.GateGivenUp || c.gate.OpensAt().Sub(c.w.now) > 160*time.Second {
		return fmt.Sprintf("no start has failed, but the gate is %+v", c.gate)
	}
	return ""
}

// checkStayedUp requires a new server that has been Ready for minReadySeconds, and none that has
// crashed within the last minute.
func checkStayedUp(c *groupChecker, e *event) string {
	if e.kind != serverRetired || e.server.stored.Spec.RetireReason != v1alpha1.RetireChangeover {
		return ""
	}
	minReady, stayedUp := time.Duration(ptr.Deref(c.g.cached.Spec.Update.MinReadySeconds, 0))*time.Second, false
	for i := range e.reconcile.in.Servers {
		switch s := &e.reconcile.in.Servers[i]; {
		case s.Spec != model.SpecCurrent:
		case s.LastRun.Crashed() && s.LastRun.EndedAt.After(c.podChangedAt) && c.w.now.Sub(s.LastRun.EndedAt) < time.Minute:
			return fmt.Sprintf("%s was retired, but %s has just crashed", e.server.name, s.Name)
		case s.Phase == v1alpha1.ServerReady && (minReady == 0 || c.w.now.Sub(s.ReadySince) >= minReady):
			stayedUp = true
		}
	}
	if !stayedUp {
		return fmt.Sprintf("%s was retired, but no new server has been Ready for %s", e.server.name, minReady)
	}
	return ""
}
