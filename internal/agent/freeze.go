// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"context"
	"time"

	"github.com/spawnery/spawnery-operator/internal/agent/players"
	"github.com/spawnery/spawnery-operator/internal/waiting"
)

// consoleCheckInterval limits one command to a silent game, and is the pause before the next.
const consoleCheckInterval = 10 * time.Second

// checkSilentGame asks a silent game over RCON, if that is on, until ctx ends. A game that runs a
// command is not frozen, although its players cannot be counted.
func (a *Agent) checkSilentGame(ctx context.Context) {
	for a.waitForState(ctx, nil, func(s state) bool { return s.game.Presence == players.Silent }) {
		commandCtx, cancel := context.WithTimeout(ctx, consoleCheckInterval)
		if _, err := RunCommand(commandCtx, a.cfg.Spec.DataDir, "list"); err == nil {
			a.watcher.Heard()
		}
		cancel()
		if waiting.Sleep(ctx, a.clock, consoleCheckInterval) != nil {
			return
		}
	}
}
