// SPDX-License-Identifier: Apache-2.0

package main

import (
	"path/filepath"
	"regexp"
	"strings"
)

var wildcards = strings.NewReplacer(`/\*\*`, `(/[^/]+)*`, `\*`, `[^/]*`, `\?`, `[^/]`)

// isExcluded knows absolute patterns with **, * and ?. The last that matches a path or one of its parents
// decides (restic/restic v0.18.1, internal/filter/filter.go). restic does not enter an excluded directory.
func (c *command) isExcluded(name string) bool {
	if name == "." {
		return false
	}
	absolute, _ := filepath.Abs(name)
	excluded := false
	for _, entry := range c.excludes {
		pattern, negated := strings.CutPrefix(entry, "!")
		if regexp.MustCompile("^" + wildcards.Replace(regexp.QuoteMeta(pattern)) + "(/|$)").MatchString(absolute) {
			excluded = !negated
		}
	}
	return excluded || c.isExcluded(filepath.Dir(name))
}
