// SPDX-License-Identifier: Apache-2.0

package commands

import (
	"slices"
	"strings"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/directory"
	"github.com/spawnery/spawnery-operator/internal/players/messages"
	"github.com/spawnery/spawnery-operator/internal/players/permissions"
)

// assign gives players a private world.
func (c *playerCommands) assign(caller Caller, arguments []string) Reply {
	const firstPlayer = 2
	if len(arguments) <= firstPlayer {
		return usage("/cloud assign <group> <title> <player>...")
	}
	spec := &agentv1alpha1.AssignWorld{Group: arguments[0], Title: strings.ToLower(arguments[1]), Players: arguments[firstPlayer:]}
	request := &agentv1alpha1.CommandRequest{Request: &agentv1alpha1.CommandRequest_AssignWorld{AssignWorld: spec}}
	return callManager(c.manager, caller, request, func(response *agentv1alpha1.CommandResponse) []protocol.Text {
		target, players := response.GetWorld().Target(), protocol.Plain(strings.Join(response.GetWorld().GetPlayers(), ", "))
		if !response.GetCreated() {
			return refuse(messages.CommandAssignExists, protocol.Plain(target), players).Lines
		}
		return []protocol.Text{messages.Text(messages.CommandAssigned, protocol.Plain(target), players, clickable("/"+serverCommand+" "+target))}
	})
}

func (c *playerCommands) suggestAssign(before []string) []string {
	switch view := c.store.View(); len(before) {
	case 0:
		return slices.DeleteFunc(directory.Names(view.Groups()), func(group string) bool { return !view.IsPrivate(group) })
	case 1:
		return nil
	}
	return c.manager.Names()
}

// ownWorlds returns GROUP/TITLE for each private world of a group that has the player as a member.
func ownWorlds(view *directory.View, group string, player permissions.Player) []string {
	var targets []string
	for _, world := range view.Rules.Source().GetPrivateWorlds() {
		if world.GetGroup() == group && world.HasMember(player.UUID, player.Name) {
			targets = append(targets, world.Target())
		}
	}
	return targets
}
