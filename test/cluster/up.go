// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"syscall"
	"time"
)

// ephemeralFiles matches the files in the cluster folder that are removed when the cluster stops.
// logFiles matches the files that stay until the next cluster starts.
var (
	ephemeralFiles = []string{
		"kubeconfig", "pki", "etcd", "volumes", "node?/containerd", "node?/kubelet", "node?/volumes", "node?/run", "node?/node.json", "node?/" + diskFile,
	}
	logFiles = []string{"audit*.log", "node?"}
)

// progress prints messages with the elapsed time.
type progress struct{ start time.Time }

func (p progress) printf(format string, args ...any) {
	fmt.Printf("%6.1fs  %s\n", time.Since(p.start).Seconds(), fmt.Sprintf(format, args...))
}

// up starts a cluster in o.folder. It keeps an existing cluster that is healthy and matches the
// options. Any other existing cluster is replaced.
func up(ctx context.Context, o options) error {
	unlock, err := lock(ctx, o.folder)
	if err != nil {
		return err
	}
	defer unlock()

	p := progress{start: time.Now()}
	fingerprint, err := o.fingerprint()
	if err != nil {
		return err
	}
	if r := findRecord(o.folder); r != nil {
		err := checkCluster(ctx, o, r, fingerprint)
		if err == nil {
			p.printf("the cluster of %s is up and healthy, network %d", o.folder, r.Network)
			return nil
		}
		p.printf("recreating the cluster: %s", err)
	}
	if err := checkHost(ctx, o); err != nil {
		return err
	}
	o.nodes = max(o.nodes, 1)
	r, err := startCluster(ctx, o, p, fingerprint)
	if err != nil {
		return err
	}
	if err := waitUntilReady(ctx, o, p, r); err != nil {
		return fmt.Errorf("%w\nlogs: %s/node*/logs", err, o.folder)
	}
	p.printf("ready: export KUBECONFIG=%s", o.kubeconfig())
	return nil
}

func (o options) kubeconfig() string { return filepath.Join(o.folder, "kubeconfig") }

// startCluster removes the previous cluster in o.folder, picks an available network and starts the
// nodes. It holds the lock on recordFolder, so that no other checkout can pick the same network.
func startCluster(ctx context.Context, o options, p progress, fingerprint string) (*record, error) {
	unlock, err := lock(ctx, recordFolder)
	if err != nil {
		return nil, err
	}
	defer unlock()

	if err := stopAll(ctx, o); err != nil {
		return nil, err
	}
	if err := removeFiles(o.folder, slices.Concat(ephemeralFiles, logFiles)); err != nil {
		return nil, err
	}
	n, err := claimNetwork(ctx, o, p)
	if err != nil {
		return nil, err
	}
	r := &record{
		Network: n, Folder: o.folder, Fingerprint: fingerprint, GraceSeconds: int(o.grace.Seconds()), Policies: o.policies, DiskMiB: o.diskMiB,
		Nodes: make([]process, o.nodes),
	}
	if err := r.write(); err != nil {
		return nil, err
	}
	if err := createCluster(ctx, o, r); err != nil {
		return nil, err
	}
	p.printf("network %d created, %d node(s) started", n, o.nodes)
	return r, nil
}

// createCluster creates the network and the certificates of the cluster r, and starts its nodes.
func createCluster(ctx context.Context, o options, r *record) error {
	if err := saveHost(); err != nil {
		return err
	}
	if err := r.Network.create(ctx, o.nodes); err != nil {
		return err
	}
	if err := writePKI(filepath.Join(o.folder, "pki"), r.Network, o.nodes); err != nil {
		return err
	}
	// A symlink avoids a second copy of the private key and keeps the file's mode.
	if err := os.Symlink(filepath.Join("pki", "admin.kubeconfig"), o.kubeconfig()); err != nil {
		return err
	}
	for number := range o.nodes {
		if err := startNode(o, r, number+1); err != nil {
			return fmt.Errorf("starting %s: %w", nodeName(number+1), err)
		}
	}
	return nil
}

