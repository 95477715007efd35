// SPDX-License-Identifier: Apache-2.0

package messages

import (
	"regexp"
	"strings"
	"unicode/utf8"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

// legacySign starts a legacy formatting code, such as §a.
const legacySign = '§'

var legacyColors = map[rune]string{
	'0': "black", '1': "dark_blue", '2': "dark_green", '3': "dark_aqua",
	'4': "dark_red", '5': "dark_purple", '6': "gold", '7': "gray",
	'8': "dark_gray", '9': "blue", 'a': "green", 'b': "aqua",
	'c': "red", 'd': "light_purple", 'e': "yellow", 'f': "white",
}

var legacyFormats = map[rune]protocol.Format{
	'k': protocol.Obfuscated, 'l': protocol.Bold, 'm': protocol.Strikethrough,
	'n': protocol.Underlined, 'o': protocol.Italic,
}

// colors maps the color names that tags accept to Minecraft's names.
var colors = func() map[string]string {
	names := map[string]string{"grey": "gray", "dark_grey": "dark_gray"}
	for _, name := range legacyColors {
		names[name] = name
	}
	return names
}()

var formats = map[string]protocol.Format{
	"bold": protocol.Bold, "b": protocol.Bold,
	"italic": protocol.Italic, "i": protocol.Italic, "em": protocol.Italic,
	"underlined": protocol.Underlined, "u": protocol.Underlined,
	"strikethrough": protocol.Strikethrough, "st": protocol.Strikethrough,
	"obfuscated": protocol.Obfuscated, "obf": protocol.Obfuscated,
}

var hexColor = regexp.MustCompile(`^#[0-9a-f]{6}$`)

// Markup converts text in a subset of MiniMessage, the tag syntax of Paper and Velocity, into a
// chat component. It supports named colors, <#rrggbb>, decorations, <newline>, <reset>, closing
// tags, \< for a literal <, and legacy § codes. Any other tag is kept as text.
func Markup(text string) protocol.Text {
	m := markupParser{open: []tag{{}}}
	for text != "" {
		text = m.step(text)
	}
	return m.component()
}

// tag is an open tag and the style of the text inside it.
type tag struct {
	name  string
	style protocol.Text
}

type markupParser struct {
	open    []tag // the first element holds the style outside of all tags
	pending strings.Builder
	parts   []protocol.Text
}

// step consumes one code, tag or run of plain text, and returns the rest.
func (m *markupParser) step(text string) string {
	switch {
	case strings.HasPrefix(text, `\<`):
		m.pending.WriteByte('<')
		return text[2:]
	case text[0] == '<':
		if name, rest, ok := strings.Cut(text[1:], ">"); ok && m.applyTag(strings.ToLower(name)) {
			return rest
		}
		m.pending.WriteByte('<')
		return text[1:]
	case strings.HasPrefix(text, string(legacySign)):
		rest := text[len(string(legacySign)):]
		code, size := utf8.DecodeRuneInString(rest)
		m.flush()
		inner := &m.open[len(m.open)-1]
		inner.style = restyle(inner.style, code)
		return rest[size:]
	}
	plain := strings.IndexAny(text[1:], `\<`+string(legacySign)) + 1
	if plain == 0 {
		plain = len(text)
	}
	m.pending.WriteString(text[:plain])
	return text[plain:]
}

// applyTag opens or closes a tag. It returns false if the tag is unknown.
func (m *markupParser) applyTag(name string) bool {
	style := m.open[len(m.open)-1].style
	color, isColor := colors[strings.TrimPrefix(strings.TrimPrefix(name, "color:"), "c:")]
	if hex := strings.TrimPrefix(strings.TrimPrefix(name, "color:"), "c:"); hexColor.MatchString(hex) {
		color, isColor = hex, true
	}
	switch {
	case name == "newline" || name == "br":
		m.pending.WriteByte('\n')
		return true
	case name == "reset":
		m.flush()
		m.open = m.open[:1]
		m.open[0].style = protocol.Text{}
		return true
	case strings.HasPrefix(name, "/"):
		return m.closeTag(name[1:])
	case isColor:
		style.Color = color
	case formats[name] != 0:
		style.Format |= formats[name]
	default:
		return false
	}
	m.flush()
	m.open = append(m.open, tag{name, style})
	return true
}

// closeTag closes the innermost open tag with this name, and all tags inside it.
func (m *markupParser) closeTag(name string) bool {
	for i := len(m.open) - 1; i > 0; i-- {
		if m.open[i].name == name {
			m.flush()
			m.open = m.open[:i]
			return true
		}
	}
	return false
}

// flush adds the pending text to parts, in the current style.
func (m *markupParser) flush() {
	if m.pending.Len() == 0 {
		return
	}
	part := m.open[len(m.open)-1].style
	part.Text = m.pending.String()
	m.pending.Reset()
	m.parts = append(m.parts, part)
}

// component returns the parts as one component. Leading unstyled text becomes its Text.
func (m *markupParser) component() protocol.Text {
	m.flush()
	result := protocol.Text{}
	if len(m.parts) > 0 && m.parts[0].Color == "" && m.parts[0].Format == 0 {
		result.Text = m.parts[0].Text
		m.parts = m.parts[1:]
	}
	if len(m.parts) > 0 {
		result.Extra = m.parts
	}
	return result
}

// restyle applies a legacy code. A color also resets all formats. An unknown code is ignored, as in
// the game.
func restyle(style protocol.Text, code rune) protocol.Text {
	if 'A' <= code && code <= 'Z' {
		code += 'a' - 'A'
	}
	if color, ok := legacyColors[code]; ok {
		return protocol.Text{Color: color}
	}
	if code == 'r' {
		return protocol.Text{}
	}
	style.Format |= legacyFormats[code]
	return style
}
