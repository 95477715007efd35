// SPDX-License-Identifier: Apache-2.0

package compat

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/spawnery/spawnery-operator/hack/release/store"
)

// Baseline is the folder with the stored Surface of the last release, relative to the project root.
const Baseline = "hack/release/baseline"

// The files of a baseline.
const (
	linesFile   = "lines.txt"
	schemasFile = "schemas.yaml"
	sumsFile    = "sums.yaml"
)

// Store writes the surface to a folder as a baseline.
func (s *Surface) Store(folder string) error {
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
func Load(folder string) (*Surface, error) {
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
