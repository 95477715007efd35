// SPDX-License-Identifier: Apache-2.0

package player

import (
	"context"
	"errors"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/messages"
	"github.com/spawnery/spawnery-operator/internal/proxy/login/ticket"
)

// Done returns a channel that is closed when the session has ended and is cleaned up.
func (p *Player) Done() <-chan struct{} { return p.done }

// Disconnecting returns a channel that is closed when Disconnect is called.
func (p *Player) Disconnecting() <-chan struct{} { return p.disconnecting }

// Leaving reports whether the player is being disconnected or transferred.
func (p *Player) Leaving() bool { return p.client.Ending() }

// Disconnect sends the reason to the client. The session ends soon afterwards.
func (p *Player) Disconnect(reason protocol.Text) { p.disconnect(reason, nil) }

// Kick is like Disconnect. It returns an error if the session was already ending, because a player who
// is being transferred continues on another proxy.
func (p *Player) Kick(reason protocol.Text) error {
	leaving := p.client.SetEnding()
	p.Disconnect(reason)
	if leaving {
		return errors.New("the player is leaving or changing proxies; try again in a moment")
	}
	return nil
}

// DisconnectForShutdown disconnects the player because the proxy is stopping. Behind an upstream
// proxy, the player may return to the same server and waits through another proxy.
func (p *Player) DisconnectForShutdown() {
	loc := p.Location()
	t := &ticket.Ticket{Server: loc.Server, Queue: queuePlace(loc.Queue), Bypass: p.Bypass(), Wake: loc.Wake, Return: p.coordinator.pendingReturn()}
	if t.Server == "" {
		t.Groups = p.groups.forcedGroups()
	}
	p.disconnect(messages.Text(messages.Shutdown), t)
}

func (p *Player) disconnect(reason protocol.Text, next *ticket.Ticket) {
	defer p.onPanic.Recover()
	p.disconnectOnce.Do(func() {
		p.client.SetEnding()
		p.kickReason.Store(new(reason))
		close(p.disconnecting)
		p.deps.Metrics.Disconnected(reason)
		p.end(reason, next)
	})
}

// failOver makes Velocity reconnect the player and continue with the ticket. It does not count as a
// disconnect.
//
// After every disconnect, Velocity logs the player in at the next entry of its try list, which leads
// to any proxy of the group (69ee655, ConnectedPlayer.handleConnectionException). That failover
// replaces the Transfer packet, on which Geyser would disconnect the player. Velocity shows the
// reason in the chat, or as the disconnect message if it has no entry left.
func (p *Player) failOver(reason protocol.Text, t ticket.Ticket) {
	p.disconnectOnce.Do(func() {
		p.log.Info("handing the player back to the upstream proxy", "server", t.Server, "hops", t.Hops, "retries", t.Retries)
		p.end(reason, &t)
	})
}

// end disconnects the client. An upstream proxy's next login of this player continues with next, or
// is refused with the reason if next is nil.
func (p *Player) end(reason protocol.Text, next *ticket.Ticket) {
	switch id := p.login.Profile.ID; {
	case !p.deps.behindUpstream():
		p.client.Disconnect(reason, nil)
	case next != nil:
		p.client.Disconnect(reason, func(ctx context.Context) { p.deps.Handovers.Continue(ctx, id, *next) })
	default:
		p.client.Disconnect(reason, func(ctx context.Context) { p.deps.Handovers.Refuse(ctx, id, p.client.Localize(reason)) })
	}
}
