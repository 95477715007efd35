// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bytes"
	"embed"
	"fmt"
	"os"
	"path/filepath"
	"text/template"
)

// files holds the templates for the configuration of a node's components (config) and for the
// objects of a new cluster (manifests).
//
//go:embed config manifests
var files embed.FS

// values is the data for the embedded templates.
type values struct {
	Node, Cgroup, DNS, NodePods, Pods              string
	LeaseSeconds, MaxRestartSeconds, StatusSeconds int
	HasOwnDisk                                     bool
}

func (n node) values() values {
	v := values{
		Node:       n.Name,
		Cgroup:     n.Network.node(n.Number),
		DNS:        n.Network.dns().String(),
		NodePods:   n.Network.podCIDR(n.Number).String(),
		Pods:       n.Network.pods().String(),
		HasOwnDisk: n.DiskMiB > 0,
		// 40 is the kubelet's default for nodeLeaseDurationSeconds.
		LeaseSeconds: 40,
		// 300 is the default and the maximum of maxContainerRestartPeriod (k8s.io/kubelet v0.37).
		MaxRestartSeconds: 300,
		// The period of status updates is also the timeout of each heartbeat (cmd/kubelet/app/server.go in
		// Kubernetes 1.37). A slow machine therefore gets up to the default of 10 seconds.
		StatusSeconds: min(max(2, int(n.apiServerStart.Seconds())/10), 10),
	}
	if n.GraceSeconds > 0 {
		v.LeaseSeconds = n.GraceSeconds
		v.StatusSeconds = 2
		v.MaxRestartSeconds = min(v.MaxRestartSeconds, n.GraceSeconds)
	}
	return v
}

// render writes the configuration of the node's components.
func (n node) render() error {
	found, err := files.ReadDir("config")
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Join(configFolder, "cni"), 0o755); err != nil {
		return err
	}
	for _, file := range found {
		if err := n.renderFile(file.Name()); err != nil {
			return err
		}
	}
	return nil
}

func (n node) renderFile(name string) error {
	content, err := renderTemplate(filepath.Join("config", name), n.values())
	if err != nil {
		return err
	}
	target := filepath.Join(configFolder, name)
	if filepath.Ext(target) == ".conflist" {
		// The CNI configuration needs a separate folder.
		target = filepath.Join(configFolder, "cni", name)
	}
	return os.WriteFile(target, content, 0o644)
}

// manifests returns the objects that are applied to a new cluster.
func manifests(n network) ([]byte, error) {
	found, err := files.ReadDir("manifests")
	if err != nil {
		return nil, err
	}
	var all bytes.Buffer
	for _, file := range found {
		content, err := renderTemplate(filepath.Join("manifests", file.Name()), values{DNS: n.dns().String()})
		if err != nil {
			return nil, err
		}
		all.Write(content)
		all.WriteString("\n---\n")
	}
	return all.Bytes(), nil
}

func renderTemplate(file string, v values) ([]byte, error) {
	t, err := template.ParseFS(files, file)
	if err != nil {
		return nil, fmt.Errorf("reading %s: %w", file, err)
	}
	var out bytes.Buffer
	if err := t.Option("missingkey=error").Execute(&out, v); err != nil {
		return nil, fmt.Errorf("rendering %s: %w", file, err)
	}
	return out.Bytes(), nil
}
