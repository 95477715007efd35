// SPDX-License-Identifier: Apache-2.0

package messages

import (
	"strings"
	"testing"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

// styled writes each styled part of a text as [text color], with a * if it is bold.
func styled(text protocol.Text) string {
	var out strings.Builder
	out.WriteString(text.Text)
	for _, part := range text.Extra {
		if part.Color == "" && part.Format == 0 {
			out.WriteString(part.String())
			continue
		}
		out.WriteString("[" + strings.TrimSpace(part.String()+" "+part.Color))
		if part.Format&protocol.Bold != 0 {
			out.WriteString("*")
		}
		out.WriteString("]")
	}
	return out.String()
}

// test/peers compares many more texts with MiniMessage itself.
func TestMarkupOfCommonMOTDs(t *testing.T) {
	for markup, want := range map[string]string{
		"<color:#ff8800>Friday</color> Games":              "[Friday #ff8800] Games",
		"<c:gold>Friday</c> Games":                         "[Friday gold] Games",
		"<colour:'grey'>a</colour:grey>b":                  "[a gray]b",
		"<bold>Friday<!bold>Games</!bold>!":                "[Friday*]Games[!*]",
		"<b>a<b:false>b":                                   "[a*]b",
		"a<br/>b<red/>c</reset>":                           "a\nbc",
		`\\<red>a\\b`:                                      `\[a\b red]`,
		"§x§f§F§8§8§0§0Friday§l!":                          "[Friday #ff8800][! #ff8800*]",
		"<red><b>a§x§0§0§0§0§f§fb</b>c":                    "[a red*][b #0000ff][c red]",
		"<gradient:#000000:#0000c8>a🎮c</gradient>d":        "[a #000000][🎮 #000064][c #0000c8]d",
		"<gradient:#000000:#0000c8:#c80000>abc":            "[a #000000][b #0000c8][c #c80000]",
		"<gradient:#000000:#0000c8:0.5>abc":                "[a #000064][b #0000c8][c #000064]",
		"<gradient:#000000:#0000c8:-1>ab":                  "[a #0000c8][b #000000]",
		"<gradient:RED:blue>a":                             "[a #ff5555]",
		"<red><gradient>a<b>b":                             "[a #ffffff][b #000000*]",
		"<gradient:#000000:#0000c8>a<red>b</red>c":         "[a #000000][b red][c #0000c8]",
		"<gradient:#000000:#0000c8>a<rainbow>b</rainbow>c": "[a #000000][b #ff0000][c #0000c8]",
		"<gradient:#000000:#0000c8>a§lb§6c":                "[a #000000][b #000064*][c gold]",
		"<gradient></gradient><rainbow>":                   "",
		"<rainbow>ab</rainbow>c":                           "[a #ff0000][b #00ffff]c",
		"<rainbow:!>ab<reset>c":                            "[a #00ffff][b #ff0000]c",
		"<rainbow:5>ab":                                    "[a #00ffff][b #ff0000]",
	} {
		if got := styled(Markup(markup)); got != want {
			t.Errorf("%s is shown as %q, want %q", markup, got, want)
		}
		if problem := MarkupProblem(markup); problem != "" {
			t.Errorf("%s %s", markup, problem)
		}
	}
}

func TestUnsupportedTagsAreReported(t *testing.T) {
	for markup, want := range map[string]struct{ shown, reported string }{
		"<glod>a<glod>":                       {"<glod>a<glod>", `"<glod>";`},
		"<b>a</bold>":                         {"a</bold>", `"</bold>";`},
		"<#ff880>a":                           {"<#ff880>a", `"<#ff880>";`},
		"<color>a":                            {"<color>a", `"<color>";`},
		"<gradient:red>a":                     {"<gradient:red>a", `"<gradient:red>";`},
		"<gradient:red:0:blue>a":              {"<gradient:red:0:blue>a", `"<gradient:red:0:blue>";`},
		"<gradient:2><gradient:nan>":          {"<gradient:2><gradient:nan>", `"<gradient:2>", "<gradient:nan>";`},
		"<rainbow:-1>a":                       {"<rainbow:-1>a", `"<rainbow:-1>";`},
		"<shadow:red>a</shadow>":              {"a", `"<shadow:red>";`},
		"<hover:show_text:'<red>b'>a</hover>": {"a", `"<hover:show_text:'<red>b'>";`},
		"<p><q><r><s>":                        {"<p><q><r><s>", `"<r>" and 1 more;`},
	} {
		if shown, problem := Markup(markup).String(), MarkupProblem(markup); shown != want.shown || !strings.Contains(problem, want.reported) {
			t.Errorf("%s is shown as %q with the problem %q, want %+v", markup, shown, problem, want)
		}
	}
}

func TestDecorativeBracketsAreNoTags(t *testing.T) {
	for _, text := range []string{"<3 you >", "<<< Welcome >>>", "<---->", "<1.21>", "<it's here>", "a <b"} {
		if shown, problem := Markup(text).String(), MarkupProblem(text); shown != text || problem != "" {
			t.Errorf("%s is shown as %q with the problem %q", text, shown, problem)
		}
	}
}

func TestEscapedTextStaysText(t *testing.T) {
	const text = `<red>\<b>\\<rainbow>\`
	if got := styled(Markup(Escape(text))); got != text {
		t.Errorf("got %q, want %q", got, text)
	}
}

func TestGradientKeepsPlaceholdersWhole(t *testing.T) {
	const typed = "<red>%s</gradient>"
	for source, want := range map[string]string{
		"<gradient:#000000:#0000c8>a%s%%":              "[a #000000][" + typed + " #000064][% #0000c8]",
		"<gradient:#000000:#0000c8>%1$s%1${one=x|y z}": "[" + typed + " #000000][y z #0000c8]",
	} {
		all := translations(t, map[string]map[Key]string{"de": {JoinFull: source}})
		if got := styled(all.Render(Languages{Player: "de"}, Text(JoinFull, protocol.Plain(typed)))); got != want {
			t.Errorf("%s is shown as %q, want %q", source, got, want)
		}
	}
}

func TestTemplatesMayNameTheArgumentsOfCommands(t *testing.T) {
	for source, want := range map[string]bool{"/cloud send <player> <server>": false, "<font:uniform>a": true, "<pride>a": true, "<b>a</bold>": true} {
		if problem := TemplateProblem(source); (problem != "") != want {
			t.Errorf("%s has the problem %q, want one: %t", source, problem, want)
		}
	}
}

func TestLegacyStringUsesNamedColors(t *testing.T) {
	for markup, want := range map[string]string{
		"a<gold>b<b>c</gold>d":          "a§6b§6§lc§rd",
		"<gradient:#fe5050:#ff5a5a>abc": "§cabc",
		"<u>a":                          "§r§na",
	} {
		if got := LegacyString(Markup(markup)); got != want {
			t.Errorf("%s became %q, want %q", markup, got, want)
		}
	}
}
