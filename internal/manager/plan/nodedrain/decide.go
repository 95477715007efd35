// SPDX-License-Identifier: Apache-2.0

// Package nodedrain moves the servers of an ephemeral group off leaving nodes. Empty servers are
// deleted when the group keeps its floor and its spare seats without them. Occupied servers are
// deleted one at a time, when the servers on other nodes have room for their players.
package nodedrain

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
)

// Input is the observed state of a group.
type Input struct {
	Now     time.Time
	Servers []model.Server
	// Floor is the group's floor, capped at its ceiling. The drain keeps this many servers Ready.
	// An occupied server is deleted only when this many Ready servers run on other nodes.
	Floor int
	// Ceiling is the maximum number of servers on the remaining nodes.
	Ceiling int
	// MinFreeSeats is the number of seats that must stay free when an empty server is deleted.
	MinFreeSeats int
	Channel      model.ChannelHealth
	// LeaderSince is the time at which this manager became the leader.
	LeaderSince time.Time
}

// Plan lists the actions for servers on leaving nodes. It names each server at most once.
type Plan struct {
	// Removals are the servers to delete. An occupied server is drained before its pod is deleted.
	Removals []model.Action
	// Retirements are the servers to retire.
	Retirements []model.Action
	// WaitReason explains why the next server cannot be deleted yet. It is empty if no
	// server is waiting.
	WaitReason string
	// Recheck is the time at which the plan must be computed again, because a deadline expires. It
	// is zero if no deadline is pending.
	Recheck time.Time
}

// Decide returns the next step of the node drain.
func Decide(in Input) Plan {
	plan := Plan{Recheck: recheck(&in)}
	syncState, syncDeadline := model.LeaderSyncState(in.Servers, in.LeaderSince, in.Now)
	next := nextToMove(in.Servers, in.Now)
	switch {
	case in.Channel == model.ChannelDegraded:
		plan.WaitReason = "most agents are unreachable, so no server is moved"
		return plan
	case syncState == model.Syncing:
		plan.WaitReason = "waiting for the servers to report to a new leader"
		plan.Recheck = model.Earliest(plan.Recheck, syncDeadline)
		return plan
	}
	removals, kept := removeEmpty(&in)
	plan.Removals = removals
	if next != nil && next.Deletion == model.DeletionNone {
		plan.moveOccupied(&in, next)
	}
	if plan.WaitReason == "" && len(kept) > 0 {
		plan.WaitReason = kept[0] + " is empty and keeps serving until a replacement is ready"
	}
	return plan
}

// moveOccupied deletes next if the servers on other nodes can replace it. Otherwise it retires
// next, provided that they have a free seat and the group keeps its floor.
func (plan *Plan) moveOccupied(in *Input, next *model.Server) {
	remaining := remainingCapacity(in.Servers)
	plan.WaitReason = remaining.waitReason(next, in.Floor)
	switch {
	case plan.WaitReason == "":
		plan.Removals = append(plan.Removals, model.Action{
			Name: next.Name, Note: next.Name + " is on a node that is being drained, and other servers have room for its players",
		})
	case next.Retire == v1alpha1.RetireNone && remaining.free > 0 && !floorNeeds(in, next, plan.Removals):
		plan.Retirements = []model.Action{{
			Name: next.Name, Reason: v1alpha1.RetireNodeDraining,
			Note: next.Name + " is on a node that is being drained; it accepts no new players, and its players stay until other servers can replace it",
		}}
	}
}

// Displaced returns the number of players on the next server to move. They need seats in addition
// to the spare seats. It returns 0 once that server is draining, because its players are already
// taking their new seats.
func Displaced(servers []model.Server, now time.Time) int {
	if next := nextToMove(servers, now); next != nil && next.Deletion == model.DeletionNone {
		return seatsNeeded(next)
	}
	return 0
}

// mustMove reports whether the server must move off its node. A failed server does not have to
// move, because it serves no players and its pod can be evicted.
func mustMove(s *model.Server) bool {
	return s.Node == model.NodeDeparting && s.Phase != v1alpha1.ServerFailed && s.Phase != v1alpha1.ServerTerminating
}

