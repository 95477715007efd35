// SPDX-License-Identifier: Apache-2.0

package commands

import (
	"strings"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/messages"
	"github.com/spawnery/spawnery-operator/internal/players/staff"
)

// find shows where a player of any proxy is.
func (c *playerCommands) find(caller Caller, arguments []string) Reply {
	if len(arguments) != 1 {
		return usage("/cloud find <player>")
	}
	find := &agentv1alpha1.FindPlayer{Player: staff.PlayerRef(staff.Clean(arguments[0]))}
	return callManager(c.manager, caller, &agentv1alpha1.CommandRequest{Request: &agentv1alpha1.CommandRequest_FindPlayer{FindPlayer: find}}, formatLocation)
}

func formatLocation(response *agentv1alpha1.CommandResponse) []protocol.Text {
	at := response.GetLocation()
	name, group := protocol.Plain(at.GetPlayer().GetName()), protocol.Plain(at.GetWaitingFor())
	lines := []protocol.Text{messages.Text(messages.CommandFoundNowhere, name)}
	if at.GetServer() != "" {
		lines[0] = messages.Text(messages.CommandFound, name, protocol.Plain(at.GetServer()), protocol.Plain(at.GetGroup()))
	}
	switch {
	case at.GetDestination() != "":
		lines = append(lines, messages.Text(messages.CommandFoundJoining, protocol.Plain(at.GetDestination())))
	case at.GetQueuePosition() > 0:
		lines = append(lines, messages.Text(messages.CommandFoundQueued, group, number(int(at.GetQueuePosition()))))
	case at.GetWaitingFor() != "":
		lines = append(lines, messages.Text(messages.CommandFoundWaiting, group))
	}
	if at.GetProxy() != "" {
		lines = append(lines, messages.Text(messages.CommandFoundProxy, protocol.Plain(at.GetProxy())))
	}
	return lines
}

func (c *playerCommands) staffSubcommands() []subcommand {
	var rows []subcommand
	for _, command := range staff.Commands {
		suggest := firstWord()
		if command.OnePlayer {
			suggest = firstArgument(c.manager.Names)
		}
		run := func(caller Caller, arguments []string) Reply { return c.runStaffCommand(command, caller, arguments) }
		rows = append(rows, subcommand{string(command.Verb), command.Permission, command.Help, run, suggest})
	}
	return rows
}

func (c *playerCommands) runStaffCommand(command *staff.Command, caller Caller, arguments []string) Reply {
	if len(arguments) == 0 {
		return usage(command.Usage)
	}
	var player *agentv1alpha1.Player
	if command.OnePlayer {
		player, arguments = staff.PlayerRef(staff.Clean(arguments[0])), arguments[1:]
	}
	return callManager(c.manager, caller, command.ToManager(player, strings.Join(arguments, " ")), func(response *agentv1alpha1.CommandResponse) []protocol.Text {
		var lines []protocol.Text
		if !command.OnePlayer {
			lines = append(lines, messages.Text(command.Done, number(int(response.GetReached()))))
		} else if response.GetReached() > 0 {
			lines = append(lines, messages.Text(command.Done, protocol.Plain(response.GetLocation().GetPlayer().GetName())))
		}
		for _, missed := range response.GetUnreached() {
			who := protocol.Plain(staff.Missed(missed.GetNames(), int(missed.GetPlayers())))
			lines = append(lines, colored(errorColor, messages.Text(messages.CommandUnreached, who, protocol.Plain(missed.GetDetail()))))
		}
		return lines
	})
}
