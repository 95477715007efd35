// SPDX-License-Identifier: Apache-2.0

// Package entrance decides whether a player may enter a group, or one of its servers or worlds.
//
//	answer    a new request   a wait that has begun
//	granted   moves           moves
//	denied    is refused      ends
//	unknown   is refused      continues, without a move
package entrance

import (
	"k8s.io/utils/clock"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/directory"
	"github.com/spawnery/spawnery-operator/internal/players/messages"
	"github.com/spawnery/spawnery-operator/internal/players/permissions"
)

// Obstacle is what keeps a player out.
type Obstacle int

const (
	// None: the player may enter.
	None Obstacle = iota
	// NotMember: the world is private, and belongs to others.
	NotMember
	// Maintenance: the group is under maintenance.
	Maintenance
	// NoPermission: the player lacks the group's join permission.
	NoPermission
	// NoWorldNamed: the group has private worlds, among which the proxy never chooses.
	NoWorldNamed
	// Unchecked: the group has a join permission, and a source of permissions did not answer.
	Unchecked
	// GameAuthenticates: the game logs its players in, so it takes none who has logged in at the proxy.
	GameAuthenticates
)

// Access is the answer for one player and one target.
type Access struct {
	Obstacle Obstacle
	// Reason is what the player reads, unless access is granted.
	Reason protocol.Text
}

// Granted reports whether the player may enter now.
func (a Access) Granted() bool { return a.Obstacle == None }

// Unknown reports whether the question must be asked again.
func (a Access) Unknown() bool { return a.Obstacle == Unchecked }

// Denied reports whether it is certain that the player may not enter.
func (a Access) Denied() bool { return !a.Granted() && !a.Unknown() }

// Grants looks up the permissions to join a group, and to bypass its maintenance.
type Grants interface {
	permissions.Decider
	JoinDecision(player permissions.Player, group string) permissions.Decision
}

// Rules holds what the decision reads.
type Rules struct {
	View   *directory.View
	Grants Grants
	Clock  clock.PassiveClock
}

// Decide answers for a server, a world or GROUP/TITLE in a group. An empty server means any that the
// proxy chooses.
func (r Rules) Decide(player permissions.Player, group, server string) Access {
	if r.View.Group(group).GetGameAuthenticates() {
		return Access{GameAuthenticates, messages.Text(messages.JoinDirectly, protocol.Plain(r.View.DisplayName(group)))}
	}
	return r.decide(player, group, server)
}

// DecidePassed answers for a connection that the proxy passes through to the group's world.
func (r Rules) DecidePassed(player permissions.Player, group string) Access {
	return r.decide(player, group, "")
}

func (r Rules) decide(player permissions.Player, group, server string) Access {
	if !r.View.Admits(r.View.Resolve(server), player.UUID, player.Name) {
		return Access{NotMember, messages.Text(messages.JoinPrivate, protocol.Plain(server))}
	}
	if text, closed := r.View.MaintenanceText(group, r.Clock.Now()); closed && !permissions.BypassesMaintenance(r.Grants, player, group) {
		return Access{Maintenance, text}
	}
	name := protocol.Plain(r.View.DisplayName(group))
	switch decision := r.Grants.JoinDecision(player, group); {
	case decision == permissions.Denied:
		return Access{NoPermission, messages.Text(messages.JoinDenied, name)}
	case server == "" && r.View.IsPrivate(group):
		return Access{NoWorldNamed, messages.Text(messages.JoinDenied, name)}
	case decision != permissions.Granted:
		return Access{Unchecked, messages.Text(messages.JoinUnchecked, name)}
	}
	return Access{}
}
