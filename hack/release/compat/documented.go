// SPDX-License-Identifier: Apache-2.0

package compat

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

var makeCommand = regexp.MustCompile(`\bmake [a-z0-9-]+`)

// KeepDocumented removes the make targets that the user docs of a tree do not show. Generated references
// show all of the rest.
func (s *Surface) KeepDocumented(root string) error {
	pages, err := findFiles(root, "docs", ".md")
	if err != nil {
		return err
	}
	var shown []string
	for _, page := range append(pages, "README.md") {
		text, err := os.ReadFile(filepath.Join(root, page))
		if err != nil {
			return err
		}
		if !strings.HasPrefix(page, "docs/development/") {
			shown = append(shown, makeCommand.FindAllString(string(text), -1)...)
		}
	}
	s.Lines = slices.DeleteFunc(s.Lines, func(line string) bool { return strings.HasPrefix(line, "make ") && !slices.Contains(shown, line) })
	return nil
}
