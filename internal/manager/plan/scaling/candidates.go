// SPDX-License-Identifier: Apache-2.0

package scaling

import (
	"fmt"
	"slices"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
)

func (g *group) order() model.RemovalOrder { return model.RemovalOrder{Now: g.Now, KeepOld: g.KeepOld} }

// candidates returns the servers that may be deleted, best candidate first. It excludes servers
// that may have players.
func (g *group) candidates() []*model.Server {
	empty := slices.DeleteFunc(slices.Clone(g.alive), func(s *model.Server) bool {
		return s.MayHavePlayers(g.Now) || slices.Contains(g.unretired, s)
	})
	slices.SortFunc(empty, g.order().Compare)
	return empty
}

// surplus returns the number of servers in the cache that exceed the ceiling. Created Servers that the
// cache does not show yet have never been Ready, so no other server goes in their place. They are
// deleted when they appear.
func (g *group) surplus() int { return max(0, len(g.alive)-g.ceiling) }

// removeAboveCeiling deletes the empty servers that exceed a lowered ceiling or a pin. It deletes
// all of them at once, even if the group lacks free seats.
func (g *group) removeAboveCeiling() []model.Action {
	allowed := fmt.Sprintf("maxReplicas allows %d", g.ceiling)
	if pin := g.Boosts.Pin; pin.Active() {
		allowed = fmt.Sprintf("boost %s pins it to %d", pin.Name, g.ceiling)
	}
	var removals []model.Action
	for _, s := range g.candidates() {
		if len(removals) == g.surplus() {
			break
		}
		removals = append(removals, model.Action{Name: s.Name, Note: fmt.Sprintf(
			"%s is empty, and the group has %s but %s", s.Name, formatServers(g.count), allowed)})
	}
	return removals
}

// shrinkForLowDemand deletes or retires at most one server. A backoff lets the group shrink while a
// server is still starting. That server then goes first, and the next resync decides again.
func (g *group) shrinkForLowDemand(plan *Plan) {
	if plan.Removals = g.removeForLowDemand(); len(plan.Removals) == 0 {
		plan.Retirements = g.consolidate(plan.ConsolidationTimers)
	}
	if len(plan.Removals)+len(plan.Retirements) == 0 {
		return
	}
	if candidates := g.candidates(); len(candidates) > 0 && candidates[0].FirstStart() {
		name := candidates[0].Name
		plan.Removals, plan.Retirements = []model.Action{{Name: name, Note: name + " has never been Ready, and the group needs fewer servers"}}, nil
	}
}

// continueRemoval repeats the decision of a resync that has closed a server. That server is then deleted
// as soon as its agent confirms, and not one resync later.
func (g *group) continueRemoval(plan *Plan) {
	closing := slices.IndexFunc(g.alive, func(s *model.Server) bool { return s.Admission.ClosingBegun() })
	if closing < 0 {
		return
	}
	again := Plan{ConsolidationTimers: plan.ConsolidationTimers}
	if g.shrinkForLowDemand(&again); model.HasAction(again.Removals, g.alive[closing].Name) {
		plan.Removals = again.Removals
	}
}

// removeForLowDemand deletes at most one server that has been empty for the stabilization time and
// whose seats are not needed. It tests every candidate, so a server that must stay does not prevent
// the deletion of another server.
func (g *group) removeForLowDemand() []model.Action {
	for _, s := range g.candidates() {
		reason, until := g.keep(s, nil)
		if reason == v1alpha1.KeepStabilizing && !until.IsZero() && !g.Now.Before(until) {
			return []model.Action{{Name: s.Name, Note: fmt.Sprintf("%s has been empty since %s, and %d free seats remain without this server",
				s.Name, model.FormatTime(s.EmptySince), g.available-availableSeats(s))}}
		}
	}
	return nil
}
