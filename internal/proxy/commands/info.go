// SPDX-License-Identifier: Apache-2.0

package commands

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/proxy/directory"
	"github.com/spawnery/spawnery-operator/internal/proxy/messages"
)

const usageInfo = "/cloud info <group or server>"

// info shows the details of a group or a server.
func (c *Console) info(caller Caller, arguments []string) Reply {
	if len(arguments) != 1 {
		return usage(usageInfo)
	}
	view, name := c.store.View(), arguments[0]
	if server := view.Server(name); server != nil {
		return replyWith(infoServer(server)...)
	}
	if group := view.Group(name); group != nil {
		return replyWith(append(slices.Concat(infoGroup(view, group), infoQueue(caller, group)), messages.Text(messages.CommandGrants))...)
	}
	return replyWith(messages.Text(messages.JoinUnknown, protocol.Plain(name)))
}

func infoServer(s *agentv1alpha1.DirectoryServer) []protocol.Text {
	groupLink := clickable("/cloud info " + s.GetGroup())
	groupLink.Text = s.GetGroup()
	head := listServer(s)
	head.Color = groupColor
	return []protocol.Text{head, messages.Text(messages.CommandInfoServer, groupLink, messages.Text(doorKey(s.GetDoor())))}
}

func doorKey(door agentv1alpha1.DoorState) messages.Key {
	switch door {
	case agentv1alpha1.DoorState_DOOR_STATE_OPEN:
		return messages.CommandDoorOpen
	case agentv1alpha1.DoorState_DOOR_STATE_BY_NAME:
		return messages.CommandDoorByName
	case agentv1alpha1.DoorState_DOOR_STATE_MOVING:
		return messages.CommandDoorMoving
	case agentv1alpha1.DoorState_DOOR_STATE_CLOSED, agentv1alpha1.DoorState_DOOR_STATE_UNSPECIFIED:
	}
	return messages.CommandDoorClosed
}

func infoGroup(view *directory.View, group *agentv1alpha1.DirectoryGroup) []protocol.Text {
	lines := listGroup(view, group.GetName())[:1]
	if group.GetType() != "" {
		lines = append(lines, messages.Text(messages.CommandInfoGroup, protocol.Plain(view.DisplayName(group.GetName())),
			protocol.Plain(strings.ToLower(group.GetType())), protocol.Plain(formatSizeRange(group))))
	}
	if group.Pinned != nil {
		until := messages.Text(messages.CommandInfoForever)
		if expiry := group.GetPinnedUntil(); expiry != nil {
			until = formatTime(expiry.AsTime())
		}
		lines = append(lines, messages.Text(messages.CommandInfoPinned, number(int(group.GetPinned())), until))
	}
	if group.GetBoosted() > 0 {
		lines = append(lines, messages.Text(messages.CommandInfoBoosted, number(int(group.GetBoosted()))))
	}
	switch join := group.GetJoinPermission(); join.GetMode() {
	case agentv1alpha1.JoinMode_JOIN_MODE_REQUIRED:
		lines = append(lines, messages.Text(messages.CommandInfoRequired, protocol.Plain(join.GetNode())))
	case agentv1alpha1.JoinMode_JOIN_MODE_DENY_ONLY:
		lines = append(lines, messages.Text(messages.CommandInfoDenyOnly, protocol.Plain(join.GetNode())))
	case agentv1alpha1.JoinMode_JOIN_MODE_UNSPECIFIED:
	}
	if trouble := group.GetTrouble(); trouble != "" {
		line := protocol.Plain("  " + sentence(trouble))
		line.Color = errorColor
		lines = append(lines, line)
	}
	return lines
}

// formatSizeRange formats the minimum and maximum size of a group.
func formatSizeRange(group *agentv1alpha1.DirectoryGroup) string {
	minimum, maximum := strconv.Itoa(int(group.GetMinServers())), strconv.Itoa(int(group.GetMaxServers()))
	if minimum == maximum {
		return maximum
	}
	return minimum + " to " + maximum
}

// status shows a summary of the network.
func (c *Console) status(Caller, []string) Reply {
	view := c.store.View()
	phases := map[string]int{}
	servers, free := 0, 0
	for _, group := range view.Groups() {
		for _, server := range view.Servers(group.GetName()) {
			servers++
			free += server.FreeSeats()
			phases[server.GetPhase()]++
		}
	}
	var parts []string
	for _, phase := range slices.SortedFunc(maps.Keys(phases), func(a, b string) int {
		return cmp.Or(cmp.Compare(phases[b], phases[a]), cmp.Compare(a, b))
	}) {
		parts = append(parts, strconv.Itoa(phases[phase])+" "+phase)
	}
	name := protocol.Plain(view.Settings.GetNetwork())
	name.Color = groupColor
	lines := []protocol.Text{
		messages.Text(messages.CommandStatus, name, number(view.NetworkPlayers), number(int(view.Settings.GetPlayerLimit())), number(free)),
		messages.Text(messages.CommandStatusServers, number(len(view.Groups())), number(servers), protocol.Plain(cmp.Or(strings.Join(parts, ", "), "none"))),
	}
	for _, group := range view.Groups() {
		if trouble := group.GetTrouble(); trouble != "" {
			line := messages.Text(messages.CommandStatusTrouble, protocol.Plain(group.GetName()), protocol.Plain(sentence(trouble)))
			line.Color = errorColor
			lines = append(lines, line)
		}
	}
	return replyWith(lines...)
}
