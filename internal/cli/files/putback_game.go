// SPDX-License-Identifier: Apache-2.0

package files

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"k8s.io/utils/clock"

	"github.com/spawnery/spawnery-operator/internal/files"
	"github.com/spawnery/spawnery-operator/internal/minecraft/moderation"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
)

// answerTimeout is the time in which a game must list its players.
const answerTimeout = 15 * time.Second

// checkGame refuses a change that the game of a server would overwrite. The server may be empty.
func (p *PutBack) checkGame(ctx context.Context, server string, selection files.Selection) error {
	const withRestart = "add --restart, which stops the world for the change"
	switch {
	case server == "":
		return nil
	case p.target.Upgrading:
		return fmt.Errorf("%s is upgrading its world, so nothing was changed; wait until the server is ready, and then try again", server)
	case !selection.IsPlayer():
		return fmt.Errorf("%s is running, and only a player's files can be restored while the game runs; %s", server, withRestart)
	}
	name := cmp.Or(selection.Player.Name, selection.Player.ID.String())
	switch online, err := p.isOnline(ctx, server, selection.Player); {
	case err != nil:
		return fmt.Errorf("nothing was changed, because %s did not say whether %s is online: %w\nTry again, or %s", server, name, err, withRestart)
	case online:
		return fmt.Errorf("nothing was changed, because %s is online, and the game would overwrite the restored files. "+
			"Repeat the command when the player has left. To disconnect the player: %s", name, p.hint("kick", name))
	}
	return nil
}

// checkStillOffline finds a login during the change. Any later login reads the new files.
func (p *PutBack) checkStillOffline(ctx context.Context, server string, player datadir.Player) error {
	const outcome = "so the game may overwrite the restored files; repeat the command when the player is offline"
	switch online, err := p.isOnline(ctx, server, player); {
	case err != nil:
		return fmt.Errorf("%s did not say whether %s joined during the restore (%w), %s", server, player, err, outcome)
	case online:
		return fmt.Errorf("%s joined during the restore, %s", player, outcome)
	}
	return nil
}

// isOnline asks the game itself, because no proxy knows a player who has joined it directly.
func (p *PutBack) isOnline(ctx context.Context, server string, player datadir.Player) (bool, error) {
	game, err := moderation.Open(ctx, func(ctx context.Context, command string) (string, error) {
		return p.connector.Run.AskGame(ctx, server, command, answerTimeout)
	}, clock.RealClock{})
	if err != nil {
		return false, err
	}
	return slices.ContainsFunc(game.Players, func(online moderation.Player) bool {
		// Without a UUID and a name to compare, it could be anyone.
		return online.Is(player.ID.String()) || online.UUID == "" && (player.Name == "" || online.Is(player.Name))
	}), nil
}
