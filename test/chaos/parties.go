// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/spawnery/spawnery-operator/test/e2e/framework"
)

// sendParty runs kubectl spawnery send. It returns when the party has moved, or waits for a server.
func (b *testbed) sendParty(ctx context.Context, members []string, group string) error {
	if _, err := b.spawnery(ctx, slices.Concat([]string{"send"}, members, []string{group})...); err != nil {
		return fmt.Errorf("sending a party to %s: %w", group, err)
	}
	return nil
}

// killLeaderAfterParty sends a party to the island, and then kills the leading manager. If the island
// was asleep, the party is still waiting for it at that moment.
func killLeaderAfterParty(ctx context.Context, bed *testbed, t target) error {
	bed.awaited = []string{island}
	if err := bed.sendParty(ctx, []string{botName(1), botName(2), botName(3), botName(4)}, island); err != nil {
		return err
	}
	return kill("manager")(ctx, bed, t)
}

// moveParty checks that a party arrives together in a world, and then in one of several lobbies.
func (p *prober) moveParty(ctx context.Context, players *framework.Players) error {
	if err := players.JoinBots(ctx, probeLimit, "Ada", "Ben", "Cleo", "Dan"); err != nil {
		return err
	}
	if err := p.moveTogether(ctx, players, creative); err != nil {
		return err
	}
	return p.moveTogether(ctx, players, hub)
}

// moveTogether sends the players to a group as a party, and checks that all arrive on one server.
// It retries a refused request until the first player moves. A later retry could hide a split party.
func (p *prober) moveTogether(ctx context.Context, players *framework.Players, group string) error {
	members, before := players.Names(), players.String()
	var refusal error
	err := players.WaitFor(ctx, "the party's seats in "+group, probeLimit, func(ctx context.Context) (string, bool) {
		if players.String() != before {
			return players.String(), true
		}
		refusal = p.bed.sendParty(ctx, members, group)
		return fmt.Sprint(refusal), refusal == nil
	})
	if err != nil {
		return err
	}
	err = players.WaitFor(ctx, "the party on one server of "+group, probeLimit, func(context.Context) (string, bool) {
		server := players.ServerOf(members[0])
		return players.String(), isInGroup(server, group) && len(players.On(server)) == len(members)
	})
	if err != nil {
		return errors.Join(err, refusal, players.Disconnected())
	}
	return nil
}
