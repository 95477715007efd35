// SPDX-License-Identifier: Apache-2.0

package configmaps

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/messages"
)

func TestTranslationsSkipOnlyInvalidMessages(t *testing.T) {
	const full = "spawnery.join.full: '%s ist voll.'\n"
	for name, tc := range map[string]struct {
		files    map[string]string
		fallback string
		wantText string // the text that a player with a German client sees
		want     []string
	}{
		"YAML":                         {files: map[string]string{"de_de.yaml": full}, wantText: "BedWars ist voll."},
		"YAML in a block":              {files: map[string]string{"de_de.yml": "spawnery.join.full: |-\n  %s\n  ist voll."}, wantText: "BedWars\nist voll."},
		"JSON":                         {files: map[string]string{"de_de.json": "{\n\t\"spawnery.join.full\": \"%s ist voll.\"\n}"}, wantText: "BedWars ist voll."},
		"a language":                   {files: map[string]string{"de.yaml": full}, wantText: "BedWars ist voll."},
		"a locale in another spelling": {files: map[string]string{"de-DE.YAML": full}, wantText: "BedWars ist voll."},
		"an empty key":                 {files: map[string]string{"de_de.yaml": ""}, wantText: "This round is full."},
		"the fallback":                 {files: map[string]string{"fr_fr.yaml": full}, fallback: "fr_fr", wantText: "BedWars ist voll."},
		"JSON with a byte-order mark":  {files: map[string]string{"de.json": "\uFEFF" + `{"spawnery.join.full": "%s ist überfüllt."}`}, wantText: "BedWars ist überfüllt."},
		"JSON in UTF-16": {
			files:    map[string]string{"de.json": "\xff\xfe" + strings.Join(strings.Split(`{"spawnery.join.full": "voll"}`, ""), "\x00") + "\x00"},
			wantText: "voll",
		},
		"JSON in Latin-1": {
			files: map[string]string{"de.json": "{\"spawnery.join.full\": \"\xfcberf\xfcllt\"}"}, wantText: "This round is full.",
			want: []string{`messages de.json: skipped: the file must be saved as UTF-8; write one line per message, such as spawnery.join.full: "%s is full."`},
		},
		"an unsupported tag": {
			files: map[string]string{"de.yaml": "spawnery.join.full: <font:uniform>voll"}, wantText: "voll",
			want: []string{`messages de.yaml: line 1: spawnery.join.full has unsupported, invalid or unmatched tags: "<font:uniform>"; ` +
				`correct or remove them, or write \< to show a < as text`},
		},
		"no keys": {
			files: map[string]string{}, wantText: "This round is full.",
			want: []string{"messages : the ConfigMap does not exist or has no keys; create it in the group's namespace"},
		},
		"an unknown message": {
			files: map[string]string{"de_de.yaml": "# Deutsch\nspawnery.join.voll: x\n" + full}, wantText: "BedWars ist voll.",
			want: []string{`messages de_de.yaml: line 2: unknown message key "spawnery.join.voll"`},
		},
		"an unknown message in JSON": {
			files: map[string]string{"de_de.json": `{"join": "x"}`}, wantText: "This round is full.",
			want: []string{`messages de_de.json: unknown message key "join"`},
		},
		"an argument out of range": {
			files: map[string]string{"de_de.yaml": "spawnery.join.full: '%2$s'"}, wantText: "This round is full.",
			want: []string{"messages de_de.yaml: line 1: spawnery.join.full: the text uses argument 2, but the message has only: group"},
		},
		"nested messages": {
			files: map[string]string{"de_de.yaml": "spawnery:\n  join.full: x\n" + full + "spawnery.join.none:\n"}, wantText: "BedWars ist voll.",
			want: []string{
				"messages de_de.yaml: line 1: spawnery: the value must be a string; write each key in full, without nesting",
				"messages de_de.yaml: line 4: spawnery.join.none: the value must be a string; write each key in full, without nesting",
			},
		},
		"a message twice": {
			files: map[string]string{"de_de.yaml": full + full}, wantText: "BedWars ist voll.",
			want: []string{"messages de_de.yaml: line 2: spawnery.join.full: the key is defined twice"},
		},
		"invalid YAML": {
			files: map[string]string{"de_de.yaml": "a: 'b", "de.yaml": full}, wantText: "BedWars ist voll.",
			want: []string{"messages de_de.yaml: skipped: yaml: found unexpected end of stream; write one line per message, such as spawnery.join.full: \"%s is full.\""},
		},
		"a list": {
			files: map[string]string{"de_de.yaml": "- a"}, wantText: "This round is full.",
			want: []string{"messages de_de.yaml: skipped: the file is not a mapping of message keys to texts; write one line per message, such as spawnery.join.full: \"%s is full.\""},
		},
		"a key that is not a locale": {
			files: map[string]string{"README.md": "x", "german.words.yaml": full}, wantText: "This round is full.",
			want: []string{
				"messages README.md: skipped: the key must be a locale followed by .yaml or .json, such as de_de.yaml",
				"messages german.words.yaml: skipped: the key must be a locale followed by .yaml or .json, such as de_de.yaml",
			},
		},
		"a locale twice": {
			files: map[string]string{"de_de.json": `{"spawnery.join.full": "eins"}`, "de_de.yaml": full}, wantText: "eins",
			want: []string{"messages de_de.yaml: skipped: key de_de.json already defines the locale de_de"},
		},
		"a fallback without translations": {
			files: map[string]string{"de_de.yaml": full}, fallback: "nl_nl", wantText: "BedWars ist voll.",
			want: []string{"messages : fallbackLocale is nl_nl, but that locale has no messages; add a key nl_nl.yaml"},
		},
		"the default fallback without translations": {files: map[string]string{"de_de.yaml": full}, fallback: "en_us", wantText: "BedWars ist voll."},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			writeConfigMap(t, dir, "messages", tc.files)
			r := newTestReader(t, dir)
			r.reload(&agentv1alpha1.ProxySettings{FallbackLocale: tc.fallback})
			if diff := cmp.Diff(tc.want, problemLines(r.Content())); diff != "" {
				t.Error(diff)
			}
			text := messages.Text(messages.JoinFull, protocol.Plain("BedWars"))
			got := r.Content().Translations.Render(messages.Languages{Player: "de_de", Fallback: tc.fallback}, text).String()
			if got != tc.wantText {
				t.Errorf("Render() = %q, want %q", got, tc.wantText)
			}
		})
	}
}
