// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/test/e2e/framework"
)

func deleteManagerPod(ctx context.Context, d *demo) (string, error) {
	before, err := d.cluster.SnapshotUIDs(ctx)
	if err != nil {
		return "", err
	}
	managers, err := d.cluster.ManagerPods(ctx)
	if err != nil || len(managers) == 0 {
		return "", fmt.Errorf("finding the manager: %w", err)
	}
	old := managers[0].Name
	if err := d.runKubectl(ctx, "", "delete", "pod", old, "-n", framework.SystemNamespace, "--wait=false"); err != nil {
		return "", err
	}
	d.line("Meanwhile, a bot named Late joins:")
	if err := d.players.JoinBots(ctx, d.timeout, "Late"); err != nil {
		return "", err
	}
	d.progress("Late is on " + d.players.ServerOf("Late"))
	leader, err := d.cluster.WaitForLeader(ctx, old, d.timeout)
	if err != nil {
		return "", err
	}
	if err := d.waitForPlayerCount(ctx); err != nil {
		return "", err
	}
	after, err := d.cluster.SnapshotUIDs(ctx)
	if err != nil {
		return "", err
	}
	if changes := before.DeletedOrReplaced(after); len(changes) > 0 {
		return "", fmt.Errorf("the new manager changed the network: %s", strings.Join(changes, "; "))
	}
	return leader + " took over; no server, pod or player was affected, and a new player joined meanwhile", nil
}

// waitForPlayerCount waits until the status of the Servers counts all players.
func (d *demo) waitForPlayerCount(ctx context.Context) error {
	want := len(d.players.Names())
	return d.cluster.WaitFor(ctx, fmt.Sprintf("all %d players in the status", want), d.timeout, func(ctx context.Context) (string, bool) {
		players, err := d.cluster.PlayerCount(ctx)
		if err != nil {
			return err.Error(), false
		}
		return fmt.Sprintf("the servers' status counts %d players", players), players == want
	})
}

func keepWorld(ctx context.Context, d *demo) (string, error) {
	d.line("A routing change takes effect at once and restarts no pod. New players are now sent to the world:")
	if err := d.runKubectl(ctx, "", framework.FallbackGroupsArgs(edge, survival, hub)...); err != nil {
		return "", err
	}
	if err := d.visitWorld(ctx, "Wilma", 1); err != nil {
		return "", err
	}
	claim, err := d.getClaim(ctx)
	if err != nil {
		return "", err
	}
	for _, action := range []func() error{
		func() error { return d.deleteWorldPod(ctx) },
		func() error { return d.waitForFallback(ctx, "Wilma") },
		func() error { return d.visitWorld(ctx, "Xaver", 2) },
		func() error { return d.scaleWorld(ctx, 0) },
		func() error { return d.waitForFallback(ctx, "Xaver") },
	} {
		if err := action(); err != nil {
			return "", err
		}
	}
	kept, err := d.getClaim(ctx)
	if err != nil {
		return "", err
	}
	if kept.UID != claim.UID || kept.Status.Phase != corev1.ClaimBound || !kept.DeletionTimestamp.IsZero() {
		return "", fmt.Errorf("the claim %s was replaced, deleted or unbound; its phase is %s", kept.Name, kept.Status.Phase)
	}
	return fmt.Sprintf("the world kept its join count in a new pod, and the claim %s still exists without its server", kept.Name), nil
}

// visitWorld connects a bot to the persistent world and waits for the chat line with the world's
// join count. The routing must already send new players to the world.
func (d *demo) visitWorld(ctx context.Context, bot string, joins int) error {
	server, err := d.players.JoinGroup(ctx, d.timeout, bot, survival)
	if err != nil {
		return err
	}
	d.progress(bot + " is on " + server)
	ctx, cancel := context.WithTimeout(ctx, d.timeout)
	defer cancel()
	want := fmt.Sprintf("This world has seen %d joins", joins)
	if _, err := d.players.Bot(bot).WaitLine(ctx, func(line string) bool { return line == want }); err != nil {
		return fmt.Errorf("waiting for %s to receive %q: %w", bot, want, err)
	}
	d.progress(bot + " receives: " + want)
	return nil
}

func (d *demo) getClaim(ctx context.Context) (*corev1.PersistentVolumeClaim, error) {
	var claim corev1.PersistentVolumeClaim
	key := client.ObjectKey{Namespace: framework.Namespace, Name: naming.DataClaimName(worldServer)}
	return &claim, d.cluster.Get(ctx, key, &claim)
}

// deleteWorldPod deletes the pod of the world's server and waits until the server is Ready in a new pod.
func (d *demo) deleteWorldPod(ctx context.Context) error {
	before, err := d.cluster.Server(ctx, worldServer)
	if err != nil || before == nil {
		return fmt.Errorf("reading %s: %w", worldServer, err)
	}
	if err := d.runKubectl(ctx, "", "delete", "pod", worldServer, "-n", framework.Namespace, "--wait=false"); err != nil {
		return err
	}
	return d.cluster.WaitForNewPod(ctx, worldServer, before.Status.PodUID, d.timeout)
}

// scaleWorld scales the persistent group, and shows its claims.
func (d *demo) scaleWorld(ctx context.Context, replicas int) error {
	patch := fmt.Sprintf(`{"spec":{"replicas":%d}}`, replicas)
	err := d.runKubectl(ctx, "", "patch", "servergroup", survival, "-n", framework.Namespace, "--type=merge", "-p", patch)
	if err != nil {
		return err
	}
	if _, err := d.cluster.WaitForSize(ctx, survival, replicas, d.timeout); err != nil {
		return err
	}
	return d.runKubectl(ctx, "", "get", "pvc", "-n", framework.Namespace, "-L", naming.LabelServer)
}

// waitForFallback waits until a player has moved from the world's server to another server.
func (d *demo) waitForFallback(ctx context.Context, name string) error {
	if err := d.players.WaitUntilMovedFrom(ctx, d.timeout, []string{name}, worldServer); err != nil {
		return err
	}
	d.progress(fmt.Sprintf("%s was moved from %s to %s", name, worldServer, d.players.ServerOf(name)))
	return nil
}
