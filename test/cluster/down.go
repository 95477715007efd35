// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"
	"os"
	"time"
)

// kernelLimit is how long the kernel may take to end or freeze a node's processes, or to release
// their cgroups.
const kernelLimit = time.Minute

// down stops the cluster in o.folder and removes everything except its logs. It also succeeds if
// there is no cluster.
func down(ctx context.Context, o options) error {
	if _, err := os.Stat(o.folder); os.IsNotExist(err) {
		return nil
	}
	unlock, err := lock(ctx, o.folder)
	if err != nil {
		return err
	}
	defer unlock()
	unlockRecords, err := lock(ctx, recordFolder)
	if err != nil {
		return err
	}
	defer unlockRecords()

	if err := stopAll(ctx, o); err != nil {
		return err
	}
	if err := restoreHost(); err != nil {
		return err
	}
	if err := removeFiles(o.folder, ephemeralFiles); err != nil {
		return err
	}
	fmt.Printf("the cluster is down; logs are in %s\n", o.folder)
	return nil
}

// stopAll stops and cleans up every cluster that is recorded for o.folder. There can be more than
// one only after a crash.
func stopAll(ctx context.Context, o options) error {
	states, err := inspectNetworks(ctx)
	if err != nil {
		return err
	}
	for _, f := range states {
		if !f.belongsTo(o.folder) {
			continue
		}
		if err := f.record.stop(ctx); err != nil {
			return fmt.Errorf("stopping the cluster in network %d: %w", f.network, err)
		}
		if err := f.network.cleanUp(ctx); err != nil {
			return err
		}
	}
	return nil
}

// stop kills the init process of each node and waits until no process is left in the cluster's
// network namespaces. It never kills a process that the cluster did not start.
func (r *record) stop(ctx context.Context) error {
	for i, p := range r.Nodes {
		if err := stopNode(ctx, p, r.Network.node(i+1)); err != nil {
			return err
		}
	}
	var remaining []int
	err := waitFor(ctx, kernelLimit, "the processes to exit", func() bool {
		remaining = nil
		for _, ns := range r.Network.namespaces() {
			pids, err := processesIn(ctx, ns)
			if err != nil {
				return false
			}
			remaining = append(remaining, pids...)
		}
		return len(remaining) == 0
	})
	if err != nil {
		return fmt.Errorf("%w: processes %d run in the cluster's namespaces, but the cluster did not start them", err, remaining)
	}
	return nil
}

// stopNode kills all processes of a node, like a power cut.
func stopNode(ctx context.Context, p process, cgroup string) error {
	if !p.alive() {
		return nil
	}
	if err := p.kill(); err != nil {
		return err
	}
	// A frozen process exits only after it is thawed.
	if err := freezerOf(cgroup).set(ctx, thaw); err != nil {
		return err
	}
	return waitFor(ctx, kernelLimit, fmt.Sprintf("process %d to exit", p.PID), func() bool { return !p.alive() })
}
