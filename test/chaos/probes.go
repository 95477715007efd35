// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/spawnery/spawnery-operator/test/e2e/framework"
)

const (
	// probeLimit limits each step of a probe.
	probeLimit = 2 * time.Minute
	// commandInterval is the time after which a probe's player repeats a command.
	commandInterval = 5 * time.Second
)

// A probe uses one feature of a recovered network, as its owner or its players would. It gets an empty
// set of players, who connect through the Service.
type probe func(ctx context.Context, players *framework.Players) error

// prober runs the probes.
type prober struct {
	bed      *testbed
	observer *observer
	// savedJoins is a join count that the island has saved.
	savedJoins int
}

// run runs all probes side by side.
func (p *prober) run(ctx context.Context) error {
	address := p.observer.latest().proxyGroups[0].Status.Address
	probes := []probe{p.backUp, p.wakeIsland, p.moveParty, p.banAndAdmit, visitExternalServer}
	errs := make([]error, len(probes))
	var running sync.WaitGroup
	for i, try := range probes {
		running.Go(func() {
			players := &framework.Players{Address: address}
			defer players.Leave()
			errs[i] = try(ctx, players)
		})
	}
	running.Wait()
	return errors.Join(errs...)
}

// visit lets a player join the network and switch to a group. It repeats the command, because no
// status shows when a proxy has learned of a server.
func visit(ctx context.Context, players *framework.Players, name, group string) error {
	if err := players.JoinBots(ctx, probeLimit, name); err != nil {
		return err
	}
	bot := players.Bot(name)
	var askedAt time.Time
	return players.WaitFor(ctx, name+" on a server of "+group, probeLimit, func(context.Context) (string, bool) {
		arrived := isInGroup(bot.Server(), group)
		if !arrived && time.Since(askedAt) >= commandInterval {
			askedAt = time.Now()
			// The command fails while the bot switches servers.
			_ = bot.Command("server " + group)
		}
		return fmt.Sprintf("%s; error: %v; chat: %q", players, bot.Err(), bot.Lines()), arrived
	})
}
