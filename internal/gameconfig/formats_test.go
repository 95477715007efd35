// SPDX-License-Identifier: Apache-2.0

package gameconfig_test

import (
	"encoding/binary"
	"fmt"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/google/go-cmp/cmp"

	"github.com/spawnery/spawnery-operator/internal/gameconfig"
)

// formatCase holds an existing file, an overlay and the exact bytes that merging them must give.
// test/javareaders checks the values with the game's own libraries.

type formatCase struct{ existing, over, want string }

func checkFormat(t *testing.T, path string, tests map[string]formatCase) {
	t.Helper()
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			var existing []byte
			if test.existing != "" {
				existing = []byte(test.existing)
			}
			got, err := applyTwice(t, survival(), []gameconfig.Overlay{overlay(path, test.over)}, existing)
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(test.want, got); diff != "" {
				t.Errorf("%s (-want +got):\n%s", path, diff)
			}
		})
	}
}

func inUTF16(order binary.AppendByteOrder, text string) string {
	var out []byte
	for _, unit := range utf16.Encode([]rune("\uFEFF" + text)) {
		out = order.AppendUint16(out, unit)
	}
	return string(out)
}

func TestYAMLIsReadAsTheGameReadsIt(t *testing.T) {
	checkFormat(t, "plugins/Shop/config.yml", map[string]formatCase{
		"an anchored value is replaced": {"create: &id001 []\ntrade: *id001\n", "create: [owner]\n", "create: [owner]\ntrade: []\n"},
		"an alias is merged into":       {"a: &x\n  b: 1\nc: *x # like a\n", "c: {b: 2}\n", "a:\n  b: 1\nc: # like a\n  b: 2\n"},
		"an overlay has aliases":        {"", "a: &x ${SPAWNERY_GROUP}\nb: *x\n", "a: survival\nb: survival\n"},
		"anchors stay without a change": {"a: &x 1\nb: *x\n", "b: 1\n", "a: &x 1\nb: *x\n"},
		"own keys win over merged ones, and the first merge over the second": {
			"a: &a {x: 1, y: 1}\nb: &b {y: 2, z: 2}\nc: {<<: [*a, *b], x: 3}\n", "c: {z: 4}\n",
			"a: {x: 1, y: 1}\nb: {y: 2, z: 2}\nc: {y: 1, z: 4, x: 3}\n",
		},
		"a quoted << is a key":          {"'<<': back\n", "a: 1\n", "'<<': back\na: 1\n"},
		"the last repeated key counts":  {"s: {kind: file, old: 1}\np: x\ns: {kind: sqlite}\n", "s: {kind: mysql}\n", "p: x\ns: {kind: mysql}\n"},
		"a repeated key of the overlay": {"s: {}\n", "s: {a: 1}\ns: {b: 2}\n", "s:\n  b: 2\n"},
		"a number finds its quoted key": {"'1': a\n", "1: b\n", "'1': b\n"},
		"no is a boolean, 'no' is text": {"a: 'no'\n", "a: no\n", "a: no\n"},
		"an empty value within braces":  {"a: {b: }\n", "c: 1\n", "a:\n  b:\nc: 1\n"},
		"a number in base 60 in a list": {"a: [12:30]\n", "c: 1\n", "a:\n  - 12:30\nc: 1\n"},
		"an overlay without values":     {"a: 1\n", "---\n# nothing yet\n", "a: 1\n"},
		"comments in a file with CRLF":  {"# one\r\n# two\r\na: 1\r\n", "a: 2\r\n", "# one\n# two\na: 2\n"},
		"a byte-order mark":             {"\uFEFF# mine\na: 1\n", "\uFEFFa: 2\n", "# mine\na: 2\n"},
		"a placeholder in UTF-16":       {"", inUTF16(binary.LittleEndian, "a: ${SPAWNERY_GROUP}\n"), "a: survival\n"},
		"an escaped emoji":              {`a: "\uD83C\uDF32"`, "b: 1", "a: \"\\U0001F332\"\nb: 1\n"},
		"text that looks like an emoji": {`a: '\uD83C\uDF32' # \uD83C\uDF32`, `b: "\\uD83C\\uDF32"`, `a: '\uD83C\uDF32' # \uD83C\uDF32` + "\n" + `b: "\\uD83C\\uDF32"` + "\n"},
	})
}

