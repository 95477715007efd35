// SPDX-License-Identifier: Apache-2.0

package messages

import (
	"regexp"
	"strconv"
	"strings"

	"golang.org/x/text/feature/plural"
	"golang.org/x/text/language"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

// pluralSyntax matches a plural placeholder such as %2${one=player|players}.
// It starts after the percent sign, and captures the argument's number and the forms.
const pluralSyntax = `([1-9])\$\{((?:(?:zero|one|two|few|many)=[^|{}%]*\|)+[^|{}%]*)\}`

var (
	pluralPattern = regexp.MustCompile(`%` + pluralSyntax)
	pluralPrefix  = regexp.MustCompile(`^` + pluralSyntax)
)

// categories are the names of the CLDR plural categories.
var categories = map[plural.Form]string{
	plural.Zero: "zero", plural.One: "one", plural.Two: "two", plural.Few: "few", plural.Many: "many",
}

// selectForm picks the plural form for count from forms, such as "one=player|players", by the rules
// of lang. It returns the last form if count is not a whole number, or if no form is labeled with
// the plural category of count.
func selectForm(lang language.Tag, forms string, count protocol.Text) string {
	list := strings.Split(forms, "|")
	if n, err := strconv.ParseUint(count.Text, 10, 31); err == nil {
		category := categories[plural.Cardinal.MatchPlural(lang, int(n), 0, 0, 0, 0)]
		for _, form := range list[:len(list)-1] {
			if name, text, _ := strings.Cut(form, "="); name == category {
				return text
			}
		}
	}
	return list[len(list)-1]
}

// resolvePlurals replaces the plural placeholders of a built-in message with their English forms,
// because clients do not understand these placeholders.
func resolvePlurals(fallback string, arguments []protocol.Text) string {
	return pluralPattern.ReplaceAllStringFunc(fallback, func(placeholder string) string {
		match := pluralPattern.FindStringSubmatch(placeholder)
		var count protocol.Text
		if index := int(match[1][0] - '1'); index < len(arguments) {
			count = arguments[index]
		}
		return selectForm(language.English, match[2], count)
	})
}
