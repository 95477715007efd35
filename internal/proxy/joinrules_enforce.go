// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"cmp"
	"context"
	"strconv"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/proxy/access/grants"
	"github.com/spawnery/spawnery-operator/internal/proxy/login/ticket"
	"github.com/spawnery/spawnery-operator/internal/proxy/messages"
	"github.com/spawnery/spawnery-operator/internal/proxy/player"
)

const (
	// closureGrace is the time from the warning to the disconnect of a player whom the allowlist or
	// a maintenance excludes. Manifests are applied one by one, so the allowlist can be switched on a
	// moment before its entries exist.
	closureGrace = 10 * time.Second
	// closureInterval is the interval at which players are checked while the rules are unchanged.
	closureInterval = time.Second
	// maxClosureChecks limits the players whose permissions are looked up at once.
	maxClosureChecks = 64
)

// closureState is what the proxy remembers about a player between two checks.
type closureState struct {
	// warnedAt is zero unless the player must leave the network.
	warnedAt time.Time
	// toldGroup is the closed group that the player was told about.
	toldGroup string
}

// runClosures applies the allowlist and the maintenance rules to the players who are online, until
// ctx ends.
func (p *Proxy) runClosures(ctx context.Context) {
	ticker := p.config.Clock.NewTicker(closureInterval)
	defer ticker.Stop()
	var states map[*player.Player]*closureState
	for {
		rules := p.store.View().Rules
		states = p.checkClosures(states)
		if !p.store.WaitForRules(ctx, rules, ticker.C()) {
			return
		}
	}
}

// checkClosures checks all players once, and returns their new states.
func (p *Proxy) checkClosures(before map[*player.Player]*closureState) map[*player.Player]*closureState {
	if !p.store.View().Rules.Closes(p.config.Clock.Now()) {
		for _, player := range p.roster.all() {
			player.SetBypass(ticket.Bypass{})
		}
		return nil
	}
	after := make(map[*player.Player]*closureState, len(before))
	var checks errgroup.Group
	checks.SetLimit(maxClosureChecks)
	for _, player := range p.roster.all() {
		state := cmp.Or(before[player], &closureState{})
		after[player] = state
		checks.Go(func() error {
			p.checkNetworkClosure(player, state)
			p.checkGroupClosure(player, state)
			return nil
		})
	}
	_ = checks.Wait()
	return after
}

// checkNetworkClosure warns a player who may no longer be on the network, and later disconnects them.
func (p *Proxy) checkNetworkClosure(player *player.Player, state *closureState) {
	now, grace := p.config.Clock.Now(), cmp.Or(p.config.closureGrace, closureGrace)
	reason := cmp.Or(p.allowlistRefusal(player.Identity()), p.maintenanceRefusal(player))
	switch {
	case reason == nil:
		state.warnedAt = time.Time{}
	case state.warnedAt.IsZero():
		state.warnedAt = now
		player.QueueChat(*reason)
		player.QueueChat(messages.Text(messages.RuleWarning, protocol.Plain(strconv.Itoa(int(grace.Seconds())))))
	case now.Sub(state.warnedAt) >= grace:
		go player.Disconnect(*reason)
	}
}

// checkGroupClosure moves a player off a group in maintenance. Without a seat in a fallback group
// the player stays, and the next check tries again.
func (p *Proxy) checkGroupClosure(player *player.Player, state *closureState) {
	view, server, bypass := p.store.View(), player.Server(), player.Bypass()
	group := view.Server(server).GetGroup()
	notice, closed := view.MaintenanceText(group, p.config.Clock.Now())
	switch {
	case server == "": // A transferred player keeps the bypass on the way to their server.
	case !closed:
		bypass.Group, state.toldGroup = "", ""
	case bypass.Group == group || grants.BypassesMaintenance(p.grants, player.Identity(), group):
		bypass.Group = group
	default:
		if state.toldGroup != group {
			state.toldGroup = group
			player.QueueChat(notice)
		}
		player.MoveOffClosedGroup(server)
	}
	player.SetBypass(bypass)
}
