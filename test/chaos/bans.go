// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
	"github.com/spawnery/spawnery-operator/test/e2e/framework"
)

const banReason = "chosen by the chaos test"

const banManifest = `
apiVersion: spawnery.cloud/v1alpha1
kind: JoinRule
metadata: {name: %s}
spec: {networkRef: {name: production}, type: Ban, players: [%s], reason: %s}
`

func everyBot(*snapshot) []target {
	targets := make([]target, botCount)
	for i := range targets {
		targets[i].name = botName(i + 1)
	}
	return targets
}

func ban(ctx context.Context, bed *testbed, t target) error {
	return bed.apply(ctx, fmt.Sprintf(banManifest, strings.ToLower(t.name), t.name, banReason))
}

func liftBan(ctx context.Context, bed *testbed, t target) error {
	return remove("joinrule", "--ignore-not-found")(ctx, bed, target{name: strings.ToLower(t.name)})
}

// isBan reports whether a bot was disconnected or refused with the reason of this test's bans.
func isBan(err error) bool {
	kick, ok := errors.AsType[*mctest.DisconnectError](err)
	return ok && strings.Contains(kick.Reason.String(), banReason)
}

// banAndAdmit checks that a ban disconnects a player and refuses their logins, until it is lifted.
func (p *prober) banAndAdmit(ctx context.Context, players *framework.Players) error {
	griefer := target{name: "Griefer"}
	if err := players.JoinBots(ctx, probeLimit, griefer.name); err != nil {
		return err
	}
	if err := ban(ctx, p.bed, griefer); err != nil {
		return err
	}
	err := players.WaitFor(ctx, "the ban to disconnect "+griefer.name, probeLimit, func(context.Context) (string, bool) {
		ended := players.Disconnected()
		return fmt.Sprintf("%s; error: %v", players, ended), isBan(ended)
	})
	if err != nil {
		return err
	}
	waitForLogin := func(goal string, match func(error) bool) error {
		return players.WaitFor(ctx, goal, probeLimit, func(ctx context.Context) (string, bool) {
			players.Leave()
			refusal := players.JoinBots(ctx, probeLimit, griefer.name)
			return fmt.Sprintf("%s; error: %v", players, refusal), match(refusal)
		})
	}
	if err := waitForLogin("the ban to refuse "+griefer.name, isBan); err != nil {
		return err
	}
	if err := liftBan(ctx, p.bed, griefer); err != nil {
		return err
	}
	return waitForLogin(griefer.name+" to join after the ban", func(refusal error) bool { return refusal == nil })
}
