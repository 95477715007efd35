// SPDX-License-Identifier: Apache-2.0

package commands

import (
	"slices"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/messages"
)

const (
	queueCommand  = "queue"
	leaveArgument = "leave"
)

// QueueCaller is a Caller who can wait in the queue of a group.
type QueueCaller interface {
	// QueuePosition returns a message with the player's position.
	QueuePosition() protocol.Text
	// LeaveQueue takes the player out of their queue. It returns a message with the result.
	LeaveQueue() protocol.Text
	// QueueLength returns the number of players in a group's queue.
	QueueLength(group string) int
}

// hasQueues reports whether any group has a queue. Otherwise /queue belongs to the servers.
func hasQueues(groups []*agentv1alpha1.DirectoryGroup) bool {
	return slices.ContainsFunc(groups, func(group *agentv1alpha1.DirectoryGroup) bool { return group.GetMaxQueueLength() > 0 })
}

// showOrLeaveQueue shows the player's position, or takes them out of their queue.
func showOrLeaveQueue(caller Caller, arguments []string) Reply {
	player, canQueue := caller.(QueueCaller)
	switch {
	case !canQueue:
		return replyWith(messages.Text(messages.QueueNone))
	case len(arguments) == 0:
		return replyWith(player.QueuePosition())
	case len(arguments) == 1 && arguments[0] == leaveArgument:
		return replyWith(player.LeaveQueue())
	}
	return usage("/queue [leave]")
}

// infoQueue returns the line of /cloud info about a group's queue, if it has one.
func infoQueue(caller Caller, group *agentv1alpha1.DirectoryGroup) []protocol.Text {
	player, canQueue := caller.(QueueCaller)
	if !canQueue || group.GetMaxQueueLength() == 0 {
		return nil
	}
	return []protocol.Text{messages.Text(messages.CommandInfoQueue, number(player.QueueLength(group.GetName())), number(int(group.GetMaxQueueLength())))}
}
