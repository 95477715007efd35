// SPDX-License-Identifier: Apache-2.0

//go:build tiers

package tiers_test

import (
	"os"
	"os/exec"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"
)

func TestNightlyRunsTheChosenParts(t *testing.T) {
	project := t.TempDir()
	err := os.CopyFS(project, fstest.MapFS{
		"hack/nightly.sh":  {Data: []byte(read(t, "hack/nightly.sh")), Mode: 0o700},
		"hack/nightly.txt": {Data: []byte("# A comment.\nbad  fail\nbad  say TEXT=after\ngood  say TEXT='a && !b'\n")},
		"Makefile":         {Data: []byte("nightly: ; @hack/nightly.sh\nfail: ; @false\nsay: ; @echo 'ran $(TEXT)$(VERSION)'\n")},
	})
	if err != nil {
		t.Fatal(err)
	}
	for name, tc := range map[string]struct {
		variables, wantRuns []string
		wantFailure         bool
	}{
		"all rows run despite a failure":      {wantRuns: []string{"after", "a && !b"}, wantFailure: true},
		"PART selects a part":                 {variables: []string{"PART=good"}, wantRuns: []string{"a && !b"}},
		"PASSED leaves parts out":             {variables: []string{"PASSED=bad,good"}},
		"a release's version reaches no part": {variables: []string{"PASSED=bad", "VERSION=9.9.9"}, wantRuns: []string{"a && !b"}},
		"a mistyped name runs nothing":        {variables: []string{"PASSED=bda"}, wantFailure: true},
	} {
		t.Run(name, func(t *testing.T) {
			command := exec.CommandContext(t.Context(), "make", append(tc.variables, "-C", project, "nightly")...)
			command.Env = []string{"PATH=" + os.Getenv("PATH")}
			output, err := command.CombinedOutput()
			if diff := cmp.Diff(tc.wantRuns, findAll(`(?m)^ran (.*)`, string(output))); diff != "" || (err != nil) != tc.wantFailure {
				t.Errorf("error: %v, runs (-want +got):\n%s\n%s", err, diff, output)
			}
		})
	}
}
