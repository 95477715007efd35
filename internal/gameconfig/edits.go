// SPDX-License-Identifier: Apache-2.0

package gameconfig

import (
	"slices"
	"strings"
)

// textEdit replaces the bytes from start to end of a text.
type textEdit struct {
	start, end int
	with       string
}

// applyEdits applies edits that do not overlap. Those with the same start keep their order.
func applyEdits(text string, edits []textEdit) string {
	slices.SortStableFunc(edits, func(a, b textEdit) int { return a.start - b.start })
	var out strings.Builder
	done := 0
	for _, edit := range edits {
		out.WriteString(text[done:edit.start] + edit.with)
		done = edit.end
	}
	return out.String() + text[done:]
}
