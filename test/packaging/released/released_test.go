// SPDX-License-Identifier: Apache-2.0

//go:build released

// Package released_test rebuilds the last released commit and compares the result with the stored
// release.
package released_test

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spawnery/spawnery-operator/hack/release/store"
)

// exitCommitMissing is the exit code of hack/released.sh when the clone lacks the commit.
const exitCommitMissing = 3

func TestReleasedCommitRebuildsRecordedImage(t *testing.T) {
	record := lastRecord(t)
	folder := build(t, record.Version)
	image, err := store.ReadImage(filepath.Join(folder, "operator.tar"))
	if err != nil {
		t.Fatal(err)
	}
	if os.Getenv("IMAGE_PLATFORMS") != "all" && image.Platforms != nil {
		t.Error("all platforms were built, want only the host's, because each other one costs five CPU minutes")
	}
	goVersion := read(t, filepath.Join(folder, "go"))
	if goVersion != record.Go {
		t.Logf("%s was built with %s and rebuilt with %s, so the programs and the digest are not compared", record.Version, record.Go, goVersion)
	}
	for _, difference := range record.Differences(image, goVersion) {
		t.Error(difference)
	}
	if digest := read(t, filepath.Join(folder, "digest")); digest != image.Digest {
		t.Errorf("digest file = %s, want the image's digest %s", digest, image.Digest)
	}
}

func TestReleasedCommitRebuildsStoredBundle(t *testing.T) {
	record := lastRecord(t)
	// hack/released.sh compares them too, but only when it builds.
	sums, err := store.Checksums(filepath.Join(build(t, record.Version), "bundle"))
	if err != nil {
		t.Fatal(err)
	}
	if len(sums) != len(record.Bundle) {
		t.Errorf("%d files are stored, but %d were rebuilt", len(record.Bundle), len(sums))
	}
	for name, sum := range record.Bundle {
		if sums[name] != sum {
			t.Errorf("%s: stored checksum %s, rebuilt checksum %s", name, sum, sums[name])
		}
	}
}

func TestMissingCommitErrorExplainsHowToFetch(t *testing.T) {
	record := lastRecord(t)
	clone := t.TempDir()
	for _, file := range []string{"hack/released.sh", "hack/release-field.sh", "hack/rebuild.sh", "bundles/" + record.Version + ".json"} {
		content, err := os.ReadFile(filepath.Join("../../..", file))
		if err != nil {
			t.Fatal(err)
		}
		if err := os.MkdirAll(filepath.Dir(filepath.Join(clone, file)), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(clone, file), content, 0o755); err != nil {
			t.Fatal(err)
		}
	}
	if output, err := exec.CommandContext(t.Context(), "git", "-C", clone, "init", "-q").CombinedOutput(); err != nil {
		t.Fatalf("%s: %v", output, err)
	}
	output, err := runReleasedScript(t, clone, record.Version)
	if code := exitCode(err); code != exitCommitMissing {
		t.Errorf("exit code = %d, want %d", code, exitCommitMissing)
	}
	if !strings.Contains(output, record.Commit) || !strings.Contains(output, "git fetch --unshallow") {
		t.Errorf("output = %q, want the commit and the command to fetch it", output)
	}
}

func TestUnknownVersionIsRejected(t *testing.T) {
	output, err := runReleasedScript(t, "../../..", "99.0.0")
	if code := exitCode(err); code != 1 {
		t.Errorf("exit code = %d, want 1", code)
	}
	if !strings.Contains(output, "99.0.0 is not stored; there are: ") || !strings.Contains(output, lastRecord(t).Version+".json") {
		t.Errorf("output = %q, want a list of the stored versions", output)
	}
}

func TestUnknownPlatformsAreRejected(t *testing.T) {
	output, err := runReleasedScript(t, "../../..", lastRecord(t).Version, "IMAGE_PLATFORMS=arm64")
	if want := "IMAGE_PLATFORMS must be host or all"; exitCode(err) != 1 || !strings.Contains(output, want) {
		t.Errorf("output = %q, %v, want exit code 1 and %q", output, err, want)
	}
}

// lastRecord returns the record of the last stored version.
func lastRecord(t *testing.T) *store.Record {
	t.Helper()
	versions, err := store.Versions("../../../bundles")
	if err != nil || len(versions) == 0 {
		t.Fatalf("%d versions are stored: %v", len(versions), err)
	}
	record, err := store.ReadRecord("../../../bundles", versions[len(versions)-1])
	if err != nil {
		t.Fatal(err)
	}
	return record
}

// build rebuilds a version, or reuses an earlier build, and returns its folder.
func build(t *testing.T, version string) string {
	t.Helper()
	bin := os.Getenv("SPAWNERY_TEST_BIN")
	if bin == "" {
		t.Fatal("needs built tools: make test-released")
	}
	output, err := runReleasedScript(t, "../../..", version, "BIN="+bin)
	switch {
	case exitCode(err) == exitCommitMissing:
		t.Skip(strings.TrimSpace(output))
	case err != nil:
		t.Fatalf("%s: %v", output, err)
	}
	return filepath.Join(bin, "released", version)
}

// runReleasedScript runs hack/released.sh in a tree and returns its combined output.
func runReleasedScript(t *testing.T, tree, version string, env ...string) (string, error) {
	t.Helper()
	command := exec.CommandContext(t.Context(), "hack/released.sh", version)
	command.Dir = tree
	command.Env = append(os.Environ(), env...)
	output, err := command.CombinedOutput()
	return string(output), err
}

func exitCode(err error) int {
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		return exit.ExitCode()
	}
	return 0
}

func read(t *testing.T, file string) string {
	t.Helper()
	content, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return strings.TrimSpace(string(content))
}
