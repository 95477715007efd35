// SPDX-License-Identifier: Apache-2.0

package messages

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/spawnery/spawnery-operator/internal/base/shorten"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

var formats = map[string]protocol.Format{
	"bold": protocol.Bold, "b": protocol.Bold,
	"italic": protocol.Italic, "i": protocol.Italic, "em": protocol.Italic,
	"underlined": protocol.Underlined, "u": protocol.Underlined,
	"strikethrough": protocol.Strikethrough, "st": protocol.Strikethrough,
	"obfuscated": protocol.Obfuscated, "obf": protocol.Obfuscated,
}

// ignoredTags enclose text in MiniMessage. Their text is shown without their effect.
var ignoredTags = []string{"click", "font", "hover", "insert", "pride", "shadow", "!shadow", "transition"}

// tagSyntax captures the slash of a closing tag, the name with its arguments, and the slash of a
// self-closing tag. Quoted arguments may contain other tags.
var tagSyntax = regexp.MustCompile(
	`^<(/?)((?:!?[a-zA-Z]|#)[\w-]*(?::(?:'(?:\\.|[^'\\])*'|"(?:\\.|[^"\\])*"|[^<>'"])*?)?)(/?)>`)

var escaper = strings.NewReplacer(`\`, `\\`, `<`, `\<`)

// Markup converts text in a subset of MiniMessage, the tag syntax of Paper and Velocity, into a
// chat component. It supports colors, gradients, rainbows, decorations, <newline>, <reset>, closing
// tags and escapes as Adventure 5.2.0 does (TokenParser), and also legacy § codes.
func Markup(text string) protocol.Text {
	return parseMarkup(text, characterSize).component()
}

// Escape returns markup that shows the tags in text as they are. Its § codes still apply.
func Escape(text string) string { return escaper.Replace(text) }

// MarkupProblem describes the tags that Markup ignores or shows as text. It returns "" if there are none.
func MarkupProblem(text string) string {
	return describeUnsupported(parseMarkup(text, characterSize).unsupported)
}

func describeUnsupported(tags []string) string {
	const maxListed, maxLength = 3, 60
	if len(tags) == 0 {
		return ""
	}
	quoted := make([]string, len(tags))
	for i, tag := range tags {
		quoted[i] = fmt.Sprintf("%.*q", maxLength, tag)
	}
	return "has unsupported, invalid or unmatched tags: " + shorten.Join(quoted, maxListed) +
		`; correct or remove them, or write \< to show a < as text`
}

// style is the look of a text. A gradient overrides the color.
type style struct {
	color    string
	format   protocol.Format
	gradient *gradient
}

// tag is an open tag and the style of the text inside it.
type tag struct {
	// words holds the name and the arguments.
	words []string
	style style
	// gradient is set if this tag has started one.
	gradient *gradient
}

// run is a text with one style. start is the index of its first character in the style's gradient.
type run struct {
	text  string
	style style
	start int
}

type markupParser struct {
	// unitSize returns the size of the first piece of a text that a gradient must not split.
	unitSize    func(string) int
	open        []tag // the first element holds the style outside of all tags
	pending     strings.Builder
	runs        []run
	unsupported []string
}

func characterSize(text string) int {
	_, size := utf8.DecodeRuneInString(text)
	return size
}

func newMarkupParser(unitSize func(string) int) *markupParser {
	return &markupParser{unitSize: unitSize, open: []tag{{}}}
}

func parseMarkup(text string, unitSize func(string) int) *markupParser {
	m := newMarkupParser(unitSize)
	for text != "" {
		text = m.step(text)
	}
	return m
}

// step consumes one code, tag or run of plain text, and returns the rest.
func (m *markupParser) step(text string) string {
	if strings.HasPrefix(text, `\<`) || strings.HasPrefix(text, `\\`) {
		m.pending.WriteByte(text[1])
		return text[2:]
	}
	if coded, ok := strings.CutPrefix(text, legacySign); ok {
		return m.applyCode(coded)
	}
	if match := tagSyntax.FindStringSubmatch(text); match != nil && m.applyTag(match) {
		return text[len(match[0]):]
	}
	plain := strings.IndexAny(text[1:], `\<`+legacySign) + 1
	if plain == 0 {
		plain = len(text)
	}
	m.pending.WriteString(text[:plain])
	return text[plain:]
}

// applyTag applies a match of tagSyntax. It returns false if the tag is to be shown as text.
func (m *markupParser) applyTag(match []string) bool {
	words := strings.Split(strings.ToLower(match[2]), ":")
	for i, word := range words {
		words[i] = strings.Trim(word, `'"`)
	}
	closing, selfClosing := match[1] != "", match[3] != ""
	var applied bool
	if closing {
		applied = m.closeTag(words)
	} else {
		depth := len(m.open)
		if applied = m.openTag(words); selfClosing {
			m.open = m.open[:min(depth, len(m.open))]
		}
	}
	ignored := !closing && slices.Contains(ignoredTags, words[0])
	if (!applied || ignored) && !slices.Contains(m.unsupported, match[0]) {
		m.unsupported = append(m.unsupported, match[0])
	}
	return applied
}

