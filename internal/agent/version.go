// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"context"
	"errors"
	"time"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/agent/players"
	"github.com/spawnery/spawnery-operator/internal/minecraft/ping"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

// The game is asked for its version again, because a plugin can add protocols after the start. The
// pause doubles from the first value to the second.
const (
	firstVersionPause = 5 * time.Second
	maxVersionPause   = 5 * time.Minute
)

// watchVersion follows the version of each run of the game, until ctx is cancelled.
func (a *Agent) watchVersion(ctx context.Context) {
	run, pause := 0, firstVersionPause
	for ctx.Err() == nil && a.waitForState(ctx, nil, func(s state) bool { return s.game.Presence == players.Answering }) {
		s, _ := a.snapshot()
		if s.game.Run != run {
			run, pause = s.game.Run, firstVersionPause
		}
		if version, err := a.askVersion(ctx, s.game); err == nil || pause == firstVersionPause {
			a.updateState(func(current *state) { current.version = version })
		}
		a.sleepUnlessGameExits(ctx, run, pause)
		pause = min(2*pause, maxVersionPause)
	}
}

// askVersion pings the game once as each supported client. With an error, the result has no protocols.
func (a *Agent) askVersion(ctx context.Context, game players.Observation) (*agentv1alpha1.GameVersion, error) {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	version, answers := &agentv1alpha1.GameVersion{Version: protocol.FindVersion(game.Version)}, map[int32]int32{}
	for _, number := range append([]int32{game.Protocol}, a.protocols...) {
		status, err := a.watcher.Ping(ctx, number)
		if err != nil && !errors.Is(err, ping.ErrNoCount) {
			return version, err
		}
		answers[number] = status.Protocol
	}
	version.Protocols = ping.Accepted(game.Protocol, answers)
	return version, nil
}
