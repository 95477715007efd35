// SPDX-License-Identifier: Apache-2.0

package steps

import "github.com/spawnery/spawnery-operator/internal/cli/convert/translate"

// addPlayerLists gives the proxy the lists that the game can no longer apply in time. The owner
// decides, because a JoinRule applies to all worlds of the Network.
func (w writer) addPlayerLists(l *List) {
	for _, world := range w.Worlds {
		if world.HidesAddresses {
			l.ask("The game " + world.Group.Name + " now sees the proxy's IP address for every player. The game's IP bans no longer work, and /ban-ip would ban everyone. " +
				"Use kubectl spawnery ban from now on. To keep the old bans, for the whole Network, run: " + w.importList(world, "banned-ips.json"))
		}
		if world.Group.Sleeps() {
			l.ask("Strangers can wake " + world.Group.Name + ", even if the game's whitelist refuses them. The Network's allowlist prevents that, but you must then add new players to both the " +
				"allowlist and the whitelist. If the whitelist is on, and should apply to the whole Network, run: " +
				w.importList(world, "whitelist.json") + " && " + w.importList(world, "ops.json") + " && " + w.kubectl("spawnery", "allowlist", "on"))
		}
	}
}

func (w writer) importList(world translate.World, file string) string {
	local := world.Group.Name + "-" + file
	return w.kubectl("spawnery", "files", "get", world.Group.Name, file, local) + " && " + w.kubectl("spawnery", "import", local)
}
