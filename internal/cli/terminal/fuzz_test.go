// SPDX-License-Identifier: Apache-2.0

package terminal

import (
	"strings"
	"testing"
	"unicode"
)

func FuzzPlain(f *testing.F) {
	f.Add("§aHello \x1b[31mred\x1b]0;title\a\r\n\x1b\x1b[0m[2J")
	f.Fuzz(func(t *testing.T, output string) {
		if got := Plain(output); strings.ContainsFunc(got, func(r rune) bool { return r != '\n' && unicode.IsControl(r) }) {
			t.Errorf("Plain(%q) = %q, which has a control character", output, got)
		}
	})
}
