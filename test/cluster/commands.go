// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"
)

// runningCluster returns the record of the cluster in o.folder. It fails if no node is running.
func runningCluster(o options) (*record, error) {
	r := findRecord(o.folder)
	if r == nil || len(r.alive()) == 0 {
		return nil, noCluster(o)
	}
	return r, nil
}

func noCluster(o options) error {
	return fmt.Errorf("no cluster is running for %s; start one with `make cluster`", o.folder)
}

// status prints each node and component. It fails if the cluster is not healthy.
func status(ctx context.Context, o options) error {
	r, err := runningCluster(o)
	if err != nil {
		return err
	}
	fmt.Printf("network %d, API server %s, kubeconfig %s\n", r.Network, r.Network.apiServerURL(), o.kubeconfig())
	for i, p := range r.Nodes {
		fmt.Printf("%s %s: %s\n", nodeName(i+1), r.Network.address(i+1), r.state(i+1))
		a, err := p.send(ctx, request{Verb: verbList})
		if err != nil {
			continue
		}
		for _, c := range a.Components {
			state := "running"
			if c.PID == 0 {
				state = "stopped"
			}
			fmt.Printf("  %-24s %-8s started %d time(s)\n", c.Name, state, c.Starts)
		}
	}
	return checkCluster(ctx, o, r, r.Fingerprint)
}

func (r *record) state(number int) string {
	switch {
	case !r.Nodes[number-1].alive():
		return "stopped"
	case freezerOf(r.Network.node(number)).is(freeze):
		return "paused"
	}
	return "running"
}

// load imports image archives into every running node.
func load(ctx context.Context, o options, archives []string) error {
	r, err := runningCluster(o)
	if err != nil {
		return err
	}
	start := time.Now()
	for i, p := range r.Nodes {
		if r.state(i+1) != "running" {
			fmt.Printf("skipping %s, which is not running\n", nodeName(i+1))
			continue
		}
		for _, archive := range archives {
			_, err := runCommand(ctx, filepath.Join(o.bin, "ctr"), "--address", p.hostPath(containerdSocket), "-n", "k8s.io", "images", "import", archive)
			if err != nil {
				return fmt.Errorf("loading into %s: %w", nodeName(i+1), err)
			}
		}
		if err := tagByDigest(ctx, o, p.hostPath(containerdSocket)); err != nil {
			return fmt.Errorf("loading into %s: %w", nodeName(i+1), err)
		}
	}
	fmt.Printf("%d image(s) loaded into the nodes in %.1fs\n", len(archives), time.Since(start).Seconds())
	return nil
}

// tagByDigest gives each spawnery.test image the additional name NAME@DIGEST. Pods can then refer
// to it by digest, as if it had been pulled from a registry.
func tagByDigest(ctx context.Context, o options, socket string) error {
	ctr := func(args ...string) (string, error) {
		return runCommand(ctx, filepath.Join(o.bin, "ctr"), append([]string{"--address", socket, "-n", "k8s.io", "images"}, args...)...)
	}
	list, err := ctr("ls")
	if err != nil {
		return err
	}
	for line := range strings.Lines(list) {
		words := strings.Fields(line)
		if len(words) < 3 || !strings.HasPrefix(words[0], "spawnery.test/") || strings.Contains(words[0], "@") {
			continue
		}
		name, _, _ := strings.Cut(words[0], ":")
		if _, err := ctr("tag", "--force", words[0], name+"@"+words[2]); err != nil {
			return err
		}
	}
	return nil
}

// changeNode simulates a node failure. The action "stop" simulates a power cut, and "pause"
// simulates a hang. The action "start" ends either failure.
func changeNode(ctx context.Context, o options, args []string) error {
	action, text := args[0], args[1]
	number, err := strconv.Atoi(text)
	if err != nil {
		return fmt.Errorf("parsing the node number: %w", err)
	}
	// The only node may be stopped.
	r := findRecord(o.folder)
	if r == nil {
		return noCluster(o)
	}
	if number < 1 || number > len(r.Nodes) {
		return fmt.Errorf("there is no node %d; the cluster has %d", number, len(r.Nodes))
	}
	p, cgroup := r.Nodes[number-1], r.Network.node(number)
	switch action {
	case "stop":
		return stopNode(ctx, p, cgroup)
	case "pause":
		if !p.alive() {
			return errors.New("the node is stopped")
		}
		return freezerOf(cgroup).set(ctx, freeze)
	case "start":
		if p.alive() {
			return freezerOf(cgroup).set(ctx, thaw)
		}
		return bootNode(ctx, o, r, number)
	}
	return fmt.Errorf("unknown node action %q; use stop, pause or start", action)
}

// bootNode starts a stopped node with its existing files.
func bootNode(ctx context.Context, o options, r *record, number int) error {
	cgroup := r.Network.node(number)
	if err := removeCgroups(ctx, func(name string) bool { return name == cgroup }); err != nil {
		return err
	}
	var n node
	if err := readJSON(filepath.Join(o.folder, nodeName(number), nodeFile), &n); err != nil {
		return err
	}
	o.bin = n.Bin
	if err := startNode(o, r, number); err != nil {
		return err
	}
	s := startup{options: o, record: r, nodes: []int{number}}
	return s.waitFor(ctx, startLimit, nodeName(number)+" to start its components", func(ctx context.Context) error {
		return checkNode(ctx, r.Nodes[number-1])
	})
}

// changeLinks cuts or restores the links between the nodes. Isolated ports of a bridge drop each
// other's packets without an error, and the host still reaches every node.
func changeLinks(ctx context.Context, o options, args []string) error {
	isolated, ok := map[string]string{"cut": "on", "restore": "off"}[args[0]]
	if !ok {
		return fmt.Errorf("unknown links action %q; use cut or restore", args[0])
	}
	r, err := runningCluster(o)
	if err != nil {
		return err
	}
	for i := range r.Nodes {
		if _, err := runCommand(ctx, "ip", "-n", r.Network.name(), "link", "set", "dev", r.Network.node(i+1), "type", "bridge_slave", "isolated", isolated); err != nil {
			return err
		}
	}
	return nil
}

// changeComponent kills, restarts, pauses or resumes a component on the given node, or else on every node that has it.
func changeComponent(ctx context.Context, o options, args []string) error {
	action, name, nodes := args[0], args[1], args[2:]
	r, err := runningCluster(o)
	if err != nil {
		return err
	}
	if !slices.Contains([]verb{verbKill, verbRestart, verbPause, verbResume}, verb(action)) {
		return fmt.Errorf("unknown component action %q; use kill, restart, pause or resume", action)
	}
	found := false
	for i, p := range r.Nodes {
		if (len(nodes) > 0 && nodes[0] != strconv.Itoa(i+1)) || !p.hasComponent(ctx, name) {
			continue
		}
		found = true
		if _, err := p.send(ctx, request{Verb: verb(action), Component: name}); err != nil {
			return fmt.Errorf("%s: %w", nodeName(i+1), err)
		}
	}
	if !found {
		return fmt.Errorf("no reachable node has the component %q", name)
	}
	return nil
}

// hasComponent reports whether the node whose init process is p is reachable and has a component.
func (p process) hasComponent(ctx context.Context, name string) bool {
	a, err := p.send(ctx, request{Verb: verbList})
	return err == nil && slices.ContainsFunc(a.Components, func(c componentState) bool { return c.Name == name })
}
