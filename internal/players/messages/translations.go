// SPDX-License-Identifier: Apache-2.0

package messages

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"golang.org/x/text/language"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

// Translations holds a network's custom messages by locale. It must not be modified once it is in
// use. A nil value has no translations.
type Translations struct {
	locales map[string]map[Key]template
}

// Add adds the translation of a message for a locale such as de_de. The template may contain the
// tags that Markup supports, %s or %1$s for arguments, and plural placeholders. An invalid template
// returns an error and is not added.
func (t *Translations) Add(locale string, key Key, source string) error {
	message, known := catalogue[key]
	if !known {
		return fmt.Errorf("unknown message key %q", key)
	}
	compiled, err := compile(source, message.Arguments, language.Make(languageOf(normalizeLocale(locale))))
	if err != nil {
		return fmt.Errorf("%s: %w", key, err)
	}
	if t.locales == nil {
		t.locales = map[string]map[Key]template{}
	}
	locale = normalizeLocale(locale)
	if t.locales[locale] == nil {
		t.locales[locale] = map[Key]template{}
	}
	t.locales[locale][key] = compiled
	return nil
}

// Has reports whether a locale has any translation.
func (t *Translations) Has(locale string) bool {
	return t != nil && len(t.locales[normalizeLocale(locale)]) > 0
}

// Languages selects the translations for one player.
type Languages struct {
	// Player is the locale that the client reported. It is empty until the client has reported it.
	Player string
	// Fallback is the locale to use when the player's language has no translation.
	Fallback string
}

// Render replaces the messages in text with their translations. It tries the player's locale, then
// other locales of that language, then the fallback locale. A message without a translation remains
// a translatable component, so that a resource pack can translate it.
func (t *Translations) Render(languages Languages, text protocol.Text) protocol.Text {
	if t == nil || len(t.locales) == 0 {
		return text
	}
	r := renderer{chain: t.fallbackChain(languages), stepsLeft: maxSteps, bytesLeft: maxRenderedBytes}
	if !r.hasTranslation(text, maxDepth) {
		return text
	}
	return r.render(text, maxDepth)
}

// fallbackChain returns the translations that apply to a player, in order of preference.
func (t *Translations) fallbackChain(languages Languages) []map[Key]template {
	var chain []map[Key]template
	add := func(locale string) {
		if templates := t.locales[locale]; len(templates) > 0 {
			chain = append(chain, templates)
		}
	}
	for _, locale := range []string{normalizeLocale(languages.Player), normalizeLocale(languages.Fallback)} {
		lang := languageOf(locale)
		add(locale)
		if locale == "" || lang == "" {
			continue
		}
		if lang != locale {
			add(lang)
		}
		for _, other := range slices.Sorted(maps.Keys(t.locales)) {
			if other != locale && other != lang && languageOf(other) == lang {
				add(other)
			}
		}
	}
	return chain
}

// normalizeLocale converts a locale to the game's spelling, such as de_de.
func normalizeLocale(locale string) string {
	return strings.ReplaceAll(strings.ToLower(locale), "-", "_")
}

func languageOf(locale string) string {
	lang, _, _ := strings.Cut(locale, "_")
	return lang
}

const (
	// maxTemplateBytes is the maximum size of one template.
	maxTemplateBytes = 2 << 10
	// maxPlaceholders is the maximum number of placeholders in one template.
	maxPlaceholders = 16
)

// template is a parsed translation. It is a sequence of literal texts and placeholders.
type template []segment

// segment is a literal text or a placeholder, with its style.
type segment struct {
	style    protocol.Text
	literal  string
	argument int // zero-based index; -1 for a literal text
	// forms holds the plural forms, if any. The argument's value selects a form by the plural rules
	// of lang.
	forms string
	lang  language.Tag
}

// compile parses a template. arguments names the arguments of its message.
func compile(source string, arguments []string, lang language.Tag) (template, error) {
	if len(source) > maxTemplateBytes {
		return nil, fmt.Errorf("the text has %d bytes; the limit is %d", len(source), maxTemplateBytes)
	}
	parsed := parseMarkup(source, placeholderSize).component()
	parts := append([]protocol.Text{{Text: parsed.Text}}, parsed.Extra...)
	c := compiler{arguments: arguments, lang: lang}
	for _, part := range parts {
		if err := c.addPart(part); err != nil {
			return nil, err
		}
	}
	return c.segments, nil
}

// placeholderSize keeps a gradient from splitting a placeholder, so each argument gets one color.
func placeholderSize(text string) int {
	if after, ok := strings.CutPrefix(text, "%"); ok {
		_, length, _ := parsePlaceholder(after)
		return len("%") + length
	}
	return characterSize(text)
}

// TemplateProblem is like MarkupProblem, but allows words such as <player> in the usage of a command.
func TemplateProblem(source string) string {
	return describeUnsupported(slices.DeleteFunc(parseMarkup(source, placeholderSize).unsupported, func(tag string) bool {
		return !strings.ContainsAny(tag, ":/#!") && !slices.Contains(ignoredTags, strings.ToLower(strings.Trim(tag, "<>")))
	}))
}

type compiler struct {
	arguments    []string
	lang         language.Tag
	segments     template
	next         int
	placeholders int
}

