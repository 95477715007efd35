// SPDX-License-Identifier: Apache-2.0

// Package terminal writes the plugin's output: safe text, colours, and JSON or YAML.
package terminal

import (
	"cmp"
	"strings"
	"unicode"

	"github.com/spawnery/spawnery-operator/internal/base/table"
)

// Clean makes text from a player, a server or an object safe to print on one line. It replaces
// tabs and line breaks with spaces. Other control characters, characters that change the direction
// of text, and invalid UTF-8 become U+FFFD.
func Clean(text string) string {
	return strings.Map(func(r rune) rune {
		switch {
		case r == '\t' || r == '\n' || r == '\r':
			return ' '
		case unicode.In(r, unicode.Cc, unicode.Bidi_Control, unicode.Zl, unicode.Zp):
			return unicode.ReplacementChar
		}
		return r
	}, text)
}

// CleanLines is like Clean, but keeps line breaks.
func CleanLines(text string) string {
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		lines[i] = Clean(strings.TrimSuffix(line, "\r"))
	}
	return strings.Join(lines, "\n")
}

// Table aligns the cells of rows in columns. It cleans each cell, and shows an empty one as a dash.
func Table(rows [][]string) string {
	cleaned := make([][]string, len(rows))
	for i, row := range rows {
		for _, cell := range row {
			cleaned[i] = append(cleaned[i], Clean(cmp.Or(cell, "-")))
		}
	}
	return table.Left(cleaned)
}
