// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"
	"net"
	"os"
	"strconv"

	"github.com/go-logr/logr"
	"k8s.io/utils/clock"

	"github.com/spawnery/spawnery-operator/internal/agent/external"
	"github.com/spawnery/spawnery-operator/internal/channel"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
)

// runExternal runs the agent of an ExternalServer.
func runExternal(ctx context.Context, opts options) error {
	spec, err := serverspec.DecodeExternal([]byte(os.Getenv(serverspec.Variable)))
	if err != nil {
		return err
	}
	listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", opts.listen)
	if err != nil {
		return fmt.Errorf("listening for proxies and the kubelet: %w", err)
	}
	logins, err := (&net.ListenConfig{}).Listen(ctx, "tcp", ":"+strconv.Itoa(serverspec.RelayPort))
	if err != nil {
		return fmt.Errorf("listening for logins: %w", err)
	}
	relay, err := external.New(external.Config{
		Spec: spec, NetworkSecretDir: opts.forwardingDir, SecretDir: serverspec.ExternalSecretDir,
		Listener: listener, RelayListener: logins, Dialer: external.SystemDialer(),
		Channel: channel.Config{Directory: opts.channelDir, TokenFile: opts.tokenFile, Version: version, Clock: clock.RealClock{}},
	})
	if err != nil {
		return err
	}
	logr.FromContextOrDiscard(ctx).Info("relaying to an external server", "server", spec.Server, "version", version)
	return relay.Run(ctx)
}
