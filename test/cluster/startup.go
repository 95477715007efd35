// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"time"
)

const (
	// startLimit is how long the API server and containerd may take to start. It suits an emulated
	// machine. A broken node fails earlier, because its components exit.
	startLimit = 15 * time.Minute
	// maxFailures is how often a component may fail during the start. On a slow machine, a component
	// can exit once or twice because another one is late.
	maxFailures = 5
	// maxPodFailures is the same for a system pod, which the kubelet retries less often.
	maxPodFailures = 3
)

// stepLimit returns how long each step after the start of the API server may take. The time that the
// API server needed shows how slow the machine is.
func stepLimit(apiServerStart time.Duration) time.Duration {
	return max(2*time.Minute, 10*apiServerStart)
}

// startup waits for nodes that are starting, and gives up as soon as one of them is broken.
type startup struct {
	options
	record *record
	// nodes holds the numbers of the nodes that are starting.
	nodes []int
	// api is set once there are system pods.
	api *apiClient
}

// waitUntilReady applies the system manifests and waits until the cluster is ready for use.
func waitUntilReady(ctx context.Context, o options, p progress, r *record) error {
	a, err := newAPIClient(filepath.Join(o.folder, "pki"), r.Network.apiServerURL())
	if err != nil {
		return err
	}
	s := startup{options: o, record: r}
	for i := range r.Nodes {
		s.nodes = append(s.nodes, i+1)
	}
	begin := time.Now()
	if err := s.waitFor(ctx, startLimit, "the API server", a.ready); err != nil {
		return err
	}
	limit := stepLimit(time.Since(begin))
	p.printf("API server ready")
	if err := applyManifests(ctx, o, r.Network); err != nil {
		return err
	}
	s.api = a
	if err := s.waitFor(ctx, limit, "the nodes", func(ctx context.Context) error { return a.nodesReady(ctx, o.nodes) }); err != nil {
		return err
	}
	p.printf("%d node(s) ready", o.nodes)
	err = s.waitFor(ctx, limit, "the system pods", func(ctx context.Context) error {
		// The API server rejects pods until their namespace has this service account.
		account := a.get(ctx, "/api/v1/namespaces/default/serviceaccounts/default", nil)
		return errors.Join(account, a.available(ctx, "coredns"), a.available(ctx, "local-path-provisioner"))
	})
	if err != nil {
		return err
	}
	p.printf("DNS and storage ready")
	return nil
}

func applyManifests(ctx context.Context, o options, n network) error {
	content, err := manifests(n)
	if err != nil {
		return err
	}
	apply := exec.CommandContext(ctx, filepath.Join(o.bin, "kubectl"), "--kubeconfig", o.kubeconfig(), "apply", "-f", "-")
	apply.Stdin = bytes.NewReader(content)
	if out, err := apply.CombinedOutput(); err != nil {
		return fmt.Errorf("applying the system manifests: %w: %s", err, out)
	}
	return nil
}

// waitFor polls pending until it returns nil. The error of a broken node or of a timeout contains the
// cause from the logs.
func (s startup) waitFor(ctx context.Context, limit time.Duration, what string, pending func(context.Context) error) error {
	var reason, broken error
	err := waitFor(ctx, limit, what, func() bool {
		if reason = pending(ctx); reason != nil {
			broken = s.broken(ctx)
		}
		return reason == nil || broken != nil
	})
	if err != nil && ctx.Err() == nil {
		return fmt.Errorf("waited %s for %s: %w%s", limit.Round(time.Second), what, reason, s.lastErrors(ctx))
	}
	return errors.Join(err, broken)
}

// broken returns an error if a node has exited, or if a component or a system pod fails repeatedly.
func (s startup) broken(ctx context.Context) error {
	for _, number := range s.nodes {
		p, name := s.record.Nodes[number-1], nodeName(number)
		if !p.alive() {
			return fmt.Errorf("%s exited during its start:\n  %s", name, causeInLog(filepath.Join(s.folder, name, "init.log")))
		}
		// A node that does not respond yet has no failures.
		state, _ := p.send(ctx, request{Verb: verbList})
		if err := failingComponent(filepath.Join(s.folder, name), state.Components); err != nil {
			return err
		}
	}
	if s.api == nil {
		return nil
	}
	return failingPod(s.api.warnings(ctx))
}

// lastErrors lists the last error in each log of the nodes, and the warnings about system pods.
func (s startup) lastErrors(ctx context.Context) string {
	var text []byte
	for _, number := range s.nodes {
		logs := filepath.Join(s.folder, nodeName(number), "logs")
		for _, name := range listFolder(logs, func(string) bool { return true }) {
			if line := lastError(readTail(filepath.Join(logs, name))); line != "" {
				text = fmt.Appendf(text, "\n  last error in %s of %s: %s", name, nodeName(number), line)
			}
		}
	}
	if s.api != nil {
		for _, w := range s.api.warnings(ctx) {
			text = fmt.Appendf(text, "\n  warning about %s: %s", w.InvolvedObject.Name, w.Message)
		}
	}
	return string(text)
}

// failingComponent returns an error if a component of the node in folder has failed too often.
func failingComponent(folder string, components []componentState) error {
	for _, c := range components {
		if c.Failures >= maxFailures {
			return fmt.Errorf("%s on %s failed %d times (%s):\n  %s",
				c.Name, filepath.Base(folder), c.Failures, c.Failure, causeInLog(filepath.Join(folder, "logs", c.Name+".log")))
		}
	}
	return nil
}

// failingPod returns an error if the kubelet has failed too often to create a pod or its container. A
// container that exits does not count, because it may have started before kube-proxy. The reasons are
// from pkg/kubelet/events in Kubernetes 1.37.
func failingPod(warnings []warning) error {
	failures := map[string]int{}
	for _, w := range warnings {
		if w.Reason != "FailedCreatePodSandBox" && w.Reason != "Failed" {
			continue
		}
		pod := w.InvolvedObject.Name
		if failures[pod] += w.Count; failures[pod] >= maxPodFailures {
			return fmt.Errorf("the pod %s failed to start %d times:\n  %s", pod, failures[pod], w.Message)
		}
	}
	return nil
}
