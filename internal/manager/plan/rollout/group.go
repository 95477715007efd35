// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"slices"
	"time"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
)

// group is an Input with its servers classified by their role in the rollout.
type group struct {
	*Input
	// old and current are the servers that count towards the group's size. A current server has the
	// group's spec, or will get it when its pod is created.
	old, current []*model.Server
	// leaving are the servers that were retired for the rollout and stay retired.
	leaving []*model.Server
	// unretired are the servers to unretire because their spec is current again.
	unretired []*model.Server
	// returning are Retiring servers with the current spec that will become Ready again.
	returning    []*model.Server
	syncState    model.SyncState
	syncDeadline time.Time
	// onTrial and trialEnd are the results of trial.
	onTrial  bool
	trialEnd time.Time
}

func newGroup(in *Input) *group {
	g := &group{Input: in, current: make([]*model.Server, 0, len(in.Servers))}
	for i := range in.Servers {
		s := &in.Servers[i]
		returns := returnsToService(s, in.Now)
		if s.Retire == v1alpha1.RetireChangeover && returns {
			g.unretired = append(g.unretired, s)
		}
		switch {
		case !s.Alive() && !returns:
			if s.Retire == v1alpha1.RetireChangeover && s.Phase != v1alpha1.ServerFailed {
				g.leaving = append(g.leaving, s)
			}
		case !s.Current():
			g.old = append(g.old, s)
		case s.Phase == v1alpha1.ServerRetiring:
			g.returning = append(g.returning, s)
		default:
			g.current = append(g.current, s)
		}
	}
	g.syncState, g.syncDeadline = model.LeaderSyncState(in.Servers, in.LeaderSince, in.Now)
	g.onTrial, g.trialEnd = g.trial()
	return g
}

// returnsToService reports whether a retired server returns to service because the reason for its
// retirement no longer applies. A Retiring server that is empty cannot return, and neither can a
// draining server.
func returnsToService(s *model.Server, now time.Time) bool {
	if s.Deletion == model.DeletionRequested || s.Node == model.NodeDeparting {
		return false
	}
	switch s.Phase {
	case v1alpha1.ServerPending, v1alpha1.ServerStarting, v1alpha1.ServerReady:
		return s.Retire == v1alpha1.RetireChangeover && s.Spec == model.SpecCurrent
	case v1alpha1.ServerRetiring:
		return s.Occupied(now) && (s.Retire == v1alpha1.RetireNone ||
			(s.Retire == v1alpha1.RetireChangeover && s.Spec == model.SpecCurrent))
	case v1alpha1.ServerDraining, v1alpha1.ServerTerminating, v1alpha1.ServerFailed:
	}
	return false
}

// count returns the number of servers that count against the ceiling.
func (g *group) count() int { return len(g.old) + len(g.current) + len(g.returning) + g.PendingCreates }

// hasNewServer reports whether a server with the new spec exists or is being created.
func (g *group) hasNewServer() bool { return len(g.current)+len(g.returning)+g.PendingCreates > 0 }

// hasReadyNewServer reports whether a server with the new spec is Ready and has a fresh count.
func (g *group) hasReadyNewServer() bool {
	return slices.ContainsFunc(g.current, func(s *model.Server) bool {
		return s.Phase == v1alpha1.ServerReady && s.Counts.State() == model.CountsFresh
	})
}

// hasStartingNewServer reports whether a server with the new spec is being created, is starting for
// the first time, or is about to become Ready again after it was unretired.
func (g *group) hasStartingNewServer() bool {
	return g.PendingCreates+len(g.returning) > 0 ||
		slices.ContainsFunc(g.current, func(s *model.Server) bool { return s.FirstStart() })
}

// unstarted returns the old servers that were never Ready, in the order of their removal.
func (g *group) unstarted() []*model.Server {
	found := slices.DeleteFunc(slices.Clone(g.old), func(s *model.Server) bool { return !s.FirstStart() })
	slices.SortFunc(found, model.RemovalOrder{Now: g.Now}.Compare)
	return found
}

// candidates returns the old servers that may be retired, in the order of their removal.
func (g *group) candidates() []*model.Server {
	found := slices.DeleteFunc(slices.Clone(g.old), func(s *model.Server) bool {
		return s.FirstStart() || (g.Update.Strategy == v1alpha1.UpdateWhenEmpty && s.MayHavePlayers(g.Now))
	})
	slices.SortFunc(found, model.RemovalOrder{Now: g.Now}.Compare)
	return found
}

// capacity counts joinable servers and their free seats.
type capacity struct {
	joinable, seats int
}

// capacityWithout returns the capacity that remains without the given servers.
func (g *group) capacityWithout(removed []*model.Server) capacity {
	var left capacity
	for _, s := range slices.Concat(g.old, g.current) {
		if slices.Contains(removed, s) {
			continue
		}
		if s.Joinable() {
			left.joinable++
			// Count the players or the taken seats, whichever leaves fewer seats free. They differ
			// because a seat is reserved before its player is online.
			left.seats += min(s.FreeSeats(), s.Free(s.Counts.Seated()))
		}
	}
	return left
}