// Unretire cancels the retirement of servers that were retired for a node drain and no longer have
// to move. This is the case if the node is no longer leaving, or if no other node can run the
// server. It returns the actions, and the servers with these actions applied. It does not modify
// its argument.
func Unretire(servers []model.Server) ([]model.Action, []model.Server) {
	var actions []model.Action
	after := servers
	for i := range servers {
		s := &servers[i]
		if s.Retire != v1alpha1.RetireNodeDraining || s.Node == model.NodeDeparting || tooLateToUnretire(s) {
			continue
		}
		if len(actions) == 0 {
			after = slices.Clone(servers)
		}
		after[i].Retire = v1alpha1.RetireNone
		actions = append(actions, model.Action{Name: s.Name, Note: "the node of " + s.Name + " is no longer being drained, or no other node can run the server"})
	}
	return actions, after
}

// tooLateToUnretire reports whether the server's removal has progressed too far to be canceled.
func tooLateToUnretire(s *model.Server) bool {
	switch s.Phase {
	case v1alpha1.ServerDraining, v1alpha1.ServerTerminating, v1alpha1.ServerFailed:
		return true
	case v1alpha1.ServerPending, v1alpha1.ServerStarting, v1alpha1.ServerReady, v1alpha1.ServerRetiring:
	}
	return s.Deletion == model.DeletionRequested
}

// nextToMove returns the occupied server to move next, or nil. A server whose removal has begun stays
// the next one.
func nextToMove(servers []model.Server, now time.Time) *model.Server {
	var occupied []*model.Server
	for i := range servers {
		if s := &servers[i]; mustMove(s) && s.MayHavePlayers(now) {
			occupied = append(occupied, s)
		}
	}
	if len(occupied) == 0 {
		return nil
	}
	return slices.MinFunc(occupied, func(a, b *model.Server) int {
		return cmp.Or(removalRank(a)-removalRank(b), model.RemovalOrder{Now: now}.Compare(a, b))
	})
}

// removalRank ranks a server by how far its removal has progressed. A lower rank means that the
// removal has progressed further.
func removalRank(s *model.Server) int {
	switch {
	case s.Deletion == model.DeletionRequested:
		return 0
	case s.Retire == v1alpha1.RetireNodeDraining:
		return 1
	case s.Retire != v1alpha1.RetireNone:
		return 2
	}
	return 3
}

// seatsNeeded returns how many seats the players of an occupied server need. The result is at least
// 1. A server with an unknown count is assumed to be full.
func seatsNeeded(s *model.Server) int {
	if s.Counts.State() == model.CountsUnknown {
		return max(1, s.Slots)
	}
	return max(1, s.Counts.Players())
}

// capacity counts the Ready servers and free seats on the remaining nodes.
type capacity struct {
	ready int
	free  int
}

func remainingCapacity(servers []model.Server) capacity {
	var remaining capacity
	for i := range servers {
		s := &servers[i]
		if !s.Alive() {
			continue
		}
		if s.Phase == v1alpha1.ServerReady {
			remaining.ready++
		}
		remaining.free += s.FreeSeats()
	}
	return remaining
}

// waitReason explains why the remaining servers cannot yet replace the given server. It returns ""
// if they can.
func (c capacity) waitReason(next *model.Server, floor int) string {
	switch need := seatsNeeded(next); {
	case c.ready < max(1, floor):
		return fmt.Sprintf("%s is waiting for ready servers on other nodes: %d of %d required servers are ready", next.Name, c.ready, max(1, floor))
	case c.free < need:
		return fmt.Sprintf("%s is waiting for free seats on other nodes: %d of %d required seats are free", next.Name, c.free, need)
	}
	return ""
}

// recheck returns the earliest time at which a server on a leaving node will count as empty
// according to the proxies' rosters.
func recheck(in *Input) time.Time {
	var first time.Time
	for i := range in.Servers {
		if s := &in.Servers[i]; mustMove(s) {
			first = model.Earliest(first, s.ClearsAt(in.Now))
		}
	}
	return first
}
