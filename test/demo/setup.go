// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/test/e2e/framework"
)

func (d *demo) printBanner() {
	d.line("This demo runs Spawnery on a real Kubernetes cluster. No step is simulated. The lobbies run " + d.lobbySoftware() + ".")
	d.line("The persistent world runs a test double of Paper, because this project does not distribute Mojang's software.")
	fromEnv := os.Getenv("KUBECONFIG")
	switch {
	case d.existingCluster:
		d.line("The demo uses the cluster of " + d.kubeconfig)
	case fromEnv != "" && fromEnv != d.kubeconfig:
		d.line("The demo ignores KUBECONFIG=" + fromEnv + " from your environment.")
		d.line("To use that cluster, run `make demo KUBECONFIG=...`.")
	}
}

// runCommand prints a command, runs it and prints its output.
func (d *demo) runCommand(ctx context.Context, args ...string) error {
	d.command(args...)
	out, err := exec.CommandContext(ctx, args[0], args[1:]...).CombinedOutput()
	d.block(string(out))
	if err != nil {
		return fmt.Errorf("%s: %w", strings.Join(args, " "), err)
	}
	return nil
}

// runKubectl prints a kubectl command, runs it and prints its output.
func (d *demo) runKubectl(ctx context.Context, input string, args ...string) error {
	d.command(append([]string{"kubectl"}, args...)...)
	out, err := d.cluster.Kubectl(ctx, input, args...)
	d.block(out)
	return err
}

func connect(ctx context.Context, d *demo) (string, error) {
	var err error
	if d.cluster, err = framework.Open(d.kubeconfig, d.kubectl); err != nil {
		return "", err
	}
	d.cluster.OnChange = d.progress
	if err := d.runKubectl(ctx, "", "get", "nodes", "-o", "wide"); err != nil {
		return "", err
	}
	var nodes corev1.NodeList
	if err := d.cluster.List(ctx, &nodes); err != nil {
		return "", err
	}
	if len(nodes.Items) == 0 {
		return "", errors.New("the cluster has no nodes")
	}
	info := nodes.Items[0].Status.NodeInfo
	return fmt.Sprintf("Kubernetes %s on %d node(s), %s", info.KubeletVersion, len(nodes.Items), info.ContainerRuntimeVersion), d.prepareCluster(ctx)
}

func install(ctx context.Context, d *demo) (string, error) {
	if err := d.runKubectl(ctx, "", "apply", "-k", "test/demo/operator"); err != nil {
		return "", err
	}
	deployment := "deployment/" + framework.Manager
	if d.existingCluster || d.installedBefore(ctx) {
		// Restart the manager, because the image may have changed under the same tag.
		if err := d.runKubectl(ctx, "", "rollout", "restart", "-n", framework.SystemNamespace, deployment); err != nil {
			return "", err
		}
	}
	if err := d.runKubectl(ctx, "", "rollout", "status", "-n", framework.SystemNamespace, deployment, "--timeout="+d.timeout.String()); err != nil {
		return "", err
	}
	return "the manager is Ready and runs as the ServiceAccount " + framework.Manager + " with the generated role", nil
}

// installedBefore reports whether a manager pod is older than this run of the demo.
func (d *demo) installedBefore(ctx context.Context) bool {
	pods, err := d.cluster.ManagerPods(ctx)
	return err == nil && slices.ContainsFunc(pods, func(pod corev1.Pod) bool { return pod.CreationTimestamp.Time.Before(d.start) })
}

func applyNetwork(ctx context.Context, d *demo) (string, error) {
	overlay := "test/demo"
	if !d.hasImage(minestomImage) {
		overlay = "test/demo/double"
	}
	if err := d.runKubectl(ctx, "", "apply", "-k", overlay); err != nil {
		return "", err
	}
	for group, size := range map[string]int{hub: 2, survival: 1} {
		if _, err := d.cluster.WaitForSize(ctx, group, size, d.timeout); err != nil {
			return "", err
		}
	}
	address, err := d.cluster.WaitForAddress(ctx, edge, d.timeout)
	if err != nil {
		return "", err
	}
	d.players.Address = address
	if err := d.runKubectl(ctx, "", "get", "minecraft", "-n", framework.Namespace); err != nil {
		return "", err
	}
	return "1 proxy, 2 lobbies and 1 persistent world are Ready; players connect to " + address, nil
}
