// SPDX-License-Identifier: Apache-2.0

// Command cluster runs a Kubernetes cluster with one or more nodes on a single
// Linux host. It needs no Docker and does not affect the host's existing network
// settings, files or processes. README.md describes how to use it.
//
// Each node has an init process, which is PID 1 in new PID, mount, UTS and IPC
// namespaces and runs in a named network namespace. It supervises containerd,
// the kubelet, kube-proxy and, on node1, the control plane. Killing the init
// process kills every process of the node.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"
	"time"
)

const usage = `usage: cluster [flags] COMMAND

  check                            check that this machine can run a cluster
  up                               start a cluster, or keep it if it is healthy
  down                             stop the cluster and remove all but its logs
  status                           show the nodes and their components
  load FILE...                     load image archives into every running node
  node stop|pause|start N          kill, freeze or bring back a node
  component kill|restart NAME [N]  kill a component without a restart, or restart it
  component pause|resume NAME [N]  freeze a component, or let it continue
  links cut|restore                drop all packets between nodes, or stop dropping them

flags:
`

// options holds the command-line flags. If nodes or grace is zero, a running cluster is accepted
// with any value of that setting.
type options struct {
	folder   string
	bin      string
	nodes    int
	network  int
	grace    time.Duration
	policies bool
	diskMiB  int
}

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := run(ctx, os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "cluster:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, args []string) error {
	// This program also runs as the init process of each node (see record.launch). That subcommand
	// takes no flags.
	if len(args) == 2 && args[0] == initCommand {
		return runNode(ctx, args[1])
	}
	o, positional, err := parse(args)
	if err != nil {
		return err
	}
	if os.Geteuid() != 0 {
		return errors.New("namespaces and mounts need root; run it with sudo")
	}
	return dispatch(ctx, o, positional)
}

func parse(args []string) (options, []string, error) {
	var o options
	flags := flag.NewFlagSet("cluster", flag.ContinueOnError)
	flags.StringVar(&o.folder, "folder", "bin/cluster", "folder for the cluster's kubeconfig, logs and data; it also identifies the cluster")
	flags.StringVar(&o.bin, "bin", "bin", "folder that contains the binaries and images/*.tar")
	flags.IntVar(&o.nodes, "nodes", 0, "number of nodes, 1 to 9 (default: the size of the running cluster, or 1)")
	flags.IntVar(&o.network, "network", anyNetwork, "number of the network, 0 to 9 (default: the first free network)")
	flags.DurationVar(&o.grace, "grace", 0, "time until an unresponsive node is marked not ready, and again until its pods are evicted; also the "+
		"longest delay before a container restarts (whole seconds; default: the Kubernetes defaults)")
	flags.BoolVar(&o.policies, "policies", false, "enforce NetworkPolicies with kube-router, which must be among the binaries and needs ipset")
	flags.IntVar(&o.diskMiB, "disk", 0, "MiB of each node's own file system, with the kubelet's default eviction thresholds; needs mkfs.ext4 and a loop device")
	flags.Usage = func() {
		fmt.Fprint(os.Stderr, usage)
		flags.PrintDefaults()
	}
	if err := flags.Parse(args); err != nil {
		return o, nil, err
	}
	if o.nodes < 0 || o.nodes > maxNodes {
		return o, nil, fmt.Errorf("-nodes is %d, want 1 to %d", o.nodes, maxNodes)
	}
	if o.network != anyNetwork && (o.network < 0 || o.network >= maxNetworks) {
		return o, nil, fmt.Errorf("-network is %d, want 0 to %d", o.network, maxNetworks-1)
	}
	for _, dir := range []*string{&o.folder, &o.bin} {
		abs, err := filepath.Abs(*dir)
		if err != nil {
			return o, nil, err
		}
		*dir = abs
	}
	if flags.NArg() == 0 {
		flags.Usage()
		return o, nil, errors.New("no command")
	}
	return o, flags.Args(), nil
}

// action is a subcommand.
type action struct {
	// minArgs and maxArgs limit the number of arguments.
	minArgs, maxArgs int
	run              func(ctx context.Context, o options, args []string) error
}

const unlimited = 1 << 16

var actions = map[string]action{
	"check":     {run: func(ctx context.Context, o options, _ []string) error { return check(ctx, o) }},
	"up":        {run: func(ctx context.Context, o options, _ []string) error { return up(ctx, o) }},
	"down":      {run: func(ctx context.Context, o options, _ []string) error { return down(ctx, o) }},
	"status":    {run: func(ctx context.Context, o options, _ []string) error { return status(ctx, o) }},
	"load":      {1, unlimited, load},
	"node":      {2, 2, changeNode},
	"links":     {1, 1, changeLinks},
	"component": {2, 3, changeComponent},
}

func dispatch(ctx context.Context, o options, args []string) error {
	a, ok := actions[args[0]]
	if n := len(args) - 1; !ok || n < a.minArgs || n > a.maxArgs {
		return fmt.Errorf("unknown command %q", args)
	}
	return a.run(ctx, o, args[1:])
}
