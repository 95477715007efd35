// SPDX-License-Identifier: Apache-2.0

//go:build imports

// Package imports_test checks the import rules in .golangci.yml. The linter does not warn when
// a rule's file pattern matches nothing, so moving a package can turn a rule off unnoticed.
package imports_test

import (
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

const (
	root   = "../.."
	module = "github.com/spawnery/spawnery-operator"
)

// violations has at least one forbidden import for each rule.
var violations = []struct{ rule, folder, imports string }{
	{"decisions-import-only-the-model", "internal/manager/plan/scaling", module + "/internal/manager/sessions"},
	{"decisions-import-only-the-model", "internal/manager/phase", "k8s.io/client-go"},
	{"decisions-have-no-side-effects", "internal/players/routing", "os"},
	{"plans-have-no-side-effects", "internal/manager/plan", "context"},
	{"plans-link-no-client", "internal/manager/plan", module + "/internal/manager/observe"},
	{"rendering-is-pure", "internal/manager/podspec", "k8s.io/client-go"},
	{"api-is-light", "api/v1alpha1", module + "/internal/channel"},
	{"shared-code-imports-no-program", "internal/objects/naming", module + "/internal/manager/sessions"},
	{"shared-code-imports-no-program", "internal/players/directory", module + "/internal/proxy/fleet"},
	{"minecraft-imports-no-files", "internal/minecraft/rcon", module + "/internal/gameconfig"},
	{"gameconfig-imports-no-world", "internal/gameconfig", module + "/internal/world/datadir"},
	{"manager-imports-no-other-program", "internal/manager/fallback", module + "/internal/proxy/fleet"},
	{"proxy-imports-no-other-program", "internal/proxy", module + "/internal/manager/sessions"},
	{"agent-imports-no-other-program", "internal/agent", module + "/internal/manager/sessions"},
	{"backup-imports-no-other-program", "internal/backup/runner", module + "/internal/manager/sessions"},
	{"plugin-imports-only-decisions", "internal/cli/why", module + "/internal/manager/sessions"},
	{"agent-and-proxy-are-light", "internal/proxy/player", "k8s.io/client-go"},
	{"no-upward-imports", "internal/manager/kube", module + "/controllers/network"},
	{"controllers-are-separate", "controllers/server", module + "/controllers/network"},
}

func TestEveryFilePatternNamesAnExistingFolder(t *testing.T) {
	patterns := regexp.MustCompile(`"!?\*\*/([^*"]+)/\*`).FindAllStringSubmatch(readConfig(t), -1)
	if len(patterns) == 0 {
		t.Fatal(".golangci.yml has no file patterns")
	}
	for _, pattern := range patterns {
		requireFolder(t, pattern[1])
	}
}

func TestForbiddenImportsFailTheLinter(t *testing.T) {
	linter, err := filepath.Abs(filepath.Join(root, "bin/lint"))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(linter); err != nil {
		t.Fatalf("%v; run make tools", err)
	}
	command := exec.CommandContext(t.Context(), linter, "run", "--enable-only=depguard", "--allow-parallel-runners", "./...")
	command.Dir = scratchModule(t)
	command.Env = append(os.Environ(), "GOLANGCI_LINT_CACHE="+t.TempDir())
	output, err := command.CombinedOutput()
	if err == nil {
		t.Error("the linter accepted the forbidden imports")
	}
	for _, v := range violations {
		want := fmt.Sprintf(`(?m)^%s/imports.go:.* import '%s' is not allowed from list '%s'`, v.folder, v.imports, v.rule)
		if !regexp.MustCompile(want).Match(output) {
			t.Errorf("rule %s allows %s to import %s; the linter printed:\n%s", v.rule, v.folder, v.imports, output)
		}
	}
}

// The linter sees only direct imports.
func TestPlansLinkNoKubernetesClient(t *testing.T) {
	output, err := exec.CommandContext(t.Context(), "go", "list", "-deps", module+"/internal/manager/plan/...").CombinedOutput()
	if err != nil || !strings.Contains(string(output), module+"/internal/manager/plan\n") {
		t.Fatalf("go list: %v\n%s", err, output)
	}
	if linked := regexp.MustCompile(`(?m)^(k8s.io/client-go|sigs.k8s.io/controller-runtime).*`).Find(output); linked != nil {
		t.Errorf("internal/manager/plan links %s; move what it needs to a package without a client, such as model", linked)
	}
}

// scratchModule writes a module that has the project's linter configuration and only the
// forbidden imports, and returns its folder.
func scratchModule(t *testing.T) string {
	t.Helper()
	files := map[string]string{
		".golangci.yml":      readConfig(t),
		"go.mod":             "module " + module + "\ngo 1.26\nrequire k8s.io/client-go v0.0.0\nreplace k8s.io/client-go => ./client-go\n",
		"client-go/go.mod":   "module k8s.io/client-go\n",
		"client-go/empty.go": "package stub\n",
	}
	for _, v := range violations {
		requireFolder(t, v.folder)
		name := v.folder + "/imports.go"
		files[name] = cmp.Or(files[name], "package stub\n") + fmt.Sprintf("\nimport _ %q\n", v.imports)
		if imported, ok := strings.CutPrefix(v.imports, module+"/"); ok {
			requireFolder(t, imported)
			files[imported+"/empty.go"] = "package stub\n"
		}
	}
	scratch := t.TempDir()
	for name, content := range files {
		path := filepath.Join(scratch, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return scratch
}

func readConfig(t *testing.T) string {
	t.Helper()
	content, err := os.ReadFile(filepath.Join(root, ".golangci.yml"))
	if err != nil {
		t.Fatal(err)
	}
	return string(content)
}

func requireFolder(t *testing.T, folder string) {
	t.Helper()
	if _, err := os.Stat(filepath.Join(root, folder)); err != nil {
		t.Errorf("an import rule names %s, which does not exist; update .golangci.yml and this test", folder)
	}
}
