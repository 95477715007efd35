// SPDX-License-Identifier: Apache-2.0

package terminal

import "testing"

func TestPlainRemovesFormattingAndControlCharacters(t *testing.T) {
	for text, want := range map[string]string{
		"\x1b[38;5;9mred\x1b[0m\x1b[K\r\nnext": "red\nnext",
		"\x1b]0;title\aa \x1b]8;;url\x1b\\b":   "a b",
		"§aTPS§R: §x§f§f§0§0§0§020 §#ff00001":  "TPS: 20 1",
		"§ 5 and §z stay":                      "§ 5 and §z stay",
		"\x1b\x1b[0m[2J":                       "\ufffd[2J",
		"\x1b]52;never ended\nnext\a":          "\ufffd]52;never ended\nnext\ufffd",
		"\u009b2J\xff":                         "\ufffd2J\ufffd",
	} {
		if got := Plain(text); got != want {
			t.Errorf("Plain(%q) = %q, want %q", text, got, want)
		}
	}
}
