// SPDX-License-Identifier: Apache-2.0

package player

import (
	"context"
	"errors"
	"strings"
	"time"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/messages"
	"github.com/spawnery/spawnery-operator/internal/proxy/login/ticket"
	"github.com/spawnery/spawnery-operator/internal/proxy/placement"
	"github.com/spawnery/spawnery-operator/internal/proxy/player/relay"
	"github.com/spawnery/spawnery-operator/internal/proxy/player/wait"
)

const (
	// offerTimeout limits the time for which Velocity's login waits for a player who is being moved.
	offerTimeout = 3 * time.Second
	// upstreamCloseTimeout is the time that Velocity gets to close the older connection of a switch.
	upstreamCloseTimeout = 2 * time.Second
)

// upstreamEntries moves a player between the groups that Velocity sees as servers. Velocity opens a
// second connection, to any proxy, and closes the first only when that login has succeeded (Velocity
// 3.5.1, LoginSessionHandler and ClientPlaySessionHandler.doSwitch).
//
//	older session                      Velocity                newer session
//	reserves a seat ─── Connect ───►  or /server ── login ──►
//	handleOffer ◄──────────────────── OfferSwitch ─────────────
//	            ───────────────────── a ticket or a refusal ──► Prepare logs in to the server
//	ends        ◄────── close ─────── ◄──── login success ───── joins the roster
//
// The older session makes all decisions, as for any other move. After a refusal, the player stays
// with it and can wait there.
type upstreamEntries struct {
	c      *coordinator
	offers chan switchOffer
	// offered is set while an offer is handled.
	offered bool
	// askedToLeave is the server off which Velocity was asked to move the player.
	askedToLeave *relay.Server
	prepared     *preparedSeat
}

// switchOffer is a login of Velocity on the port of a group. The group is empty for the main port.
type switchOffer struct {
	group  string
	answer chan<- SwitchAnswer
}

// SwitchAnswer tells Velocity's new login how to continue. Exactly one field is set.
type SwitchAnswer struct {
	Ticket  *ticket.Ticket
	Refusal *protocol.Text
}

// OfferSwitch asks this session about another login of the same player from address. The answer is nil
// if that login does not continue this session.
func (p *Player) OfferSwitch(ctx context.Context, group, address string) *SwitchAnswer {
	if !p.deps.behindUpstream() || p.Leaving() || address != p.address.String() {
		return nil
	}
	answer, timeout := make(chan SwitchAnswer, 1), p.deps.Clock.NewTimer(offerTimeout)
	defer timeout.Stop()
	busy := &SwitchAnswer{Refusal: new(p.client.Localize(messages.Text(messages.JoinBusy)))}
	select {
	case p.coordinator.entries.offers <- switchOffer{group, answer}:
	case <-p.done:
		return nil
	case <-timeout.C():
		return busy
	case <-ctx.Done():
		return busy
	}
	select {
	case result := <-answer:
		return &result
	case <-ctx.Done():
		return busy
	}
}

// EndsByItself gives Velocity the time to close this session after a switch, and reports whether it did.
func (p *Player) EndsByItself(ctx context.Context) bool {
	if p.Leaving() || len(p.deps.Store.Settings().GetUpstream().GetEntries()) == 0 {
		return false
	}
	timeout := p.deps.Clock.NewTimer(upstreamCloseTimeout)
	defer timeout.Stop()
	select {
	case <-p.done:
		return true
	case <-timeout.C():
	case <-ctx.Done():
	}
	return false
}

// ConnectUpstream passes a plugin's request for an unknown name on to Velocity. It returns false if the
// network has that name, or if there is no Velocity.
func (p *Player) ConnectUpstream(name string) bool {
	if !p.deps.behindUpstream() || p.deps.Store.View().HasTarget(strings.ToLower(name)) {
		return false
	}
	p.client.ConnectUpstream(name)
	return true
}

// pending returns the player's wait for Velocity, or nil.
func (e *upstreamEntries) pending() *switchWait {
	w, _ := e.c.waits.Get(wait.ForSwitch).(*switchWait)
	return w
}

