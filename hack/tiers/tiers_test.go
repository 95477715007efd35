// SPDX-License-Identifier: Apache-2.0

//go:build tiers

// Package tiers_test checks that CI or a part of make nightly runs every test. It asks make which
// commands the two tiers run, and asks the suites which specs those commands select.
package tiers_test

import (
	"cmp"
	"encoding/json"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/onsi/ginkgo/v2/types"
)

const root = "../.."

// ownCommands has the folders that hack/run-tests.sh does not select by their build tag, each with
// a pattern for the command that runs it.
var ownCommands = map[string]string{
	"test/cluster":          `-tags cluster \./test/cluster`,
	"test/e2e":              `hack/e2e\.sh`,
	"test/packaging/e2eolm": `hack/e2e-olm\.sh`,
	"tools/crdify":          `go test -C tools/crdify`,
	"tools/node/mkimage":    `hack/run-tests\.sh mkimage`,
}

func TestEveryTestIsInATier(t *testing.T) {
	commands := commandsOf(t, append(callsOfCI(t), findAll(`(?m)^[\w-]+ +(.*)`, read(t, "hack/nightly.txt"))...))
	t.Run("files", func(t *testing.T) { checkFiles(t, commands) })
	t.Run("tests that skip themselves", func(t *testing.T) { checkSkips(t, commands) })
	t.Run("end-to-end specs", func(t *testing.T) {
		var runs [][]string
		for _, variables := range findAll(`(.*) hack/e2e\.sh`, commands) {
			runs = append(runs, []string{"-selection", find(`RUN='(.*?)'`, variables), "-labels", find(`LABELS='(.*?)'`, variables)})
		}
		checkSpecs(t, "test/e2e", runs)
	})
	t.Run("specs with OLM", func(t *testing.T) {
		var runs [][]string
		for _, label := range findAll(`RUN='(.+)' hack/e2e-olm\.sh`, commands) {
			runs = append(runs, []string{"-ginkgo.label-filter", label})
		}
		checkSpecs(t, "test/packaging/e2eolm", runs)
	})
}

func callsOfCI(t *testing.T) []string {
	t.Helper()
	return findAll(`for target in (.*); do`, read(t, ".ci/run"))
}

// commandsOf returns what make would run for each list of arguments.
func commandsOf(t *testing.T, calls []string) string {
	t.Helper()
	var commands strings.Builder
	for ; len(calls) > 0; calls = calls[1:] {
		printed := run(t, ".", "env", "-u", "MAKEFLAGS", "bash", "-c", "make --dry-run "+calls[0])
		commands.WriteString(printed)
		for _, stages := range findAll(`hack/stages\.sh (.*)`, printed) {
			calls = append(calls, strings.NewReplacer("--lane", "", "--then", "", "idle:", "").Replace(stages))
		}
	}
	return commands.String()
}

// kindsIn returns the arguments of hack/run-tests.sh.
func kindsIn(commands string) []string {
	return strings.Fields(strings.Join(findAll(`hack/run-tests\.sh (.*)`, commands), " "))
}

// kindOf returns the kind of hack/run-tests.sh that selects a file.
func kindOf(t *testing.T, file string) string {
	t.Helper()
	tag := find(`(?m)^//go:build (.*)`, read(t, file))
	if tag == "" || !slices.Contains(strings.Split(strings.TrimSpace(run(t, ".", "hack/packages.sh", "tags")), ","), tag) {
		return "short"
	}
	return tag
}

func checkFiles(t *testing.T, commands string) {
	t.Helper()
	kinds := kindsIn(commands)
	for _, file := range testFiles(t) {
		kind := kindOf(t, file)
		switch own := ownCommands[path.Dir(file)]; {
		case own != "":
			if find("("+own+")", commands) == "" {
				t.Errorf("%s is in neither tier; add its target to hack/nightly.txt", file)
			}
		case strings.HasPrefix(file, "tools/"):
			t.Errorf("%s is in another module; give it a target, and add its command to ownCommands", file)
		case !slices.Contains(kinds, kind):
			t.Errorf("%s is in neither tier; add a target that calls hack/run-tests.sh %s to CI_PARTS or hack/nightly.txt", file, kind)
		}
	}
}

