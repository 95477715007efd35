// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"
)

// fingerprint returns a hash of everything that a cluster is started from: this program with its
// embedded configuration, the binaries and the images.
func (o options) fingerprint() (string, error) {
	sum := sha256.New()
	self, err := os.Executable()
	if err != nil {
		return "", err
	}
	if err := addContent(sum, self); err != nil {
		return "", err
	}
	for _, name := range binaries {
		// Hashing the programs would take seconds. The path of a built program contains a hash of
		// its inputs, and the size reveals almost every upgrade of a package.
		file, err := filepath.EvalSymlinks(filepath.Join(o.bin, name))
		if err != nil {
			return "", fmt.Errorf("%w; run `make cluster`", err)
		}
		info, err := os.Stat(file)
		if err != nil {
			return "", err
		}
		sum.Write(fmt.Appendln(nil, file, info.Size()))
	}
	images, err := filepath.Glob(filepath.Join(o.bin, "images", "*.tar"))
	if err != nil {
		return "", err
	}
	for _, image := range images {
		if err := addContent(sum, image); err != nil {
			return "", err
		}
	}
	return hex.EncodeToString(sum.Sum(nil)[:8]), nil
}

// binaries lists the programs that the cluster runs outside of containers.
var binaries = []string{
	"etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler", "kubelet", "kube-proxy", "kubectl",
	"containerd", "containerd-shim-runc-v2", "ctr", "ptp", "host-local", "portmap",
}

func addContent(w io.Writer, file string) error {
	f, err := os.Open(file)
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }()
	_, err = io.Copy(w, f)
	return err
}

// findRecord returns the record of the folder's cluster, or nil if there is none.
func findRecord(folder string) *record {
	for i := range network(maxNetworks) {
		if r, err := readRecord(i); err == nil && r != nil && r.Folder == folder {
			return r
		}
	}
	return nil
}

// checkCluster returns an error if the cluster r is unhealthy or does not match the options.
func checkCluster(ctx context.Context, o options, r *record, fingerprint string) error {
	if alive := r.alive(); len(alive) < len(r.Nodes) {
		return fmt.Errorf("%d of %d nodes are running", len(alive), len(r.Nodes))
	}
	if err := o.checkMatches(r, fingerprint); err != nil {
		return err
	}
	for i, p := range r.Nodes {
		if err := checkNode(ctx, p); err != nil {
			return fmt.Errorf("%s: %w", nodeName(i+1), err)
		}
	}
	return checkAPI(ctx, o, r)
}

// checkMatches returns an error if the cluster r does not match the options or the fingerprint.
func (o options) checkMatches(r *record, fingerprint string) error {
	switch {
	case r.Fingerprint != fingerprint:
		return errors.New("the running cluster was started from different binaries")
	case o.network != anyNetwork && int(r.Network) != o.network:
		return fmt.Errorf("the running cluster has network %d", r.Network)
	case o.nodes != 0 && o.nodes != len(r.Nodes):
		return fmt.Errorf("the running cluster has %d node(s)", len(r.Nodes))
	case o.policies && !r.Policies:
		return errors.New("the running cluster enforces no NetworkPolicies")
	case o.diskMiB != 0 && o.diskMiB != r.DiskMiB:
		return errors.New("the running cluster has another disk")
	case o.grace != 0 && int(o.grace.Seconds()) != r.GraceSeconds:
		return fmt.Errorf("the running cluster has a grace period of %ds", r.GraceSeconds)
	}
	return nil
}

func checkNode(ctx context.Context, p process) error {
	a, err := p.send(ctx, request{Verb: verbList})
	if err != nil {
		return fmt.Errorf("the node does not respond: %w", err)
	}
	if !a.Ready {
		return errors.New("the node has not started all components")
	}
	for _, c := range a.Components {
		if c.PID == 0 {
			return fmt.Errorf("%s is not running", c.Name)
		}
	}
	return nil
}

func checkAPI(ctx context.Context, o options, r *record) error {
	a, err := newAPIClient(filepath.Join(o.folder, "pki"), r.Network.apiServerURL())
	if err != nil {
		return err
	}
	if err := a.ready(ctx); err != nil {
		return fmt.Errorf("the API server is not ready: %w", err)
	}
	if err := a.nodesReady(ctx, len(r.Nodes)); err != nil {
		return err
	}
	s := startup{options: o, record: r}
	return s.waitFor(ctx, 10*time.Second, "DNS", func(ctx context.Context) error { return a.available(ctx, "coredns") })
}
