// SPDX-License-Identifier: Apache-2.0

package player

import (
	"context"
	"errors"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/directory"
	"github.com/spawnery/spawnery-operator/internal/proxy/placement"
	"github.com/spawnery/spawnery-operator/internal/proxy/player/relay"
)

// preparedSeat is what the newer session of a switch has before its login succeeds.
type preparedSeat struct {
	place *placement.Place
	// conn is nil if the older session is still on that server.
	conn *protocol.Conn
}

// IsSwitching reports whether Velocity still has an older connection for the player, which it closes
// when this login succeeds.
func (p *Player) IsSwitching() bool { return p.ticket != nil && p.ticket.Switch != nil }

// Prepare takes the seat of a switch, and logs in to its server. It returns the reason for a refusal, or
// nil. Call it before the login succeeds, so that a refusal leaves the player where they are.
func (p *Player) Prepare(ctx context.Context) *protocol.Text {
	c, t := p.coordinator, p.ticket
	if !t.Switch.Rejoins {
		p.deps.awaitDirectory(ctx, c.entries.isCurrent)
	}
	place, err := p.deps.Finder.Rejoin(ctx, p.groups.moveToServer(t.Server).placement)
	var conn *protocol.Conn
	if err == nil && !t.Switch.Rejoins {
		conn, err = c.logIn(ctx, place)
	}
	if err != nil {
		p.deps.Metrics.Switched(p.deps.Clock.Since(p.joinedAt), err)
		return new(refusalText(p.deps.Store.View(), t.Server, err))
	}
	c.entries.prepared = &preparedSeat{place, conn}
	c.stops.returnedTo, c.stops.returnedAt, c.stops.wokeAgain = t.Switch.ReturnedTo, t.Switch.ReturnedAt, t.Switch.WokeAgain
	return nil
}

// isCurrent reports whether this proxy knows what the older session knew. Otherwise it could refuse a new
// server or a new member of a private world, or return the player to the world that they are leaving.
func (e *upstreamEntries) isCurrent(view *directory.View) bool {
	t, identity := e.c.player.ticket, e.c.groups.identity
	return directory.Joinable(view.Server(t.Server)) && view.Admits(t.Server, identity.UUID, identity.Name) &&
		!directory.Joinable(view.Server(t.Switch.Draining))
}

// enterPrepared starts the first search on the prepared seat, if there is one.
func (e *upstreamEntries) enterPrepared(ctx context.Context) {
	c, seat := e.c, e.prepared
	if seat == nil {
		return
	}
	e.prepared, c.search.previousServer = nil, ""
	if seat.conn == nil {
		c.search.returningTo = seat.place.Server.GetName()
		c.connect(ctx, seat.place)
		return
	}
	c.search.switchStartedAt = c.player.joinedAt
	if err := c.switchTo(ctx, relay.NewServer(c.client, seat.place, seat.conn)); err != nil {
		c.giveUp(ctx, err)
	}
}

// enterOwnWorld leads a new login on the port of a group with private worlds to the player's own world,
// as /server does. A player who has none reads why, and joins a fallback group.
func (e *upstreamEntries) enterOwnWorld() {
	c := e.c
	req := moveRequest{target: c.groups.entryGroup()}
	if c.player.ticket != nil || !c.deps.Store.View().IsPrivate(req.target) {
		return
	}
	c.search.preferredGroups = nil
	if refused, ok := errors.AsType[*SwitchError](c.player.resolveTarget(&req)); ok {
		c.client.ChatInNextWorld(refused.Reason)
		return
	}
	newWorldWait(c, req.placement.Server, req).begin()
}
