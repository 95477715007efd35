// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"
	"time"

	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/test/e2e/framework"
)

// shortestStay is more than the time between two counts of a game's players. The seat of a player who
// leaves before a count stays reserved for 15 seconds, which would keep the world awake.
const shortestStay = 2 * time.Second

// setStoppedOrdinals sets that field of the target group to a JSON value.
func setStoppedOrdinals(value string) action {
	return func(ctx context.Context, bed *testbed, t target) error {
		patch := `{"spec":{"stoppedOrdinals":` + value + `}}`
		_, err := bed.cluster.Kubectl(ctx, "", "patch", "servergroup", t.name, inNetwork, "--type=merge", "-p", patch, "--request-timeout=5s")
		return err
	}
}

// wakeIsland checks that the island falls asleep, and that a player wakes it and finds the world of the
// last probe there.
func (p *prober) wakeIsland(ctx context.Context, players *framework.Players) error {
	const name = "Castaway"
	if err := p.awaitSleep(ctx); err != nil {
		return err
	}
	if err := visit(ctx, players, name, island); err != nil {
		return err
	}
	var counts []int
	err := players.WaitFor(ctx, "the island's join count", probeLimit, func(context.Context) (string, bool) {
		counts = framework.JoinCounts(players.Bot(name), podspec.PersistentServerName(island, 0))
		return players.String(), len(counts) > 0
	})
	if err != nil {
		return err
	}
	if counts[0] <= p.savedJoins {
		return fmt.Errorf("the island has lost its world: it counts join %d, and had saved %d joins", counts[0], p.savedJoins)
	}
	p.savedJoins = counts[0]
	if !sleep(ctx, shortestStay) {
		return ctx.Err()
	}
	players.Leave()
	return p.awaitSleep(ctx)
}

func (p *prober) awaitSleep(ctx context.Context) error {
	start := time.Now()
	return p.bed.cluster.WaitFor(ctx, "the island to fall asleep", probeLimit, func(context.Context) (string, bool) {
		s := p.observer.latest()
		return framework.FormatPhases(s.servers), s.takenAt.After(start) && s.isAsleep(island)
	})
}
