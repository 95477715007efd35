// SPDX-License-Identifier: Apache-2.0

// Package flags compares docs/reference/flags.md with the programs' help output.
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
	"github.com/spf13/pflag"
	"k8s.io/cli-runtime/pkg/genericclioptions"
)

const root = "../.."

var (
	flagInHelp = regexp.MustCompile(`(?m)^ +(?:-\w, )?--?([\w-]+)`)
	flagInPage = regexp.MustCompile("(?m)^\\| `--([\\w-]+)`")
)

func TestFlagsPageMatchesHelpOutput(t *testing.T) {
	page, err := os.ReadFile(filepath.Join(root, "docs/reference/flags.md"))
	if err != nil {
		t.Fatal(err)
	}
	for _, program := range []struct {
		heading, command string
		unlisted         []string
	}{
		{heading: "manager", command: "."},
		{heading: "agent", command: "./cmd/agent run"},
		{heading: "agent rcon", command: "./cmd/agent rcon"},
		{heading: "agent serve", command: "./cmd/agent serve"},
		{heading: "proxy", command: "./cmd/proxy"},
		{heading: "kubectl spawnery simulate", command: "./cmd/kubectl-spawnery simulate", unlisted: append(kubectlFlags(), "help")},
		{heading: "kubectl spawnery orphans", command: "./cmd/kubectl-spawnery orphans", unlisted: append(kubectlFlags(), "help")},
	} {
		t.Run(program.heading, func(t *testing.T) {
			want := slices.DeleteFunc(flagNames(flagInHelp, helpOutput(t, program.command)), func(name string) bool {
				return slices.Contains(program.unlisted, name)
			})
			if len(want) == 0 {
				t.Fatal("the help output has no flags")
			}
			_, section, _ := strings.Cut(string(page), "\n## "+program.heading+"\n")
			section, _, _ = strings.Cut(section, "\n## ")
			if diff := cmp.Diff(want, flagNames(flagInPage, section)); diff != "" {
				t.Errorf("update docs/reference/flags.md (-program +page):\n%s", diff)
			}
		})
	}
}

func helpOutput(t *testing.T, command string) string {
	t.Helper()
	run := exec.CommandContext(t.Context(), "go", strings.Fields("run "+command+" --help")...)
	run.Dir = root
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

// kubectlFlags returns the connection flags that every kubectl plugin has.
func kubectlFlags() []string {
	flags := pflag.NewFlagSet("kubectl", pflag.ContinueOnError)
	genericclioptions.NewConfigFlags(true).AddFlags(flags)
	var found []string
	flags.VisitAll(func(flag *pflag.Flag) { found = append(found, flag.Name) })
	return found
}
