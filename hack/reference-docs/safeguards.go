// SPDX-License-Identifier: Apache-2.0

package main

import (
	"cmp"
	"fmt"
	"os"
	"regexp"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/manager/starts"
	"github.com/spawnery/spawnery-operator/internal/world/preflight"
)

const rulesHead = "<!-- This table is generated from internal/world/preflight/rules.go by make docs. -->\n"

var rulesTable = regexp.MustCompile(regexp.QuoteMeta(rulesHead) + `(\|.*\n)*`)

// safeguardsPage returns a page of the manual with the current rules in its table.
func safeguardsPage(file string) (string, error) {
	page, err := os.ReadFile(file)
	if err != nil || !rulesTable.Match(page) {
		return "", cmp.Or(err, fmt.Errorf("%s lacks the line %s", file, rulesHead))
	}
	var table strings.Builder
	table.WriteString(rulesHead + "| cause | result |\n|---|---|\n")
	for _, rule := range preflight.Rules {
		result := "a backup or a copy"
		if rule.Cause != "" {
			result = "`" + starts.Reason(preflight.Hold{Cause: rule.Cause}) + "`"
		}
		fmt.Fprintf(&table, "| %s | %s |\n", rule.When, result)
	}
	return rulesTable.ReplaceAllLiteralString(string(page), table.String()), nil
}
