// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/test/e2e/framework"
)

func connectFirstPlayer(ctx context.Context, d *demo) (string, error) {
	d.line("Nora, a bot that speaks the protocol of Minecraft 26.1, joins " + d.players.Address + ".")
	if err := d.players.JoinBots(ctx, d.timeout, "Nora"); err != nil {
		return "", err
	}
	return "Nora is on " + d.players.ServerOf("Nora") + ", which runs " + d.lobbySoftware(), nil
}

func scaleUp(ctx context.Context, d *demo) (string, error) {
	d.line("The lobby group has 2 servers with 4 seats each, and keeps 3 seats free.")
	d.line("Eight bots join at the same time. With Nora, that is 9 players for 8 seats.")
	start := d.clock.Now()
	names := []string{"Bot01", "Bot02", "Bot03", "Bot04", "Bot05", "Bot06", "Bot07", "Bot08"}
	if err := d.players.ConnectBots(ctx, names...); err != nil {
		return "", err
	}
	ready, err := d.cluster.WaitForServers(ctx, hub, "a third Ready lobby", d.timeout, func(ready []string, _ []v1alpha1.Server) bool {
		return len(ready) >= 3
	})
	if err != nil {
		return "", err
	}
	elapsed := d.clock.Since(start)
	if err := d.players.WaitUntilPlaying(ctx, d.timeout, names...); err != nil {
		return "", err
	}
	d.line(d.players.String())
	return fmt.Sprintf("lobby %d was Ready %.1f s after the bots connected; the last player waited for it and no player was refused", len(ready), elapsed.Seconds()), nil
}

func applyBoost(ctx context.Context, d *demo) (string, error) {
	// The boost lasts long enough for a JVM to start on a busy machine.
	const lifetime = 30 * time.Second
	expires := d.clock.Now().Add(lifetime).UTC().Format(time.RFC3339)
	manifest := fmt.Sprintf(`apiVersion: spawnery.cloud/v1alpha1
kind: ScaleBoost
metadata:
  name: hub-friday
  namespace: %s
spec:
  groupRef:
    name: %s
  replicas: 2
  expiresAt: "%s"
`, framework.Namespace, hub, expires)
	d.line(fmt.Sprintf("This boost adds 2 lobbies to the minReplicas of 2, for %.0f seconds:", lifetime.Seconds()))
	d.block(manifest)
	if err := d.runKubectl(ctx, manifest, "apply", "-f", "-"); err != nil {
		return "", err
	}
	players := len(d.players.Names())
	ready, err := d.cluster.WaitForSize(ctx, hub, 4, d.timeout)
	if err != nil {
		return "", err
	}
	if err := d.runKubectl(ctx, "", "get", "boosts", "-n", framework.Namespace); err != nil {
		return "", err
	}
	if err := d.runKubectl(ctx, "", "get", "servergroup,server", "-n", framework.Namespace); err != nil {
		return "", err
	}
	d.line(fmt.Sprintf("There are now %d lobbies for the same %d players. The boost expires at %s:", len(ready), players, expires))
	if err := d.waitForBoostedReplicas(ctx, 0); err != nil {
		return "", err
	}
	_, err = d.cluster.WaitForSize(ctx, hub, 3, d.timeout)
	return "the group grew from 3 to 4 lobbies without new players, and returned to 3 when the boost expired", err
}

func (d *demo) waitForBoostedReplicas(ctx context.Context, want int32) error {
	return d.cluster.WaitFor(ctx, fmt.Sprintf("BOOSTED %d", want), d.timeout, func(ctx context.Context) (string, bool) {
		group, err := d.cluster.Group(ctx, hub)
		if err != nil {
			return err.Error(), false
		}
		boosted := ptr.Deref(group.Status.BoostedReplicas, -1)
		return fmt.Sprintf("BOOSTED %d", boosted), boosted == want
	})
}

func deleteServer(ctx context.Context, d *demo) (string, error) {
	server := d.players.FullestServer(hub)
	affected := d.players.On(server)
	d.line(fmt.Sprintf("%s are on %s.", strings.Join(affected, ", "), server))
	if err := d.runKubectl(ctx, "", "delete", "server", server, "-n", framework.Namespace, "--wait=false"); err != nil {
		return "", err
	}
	if err := d.cluster.WaitForDeletion(ctx, server, d.timeout); err != nil {
		return "", err
	}
	if err := d.players.WaitUntilMovedFrom(ctx, d.timeout, affected, server); err != nil {
		return "", err
	}
	d.line(d.players.String())
	return fmt.Sprintf("%d players were moved off %s before it stopped; no player was disconnected", len(affected), server), nil
}

func runCloudList(ctx context.Context, d *demo) (string, error) {
	d.line("The Network's spec.permissions grants spawnery.cloud.read to Nora. She types /cloud list and sees:")
	nora := d.players.Bot("Nora")
	nora.ClearLines()
	if err := nora.Command("cloud list"); err != nil {
		return "", err
	}
	ctx, cancel := context.WithTimeout(ctx, d.timeout)
	defer cancel()
	_, err := nora.WaitLine(ctx, func(line string) bool { return strings.Contains(line, hub+"-") })
	for _, line := range nora.Lines() {
		d.line("  | " + line)
	}
	return "Nora sees the list of servers in her chat", err
}

func scaleDown(ctx context.Context, d *demo) (string, error) {
	d.line("All players except Nora leave. Lobbies that are empty for 5 seconds are deleted one at a time, down to minReplicas.")
	names := slices.DeleteFunc(d.players.Names(), func(name string) bool { return name == "Nora" })
	d.players.Leave(names...)
	if _, err := d.cluster.WaitForSize(ctx, hub, 2, 2*d.timeout); err != nil {
		return "", err
	}
	if err := d.runKubectl(ctx, "", "get", "minecraft", "-n", framework.Namespace); err != nil {
		return "", err
	}
	return "the group has 2 lobbies again, and Nora is still on " + d.players.ServerOf("Nora"), nil
}
