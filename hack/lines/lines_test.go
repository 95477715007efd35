// SPDX-License-Identifier: Apache-2.0

// Package lines_test counts the long lines of the product. The linter checks only changed lines, and so needs
// the history. This test also works in a shallow clone.
package lines_test

import (
	"io/fs"
	"os"
	"regexp"
	"strings"
	"testing"
	"unicode/utf8"
)

const (
	// maxColumns is the line-length of lll in .golangci.yml.
	maxColumns = 160
	// longLines may only be lowered.
	longLines = 238
)

var (
	// exempt has the files that are not product code, and those that lll leaves out.
	exempt    = regexp.MustCompile(`_test\.go$|/testdata/|^internal/testing/|^api/v1alpha1/|^internal/manager/status/catalogue/`)
	generated = regexp.MustCompile(`(?m)^// Code generated .* DO NOT EDIT\.$`)
)

func TestTheNumberOfLongLinesNeverIncreases(t *testing.T) {
	project, found := os.DirFS("../.."), 0
	for _, root := range []string{"main.go", "api", "cmd", "controllers", "internal"} {
		err := fs.WalkDir(project, root, func(name string, _ fs.DirEntry, err error) error {
			if err != nil || !strings.HasSuffix(name, ".go") || exempt.MatchString(name) {
				return err
			}
			text, err := fs.ReadFile(project, name)
			found += countLong(string(text))
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	switch {
	case found > longLines:
		t.Errorf("%d lines have more than %d columns, and only %d may; wrap the lines that you have added", found, maxColumns, longLines)
	case found < longLines:
		t.Errorf("only %d lines are still too long; set longLines in hack/lines/lines_test.go to that number", found)
	}
}

func countLong(text string) int {
	count := 0
	for line := range strings.SplitSeq(text, "\n") {
		if utf8.RuneCountInString(line) > maxColumns {
			count++
		}
	}
	if count > 0 && generated.MatchString(text) {
		return 0
	}
	return count
}