// claimNetwork chooses a network and removes the leftovers of a killed cluster from it.
func claimNetwork(ctx context.Context, o options, p progress) (network, error) {
	states, err := inspectNetworks(ctx)
	if err != nil {
		return 0, err
	}
	chosen, skipped, err := chooseNetwork(o.network, states)
	if err != nil {
		return 0, err
	}
	for _, reason := range skipped {
		p.printf("%s", reason)
	}
	if chosen.occupancy() == leftover {
		p.printf("taking over network %d from the killed cluster of %s", chosen.network, chosen.owner())
	}
	// Clean up even a free network, because inspectNetworks does not look for leftover cgroups.
	return chosen.network, chosen.network.cleanUp(ctx)
}

// startNode writes a node's configuration, creates its cgroups and starts its init process.
func startNode(o options, r *record, number int) error {
	n := node{
		Name: nodeName(number), Number: number, Network: r.Network, Cluster: o.folder, Bin: o.bin,
		GraceSeconds: r.GraceSeconds, Policies: r.Policies, DiskMiB: r.DiskMiB,
	}
	folder := filepath.Join(o.folder, n.Name)
	if err := writeJSON(filepath.Join(folder, nodeFile), n); err != nil {
		return err
	}
	if err := createCgroups(r.Network.node(number)); err != nil {
		return err
	}
	return r.launch(number, folder)
}

// launch starts a node's init process in new namespaces. The process waits on a pipe until launch
// has written its PID to the record file.
func (r *record) launch(number int, folder string) error {
	self, err := os.Executable()
	if err != nil {
		return err
	}
	out, err := os.OpenFile(filepath.Join(folder, "init.log"), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		return err
	}
	defer func() { _ = out.Close() }()
	wait, begin, err := os.Pipe()
	if err != nil {
		return err
	}
	defer func() { _ = wait.Close() }()
	defer func() { _ = begin.Close() }()

	// The command has no context, because the node outlives this program.
	initProcess := exec.Command("nsenter", "--net="+filepath.Join(namespaceFolder, r.Network.node(number)), "--", self, initCommand, folder)
	initProcess.Stdout, initProcess.Stderr, initProcess.ExtraFiles = out, out, []*os.File{wait}
	initProcess.SysProcAttr = &syscall.SysProcAttr{
		Setsid:     true,
		Cloneflags: syscall.CLONE_NEWPID | syscall.CLONE_NEWNS | syscall.CLONE_NEWUTS | syscall.CLONE_NEWIPC,
	}
	if err := initProcess.Start(); err != nil {
		return err
	}
	p, err := identify(initProcess.Process.Pid)
	if err == nil {
		r.Nodes[number-1] = p
		err = r.write()
	}
	if err != nil {
		return errors.Join(err, initProcess.Process.Kill())
	}
	if _, err := begin.Write([]byte{1}); err != nil {
		return err
	}
	return initProcess.Process.Release()
}

// lock creates a folder if needed, waits for an exclusive lock on it and returns the unlock
// function. The kernel releases the lock when the process exits.
func lock(ctx context.Context, folder string) (func(), error) {
	if err := os.MkdirAll(folder, 0o755); err != nil {
		return nil, err
	}
	file := filepath.Join(folder, "lock")
	f, err := os.OpenFile(file, os.O_CREATE|os.O_RDWR, 0o644)
	if err != nil {
		return nil, err
	}
	err = waitFor(ctx, 10*time.Minute, "another command to unlock "+file, func() bool {
		return syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB) == nil
	})
	if err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return func() { _ = f.Close() }, nil
}

func removeFiles(folder string, patterns []string) error {
	for _, pattern := range patterns {
		found, err := filepath.Glob(filepath.Join(folder, pattern))
		if err != nil {
			return err
		}
		for _, file := range found {
			if err := os.RemoveAll(file); err != nil {
				return err
			}
		}
	}
	return nil
}
