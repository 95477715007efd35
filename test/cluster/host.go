// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"time"
)

const (
	namespaceFolder = "/run/netns"
	linkFolder      = "/sys/class/net"
	// bridge is the name of the bridge in its namespace.
	bridge = "br0"
)

// runCommand runs a program and returns its output. An error also includes the output.
func runCommand(ctx context.Context, name string, args ...string) (string, error) {
	out, err := exec.CommandContext(ctx, name, args...).CombinedOutput()
	text := strings.TrimSpace(string(out))
	if err != nil {
		return text, fmt.Errorf("%s %s: %w: %s", filepath.Base(name), strings.Join(args, " "), err, text)
	}
	return text, nil
}

// waitFor polls done until it returns true or the timeout expires. It polls less often as time passes,
// so that it does not delay a slow machine further.
func waitFor(ctx context.Context, timeout time.Duration, what string, done func() bool) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	for start := time.Now(); !done(); {
		select {
		case <-ctx.Done():
			return fmt.Errorf("waiting for %s: %w", what, ctx.Err())
		case <-time.After(min(50*time.Millisecond+time.Since(start)/50, 3*time.Second)):
		}
	}
	return nil
}

// inspectNetworks returns the state of each of the maxNetworks cluster networks, whether it is in
// use or not.
func inspectNetworks(ctx context.Context) ([]networkState, error) {
	routes, err := hostRoutes(ctx)
	if err != nil {
		return nil, err
	}
	states := make([]networkState, maxNetworks)
	for i := range states {
		if states[i], err = inspectNetwork(ctx, network(i), routes); err != nil {
			return nil, err
		}
	}
	return states, nil
}

func inspectNetwork(ctx context.Context, n network, routes []netip.Prefix) (networkState, error) {
	f := networkState{network: n}
	var err error
	if f.record, err = readRecord(n); err != nil {
		return f, err
	}
	if f.record != nil {
		f.processes = f.record.alive()
	}
	namespaces, links := n.namespaces(), n.links()
	f.resources = append(namespaces, links...)
	for _, ns := range namespaces {
		pids, err := processesIn(ctx, ns)
		if err != nil {
			return f, err
		}
		f.processes = append(f.processes, pids...)
	}
	for _, r := range routes {
		if n.overlaps(r) {
			f.routes = append(f.routes, r)
		}
	}
	return f, nil
}

// namespaces returns the existing network namespaces of n.
func (n network) namespaces() []string { return listFolder(namespaceFolder, n.owns) }

// links returns the host's links that belong to n.
func (n network) links() []string { return listFolder(linkFolder, n.owns) }

// listFolder returns the matching names in a folder, or nil if the folder cannot be read.
func listFolder(dir string, match func(string) bool) []string {
	found, err := os.ReadDir(dir)
	if err != nil {
		return nil
	}
	var names []string
	for _, e := range found {
		if match(e.Name()) {
			names = append(names, e.Name())
		}
	}
	return names
}

// processesIn returns the PIDs in a network namespace. It asks the kernel instead of reading the
// cluster's record file, because the result decides whether another cluster may reuse the network.
func processesIn(ctx context.Context, namespace string) ([]int, error) {
	out, err := runCommand(ctx, "ip", "netns", "pids", namespace)
	if err != nil {
		if _, gone := os.Stat(filepath.Join(namespaceFolder, namespace)); errors.Is(gone, fs.ErrNotExist) {
			return nil, nil
		}
		return nil, err
	}
	var pids []int
	for field := range strings.FieldsSeq(out) {
		pid, err := strconv.Atoi(field)
		if err != nil {
			return nil, fmt.Errorf("parsing the output of ip netns pids %s: %w", namespace, err)
		}
		pids = append(pids, pid)
	}
	return pids, nil
}

// hostRoutes returns the destinations of the host's routes, except for the default route and the
// routes to clusters.
func hostRoutes(ctx context.Context) ([]netip.Prefix, error) {
	out, err := runCommand(ctx, "ip", "-j", "-4", "route", "show")
	if err != nil {
		return nil, err
	}
	return parseRoutes(out)
}

