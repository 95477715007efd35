// SPDX-License-Identifier: Apache-2.0

package main

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	channels "github.com/spawnery/spawnery-operator/api/agent/v1alpha1/released"
	"github.com/spawnery/spawnery-operator/hack/release/store"
)

func TestUnreleasedEntriesMoveToNewVersion(t *testing.T) {
	const before = "# Changelog\n\nWords.\n\n## Unreleased\n\n### Added\n\n- One thing.\n\n## 0.1.0 - 2026-01-02\n\n- Old.\n"
	const want = "# Changelog\n\nWords.\n\n## Unreleased\n\n## 0.2.0 - 2026-03-04\n\n### Added\n\n- One thing.\n\n## 0.1.0 - 2026-01-02\n\n- Old.\n"
	got, err := cutChangelog(before, "0.2.0", "2026-03-04")
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("changelog (-want +got):\n%s", diff)
	}
	_, err = cutChangelog(got, "0.3.0", "2026-03-05")
	expectError(t, err, "no entry under Unreleased")
}

func TestUnreleasableChangelogIsRejected(t *testing.T) {
	cases := map[string]struct{ changelog, wantErr string }{
		"no heading":            {"# Changelog\n", `no heading "## Unreleased"`},
		"empty section":         {"## Unreleased\n", "no entry under Unreleased"},
		"headings only":         {"## Unreleased\n\n### Added\n", "no entry under Unreleased"},
		"only released entries": {"## Unreleased\n\n## 0.1.0 - 2026-01-02\n\n- Old.\n", "no entry under Unreleased"},
		"released twice":        {"## Unreleased\n\n- New.\n\n## 0.2.0 - 2026-01-02\n\n- Old.\n", "already has a section for 0.2.0"},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			_, err := cutChangelog(c.changelog, "0.2.0", "2026-03-04")
			expectError(t, err, c.wantErr)
		})
	}
}

func TestCheckFailsUntilTreeIsReady(t *testing.T) {
	r := newRepository(t)
	expectError(t, checkRelease(t.Context(), "0.2.0"), "")
	expectError(t, checkRelease(t.Context(), "0.1.0"), "0.1.0 is not higher than 0.1.0, which is released")
	r.write("main.go", "package main\n")
	expectError(t, checkRelease(t.Context(), "0.2.0"), "not committed; commit or stash them first:\n?? main.go")
	r.commit("main.go")
	r.write(nightlyRecord, "")
	expectError(t, checkRelease(t.Context(), "0.2.0"), "")
	if err := cutRelease("0.2.0", "2026-03-04"); err != nil {
		t.Fatal(err)
	}
	r.commit(versionFile, changelogFile)
	expectError(t, checkRelease(t.Context(), "0.3.0"), "no entry under Unreleased")
}

func TestCheckCommitRequiresReleaseOnMain(t *testing.T) {
	r := newRepository(t)
	before := r.git("rev-parse", "HEAD")
	expectError(t, checkCommit(t.Context(), "0.2.0", before), "no section for 0.2.0")
	r.git("switch", "-q", "-c", "side")
	if err := cutRelease("0.2.0", "2026-03-04"); err != nil {
		t.Fatal(err)
	}
	r.commit(versionFile, changelogFile)
	release := r.git("rev-parse", "HEAD")
	expectError(t, checkCommit(t.Context(), "0.2.0", release), "is not on the main branch")
	r.git("branch", "-f", "main", "side")
	expectError(t, checkCommit(t.Context(), "0.2.0", release), "")
	r.write(filepath.Join(storeFolder, "0.2.0", "file"), "")
	r.commit(storeFolder)
	expectError(t, checkCommit(t.Context(), "0.2.0", release), "0.2.0 is not higher than 0.2.0, which is released")
}

func TestOpenRequiresHigherVersion(t *testing.T) {
	newRepository(t)
	expectError(t, openVersion("0.1.0"), "not higher")
	if err := openVersion("0.2.0"); err != nil {
		t.Fatal(err)
	}
	if content, err := os.ReadFile(versionFile); err != nil || string(content) != "0.2.0\n" {
		t.Errorf("VERSION = %q, %v, want 0.2.0", content, err)
	}
}

// repository is a git repository in the test's working directory. Version 0.1.0 is stored in it.
type repository struct{ t *testing.T }

func newRepository(t *testing.T) repository {
	t.Helper()
	t.Chdir(t.TempDir())
	r := repository{t}
	r.git("init", "-q", "-b", "main")
	r.write(versionFile, "0.1.0\n")
	r.write(changelogFile, "# Changelog\n\n## Unreleased\n\n- New.\n\n## 0.1.0 - 2026-01-02\n\n- Old.\n")
	r.write(filepath.Join(storeFolder, "0.1.0", "file"), "")
	r.commit(".")
	return r
}

func (r repository) write(file, content string) {
	r.t.Helper()
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		r.t.Fatal(err)
	}
	if err := os.WriteFile(file, []byte(content), 0o644); err != nil {
		r.t.Fatal(err)
	}
}

func (r repository) commit(files ...string) {
	r.t.Helper()
	r.git(append([]string{"add"}, files...)...)
	r.git("-c", "user.name=a", "-c", "user.email=a@example.com", "-c", "commit.gpgsign=false", "commit", "-q", "-m", "message")
}

func (r repository) git(args ...string) string {
	r.t.Helper()
	output, err := git(r.t.Context(), args...)
	if err != nil {
		r.t.Fatal(err)
	}
	return strings.TrimSpace(output)
}

// expectError expects an error that contains want, or no error if want is empty.
func expectError(t *testing.T, err error, want string) {
	t.Helper()
	switch {
	case want == "" && err != nil:
		t.Errorf("unexpected error: %v", err)
	case want != "" && (err == nil || !strings.Contains(err.Error(), want)):
		t.Errorf("error = %v, want it to contain %q", err, want)
	}
}

func TestTheLastReleaseHasItsChannel(t *testing.T) {
	stored, err := store.Versions("../../" + storeFolder)
	if err != nil {
		t.Fatal(err)
	}
	withChannel, err := channels.Versions()
	if err != nil {
		t.Fatal(err)
	}
	if last := stored[len(stored)-1]; !slices.Contains(withChannel, last) {
		t.Errorf("%s was released, but its channel protocol is not in %s", last, channelFolder)
	}
}

func TestChannelCommandStoresTheProtocol(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := os.MkdirAll(channelFolder, 0o755); err != nil {
		t.Fatal(err)
	}
	if err := run(t.Context(), []string{"channel", "0.2.0"}); err != nil {
		t.Fatal(err)
	}
	content, err := os.ReadFile(filepath.Join(channelFolder, "0.2.0.json"))
	if err != nil || !strings.Contains(string(content), `"ProxySession"`) {
		t.Errorf("stored channel = %q, %v, want it to contain ProxySession", content, err)
	}
}
