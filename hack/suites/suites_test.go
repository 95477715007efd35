// SPDX-License-Identifier: Apache-2.0

// Package suites_test checks that every test file has the build tag of its suite, and that the linter sees it.
//
// make test-unit runs the files without a build tag. "hack/run-tests.sh TAG" runs those with that tag.
package suites_test

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var project = os.DirFS("../..")

// besideUnitTests lists the files that have a tag although the rest of their folder has none.
var besideUnitTests = []string{
	"cmd/agent/backup_test.go", "internal/cli/files/sftp_clients_test.go", "internal/rbacaudit/markers_test.go", "test/cluster/cluster_test.go",
	"test/stored/snapshots_test.go",
}

// platformConstraints are the build constraints that do not name a suite.
var platformConstraints = []string{"linux", "unix", "race", "!race", "!purego"}

type testFile struct {
	path, folder, tag, text string
}

func TestEveryFileHasTheTagOfItsSuite(t *testing.T) {
	files, tags := testFiles(t), map[string]string{}
	files = slices.DeleteFunc(files, func(file testFile) bool { return file.tag != "" && slices.Contains(besideUnitTests, file.path) })
	for _, file := range files {
		if file.tag != "" {
			tags[file.folder] = file.tag
		}
	}
	startsAPIServer := regexp.MustCompile(`\btestenv\.Start`)
	for _, file := range files {
		if want := tags[file.folder]; file.tag != want {
			t.Errorf("%s needs the line //go:build %s, like other tests in its folder", file.path, want)
		} else if want == "" && startsAPIServer.MatchString(file.text) {
			t.Errorf("%s starts an API server, so it needs the line //go:build envtest", file.path)
		}
	}
}

func TestLinterSeesEveryFile(t *testing.T) {
	tags := strings.Fields(find(`build-tags:\n((?: +- .*\n)+)`, read(t, ".golangci.yml")))
	for _, file := range testFiles(t) {
		if file.tag != "" && !slices.Contains(tags, file.tag) {
			t.Errorf("%s: add %s to build-tags in .golangci.yml", file.path, file.tag)
		}
	}
}

func testFiles(t *testing.T) []testFile {
	t.Helper()
	var files []testFile
	ignored := regexp.MustCompile(`^(bin|dist|catalog|\..+)$|/(testdata|node_modules|target)$`)
	err := fs.WalkDir(project, ".", func(name string, entry fs.DirEntry, err error) error {
		if err == nil && entry.IsDir() && ignored.MatchString(name) {
			return fs.SkipDir
		}
		if strings.HasSuffix(name, "_test.go") {
			file := testFile{path: name, folder: path.Dir(name), text: read(t, name)}
			if tag := find(`(?m)^//go:build (.*)`, file.text); !slices.Contains(platformConstraints, tag) {
				file.tag = tag
			}
			files = append(files, file)
		}
		return err
	})
	if err != nil || len(files) == 0 {
		t.Fatalf("found %d test files: %v", len(files), err)
	}
	return files
}

// find returns the first group of the first match, or "".
func find(pattern, text string) string {
	if match := regexp.MustCompile(pattern).FindStringSubmatch(text); match != nil {
		return match[1]
	}
	return ""
}

func read(t *testing.T, name string) string {
	t.Helper()
	content, err := fs.ReadFile(project, name)
	if err != nil {
		t.Fatal(err)
	}
	return string(content)
}
