// SPDX-License-Identifier: Apache-2.0

// Package table aligns cells in columns.
package table

import (
	"strings"
	"text/tabwriter"
)

// Left aligns the cells to the left, like the output of kubectl get.
func Left(rows [][]string) string { return format(rows, 3, 0, "\n") }

// Right aligns the cells to the right, after at least one space.
func Right(rows [][]string) string { return format(rows, 1, tabwriter.AlignRight, "\t\n") }

func format(rows [][]string, padding int, flags uint, rowEnd string) string {
	var text strings.Builder
	columns := tabwriter.NewWriter(&text, 0, 0, padding, ' ', flags)
	for _, row := range rows {
		// A strings.Builder does not fail.
		_, _ = columns.Write([]byte(strings.Join(row, "\t") + rowEnd))
	}
	_ = columns.Flush()
	return text.String()
}
