// SPDX-License-Identifier: Apache-2.0

// Package rollout replaces the servers of an ephemeral group after a spec change. It first requests
// a server with the new spec, and then retires the old servers within the limits of spec.update.
package rollout

import (
	"slices"
	"time"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
)

// Update holds the settings from spec.update.
type Update struct {
	// Strategy decides whether occupied servers may be retired. Only WhenEmpty forbids it.
	Strategy v1alpha1.UpdateStrategy
	// MaxUnavailable is the number of servers that may be retired for a rollout at the same time.
	MaxUnavailable int
	// MinAvailable is the number of joinable servers to keep. Zero means no minimum.
	MinAvailable int
	// MinReady is how long a server with the new spec must stay Ready before an old one is retired.
	MinReady time.Duration
}

// Input is the observed state of a group.
type Input struct {
	Now     time.Time
	Update  Update
	Servers []model.Server
	// Ceiling is the maximum number of servers, not counting those that are leaving.
	Ceiling int
	// MinFreeSeats is the number of seats that must stay free, for spare seats and waiting players.
	MinFreeSeats int
	// PendingCreates is the number of created Servers that the cache does not show yet.
	PendingCreates int
	// Crashes counts the recent crashes of servers with the new spec. TrustedAt is the time at which
	// such a server will have stayed up for long enough. It is zero while none is Ready.
	Crashes   int
	TrustedAt time.Time
	// SpecInvalid is true if no server can be created from the new spec.
	SpecInvalid bool
	// Gate blocks the creation of servers after failed starts or crashes.
	Gate    model.Gate
	Channel model.ChannelHealth
	// LeaderSince is the time at which this manager became the leader.
	LeaderSince time.Time
	// Ahead names the groups that keep this one from its turn; see the function Ahead.
	Ahead []string
}

// Progress counts the servers of a rollout by state.
type Progress struct {
	// Updated counts the servers with the new spec, including created Servers that the cache does
	// not show yet.
	Updated int
	// Old counts the servers with an old spec that are not leaving yet.
	Old int
	// Leaving counts the servers that were retired for the rollout and still exist.
	Leaving int
}

// RollingOut reports whether any old or leaving server remains.
func (p Progress) RollingOut() bool { return p.Old+p.Leaving > 0 }

// Total returns the number of servers in the rollout.
func (p Progress) Total() int { return p.Updated + p.Old + p.Leaving }

// Plan is the next step of a rollout.
type Plan struct {
	// Surge is the number of additional servers with the new spec that the rollout requests. It is
	// 0 or 1. Package scaling decides whether there is room for them.
	Surge int
	// Retirements are the old servers to retire.
	Retirements []model.Action
	// Unretirements are the retired servers to unretire because their spec is current again.
	Unretirements []model.Action
	// Removals are the old servers to delete. They were never Ready, so no player or seat is lost.
	Removals []model.Action
	// NeedsTurn is true if the next step counts against the Network's maxConcurrentRollouts. Queued is
	// true if that step was dropped because of Input.Ahead.
	NeedsTurn, Queued bool
	// OnTrial is true while the servers with the new spec have yet to show that they stay up.
	OnTrial bool
	// Preferred names the servers that new players get first. It is empty if all are equal.
	Preferred v1alpha1.ServerPreference

	Progress Progress
	// Note describes what the rollout is doing or waiting for. It is empty if there is no rollout.
	Note string
	// Recheck is the time at which the plan must be computed again, because a deadline expires. It
	// is zero if no deadline is pending.
	Recheck time.Time
}

// Apply returns the servers with the plan's actions applied, for the later decisions of the same
// reconcile. If there are no actions, it returns the given slice without copying it.
func (p Plan) Apply(servers []model.Server) []model.Server {
	if len(p.Retirements)+len(p.Unretirements)+len(p.Removals) == 0 {
		return servers
	}
	after := slices.Clone(servers)
	for i := range after {
		switch s := &after[i]; {
		case model.HasAction(p.Retirements, s.Name):
			s.Retire = v1alpha1.RetireChangeover
		case model.HasAction(p.Unretirements, s.Name):
			s.Retire = v1alpha1.RetireNone
		case model.HasAction(p.Removals, s.Name):
			s.Deletion = model.DeletionRequested
		}
	}
	return after
}
