// SPDX-License-Identifier: Apache-2.0

//go:build tiers

package tiers_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"
)

// standIn replaces the project's Makefile. The target flaky fails if BROKEN is set.
const standIn = `nightly: ; @hack/nightly.sh
fail: ; @false
say: ; @echo 'ran $(TEXT)$(VERSION)'
flaky: ; @test -z '$(BROKEN)' && echo '2 passed, 0 failed' && echo 'the cluster is down'
hook: ; @$(HOOK)
`

// inRepository runs a script in a new git repository that has these parts and paths. The script can call commit.
func inRepository(t *testing.T, parts, paths, script string) (string, error) {
	t.Helper()
	project := t.TempDir()
	err := os.CopyFS(project, fstest.MapFS{
		"hack/nightly.sh":         {Data: []byte(read(t, "hack/nightly.sh")), Mode: 0o700},
		"hack/nightly.txt":        {Data: []byte(parts)},
		"hack/nightly-paths.txt":  {Data: []byte(paths)},
		"hack/nightly-passed.txt": {},
		"Makefile":                {Data: []byte(standIn)},
		"a/code":                  {Data: []byte("code")},
		"b/code":                  {},
	})
	if err != nil {
		t.Fatal(err)
	}
	command := exec.CommandContext(t.Context(), "bash", "-ec",
		"commit() { git add -A; git -c user.name=a -c user.email=a@example.com commit -qm message; }; git init -q; commit\n"+script)
	command.Dir, command.Env = project, []string{"PATH=" + os.Getenv("PATH")}
	output, err := command.CombinedOutput()
	return string(output), err
}

func TestNightlyRunsTheChosenParts(t *testing.T) {
	const parts = "# A comment.\nbad  fail\nbad  say TEXT=after\ngood  say TEXT='a && !b'\n"
	for name, tc := range map[string]struct {
		variables   string
		wantRuns    []string
		wantFailure bool
	}{
		"all rows run despite a failure":      {wantRuns: []string{"after", "a && !b"}, wantFailure: true},
		"PART selects a part":                 {variables: "PART=good", wantRuns: []string{"a && !b"}},
		"PASSED leaves parts out":             {variables: "PASSED=bad,good"},
		"PASSED overrides the record":         {variables: "PART=changed PASSED=bad", wantRuns: []string{"a && !b"}},
		"a release's version reaches no part": {variables: "PASSED=bad VERSION=9.9.9", wantRuns: []string{"a && !b"}},
		"a mistyped name runs nothing":        {variables: "PASSED=bda", wantFailure: true},
	} {
		t.Run(name, func(t *testing.T) {
			output, err := inRepository(t, parts, "bad a/\ngood b/\n", "make nightly "+tc.variables)
			if diff := cmp.Diff(tc.wantRuns, findAll(`(?m)^ran (.*)`, output)); diff != "" || (err != nil) != tc.wantFailure {
				t.Errorf("error: %v, runs (-want +got):\n%s\n%s", err, diff, output)
			}
		})
	}
}

const (
	twoParts = "a  hook say TEXT=a\nb  say TEXT=b flaky\n"
	twoPaths = "@shared  shared/\na  @shared a/ !a/*_test\nb  @shared\nb  b/ a/kept_test\n"
)

func TestNightlyRunsThePartsThatAreOutOfDate(t *testing.T) {
	// Both parts have passed before each script.
	for name, tc := range map[string]struct {
		script string
		want   []string
	}{
		"no change":                    {"", nil},
		"a committed record":           {"commit", nil},
		"a path of no part":            {"touch notes; commit", nil},
		"an excluded path":             {"touch a/code_test; commit", nil},
		"a path that one part keeps":   {"touch a/kept_test; commit", []string{"b"}},
		"a commit":                     {"echo new >a/code; commit", []string{"a"}},
		"an uncommitted change":        {"echo new >b/code", []string{"b"}},
		"a new file in a set":          {"mkdir shared; touch 'shared/ä b'", []string{"a", "b"}},
		"a file that moved away":       {"git mv a/code moved; commit", []string{"a"}},
		"a changed mode":               {"chmod +x a/code", []string{"a"}},
		"a binary file":                {`printf '\0' >b/code; commit`, []string{"b"}},
		"a changed row":                {"echo 'b hook' >>hack/nightly.txt; commit", []string{"b"}},
		"a rewritten history":          {"rm -rf .git; git init -q; commit", nil},
		"a second pass":                {"touch a/new b/new; commit; make nightly PART=changed", nil},
		"a pass on a dirty tree":       {"touch a/new; make nightly", nil},
		"a pass of an undone edit":     {"touch a/new; make nightly; rm a/new", []string{"a"}},
		"a deleted file":               {"rm b/code", []string{"b"}},
		"a second clone":               {"touch a/new; make nightly; touch b/new; commit; git clone -q --depth 1 file://$PWD .git/c; cd .git/c", []string{"b"}},
		"an edit during the run":       {"touch a/new; commit; HOOK='touch a/newer' make nightly", []string{"a"}},
		"an edit of no part during it": {"touch a/new; HOOK='touch notes' make nightly", nil},
		"a part that PASSED named":     {"touch a/new; commit; make nightly PASSED=a", []string{"a"}},
		"a failure after a change":     {"touch b/new; commit; ! BROKEN=1 make nightly", []string{"b"}},
		"a failure without a change":   {"! BROKEN=1 make nightly", []string{"b"}},
		"a failure in an undone edit":  {"touch b/new; ! BROKEN=1 make nightly; rm b/new", nil},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			output, err := inRepository(t, twoParts, twoPaths,
				"{ make nightly\n"+tc.script+"\n} >/dev/null\nhack/nightly.sh --changed | sed 's/^/listed /'; make nightly PART=changed")
			for _, verb := range []string{"listed", "ran"} {
				if diff := cmp.Diff(tc.want, findAll(`(?m)^`+verb+` (\w+)`, output)); diff != "" || err != nil {
					t.Errorf("error: %v, %s (-want +got):\n%s\n%s", err, verb, diff, output)
				}
			}
		})
	}
}

