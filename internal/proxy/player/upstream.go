// SPDX-License-Identifier: Apache-2.0

package player

import (
	"context"
	"errors"

	"github.com/google/uuid"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/proxy/login/ticket"
	"github.com/spawnery/spawnery-operator/internal/proxy/messages"
)

// This file adapts a session to Velocity as its client. After every disconnect, Velocity logs the
// player in at the next entry of its try list, which leads to any proxy of the group (69ee655,
// ConnectedPlayer.handleConnectionException). That failover replaces the Transfer packet, on which
// Geyser would disconnect the player.

// Handovers tells the proxy that gets a player's next login what to do with it. Its methods return
// when that proxy can know, or after a timeout.
type Handovers interface {
	// Continue makes the next login continue the session.
	Continue(ctx context.Context, player uuid.UUID, t ticket.Ticket)
	// Refuse refuses the logins of the next few seconds, so that Velocity gives up and shows the reason.
	Refuse(ctx context.Context, player uuid.UUID, reason protocol.Text)
}

var errNoFinishAck = errors.New("the client did not finish the configuration phase in time")

func (p *Player) behindUpstream() bool { return p.deps.Handovers != nil }

// failOver makes Velocity reconnect the player, and returns when the session has ended. Velocity
// shows the reason in the chat, or as the disconnect message if it has no entry left.
func (p *Player) failOver(ctx context.Context, t ticket.Ticket, reason protocol.Text) {
	p.leaveQueue()
	p.leaveCurrent()
	if err := p.settlePhase(ctx); err != nil {
		p.log.Info("the client may not survive the failover", "cause", err.Error())
	}
	p.disconnectOnce.Do(func() {
		p.log.Info("handing the player back to the upstream proxy", "server", t.Server, "hops", t.Hops, "retries", t.Retries)
		p.end(reason, &t)
	})
	<-ctx.Done()
}

// settlePhase brings the client to a phase from which Velocity can configure it again. Velocity does
// not restart a configuration, so a client would get its registries twice (Velocity issue 1832). The
// game needs no world to return from the play phase (ClientPacketListener.handleConfigurationStart).
func (p *Player) settlePhase(ctx context.Context) error {
	if p.clientState.currentPhase() == phaseAwaitingAck {
		return p.toConfiguration(ctx)
	}
	acked, pending := make(chan []byte, 1), false
	p.clientState.withLock(p, func(s *clientState) error {
		if s.phase != phaseHasRegistries {
			pending = p.queries.redirect(query{kind: queryFinish}, querySender{reply: acked})
			return nil
		}
		s.phase, pending = phaseEntering, true
		p.queries.add(query{kind: queryFinish}, querySender{reply: acked})
		return p.conn.WritePacket(p.client.Protocol.ConfigClient.Finish, nil)
	})
	if !pending {
		return nil
	}
	timer := p.deps.Clock.NewTimer(ackTimeout)
	defer timer.Stop()
	select {
	case <-acked:
		return nil
	case <-timer.C():
		return errNoFinishAck
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// afterHandover stores the handover for the next login and then calls next. It does not block,
// because the caller may be the goroutine that delivers the manager's response. Without a ticket,
// the next login is refused with the reason.
func (p *Player) afterHandover(reason protocol.Text, t *ticket.Ticket, next func()) {
	done := make(chan struct{})
	p.pendingDisconnect.Store(new(func() { <-done }))
	p.spawn(func(ctx context.Context) {
		defer close(done)
		if t != nil {
			p.deps.Handovers.Continue(ctx, p.client.Profile.ID, *t)
		} else {
			p.deps.Handovers.Refuse(ctx, p.client.Profile.ID, p.localize(reason))
		}
		next()
	})
}

// DisconnectForShutdown disconnects the player because the proxy is stopping. Behind an upstream
// proxy, the player may return to the same server and queue through another proxy.
func (p *Player) DisconnectForShutdown() {
	loc := p.Location()
	t := &ticket.Ticket{Server: loc.Server, Queue: queuePlace(loc.Queue), Bypass: p.Bypass()}
	if t.Server == "" {
		t.Groups = p.forcedGroups()
	}
	p.disconnect(messages.Text(messages.Shutdown), t)
}

// needsNewConnection reports whether no other server can configure the client on this connection,
// after its server was lost. Velocity does not pass on Start Configuration before the first Login
// packet of a configuration (69ee655, TransitionSessionHandler and ConfigSessionHandler).
func (p *Player) needsNewConnection() bool {
	current := p.clientState.currentPhase()
	return current == phaseHasRegistries || p.behindUpstream() && current == phaseEntering
}

// transfersDuringSearch returns the requests that may interrupt a search. Behind Velocity, a player
// who has or had a server first reaches a world, because their registries may be incomplete, and
// older builds ignore a disconnect in a second configuration (Velocity issue 1603). holdInQueue makes
// an exception.
func (p *Player) transfersDuringSearch() <-chan TransferRequest {
	if p.behindUpstream() && (p.current != nil || p.clientState.hasEnteredWorld()) {
		return nil
	}
	return p.transfers
}

// isReplayed reports whether a packet in the configuration phase is really a play packet. Older
// builds of Velocity hold back what a client sends before it sees Start Configuration, and pass it
// on just before they acknowledge Finish Configuration (Velocity issue 1723).
func (p *Player) isReplayed(f *protocol.Frame) bool {
	if !p.behindUpstream() {
		return false
	}
	if _, finishing := p.queries.peek(query{kind: queryFinish}); !finishing {
		return false
	}
	if f.Size() > maxDecompressed {
		return true
	}
	payload, err := f.Payload()
	if err != nil {
		return false
	}
	ids := p.client.Protocol.ConfigServer
	if f.ID == ids.PluginMessage {
		_, err := protocol.ParsePluginMessage(payload)
		return err != nil
	}
	size, expected := map[int32]int{ids.Finish: 0, ids.KeepAlive: 8, ids.Pong: 4, ids.ResourcePack: 17}[f.ID]
	return !expected || len(payload) != size
}
