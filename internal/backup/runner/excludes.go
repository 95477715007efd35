// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"path"
	"slices"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
)

// excludes are restic's patterns, anchored at the world's directory. restic matches absolute paths,
// so without the anchor, the pattern "world" would exclude the mount path and with it everything.
type excludes []exclude

type exclude struct {
	pattern string
	// parts are the elements of pattern.
	parts []string
	// negation is "!" for a pattern that includes files again.
	negation string
}

// newExcludes adds lostAndFound, the remains of an import and the copies from before updates to the owner's patterns.
func newExcludes(patterns []string) excludes {
	return parseExcludes(slices.Concat(patterns, []string{
		"/" + lostAndFound, "/" + datadir.ImportDir, "/" + serverspec.CopyDir, "/" + serverspec.CopyDir + "-[0-9]*",
		path.Join("/", datadir.ReplacedDir, serverspec.InternalFileMarker+"*"),
	})...)
}

func parseExcludes(patterns ...string) excludes {
	var list excludes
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

func (e excludes) flags(root string) []string {
	var flags []string
	for _, entry := range e {
		flags = append(flags, "--exclude="+entry.negation+path.Join(root, entry.pattern))
	}
	return flags
}

// match reports whether a relative path is excluded, as in restic's internal/filter/filter.go.
func (e excludes) match(name string) bool {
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

// patternFor returns the pattern that matches a path. restic's JSON has U+FFFD for each byte of a name
// that is not UTF-8.
var patternFor = strings.NewReplacer(`\`, `\\`, "*", `\*`, "?", `\?`, "[", `\[`, "\uFFFD", "?").Replace

// mistakeIn returns the remedy for a pattern that matches nothing because of its form, or "". Other
// patterns may be meant for files that do not exist yet.
func mistakeIn(pattern, dataDir string) string {
	below, inDataDir := strings.CutPrefix(pattern, dataDir+"/")
	switch {
	case strings.Contains(pattern, ","):
		return "Put each pattern in a separate entry."
	case pattern != strings.TrimSpace(pattern):
		return "Remove the white space around it."
	case inDataDir && dataDir != "":
		return "A leading slash means the data directory, so write /" + below + "."
	}
	return ""
}
