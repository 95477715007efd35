// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// reportOf runs go test on a test function with that body.
func reportOf(t *testing.T, body string) report {
	t.Helper()
	dir := t.TempDir()
	source := "package p\n\nimport \"testing\"\n\nfunc TestA(t *testing.T) { " + body + " }\n"
	for name, content := range map[string]string{"go.mod": "module p\n\ngo 1.27\n", "p_test.go": source} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	// Most of these runs must fail. The report shows whether they do.
	output, _ := exec.CommandContext(t.Context(), "go", "test", "-C", dir, "-json", "-vet=off").Output()
	r, err := readReport(bytes.NewReader(output))
	if err != nil || len(r.outcomes) == 0 {
		t.Fatalf("reading the report: %v\n%s", err, output)
	}
	return r
}

func TestFailuresNameTheTestAndItsCause(t *testing.T) {
	if testing.Short() {
		t.Skip("runs go test")
	}
	rows := map[string]struct {
		body string
		want []string
	}{
		"a test that passes": {body: `t.Log("panic: only a word")`},
		"the first error with all its lines, without the log": {
			body: `t.Log("before"); t.Error("got 1\nwant 2"); t.Error("second\nerror")`,
			want: []string{"FAILED p/TestA: p_test.go:5: got 1 want 2"},
		},
		"a subtest without its parent": {
			body: `t.Run("b", func(t *testing.T) { t.Fatal("lost") })`,
			want: []string{"FAILED p/TestA/b: p_test.go:5: lost"},
		},
		"a parent with an error of its own": {
			body: `t.Run("b", func(t *testing.T) { t.Error("inner") }); t.Error("outer")`,
			want: []string{"FAILED p/TestA/b: p_test.go:5: inner", "FAILED p/TestA: p_test.go:5: outer"},
		},
		"a panic in another goroutine": {body: `go panic("stray"); select {}`, want: []string{"FAILED p: panic: stray"}},
		"a compile error":              {body: `missing()`, want: []string{"FAILED p: see the log above"}},
		"a long error": {
			body: `t.Error("` + strings.Repeat("ä", 2*maxFailureLength) + `")`,
			want: []string{string([]rune("FAILED p/TestA: p_test.go:5: " + strings.Repeat("ä", maxFailureLength))[:maxFailureLength])},
		},
	}
	for name, row := range rows {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if diff := cmp.Diff(row.want, reportOf(t, row.body).failures()); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}

func TestShortenCountsTheRest(t *testing.T) {
	failures := slices.Repeat([]string{"FAILED"}, maxFailures+2)
	want := append(slices.Clone(failures[:maxFailures]), "and 2 more")
	if diff := cmp.Diff(want, shorten(failures)); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
