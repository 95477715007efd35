// SPDX-License-Identifier: Apache-2.0

package simulator

import (
	"fmt"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
)

// checkUnstartedGoFirst forbids a group to shrink by a Ready server while it keeps one that has never
// been Ready. A rollout and a node drain replace their servers, so they do not shrink the group.
func checkUnstartedGoFirst(c *groupChecker, e *event) string {
	if !shrinksByReadyServer(e) {
		return ""
	}
	for _, other := range c.g.servers {
		kept := other.stored != nil && !other.leaving() && !knownToDepart(other) && !model.HasAction(e.reconcile.plan.Remove, other.name)
		// A server that the cache lacks is judged by the size of the group without it.
		if kept && other.firstStart() && (other.cached != nil || c.fitsWithoutUncached(e)) {
			return fmt.Sprintf("the Ready server %s is removed, and %s is kept although it has never been Ready", e.server.name, other.name)
		}
	}
	return ""
}

// shrinksByReadyServer is false if the manager cannot know yet that the server has become Ready.
func shrinksByReadyServer(e *event) bool {
	removed := e.kind == serverDeleted || retiredFor(e, v1alpha1.RetirePin) || retiredFor(e, v1alpha1.RetireConsolidation)
	return removed && e.server.stored.Status.Phase == v1alpha1.ServerReady && e.server.cached.Status.ReadySince != nil && !knownToDepart(e.server)
}

func knownToDepart(s *server) bool { return s.nodeState() == model.NodeDeparting }

// fitsWithoutUncached returns true if the ceiling would allow the removed server, once the group has
// deleted the servers that its cache does not show yet.
func (c *groupChecker) fitsWithoutUncached(e *event) bool {
	return e.reconcile.plan.Summary.Alive-len(e.reconcile.in.Pending) <= c.cachedLimits.ceiling
}
