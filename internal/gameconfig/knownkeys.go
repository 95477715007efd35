// SPDX-License-Identifier: Apache-2.0

package gameconfig

import (
	_ "embed" // The lists of known keys.
	"slices"
	"strings"
)

var (
	//go:embed known/server.properties.txt
	knownProperties string
	//go:embed known/paper-global.txt
	knownPaperGlobal string
	//go:embed known/fabricproxy-lite.txt
	knownFabricProxy string
)

// keyList holds the keys of a file in all game versions that this release knows. A trailing *
// matches any suffix.
type keyList []string

// addedMark begins a key that earlier releases did not know. No key counts as a typing error for it,
// because an overlay with such a key would stop working after an upgrade of the operator.
const addedMark = "+"

// parseKeyList parses a list with one key per line. A # starts a comment.
func parseKeyList(list string) keyList {
	var keys keyList
	for line := range strings.Lines(list) {
		key, _, _ := strings.Cut(line, "#")
		if key = strings.TrimSpace(key); key != "" {
			keys = append(keys, key)
		}
	}
	return keys
}

func (l keyList) has(key string) bool {
	return slices.ContainsFunc(l, func(name string) bool { return ReservedKey{Name: strings.TrimPrefix(name, addedMark)}.matches(key) })
}

// misspelled returns the known key that differs from key by at most one typing error, ignoring case
// and separators. Allowing two errors would confuse keys such as min and max.
func (l keyList) misspelled(key string) (string, bool) {
	typed := normalizeKey(key)
	for _, name := range l {
		if !strings.HasSuffix(name, "*") && !strings.HasPrefix(name, addedMark) && withinOneEdit(typed, normalizeKey(name)) {
			return name, true
		}
	}
	return "", false
}

var separators = strings.NewReplacer("-", "", "_", "", ".", "")

func normalizeKey(key string) string { return separators.Replace(strings.ToLower(key)) }

// withinOneEdit reports whether a and b differ by at most one added, missing or wrong letter, or by
// one swap of adjacent letters.
func withinOneEdit(a, b string) bool {
	for a != "" && b != "" && a[0] == b[0] {
		a, b = a[1:], b[1:]
	}
	for a != "" && b != "" && a[len(a)-1] == b[len(b)-1] {
		a, b = a[:len(a)-1], b[:len(b)-1]
	}
	swapped := len(a) == 2 && len(b) == 2 && a[0] == b[1] && a[1] == b[0]
	return swapped || len(a) <= 1 && len(b) <= 1
}
