// SPDX-License-Identifier: Apache-2.0

package player

import (
	"errors"
	"os"
	"slices"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/directory"
	"github.com/spawnery/spawnery-operator/internal/players/entrance"
	"github.com/spawnery/spawnery-operator/internal/proxy/placement/backend"
	"github.com/spawnery/spawnery-operator/internal/proxy/player/relay"
	"github.com/spawnery/spawnery-operator/internal/proxy/refusals"
)

// Unserved describes a session that has ended before the player was in a world.
type Unserved struct {
	// Reason is what the player has read. It is nil if they left or were transferred.
	Reason *protocol.Text
	Fault  refusals.Fault
	// ForcedGroups are the groups of the player's host or entry.
	ForcedGroups []string
}

// Unserved returns nil if the player has been in a world. Call it only after Run has returned.
func (p *Player) Unserved() *Unserved {
	c := p.coordinator
	if c.hasPlayed() || c.search == nil || p.client.HasEnteredWorld() {
		return nil
	}
	view, forced := p.deps.Store.View(), p.groups.forcedGroups()
	var faults []refusals.Fault
	for _, group := range mergeGroups(forced, c.search.groups(view)) {
		faults = append(faults, c.faultsOf(view, group)...)
	}
	return &Unserved{Reason: p.kickReason.Load(), Fault: refusals.Weakest(faults), ForcedGroups: forced}
}

// faultsOf returns why a group has not taken the player. A group that the proxy never chooses has no say.
//
// A group in which no joinable server has failed is excused. It is full, or it is down, and the manager
// knows better whether that is planned.
func (c *coordinator) faultsOf(view *directory.View, group string) []refusals.Fault {
	if !view.HasGroup(group) || view.IsPrivate(group) {
		return nil
	}
	protocols := view.Group(group).GetGame().GetProtocols()
	switch access := c.groups.access(group, ""); {
	case access.Obstacle == entrance.GameAuthenticates:
		return nil
	case view.Closed(group), len(protocols) > 0 && !slices.Contains(protocols, c.login.Handshake.Protocol):
		return []refusals.Fault{{Evidence: refusals.Excused}}
	case !access.Granted():
		return []refusals.Fault{refusals.OfObstacle(access.Obstacle, group, c.deps.Grants, c.groups.identity.Authentication)}
	}
	var faults []refusals.Fault
	for _, server := range view.Servers(group) {
		if fault, failed := c.faults[server.GetName()]; failed && directory.Joinable(server) {
			faults = append(faults, fault)
		}
	}
	return []refusals.Fault{refusals.Weakest(faults)}
}

// hasPlayed reports whether a search has ended in a world.
func (c *coordinator) hasPlayed() bool { return c.lastSearch != nil }

// noteFailure records a failed login or a kick. A player who leaves during a further attempt keeps
// the result of the previous one.
func (c *coordinator) noteFailure(server *agentv1alpha1.DirectoryServer, err error) {
	if errors.Is(err, errSessionEnded) {
		return
	}
	fault := refusals.OfLogin(server.GetGroup(), err)
	if _, refused := backend.RefusalReason(err); !refused && c.deps.Store.View().IsExternal(server.GetGroup()) {
		// The agent of an ExternalServer reports interrupted logins itself.
		fault = refusals.Fault{}
	}
	c.noteFault(server, fault)
}

// noteLoss records a server that was lost during the configuration, unless the client has caused that by
// hanging up, or by letting the server wait.
func (c *coordinator) noteLoss(server *relay.Server) {
	entry := server.Place().Server
	switch end := server.End(); {
	case end.Kicked:
		c.noteFailure(entry, &backend.RefusedError{Reason: end.Reason})
	case errors.Is(end.Cause, relay.ErrClientFailed), c.isOverdue() && server.MayAwaitClient():
	default:
		c.noteFault(entry, refusals.OfConfiguration(entry.GetGroup(), end.Cause))
	}
}

// noteUnfinished records the current server if it hangs when the player or the proxy stops waiting for it.
func (c *coordinator) noteUnfinished() {
	if entry := c.current.Place().Server; c.isOverdue() && !c.current.MayAwaitClient() {
		c.noteFault(entry, refusals.OfConfiguration(entry.GetGroup(), os.ErrDeadlineExceeded))
	}
}

// isOverdue reports whether the last configuration has taken longer than a login may.
func (c *coordinator) isOverdue() bool { return c.deps.Clock.Since(c.attachedAt) >= loginTimeout }

func (c *coordinator) noteFault(server *agentv1alpha1.DirectoryServer, fault refusals.Fault) {
	if c.hasPlayed() {
		return
	}
	if c.faults == nil {
		c.faults = map[string]refusals.Fault{}
	}
	c.faults[server.GetName()] = fault
}
