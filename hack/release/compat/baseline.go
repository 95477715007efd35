// SPDX-License-Identifier: Apache-2.0

package compat

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/spawnery/spawnery-operator/hack/release/store"
)

// Baselines is the folder that has one baseline for each release, relative to the project root. A
// baseline is the stored Surface of a release. It is a folder, or an alias: a file that has the name
// of an identical baseline.
const Baselines = "hack/release/baselines"

// The files of a baseline.
const (
	linesFile   = "lines.txt"
	schemasFile = "schemas.yaml"
	sumsFile    = "sums.yaml"
)

// Store writes the surface to a folder as a baseline. If an identical baseline is next to that
// folder, it writes an alias instead.
func (s *Surface) Store(folder string) error {
	if resolveAlias(folder) != folder {
		if err := os.Remove(folder); err != nil {
			return err
		}
	}
	if err := s.write(folder); err != nil {
		return err
	}
	twin, err := findTwin(folder)
	if err != nil || twin == "" {
		return err
	}
	if err := os.RemoveAll(folder); err != nil {
		return err
	}
	return os.WriteFile(folder, []byte(twin+"\n"), 0o644)
}

// findTwin returns the name of another baseline that has the same checksums, or "".
func findTwin(folder string) (string, error) {
	own := filepath.Join(folder, sumsFile)
	sums, err := os.ReadFile(own)
	if err != nil {
		return "", err
	}
	others, err := filepath.Glob(filepath.Join(filepath.Dir(folder), "*", sumsFile))
	for _, other := range others {
		if stored, err := os.ReadFile(other); err == nil && other != own && bytes.Equal(stored, sums) {
			return filepath.Base(filepath.Dir(other)), nil
		}
	}
	return "", err
}

// resolveAlias returns the folder that holds a baseline.
func resolveAlias(baseline string) string {
	if name, err := os.ReadFile(baseline); err == nil {
		return filepath.Join(filepath.Dir(baseline), strings.TrimSpace(string(name)))
	}
	return baseline
}

func (s *Surface) write(folder string) error {
	if err := os.MkdirAll(folder, 0o755); err != nil {
		return err
	}
	err := errors.Join(
		os.WriteFile(filepath.Join(folder, linesFile), []byte(strings.Join(s.Lines, "\n")+"\n"), 0o644),
		writeYAML(filepath.Join(folder, schemasFile), s),
	)
	if err != nil {
		return err
	}
	sums, err := baselineChecksums(folder)
	if err != nil {
		return err
	}
	return writeYAML(filepath.Join(folder, sumsFile), sums)
}

// Load reads a baseline and rejects it if its checksums show that it was edited. Otherwise a
// search-and-replace in the whole repository could also change the baseline and hide a breaking
// change.
func Load(baseline string) (*Surface, error) {
	folder := resolveAlias(baseline)
	var stored map[string]string
	if err := readYAML(filepath.Join(folder, sumsFile), &stored); err != nil {
		return nil, err
	}
	sums, err := baselineChecksums(folder)
	if err != nil {
		return nil, err
	}
	if !maps.Equal(stored, sums) {
		return nil, fmt.Errorf("the baseline %s was edited; restore it from git", folder)
	}
	lines, err := os.ReadFile(filepath.Join(folder, linesFile))
	if err != nil {
		return nil, err
	}
	surface := &Surface{Lines: strings.Split(strings.TrimSpace(string(lines)), "\n")}
	return surface, readYAML(filepath.Join(folder, schemasFile), surface)
}

func baselineChecksums(folder string) (map[string]string, error) {
	sums, err := store.Checksums(folder)
	delete(sums, sumsFile)
	return sums, err
}

func readYAML(file string, into any) error {
	content, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	if err := yaml.Unmarshal(content, into); err != nil {
		return fmt.Errorf("parsing %s: %w", file, err)
	}
	return nil
}

func writeYAML(file string, value any) error {
	content, err := yaml.Marshal(value)
	if err != nil {
		return fmt.Errorf("encoding %s: %w", file, err)
	}
	return os.WriteFile(file, content, 0o644)
}
