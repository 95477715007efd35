// SPDX-License-Identifier: Apache-2.0

package gameconfig

import (
	"encoding/json"
	"fmt"
	"regexp"
	"strings"
)

// maxJSONDepth is the limit of Gson's reader.
const maxJSONDepth = 255

// jsonNode is a value and its place in the text.
type jsonNode struct {
	start, end int
	// value has the types of encoding/json, with json.Number for numbers.
	value any
	// members of an object, in the order of the text.
	members       []jsonMember
	trailingComma bool
}

type jsonMember struct {
	name  string
	start int
	node  *jsonNode
}

func (n *jsonNode) isObject() bool {
	_, is := n.value.(map[string]any)
	return is
}

// jsonReader reads what Gson reads by default (google/gson 9835b6f, JsonReader
// in lenient mode): comments, single quotes or none, = for : and ; for a comma.
// It also skips a comma before a closing bracket, as readers of JSON5 do.
type jsonReader struct {
	text string
	at   int
}

var (
	jsonSpace   = regexp.MustCompile(`^(?:[ \t\r\n]+|(?://|#)[^\r\n]*|/\*(?s:.*?)\*/)*`)
	jsonWord    = regexp.MustCompile(`^[^/\\;#={}\[\]:, \t\f\r\n]+`)
	jsonNumber  = regexp.MustCompile(`^-?(?:0|[1-9][0-9]*)(?:\.[0-9]+)?(?:[eE][-+]?[0-9]+)?$`)
	jsonKeyword = map[string]any{"true": true, "false": false, "null": nil}
)

// parseJSON returns nil for a text without a value.
func parseJSON(text string) (*jsonNode, error) {
	r := &jsonReader{text: text}
	if r.skipSpace(); r.at == len(text) {
		return nil, nil
	}
	// Without this, any first word would pass for a value.
	if !strings.ContainsRune("{[", rune(text[r.at])) && !json.Valid([]byte(text)) {
		return nil, r.fail("it must begin with { or [")
	}
	node, err := r.value(0)
	if err != nil {
		return nil, err
	}
	if r.skipSpace(); r.at < len(text) {
		return nil, r.fail("something follows its end")
	}
	return node, nil
}

func (r *jsonReader) fail(why string) error {
	return fmt.Errorf("it is not valid JSON in line %d: %s", strings.Count(r.text[:r.at], "\n")+1, why)
}

func (r *jsonReader) skipSpace() {
	r.at = len(r.text) - len(strings.TrimLeft(r.text[r.at:], " \t\r\n"))
	if r.at < len(r.text) && (r.text[r.at] == '/' || r.text[r.at] == '#') {
		r.at += len(jsonSpace.FindString(r.text[r.at:]))
	}
}

// take skips the first of tokens that comes next.
func (r *jsonReader) take(tokens ...string) bool {
	r.skipSpace()
	for _, token := range tokens {
		if strings.HasPrefix(r.text[r.at:], token) {
			r.at += len(token)
			return true
		}
	}
	return false
}

func (r *jsonReader) value(depth int) (*jsonNode, error) {
	if depth > maxJSONDepth {
		return nil, r.fail(fmt.Sprintf("values are nested more than %d deep", maxJSONDepth))
	}
	r.skipSpace()
	node := &jsonNode{start: r.at}
	var err error
	switch {
	case r.take("{"):
		err = r.object(node, depth)
	case r.take("["):
		node.value, err = r.array(depth)
	default:
		node.value, err = r.scalar()
	}
	node.end = r.at
	return node, err
}

func (r *jsonReader) object(node *jsonNode, depth int) error {
	values := map[string]any{}
	node.value = values
	for !r.take("}") {
		if len(node.members) > 0 && !node.trailingComma {
			return r.fail("a comma or } is missing")
		}
		start := r.at
		name, err := r.word("a name")
		if err != nil {
			return err
		}
		if !r.take(":", "=>", "=") {
			return r.fail("a colon is missing")
		}
		member, err := r.value(depth + 1)
		if err != nil {
			return err
		}
		values[name] = member.value
		node.members = append(node.members, jsonMember{name, start, member})
		node.trailingComma = r.take(",", ";")
	}
	return nil
}

func (r *jsonReader) array(depth int) ([]any, error) {
	values := []any{}
	for separated := true; !r.take("]"); separated = r.take(",", ";") {
		if !separated {
			return nil, r.fail("a comma or ] is missing")
		}
		element, err := r.value(depth + 1)
		if err != nil {
			return nil, err
		}
		values = append(values, element.value)
	}
	return values, nil
}

func (r *jsonReader) scalar() (any, error) {
	start := r.at
	word, err := r.word("a value")
	written := r.text[start:r.at]
	if value, found := jsonKeyword[strings.ToLower(written)]; found {
		return value, err
	}
	if jsonNumber.MatchString(written) {
		return json.Number(written), err
	}
	return word, err
}

// word reads text with or without quotes.
func (r *jsonReader) word(what string) (string, error) {
	if r.take(`"`, `'`) {
		return r.quoted(r.text[r.at-1])
	}
	word := jsonWord.FindString(r.text[r.at:])
	if word == "" {
		return "", r.fail(what + " is missing")
	}
	r.at += len(word)
	return word, nil
}

func (r *jsonReader) quoted(quote byte) (string, error) {
	const escapes, meanings = "\"'\\/\nbfnrt", "\"'\\/\n\b\f\n\r\t"
	var out strings.Builder
	for rest := r.text[r.at:]; rest != ""; {
		char, after, isUnicode := cutUnicodeEscape(rest)
		switch {
		case rest[0] == quote:
			r.at = len(r.text) - len(rest) + 1
			return out.String(), nil
		case rest[0] != '\\':
			out.WriteByte(rest[0])
			rest = rest[1:]
		case isUnicode:
			out.WriteRune(char)
			rest = after
		case len(rest) > 1 && strings.IndexByte(escapes, rest[1]) >= 0:
			out.WriteByte(meanings[strings.IndexByte(escapes, rest[1])])
			rest = rest[2:]
		default:
			return "", r.fail(`a backslash begins no known escape; write \\ for a backslash`)
		}
	}
	return "", r.fail("a closing quote is missing")
}
