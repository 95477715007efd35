// SPDX-License-Identifier: Apache-2.0

package directory

import (
	"cmp"
	"slices"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

// Clients describes the clients that can enter the network.
type Clients struct {
	// Protocols are the numbers that both the proxy and a game accept, in ascending order.
	Protocols []int32
	// Versions names those clients. Without protocols, it is the version of a game.
	Versions string
}

// Clients returns the clients that can enter one of the forced groups or the fallback groups. A group
// whose version is unknown may accept any client.
func (v *View) Clients(table *protocol.Table, forced []string) Clients {
	var accepted []int32
	var versions []string
	for _, name := range slices.Concat(forced, v.Settings.GetFallbackGroups()) {
		if v.Group(name).GetGameAuthenticates() {
			continue
		}
		game := v.Group(name).GetGame()
		if v.HasGroup(name) && len(game.GetProtocols()) == 0 {
			accepted = nil
			break
		}
		accepted, versions = append(accepted, game.GetProtocols()...), append(versions, game.GetVersion())
	}
	numbers := slices.DeleteFunc(table.Numbers(), func(number int32) bool { return accepted != nil && !slices.Contains(accepted, number) })
	return Clients{Protocols: numbers, Versions: cmp.Or(table.Describe(numbers), cmp.Or(versions...), "?")}
}

// Refuses reports whether the world does not run, and its game would refuse a client with this
// protocol number after its start. The number 0 stands for any client.
func (w World) Refuses(client int32) bool {
	only := w.Group.GetWorldProtocols()
	if client == 0 || int(w.ordinal) >= len(only) || w.State() == Running {
		return false
	}
	return only[w.ordinal] != 0 && only[w.ordinal] != client
}

// Refuses is World.Refuses for a world. A group that sleeps refuses a client only if all its worlds do,
// apart from the stopped ones.
func (v *View) Refuses(target string, client int32) bool {
	if !v.Group(target).GetSleeps() || v.IsPrivate(target) {
		return v.World(target).Refuses(client)
	}
	refuses := false
	for world := range v.Worlds(target) {
		if world.State() == Stopped {
			continue
		}
		if refuses = world.Refuses(client); !refuses {
			break
		}
	}
	return refuses
}

// GameVersion returns the Minecraft version of a group or a world.
func (v *View) GameVersion(target string) string {
	return cmp.Or(v.Group(cmp.Or(v.GroupOf(target), target)).GetGame().GetVersion(), "?")
}
