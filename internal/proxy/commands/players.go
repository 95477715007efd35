// SPDX-License-Identifier: Apache-2.0

package commands

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/messages"
	"github.com/spawnery/spawnery-operator/internal/players/permissions"
)

// Arguments that select several players.
const (
	currentPlayers = "current"
	allPlayers     = "all"
)

// glist shows the player count of each group. "/glist all" lists the players by name.
func (c *playerCommands) glist(caller Caller, arguments []string) Reply {
	view := c.store.View()
	lines := []protocol.Text{messages.Text(messages.CommandGlist, number(view.NetworkPlayers))}
	if len(arguments) > 0 && strings.EqualFold(arguments[0], allPlayers) {
		return callManager(c.manager, caller, &agentv1alpha1.CommandRequest{Request: &agentv1alpha1.CommandRequest_NamePlayers{NamePlayers: &agentv1alpha1.NamePlayers{}}}, formatPlayerList)
	}
	for _, group := range view.Groups() {
		players := 0
		for _, s := range view.Servers(group.GetName()) {
			players += int(s.GetPlayers())
		}
		line := messages.Text(messages.CommandGlistGroup, protocol.Plain(group.GetName()), number(players))
		line.Click = protocol.Click{Action: protocol.RunCommand, Value: "/" + glistCommand + " " + allPlayers}
		lines = append(lines, line)
	}
	return replyWith(lines...)
}

// formatPlayerList lists the players of each server.
func formatPlayerList(response *agentv1alpha1.CommandResponse) []protocol.Text {
	lines := []protocol.Text{messages.Text(messages.CommandGlist, number(len(response.GetPlayers())))}
	servers := map[string][]string{}
	for _, entry := range response.GetPlayers() {
		servers[entry.GetServer()] = append(servers[entry.GetServer()], entry.GetPlayer().GetName())
	}
	for _, server := range slices.Sorted(maps.Keys(servers)) {
		names := servers[server]
		slices.SortFunc(names, func(a, b string) int { return cmp.Compare(strings.ToLower(a), strings.ToLower(b)) })
		where := protocol.Plain(server)
		if server == "" {
			where = messages.Text(messages.CommandGlistNowhere)
		}
		lines = append(lines, messages.Text(messages.CommandGlistServer, where, number(len(names)), protocol.Plain(strings.Join(names, ", "))))
	}
	if response.GetDetail() != "" {
		lines = append(lines, protocol.Plain(response.GetDetail()))
	}
	return lines
}

// send moves one player, all players on the caller's server, or all players.
func (c *playerCommands) send(caller Caller, arguments []string) Reply {
	if len(arguments) != 2 {
		return usage("/send <player|current|all> <server or group>")
	}
	switch player := strings.ToLower(arguments[0]); {
	case player == allPlayers:
		return c.move(caller, &agentv1alpha1.MovePlayers{
			Who: &agentv1alpha1.MovePlayers_Everybody{Everybody: &agentv1alpha1.Everybody{}}, To: arguments[1],
		})
	case player == currentPlayers && caller.Server() != "":
		return c.move(caller, &agentv1alpha1.MovePlayers{Who: &agentv1alpha1.MovePlayers_Server{Server: caller.Server()}, To: arguments[1]})
	}
	return c.moveOne(caller, arguments[0], arguments[1])
}

// cloudSend moves one player.
func (c *playerCommands) cloudSend(caller Caller, arguments []string) Reply {
	if len(arguments) != 2 {
		return usage("/cloud send <player> <server or group>")
	}
	return c.moveOne(caller, arguments[0], arguments[1])
}

func (c *playerCommands) moveOne(caller Caller, player, to string) Reply {
	return c.move(caller, &agentv1alpha1.MovePlayers{Who: &agentv1alpha1.MovePlayers_Player{Player: &agentv1alpha1.Player{Name: player}}, To: to})
}

func (c *playerCommands) move(caller Caller, spec *agentv1alpha1.MovePlayers) Reply {
	request := &agentv1alpha1.CommandRequest{Request: &agentv1alpha1.CommandRequest_MovePlayers{MovePlayers: spec}}
	return callManager(c.manager, caller, request, func(response *agentv1alpha1.CommandResponse) []protocol.Text {
		if response.GetMoved() == 0 && response.GetStayed() == 0 {
			return []protocol.Text{protocol.Plain(sentence(response.GetDetail()))}
		}
		lines := []protocol.Text{messages.Text(messages.CommandSent, number(int(response.GetMoved())), protocol.Plain(spec.GetTo()))}
		if response.GetStayed() > 0 {
			lines = append(lines, messages.Text(messages.CommandNotMoved, number(int(response.GetStayed())), protocol.Plain(response.GetDetail())))
		}
		return lines
	})
}

func (c *playerCommands) suggestCloudSend(before []string) []string {
	switch len(before) {
	case 0:
		return c.manager.Names()
	case 1:
		return c.destinations(func(string) bool { return true })
	}
	return nil
}

func (c *playerCommands) suggestSend(_ permissions.Player, before []string) []string {
	names := c.suggestCloudSend(before)
	if len(before) == 0 {
		names = append(names, currentPlayers, allPlayers)
	}
	return names
}
