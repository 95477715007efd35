// SPDX-License-Identifier: Apache-2.0

package gamelog

import (
	"regexp"
	"strings"
	"unicode"

	"github.com/spawnery/spawnery-operator/internal/shorten"
)

// MaxLine is the most bytes that Clean returns.
const MaxLine = 512

// formatting matches a terminal's control sequences (CSI and OSC) and Minecraft's formatting codes.
var formatting = regexp.MustCompile(`\x1b\[[0-?]*[ -/]*[@-~]|\x1b\][^\a\x1b\n]*(\a|\x1b\\)|§(#[[:xdigit:]]{6}|[0-9a-fk-orxA-FK-ORX])`)

// StripFormatting removes colours and other formatting from the output of a game.
func StripFormatting(text string) string {
	if !strings.ContainsAny(text, "\x1b§") {
		return text
	}
	return formatting.ReplaceAllLiteralString(text, "")
}

// Clean returns a text as one short line of valid UTF-8, without formatting or invisible characters.
func Clean(text string) string {
	const ellipsis = "…"
	text = strings.Map(func(r rune) rune {
		if unicode.IsGraphic(r) || unicode.IsSpace(r) {
			return r
		}
		return -1
	}, StripFormatting(text))
	if text = strings.Join(strings.Fields(text), " "); len(text) > MaxLine {
		return shorten.Bytes(text, MaxLine-len(ellipsis)) + ellipsis
	}
	return text
}
