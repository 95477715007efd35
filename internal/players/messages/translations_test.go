// SPDX-License-Identifier: Apache-2.0

package messages

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

func translations(t *testing.T, source map[string]map[Key]string) *Translations {
	t.Helper()
	all := &Translations{}
	for locale, texts := range source {
		for key, text := range texts {
			if err := all.Add(locale, key, text); err != nil {
				t.Fatal(err)
			}
		}
	}
	return all
}

func TestRenderPicksClosestLocale(t *testing.T) {
	all := translations(t, map[string]map[Key]string{
		"de_DE": {JoinFull: "de_de", JoinDenied: "de_de"},
		"de-ch": {JoinFull: "de_ch"},
		"fr":    {JoinFull: "fr", JoinNone: "fr"},
		"fr_ca": {JoinFull: "fr_ca"},
		"en_us": {JoinFull: "en_us", JoinNone: "en_us"},
		"empty": {},
	})
	const builtIn = "spawnery.join.none"
	for name, tc := range map[string]struct {
		own, fallback string
		key           Key
		want          string
	}{
		"exact locale":                         {"de_de", "en_us", JoinFull, "de_de"},
		"locale in another case":               {"DE_ch", "en_us", JoinFull, "de_ch"},
		"another region":                       {"de_at", "en_us", JoinDenied, "de_de"},
		"another region for one message":       {"de_ch", "en_us", JoinDenied, "de_de"},
		"language before another region":       {"fr_be", "en_us", JoinFull, "fr"},
		"exact region before the language":     {"fr_ca", "en_us", JoinFull, "fr_ca"},
		"language if the region lacks the key": {"fr_ca", "en_us", JoinNone, "fr"},
		"the fallback":                         {"nl_nl", "en_us", JoinFull, "en_us"},
		"the fallback for one message":         {"de_de", "en_us", JoinNone, "en_us"},
		"client locale not known yet":          {"", "en_us", JoinFull, "en_us"},
		"no translation in either locale":      {"nl_nl", "pt_br", JoinNone, builtIn},
		"the fallback's language":              {"nl_nl", "de_at", JoinDenied, "de_de"},
		"no fallback":                          {"nl_nl", "", JoinNone, builtIn},
	} {
		got := all.Render(Languages{Player: tc.own, Fallback: tc.fallback}, Text(tc.key))
		if shown := got.Translate + got.Text; shown != tc.want {
			t.Errorf("%s: got %q, want %q", name, shown, tc.want)
		}
	}
	if !all.Has("de_DE") || all.Has("de") || (*Translations)(nil).Has("de_de") {
		t.Error("Has() must be true only for a locale with translations")
	}
}

func TestRenderInsertsArguments(t *testing.T) {
	group := protocol.Text{Text: "BedWars", Color: "gold"}
	for name, tc := range map[string]struct {
		key       Key
		source    string
		arguments []protocol.Text
		want      protocol.Text
	}{
		"none": {JoinNone, "Nichts frei", nil, protocol.Text{Text: "Nichts frei"}},
		"one":  {JoinFull, "%s ist voll.", []protocol.Text{group}, protocol.Text{Extra: []protocol.Text{group, {Text: " ist voll."}}}},
		"in a style": {JoinFull, "Voll: <red><b>%s</b>!", []protocol.Text{group}, protocol.Text{
			Text: "Voll: ", Extra: []protocol.Text{{Color: "red", Format: protocol.Bold, Extra: []protocol.Text{group}}, {Text: "!", Color: "red"}},
		}},
		"in another order": {JoinFailed, "%2$s (%1$s)", []protocol.Text{{Text: "hub-1"}, {Text: "weg"}}, protocol.Text{
			Text: "weg", Extra: []protocol.Text{{Text: " ("}, {Text: "hub-1"}, {Text: ")"}},
		}},
		"a message as an argument": {Fallback, "%s: %s", []protocol.Text{{Text: "hub-1"}, Text(JoinNone)}, protocol.Text{
			Text: "hub-1", Extra: []protocol.Text{{Text: ": "}, {Text: "Nichts frei"}},
		}},
		"missing argument": {JoinFull, "voll: %s", nil, protocol.Text{Text: "voll: "}},
		"percent signs":    {JoinNone, "100%% oder 50 % %d", nil, protocol.Text{Text: "100% oder 50 % %d"}},
		"lines":            {JoinNone, "eins<newline>zwei", nil, protocol.Text{Text: "eins\nzwei"}},
	} {
		all := translations(t, map[string]map[Key]string{"de_de": {JoinNone: "Nichts frei"}})
		if err := all.Add("de_de", tc.key, tc.source); err != nil {
			t.Errorf("%s: %v", name, err)
		}
		got := all.Render(Languages{Player: "de_de"}, Text(tc.key, tc.arguments...))
		if diff := cmp.Diff(tc.want, got); diff != "" {
			t.Errorf("%s: %s", name, diff)
		}
	}
}