// checkSkips looks for tests that a tier selects, and that may still never run. Both tiers run as
// root, and CI also runs the full form of what -short skips.
func checkSkips(t *testing.T, commands string) {
	t.Helper()
	harmless := regexp.MustCompile(`testing\.Short\(\)|os\.Gete?uid\(\)`)
	for _, file := range testFiles(t) {
		conditions := slices.DeleteFunc(findAll(`(.*)\n\s*(?:[\w.]+\.)?Skip(?:f|Now)?\(`, read(t, file)), harmless.MatchString)
		switch listed := cmp.Or(exceptions[file], conditional[file]) != ""; {
		case len(conditions) > 0 && !listed:
			t.Errorf("%s skips a test; list the file in hack/tiers/exceptions_test.go", file)
		case len(conditions) == 0 && listed:
			t.Errorf("%s skips no test; remove the file from hack/tiers/exceptions_test.go", file)
		case !strings.Contains(commands, conditional[file]):
			t.Errorf("%s is in neither tier; it needs %q", file, conditional[file])
		}
	}
}

// checkSpecs makes a dry run of a suite with each list of flags, and reports the specs that none selects.
func checkSpecs(t *testing.T, folder string, runs [][]string) {
	t.Helper()
	program, report := filepath.Join(t.TempDir(), "suite"), filepath.Join(t.TempDir(), "report.json")
	run(t, folder, "go", "test", "-c", "-vet=off", "-ldflags=-s -w", "-tags", path.Base(folder), "-o", program)
	selected := map[string]bool{}
	for _, flags := range runs {
		run(t, folder, program, append(flags, "-ginkgo.dry-run", "-ginkgo.fail-on-empty", "-ginkgo.json-report", report)...)
		for _, spec := range readSpecs(t, report) {
			text := spec.FullText()
			selected[text] = selected[text] || spec.State == types.SpecStatePassed || exceptions[spec.ContainerHierarchyTexts[0]] != ""
		}
	}
	if len(selected) == 0 {
		t.Fatalf("no tier runs %s", folder)
	}
	for text, inTier := range selected {
		if !inTier {
			t.Errorf("the spec %q is in neither tier; give it a label that a row of hack/nightly.txt selects", text)
		}
	}
}

func readSpecs(t *testing.T, report string) types.SpecReports {
	t.Helper()
	content, err := os.ReadFile(report)
	if err != nil {
		t.Fatal(err)
	}
	var suites []types.Report
	if err := json.Unmarshal(content, &suites); err != nil || len(suites) != 1 {
		t.Fatalf("the report has %d suites: %v", len(suites), err)
	}
	return suites[0].SpecReports.WithLeafNodeType(types.NodeTypeIt)
}

func testFiles(t *testing.T) []string {
	t.Helper()
	return filesWith(t, "^package ", "*_test.go")
}

// filesWith returns the files among the paths in which a line matches the pattern, except for test data.
func filesWith(t *testing.T, pattern string, paths ...string) []string {
	t.Helper()
	return strings.Fields(run(t, ".", "git", append([]string{"grep", "--untracked", "-l", pattern, "--", ":!*/testdata/*"}, paths...)...))
}

// run runs a program in a folder of the project, and returns its output.
func run(t *testing.T, folder, program string, args ...string) string {
	t.Helper()
	command := exec.CommandContext(t.Context(), program, args...)
	command.Dir = filepath.Join(root, folder)
	output, err := command.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", command, err, output)
	}
	return string(output)
}

// findAll returns the first group of each match.
func findAll(pattern, text string) []string {
	var found []string
	for _, match := range regexp.MustCompile(pattern).FindAllStringSubmatch(text, -1) {
		found = append(found, match[1])
	}
	return found
}

func find(pattern, text string) string { return cmp.Or(findAll(pattern, text)...) }

func read(t *testing.T, name string) string {
	t.Helper()
	content, err := os.ReadFile(filepath.Join(root, name))
	if err != nil {
		t.Fatal(err)
	}
	return string(content)
}
