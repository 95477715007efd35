// SPDX-License-Identifier: Apache-2.0

package protocol

import (
	"cmp"
	"fmt"
	"strconv"
)

// Text is a chat component, Minecraft's format for styled text. The fields Text and Translate are
// mutually exclusive. A component with neither is empty.
type Text struct {
	Text string
	// Translate is a key in the client's language file. Clients that do not know the key show
	// Fallback. The field With contains the arguments for the translation and for the fallback.
	Translate string
	Fallback  string
	With      []Text

	Color  string // a color name or #rrggbb; inherited if empty
	Format Format
	// Without holds the decorations that are turned off. Others are inherited.
	Without Format
	Click   Click
	Hover   *Text // tooltip
	Extra   []Text
}

// Format is a set of text decorations.
type Format uint8

// Text decorations.
const (
	Bold Format = 1 << iota
	Italic
	Underlined
	Strikethrough
	Obfuscated
)

var formatNames = []struct {
	format Format
	name   string
}{
	{Bold, "bold"},
	{Italic, "italic"},
	{Underlined, "underlined"},
	{Strikethrough, "strikethrough"},
	{Obfuscated, "obfuscated"},
}

// Click is the action for a click on a component. The zero value does nothing.
type Click struct {
	Action ClickAction
	Value  string // a command with its slash, a URL or a text
}

// ClickAction is the type of a Click.
type ClickAction string

// Click actions that servers may use.
const (
	RunCommand      ClickAction = "run_command"
	SuggestCommand  ClickAction = "suggest_command"
	OpenURL         ClickAction = "open_url"
	CopyToClipboard ClickAction = "copy_to_clipboard"
)

// Plain returns a component with unformatted text.
func Plain(text string) Text { return Text{Text: text} }

const (
	// snakeCaseEvents is the first protocol that uses the keys click_event and hover_event, and a
	// different value key for each action.
	snakeCaseEvents = 770
	maxTextDepth    = 64
	// maxTextParts limits the number of components in a text. This bounds the cost of parsing a
	// disconnect reason from a server.
	maxTextParts = 4096
)

// tree converts the component to maps, lists, strings and booleans, which are then encoded as JSON
// or NBT.
func (t Text) tree(protocol int32) map[string]any {
	m := make(map[string]any)
	put := func(key, value string) {
		if value != "" {
			m[key] = value
		}
	}
	if t.Translate != "" {
		m["translate"] = t.Translate
		put("fallback", t.Fallback)
		putTrees(m, "with", t.With, protocol)
	} else {
		m["text"] = t.Text
	}
	put("color", colorFor(t.Color, protocol))
	for _, f := range formatNames {
		if (t.Format|t.Without)&f.format != 0 {
			m[f.name] = t.Format&f.format != 0
		}
	}
	putTrees(m, "extra", t.Extra, protocol)
	t.putEvents(m, protocol)
	return m
}

func putTrees(m map[string]any, key string, parts []Text, protocol int32) {
	if len(parts) == 0 {
		return
	}
	list := make([]any, len(parts))
	for i, part := range parts {
		list[i] = part.tree(protocol)
	}
	m[key] = list
}

func (t Text) putEvents(m map[string]any, protocol int32) {
	clickKey, hoverKey, hoverValue := "click_event", "hover_event", "value"
	if protocol < snakeCaseEvents {
		clickKey, hoverKey, hoverValue = "clickEvent", "hoverEvent", "contents"
	}
	if click := t.Click.decodable(); click.Action != "" {
		m[clickKey] = map[string]any{
			"action":                              string(click.Action),
			clickValueKey(click.Action, protocol): click.Value,
		}
	}
	if t.Hover != nil {
		m[hoverKey] = map[string]any{"action": "show_text", hoverValue: t.Hover.tree(protocol)}
	}
}

func clickValueKey(action ClickAction, protocol int32) string {
	if protocol < snakeCaseEvents {
		return "value"
	}
	switch action {
	case RunCommand, SuggestCommand:
		return "command"
	case OpenURL:
		return "url"
	case CopyToClipboard:
	}
	return "value"
}

