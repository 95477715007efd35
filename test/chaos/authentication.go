// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"net"

	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
	"github.com/spawnery/spawnery-operator/test/e2e/framework"
)

const (
	// vanillaServer is the world whose game logs its players in, and vanillaHost is its forced host.
	vanillaServer = vanilla + "-0"
	vanillaHost   = vanilla + ".example.org"
	// vanillaBots is the number of bots that play only on vanillaServer.
	vanillaBots = 8
)

const sessionsManifest = `
apiVersion: v1
kind: ConfigMap
metadata: {name: sessions}
data: {%s: %q}
`

// startSessionServer starts the session server on the test cluster's own network, and tells the
// manager its address.
func (b *testbed) startSessionServer(ctx context.Context) error {
	host, err := b.cluster.HostAddress(ctx)
	if err != nil {
		return err
	}
	if b.sessions, err = mctest.StartSessionServerAt(ctx, net.JoinHostPort(host, "0")); err != nil {
		return err
	}
	patch := `[{"op":"add","path":"/spec/template/spec/containers/0/args/0","value":"--session-server=` + b.sessions.URL() + `"}]`
	_, err = b.cluster.Kubectl(ctx, "", "patch", "deployment", framework.Manager, inSystem, "--type=json", "-p", patch)
	return err
}

// announceSessionServer writes the session server's URL into a ConfigMap, which vanillaServer reads.
func (b *testbed) announceSessionServer(ctx context.Context) error {
	return b.apply(ctx, fmt.Sprintf(sessionsManifest, mctest.SessionServerVariable, b.sessions.URL()))
}

// logInAtGame joins vanillaServer twice. A player with an account must get that account's UUID.
// The game must refuse a player whose session its session server does not know.
func (p *prober) logInAtGame(ctx context.Context, players *framework.Players) error {
	const name = "Settler"
	players.Host = vanillaHost
	if _, err := players.JoinGroup(ctx, probeLimit, name, vanilla); err != nil {
		return err
	}
	if got, want := players.Bot(name).Profile().ID, p.bed.sessions.AccountOf(name).Profile.ID; got != want {
		return fmt.Errorf("%s has the UUID %s on %s, want %s", name, got, vanillaServer, want)
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var err error
	if players.Sessions, err = mctest.StartSessionServer(ctx); err != nil {
		return err
	}
	err = players.JoinBots(ctx, probeLimit, "Impostor")
	if err == nil {
		return fmt.Errorf("%s has admitted a player with a forged session", vanillaServer)
	}
	if kick, ok := errors.AsType[*mctest.DisconnectError](err); ok && kick.Reason.Translate == "multiplayer.disconnect.unverified_username" {
		return nil
	}
	return fmt.Errorf("the game did not answer a forged session: %w", err)
}
