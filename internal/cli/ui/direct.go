// SPDX-License-Identifier: Apache-2.0

package ui

import (
	"context"
	"slices"
	"strings"

	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	gameconsole "github.com/spawnery/spawnery-operator/internal/cli/console"
	"github.com/spawnery/spawnery-operator/internal/cli/overview"
)

// exposedGroups returns the groups that players join directly, through spec.expose.
func exposedGroups(networks ...*overview.Network) []*overview.ServerGroup {
	var groups []*overview.ServerGroup
	for _, network := range networks {
		groups = append(groups, network.ServerGroups...)
	}
	return slices.DeleteFunc(groups, func(group *overview.ServerGroup) bool { return !group.Exposed })
}

// onlyDirect reports whether the network works without a proxy.
func (s *snapshot) onlyDirect() bool {
	return len(s.objects.ProxyGroups.Items) == 0 && len(exposedGroups(s.view.Networks...)) > 0
}

// directWorld is an exposed server. No proxy knows the players who join it directly.
type directWorld struct {
	overview.Server
	Address string
	// List is the game's answer to the command list. It is shown as it is, because plugins change its format.
	List    answer[string]
	Actions toolbar
}

// gameList identifies an answer to list. The count is part of it, so that a join or a leave asks again.
type gameList struct {
	server  string
	players int32
}

// directWorlds returns all exposed servers, or only the named one.
func (c *console) directWorlds(s *snapshot, only string) []directWorld {
	var worlds []directWorld
	for _, group := range exposedGroups(s.view.Networks...) {
		for _, server := range group.Servers {
			if only != "" && only != server.Name {
				continue
			}
			t := target{cluster.Server, server.Name}
			world := directWorld{Server: server, Address: group.Address, Actions: toolbar{c.button("game-ban", t), c.button("game-unban", t)}}
			world.Players = playersOn(&server)
			if count := ptr.Deref(world.Players, -1); count != 0 && c.check(server.Name, mayAskPods...).Granted() {
				world.List = c.gameLists.get(gameList{server.Name, count}, func(ctx context.Context) (string, error) {
					var out strings.Builder
					err := c.execute(ctx, gameconsole.NewExecCommand, []string{"exec", t.qualified(), "list"}, &out)
					return out.String(), err
				})
			}
			worlds = append(worlds, world)
		}
	}
	return worlds
}
