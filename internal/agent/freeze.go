// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"context"
	"time"

	"github.com/spawnery/spawnery-operator/internal/agent/players"
	"github.com/spawnery/spawnery-operator/internal/base/waiting"
)

// consoleCheckInterval limits one command to a silent game, and is the pause before the next.
const consoleCheckInterval = 10 * time.Second

// checkSilentGame looks for other signs of life in a game whose players cannot be counted, until ctx ends.
func (a *Agent) checkSilentGame(ctx context.Context) {
	for a.waitForState(ctx, nil, func(s state) bool { return s.game.Presence == players.Silent }) {
		if a.gameAnswers(ctx) {
			a.watcher.Heard()
		}
		if waiting.Sleep(ctx, a.clock, consoleCheckInterval) != nil {
			return
		}
	}
}

// gameAnswers prefers a command to a ping, because a game whose main thread hangs still answers pings.
// Without RCON, a ping must do: the missing count alone is no reason to end a game.
func (a *Agent) gameAnswers(ctx context.Context) bool {
	commandCtx, cancel := context.WithTimeout(ctx, consoleCheckInterval)
	defer cancel()
	_, err := a.console.run(commandCtx, "list")
	hangs := commandCtx.Err() != nil
	return err == nil || (!hangs && a.watcher.AnswersPing(ctx))
}