// addPart splits a uniformly styled text at its placeholders, and appends the resulting segments.
func (c *compiler) addPart(part protocol.Text) error {
	style := protocol.Text{Color: part.Color, Format: part.Format}
	rest, literal := part.Text, strings.Builder{}
	flush := func() {
		if literal.Len() > 0 {
			c.segments = append(c.segments, segment{style: style, literal: literal.String(), argument: -1})
			literal.Reset()
		}
	}
	for {
		before, after, found := strings.Cut(rest, "%")
		literal.WriteString(before)
		if !found {
			flush()
			return nil
		}
		number, length, forms := parsePlaceholder(after)
		rest = after[length:]
		switch {
		case length == 0 || number == percentSign:
			literal.WriteByte('%')
			continue
		case number == nextArgument:
			number = c.next
			c.next++
		}
		if number >= len(c.arguments) {
			return c.missingArgumentError(number)
		}
		if c.placeholders++; c.placeholders > maxPlaceholders {
			return fmt.Errorf("the text has more than %d placeholders", maxPlaceholders)
		}
		flush()
		c.segments = append(c.segments, segment{style: style, argument: number, forms: forms, lang: c.lang})
	}
}

// missingArgumentError returns the error for a placeholder that has no argument.
func (c *compiler) missingArgumentError(number int) error {
	available := "no arguments"
	if len(c.arguments) > 0 {
		available = "only: " + strings.Join(c.arguments, ", ")
	}
	return fmt.Errorf("the text uses argument %d, but the message has %s", number+1, available)
}

// parsePlaceholder returns these values for %s and %%, instead of an argument index.
const (
	nextArgument = -1
	percentSign  = -2
)

// parsePlaceholder parses the text after a percent sign. It returns the zero-based argument index, the
// number of bytes consumed, and the plural forms if there are any. It consumes no bytes if the
// percent sign does not start a placeholder.
func parsePlaceholder(after string) (int, int, string) {
	switch {
	case strings.HasPrefix(after, "s"):
		return nextArgument, 1, ""
	case strings.HasPrefix(after, "%"):
		return percentSign, 1, ""
	case len(after) >= 3 && '1' <= after[0] && after[0] <= '9' && after[1:3] == "$s":
		return int(after[0] - '1'), 3, ""
	}
	if match := pluralPrefix.FindStringSubmatch(after); match != nil {
		return int(after[0] - '1'), len(match[0]), match[2]
	}
	return 0, 0, ""
}

const (
	maxDepth = 64
	maxSteps = 4096
	// maxRenderedBytes is the maximum size of a rendered text. A server's kick reason can nest messages, and
	// a template can repeat an argument, so the size could grow exponentially.
	maxRenderedBytes = 64 << 10
)

// renderer holds the translations and the remaining budget for one call of Render.
type renderer struct {
	chain                []map[Key]template
	stepsLeft, bytesLeft int
}

func (r *renderer) find(key string) (template, bool) {
	for _, templates := range r.chain {
		if found, ok := templates[Key(key)]; ok {
			return found, true
		}
	}
	return nil, false
}

// hasTranslation reports whether text contains a message that has a translation.
func (r *renderer) hasTranslation(text protocol.Text, depth int) bool {
	if _, ok := r.find(text.Translate); ok {
		return true
	}
	if depth == 0 {
		return false
	}
	inner := func(part protocol.Text) bool { return r.hasTranslation(part, depth-1) }
	return slices.ContainsFunc(text.With, inner) || slices.ContainsFunc(text.Extra, inner) ||
		text.Hover != nil && inner(*text.Hover)
}

// render renders a component and its children. Components beyond a limit are dropped.
func (r *renderer) render(text protocol.Text, depth int) protocol.Text {
	r.stepsLeft--
	r.bytesLeft -= len(text.Text) + len(text.Translate) + len(text.Fallback)
	if depth == 0 || r.stepsLeft < 0 || r.bytesLeft < 0 {
		return protocol.Text{}
	}
	if text.Hover != nil {
		text.Hover = new(r.render(*text.Hover, depth-1))
	}
	extra := r.renderAll(text.Extra, depth-1)
	if found, ok := r.find(text.Translate); ok {
		extra = append(r.fill(found, text.With, depth-1), extra...)
		text.Translate, text.Fallback, text.With = "", "", nil
		if first := extra[:min(len(extra), 1)]; len(first) == 1 && isPlain(first[0]) {
			text.Text, extra = first[0].Text, extra[1:]
		}
	}
	text.With, text.Extra = r.renderAll(text.With, depth-1), nil
	if len(extra) > 0 {
		text.Extra = extra
	}
	return text
}

func (r *renderer) renderAll(parts []protocol.Text, depth int) []protocol.Text {
	var rendered []protocol.Text
	for _, part := range parts {
		rendered = append(rendered, r.render(part, depth))
	}
	return rendered
}

// fill returns the components of a template with the arguments inserted.
func (r *renderer) fill(segments template, arguments []protocol.Text, depth int) []protocol.Text {
	var parts []protocol.Text
	for _, seg := range segments {
		part := seg.style
		switch {
		case seg.argument < 0:
			part.Text = seg.literal
			r.bytesLeft -= len(seg.literal)
		case seg.argument >= len(arguments):
			continue
		case seg.forms != "":
			part.Text = selectForm(seg.lang, seg.forms, arguments[seg.argument])
			r.bytesLeft -= len(part.Text)
		default:
			argument := r.render(arguments[seg.argument], depth)
			if seg.style.Color == "" && seg.style.Format == 0 {
				part = argument
			} else {
				part.Extra = []protocol.Text{argument}
			}
		}
		parts = append(parts, part)
	}
	return parts
}

// isPlain reports whether a component is unstyled text without children or events.
func isPlain(text protocol.Text) bool {
	return cmp.Or(text.Color, text.Translate) == "" && text.Format|text.Without == 0 && text.Hover == nil &&
		text.Click == (protocol.Click{}) && len(text.Extra) == 0
}
