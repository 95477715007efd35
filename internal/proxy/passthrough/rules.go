// SPDX-License-Identifier: Apache-2.0

package passthrough

import (
	"cmp"
	"context"

	"github.com/google/uuid"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/directory"
	"github.com/spawnery/spawnery-operator/internal/players/entrance"
	"github.com/spawnery/spawnery-operator/internal/players/joinrules"
	"github.com/spawnery/spawnery-operator/internal/players/messages"
	"github.com/spawnery/spawnery-operator/internal/players/permissions"
	"github.com/spawnery/spawnery-operator/internal/proxy/refusals"
)

// identity returns what may grant something to the client. In online mode that is the name, because the game
// verifies it next. The game ignores the UUID that a client sends.
func (c *Connection) identity(view *directory.View) permissions.Player {
	if view.Settings.GetOnlineMode() {
		return permissions.Player{Name: c.claim.Name, Authentication: permissions.Authenticated}
	}
	return permissions.Player{Name: c.claim.Name, UUID: protocol.OfflineUUID(c.claim.Name).String(), Authentication: permissions.Unauthenticated}
}

// decide applies the JoinRules. The client cannot be moved, so a maintenance of its group excludes it too.
func (c *Connection) decide(view *directory.View) joinrules.Decision {
	client, now := joinrules.Client{Player: c.identity(view), Address: c.client.From, Bypass: c.networkBypass.Load()}, c.relay.Clock.Now()
	if c.claim.ID != uuid.Nil {
		client.ClaimedUUID = c.claim.ID.String()
	}
	decision := view.Rules.Decide(client, c.relay.Grants, now)
	notice, closed := view.MaintenanceText(c.client.Group, now)
	bypass := closed && (c.groupBypass.Load() || permissions.BypassesMaintenance(c.relay.Grants, client.Player, c.client.Group))
	c.networkBypass.Store(decision.Bypass)
	c.groupBypass.Store(bypass)
	if closed && !bypass && decision.Refusal == nil {
		decision.Refusal = &notice
	}
	return decision
}

func (c *Connection) access(view *directory.View) entrance.Access {
	return entrance.Rules{View: view, Grants: c.relay.Grants, Clock: c.relay.Clock}.DecidePassed(c.identity(view), c.client.Group)
}

// refusal returns why the client may not join or wake its world, or nil.
func (c *Connection) refusal(view *directory.View) *protocol.Text {
	r, group := c.relay, c.client.Group
	if reason := c.decide(view).Refusal; reason != nil {
		return reason
	}
	if access := c.access(view); !access.Granted() {
		if !view.Closed(group) {
			who := c.identity(view)
			c.client.OnDenied(who, refusals.OfObstacle(access.Obstacle, group, r.Grants, who.Authentication))
		}
		return &access.Reason
	}
	if reason := r.NetworkFull(r.Count()); reason != nil && !r.Grants.Has(c.identity(view), permissions.JoinLimit) {
		return reason
	}
	name := protocol.Plain(view.DisplayName(group))
	switch world := WorldOf(view, group); {
	case !view.Group(group).GetGameAuthenticates():
		// The mode has changed, and the next login takes the other way.
		return new(messages.Text(messages.JoinNone))
	case world.Name == "":
		return new(messages.Text(messages.JoinClosed, name))
	case world.State() == directory.Stopped:
		return new(messages.Text(messages.JoinStopped, name))
	case world.State() == directory.Failed:
		return new(messages.Text(messages.WakeFailed, name))
	}
	return nil
}

// Enforce closes the connections that a JoinRule excludes, until ctx ends. The proxy cannot
// write into a connection, so a player reads the reason at their next login.
func (r *Relay) Enforce(ctx context.Context) {
	ticker := r.Clock.NewTicker(joinrules.ClosureInterval)
	defer ticker.Stop()
	for {
		view := r.Store.View()
		r.closeExcluded(view)
		if !r.Store.WaitForRules(ctx, view.Rules, ticker.C()) {
			return
		}
	}
}

// closeExcluded checks all connections once.
func (r *Relay) closeExcluded(view *directory.View) {
	for _, c := range r.from(connecting) {
		if decision := c.decide(view); c.countdown.Next(decision, r.Clock.Now(), cmp.Or(r.Grace, joinrules.ClosureGrace)) == joinrules.Disconnect {
			c.cancel(&Refusal{Reason: *decision.Refusal})
		}
	}
}
