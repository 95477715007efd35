// SPDX-License-Identifier: Apache-2.0

// Package ordinals plans a persistent group. It decides which ordinals to create and which server
// to delete next, either to scale down or to recreate it.
package ordinals

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/spawnery/spawnery-operator/internal/manager/model"
)

// Input is the observed state of a group.
type Input struct {
	Now      time.Time
	Replicas int
	Servers  []model.Server
	// PendingCreates are the ordinals of created Servers that the cache does not
	// show yet.
	PendingCreates []int
	// Gate blocks the creation of servers after failed starts.
	Gate    model.Gate
	Channel model.ChannelHealth
	// LeaderSince is the time at which this manager became the leader.
	LeaderSince time.Time
	// Retention is how long a failed server is kept.
	Retention time.Duration
	// Startup is spec.startupDeadlineSeconds. It is zero if the manager's default applies.
	Startup time.Duration
	// LastFailureAt is the time of the most recent failed start. It is zero if no start has failed.
	LastFailureAt time.Time
	// InvalidSpec explains why no server can be created from the current spec. It is empty if the
	// spec is valid.
	InvalidSpec string
	// NextPodProblem explains why the API server may not accept the next pod of a running world. Missing
	// Servers are still created, because they have nothing to lose.
	NextPodProblem string
	// NextPodPassed names the servers to which NextPodProblem does not apply.
	NextPodPassed []string
	// Trials has, by name, the servers for which an edit is being tried or has failed.
	Trials   map[string]Trial
	Claims   Claims
	Deferral Deferral
	Backups  Backups
	Schedule Schedule
	Worlds   Worlds

	// resting has the ordinals below Replicas that need no server, because their world sleeps or is stopped.
	resting map[int]bool
	// crowdedOut has the private worlds that wait for Pool.MaxAwake. They count as resting.
	crowdedOut map[int]bool
	// needsRoom is true if one of those worlds could start as soon as it has a place.
	needsRoom bool
}

// Plan lists the changes to a persistent group.
type Plan struct {
	// CreateOrdinals are the ordinals to create, in order.
	CreateOrdinals []int
	// Removal is the server to drain and delete, or nil.
	Removal *model.Action
	// NodeWait explains why the next server cannot move off its leaving node yet. It is empty if no
	// server is waiting.
	NodeWait string
	// Waiting are the ordinals below Replicas that have no Server and cannot be created now.
	Waiting []int
	// Worlds has the steps and the records for spec.sleep and spec.stoppedOrdinals.
	Worlds WorldPlan
	// Duplicates are the ordinals that have more than one Server. These Servers are reported but
	// never deleted, because it is unknown which of them should be kept.
	Duplicates []int
	// Update is the progress of a rollout.
	Update   Update
	Deferred Deferred
	// AwaitsBackup names the server that is deleted as soon as its world is backed up, or is empty.
	AwaitsBackup string
	Restarts     Restarts
	// Unready has one message for each ordinal below Replicas that is not Ready.
	Unready []string
	// Recheck is the time at which the plan must be computed again, because a deadline expires. It
	// is zero if no deadline is pending.
	Recheck time.Time
	// Note summarizes the decision in one line.
	Note string
}

// Update is the progress of a rollout across the ordinals below Replicas.
type Update struct {
	// Updated counts the servers with the current spec. Leaving counts the old servers that are
	// being removed, and Old counts the other old servers.
	Updated, Old, Leaving int
	// Note describes the next step. It is empty if there is none.
	Note string
}

