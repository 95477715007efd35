// SPDX-License-Identifier: Apache-2.0

//go:build tiers

package tiers_test

import (
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func TestCIRunsTheFullFormOfEachShortenedTest(t *testing.T) {
	kinds := kindsIn(commandsOf(t, callsOfCI(t)))
	if !slices.Contains(kinds, "short") || !slices.Contains(kinds, "long") {
		t.Fatalf("CI runs %v, want both short and long", kinds)
	}
	long := argumentsOf(t, "long")
	if slices.ContainsFunc(long, func(argument string) bool { return strings.Contains(" -short -run -skip ", " "+argument+" ") }) {
		t.Fatalf("make test-long leaves tests out: %v", long)
	}
	for _, file := range filesWith(t, `testing\.Short()`, "*.go", ":!hack/tiers") {
		switch kind := kindOf(t, file); {
		case !strings.HasSuffix(file, "_test.go"):
			t.Errorf("%s looks at -short, so CI cannot know which packages it shortens; do that in their tests", file)
		case kind == "short" && !slices.Contains(long, "./"+path.Dir(file)):
			t.Errorf("make test-long leaves out %s", file)
		case !slices.Contains(kinds, kind):
			t.Errorf("%s has a short form, but CI does not run the kind %s", file, kind)
		}
	}
	if uses := findAll(`(?m)^[^#\n]*(-short)\b`, read(t, "hack/run-tests.sh")); len(uses) != 1 || !slices.Contains(argumentsOf(t, "short"), "-short") {
		t.Error("hack/run-tests.sh must pass -short for the kind short, and for no other")
	}
}

// argumentsOf returns the arguments that hack/run-tests.sh passes to gotestsum, which it replaces with a script.
func argumentsOf(t *testing.T, kind string) []string {
	t.Helper()
	bin := t.TempDir()
	if err := os.WriteFile(filepath.Join(bin, "gotestsum"), []byte("#!/bin/sh\necho \"$@\"\nexit 1\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	command := exec.CommandContext(t.Context(), "hack/run-tests.sh", kind)
	// BIN is relative to the project, and the parent of the root folder is the root folder.
	command.Dir, command.Env = root, append(os.Environ(), "BIN="+strings.Repeat("../", 32)+bin)
	output, _ := command.CombinedOutput()
	if !strings.Contains(string(output), " go test ") {
		t.Fatalf("hack/run-tests.sh %s did not call go test:\n%s", kind, output)
	}
	return strings.Fields(string(output))
}
