// SPDX-License-Identifier: Apache-2.0

//go:build compat

// Package compat_test checks that the current source code has no breaking changes since any
// release. It compares the public interfaces with the snapshots in hack/release/baselines, and
// needs no git history.
package compat_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/spawnery/spawnery-operator/api/agent/v1alpha1/released"
	"github.com/spawnery/spawnery-operator/hack/release/compat"
	"github.com/spawnery/spawnery-operator/hack/release/store"
)

const root = "../.."

// releasedCommits lists commits that have no version or bundle, but with which this tree must stay
// compatible.
var releasedCommits = []string{"615ca04", "12d35fd", "6827a56", "624a052", "ec442a7", "8edb5c08"}

// accepted maps each reported breaking change that must not fail the test to the reason why it is
// accepted. docs/development/release.md lists those that can affect a user.
var accepted = map[string]string{
	"go api/v1alpha1 field ScaleBoostSpec.Replicas int32: removed or changed": "a real break of 0.1.0: 615ca04 has *int32, and a field cannot have both types",
	`servergroups.spawnery.cloud v1alpha1 .spec: the rule "self.server.flavor != 'Fabric' || self.server.forwarding != 'Velocity' || ` +
		`!has(self.env) || !self.env.exists(variable, variable.name.startsWith('FABRIC_PROXY_SECRET'))" is new`: "0.1.0 did not have the flavor Fabric",
	`networks.spawnery.cloud v1alpha1 .spec.permissions[].players[]: pattern changed from "^([A-Za-z0-9_]{1,16}|` + uuidPattern +
		`)$" to "^([A-Za-z0-9_]{1,16}|[.][A-Za-z0-9_]{1,15}|` + uuidPattern + `)$"`: "the pattern only gains an alternative, for Floodgate's names",
}

const uuidPattern = "[0-9a-fA-F]{8}-[0-9a-fA-F]{4}-[0-9a-fA-F]{4}-[0-9a-fA-F]{4}-[0-9a-fA-F]{12}"

func TestTreeIsCompatibleWithEveryRelease(t *testing.T) {
	current := read(t, root)
	var found []string
	for _, release := range baselines(t) {
		breaks := load(t, release).BrokenBy(current)
		found = append(found, breaks...)
		t.Run(release, func(t *testing.T) {
			for _, broken := range breaks {
				if reason := accepted[broken]; reason != "" {
					t.Logf("accepted (%s): %s", reason, broken)
				} else {
					t.Error(broken)
				}
			}
		})
	}
	for broken := range accepted {
		if !slices.Contains(found, broken) {
			t.Errorf("remove this entry from accepted, it is no longer reported: %s", broken)
		}
	}
	// Check that compat.Read found entries of every kind. If a source file moves or changes its
	// format, Read silently finds nothing in it, and the next release's baseline would be
	// incomplete.
	for _, kind := range []string{"digest", "flag", "go", "java", "make", "metric", "route"} {
		if !slices.ContainsFunc(current.Lines, func(line string) bool { return strings.HasPrefix(line, kind+" ") }) {
			t.Errorf("no line of the kind %q was read from this tree", kind)
		}
	}
}

// Each release needs a snapshot of its public interfaces (baseline) and of its gRPC protocol
// (channel). The tests in api/agent/v1alpha1/released compare the stored protocols with the current
// one.
func TestEveryReleaseHasABaselineAndAChannel(t *testing.T) {
	versions, err := store.Versions(filepath.Join(root, "bundles"))
	if err != nil || len(versions) == 0 {
		t.Fatalf("%d versions are stored: %v", len(versions), err)
	}
	for _, release := range slices.Concat(versions, releasedCommits) {
		if baseline := load(t, release); len(baseline.CRDs) == 0 {
			t.Errorf("the baseline of %s has no CRDs", release)
		}
		if _, err := released.Channel(release); err != nil {
			t.Error(err)
		}
	}
}

func baselines(t *testing.T) []string {
	t.Helper()
	entries, err := os.ReadDir(filepath.Join(root, compat.Baselines))
	if err != nil || len(entries) == 0 {
		t.Fatalf("%d baselines are stored: %v", len(entries), err)
	}
	var names []string
	for _, entry := range entries {
		names = append(names, entry.Name())
	}
	return names
}

func load(t *testing.T, release string) *compat.Surface {
	t.Helper()
	surface, err := compat.Load(filepath.Join(root, compat.Baselines, release))
	if err != nil {
		t.Fatal(err)
	}
	return surface
}

func read(t *testing.T, tree string) *compat.Surface {
	t.Helper()
	surface, err := compat.Read(t.Context(), tree)
	if err != nil {
		t.Fatal(err)
	}
	return surface
}
