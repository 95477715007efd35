// SPDX-License-Identifier: Apache-2.0

package messages

import (
	"strings"
	"testing"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

func TestTranslationSelectsPluralFormByItsLanguage(t *testing.T) {
	const (
		german  = "%s %1${one=Spieler ist|Spieler sind} online"
		russian = "%s %1${one=игрок|few=игрока|игроков}"
	)
	for name, tc := range map[string]struct{ locale, template, count, want string }{
		"German singular":       {"de_de", german, "1", "1 Spieler ist online"},
		"German zero":           {"de_de", german, "0", "0 Spieler sind online"},
		"French zero":           {"fr", "%s %1${one=joueur|joueurs}", "0", "0 joueur"},
		"Russian one":           {"ru-RU", russian, "21", "21 игрок"},
		"Russian few":           {"ru_ru", russian, "3", "3 игрока"},
		"Russian default":       {"ru_ru", russian, "11", "11 игроков"},
		"unknown language":      {"qqqq_qq", german, "1", "1 Spieler sind online"},
		"not a number":          {"de_de", german, "?", "? Spieler sind online"},
		"negative number":       {"de_de", german, "-1", "-1 Spieler sind online"},
		"huge number":           {"de_de", german, "99999999999999999999", "99999999999999999999 Spieler sind online"},
		"empty form":            {"en_us", "%s seat%1${one=|s}", "1", "1 seat"},
		"before its argument":   {"de_de", "%1${one=ist|sind} %s", "2", "sind 2"},
		"inside a tag":          {"de_de", "<red>%1${one=ist|sind}</red>!", "1", "ist!"},
		"no plural placeholder": {"en_us", "%s players are online", "1", "1 players are online"},
		"braces are text":       {"en_us", "%s {one=a|b} ${one=a|b}", "1", "1 {one=a|b} ${one=a|b}"},
		"malformed is text":     {"en_us", "%1${a|b} %1${one=a} %1${one=a|b}", "1", "%1${a|b} %1${one=a} a"},
		"escaped":               {"en_us", "%%1${one=a|b}", "1", "%1${one=a|b}"},
	} {
		all := translations(t, map[string]map[Key]string{tc.locale: {CommandGlist: tc.template}})
		// The player's locale differs from the translation's locale. The plural rules of the
		// translation must apply.
		got := all.Render(Languages{Player: "ja_jp", Fallback: tc.locale}, Text(CommandGlist, protocol.Plain(tc.count))).String()
		if got != tc.want {
			t.Errorf("%s: Render() = %q, want %q", name, got, tc.want)
		}
	}
}

func TestBuiltInMessagesAreValidTemplates(t *testing.T) {
	for _, m := range All() {
		if err := (&Translations{}).Add("en_us", m.Key, m.Fallback); err != nil {
			t.Error(err)
		}
		if got := Text(m.Key).Fallback; strings.Contains(got, "${") {
			t.Errorf("%s: fallback = %q, want no plural placeholder", m.Key, got)
		}
	}
}
