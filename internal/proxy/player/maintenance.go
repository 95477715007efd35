// SPDX-License-Identifier: Apache-2.0

package player

import (
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/proxy/login/ticket"
	"github.com/spawnery/spawnery-operator/internal/proxy/messages"
	"github.com/spawnery/spawnery-operator/internal/proxy/placement"
	"github.com/spawnery/spawnery-operator/internal/proxy/placement/routing"
)

// MoveOffClosedGroup is like MoveOff, for a server whose group is under maintenance.
func (p *Player) MoveOffClosedGroup(server string) {
	req := moveRequest{placement: p.newPlacementRequest(routing.ByNeed), from: server, message: messages.FallbackMaintenance, slots: p.deps.MoveSlots}
	select {
	case p.moves <- req:
	default:
	}
}

// Bypass returns the maintenances that the player has bypassed, here or on a previous proxy.
func (p *Player) Bypass() ticket.Bypass { return *p.bypass.Load() }

// SetBypass records the maintenances that the player has bypassed.
func (p *Player) SetBypass(bypass ticket.Bypass) {
	if bypass != p.Bypass() {
		p.bypass.Store(new(bypass))
	}
}

func (p *Player) underMaintenance(group string) bool {
	return p.deps.Store.View().Rules.GroupMaintenance(group, p.deps.Clock.Now()) != nil
}

// deniedText returns the message for a group that the player may not join.
func (p *Player) deniedText(group string) protocol.Text {
	if text, closed := p.deps.Store.View().MaintenanceText(group, p.deps.Clock.Now()); closed {
		return text
	}
	return messages.Text(messages.JoinDenied, p.groupName(group))
}

// searchFailureText returns the disconnect message of a failed search.
func (p *Player) searchFailureText(noPlace *placement.NoPlaceError) protocol.Text {
	if noPlace.Reason == placement.NotPermitted && !p.search.hasReason && p.underMaintenance(noPlace.Group) {
		return p.deniedText(noPlace.Group)
	}
	return p.search.failureMessage(noPlace, p.groupName(noPlace.Group))
}
