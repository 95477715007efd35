// SPDX-License-Identifier: Apache-2.0

package players

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/admin"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/cli/direct"
	"github.com/spawnery/spawnery-operator/internal/cli/terminal"
	"github.com/spawnery/spawnery-operator/internal/minecraft/moderation"
	"github.com/spawnery/spawnery-operator/internal/players/notices"
)

// announcementPrefix is the default of the proxies' message spawnery.announcement.
const announcementPrefix = "[Announcement] "

// network holds all that can have players: the proxies, and the games that authenticate players.
type network struct {
	proxies

	worlds []direct.World
	open   direct.Opener
}

// findNetwork fails without a running proxy, unless players can join a world of the scope directly.
func findNetwork(ctx context.Context, c *cluster.Client, scope client.Object) (network, error) {
	worlds, err := direct.Read(ctx, c)
	// The right to run programs in pods is enough to ask the proxies.
	if err != nil && !apierrors.IsForbidden(err) {
		return network{}, err
	}
	n := network{worlds: slices.DeleteFunc(worlds, func(w direct.World) bool { return !inScope(w, scope) }), open: direct.NewOpener(c)}
	n.proxies, err = findProxies(ctx, c, scope)
	if errors.Is(err, errNoProxy) && slices.ContainsFunc(n.worlds, direct.World.IsDirect) {
		return n, nil
	}
	return n, err
}

func inScope(world direct.World, scope client.Object) bool {
	switch scope := scope.(type) {
	case *v1alpha1.ServerGroup:
		return scope.Name == world.Group.Name
	case *v1alpha1.Server:
		return scope.Name == world.Name()
	}
	return scope == nil
}

// visit is what a command got from one running game.
type visit struct {
	world   direct.World
	players []moderation.Player
	err     error
}

// visitGames opens the running games of the wanted worlds. act may be nil.
func (n network) visitGames(ctx context.Context, wanted func(direct.World) bool, act func(*moderation.Game) error) []visit {
	var visits []visit
	for _, world := range n.worlds {
		if wanted(world) {
			visits = append(visits, visit{world: world})
		}
	}
	// After an interrupt, each remaining request fails, so that its game counts as unreachable.
	workqueue.ParallelizeUntil(context.WithoutCancel(ctx), concurrency, len(visits), func(i int) {
		game, err := n.open(ctx, visits[i].world)
		if visits[i].err = err; err != nil {
			return
		}
		if visits[i].players = game.Players; act != nil {
			visits[i].err = act(game)
		}
	})
	return slices.DeleteFunc(visits, func(v visit) bool { return direct.IsNotRunning(v.err) })
}

// list adds the direct players to those of the proxies. A game also lists those whom a proxy has passed through.
func (n network) list(ctx context.Context, request admin.Request) list {
	result := n.proxies.list(ctx, request)
	for _, v := range n.visitGames(ctx, direct.World.IsDirect, nil) {
		server := v.world.Name()
		if v.err != nil {
			result.Unreachable = append(result.Unreachable, failure{Server: server, Error: terminal.Clean(v.err.Error())})
		}
		for _, online := range v.players {
			passed := slices.ContainsFunc(result.Players, func(p player) bool { return p.Server == server && strings.EqualFold(p.Name, online.Name) })
			if !passed && (request.Player == "" || online.Is(request.Player)) {
				found := admin.Player{Name: online.Name, UUID: online.UUID, Server: server, Group: v.world.Group.Name}
				result.Players = append(result.Players, player{Player: found, Direct: true})
			}
		}
	}
	result.sort()
	return result
}

// inGame reports whether a game has authenticated the player.
func (p player) inGame() bool { return p.Passed || p.Direct }

// kickInGame disconnects a player whom a game has authenticated.
func (n network) kickInGame(ctx context.Context, session player, reason string) error {
	at := slices.IndexFunc(n.worlds, func(w direct.World) bool { return w.Name() == session.Server })
	if at < 0 {
		return fmt.Errorf("%s; run: kubectl spawnery exec %s -- kick %s", notices.GameAuthenticates(session.Server), session.Server, terminal.Shell(session.Name))
	}
	game, err := n.open(ctx, n.worlds[at])
	if err == nil {
		err = game.Kick(ctx, session.Name, notices.Clean(reason))
	}
	if err != nil {
		return fmt.Errorf("server %s: %w", session.Server, err)
	}
	return nil
}

// announceInGames reaches the players whom the proxies have missed, and returns their number.
func (n network) announceInGames(ctx context.Context, text string, missed map[string]unreached) int {
	wanted := func(w direct.World) bool {
		return w.IsDirect() || missed[notices.GameAuthenticates(w.Name())].Players > 0
	}
	reached := 0
	for _, v := range n.visitGames(ctx, wanted, func(game *moderation.Game) error {
		if len(game.Players) == 0 {
			return nil
		}
		return game.Announce(ctx, announcementPrefix+notices.Clean(text))
	}) {
		cause := notices.GameAuthenticates(v.world.Name())
		if v.err == nil {
			reached += len(v.players)
		} else {
			missed[fmt.Sprintf("server %s: %v", v.world.Name(), v.err)] = missed[cause]
		}
		delete(missed, cause)
	}
	return reached
}
