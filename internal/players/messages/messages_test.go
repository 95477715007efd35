// SPDX-License-Identifier: Apache-2.0

package messages

import (
	"go/ast"
	"go/parser"
	"go/token"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

// constants returns the keys that messages.go declares.
func constants(t *testing.T) map[Key]bool {
	t.Helper()
	file, err := parser.ParseFile(token.NewFileSet(), "messages.go", nil, 0)
	if err != nil {
		t.Fatal(err)
	}
	keys := map[Key]bool{}
	ast.Inspect(file, func(n ast.Node) bool {
		spec, ok := n.(*ast.ValueSpec)
		if !ok || len(spec.Values) != 1 {
			return true
		}
		if typ, ok := spec.Type.(*ast.Ident); ok && typ.Name == "Key" {
			value, _ := strconv.Unquote(spec.Values[0].(*ast.BasicLit).Value)
			keys[Key(value)] = true
		}
		return true
	})
	return keys
}

func TestCatalogueMatchesConstants(t *testing.T) {
	want := constants(t)
	if len(want) < 30 {
		t.Fatalf("found %d constants, want at least 30", len(want))
	}
	got := map[Key]bool{}
	for _, m := range All() {
		if got[m.Key] {
			t.Errorf("%s is listed twice", m.Key)
		}
		got[m.Key] = true
	}
	for key := range want {
		if !got[key] {
			t.Errorf("%s has no text: add it to messages.json, and run make docs", key)
		}
	}
	for key := range got {
		if !want[key] {
			t.Errorf("%s has no constant: add a Key to messages.go, or remove it from messages.json", key)
		}
	}
}

func TestEveryFallbackUsesAtMostItsArguments(t *testing.T) {
	for _, m := range All() {
		if m.Fallback == "" || !strings.HasPrefix(string(m.Key), "spawnery.") {
			t.Errorf("%s: want a fallback and the key prefix spawnery.", m.Key)
		}
		if used := strings.Count(m.Fallback, "%s"); used > len(m.Arguments) {
			t.Errorf("%s uses %d arguments of %d", m.Key, used, len(m.Arguments))
		}
	}
}

func TestBuiltInMessagesUseSingularForOne(t *testing.T) {
	one, eleven := protocol.Plain("1"), protocol.Plain("11")
	for want, text := range map[string]protocol.Text{
		"11: 1 player, 1 free seat, 1 server":    Text(CommandListGroup, eleven, one, one, one),
		"1: 11 players, 1 free seat, 11 servers": Text(CommandListGroup, one, eleven, one, eleven),
		"  11: 1/1 players, 1 free seat, 11":     Text(CommandListServer, eleven, one, one, one, eleven),
		"1 player is online:":                    Text(CommandGlist, one),
		"Sent 1 player to 11.":                   Text(CommandSent, one, eleven),
	} {
		if got := text.String(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestTextReturnsTranslatableComponent(t *testing.T) {
	got := Text(JoinFull, protocol.Plain("BedWars"))
	want := protocol.Text{Translate: "spawnery.join.full", Fallback: "This round is full.", With: []protocol.Text{{Text: "BedWars"}}}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

func TestLegacyCodesBecomeComponents(t *testing.T) {
	for text, want := range map[string]protocol.Text{
		"A plain text & more": {Text: "A plain text & more"},
		"":                    {},
		"§aGreen §lbold§r no": {Extra: []protocol.Text{
			{Text: "Green ", Color: "green"}, {Text: "bold", Color: "green", Format: protocol.Bold}, {Text: " no"},
		}},
		"x§Cred": {Text: "x", Extra: []protocol.Text{{Text: "red", Color: "red"}}},
		"§zodd":  {Text: "odd"},
		"end§":   {Text: "end"},
		"§§a":    {Text: "a"},
	} {
		if diff := cmp.Diff(want, Markup(text)); diff != "" {
			t.Errorf("%q: %s", text, diff)
		}
	}
}

func TestTagsBecomeComponents(t *testing.T) {
	for text, want := range map[string]protocol.Text{
		"<gold>A network":        {Extra: []protocol.Text{{Text: "A network", Color: "gold"}}},
		"a<red>b</red>c":         {Text: "a", Extra: []protocol.Text{{Text: "b", Color: "red"}, {Text: "c"}}},
		"<RED>b</Red>":           {Extra: []protocol.Text{{Text: "b", Color: "red"}}},
		"<#12ABef>b":             {Extra: []protocol.Text{{Text: "b", Color: "#12abef"}}},
		"<color:dark_grey>b":     {Extra: []protocol.Text{{Text: "b", Color: "dark_gray"}}},
		"<c:#000000>b":           {Extra: []protocol.Text{{Text: "b", Color: "#000000"}}},
		"<b><i>x</b>y":           {Extra: []protocol.Text{{Text: "x", Format: protocol.Bold | protocol.Italic}, {Text: "y"}}},
		"<red><bold>x</bold>y":   {Extra: []protocol.Text{{Text: "x", Color: "red", Format: protocol.Bold}, {Text: "y", Color: "red"}}},
		"<red><bold>x<reset>y":   {Extra: []protocol.Text{{Text: "x", Color: "red", Format: protocol.Bold}, {Text: "y"}}},
		"one<newline>two<br>3":   {Text: "one\ntwo\n3"},
		`\<red>x`:                {Text: "<red>x"},
		"1 < 2 > 0 <3":           {Text: "1 < 2 > 0 <3"},
		"</red>x":                {Text: "</red>x"},
		"<#12345>x<>":            {Text: "<#12345>x<>"},
		"§a<bold>x":              {Extra: []protocol.Text{{Text: "x", Color: "green", Format: protocol.Bold}}},
		"<red>a§lb</red>c":       {Extra: []protocol.Text{{Text: "a", Color: "red"}, {Text: "b", Color: "red", Format: protocol.Bold}, {Text: "c"}}},
		"back\\slash":            {Text: "back\\slash"},
		"<red></red>":            {},
		"<yellow>Grüße <b>ß</b>": {Extra: []protocol.Text{{Text: "Grüße ", Color: "yellow"}, {Text: "ß", Color: "yellow", Format: protocol.Bold}}},
	} {
		if diff := cmp.Diff(want, Markup(text)); diff != "" {
			t.Errorf("%q: %s", text, diff)
		}
	}
}

func FuzzMarkupLosesNoPlainText(f *testing.F) {
	for _, seed := range []string{"<gold>A", "§", "\\<", "<", "a<b>", "\xff<red>§", "<gradient:red:blue:-1>a<rainbow:!3>b"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		got := Markup(text).String()
		if !strings.ContainsAny(text, "<§") && !strings.Contains(text, `\\`) && got != text {
			t.Errorf("%q became %q", text, got)
		}
		if len(got) > len(text) {
			t.Errorf("%q grew to %q", text, got)
		}
	})
}
