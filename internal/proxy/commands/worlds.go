// SPDX-License-Identifier: Apache-2.0

package commands

import (
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/directory"
	"github.com/spawnery/spawnery-operator/internal/players/messages"
)

// worldStates names the states in which a world is listed without a joinable server.
var worldStates = map[directory.WorldState]messages.Key{
	directory.Asleep: messages.WorldAsleep, directory.Starting: messages.WorldStarting,
	directory.Failed: messages.WorldFailed, directory.Stopped: messages.WorldStopped,
}

// dormantWorlds returns the worlds of a group that sleep, are waking or are stopped.
func dormantWorlds(view *directory.View, group string) []directory.World {
	var worlds []directory.World
	for world := range view.Worlds(group) {
		if worldStates[world.State()] != "" {
			worlds = append(worlds, world)
		}
	}
	return worlds
}

func listWorld(world directory.World) protocol.Text {
	return colored(serverColor, messages.Text(messages.CommandListWorld, protocol.Plain(world.Name), messages.Text(worldStates[world.State()])))
}

// listWorlds returns the lines of /cloud list for the worlds of a group that have no server.
func listWorlds(view *directory.View, group string) []protocol.Text {
	var lines []protocol.Text
	count := 0
	for _, world := range dormantWorlds(view, group) {
		if world.Server != nil {
			continue
		}
		if count++; count <= maxListedServers {
			lines = append(lines, listWorld(world))
		}
	}
	if count > len(lines) {
		lines = append(lines, messages.Text(messages.CommandServerMore, number(count-len(lines))))
	}
	return lines
}

// worldLink returns the entry of /server for a world. A click wakes it, unless it is stopped.
func worldLink(world directory.World) protocol.Text {
	name := protocol.Plain(world.Name)
	if world.Wakes() {
		name = serverLink(world.Name, messages.Text(messages.CommandServerAsleep))
	}
	return messages.Text(messages.CommandServerWorld, name, messages.Text(worldStates[world.State()]))
}
