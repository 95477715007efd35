// SPDX-License-Identifier: Apache-2.0

// Package suites_test checks that a make target runs every test file, and that the linter sees it.
//
// make test-unit runs the files without a build tag. "hack/run-tests.sh TAG" runs those with that tag.
package suites_test

import (
	"cmp"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var project = os.DirFS("../..")

// ownTargets maps the folders that are not selected by their tag to their make targets.
var ownTargets = map[string]string{
	"test/cluster":          "test-cluster",
	"test/e2e":              "e2e",
	"test/newkind":          "test-new-kind",
	"test/packaging/e2eolm": "e2e-olm",
	"tools/crdify":          "test-crd-upgrade",
	"tools/node/mkimage":    "test-mkimage",
}

// besideUnitTests lists the files that have a tag although the rest of their folder has none.
var besideUnitTests = []string{"cmd/agent/backup_test.go", "internal/rbacaudit/markers_test.go", "test/cluster/cluster_test.go"}

// platformConstraints are the build constraints that do not name a suite.
var platformConstraints = []string{"linux", "race", "!race", "!purego"}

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

func TestEveryFileBelongsToATarget(t *testing.T) {
	recipes := readRecipes(t)
	kinds := kindsInCI(t, recipes)
	for _, file := range testFiles(t) {
		switch target := ownTargets[file.folder]; {
		case target != "":
			if recipes[target] == "" {
				t.Errorf("%s: the target %s does not exist", file.path, target)
			}
		case strings.HasPrefix(file.path, "tools/"):
			t.Errorf("%s is in another module; give it a target, and add that to ownTargets", file.path)
		case !slices.Contains(kinds, cmp.Or(file.tag, "unit")):
			t.Errorf("%s: no part of make test-all calls hack/run-tests.sh %s", file.path, cmp.Or(file.tag, "unit"))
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

// readRecipes returns the commands of every make target.
func readRecipes(t *testing.T) map[string]string {
	t.Helper()
	included, err := fs.Glob(project, "hack/*.mk")
	if err != nil {
		t.Fatal(err)
	}
	recipes := map[string]string{}
	for _, name := range append(included, "Makefile") {
		for _, rule := range regexp.MustCompile(`(?m)^([\w-]+):.*\n((?:\t.*\n)+)`).FindAllStringSubmatch(read(t, name), -1) {
			recipes[rule[1]] = rule[2]
		}
	}
	return recipes
}

// kindsInCI returns the arguments that the parts of make test and make test-rest pass to hack/run-tests.sh.
func kindsInCI(t *testing.T, recipes map[string]string) []string {
	t.Helper()
	var kinds []string
	for _, variable := range []string{"TEST_PARTS", "REST_PARTS"} {
		parts := find(variable+` = ((?:.*\\\n)*.*)`, read(t, "Makefile"))
		for _, target := range regexp.MustCompile(`[\w-]+`).FindAllString(parts, -1) {
			kinds = append(kinds, strings.Fields(find(`hack/run-tests.sh (.*)`, recipes[target]))...)
		}
	}
	return kinds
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
