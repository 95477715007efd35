// SPDX-License-Identifier: Apache-2.0

package commands

import (
	"strings"

	"github.com/google/uuid"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/messages"
	"github.com/spawnery/spawnery-operator/internal/players/notices"
)

// PlayerRef returns the selector for a name or a UUID.
func PlayerRef(nameOrID string) *agentv1alpha1.Player {
	if id, err := uuid.Parse(nameOrID); err == nil {
		return &agentv1alpha1.Player{Uuid: id[:]}
	}
	return &agentv1alpha1.Player{Name: nameOrID}
}

// find shows where a player of any proxy is.
func (c *playerCommands) find(caller Caller, arguments []string) Reply {
	if len(arguments) != 1 {
		return usage("/cloud find <player>")
	}
	find := &agentv1alpha1.FindPlayer{Player: PlayerRef(notices.Clean(arguments[0]))}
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

// kick disconnects a player of any proxy.
func (c *playerCommands) kick(caller Caller, arguments []string) Reply {
	if len(arguments) == 0 {
		return usage("/cloud kick <player> [reason]")
	}
	kick := &agentv1alpha1.KickPlayer{Player: PlayerRef(notices.Clean(arguments[0])), Reason: strings.Join(arguments[1:], " ")}
	request := &agentv1alpha1.CommandRequest{Request: &agentv1alpha1.CommandRequest_KickPlayer{KickPlayer: kick}}
	return callManager(c.manager, caller, request, func(response *agentv1alpha1.CommandResponse) []protocol.Text {
		if response.GetReached() == 0 {
			return formatUnreached(response)
		}
		return []protocol.Text{messages.Text(messages.CommandKicked, protocol.Plain(response.GetLocation().GetPlayer().GetName()))}
	})
}

// announce shows a message to the players of all proxies.
func (c *playerCommands) announce(caller Caller, arguments []string) Reply {
	if len(arguments) == 0 {
		return usage("/cloud announce <message>")
	}
	request := &agentv1alpha1.CommandRequest{Request: &agentv1alpha1.CommandRequest_Announce{Announce: &agentv1alpha1.Announce{Text: strings.Join(arguments, " ")}}}
	return callManager(c.manager, caller, request, func(response *agentv1alpha1.CommandResponse) []protocol.Text {
		return append([]protocol.Text{messages.Text(messages.CommandAnnounced, number(int(response.GetReached())))}, formatUnreached(response)...)
	})
}

func formatUnreached(response *agentv1alpha1.CommandResponse) []protocol.Text {
	var lines []protocol.Text
	for _, missed := range response.GetUnreached() {
		who := protocol.Plain(notices.Missed(missed.GetNames(), int(missed.GetPlayers())))
		lines = append(lines, colored(errorColor, messages.Text(messages.CommandUnreached, who, protocol.Plain(missed.GetDetail()))))
	}
	return lines
}
