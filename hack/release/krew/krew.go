// SPDX-License-Identifier: Apache-2.0

// Package krew writes the manifest with which krew installs the kubectl plugin. The format is that
// of kubernetes-sigs/krew v0.5.0, pkg/index/types.go.
package krew

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"sigs.k8s.io/yaml"
)

const (
	// FileName is the name that krew requires for the manifest.
	FileName = "spawnery.yaml"

	program     = "kubectl-spawnery"
	description = `Shows and changes Minecraft networks that the Spawnery operator runs:
their status, scaling, players, consoles and logs.
`
	caveats = `The cluster needs the Spawnery operator.
For shell completion, link the plugin's program as kubectl_complete-spawnery in your PATH.
`
)

// Manifest returns the manifest for the plugin's archives in a folder. The archives must be
// published with the release vVERSION of the GitHub repository at the given URL.
func Manifest(version, repository, folder string) ([]byte, error) {
	prefix := program + "_" + version + "_"
	archives, err := filepath.Glob(filepath.Join(folder, prefix+"*_*.tar.gz"))
	if err != nil || len(archives) == 0 {
		return nil, fmt.Errorf("%s has no archive %sOS_ARCH.tar.gz; make release-files builds them", folder, prefix)
	}
	var platforms []any
	for _, archive := range archives {
		content, err := os.ReadFile(archive)
		if err != nil {
			return nil, err
		}
		name := filepath.Base(archive)
		system, arch, _ := strings.Cut(strings.TrimSuffix(strings.TrimPrefix(name, prefix), ".tar.gz"), "_")
		bin := program
		if system == "windows" {
			bin += ".exe"
		}
		platforms = append(platforms, map[string]any{
			"selector": map[string]any{"matchLabels": map[string]string{"os": system, "arch": arch}},
			"uri":      fmt.Sprintf("%s/releases/download/v%s/%s", repository, version, name),
			"sha256":   fmt.Sprintf("%x", sha256.Sum256(content)),
			"bin":      bin,
		})
	}
	return yaml.Marshal(map[string]any{
		"apiVersion": "krew.googlecontainertools.github.com/v1alpha2",
		"kind":       "Plugin",
		"metadata":   map[string]string{"name": "spawnery"},
		"spec": map[string]any{
			"version":          "v" + version,
			"homepage":         repository,
			"shortDescription": "Run Minecraft networks with Spawnery",
			"description":      description,
			"caveats":          caveats,
			"platforms":        platforms,
		},
	})
}
