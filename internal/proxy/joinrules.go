// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"context"
	"errors"
	"slices"

	"k8s.io/utils/clock"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/proxy/access/grants"
	"github.com/spawnery/spawnery-operator/internal/proxy/access/joinrules"
	"github.com/spawnery/spawnery-operator/internal/proxy/access/permissions"
	"github.com/spawnery/spawnery-operator/internal/proxy/directory"
	"github.com/spawnery/spawnery-operator/internal/proxy/messages"
	"github.com/spawnery/spawnery-operator/internal/proxy/player"
)

// These errors are the reasons why a JoinRule refuses a login.
var (
	errBanned      = errors.New("the player is banned")
	errNotAllowed  = errors.New("the player is not on the allowlist")
	errMaintenance = errors.New("the network is under maintenance")
)

// ruleRefusal returns the reason why a JoinRule keeps a player off the network, or nil.
func (p *Proxy) ruleRefusal(player *player.Player) *protocol.Text {
	if reason := p.banRefusal(player); reason != nil {
		return reason
	}
	if reason := p.allowlistRefusal(player.Identity()); reason != nil {
		return reason
	}
	return p.maintenanceRefusal(player)
}

func (p *Proxy) banRefusal(player *player.Player) *protocol.Text {
	if rule := p.store.View().Rules.Ban(player.Identity(), player.Address(), p.config.Clock.Now()); rule != nil {
		return new(joinrules.Explain(messages.Text(messages.LoginBanned), rule, joinrules.Screen))
	}
	return nil
}

func (p *Proxy) allowlistRefusal(player permissions.Player) *protocol.Text {
	rules, now := p.store.View().Rules, p.config.Clock.Now()
	if rule := rules.Allowlist(now); rule != nil && !rules.Allows(player, now) {
		return new(joinrules.Explain(messages.Text(messages.LoginNotAllowed), rule, joinrules.Screen))
	}
	return nil
}

// maintenanceRefusal also records whether the player bypasses a maintenance of the network.
func (p *Proxy) maintenanceRefusal(player *player.Player) *protocol.Text {
	rule, bypass := p.store.View().Rules.NetworkMaintenance(p.config.Clock.Now()), player.Bypass()
	bypass.Network = rule != nil && (bypass.Network || grants.BypassesMaintenance(p.grants, player.Identity(), ""))
	player.SetBypass(bypass)
	if rule != nil && !bypass.Network {
		return new(joinrules.Explain(messages.Text(messages.LoginMaintenance), rule, joinrules.Screen))
	}
	return nil
}

// runBans disconnects banned players after each change of the rules, until ctx ends. It looks up no
// permission, so a slow permission source cannot delay a ban.
func (p *Proxy) runBans(ctx context.Context) {
	for {
		rules := p.store.View().Rules
		for _, player := range p.roster.all() {
			if reason := p.banRefusal(player); reason != nil {
				// Disconnect can block on a write to a dead client.
				go player.Disconnect(*reason)
			}
		}
		if !p.store.WaitForRules(ctx, rules, nil) {
			return
		}
	}
}

// motd returns the text for the server list of a client that connects to host. The maintenance of
// a group shows on the forced hosts that try this group first.
func (p *Proxy) motd(view *directory.View, host string) string {
	now := p.config.Clock.Now()
	rule := view.Rules.NetworkMaintenance(now)
	if groups := player.ForcedGroups(view.Settings, host); rule == nil && len(groups) > 0 {
		rule = view.Rules.GroupMaintenance(groups[0], now)
	}
	switch {
	case rule == nil:
		return view.Settings.GetMotd()
	case rule.GetMotd() != "":
		return rule.GetMotd()
	}
	return p.world.Localizer.Render("", messages.Text(messages.RuleMOTD)).String()
}

// groupAccess adds the maintenance of groups to the permissions that decide who may join them. No
// player is sent to a group that MayJoin refuses, or waits for it.
type groupAccess struct {
	*grants.Checker

	store *directory.Store
	clock clock.PassiveClock
}

// MayJoin implements commands.Grants.
func (a groupAccess) MayJoin(player permissions.Player, group string) bool {
	return a.JoinDecision(player, group) == permissions.Granted
}

// JoinDecision implements session.Grants.
func (a groupAccess) JoinDecision(player permissions.Player, group string) permissions.Decision {
	if a.closed(player, group) {
		return permissions.Denied
	}
	return a.Checker.JoinDecision(player, group)
}

// Joinable implements session.Grants.
func (a groupAccess) Joinable(player permissions.Player, groups []string) []string {
	return slices.DeleteFunc(a.Checker.Joinable(player, groups), func(group string) bool { return a.closed(player, group) })
}

func (a groupAccess) closed(player permissions.Player, group string) bool {
	return a.store.View().Rules.GroupMaintenance(group, a.clock.Now()) != nil && !grants.BypassesMaintenance(a.Checker, player, group)
}
