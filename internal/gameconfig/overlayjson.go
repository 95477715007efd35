// SPDX-License-Identifier: Apache-2.0

package gameconfig

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
)

// applyJSON merges a JSON overlay. It edits values in place, to keep the comments, order and layout
// of the existing file.
func (o Overlay) applyJSON(existing []byte, values Values, _ fileRules) ([]byte, error) {
	if err := checkUTF8(o.Content); err != nil {
		return nil, err
	}
	written, err := parseJSON(string(o.Content))
	if err != nil {
		return nil, err
	}
	written = cmp.Or(written, &jsonNode{value: map[string]any{}})
	replaced, err := values.replaceIn(written.value)
	if err != nil {
		return nil, err
	}
	if overlay, isObject := replaced.(map[string]any); isObject {
		return mergeJSON(existing, overlay)
	}
	// The overlay is not an object, so it cannot be merged by key. It replaces the whole file.
	if json.Valid(o.Content) && reflect.DeepEqual(replaced, written.value) {
		return o.Content, nil
	}
	return checkedJSON(formatJSON(replaced, "\n")+"\n", replaced)
}

func mergeJSON(existing []byte, overlay map[string]any) ([]byte, error) {
	editor := &jsonEditor{text: string(withoutBOM(existing))}
	editor.newline = newlineOf(editor.text)
	root, err := parseJSON(editor.text)
	if err != nil {
		return nil, fmt.Errorf("existing file: %w", err)
	}
	if root == nil || !root.isObject() {
		return checkedJSON(formatJSON(overlay, "\n")+"\n", overlay)
	}
	editor.merge(root, overlay)
	if len(editor.edits) == 0 {
		return existing, nil
	}
	base, _ := root.value.(map[string]any)
	return checkedJSON(applyEdits(editor.text, editor.edits), mergeMaps(base, overlay))
}

// checkedJSON returns text after verifying that parsing it gives want.
func checkedJSON(text string, want any) ([]byte, error) {
	if read, err := parseJSON(text); err != nil || read == nil || !reflect.DeepEqual(read.value, want) {
		return nil, errRoundTrip
	}
	return []byte(text), nil
}

// formatJSON writes strict JSON. lineBreak is a line ending followed by the indentation. If
// lineBreak is empty, the value is written on one line.
func formatJSON(value any, lineBreak string) string {
	var out strings.Builder
	encoder := json.NewEncoder(&out)
	encoder.SetEscapeHTML(false)
	if lineBreak != "" {
		encoder.SetIndent("", "  ")
	}
	// Parsed values can always be encoded, and checkedJSON verifies the result.
	_ = encoder.Encode(value)
	return strings.ReplaceAll(strings.TrimSuffix(out.String(), "\n"), "\n", lineBreak)
}

// jsonEditor collects replacements of parts of a text.
type jsonEditor struct {
	text, newline string
	edits         []textEdit
}

func (e *jsonEditor) merge(object *jsonNode, overlay map[string]any) {
	lineBreak := e.lineBreak(object)
	effective := map[string]*jsonNode{}
	for _, member := range object.members {
		effective[member.name] = member.node
	}
	var added []string
	for _, name := range slices.Sorted(maps.Keys(overlay)) {
		baseValue, value := effective[name], overlay[name]
		inner, isObject := value.(map[string]any)
		switch {
		case baseValue == nil:
			added = append(added, cmp.Or(lineBreak, " ")+formatJSON(name, "")+": "+formatJSON(value, lineBreak))
		case isObject && baseValue.isObject():
			e.merge(baseValue, inner)
		case !reflect.DeepEqual(baseValue.value, value):
			e.edits = append(e.edits, textEdit{baseValue.start, baseValue.end, formatJSON(value, lineBreak)})
		}
	}
	if len(added) == 0 {
		return
	}
	if len(object.members) > 0 && !object.trailingComma {
		last := object.members[len(object.members)-1].node
		e.edits = append(e.edits, textEdit{last.end, last.end, ","})
	}
	// Insert new members after any comment that follows the last member.
	end := len(strings.TrimRight(e.text[:object.end-1], " \t\r\n"))
	members := strings.Join(added, ",")
	if end == object.start+1 {
		members = strings.TrimPrefix(members, " ")
	}
	e.edits = append(e.edits, textEdit{end, end, members})
}

// lineBreak returns the line ending and indentation that precede the object's members. It returns
// "" for an object on one line.
func (e *jsonEditor) lineBreak(object *jsonNode) string {
	if !strings.ContainsAny(e.text[object.start:object.end], "\r\n") {
		return ""
	}
	at, extraIndent := object.start, "  "
	if len(object.members) > 0 {
		at, extraIndent = object.members[len(object.members)-1].start, ""
	}
	line := e.text[strings.LastIndexAny(e.text[:at], "\r\n")+1 : at]
	return e.newline + line[:len(line)-len(strings.TrimLeft(line, " \t"))] + extraIndent
}