// openTag returns false if the tag is unknown, or has invalid arguments.
func (m *markupParser) openTag(words []string) bool {
	opened := tag{words: words, style: m.open[len(m.open)-1].style}
	var valid bool
	switch words[0] {
	case "newline", "br":
		m.pending.WriteByte('\n')
		return true
	case "reset":
		m.flush()
		m.open = []tag{{}}
		return true
	case "gradient":
		valid = opened.start(parseGradient(words[1:]))
	case "rainbow":
		valid = opened.start(parseRainbow(words[1:]))
	case "color", "colour", "c":
		valid = len(words) > 1 && opened.style.setColor(words[1])
	default:
		valid = opened.style.setColor(words[0]) || opened.style.setFormat(words) || slices.Contains(ignoredTags, words[0])
	}
	if valid {
		m.flush()
		m.open = append(m.open, opened)
	}
	return valid
}

// start makes a gradient color the tag's text. It returns false if there is none.
func (t *tag) start(g *gradient) bool {
	t.gradient, t.style.gradient = g, g
	return g != nil
}

// colorName converts MiniMessage's other spellings to Minecraft's.
func colorName(name string) string { return strings.Replace(name, "grey", "gray", 1) }

// setColor returns false if name is no color.
func (s *style) setColor(name string) bool {
	_, valid := protocol.ParseColor(colorName(name))
	if valid {
		s.color, s.gradient = colorName(name), nil
	}
	return valid
}

// setFormat applies a tag such as <bold>, <!bold> or <bold:false>. It returns false for other tags.
func (s *style) setFormat(words []string) bool {
	name, negated := strings.CutPrefix(words[0], "!")
	if negated || len(words) > 1 && (words[1] == "false" || words[1] == "off") {
		s.format &^= formats[name]
	} else {
		s.format |= formats[name]
	}
	return formats[name] != 0
}

// closeTag closes the innermost open tag that begins with these words, and all tags inside it.
func (m *markupParser) closeTag(words []string) bool {
	for i := len(m.open) - 1; i > 0; i-- {
		if opened := m.open[i].words; slices.Equal(opened[:min(len(words), len(opened))], words) {
			m.flush()
			m.open = m.open[:i]
			return true
		}
	}
	return words[0] == "reset"
}

// flush ends the pending text, in the current style.
func (m *markupParser) flush() {
	if m.pending.Len() == 0 {
		return
	}
	next := run{text: m.pending.String(), style: m.open[len(m.open)-1].style}
	m.pending.Reset()
	if g := next.style.gradient; g != nil {
		next.start = g.length
	}
	m.runs = append(m.runs, next)
	units := 0
	for rest := next.text; rest != ""; rest = rest[m.unitSize(rest):] {
		units++
	}
	for _, opened := range m.open {
		if opened.gradient != nil {
			opened.gradient.length += units
		}
	}
}

// component returns all text as one component. Leading unstyled text becomes its Text.
func (m *markupParser) component() protocol.Text {
	m.flush()
	var result protocol.Text
	for i, r := range m.runs {
		switch g := r.style.gradient; {
		case g != nil:
			for index, rest := r.start, r.text; rest != ""; index++ {
				size := m.unitSize(rest)
				result.Extra = append(result.Extra, protocol.Text{Text: rest[:size], Color: g.colorAt(index, g.length).String(), Format: r.style.format})
				rest = rest[size:]
			}
		case i == 0 && r.style == style{}:
			result.Text = r.text
		default:
			result.Extra = append(result.Extra, protocol.Text{Text: r.text, Color: r.style.color, Format: r.style.format})
		}
	}
	return result
}
