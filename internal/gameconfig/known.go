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

// keyList holds the keys of a file in every version that this release knows. A
// trailing * stands for any ending.
type keyList []string

// knownKeys reads a list: a key a line, comments after #.
func knownKeys(list string) keyList {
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
	return slices.ContainsFunc(l, func(name string) bool { return Refusal{Name: name}.matches(key) })
}

// misspelled returns the known key that key differs from by one typing error,
// apart from case and separators. Two errors are too many: min and max, for
// example, would be taken for each other.
func (l keyList) misspelled(key string) (string, bool) {
	typed := letters(key)
	for _, name := range l {
		if !strings.HasSuffix(name, "*") && withinOneEdit(typed, letters(name)) {
			return name, true
		}
	}
	return "", false
}

var separators = strings.NewReplacer("-", "", "_", "", ".", "")

func letters(key string) string { return separators.Replace(strings.ToLower(key)) }

// withinOneEdit allows one letter that is added, missing, wrong, or swapped with
// its neighbour.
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
