// SPDX-License-Identifier: Apache-2.0

package commands

import (
	"slices"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/proxy/access/grants"
	"github.com/spawnery/spawnery-operator/internal/proxy/access/permissions"
	"github.com/spawnery/spawnery-operator/internal/proxy/messages"
)

const cloudCommand = "cloud"

// subcommand is a subcommand of /cloud.
type subcommand struct {
	name    string
	node    string // the required permission
	help    messages.Key
	run     func(caller Caller, arguments []string) Reply
	suggest func(before []string) []string // completes the next argument, given the earlier arguments
}

func (c *Console) subcommands() []subcommand {
	return []subcommand{
		{"list", grants.CloudRead, messages.CommandHelpList, c.list, firstArgument(c.groupNames)},
		{"info", grants.CloudRead, messages.CommandHelpInfo, c.info, firstArgument(c.groupsAndServers)},
		{"status", grants.CloudRead, messages.CommandHelpStatus, c.status, firstArgument(noSuggestions)},
		{"scale", grants.CloudScale, messages.CommandHelpScale, c.scale, c.suggestScale},
		{"start", grants.CloudScale, messages.CommandHelpStart, c.start, c.suggestStart},
		{"stop", grants.CloudScale, messages.CommandHelpStop, c.stop, firstArgument(c.groupNames)},
		{"retire", grants.CloudRetire, messages.CommandHelpRetire, c.retire, firstArgument(c.serverNames)},
		{"unretire", grants.CloudRetire, messages.CommandHelpUnretire, c.unretire, firstArgument(c.serverNames)},
		{"send", grants.CloudSend, messages.CommandHelpSend, c.cloudSend, c.suggestCloudSend},
		{"ban", grants.CloudBan, messages.CommandHelpBan, c.ban, c.suggestBan},
		{"unban", grants.CloudBan, messages.CommandHelpUnban, c.unban, firstArgument(c.bannedPlayers)},
		{"bans", grants.CloudBan, messages.CommandHelpBans, c.bans, firstArgument(noSuggestions)},
		{"ban-ip", grants.CloudBanIP, messages.CommandHelpBanIP, c.banAddress, c.suggestBan},
		{"unban-ip", grants.CloudBanIP, messages.CommandHelpUnbanIP, c.unbanAddress, firstArgument(c.bannedAddresses)},
		{"ip-bans", grants.CloudBanIP, messages.CommandHelpIPBans, c.addressBans, firstArgument(noSuggestions)},
		{"allowlist", grants.CloudAllowlist, messages.CommandHelpAllowlist, c.allowlist, c.suggestAllowlist},
		{"maintenance", grants.CloudMaintenance, messages.CommandHelpMaintenance, c.maintenance, c.suggestMaintenance},
		{"queue", grants.CloudQueue, messages.CommandHelpQueue, c.queue, c.suggestSwitch},
		{"events", grants.CloudEvents, messages.CommandHelpEvents, c.events, firstArgument(func() []string { return []string{"on", "off"} })},
	}
}

func noSuggestions() []string { return nil }

// firstArgument returns a suggest function that completes only the first argument.
func firstArgument(names func() []string) func([]string) []string {
	return func(before []string) []string {
		if len(before) > 0 {
			return nil
		}
		return names()
	}
}

func (c *Console) allowedSubcommands(player permissions.Player) []subcommand {
	var list []subcommand
	for _, sub := range c.cloud {
		if c.hasPermission(player, sub.node) {
			list = append(list, sub)
		}
	}
	return list
}

func (c *Console) runCloud(caller Caller, words []string) Reply {
	if len(words) == 0 || words[0] == "help" {
		return replyWith(help(c.allowedSubcommands(caller.Identity()))...)
	}
	i := slices.IndexFunc(c.cloud, func(sub subcommand) bool { return sub.name == words[0] })
	if i < 0 {
		return replyWith(messages.Text(messages.CommandUnknown, protocol.Plain(words[0])))
	}
	if !c.hasPermission(caller.Identity(), c.cloud[i].node) {
		return replyWith(messages.Text(messages.CommandDenied, protocol.Plain(c.cloud[i].node)), messages.Text(messages.CommandGrants))
	}
	return c.cloud[i].run(caller, words[1:])
}

func help(allowed []subcommand) []protocol.Text {
	lines := []protocol.Text{messages.Text(messages.CommandHelp)}
	for _, sub := range allowed {
		line := messages.Text(sub.help)
		line.Click = protocol.Click{Action: protocol.SuggestCommand, Value: "/" + cloudCommand + " " + sub.name}
		lines = append(lines, line)
	}
	return lines
}

func (c *Console) suggestCloud(player permissions.Player, before []string) []string {
	allowed := c.allowedSubcommands(player)
	if len(before) == 0 {
		names := []string{"help"}
		for _, sub := range allowed {
			names = append(names, sub.name)
		}
		return names
	}
	i := slices.IndexFunc(allowed, func(sub subcommand) bool { return sub.name == before[0] })
	if i < 0 {
		return nil
	}
	return allowed[i].suggest(before[1:])
}

func (c *Console) groupsAndServers() []string { return append(c.groupNames(), c.serverNames()...) }

func (c *Console) serverNames() []string {
	var names []string
	for _, group := range c.store.View().Groups() {
		for _, server := range c.store.View().Servers(group.GetName()) {
			names = append(names, server.GetName())
		}
	}
	return names
}

func (c *Console) groupNames() []string {
	var names []string
	for _, group := range c.store.View().Groups() {
		names = append(names, group.GetName())
	}
	return names
}
