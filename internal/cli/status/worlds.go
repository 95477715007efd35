// SPDX-License-Identifier: Apache-2.0

package status

import (
	"slices"

	"github.com/dustin/go-humanize/english"
	"github.com/xlab/treeprint"

	"github.com/spawnery/spawnery-operator/internal/cli/overview"
	"github.com/spawnery/spawnery-operator/internal/cli/terminal"
)

// addWorlds lists the worlds that have no Server. A large group lists only the first ones that must
// run or have failed.
func (p printer) addWorlds(branch treeprint.Tree, group *overview.ServerGroup) {
	shown := group.WorldsWithoutServer()
	all := len(shown)
	if !p.allServers && len(group.Worlds) > maxServers {
		shown = slices.DeleteFunc(shown, func(world overview.World) bool { return world.IsAtRest() })
		shown = shown[:min(len(shown), maxServers)]
	}
	for i := range shown {
		branch.AddNode(terminal.Clean(shown[i].Name) + ": " + p.paint(shown[i].Health(), shown[i].Describe()))
	}
	if more := all - len(shown); more > 0 {
		branch.AddNode(english.Plural(more, "world", "") + " without a server not shown (use --all-servers to list them)")
	}
}
