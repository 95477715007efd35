// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"time"

	"k8s.io/utils/ptr"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/agent/probe"
	"github.com/spawnery/spawnery-operator/internal/minecraft/ping"
	"github.com/spawnery/spawnery-operator/test/peers"
)

// loginInterval is longer than the four seconds for which Paper throttles an address.
const loginInterval = 5 * time.Second

// proxySettings lets all players come from one address, and wait for a slow game.
const proxySettings = `
spec:
  routing: {fallbackGroups: [` + group + `], holdSeconds: 600}
  config: {rateLimits: {exemptCIDRs: [0.0.0.0/0, "::/0"]}}`

const proxyManifest = `apiVersion: spawnery.cloud/v1alpha1
kind: ProxyGroup
metadata: {name: ` + edge + `}` + proxySettings + `
  networkRef: {name: production}
  expose: {type: NodePort, nodePort: {port: ` + proxyPort + `}}`

// route makes the world the fallback of a proxy, and finds the addresses and the protocol for logins.
func (t *trial) route(ctx context.Context) error {
	pod, err := t.pod(ctx)
	if err != nil {
		return err
	}
	if t.row.isOneServer() {
		t.entrances = []string{net.JoinHostPort(pod.Status.HostIP, initPort)}
		err = t.kubectl(ctx, proxyManifest, "apply", "-f", "-")
	} else {
		err = errors.Join(
			t.kubectl(ctx, "", "patch", "proxygroup", edge, "--type=merge", "-p", proxySettings),
			t.kubectl(ctx, "", "delete", "servergroup", "hub", "--cascade=foreground"))
	}
	if err != nil {
		return err
	}
	if t.proxy, err = t.cluster.WaitForAddress(ctx, edge, t.timeout); err != nil {
		return err
	}
	t.entrances = append(t.entrances, t.proxy)
	return retry(ctx, time.Second, func() error {
		ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
		defer cancel()
		status, err := ping.Ping(ctx, t.entrances[0], -1)
		t.protocol = status.Protocol
		_, proxyErr := ping.Ping(ctx, t.proxy, t.protocol)
		return errors.Join(err, proxyErr)
	})
}

// startLogin starts logins without an account until one is not refused, and returns what the answer shows.
func (t *trial) startLogin(ctx context.Context, address string) (agentv1alpha1.ForwardingState, error) {
	var answer agentv1alpha1.ForwardingState
	target, err := netip.ParseAddrPort(address)
	if err != nil {
		return answer, err
	}
	err = retry(ctx, loginInterval, func() error {
		answer, err = probe.Online(ctx, probe.Game{Host: target.Addr().String(), Port: int32(target.Port()), Protocol: t.protocol})
		return err
	})
	if err != nil {
		return answer, fmt.Errorf("logging in at %s: %w", address, err)
	}
	return answer, nil
}

func (t *trial) checkAuthentication(ctx context.Context) error {
	for _, address := range t.entrances {
		answer, err := t.startLogin(ctx, address)
		if err != nil {
			return err
		}
		if answer != agentv1alpha1.ForwardingState_FORWARDING_STATE_ONLINE_MODE {
			return fmt.Errorf("a login at %s went on without a demand for authentication", address)
		}
	}
	return nil
}

func (t *trial) joinTwo(ctx context.Context) error { return t.join(ctx, "Ada", "Ben") }

// join connects players through the proxy at once, and waits until the Server counts them. They stay until leave.
func (t *trial) join(ctx context.Context, names ...string) error {
	host, port, err := net.SplitHostPort(t.proxy)
	if err != nil {
		return err
	}
	for _, name := range names {
		player, err := peers.StartClient(context.WithoutCancel(ctx), peers.ClientSettings{Host: host, Port: port, Version: t.row.client, Name: name})
		if err != nil {
			return err
		}
		t.players = append(t.players, player)
	}
	if err := t.waitForEvent(ctx, "login", ""); err != nil {
		return err
	}
	return retry(ctx, time.Second/2, func() error {
		server, err := t.server(ctx)
		if count := int(ptr.Deref(server.Status.Players, 0)); err == nil && count != len(names) {
			return fmt.Errorf("%s counts %d players, want %d", world, count, len(names))
		}
		return err
	})
}

func (t *trial) waitForEvent(ctx context.Context, kind, text string) error {
	for _, player := range t.players {
		if _, err := player.WaitKind(ctx, kind, text); err != nil {
			return fmt.Errorf("waiting for a client's event %s %q: %w", kind, text, err)
		}
	}
	return nil
}

func (t *trial) leave() {
	for _, player := range t.players {
		player.Stop()
	}
	t.players = nil
}

func (t *trial) checkWarning(ctx context.Context) error {
	return t.replacePod(ctx, func() error {
		defer t.leave()
		if _, err := t.spawnery(ctx, "restart", world, "--yes", "--wait=false"); err != nil {
			return err
		}
		return t.waitForEvent(ctx, "chat", "shuts down in")
	})
}

func (t *trial) sleepAndWake(ctx context.Context) error {
	t.leave()
	return t.replacePod(ctx, func() error {
		if err := t.patchGroup(ctx, "spec: {sleep: {afterSeconds: 1}}"); err != nil {
			return err
		}
		if err := t.kubectl(ctx, "", "wait", "servergroup", group, "--for=jsonpath={.status.worlds[0].state}=Asleep", "--timeout="+t.timeout.String()); err != nil {
			return err
		}
		if err := t.patchGroup(ctx, "spec: {sleep: {afterSeconds: 3600}}"); err != nil {
			return err
		}
		if !t.row.isOneServer() {
			return t.join(ctx, "Cleo")
		}
		// The proxy passes this login on, so only a running game can answer it.
		_, err := t.startLogin(ctx, t.proxy)
		return err
	})
}
