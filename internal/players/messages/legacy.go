// SPDX-License-Identifier: Apache-2.0

package messages

import (
	"strings"
	"unicode/utf8"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

// hexDigits is the number of §-prefixed digits that follow §x.
const hexDigits = 6

// Legacy converts text with § formatting codes, as plugins write it, into a component. §x
// followed by six §-prefixed digits is an RGB color. Tags are not interpreted.
func Legacy(text string) protocol.Text {
	m := markupParser{open: []tag{{}}}
	for {
		plain, coded, found := strings.Cut(text, string(legacySign))
		m.pending.WriteString(plain)
		if !found {
			return m.component()
		}
		m.flush()
		code, size := utf8.DecodeRuneInString(coded)
		text = coded[size:]
		inner := &m.open[0]
		if color, rest, isHex := parseHexColor(code, text); isHex {
			inner.style, text = protocol.Text{Color: color}, rest
			continue
		}
		inner.style = restyle(inner.style, code)
	}
}

// parseHexColor parses the §1§2§3§4§5§6 that follows §x. It returns the color and the remaining
// text.
func parseHexColor(code rune, text string) (string, string, bool) {
	if code != 'x' && code != 'X' {
		return "", text, false
	}
	color, rest := "#", text
	for range hexDigits {
		digit, isCoded := strings.CutPrefix(rest, string(legacySign))
		if !isCoded || digit == "" {
			return "", text, false
		}
		color, rest = color+strings.ToLower(digit[:1]), digit[1:]
	}
	return color, rest, hexColor.MatchString(color)
}
