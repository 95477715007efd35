// SPDX-License-Identifier: Apache-2.0

package nodedrain

import (
	"slices"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
)

// removeEmpty returns deletions for the empty servers on leaving nodes that are not needed for the
// floor or the spare seats. It also returns the names of the empty servers that are needed. It
// skips Retiring servers, which terminate automatically when they are empty.
func removeEmpty(in *Input) ([]model.Action, []string) {
	empty := emptyServers(in)
	elsewhere := remainingCapacity(in.Servers)
	// The free seats of occupied servers on leaving nodes do not count, because they can be retired.
	left := capacity{ready: countServing(in.Servers, nil), free: elsewhere.free}
	for _, s := range empty {
		if serves(s) {
			left.free += s.FreeSeats()
		}
	}
	var actions []model.Action
	var kept []string
	for _, s := range empty {
		if serves(s) {
			without := capacity{ready: left.ready - 1, free: left.free - s.FreeSeats()}
			// Keep the server if the floor or the spare seats need it. Ignore the spare seats once
			// the other nodes run Ceiling servers, because no further replacement would add seats.
			if without.ready < in.Floor || without.free < in.MinFreeSeats && elsewhere.ready < in.Ceiling {
				kept = append(kept, s.Name)
				continue
			}
			left = without
		}
		actions = append(actions, model.Action{Name: s.Name, Note: s.Name + " is empty and on a node that is being drained"})
	}
	return actions, kept
}

// emptyServers returns the empty servers that must move, in the order of their removal.
func emptyServers(in *Input) []*model.Server {
	var empty []*model.Server
	for i := range in.Servers {
		s := &in.Servers[i]
		if mustMove(s) && s.Deletion == model.DeletionNone && s.Phase != v1alpha1.ServerRetiring && !s.MayHavePlayers(in.Now) {
			empty = append(empty, s)
		}
	}
	slices.SortFunc(empty, model.RemovalOrder{Now: in.Now}.Compare)
	return empty
}

// serves reports whether the server is Ready and is not being retired or deleted.
func serves(s *model.Server) bool { return s.Phase == v1alpha1.ServerReady && !s.Leaving() }

// countServing counts the servers on all nodes that are Ready, not leaving, and not in removals.
func countServing(servers []model.Server, removals []model.Action) int {
	count := 0
	for i := range servers {
		if s := &servers[i]; serves(s) && !model.HasAction(removals, s.Name) {
			count++
		}
	}
	return count
}

// floorNeeds reports whether the group would fall below its floor without the server.
func floorNeeds(in *Input, s *model.Server, removals []model.Action) bool {
	return serves(s) && countServing(in.Servers, removals) <= in.Floor
}