func parseRoutes(text string) ([]netip.Prefix, error) {
	var routes []struct{ Dst, Dev string }
	if err := json.Unmarshal([]byte(text), &routes); err != nil {
		return nil, fmt.Errorf("parsing the host's routes: %w", err)
	}
	var found []netip.Prefix
	for _, r := range routes {
		if r.Dst == "default" || strings.HasPrefix(r.Dev, namePrefix) {
			continue
		}
		if !strings.Contains(r.Dst, "/") {
			r.Dst += "/32"
		}
		p, err := netip.ParsePrefix(r.Dst)
		if err != nil {
			return nil, fmt.Errorf("parsing the host's routes: %w", err)
		}
		found = append(found, p.Masked())
	}
	return found, nil
}

// create creates a namespace for the bridge and one for each node, and connects them. The host can
// reach nodes, pods and Services, but the nodes have no route to the outside.
//
// In the host's namespace, br_netfilter would pass the packets between nodes through the host's
// firewall. A firewall that drops forwarded packets would then separate the nodes.
func (n network) create(ctx context.Context, nodes int) error {
	steps := [][]string{
		{"netns", "add", n.name()},
		{"-n", n.name(), "link", "add", bridge, "up", "type", "bridge"},
		{"link", "add", n.name(), "type", "veth", "peer", "name", "uplink", "netns", n.name()},
		{"-n", n.name(), "link", "set", "uplink", "master", bridge, "up"},
		{"addr", "add", n.hostAddress().String(), "dev", n.name()},
		{"link", "set", n.name(), "up"},
		{"route", "add", n.services().String(), "via", n.address(1).String()},
	}
	for number := range nodes {
		steps = append(steps, n.nodeSetupSteps(number+1, nodes)...)
	}
	for _, step := range steps {
		if _, err := runCommand(ctx, "ip", step...); err != nil {
			return fmt.Errorf("creating the network: %w", err)
		}
	}
	return nil
}

func (n network) nodeSetupSteps(number, nodes int) [][]string {
	ns, address := n.node(number), n.address(number).String()
	steps := [][]string{
		{"netns", "add", ns},
		{"-n", n.name(), "link", "add", ns, "type", "veth", "peer", "name", "eth0", "netns", ns},
		{"-n", n.name(), "link", "set", ns, "master", bridge, "up"},
		{"-n", ns, "link", "set", "lo", "up"},
		{"-n", ns, "addr", "add", fmt.Sprintf("%s/%d", address, n.hostAddress().Bits()), "dev", "eth0"},
		{"-n", ns, "link", "set", "eth0", "up"},
		{"-n", ns, "route", "add", "unreachable", "default"},
		{"route", "add", n.podCIDR(number).String(), "via", address},
	}
	for other := range nodes {
		if other+1 != number {
			steps = append(steps, []string{"-n", ns, "route", "add", n.podCIDR(other + 1).String(), "via", n.address(other + 1).String()})
		}
	}
	return steps
}

// cleanUp removes the namespaces, bridge, routes, cgroups and record of a cluster whose processes
// have exited.
func (n network) cleanUp(ctx context.Context) error {
	for _, ns := range n.namespaces() {
		if _, err := runCommand(ctx, "ip", "netns", "del", ns); err != nil {
			return fmt.Errorf("removing a network namespace: %w", err)
		}
	}
	for _, link := range n.links() {
		// The link may already be gone, because the kernel removes a veth pair some time after its
		// namespace is deleted.
		if _, err := runCommand(ctx, "ip", "link", "del", link); err != nil && len(listFolder(linkFolder, func(l string) bool { return l == link })) > 0 {
			return fmt.Errorf("removing a network link: %w", err)
		}
	}
	if err := removeCgroups(ctx, n.isNode); err != nil {
		return fmt.Errorf("removing cgroups: %w", err)
	}
	if err := os.Remove(recordFile(n)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("removing the cluster record: %w", err)
	}
	return nil
}