// textParser builds a Text from a decoded tree and counts the components.
type textParser struct{ parts int }

func parseTree(v any) (Text, error) {
	p := &textParser{}
	return p.text(v, maxTextDepth)
}

func (p *textParser) text(v any, depth int) (Text, error) {
	p.parts++
	if depth == 0 || p.parts > maxTextParts {
		return Text{}, fmt.Errorf("%w: text component is too deep or too large", ErrMalformed)
	}
	switch v := v.(type) {
	case string:
		return Plain(v), nil
	case bool:
		return Plain(strconv.FormatBool(v)), nil
	case float64:
		return Plain(strconv.FormatFloat(v, 'f', -1, 64)), nil
	case []any:
		return p.list(v, depth)
	case map[string]any:
		return p.object(v, depth)
	}
	return Text{}, fmt.Errorf("%w: text component of type %T", ErrMalformed, v)
}

// list parses a list of components. The first element is the parent, and the others inherit its
// style.
func (p *textParser) list(list []any, depth int) (Text, error) {
	parts, err := p.texts(list, depth)
	if err != nil || len(parts) == 0 {
		return Text{}, err
	}
	first := parts[0]
	first.Extra = append(first.Extra, parts[1:]...)
	return first, nil
}

func (p *textParser) texts(v any, depth int) ([]Text, error) {
	list, ok := v.([]any)
	if !ok {
		return nil, nil
	}
	texts := make([]Text, 0, len(list))
	for _, element := range list {
		t, err := p.text(element, depth-1)
		if err != nil {
			return nil, err
		}
		texts = append(texts, t)
	}
	return texts, nil
}

func (p *textParser) object(m map[string]any, depth int) (Text, error) {
	if wrapped, ok := m[""]; ok && len(m) == 1 {
		// In an NBT list of mixed types, an element that is not a compound is wrapped in a compound
		// with an empty key.
		return p.text(wrapped, depth-1)
	}
	t := Text{Color: stringField(m, "color"), Translate: stringField(m, "translate"), Fallback: stringField(m, "fallback")}
	if t.Translate == "" {
		t.Fallback = ""
		t.Text = cmp.Or(stringField(m, "text"), stringField(m, "keybind"), stringField(m, "selector"))
	}
	for _, f := range formatNames {
		if value, set := m[f.name]; isTrue(value) {
			t.Format |= f.format
		} else if set {
			t.Without |= f.format
		}
	}
	var err error
	if t.With, err = p.texts(m["with"], depth); err != nil {
		return Text{}, err
	}
	if t.Translate == "" {
		t.With = nil
	}
	if t.Extra, err = p.texts(m["extra"], depth); err != nil {
		return Text{}, err
	}
	t.Click = parseClick(m)
	t.Hover, err = p.hover(m, depth)
	return t, err
}

func (p *textParser) hover(m map[string]any, depth int) (*Text, error) {
	event := firstMap(m, "hover_event", "hoverEvent")
	if stringField(event, "action") != "show_text" {
		return nil, nil
	}
	tooltip, ok := event["value"]
	if !ok {
		tooltip, ok = event["contents"]
	}
	if !ok {
		return nil, nil
	}
	t, err := p.text(tooltip, depth-1)
	return &t, err
}

func parseClick(m map[string]any) Click {
	event := firstMap(m, "click_event", "clickEvent")
	action := ClickAction(stringField(event, "action"))
	switch action {
	case RunCommand, SuggestCommand, OpenURL, CopyToClipboard:
		return Click{Action: action, Value: cmp.Or(stringField(event, "value"), stringField(event, "command"), stringField(event, "url"))}
	}
	return Click{}
}

func stringField(m map[string]any, key string) string {
	s, _ := m[key].(string)
	return s
}

func firstMap(m map[string]any, keys ...string) map[string]any {
	for _, key := range keys {
		if inner, ok := m[key].(map[string]any); ok {
			return inner
		}
	}
	return nil
}

func isTrue(v any) bool {
	switch v := v.(type) {
	case bool:
		return v
	case float64:
		return v != 0
	}
	return false
}