func TestANewVersionRequiresOnlyThePartsThatNameIt(t *testing.T) {
	project, err := filepath.Abs(root)
	if err != nil {
		t.Fatal(err)
	}
	// The sed command changes the bundle's base as `go run ./hack/release open` does. The last line
	// checks that the new version has reached each copied file other than the script.
	newVersion := `here=$PWD
		(cd '` + project + `'; cp --parents VERSION hack/generate.sh {sdk/java,examples/minestom}/pom.xml internal/cli/version/client.go config/manifests/bases/* "$here")
		commit; make nightly >/dev/null
		old=$(<VERSION); echo 99.0.0 >VERSION; hack/generate.sh java plugin
		sed -i "s/<$old'/<99.0.0'/; s/replaces: spawnery-operator.v/&9/" config/manifests/bases/*
		test "$(git diff --name-only -- ':!hack' | wc -l)" = 5
	`
	for name, tc := range map[string]struct {
		edit string
		want []string
	}{
		"the version alone": {"", []string{"bundle"}},
		"a Maven plugin":    {`sed -i 's|^        <version>|&9|' sdk/java/pom.xml`, []string{"bundle", "code"}},
		"an adjacent line":  {`sed -i 's|<minestom.version>|&9|' examples/minestom/pom.xml`, []string{"bundle", "code"}},
		"another constant":  {`echo 'const source = "a"' >>internal/cli/version/client.go`, []string{"bundle", "code"}},
		"the bundle's base": {`sed -i 's|minKubeVersion: |&9|' config/manifests/bases/*`, []string{"bundle", "code"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			output, err := inRepository(t, "bundle  say\ncode  say\n", "bundle  VERSION\ncode  config/ examples/ internal/ sdk/\n",
				newVersion+tc.edit+"\nhack/nightly.sh --changed")
			if diff := cmp.Diff(tc.want, findAll(`(?m)^(\w+)`, output)); diff != "" || err != nil {
				t.Errorf("error: %v, parts (-want +got):\n%s\n%s", err, diff, output)
			}
		})
	}
}

func TestNoChangeRequiresAScheduledPart(t *testing.T) {
	for command, want := range map[string][]string{
		"make nightly PART=changed": {"a"},
		"make nightly PART=c":       {"c"},
		"make nightly":              {"a", "c"},
	} {
		output, err := inRepository(t, "a  say TEXT=a\nc  say TEXT=c\n", "a  a/\nc  -\n", command)
		if diff := cmp.Diff(want, findAll(`(?m)^ran (.*)`, output)); diff != "" || err != nil {
			t.Errorf("%s: error: %v, runs (-want +got):\n%s\n%s", command, err, diff, output)
		}
	}
}

func TestNightlyReports(t *testing.T) {
	for name, tc := range map[string]struct{ script, want string }{
		"the record": {
			"make nightly; cat hack/nightly-passed.txt",
			`\na +[0-9a-f]{40} +\d+  ran a\nb +[0-9a-f]{40} +\d+  2 passed, 0 failed\n$`,
		},
		"the parts of a folder or of a new file": {"hack/nightly.sh --affected a ./shared/new notes", `^a: a\n./shared/new: a b\nnotes:\n$`},
		"a part without paths":                   {"echo 'c say' >>hack/nightly.txt; ! make nightly", `^The part c has no paths`},
		"an unknown set":                         {"echo 'a @typo' >>hack/nightly-paths.txt; ! make nightly", `does not define this set above a`},
	} {
		t.Run(name, func(t *testing.T) {
			if output, err := inRepository(t, twoParts, twoPaths, tc.script); err != nil || !regexp.MustCompile(tc.want).MatchString(output) {
				t.Errorf("error: %v, output:\n%s\nwant a match for %q", err, output, tc.want)
			}
		})
	}
}