func TestJSONIsReadAsTheGameReadsIt(t *testing.T) {
	checkFormat(t, "config/mod.json", map[string]formatCase{
		"comments and order stay": {
			"{\n\t// blocks\n\t\"radius\": 3, /* why */\n\t\"a\": 1 # last\n}\n", `{"radius": 5, "new": [1]}`,
			"{\n\t// blocks\n\t\"radius\": 5, /* why */\n\t\"a\": 1, # last\n\t\"new\": [\n\t  1\n\t]\n}\n",
		},
		"an overlay becomes strict JSON":  {"", "// mine\n{a: 'http://x', b = TRUE; c: [1,],}", "{\n  \"a\": \"http://x\",\n  \"b\": true,\n  \"c\": [\n    1\n  ]\n}\n"},
		"the last repeated name counts":   {`{"a": 1, "a": 2}`, `{"a": 3}`, `{"a": 1, "a": 3}`},
		"a trailing comma":                {"{\r\n  a: 1,\r\n}", `{"b": 2}`, "{\r\n  a: 1,\r\n  \"b\": 2\r\n}"},
		"an empty object":                 {`{"a": {}}`, `{"a": {"b": 1, "c": 2}}`, `{"a": {"b": 1, "c": 2}}`},
		"an object with a comment only":   {"{ // none\n}", `{"a": 1}`, "{ // none\n  \"a\": 1\n}"},
		"a byte-order mark":               {"\uFEFF{\"a\": 1}", "\uFEFF{\"a\": 2}", `{"a": 2}`},
		"a list with a byte-order mark":   {"", "\uFEFF[1]", "[1]"},
		"UTF-16":                          {`{"a": 1}`, inUTF16(binary.BigEndian, `{"a": "é"}`), `{"a": "é"}`},
		"other bytes of the file stay":    {"{\"a\": \"\xe9\", \"b\": 1}", `{"b": 2}`, "{\"a\": \"\xe9\", \"b\": 2}"},
		"a placeholder's value in a list": {"", `["${env:PASSWORD}"]`, "[\n  \"it's: a \\\"#${SPAWNERY_GROUP}\\n[x]\"\n]\n"},
	})
}

