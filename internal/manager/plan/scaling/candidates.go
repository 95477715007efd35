// SPDX-License-Identifier: Apache-2.0

package scaling

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
)

// SelectDeletionCandidates returns the servers that may be deleted, best candidate first. It
// excludes servers that may have players. Servers that never had a player come first, then younger
// servers before older ones.
func SelectDeletionCandidates(servers []*model.Server, now time.Time) []*model.Server {
	empty := slices.DeleteFunc(slices.Clone(servers), func(s *model.Server) bool { return s.MayHavePlayers(now) })
	slices.SortFunc(empty, func(a, b *model.Server) int {
		return cmp.Or(model.FalseFirst(!a.ServedAt.IsZero(), !b.ServedAt.IsZero()), b.CreatedAt.Compare(a.CreatedAt), cmp.Compare(a.Name, b.Name))
	})
	return empty
}

// candidates returns the group's deletion candidates. Servers with an old spec come first. If a
// server with the new spec were deleted instead, the rollout would have to create it again.
func (g *group) candidates() []*model.Server {
	candidates := SelectDeletionCandidates(g.alive, g.Now)
	slices.SortStableFunc(candidates, func(a, b *model.Server) int { return int(b.Spec) - int(a.Spec) })
	return candidates
}

// removeAboveCeiling deletes the empty servers that exceed a lowered ceiling or a pin. It deletes
// all of them at once, even if the group lacks free seats.
func (g *group) removeAboveCeiling() []model.Action {
	surplus := g.count - g.ceiling
	allowed := fmt.Sprintf("maxReplicas allows %d", g.ceiling)
	if pin := g.Boosts.Pin; pin.Active() {
		allowed = fmt.Sprintf("boost %s pins it to %d", pin.Name, g.ceiling)
	}
	var removals []model.Action
	for _, s := range g.candidates() {
		if len(removals) == surplus {
			break
		}
		if slices.Contains(g.unretired, s) {
			continue
		}
		removals = append(removals, model.Action{Name: s.Name, Note: fmt.Sprintf(
			"%s is empty, and the group has %s but %s", s.Name, formatServers(g.count), allowed)})
	}
	return removals
}

// removeForLowDemand deletes at most one server that has been empty for the stabilization time and
// whose seats are not needed. It tests every candidate, so a server that must stay does not prevent
// the deletion of another server.
func (g *group) removeForLowDemand() []model.Action {
	for _, s := range g.candidates() {
		reason, until := g.keep(s, nil)
		if reason == v1alpha1.KeepStabilizing && !until.IsZero() && !g.Now.Before(until) && !slices.Contains(g.unretired, s) {
			return []model.Action{{Name: s.Name, Note: fmt.Sprintf("%s has been empty since %s, and %d free seats remain without this server",
				s.Name, model.FormatTime(s.EmptySince), g.available-availableSeats(s))}}
		}
	}
	return nil
}
