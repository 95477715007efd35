// SPDX-License-Identifier: Apache-2.0

package commands

import (
	"sync"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/directory"
	"github.com/spawnery/spawnery-operator/internal/players/messages"
	"github.com/spawnery/spawnery-operator/internal/players/permissions"
)

// maxEventLines is the number of events shown at once. Further events are only counted.
const maxEventLines = 10

const usageEvents = "/cloud events on|off"

// Subscribers holds the UUIDs of the players who ran "/cloud events on".
type Subscribers struct {
	grants Grants

	mu    sync.Mutex
	uuids map[string]bool
}

// toggle turns the event messages on or off for a player.
func (s *Subscribers) toggle(caller Caller, arguments []string) Reply {
	if len(arguments) != 1 || arguments[0] != onWord && arguments[0] != offWord {
		return usage(usageEvents)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if arguments[0] == offWord {
		delete(s.uuids, caller.Identity().UUID)
		return replyWith(messages.Text(messages.CommandEventsOff))
	}
	s.uuids[caller.Identity().UUID] = true
	return replyWith(messages.Text(messages.CommandEventsOn, clickable("/cloud events off")))
}

// Remove turns events off for a player who has left.
func (s *Subscribers) Remove(player permissions.Player) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.uuids, player.UUID)
}

// Has reports whether a player has turned events on and still has the permission.
func (s *Subscribers) Has(player permissions.Player) bool {
	s.mu.Lock()
	subscribed := s.uuids[player.UUID]
	s.mu.Unlock()
	return subscribed && s.grants.Check(player, permissions.CloudEvents) == permissions.Granted
}

// Events returns chat lines that describe the changes between two views of the network.
func Events(before, after *directory.View) []protocol.Text {
	if !before.Complete() || !after.Complete() {
		return nil
	}
	var lines []protocol.Text
	for _, group := range after.Groups() {
		old := before.Group(group.GetName())
		lines = append(lines, serverEvents(before, after, group.GetName())...)
		if old != nil {
			lines = append(lines, groupEvents(old, group)...)
		}
	}
	if more := len(lines) - maxEventLines; more > 0 {
		lines = append(lines[:maxEventLines], messages.Text(messages.CommandEventsMore, number(more)))
	}
	for i := range lines {
		lines[i].Color = serverColor
	}
	return lines
}

// serverEvents describes the servers of a group that were added, changed phase or were removed.
func serverEvents(before, after *directory.View, group string) []protocol.Text {
	var lines []protocol.Text
	for _, current := range after.Servers(group) {
		switch old := before.Server(current.GetName()); {
		case old == nil:
			lines = append(lines, messages.Text(messages.CommandEventNew, serverLink(current.GetName(), listServer(current)), protocol.Plain(current.GetPhase())))
		case old.GetPhase() != current.GetPhase():
			lines = append(lines, messages.Text(messages.CommandEventPhase,
				serverLink(current.GetName(), listServer(current)), protocol.Plain(current.GetPhase()), protocol.Plain(old.GetPhase())))
		}
	}
	for _, old := range before.Servers(group) {
		if after.Server(old.GetName()) == nil {
			lines = append(lines, messages.Text(messages.CommandEventRemoved, protocol.Plain(old.GetName())))
		}
	}
	return lines
}

// groupEvents describes the changes to a group's boosts, pin and reported problem.
func groupEvents(old, current *agentv1alpha1.DirectoryGroup) []protocol.Text {
	name := protocol.Plain(current.GetName())
	var lines []protocol.Text
	if old.GetBoosted() != current.GetBoosted() {
		lines = append(lines, messages.Text(messages.CommandEventBoosted, name, number(int(current.GetBoosted())), number(int(old.GetBoosted()))))
	}
	switch {
	case current.Pinned != nil && (old.Pinned == nil || old.GetPinned() != current.GetPinned()):
		lines = append(lines, messages.Text(messages.CommandEventPinned, name, number(int(current.GetPinned()))))
	case current.Pinned == nil && old.Pinned != nil:
		lines = append(lines, messages.Text(messages.CommandEventUnpinned, name, number(int(old.GetPinned()))))
	}
	switch {
	case old.GetTrouble() == current.GetTrouble():
	case current.GetTrouble() == "":
		lines = append(lines, messages.Text(messages.CommandEventRecovered, name))
	case old.GetTrouble() == "":
		// Only a new problem is announced. /cloud info shows later changes to its text.
		lines = append(lines, messages.Text(messages.CommandStatusTrouble, name, protocol.Plain(sentence(current.GetTrouble()))))
	}
	return lines
}
