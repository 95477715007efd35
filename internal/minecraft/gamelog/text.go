// SPDX-License-Identifier: Apache-2.0

package gamelog

import (
	"regexp"
	"strings"
	"unicode"

	"github.com/spawnery/spawnery-operator/internal/base/shorten"
)

const (
	// MaxLine is the most bytes that Clean returns.
	MaxLine = 512
	// MaxExcerpt is the most bytes of an excerpt. Two must fit into the agent's termination message, and
	// a thousand into a ConfigMap.
	MaxExcerpt = 900
	// maxExcerptLines is the most lines of an excerpt.
	maxExcerptLines = 10
)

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
	text = strings.Map(func(r rune) rune {
		if unicode.IsGraphic(r) || unicode.IsSpace(r) {
			return r
		}
		return -1
	}, StripFormatting(text))
	return abbreviate(strings.Join(strings.Fields(text), " "), MaxLine)
}

// CleanExcerpt cleans each line of a text, and drops the lines that exceed the limits of an excerpt.
func CleanExcerpt(text string) string {
	var kept excerpt
	for line := range strings.Lines(text) {
		kept.add(len(kept), Clean(line))
	}
	return kept.String()
}

func abbreviate(text string, limit int) string {
	const ellipsis = "…"
	if len(text) > limit {
		return shorten.Bytes(text, limit-len(ellipsis)) + ellipsis
	}
	return text
}
