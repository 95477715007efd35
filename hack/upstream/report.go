// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"slices"
	"strings"
)

// A report decides whether the results pass, and prints them.
type report struct {
	results []result
	// strict makes an unreachable publisher a failure. A scheduled run is noticed only if it fails.
	strict bool
}

func (r report) exitCode() int {
	for _, found := range r.results {
		if found.state != upToDate && (found.state != unreachable || r.strict) {
			return 1
		}
	}
	return 0
}

func (r report) String() string {
	var text strings.Builder
	for _, found := range r.results {
		fmt.Fprintf(&text, "%-22s %-12s %s\n", found.name, found.state, found.detail)
		for i, step := range found.steps {
			fmt.Fprintf(&text, "  %d. %s\n", i+1, step)
		}
	}
	return text.String() + "\n" + r.summary() + "\n"
}

func (r report) summary() string {
	switch {
	case r.exitCode() != 0:
		return `The comparison failed. See "Compare with the publishers" in docs/development/release.md.`
	case slices.ContainsFunc(r.results, func(found result) bool { return found.state == unreachable }):
		return "The comparison is incomplete, which does not block a release. Run make upstream again when the publishers are reachable."
	}
	return "Everything is up to date."
}
