// SPDX-License-Identifier: Apache-2.0

// Package flags compares docs/reference/flags.md with the manager's help output.
package flags

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

const root = "../.."

var (
	flagInHelp = regexp.MustCompile(`(?m)^ +(?:-\w, )?--?([\w-]+)`)
	flagInPage = regexp.MustCompile("(?m)^\\| `--([\\w-]+)`")
)

func TestFlagsPageMatchesHelpOutput(t *testing.T) {
	if testing.Short() {
		t.Skip("the test builds the manager")
	}
	page, err := os.ReadFile(filepath.Join(root, "docs/reference/flags.md"))
	if err != nil {
		t.Fatal(err)
	}
	want := flagNames(flagInHelp, helpOutput(t, "."))
	if len(want) == 0 {
		t.Fatal("the help output has no flags")
	}
	if diff := cmp.Diff(want, flagNames(flagInPage, string(page))); diff != "" {
		t.Errorf("update docs/reference/flags.md (-program +page):\n%s", diff)
	}
}

func helpOutput(t *testing.T, command string) string {
	t.Helper()
	run := exec.CommandContext(t.Context(), "go", strings.Fields("run "+command+" --help")...)
	run.Dir = root
	// make test-race enables cgo, with which all libraries would be compiled again.
	run.Env = append(os.Environ(), "CGO_ENABLED=0")
	out, err := run.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", run, err, out)
	}
	return string(out)
}

func flagNames(pattern *regexp.Regexp, text string) []string {
	var found []string
	for _, match := range pattern.FindAllStringSubmatch(text, -1) {
		found = append(found, match[1])
	}
	slices.Sort(found)
	return found
}