// offersInWorld is nil during a search, because Velocity cannot switch a player in the configuration phase.
func (e *upstreamEntries) offersInWorld() <-chan switchOffer {
	if e.c.search != nil {
		return nil
	}
	return e.offers
}

// needsSwitch reports whether the way into a group leads through Velocity. Without a manager, another
// proxy could not take the session over.
func (e *upstreamEntries) needsSwitch(group string) bool {
	c := e.c
	return c.deps.Store.Settings().GetUpstream().NameOf(group) != "" && group != c.groups.entryGroup() && c.deps.ManagerConnected()
}

// beginSwitch lets Velocity move the player to a reserved seat. It returns false if this proxy must do
// that. A plugin of Velocity may cancel a switch, but must not keep a player on a server that stops.
func (e *upstreamEntries) beginSwitch(req moveRequest, place *placement.Place) bool {
	c := e.c
	switch {
	case e.offered:
	case c.current == nil || !e.needsSwitch(place.Server.GetGroup()):
		return false
	case req.cause.isForced() && e.askedToLeave == c.current:
		return false
	case req.cause.isForced():
		e.askedToLeave = c.current
	}
	beginSwitchWait(c, req, place)
	return true
}

// beginRejoin begins a switch that keeps the player on their server.
func (e *upstreamEntries) beginRejoin(ctx context.Context) error {
	req := e.c.groups.moveToServer(e.c.current.Name())
	place, err := e.c.deps.Finder.Rejoin(ctx, req.placement)
	if err == nil {
		beginSwitchWait(e.c, req, place)
	}
	return err
}

// correct tells Velocity the group of a player who has just arrived there in another way, such as a
// failover. If the server before the failover has refused the player, it is tried through its own entry,
// for which ViaVersion may have another version.
func (e *upstreamEntries) correct(ctx context.Context) {
	c := e.c
	if !c.deps.behindUpstream() {
		return
	}
	previous := c.deps.Store.View().Server(c.lastSearch.returningTo)
	if c.lastSearch.refused && previous.GetName() != c.current.Name() && e.needsSwitch(previous.GetGroup()) {
		req := c.groups.moveToServer(previous.GetName())
		req.cause = byProxy
		// A move that fails late leaves the player without a server, and ends the session.
		if c.move(ctx, req) == nil || c.current == nil {
			return
		}
	}
	if e.needsSwitch(c.current.Place().Server.GetGroup()) {
		if err := e.beginRejoin(ctx); err != nil {
			c.log.V(1).Info("cannot tell the upstream proxy the player's group", "cause", err.Error())
		}
	}
}

// handleOffer answers a login of Velocity. It may follow a Connect of this session, to the same group or
// redirected by a plugin.
func (e *upstreamEntries) handleOffer(ctx context.Context, offer switchOffer) {
	c := e.c
	if w := e.pending(); w != nil && (w.handedOver || offer.group != "" && offer.group != w.group()) {
		w.handedOver = false
		c.waits.End(wait.ForSwitch)
	}
	if e.pending() == nil {
		if reason := e.reserve(ctx, offer.group); reason != nil {
			offer.answer <- SwitchAnswer{Refusal: new(c.client.Localize(*reason))}
			return
		}
	}
	offer.answer <- SwitchAnswer{Ticket: new(e.pending().handOver())}
}

// reserve begins the switch that Velocity has asked for, or returns why the player stays.
func (e *upstreamEntries) reserve(ctx context.Context, group string) *protocol.Text {
	c := e.c
	if group == "" || group == c.current.Place().Server.GetGroup() {
		if err := e.beginRejoin(ctx); err != nil {
			return new(refusalText(c.deps.Store.View(), c.current.Name(), err))
		}
		return nil
	}
	done := make(chan error, 1)
	req := moveRequest{target: group, done: done}
	err := c.player.resolveTarget(&req)
	if err == nil {
		e.offered = true
		c.handleMove(ctx, req)
		e.offered = false
		if e.pending() != nil {
			return nil
		}
		err = <-done
	}
	if refused, ok := errors.AsType[*SwitchError](err); ok {
		return &refused.Reason
	}
	return new(messages.Text(messages.UpstreamWaiting))
}