func TestPropertiesAreReadAsTheGameReadsThem(t *testing.T) {
	checkFormat(t, "config/mod.properties", map[string]formatCase{
		"an escaped emoji stays":         {`a=\uD83C\uDF32` + "\n", "b=1", `a=\uD83C\uDF32` + "\nb=1\n"},
		"escapes stay escapes":           {"", `a=\ud83c\udf32\u00a7`, `a=\uD83C\uDF32\u00A7` + "\n"},
		"UTF-8 stays UTF-8":              {"", "a=🌲§", "a=🌲§\n"},
		"an overlay in ISO 8859-1":       {"", "a=\xa7", `a=\u00A7` + "\n"},
		"a file in ISO 8859-1":           {"a=\xa7\n", "b=§", "a=\xa7\n" + `b=\u00A7` + "\n"},
		"a continued line with CRLF":     {"z=0\r\n", "a=1\\\r\n  2\r\n", "z=0\r\na=12\r\n"},
		"a backslash at the end":         {`a=1\`, "b=2", "a=1\\\n\nb=2\n"},
		"a comment at the end":           {"a=1\n# end\\", "b=2", "a=1\n# end\\\nb=2\n"},
		"a repeated key is written once": {"a=1\nb=1\na=2\n", "a=3", "b=1\na=3\n"},
		"a byte-order mark":              {"\uFEFFa=1\n", "\uFEFFa=2\n", "a=2\n"},
		"UTF-16":                         {"", inUTF16(binary.LittleEndian, "a=${SPAWNERY_GROUP}\r\n"), "a=survival\n"},
	})
}

func TestTOMLMayHaveAByteOrderMark(t *testing.T) {
	checkFormat(t, "config/mod.toml", map[string]formatCase{
		"in the overlay": {"", "\uFEFF# mine\na = 1\n", "# mine\na = 1\n"},
		"in the file":    {"\uFEFFa = 1 # mine\n", "a = 2\n", "a = 2 # mine\n"},
	})
}

// Java reads a byte-order mark as part of the first key, so the game would not find the key eula
// unless the mark is removed.
func TestAByteOrderMarkDoesNotHideTheAcceptedEULA(t *testing.T) {
	spec := lobby()
	spec.AcceptEULA = true
	if got, _ := mergeFile(t, spec, "eula.txt", []byte("\uFEFFeula=true\n")); got != "eula=true\n" {
		t.Errorf("eula.txt = %q, want eula=true without the mark", got)
	}
}

func TestAFileThatCannotBeReadSafelyIsRefused(t *testing.T) {
	var doubling strings.Builder
	doubling.WriteString("a0: &a0 [x, x]\n")
	for i := range 60 {
		_, _ = fmt.Fprintf(&doubling, "a%d: &a%[1]d [*a%d, *a%[2]d]\n", i+1, i)
	}
	tests := map[string]struct{ path, content, want string }{
		"aliases of aliases":         {"a.yml", doubling.String(), "line 14: aliases add more than 50000 keys and values or 2 MiB"},
		"aliases of a long text":     {"a.yml", "a: &a " + strings.Repeat("x", 1<<20) + "\nb: [*a, *a, *a]\n", "line 2: aliases add more than"},
		"an alias within its anchor": {"a.yml", "a: &a\n  b: *a\n", "line 2: a YAML alias is used inside the anchor that it refers to"},
		"a merge of text":            {"a.yml", "a: {<<: text}\n", "line 1: the YAML merge key << requires a map or a list of maps"},
		"deep YAML":                  {"a.yml", strings.Repeat("[", 200) + strings.Repeat("]", 200), "nested more than 100 deep"},
		"deep JSON":                  {"a.json", strings.Repeat("[", 1<<20), "nested more than 255 deep"},
		"YAML in Windows-1252":       {"a.yml", "a: 1\nb: \xa7a\n", "line 2 is not UTF-8: save the file as UTF-8"},
		"a tab in YAML":              {"a.yml", "a:\n\tb: 1\n", "line 2 is indented with a tab"},
		"YAML from a web page":       {"a.yml", "a:\u00A01\nb: 2\n", "line 1 has a no-break space"},
		"JSON in a code fence":       {"a.json", "```json\n{}\n```\n", "in line 1: the file must begin with { or ["},
		"TOML in Windows-1252":       {"a.toml", "a = '\xa7'\n", "line 1 is not UTF-8"},
		"a Windows path in JSON":     {"a.json", "{\n\"a\": \"C:\\Users\"}", `in line 2: unknown escape sequence`},
		"a Windows path":             {"a.properties", "a=1\nb=C:\\users\n", `line 2: \u must be followed by four hex digits`},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			if _, err := applyTwice(t, lobby(), []gameconfig.Overlay{overlay(test.path, test.content)}, nil); err == nil || !strings.Contains(err.Error(), test.want) {
				t.Errorf("as the overlay: got %v, want %q", err, test.want)
			}
			if _, err := applyTwice(t, lobby(), []gameconfig.Overlay{overlay(test.path, "")}, []byte(test.content)); err == nil || !strings.Contains(err.Error(), test.want) {
				t.Errorf("as the existing file: got %v, want %q", err, test.want)
			}
		})
	}
}

func TestYAMLErrorDoesNotQuoteAValueThatLooksLikeAnAlias(t *testing.T) {
	_, err := applyTwice(t, lobby(), []gameconfig.Overlay{overlay("a.yml", "a: 1")}, []byte("user: ada\npassword: *S3cretValue\n"))
	const want = "line 2 has an alias without an anchor: put a value that starts with * in quotes"
	if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "S3cret") {
		t.Errorf("got %v, want %q without the value", err, want)
	}
}
