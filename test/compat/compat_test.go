// SPDX-License-Identifier: Apache-2.0

//go:build compat

// Package compat_test checks that a program which follows the user docs of the last release still works.
// It compares the public interfaces with hack/release/baseline, and needs no git history.
package compat_test

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spawnery/spawnery-operator/hack/release/compat"
)

const root = "../.."

// announced maps a pattern for breaks to the text of their upgrade step in the changelog.
var announced = map[string]string{
	`restore --skip-join-rules`: "Remove `--skip-join-rules` from your `restore` commands",
}

func TestTreeKeepsWhatTheLastReleaseDocumented(t *testing.T) {
	baseline, err := compat.Load(filepath.Join(root, compat.Baseline))
	if err != nil {
		t.Fatal(err)
	}
	current := read(t, root)
	breaks := baseline.BrokenBy(current)
	for pattern := range announced {
		before := len(breaks)
		if breaks = slices.DeleteFunc(breaks, regexp.MustCompile(pattern).MatchString); len(breaks) == before {
			t.Errorf("remove this entry from announced, it is no longer reported: %s", pattern)
		}
	}
	for _, broken := range breaks {
		t.Error(broken)
	}
	// If a source file moves or changes its format, Read silently finds nothing in it, and the next
	// baseline would be incomplete.
	for _, kind := range []string{"digest", "flag", "java", "make", "metric", "route"} {
		if !slices.ContainsFunc(current.Lines, func(line string) bool { return strings.HasPrefix(line, kind+" ") }) {
			t.Errorf("no line of the kind %q was read from this tree", kind)
		}
	}
}

func TestOnlyDocumentedTargetsEnterABaseline(t *testing.T) {
	surface := &compat.Surface{Lines: []string{"flag manager --v", "make build", "make demo", "make demo-down", "make lint"}}
	err := surface.KeepDocumented(write(t, map[string]string{"README.md": "`make demo-down`", "docs/a/b.md": "make build", "docs/development/c.md": "make lint"}))
	if want := []string{"flag manager --v", "make build", "make demo-down"}; err != nil || !slices.Equal(surface.Lines, want) {
		t.Errorf("got %q, %v, want %q", surface.Lines, err, want)
	}
}

func read(t *testing.T, tree string) *compat.Surface {
	t.Helper()
	surface, err := compat.Read(t.Context(), tree)
	if err != nil {
		t.Fatal(err)
	}
	return surface
}
