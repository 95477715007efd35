// SPDX-License-Identifier: Apache-2.0

package main

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"
)

// The list of failures is short, so that it fits into the end of a log.
const (
	maxFailures      = 10
	maxFailureLength = 600
)

// causes holds what a report says about why its tests failed.
type causes struct {
	// errors has the first error of each test, in pieces.
	errors map[test][]string
	// crashes has the first line of each package's panic.
	crashes map[string]string
	// continued is the test whose first error may have more lines.
	continued test
}

func (c *causes) read(e event) {
	t := test{e.Package, e.Test}
	switch {
	case e.OutputType == "error" && c.errors[t] == nil:
		c.errors[t], c.continued = []string{e.Output}, t
	case e.OutputType == "error-continue" && c.continued == t:
		c.errors[t] = append(c.errors[t], e.Output)
	case e.OutputType == "error":
		c.continued = test{}
	case strings.HasPrefix(e.Output, "panic: "), strings.HasPrefix(e.Output, "fatal error: "):
		c.crashes[e.Package] = cmp.Or(c.crashes[e.Package], e.Output)
	}
}

// failures returns one line for each failed test, with its cause. It leaves out a test or a package
// that only fails because a test within it has failed.
func (r report) failures() []string {
	var lines []string
	for t, outcome := range r.outcomes {
		message := strings.Join(r.errors[t], "")
		if outcome != "fail" || message == "" && r.outcomes.failedWithin(t) {
			continue
		}
		cause := cmp.Or(message, r.crashes[t.pkg], "see the log above")
		words := strings.Fields(fmt.Sprintf("FAILED %s: %s", path.Join(t.pkg, t.name), cause))
		lines = append(lines, fmt.Sprintf("%.*s", maxFailureLength, strings.Join(words, " ")))
	}
	slices.Sort(lines)
	return lines
}

// shorten keeps the first failures, and counts the others.
func shorten(failures []string) []string {
	if len(failures) <= maxFailures {
		return failures
	}
	return append(failures[:maxFailures:maxFailures], fmt.Sprintf("and %d more", len(failures)-maxFailures))
}
