// SPDX-License-Identifier: Apache-2.0

package job

import (
	"path"
	"strings"
)

// Excludes are restic's patterns, anchored at the world's directory. restic matches absolute paths,
// so without the anchor, the pattern "world" would exclude the mount path and with it everything.
type Excludes []exclude

type exclude struct {
	pattern string
	// parts are the elements of pattern.
	parts []string
	// negation is "!" for a pattern that includes files again.
	negation string
}

// ParseExcludes reads the patterns of backup.exclude.
func ParseExcludes(patterns ...string) Excludes {
	var list Excludes
	for _, pattern := range patterns {
		var negation string
		if rest, ok := strings.CutPrefix(pattern, "!"); ok {
			pattern, negation = rest, "!"
		}
		if pattern == "" {
			continue
		}
		if !path.IsAbs(pattern) {
			pattern = "/**/" + pattern
		}
		pattern = path.Clean(pattern)
		list = append(list, exclude{pattern, strings.Split(pattern, "/")[1:], negation})
	}
	return list
}

// Flags returns the arguments with which restic leaves out the same files below root.
func (e Excludes) Flags(root string) []string {
	var flags []string
	for _, entry := range e {
		flags = append(flags, "--exclude="+entry.negation+path.Join(root, entry.pattern))
	}
	return flags
}

// Match reports whether a relative path is excluded, as in restic's internal/filter/filter.go.
func (e Excludes) Match(name string) bool {
	excluded, parts := false, strings.Split(name, "/")
	for _, entry := range e {
		if matchParts(entry.parts, parts) {
			excluded = entry.negation == ""
		}
	}
	return excluded
}

// matchParts reports whether pattern matches name or one of its parent directories.
func matchParts(pattern, name []string) bool {
	switch {
	case len(pattern) == 0:
		return true
	case pattern[0] == "**":
		return matchParts(pattern[1:], name) || len(name) > 0 && matchParts(pattern, name[1:])
	case len(name) == 0:
		return false
	}
	// restic reports an invalid pattern.
	matched, _ := path.Match(pattern[0], name[0])
	return matched && matchParts(pattern[1:], name[1:])
}
