// SPDX-License-Identifier: Apache-2.0

package player

import (
	"context"
	"time"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/proxy/directory"
	"github.com/spawnery/spawnery-operator/internal/proxy/login/ticket"
	"github.com/spawnery/spawnery-operator/internal/proxy/placement"
	"github.com/spawnery/spawnery-operator/internal/proxy/player/relay"
)

// directoryLag limits the wait for a change that another proxy already knows.
const directoryLag = 2 * time.Second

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
		awaitDirectory(ctx, p.deps, t)
	}
	place, err := p.deps.Finder.Rejoin(ctx, p.groups.moveToServer(t.Server).placement)
	var conn *protocol.Conn
	if err == nil && !t.Switch.Rejoins {
		conn, err = c.logIn(ctx, place)
	}
	if err != nil {
		p.deps.Metrics.Switched(p.deps.Clock.Since(p.joinedAt), err)
		return new(refusalText(protocol.Plain(t.Server), err))
	}
	c.entries.prepared = &preparedSeat{place, conn}
	c.stops.returnedTo, c.stops.returnedAt, c.stops.wokeAgain = t.Switch.ReturnedTo, t.Switch.ReturnedAt, t.Switch.WokeAgain
	return nil
}

// awaitDirectory waits until this proxy knows what the older session knew. Otherwise it could refuse a new
// server, or return the player to the world that they are leaving.
func awaitDirectory(ctx context.Context, deps *Dependencies, t *ticket.Ticket) {
	isLate := func(view *directory.View) bool {
		return !directory.Joinable(view.Server(t.Server)) || directory.Joinable(view.Server(t.Switch.Draining))
	}
	timeout := deps.Clock.NewTimer(directoryLag)
	defer timeout.Stop()
	for changed := deps.Store.Changed(); isLate(deps.Store.View()); changed = deps.Store.Changed() {
		select {
		case <-changed:
		case <-timeout.C():
			return
		case <-ctx.Done():
			return
		}
	}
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

func (e *upstreamEntries) releasePrepared() {
	if e.prepared == nil {
		return
	}
	if e.prepared.conn != nil {
		e.prepared.conn.Close()
	}
	e.prepared.place.Close()
}
