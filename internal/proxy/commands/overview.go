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
	"github.com/spawnery/spawnery-operator/internal/players/directory"
	"github.com/spawnery/spawnery-operator/internal/players/messages"
)

const usageInfo = "/cloud info <group or server>"

// overview shows the network's groups and servers, from the directory alone.
type overview struct{ store *directory.Store }

func (c *overview) groupNames() []string { return directory.Names(c.store.Groups()) }

func (c *overview) serverNames() []string {
	var names []string
	for _, group := range c.groupNames() {
		names = append(names, directory.Names(c.store.View().Servers(group))...)
	}
	return names
}

// groupsAndServers includes the worlds that have no server.
func (c *overview) groupsAndServers() []string {
	names := append(c.groupNames(), c.serverNames()...)
	for _, group := range c.groupNames() {
		for _, world := range dormantWorlds(c.store.View(), group) {
			names = append(names, world.Name)
		}
	}
	return names
}

// list shows all groups, or the named group, with their servers.
func (c *overview) list(_ Caller, arguments []string) Reply {
	view := c.store.View()
	groups := view.Groups()
	if len(arguments) > 0 {
		if !view.HasGroup(arguments[0]) {
			return replyWith(messages.Text(messages.CommandListNoGroup, protocol.Plain(arguments[0])))
		}
		groups = []*agentv1alpha1.DirectoryGroup{{Name: arguments[0]}}
	}
	if len(groups) == 0 {
		return replyWith(messages.Text(messages.CommandListEmpty))
	}
	var lines []protocol.Text
	for _, group := range groups {
		lines = append(lines, listGroup(view, group.GetName())...)
	}
	return replyWith(lines...)
}

func listGroup(view *directory.View, group string) []protocol.Text {
	servers := view.Servers(group)
	players, free := 0, 0
	var lines []protocol.Text
	for _, server := range servers {
		players += int(server.GetPlayers())
		free += server.FreeSeats()
		lines = append(lines, listServer(server))
	}
	head := messages.Text(messages.CommandListGroup, protocol.Plain(group), number(players), number(free), number(len(servers)))
	head.Color = groupColor
	head.Click = protocol.Click{Action: protocol.SuggestCommand, Value: "/" + cloudCommand + " list " + group}
	return slices.Concat([]protocol.Text{head}, lines, listWorlds(view, group))
}

func listServer(s *agentv1alpha1.DirectoryServer) protocol.Text {
	name, phase := protocol.Plain(s.GetName()), protocol.Plain(s.GetPhase())
	line := messages.Text(messages.CommandListUnknown, name, number(int(s.GetSlots())), phase)
	if s.Players != nil {
		line = messages.Text(messages.CommandListServer, name, number(int(s.GetPlayers())), number(int(s.GetSlots())), number(s.FreeSeats()), phase)
	}
	return colored(serverColor, line)
}

// info shows the details of a group or a server.
func (c *overview) info(caller Caller, arguments []string) Reply {
	if len(arguments) != 1 {
		return usage(usageInfo)
	}
	view, name := c.store.View(), arguments[0]
	if server := view.Server(name); server != nil {
		return replyWith(infoServer(server)...)
	}
	if world := view.World(name); world.State() != directory.Down {
		return replyWith(listWorld(world))
	}
	if group := view.Group(name); group != nil {
		return replyWith(append(slices.Concat(infoGroup(view, group), infoQueue(caller, group)), messages.Text(messages.CommandGrants))...)
	}
	return replyWith(messages.Text(messages.JoinUnknown, protocol.Plain(name)))
}

func infoServer(s *agentv1alpha1.DirectoryServer) []protocol.Text {
	groupLink := clickable("/cloud info " + s.GetGroup())
	groupLink.Text = s.GetGroup()
	return []protocol.Text{colored(groupColor, listServer(s)), messages.Text(messages.CommandInfoServer, groupLink, messages.Text(doorKey(s.GetDoor())))}
}

func doorKey(door agentv1alpha1.AdmissionState) messages.Key {
	switch door {
	case agentv1alpha1.AdmissionState_ADMISSION_STATE_OPEN:
		return messages.CommandDoorOpen
	case agentv1alpha1.AdmissionState_ADMISSION_STATE_BY_NAME:
		return messages.CommandDoorByName
	case agentv1alpha1.AdmissionState_ADMISSION_STATE_MOVING:
		return messages.CommandDoorMoving
	case agentv1alpha1.AdmissionState_ADMISSION_STATE_CLOSED, agentv1alpha1.AdmissionState_ADMISSION_STATE_UNSPECIFIED:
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
		lines = append(lines, colored(errorColor, protocol.Plain("  "+sentence(trouble))))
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
func (c *overview) status(Caller, []string) Reply {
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
	name := colored(groupColor, protocol.Plain(view.Settings.GetNetwork()))
	lines := []protocol.Text{
		messages.Text(messages.CommandStatus, name, number(view.NetworkPlayers), number(int(view.Settings.GetPlayerLimit())), number(free)),
		messages.Text(messages.CommandStatusServers, number(len(view.Groups())), number(servers), protocol.Plain(cmp.Or(strings.Join(parts, ", "), "none"))),
	}
	for _, group := range view.Groups() {
		if trouble := group.GetTrouble(); trouble != "" {
			line := messages.Text(messages.CommandStatusTrouble, protocol.Plain(group.GetName()), protocol.Plain(sentence(trouble)))
			lines = append(lines, colored(errorColor, line))
		}
	}
	return replyWith(lines...)
}
