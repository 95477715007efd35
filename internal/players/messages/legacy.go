// SPDX-License-Identifier: Apache-2.0

package messages

import (
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

const (
	// legacySign starts a legacy formatting code, such as §a.
	legacySign = "§"
	// hexDigits is the number of §-prefixed digits that follow §x.
	hexDigits = 6
)

var legacyFormats = []struct {
	code   rune
	format protocol.Format
}{
	{'k', protocol.Obfuscated},
	{'l', protocol.Bold},
	{'m', protocol.Strikethrough},
	{'n', protocol.Underlined},
	{'o', protocol.Italic},
}

// Legacy converts text with § formatting codes, as plugins write it, into a component. §x
// followed by six §-prefixed digits is an RGB color. Tags are not interpreted.
func Legacy(text string) protocol.Text {
	m := newMarkupParser(characterSize)
	for {
		plain, coded, found := strings.Cut(text, legacySign)
		m.pending.WriteString(plain)
		if !found {
			return m.component()
		}
		text = m.applyCode(coded)
	}
}

// applyCode consumes the code after a §, and returns the rest.
func (m *markupParser) applyCode(coded string) string {
	m.flush()
	inner := &m.open[len(m.open)-1]
	code, size := utf8.DecodeRuneInString(coded)
	if color, rest, isHex := parseHexColor(code, coded[size:]); isHex {
		inner.style = style{color: color}
		return rest
	}
	inner.style = restyle(inner.style, code)
	return coded[size:]
}

// parseHexColor parses the §1§2§3§4§5§6 that follows §x. It returns the color and the remaining
// text.
func parseHexColor(code rune, text string) (string, string, bool) {
	if code != 'x' && code != 'X' {
		return "", text, false
	}
	color, rest := "#", text
	for range hexDigits {
		digit, isCoded := strings.CutPrefix(rest, legacySign)
		if !isCoded || digit == "" {
			return "", text, false
		}
		color, rest = color+strings.ToLower(digit[:1]), digit[1:]
	}
	_, valid := protocol.ParseColor(color)
	return color, rest, valid
}

// restyle applies a legacy code. A color also resets all formats. An unknown code is ignored, as in
// the game.
func restyle(s style, code rune) style {
	if 'A' <= code && code <= 'Z' {
		code += 'a' - 'A'
	}
	if i := slices.IndexFunc(protocol.NamedColors, func(c protocol.NamedColor) bool { return c.Code == code }); i >= 0 {
		return style{color: protocol.NamedColors[i].Name}
	}
	if code == 'r' {
		return style{}
	}
	for _, f := range legacyFormats {
		if f.code == code {
			s.format |= f.format
		}
	}
	return s
}

// LegacyString writes a result of Markup with § codes. An RGB color becomes the nearest named one.
func LegacyString(text protocol.Text) string {
	const reset = legacySign + "r"
	var out strings.Builder
	out.WriteString(text.Text)
	current := reset
	for _, part := range text.Extra {
		codes := []rune(reset)
		if rgb, ok := protocol.ParseColor(part.Color); ok {
			codes[1] = rgb.Nearest().Code
		}
		for _, f := range legacyFormats {
			if part.Format&f.format != 0 {
				codes = append(codes, '§', f.code)
			}
		}
		if string(codes) != current {
			current = string(codes)
			out.WriteString(current)
		}
		out.WriteString(part.Text)
	}
	return out.String()
}