// DecidePersistentSize creates all missing ordinals at once. It first sets aside the worlds that sleep
// or are stopped. Of the other servers, it deletes at most one.
// Ordinals below Replicas are required, and the others are surplus. Surplus ordinals are deleted
// first, starting with the highest. They are deleted even if they have players, because no other
// server can replace them and the drain moves the players. A required ordinal is deleted only to
// recreate it on another claim or node, with a new spec, with a larger file system, or on schedule.
func DecidePersistentSize(in Input) Plan {
	in.Servers = slices.SortedFunc(slices.Values(in.Servers), func(a, b model.Server) int {
		return cmp.Or(cmp.Compare(a.Ordinal, b.Ordinal), cmp.Compare(a.Name, b.Name))
	})
	if in.Worlds.PartlyPublic {
		in.InvalidSpec = notePartlyPublic
	}
	held := heldOrdinals(&in)
	syncState, syncDeadline := model.LeaderSyncState(in.Servers, in.LeaderSince, in.Now)
	plan := Plan{Duplicates: duplicates(held)}
	plan.decideWorlds(&in, held, syncState)
	plan.Update = progress(&in)
	plan.createMissing(&in, held)
	plan.deferUpdate(&in, held)
	if in.Channel == model.ChannelDegraded {
		plan.restartOnSchedule(&in, held)
		plan.Unready = describeUnready(&in)
		plan.Note = "most agents are unreachable, so no server is created or removed"
		return plan
	}
	if syncState == model.Synced {
		plan.selectRemoval(&in, held)
	} else {
		plan.Recheck = model.Earliest(plan.Recheck, syncDeadline)
	}
	plan.restartOnSchedule(&in, held)
	plan.Unready = describeUnready(&in)
	plan.Note = note(&in, &plan)
	return plan
}

// createMissing creates the required ordinals that have no Server, or lists them as waiting.
func (p *Plan) createMissing(in *Input, held map[int]int) {
	for ordinal := range in.requiredOrdinals {
		switch gate := in.gateFor(ordinal); {
		case held[ordinal] > 0:
		case in.Channel == model.ChannelDegraded, in.Worlds.PartlyPublic:
			p.Waiting = append(p.Waiting, ordinal)
		case gate.State() == model.GateOpen:
			p.CreateOrdinals = append(p.CreateOrdinals, ordinal)
		default:
			p.Waiting, p.Recheck = append(p.Waiting, ordinal), model.Earliest(p.Recheck, gate.OpensAt())
		}
	}
}

// requiredOrdinals yields the ordinals that need a server, lowest first.
func (in *Input) requiredOrdinals(yield func(int) bool) {
	for ordinal := range in.Replicas {
		if !in.resting[ordinal] && !yield(ordinal) {
			return
		}
	}
}

// serversOf returns the servers of one ordinal. in.Servers must be sorted.
func (in *Input) serversOf(ordinal int) []model.Server {
	compare := func(s model.Server, ordinal int) int { return cmp.Compare(s.Ordinal, ordinal) }
	first, _ := slices.BinarySearchFunc(in.Servers, ordinal, compare)
	end, _ := slices.BinarySearchFunc(in.Servers, ordinal+1, compare)
	return in.Servers[first:end]
}

// heldOrdinals counts the Servers that hold each ordinal. Failed and Terminating servers count too,
// because only one server at a time can use a claim.
func heldOrdinals(in *Input) map[int]int {
	held := make(map[int]int, len(in.Servers))
	for i := range in.Servers {
		if ordinal := in.Servers[i].Ordinal; ordinal >= 0 {
			held[ordinal]++
		}
	}
	for _, ordinal := range in.PendingCreates {
		held[ordinal] = max(held[ordinal], 1)
	}
	return held
}

func duplicates(held map[int]int) []int {
	var found []int
	for ordinal, servers := range held {
		if servers > 1 {
			found = append(found, ordinal)
		}
	}
	slices.Sort(found)
	return found
}

func note(in *Input, plan *Plan) string {
	message := fmt.Sprintf("replicas %d: ", in.Replicas)
	switch {
	case in.Worlds.PartlyPublic && plan.Removal == nil:
		message += notePartlyPublic
	case len(plan.CreateOrdinals) > 0:
		message += fmt.Sprintf("create ordinals %v", plan.CreateOrdinals)
	case len(plan.Waiting) > 0:
		message += fmt.Sprintf("ordinals %v are waiting because servers failed to start", plan.Waiting)
	case plan.Removal != nil:
		message += "delete " + plan.Removal.Name
	default:
		message += cmp.Or(plan.Worlds.steps(), "nothing to do")
	}
	if plan.Worlds.Note != "" {
		message += "; " + plan.Worlds.Note
	}
	if len(plan.Duplicates) > 0 {
		message += fmt.Sprintf("; ordinals %v each have several Servers; none of these Servers is deleted automatically", plan.Duplicates)
	}
	return message
}
