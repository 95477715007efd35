// SPDX-License-Identifier: Apache-2.0

package commands

import (
	"context"
	"errors"
	"net/netip"
	"slices"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/iprange"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/joinrules"
	"github.com/spawnery/spawnery-operator/internal/players/messages"
)

const (
	usageBanIP   = "/cloud ban-ip <address, range or online player> [duration, such as 90m, 7d or forever] [reason]"
	usageUnbanIP = "/cloud unban-ip <address or range>"

	// householdBits is the range that is banned for a player with IPv6, whose address changes within it.
	householdBits = 64
)

func (c *ruleCommands) banAddress(caller Caller, arguments []string) Reply {
	if len(arguments) == 0 {
		return usage(usageBanIP)
	}
	change := &agentv1alpha1.RuleChange{Type: joinrules.BanAddress}
	if refusal := parseBanTerms(change, arguments, usageBanIP); refusal != nil {
		return *refusal
	}
	prefix, err := iprange.Parse(arguments[0])
	switch {
	case err == nil:
		return c.banRange(caller, change, prefix)
	case errors.Is(err, iprange.ErrTooWide):
		return refuse(messages.CommandBanIPWide, protocol.Plain(arguments[0]))
	}
	return Reply{Deferred: func(ctx context.Context) []protocol.Text {
		reply := c.banAddressOf(ctx, caller, change, arguments[0])
		if reply.Deferred != nil {
			return reply.Deferred(ctx)
		}
		return reply.Lines
	}}
}

func (c *ruleCommands) banAddressOf(ctx context.Context, caller Caller, change *agentv1alpha1.RuleChange, player string) Reply {
	address, err := c.manager.AddressOf(ctx, player)
	switch {
	case errors.Is(err, ErrNotOnline):
		return refuse(messages.CommandBanIPUnknown, protocol.Plain(player))
	case err != nil:
		return replyWith(problem(err.Error()))
	}
	return c.banRange(caller, change, netip.PrefixFrom(address, min(address.BitLen(), householdBits)).Masked())
}

// banRange refuses a ban that could lock out the caller or all players.
func (c *ruleCommands) banRange(caller Caller, change *agentv1alpha1.RuleChange, prefix netip.Prefix) Reply {
	change.Address = iprange.Format(prefix)
	shown := protocol.Plain(change.GetAddress())
	switch err := iprange.CheckBan(prefix, forwardersOf(c.store.Settings())); {
	case errors.Is(err, iprange.ErrNeedsManifest):
		return refuse(messages.CommandBanIPWide, shown)
	case err != nil:
		return refuse(messages.CommandBanIPShared, shown)
	case prefix.Contains(caller.Address().WithZone("")):
		return refuse(messages.CommandBanIPSelf, shown)
	}
	return c.addRule(caller, change, messages.Text(messages.CommandBanned, shown), "/cloud unban-ip "+change.GetAddress())
}

// forwardersOf returns the nodes, the pods, the load balancers and the upstream proxy.
func forwardersOf(settings *agentv1alpha1.ProxySettings) []iprange.Forwarder {
	known := slices.Concat(settings.GetClusterCidrs(), settings.GetProxyProtocol().GetTrustedCidrs(), settings.GetUpstream().GetTrustedCidrs())
	return []iprange.Forwarder{{Name: "the addresses in the proxy's settings", Ranges: known}}
}

func (c *ruleCommands) unbanAddress(caller Caller, arguments []string) Reply {
	if len(arguments) != 1 {
		return usage(usageUnbanIP)
	}
	change := &agentv1alpha1.RuleChange{Type: joinrules.BanAddress, Address: arguments[0]}
	return c.removeRule(caller, change, messages.Text(messages.CommandUnbanned, protocol.Plain(arguments[0])))
}

func (c *ruleCommands) addressBans(_ Caller, arguments []string) Reply {
	entries := c.entries(joinrules.BanAddress)
	return listEntries(messages.Text(messages.CommandBans, number(len(entries))), entries, "/cloud ip-bans", arguments)
}

func (c *ruleCommands) bannedAddresses() []string { return c.listedTexts(joinrules.BanAddress) }
