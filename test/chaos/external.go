// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"crypto/rand"
	"fmt"
	"net"

	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
	"github.com/spawnery/spawnery-operator/test/e2e/framework"
)

const externalManifest = `
apiVersion: v1
kind: Secret
metadata: {name: %[1]s}
stringData: {secret: %[2]q}
---
apiVersion: spawnery.cloud/v1alpha1
kind: ExternalServer
metadata: {name: %[1]s}
spec: {networkRef: {name: production}, address: %[3]q, maxPlayers: %[4]d, forwardingSecretRef: {name: %[1]s}}
`

// externalServer is a server double in this process, and therefore outside the cluster.
type externalServer struct {
	settings mctest.Settings
	server   *mctest.Server
}

// addExternalServer starts the server on the test cluster's own network, and creates its ExternalServer.
// The port is fixed, because a bot's connection could take a random one while the server is stopped.
func (b *testbed) addExternalServer(ctx context.Context) error {
	host, err := b.cluster.HostAddress(ctx)
	if err != nil {
		return err
	}
	settings := mctest.Settings{
		Name: naming.ExternalName(modded), Address: net.JoinHostPort(host, "25565"), MaxPlayers: botCount / 2, ForwardingSecret: rand.Text(),
	}
	b.external.settings = settings
	if err := startExternalServer(ctx, b, target{}); err != nil {
		return err
	}
	return b.apply(ctx, fmt.Sprintf(externalManifest, modded, settings.ForwardingSecret, settings.Address, settings.MaxPlayers))
}

// startExternalServer runs the server until ctx ends, or until it is stopped.
func startExternalServer(ctx context.Context, bed *testbed, _ target) error {
	server, err := mctest.Start(ctx, bed.external.settings)
	if err != nil {
		return fmt.Errorf("starting the external server: %w", err)
	}
	bed.external.server = server
	return nil
}

func stopExternalServer(ctx context.Context, bed *testbed, _ target) error {
	bed.external.server.Stop()
	select {
	case <-bed.external.server.Done():
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// visitExternalServer checks that a player reaches the external server.
func visitExternalServer(ctx context.Context, players *framework.Players) error {
	return visit(ctx, players, "Tourist", modded)
}
