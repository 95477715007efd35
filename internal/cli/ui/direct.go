// SPDX-License-Identifier: Apache-2.0

package ui

import (
	"context"
	"slices"
	"strings"

	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	gameconsole "github.com/spawnery/spawnery-operator/internal/cli/console"
	"github.com/spawnery/spawnery-operator/internal/cli/direct"
	"github.com/spawnery/spawnery-operator/internal/cli/overview"
	"github.com/spawnery/spawnery-operator/internal/minecraft/moderation"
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
	Online  answer[[]moderation.Player]
	Rows    []directRow
	// Lists holds the game's answers as they are, because banlist joins its entries without a separator.
	Lists   []answer[string]
	Actions toolbar

	world direct.World
}

type directRow struct {
	moderation.Player
	Actions toolbar
}

// gamePlayers identifies a list of players. The count is part of it, so that a join or a leave asks again.
type gamePlayers struct {
	server  string
	players int32
}

// gameList identifies the answer to a command that prints a list.
type gameList struct{ server, command string }

// directWorlds returns all exposed servers, or only the named one.
func (s *snapshot) directWorlds(only string) []directWorld {
	var worlds []directWorld
	all := direct.WorldsOf(s.objects.ServerGroups.Items, s.objects.ProxyGroups.Items)
	for _, group := range exposedGroups(s.view.Networks...) {
		for _, server := range group.Servers {
			at := slices.IndexFunc(all, func(w direct.World) bool { return w.Name() == server.Name })
			if at >= 0 && (only == "" || only == server.Name) {
				server.Players = playersOn(&server)
				worlds = append(worlds, directWorld{Server: server, Address: group.Address, world: all[at]})
			}
		}
	}
	return worlds
}

// gameButton opens an action that changes the lists of one game.
func (c *console) gameButton(s *snapshot, w *directWorld, do string, t target) button {
	b := c.button(do, t, append([]string{"--world", w.Name}, s.networkFlag(w.world.Group.Spec.NetworkRef.Name)...)...)
	b.ID += "-" + w.Name
	return b
}

// directPlayers returns the worlds of the Players page.
func (c *console) directPlayers(s *snapshot, only string) []directWorld {
	worlds := s.directWorlds(only)
	for i := range worlds {
		w, anyone := &worlds[i], target{Kind: kindPlayer}
		w.Actions = toolbar{c.gameButton(s, w, "game-ban", anyone), c.gameButton(s, w, "game-unban", anyone)}
		if count := ptr.Deref(w.Players, -1); count != 0 && c.check(w.Name, mayAskPods...).Granted() {
			w.Online = c.gamePlayers.get(gamePlayers{w.Name, count}, c.askForPlayers(w.world))
		}
		for _, player := range w.Online.Value {
			t := target{kindPlayer, player.Name}
			kick, ban := c.button("kick", t), c.gameButton(s, w, "game-ban", t)
			kick.ID, ban.Label = kick.ID+"-"+w.Name, "Ban"
			w.Rows = append(w.Rows, directRow{player, toolbar{kick, ban}})
		}
	}
	return worlds
}

func (c *console) askForPlayers(world direct.World) func(context.Context) ([]moderation.Player, error) {
	return func(ctx context.Context) ([]moderation.Player, error) {
		game, err := direct.NewOpener(c.api)(ctx, world)
		if err != nil {
			return nil, err
		}
		return game.Players, nil
	}
}

// directLists returns the worlds of the page with the bans and the allowlist.
func (c *console) directLists(s *snapshot) []directWorld {
	worlds := s.directWorlds("")
	for i := range worlds {
		w := &worlds[i]
		for _, do := range []string{"game-ban", "game-unban", "game-allow", "game-disallow"} {
			w.Actions = append(w.Actions, c.gameButton(s, w, do, target{Kind: kindPlayer}))
		}
		if !c.check(w.Name, mayAskPods...).Granted() {
			continue
		}
		server := target{cluster.Server, w.Name}.qualified()
		for _, command := range []string{"banlist players", "whitelist list"} {
			w.Lists = append(w.Lists, c.gameLists.get(gameList{w.Name, command}, func(ctx context.Context) (string, error) {
				var out strings.Builder
				err := c.execute(ctx, gameconsole.NewExecCommand, []string{"exec", server, command}, &out)
				return out.String(), err
			}))
		}
	}
	return worlds
}
