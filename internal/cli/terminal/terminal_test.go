// SPDX-License-Identifier: Apache-2.0

package terminal

import (
	"bytes"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"
)

func TestClean(t *testing.T) {
	for name, row := range map[string]struct{ text, want, wantLines string }{
		"ordinary text stays":     {"Zoë 世界 §a", "Zoë 世界 §a", "Zoë 世界 §a"},
		"an escape sequence":      {"a\x1b[2Jb", "a�[2Jb", "a�[2Jb"},
		"an eight-bit sequence":   {"a\u009b2J\x9b", "a�2J�", "a�2J�"},
		"a change of direction":   {"a\u202eb", "a�b", "a�b"},
		"line breaks":             {"a\r\nb\n", "a  b ", "a\nb\n"},
		"a carriage return alone": {"safe\rforged", "safe forged", "safe forged"},
	} {
		t.Run(name, func(t *testing.T) {
			if got := Clean(row.text); got != row.want {
				t.Errorf("Clean() = %q, want %q", got, row.want)
			}
			if got := CleanLines(row.text); got != row.wantLines {
				t.Errorf("CleanLines() = %q, want %q", got, row.wantLines)
			}
		})
	}
}

func TestOnlyTerminalsGetColours(t *testing.T) {
	if got := ColoursFor(&bytes.Buffer{}).Red("down"); got != "down" {
		t.Errorf("Red() for a buffer = %q, want plain text", got)
	}
	if got, want := (Colours{enabled: true}).Red("down"), "\x1b[31mdown\x1b[0m"; got != want {
		t.Errorf("Red() for a terminal = %q, want %q", got, want)
	}
}

func TestFormatsEscapeControlCharactersAndKeepTheText(t *testing.T) {
	const text = "a\x1b[2J\u009b\x7fb"
	for _, format := range []Format{JSON, YAML} {
		var out bytes.Buffer
		if err := format.Print(&out, []string{text}, nil); err != nil {
			t.Fatal(err)
		}
		if strings.ContainsAny(out.String(), "\x1b\u009b\x7f") {
			t.Errorf("%s has a control character: %q", format, &out)
		}
		var got []string
		if err := yaml.Unmarshal(out.Bytes(), &got); err != nil || len(got) != 1 || got[0] != text {
			t.Errorf("%s reads back as %q, %v, want %q", format, got, err, text)
		}
	}
}
