// SPDX-License-Identifier: Apache-2.0

package commands

import (
	"slices"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/messages"
	"github.com/spawnery/spawnery-operator/internal/players/permissions"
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

// subcommands is the table of /cloud, in the order of /cloud help.
func subcommands(view *overview, scale *scaleCommands, players *playerCommands, rules *ruleCommands, events *Subscribers) []subcommand {
	return slices.Concat([]subcommand{
		{"list", permissions.CloudRead, messages.CommandHelpList, view.list, firstArgument(view.groupNames)},
		{"info", permissions.CloudRead, messages.CommandHelpInfo, view.info, firstArgument(view.groupsAndServers)},
		{"status", permissions.CloudRead, messages.CommandHelpStatus, view.status, firstWord()},
		{"scale", permissions.CloudScale, messages.CommandHelpScale, scale.scale, scale.suggestScale},
		{"start", permissions.CloudScale, messages.CommandHelpStart, scale.start, scale.suggestStart},
		{"stop", permissions.CloudScale, messages.CommandHelpStop, scale.stop, firstArgument(view.groupNames)},
		{"retire", permissions.CloudRetire, messages.CommandHelpRetire, scale.retire, firstArgument(view.serverNames)},
		{"unretire", permissions.CloudRetire, messages.CommandHelpUnretire, scale.unretire, firstArgument(view.serverNames)},
		{"send", permissions.CloudSend, messages.CommandHelpSend, players.cloudSend, players.suggestCloudSend},
		{"find", permissions.CloudFind, messages.CommandHelpFind, players.find, firstArgument(players.manager.Names)},
	}, players.staffSubcommands(), []subcommand{
		{"assign", permissions.CloudAssign, messages.CommandHelpAssign, players.assign, players.suggestAssign},
		{"ban", permissions.CloudBan, messages.CommandHelpBan, rules.ban, rules.suggestBan},
		{"unban", permissions.CloudBan, messages.CommandHelpUnban, rules.unban, firstArgument(rules.bannedPlayers)},
		{"bans", permissions.CloudBan, messages.CommandHelpBans, rules.bans, firstWord()},
		{"ban-ip", permissions.CloudBanIP, messages.CommandHelpBanIP, rules.banAddress, rules.suggestBan},
		{"unban-ip", permissions.CloudBanIP, messages.CommandHelpUnbanIP, rules.unbanAddress, firstArgument(rules.bannedAddresses)},
		{"ip-bans", permissions.CloudBanIP, messages.CommandHelpIPBans, rules.addressBans, firstWord()},
		{"allowlist", permissions.CloudAllowlist, messages.CommandHelpAllowlist, rules.allowlist, rules.suggestAllowlist},
		{"maintenance", permissions.CloudMaintenance, messages.CommandHelpMaintenance, rules.maintenance, rules.suggestMaintenance},
		{"queue", permissions.CloudQueue, messages.CommandHelpQueue, rules.queue, rules.suggestSwitch},
		{"events", permissions.CloudEvents, messages.CommandHelpEvents, events.toggle, firstWord(onWord, offWord)},
	})
}

// firstArgument returns a suggest function that completes only the first argument.
func firstArgument(names func() []string) func([]string) []string {
	return func(before []string) []string {
		if len(before) > 0 {
			return nil
		}
		return names()
	}
}

// firstWord is firstArgument for a fixed list.
func firstWord(words ...string) func([]string) []string {
	return firstArgument(func() []string { return slices.Clone(words) })
}

// cloud dispatches /cloud to its subcommands.
type cloud struct {
	grants      Grants
	subcommands []subcommand
}

func (c *cloud) command() command {
	cmd := command{name: cloudCommand, run: c.run, suggest: c.suggest, permitted: func(player permissions.Player) bool { return len(c.allowed(player)) > 0 }}
	for _, sub := range c.subcommands {
		cmd.nodes = append(cmd.nodes, sub.node)
	}
	return cmd
}

func (c *cloud) allowed(player permissions.Player) []subcommand {
	return slices.DeleteFunc(slices.Clone(c.subcommands), func(sub subcommand) bool { return c.grants.Check(player, sub.node) != permissions.Granted })
}

func (c *cloud) run(caller Caller, words []string) Reply {
	if len(words) == 0 || words[0] == "help" {
		return replyWith(help(c.allowed(caller.Identity()))...)
	}
	i := slices.IndexFunc(c.subcommands, func(sub subcommand) bool { return sub.name == words[0] })
	if i < 0 {
		return replyWith(messages.Text(messages.CommandUnknown, protocol.Plain(words[0])))
	}
	if c.grants.Check(caller.Identity(), c.subcommands[i].node) != permissions.Granted {
		return replyWith(messages.Text(messages.CommandDenied, protocol.Plain(c.subcommands[i].node)), messages.Text(messages.CommandGrants))
	}
	return c.subcommands[i].run(caller, words[1:])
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

func (c *cloud) suggest(player permissions.Player, before []string) []string {
	allowed := c.allowed(player)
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
