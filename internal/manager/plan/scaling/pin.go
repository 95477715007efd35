// SPDX-License-Identifier: Apache-2.0

package scaling

import (
	"fmt"
	"slices"
	"time"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
)

// retireAbovePin retires the occupied servers that exceed the pinned size, starting with the
// emptiest.
func (g *group) retireAbovePin(removed int) []model.Action {
	if !g.Boosts.Pin.Active() {
		return nil
	}
	surplus := g.surplus() - removed
	if surplus <= 0 {
		return nil
	}
	occupied := slices.DeleteFunc(slices.Clone(g.alive), func(s *model.Server) bool { return !s.MayHavePlayers(g.Now) })
	slices.SortFunc(occupied, g.order().Compare)
	var retirements []model.Action
	for _, s := range occupied[:min(surplus, len(occupied))] {
		retirements = append(retirements, model.Action{Name: s.Name, Reason: v1alpha1.RetirePin, Note: fmt.Sprintf(
			"%s has %s, and boost %s pins the group to %s, down from %d",
			s.Name, describePlayers(s), g.Boosts.Pin.Name, formatServers(g.ceiling), g.count)})
	}
	return retirements
}

// selectUnretired selects the servers to unretire and counts them as alive again. If the pin has
// ended, it selects all servers that were retired for a pin. If the pin was raised, it selects as
// many as the new size allows, starting with the fullest.
func (g *group) selectUnretired() {
	var retired []*model.Server
	for i := range g.Servers {
		s := &g.Servers[i]
		if s.Retire == v1alpha1.RetirePin && canUnretire(s, g.Now) {
			retired = append(retired, s)
		}
	}
	slices.SortFunc(retired, func(a, b *model.Server) int { return g.order().Compare(b, a) })
	for _, s := range retired {
		if g.Boosts.Pin.Active() && (g.count >= g.ceiling || s.Node == model.NodeDeparting) {
			continue
		}
		g.unretired = append(g.unretired, s)
		if s.Node != model.NodeDeparting {
			g.alive = append(g.alive, s)
			g.count++
		}
	}
}

func (g *group) unretirements() []model.Action {
	var actions []model.Action
	for _, s := range g.unretired {
		note := s.Name + " accepts players again because no boost pins the group anymore"
		if pin := g.Boosts.Pin; pin.Active() {
			note = fmt.Sprintf("%s accepts players again because boost %s pins the group to %s", s.Name, pin.Name, formatServers(g.ceiling))
		}
		if s.Retire == v1alpha1.RetireConsolidation {
			note = s.Name + " accepts players again because the group would otherwise need a new server"
		}
		actions = append(actions, model.Action{Name: s.Name, Note: note})
	}
	return actions
}

// canUnretire reports whether a retired server can be unretired. An empty Retiring server cannot be
// unretired, because it is about to terminate.
func canUnretire(s *model.Server, now time.Time) bool {
	if s.Deletion == model.DeletionRequested {
		return false
	}
	switch s.Phase {
	case v1alpha1.ServerPending, v1alpha1.ServerStarting, v1alpha1.ServerReady:
		return true
	case v1alpha1.ServerRetiring:
		return s.Occupied(now)
	case v1alpha1.ServerDraining, v1alpha1.ServerTerminating, v1alpha1.ServerFailed:
	}
	return false
}

// isReturning reports whether the server was unretired but is not Ready again yet. It counts as
// alive, so that the group does not create a replacement.
func isReturning(s *model.Server, now time.Time) bool {
	return s.Phase == v1alpha1.ServerRetiring && s.Retire == v1alpha1.RetireNone &&
		s.Node != model.NodeDeparting && canUnretire(s, now)
}

// returningSeats returns the free seats of a server that is about to be registered again. A server
// whose pod is not ready has none, because it stays Retiring.
func returningSeats(s *model.Server) int {
	if s.Pod != model.PodObserved || s.Readiness == model.PodNotReady || s.Door == model.DoorClosed || s.Counts.State() != model.CountsFresh {
		return 0
	}
	return s.Free(s.Counts.Seated())
}
