// SPDX-License-Identifier: Apache-2.0

package passthrough

import (
	"cmp"
	"context"
	"time"

	"github.com/google/uuid"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/directory"
	"github.com/spawnery/spawnery-operator/internal/players/entrance"
	"github.com/spawnery/spawnery-operator/internal/players/joinrules"
	"github.com/spawnery/spawnery-operator/internal/players/messages"
	"github.com/spawnery/spawnery-operator/internal/players/permissions"
)

// identity returns what may grant something to the client. In online mode that is the name, because the game
// verifies it next. The game ignores the UUID that a client sends.
func (c *Connection) identity(view *directory.View) permissions.Player {
	if view.Settings.GetOnlineMode() {
		return permissions.Player{Name: c.claim.Name, Authentication: permissions.Authenticated}
	}
	return permissions.Player{Name: c.claim.Name, UUID: protocol.OfflineUUID(c.claim.Name).String(), Authentication: permissions.Unauthenticated}
}

// ban also finds a ban of the claimed UUID, which stops an unchanged client.
func (c *Connection) ban(view *directory.View) *protocol.Text {
	player := c.identity(view)
	if player.UUID == "" && c.claim.ID != uuid.Nil {
		player.UUID = c.claim.ID.String()
	}
	return view.Rules.BanRefusal(player, c.client.From, c.relay.Clock.Now())
}

// closure returns why the allowlist or a maintenance excludes the client, or nil.
func (c *Connection) closure(view *directory.View) *protocol.Text {
	player, now := c.identity(view), c.relay.Clock.Now()
	if reason := view.Rules.AllowlistRefusal(player, now); reason != nil {
		return reason
	}
	if reason := view.Rules.MaintenanceRefusal(now); reason != nil && !permissions.BypassesMaintenance(c.relay.Grants, player, "") {
		return reason
	}
	// This runs every second, so it looks up permissions only during a maintenance.
	if view.Rules.GroupMaintenance(c.client.Group, now) == nil {
		return nil
	}
	if access := c.access(view); access.Obstacle == entrance.Maintenance {
		return &access.Reason
	}
	return nil
}

func (c *Connection) access(view *directory.View) entrance.Access {
	return entrance.Rules{View: view, Grants: c.relay.Grants, Clock: c.relay.Clock}.DecidePassed(c.identity(view), c.client.Group)
}

// refusal returns why the client may not join or wake its world, or nil.
func (c *Connection) refusal(view *directory.View) *protocol.Text {
	r, group := c.relay, c.client.Group
	if reason := cmp.Or(c.ban(view), c.closure(view)); reason != nil {
		return reason
	}
	if access := c.access(view); !access.Granted() {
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
	var excluded map[*Connection]time.Time
	for {
		view := r.Store.View()
		excluded = r.closeExcluded(view, excluded)
		if !r.Store.WaitForRules(ctx, view.Rules, ticker.C()) {
			return
		}
	}
}

// closeExcluded checks all connections once. The maps hold the time since which each is excluded.
func (r *Relay) closeExcluded(view *directory.View, before map[*Connection]time.Time) map[*Connection]time.Time {
	now, after := r.Clock.Now(), map[*Connection]time.Time{}
	for _, c := range r.from(connecting) {
		reason := c.ban(view)
		if closure := c.closure(view); closure != nil {
			if after[c] = cmp.Or(before[c], now); now.Sub(after[c]) >= cmp.Or(r.Grace, joinrules.ClosureGrace) {
				reason = closure
			}
		}
		if reason != nil {
			c.cancel(&Refusal{Reason: *reason})
		}
	}
	return after
}
