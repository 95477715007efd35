// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
	"github.com/spawnery/spawnery-operator/test/e2e/framework"
)

// The overlays, relative to the root of the repository.
const (
	operatorOverlay = "test/chaos/operator"
	networkOverlay  = "test/chaos/network"
)

// nodeGrace shortens Kubernetes' timers, so that faults of a minute cause evictions.
const nodeGrace = 20 * time.Second

// testbed is the test cluster with the operator and the network.
type testbed struct {
	framework.TestCluster
	// bin holds the images and the kubectl plugin.
	bin      string
	cluster  *framework.Cluster
	external externalServer
	sessions *mctest.SessionServer
	// backups counts the Backups, which gives each its name.
	backups atomic.Int32
	// awaited names the groups that a party of this round may still wait for. One fault writes it, and
	// it is read after all faults have ended.
	awaited []string
}

// start starts a new cluster, installs the operator and the network, and starts the external server.
func (b *testbed) start(ctx context.Context) error {
	load := []string{"load"}
	for _, image := range []string{"operator.tar", "double-dev.tar", "restic.tar"} {
		load = append(load, filepath.Join(b.bin, "image", image))
	}
	for _, args := range [][]string{{"down"}, {"-nodes", "2", "-grace", nodeGrace.String(), "up"}, load} {
		if err := b.Control(ctx, args...); err != nil {
			return err
		}
	}
	var err error
	if b.cluster, err = framework.Open(filepath.Join(b.Folder, "kubeconfig"), filepath.Join(b.Bin, "kubectl")); err != nil {
		return err
	}
	for _, step := range []func(context.Context) error{
		b.kubectlStep("apply", "-k", operatorOverlay),
		b.startSessionServer,
		b.kubectlStep("rollout", "status", "deployment/"+framework.Manager, inSystem, "--timeout=3m"),
		b.kubectlStep("apply", "-k", networkOverlay),
		b.announceSessionServer,
		b.assignPlots,
		b.addExternalServer,
	} {
		if err := step(ctx); err != nil {
			return err
		}
	}
	return nil
}

func (b *testbed) kubectlStep(args ...string) func(context.Context) error {
	return func(ctx context.Context) error {
		_, err := b.cluster.Kubectl(ctx, "", args...)
		return err
	}
}

func (b *testbed) apply(ctx context.Context, manifest string) error {
	_, err := b.cluster.Kubectl(ctx, manifest, "apply", "-f", "-", inNetwork, "--request-timeout=10s")
	return err
}

// pluginTimeout limits the plugin, which may wait for a node that is down.
const pluginTimeout = 30 * time.Second

// spawnery runs the kubectl plugin, and returns its standard output.
func (b *testbed) spawnery(ctx context.Context, args ...string) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, pluginTimeout)
	defer cancel()
	command := exec.CommandContext(ctx, filepath.Join(b.bin, "kubectl-spawnery"), append(args, "--kubeconfig", filepath.Join(b.Folder, "kubeconfig"), inNetwork)...)
	var stderr strings.Builder
	command.Stderr = &stderr
	out, err := command.Output()
	if err != nil {
		return nil, fmt.Errorf("kubectl spawnery %s: %w: %s", args[0], err, strings.TrimSpace(string(out)+stderr.String()))
	}
	return out, nil
}

// evidenceFolder has the logs of all pods and the state after a failed round.
func (b *testbed) evidenceFolder() string { return b.Folder + "-logs" }

// keepPodLogs links each container's log into the evidence folder, because the kubelet deletes the
// logs of deleted pods. It runs until ctx ends.
func (b *testbed) keepPodLogs(ctx context.Context) {
	if err := os.RemoveAll(b.evidenceFolder()); err != nil {
		log.Printf("cannot remove the logs of the last run: %v", err)
	}
	wait.UntilWithContext(ctx, func(context.Context) {
		logs, _ := filepath.Glob(filepath.Join(b.Folder, "node*", "pods", "*", "*", "*.log"))
		for _, source := range logs {
			_, name, _ := strings.Cut(source[len(b.Folder):], "/pods/")
			target := filepath.Join(b.evidenceFolder(), name)
			// Link fails if the log is already linked or has just been deleted.
			_ = os.MkdirAll(filepath.Dir(target), 0o755)
			_ = os.Link(source, target)
		}
	}, time.Second)
}

// saveState writes the network's objects and events to a file, and returns the file's path.
func (b *testbed) saveState(ctx context.Context, name string) (string, error) {
	const kinds = "networks,proxygroups,servergroups,servers,externalservers,backups,joinrules,worldassignments,pods,services,pdb,pvc,nodes,events"
	state, err := b.cluster.Kubectl(ctx, "", "get", kinds, "--all-namespaces", "-o", "yaml", "--request-timeout=20s")
	if err != nil {
		return "", err
	}
	path := filepath.Join(b.evidenceFolder(), name+".yaml")
	return path, os.WriteFile(path, []byte(state), 0o644)
}
