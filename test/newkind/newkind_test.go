// SPDX-License-Identifier: Apache-2.0

//go:build newkind

// Package newkind_test runs make new-kind in a copy of the tree.
package newkind_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// kind is the kind that the tests add. Its name has two words and a plural in -ies, to test the
// names derived from it.
const kind = "TrialPolicy"

func TestKindIsAddedAndRegistered(t *testing.T) {
	tree := copyTree(t)
	tree.run("echo 'Work in progress.' >>README.md")
	output, err := tree.newKind(kind)
	if err != nil {
		t.Fatalf("%v\n%s", err, output)
	}
	for command, want := range map[string]string{
		"tail -n 1 README.md":                       "Work in progress.",
		"cat PROJECT":                               "kind: TrialPolicy",
		"cat api/v1alpha1/trialpolicy_types.go":     "type TrialPolicy struct",
		"cat api/v1alpha1/groupversion_info.go":     "&TrialPolicy{}, &TrialPolicyList{},",
		"cat api/v1alpha1/zz_generated.deepcopy.go": "func (in *TrialPolicy) DeepCopyObject()",
		"cat controllers/setup.go":                  "s.addTrialPolicy(),",
		"go list -deps .":                           "/controllers/trialpolicy\n",
		"bin/kustomize build config/crd":            "name: trialpolicies.spawnery.cloud",
		"bin/kustomize build config/rbac":           "- trialpolicies",
		"bin/kustomize build config/samples":        "kind: TrialPolicy",
		"cat docs/reference/api.md":                 "TrialPolicySpec",
		"cat bundle/manifests/*version.yaml":        "name: trialpolicies.spawnery.cloud",
	} {
		if !strings.Contains(tree.run(command), want) {
			t.Errorf("the output of %q lacks %q", command, want)
		}
	}
	// go list -export compiles every package without linking a program.
	tree.run("go list -export ./...")
	if got := tree.run("gofmt -l api controllers; git diff --name-only -- cmd internal main.go go.mod go.sum"); got != "" {
		t.Errorf("these files are not formatted, or must not change:\n%s", got)
	}

	_, steps, _ := strings.Cut(output, "steps are left")
	if !strings.Contains(steps, "rbacaudit") {
		t.Errorf("the remaining steps do not mention rbacaudit:\n%s", output)
	}
	for word := range strings.FieldsSeq(steps) {
		if strings.Contains(word, "/") {
			tree.run("ls " + strings.TrimRight(word, ".,"))
		}
	}
}

func TestInvalidKindChangesNothing(t *testing.T) {
	tree := copyTree(t)
	for bad, want := range map[string]string{
		"":                      "as in KIND=Arena",
		"backup":                "as in KIND=Arena",
		"World Backup":          "as in KIND=Arena",
		"Bäckup":                "as in KIND=Arena",
		strings.Repeat("B", 60): "at most 58 more",
		"Network":               "The kind Network already exists",
		"Servergroup":           "The kind Servergroup already exists",
		"Servers":               "The resource servers already exists",
		"BoostMode":             "already has a type",
		"Map":                   "is a Go keyword",
		"Pod":                   "pod_types.go already exists",
	} {
		tree.expectRejected(bad, want)
	}
}

func TestFailedRunChangesNothing(t *testing.T) {
	for damage, want := range map[string]string{
		"sed -i /kubebuilder:scaffold/d controllers/setup.go": "controllers/setup.go lacks the comment",
		"echo 'var _ = missing' >>controllers/setup.go":       "Compiling failed",
	} {
		tree := copyTree(t)
		tree.run(damage)
		tree.expectRejected(kind, want)
	}
}

// workTree is a git repository with a copy of the project's files in its index.
type workTree struct {
	t   *testing.T
	dir string
}

func copyTree(t *testing.T) workTree {
	t.Helper()
	if os.Getenv("SPAWNERY_TEST_BIN") == "" {
		t.Fatal("needs built tools: make test-new-kind")
	}
	tree := workTree{t, t.TempDir()}
	t.Setenv("COPY", tree.dir)
	t.Setenv("GOPROXY", "off")
	t.Setenv("MAKEFLAGS", "")
	workTree{t, filepath.Join("..", "..")}.run(
		`git ls-files -zco --exclude-standard | tar c --null -T - --ignore-failed-read | tar x -C "$COPY"`)
	tree.run(`git init -q && git add -A && mkdir bin && ln -s "$SPAWNERY_TEST_BIN"/* bin`)
	return tree
}

func (w workTree) run(script string) string {
	w.t.Helper()
	output, err := exec.CommandContext(w.t.Context(), "env", "-C", w.dir, "bash", "-eo", "pipefail", "-c", script).CombinedOutput()
	if err != nil {
		w.t.Fatalf("%s: %v\n%s", script, err, output)
	}
	return string(output)
}

// newKind runs the make target without its prerequisites, which are already built.
func (w workTree) newKind(name string) (string, error) {
	output, err := exec.CommandContext(w.t.Context(), "make", "-C", w.dir, "--no-print-directory",
		"-o", "tools", "-o", "protoc", "-o", "olm-tools", "new-kind", "BIN=bin", "KIND="+name).CombinedOutput()
	return string(output), err
}

func (w workTree) expectRejected(name, want string) {
	w.t.Helper()
	const state = "git diff; find . -name .git -prune -o -print | sort"
	before := w.run(state)
	output, err := w.newKind(name)
	if err == nil || !strings.Contains(output, want) {
		w.t.Errorf("KIND=%s: got %v, want an error with %q:\n%s", name, err, want, output)
	}
	if w.run(state) != before {
		w.t.Errorf("KIND=%s changed the tree:\n%s", name, w.run("git diff --stat; git ls-files -o --exclude-standard"))
	}
}
