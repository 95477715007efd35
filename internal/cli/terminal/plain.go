// SPDX-License-Identifier: Apache-2.0

package terminal

import "regexp"

// formatting matches a terminal's control sequences (CSI and OSC) and Minecraft's formatting codes.
var formatting = regexp.MustCompile(`\x1b\[[0-?]*[ -/]*[@-~]|\x1b\][^\a\x1b\n]*(\a|\x1b\\)|§(#[[:xdigit:]]{6}|[0-9a-fk-orxA-FK-ORX])`)

// Plain is like CleanLines for the output of a game. It first removes colours and other formatting,
// which would otherwise leave marks in every line.
func Plain(text string) string {
	return CleanLines(formatting.ReplaceAllLiteralString(text, ""))
}
