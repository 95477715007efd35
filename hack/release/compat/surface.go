// SPDX-License-Identifier: Apache-2.0

package compat

import (
	"bytes"
	"context"
	"fmt"
	"os/exec"
	"slices"
	"strings"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
)

// Surface describes the interfaces of a source tree that users can rely on.
type Surface struct {
	// Lines has one line for each item that must not change, in sorted order. The first word of a
	// line is its kind: digest, flag, java, make, metric or route.
	Lines []string `json:"-"`
	// CRDs are keyed by name and have no descriptions.
	CRDs map[string]*apiextensionsv1.CustomResourceDefinition `json:"crds"`
	// Requests has the request schema of each route of the plugin API.
	Requests map[string]*schema `json:"requests,omitempty"`
}

// Read returns the surface of the tree at root. It needs Go, make and a JDK. It skips the parts
// that the tree lacks.
func Read(ctx context.Context, root string) (*Surface, error) {
	t := tree{root: root, Surface: &Surface{}}
	for _, part := range []struct {
		name string
		read func(context.Context) error
	}{
		{"CRDs", t.readCRDs},
		{"plugin API", t.readPluginAPI},
		{"Java API", t.readJava},
		{"flags", t.readFlags},
		{"metrics", t.readMetrics},
		{"make targets", t.readTargets},
		{"pod digests", t.readDigests},
	} {
		if err := part.read(ctx); err != nil {
			return nil, fmt.Errorf("reading the %s of %s: %w", part.name, root, err)
		}
	}
	slices.Sort(t.Lines)
	t.Lines = slices.Compact(t.Lines)
	return t.Surface, nil
}

// BrokenBy returns the breaking changes in a newer surface, in sorted order.
func (s *Surface) BrokenBy(newer *Surface) []string {
	var f findings
	for _, line := range s.Lines {
		if _, found := slices.BinarySearch(newer.Lines, line); !found {
			f.add(line, "removed or changed")
		}
	}
	for name, older := range s.CRDs {
		if newer := newer.CRDs[name]; newer != nil {
			f = append(f, Breaks(older, newer)...)
		} else {
			f.add(name, "the CRD was removed")
		}
	}
	for route, older := range s.Requests {
		// A removed route is skipped here, because the comparison of Lines already reports it.
		if newer := newer.Requests[route]; newer != nil {
			f.compareSchema("request "+route+" ", older, newer)
		}
	}
	slices.Sort(f)
	return f
}

// tree is a source tree that is being read. Surface holds the results so far.
type tree struct {
	*Surface
	root string
}

func (t tree) add(format string, args ...any) {
	t.Lines = append(t.Lines, fmt.Sprintf(format, args...))
}

// run runs a command in the root of the tree and returns its standard output.
func (t tree) run(ctx context.Context, name string, args ...string) (string, error) {
	var stderr bytes.Buffer
	command := exec.CommandContext(ctx, name, args...)
	command.Dir, command.Stderr = t.root, &stderr
	output, err := command.Output()
	if err != nil {
		return "", fmt.Errorf("running %s: %w\n%s", name, err, strings.TrimSpace(stderr.String()))
	}
	return string(output), nil
}
