// SPDX-License-Identifier: Apache-2.0

package player

import (
	"context"
	"slices"
	"time"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/minecraft/ping"
	"github.com/spawnery/spawnery-operator/internal/proxy/placement"
)

const (
	// shutdownGrace is the time for which a stopping server may keep its port open after it has
	// kicked its players. Paper 6c8d413 closes the port before it kicks them (stopServer). Minestom
	// 2026.08.28-26.2 closes it right afterwards (ServerProcessImpl.stop).
	shutdownGrace = 500 * time.Millisecond
	// statusTimeout limits the status ping that distinguishes a kick from a shutdown.
	statusTimeout = 5 * time.Second
)

// searchHasFailed reports whether a player who got no seat must be disconnected instead of held.
func (p *Player) searchHasFailed(ctx context.Context, noPlace *placement.NoPlaceError) bool {
	if noPlace.Reason == placement.NoServers && !p.search.hasFailed(noPlace, p.deps.Clock.Now()) {
		p.checkKick(ctx)
	}
	return p.search.hasFailed(noPlace, p.deps.Clock.Now())
}

// checkKick sets search.refused if the last kick was meant for this player and was not part of a
// shutdown. A stopping server also kicks its players, with an arbitrary reason, and the directory
// shows the shutdown only later. So checkKick pings the server. The kick counts as a refusal if the
// server responds and is still open and in one of the player's groups.
func (p *Player) checkKick(ctx context.Context) {
	name := p.search.kickedBy
	p.search.kickedBy = ""
	if p.candidate(name) == nil {
		return
	}
	timer := p.deps.Clock.NewTimer(shutdownGrace)
	defer timer.Stop()
	select {
	case <-timer.C():
	case <-ctx.Done():
		return
	}
	server := p.candidate(name)
	if server == nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, statusTimeout)
	defer cancel()
	if _, err := ping.Ping(ctx, server.GetAddress(), p.Protocol()); err == nil {
		p.search.refused = true
	}
}

// candidate returns the named server if its door is open and it is in one of the player's preferred
// or fallback groups. Otherwise it returns nil.
func (p *Player) candidate(name string) *agentv1alpha1.DirectoryServer {
	view := p.deps.Store.View()
	server := view.Server(name)
	groups := mergeGroups(p.search.preferredGroups, view.Settings.GetFallbackGroups())
	if server.GetDoor() != agentv1alpha1.DoorState_DOOR_STATE_OPEN || !slices.Contains(groups, server.GetGroup()) {
		return nil
	}
	return server
}
