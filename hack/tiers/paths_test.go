// SPDX-License-Identifier: Apache-2.0

//go:build tiers

package tiers_test

import (
	"maps"
	"path"
	"slices"
	"strings"
	"testing"
)

func TestEveryPackageBelongsToAPart(t *testing.T) {
	// One file stands for its package. The second search replaces tests with other files.
	files := map[string]string{}
	for _, file := range slices.Concat(filesWith(t, "^package ", "*_test.go"), filesWith(t, "^package ", "*.go", ":!*_test.go")) {
		files[path.Dir(file)] = file
	}
	for file, parts := range affected(t, slices.Collect(maps.Values(files))...) {
		// The race detector runs on all packages, so that part would hide a missing path.
		belongs := slices.ContainsFunc(parts, func(part string) bool { return part != "race" })
		listed := slices.ContainsFunc(withoutPart, func(folder string) bool { return strings.HasPrefix(file, folder+"/") })
		if !belongs && !listed {
			t.Errorf("%s belongs to no part; add it to hack/nightly-paths.txt, or to withoutPart if only CI uses it", path.Dir(file))
		}
	}
}

func TestEveryFuzzTargetBelongsToItsPart(t *testing.T) {
	for file, parts := range affected(t, filesWith(t, "^func Fuzz", "internal/*_test.go")...) {
		if !slices.Contains(parts, "fuzz") {
			t.Errorf("add %s/ to the part fuzz in hack/nightly-paths.txt", path.Dir(file))
		}
	}
}

func TestEveryPathMatchesAFile(t *testing.T) {
	words := strings.Fields(strings.Join(findAll(`(?m)^[@\w-]+ +(.*)`, read(t, "hack/nightly-paths.txt")), " "))
	for _, word := range slices.Compact(slices.Sorted(slices.Values(words))) {
		if !strings.ContainsAny(word[:1], "@!-") && run(t, ".", "git", "ls-files", "--", word+"*") == "" {
			t.Errorf("%s matches no file in git; correct it in hack/nightly-paths.txt", word)
		}
	}
}

// affected returns the parts that depend on each file.
func affected(t *testing.T, files ...string) map[string][]string {
	t.Helper()
	parts := map[string][]string{}
	for line := range strings.Lines(run(t, ".", "hack/nightly.sh", append([]string{"--affected"}, files...)...)) {
		file, names, _ := strings.Cut(line, ":")
		parts[file] = strings.Fields(names)
	}
	if len(parts) != len(files) {
		t.Fatalf("hack/nightly.sh answered for %d of %d files", len(parts), len(files))
	}
	return parts
}
