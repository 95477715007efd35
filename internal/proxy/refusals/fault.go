// SPDX-License-Identifier: Apache-2.0

// Package refusals tells the owner about clients that do not get in. Log writes a line for each of them.
// Outcomes collects those that may show a lockout, which the manager then judges for the whole network.
package refusals

import (
	"context"
	"errors"
	"net"
	"os"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/entrance"
	"github.com/spawnery/spawnery-operator/internal/players/permissions"
	"github.com/spawnery/spawnery-operator/internal/proxy/placement/backend"
)

// Evidence says whose refusal is a sign of a lockout. A scanner can log in with any number of names, so the
// refusal of a stranger counts only if every player would get it. A greater value includes more players.
type Evidence int

const (
	// Excused refusals are intended, or another condition reports their cause.
	Excused Evidence = iota
	// KnownPlayer needs a name that has been in a world through this proxy, or that the owner has listed. An
	// address is no evidence, because it may be that of a node or a tunnel, which a scanner has too.
	KnownPlayer
	// Anyone includes strangers.
	Anyone
)

// Fault is the reason why a group did not take a player. The zero value is excused.
type Fault struct {
	Evidence Evidence
	Cause    agentv1alpha1.RefusalCause
	Group    string
}

// Grants looks up whether a join permission admits anybody.
type Grants interface {
	NobodyMayJoin(group string, authentication permissions.Authentication) bool
}

// OfObstacle returns the fault of a group that a player may not enter.
func OfObstacle(obstacle entrance.Obstacle, group string, grants Grants, authentication permissions.Authentication) Fault {
	switch obstacle {
	case entrance.NoPermission:
		// A permission that some players have works as an allowlist.
		fault := Fault{KnownPlayer, agentv1alpha1.RefusalCause_REFUSAL_CAUSE_NO_PERMISSION, group}
		if grants.NobodyMayJoin(group, authentication) {
			fault.Evidence = Anyone
		}
		return fault
	case entrance.Unchecked:
		return Fault{Anyone, agentv1alpha1.RefusalCause_REFUSAL_CAUSE_PERMISSION_UNCHECKED, group}
	case entrance.None, entrance.NotMember, entrance.Maintenance, entrance.NoWorldNamed, entrance.GameAuthenticates:
	}
	return Fault{}
}

// OfLogin returns the fault of a server whose login has failed with err, or that has kicked the player. The
// conditions of the server already report a port that cannot be reached, and a problem with forwarding.
func OfLogin(group string, err error) Fault {
	reason, refused := backend.RefusalReason(err)
	_, notForwarding := errors.AsType[*backend.ForwardingError](err)
	network, _ := errors.AsType[*net.OpError](err)
	switch {
	case refused && (protocol.IsRoutineRefusal(reason) || protocol.RejectsSecret(reason)):
	case notForwarding, network != nil && network.Op == "dial", errors.Is(err, context.Canceled):
	case errors.Is(err, context.DeadlineExceeded):
		return Fault{Anyone, agentv1alpha1.RefusalCause_REFUSAL_CAUSE_GAME_SILENT, group}
	default:
		// A plugin may refuse bots on purpose, and a client can provoke a kick.
		return Fault{KnownPlayer, agentv1alpha1.RefusalCause_REFUSAL_CAUSE_GAME_REFUSED, group}
	}
	return Fault{}
}

// OfConfiguration returns the fault of a server that has accepted the login, and then hung or dropped the
// connection. A stranger does not count, because a client can provoke both.
func OfConfiguration(group string, err error) Fault {
	if errors.Is(err, os.ErrDeadlineExceeded) {
		return Fault{KnownPlayer, agentv1alpha1.RefusalCause_REFUSAL_CAUSE_GAME_SILENT, group}
	}
	return Fault{KnownPlayer, agentv1alpha1.RefusalCause_REFUSAL_CAUSE_GAME_REFUSED, group}
}

// Weakest returns the first fault with the least evidence, because one excuse explains why a player got no server.
func Weakest(faults []Fault) Fault {
	var weakest Fault
	for i, fault := range faults {
		if i == 0 || fault.Evidence < weakest.Evidence {
			weakest = fault
		}
	}
	return weakest
}