func TestRenderKeepsSurroundingComponents(t *testing.T) {
	all := translations(t, map[string]map[Key]string{"de_de": {JoinNone: "<red>Nichts", JoinHere: "Schon auf %s"}})
	text := protocol.Text{Text: "> ", Color: "gray", Extra: []protocol.Text{
		Text(JoinNone),
		{Translate: "block.stone", With: []protocol.Text{Text(JoinHere, protocol.Plain("hub"))}},
		{Text: "x", Click: protocol.Click{Action: protocol.RunCommand, Value: "/hub"}, Hover: new(Text(JoinNone))},
	}}
	want := protocol.Text{Text: "> ", Color: "gray", Extra: []protocol.Text{
		{Extra: []protocol.Text{{Text: "Nichts", Color: "red"}}},
		{Translate: "block.stone", With: []protocol.Text{{Text: "Schon auf ", Extra: []protocol.Text{{Text: "hub"}}}}},
		{Text: "x", Click: protocol.Click{Action: protocol.RunCommand, Value: "/hub"}, Hover: &protocol.Text{Extra: []protocol.Text{{Text: "Nichts", Color: "red"}}}},
	}}
	before := text.JSON(777)
	if diff := cmp.Diff(want, all.Render(Languages{Player: "de_de"}, text)); diff != "" {
		t.Error(diff)
	}
	if text.JSON(777) != before {
		t.Error("Render() modified its input")
	}
	if diff := cmp.Diff(text, all.Render(Languages{Player: "fr_fr"}, text)); diff != "" {
		t.Errorf("without a translation: %s", diff)
	}
}

func TestAddRejectsInvalidTemplates(t *testing.T) {
	for name, tc := range map[string]struct {
		key    Key
		source string
		want   string
	}{
		"unknown key":               {"spawnery.join.fulll", "x", `unknown message key "spawnery.join.fulll"`},
		"too many %s":               {JoinFull, "%s %s", "spawnery.join.full: the text uses argument 2, but the message has only: group"},
		"message without arguments": {JoinNone, "%s", "spawnery.join.none: the text uses argument 1, but the message has no arguments"},
		"index out of range":        {JoinFailed, "%3$s", "spawnery.join.failed: the text uses argument 3, but the message has only: server, reason"},
		"plural index out of range": {JoinFull, "%2${one=a|b}", "spawnery.join.full: the text uses argument 2, but the message has only: group"},
		"too long":                  {JoinNone, strings.Repeat("x", maxTemplateBytes+1), "spawnery.join.none: the text has 2049 bytes; the limit is 2048"},
		"too many placeholders":     {JoinFull, strings.Repeat("%1$s", maxPlaceholders+1), "spawnery.join.full: the text has more than 16 placeholders"},
	} {
		all := &Translations{}
		if err := all.Add("de_de", tc.key, tc.source); err == nil || err.Error() != tc.want {
			t.Errorf("%s: got %v, want %s", name, err, tc.want)
		}
		if all.Has("de_de") {
			t.Errorf("%s: the invalid template was added", name)
		}
	}
}

func TestRenderLimitsSizeOfNestedMessages(t *testing.T) {
	all := translations(t, map[string]map[Key]string{"de_de": {Fallback: strings.Repeat("%1$s%2$s", 8)}})
	bomb := protocol.Plain(strings.Repeat("x", 20_000))
	for range 60 {
		bomb = Text(Fallback, bomb, bomb)
	}
	if size := len(all.Render(Languages{Player: "de_de"}, bomb).JSON(777)); size > 4<<20 {
		t.Errorf("rendered size = %d bytes, want at most 4 MiB", size)
	}
}

func FuzzRenderKeepsPlainWords(f *testing.F) {
	for _, seed := range []string{"%s ist voll", "%1$s%%", "<red>%s</red>", "%", "%9$s", "§a%s", `a\\\b`} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, source string) {
		all := &Translations{}
		if all.Add("de_de", JoinFull, source) != nil {
			return
		}
		got := all.Render(Languages{Player: "de_de"}, Text(JoinFull, protocol.Plain("BedWars"))).String()
		if want := strings.ReplaceAll(source, `\\`, `\`); !strings.ContainsAny(source, "%<§") && got != want {
			t.Errorf("%q became %q, want %q", source, got, want)
		}
	})
}
