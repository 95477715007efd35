// SPDX-License-Identifier: Apache-2.0

// Package pins_test checks that the tool modules pin the same library versions as the operator.
package pins_test

import (
	"encoding/json"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
)

// If a tool pins another version of any dependency of client-go, all of client-go is compiled a
// second time. That takes minutes, and no other test would notice it.
func TestToolsPinSameClientGoDependencies(t *testing.T) {
	dependencies := strings.Fields(string(runGo(t, "list", "-deps", "-f", "{{with .Module}}{{.Path}}{{end}}", "k8s.io/client-go/informers")))
	operatorVersions := requiredVersions(t, ".")
	for _, module := range []string{"tools/kube", "tools/olm", "tools/operator-sdk"} {
		toolVersions := requiredVersions(t, module)
		if toolVersions["k8s.io/client-go"] == "" {
			t.Errorf("%s pins no client-go", module)
		}
		for path, version := range toolVersions {
			if slices.Contains(dependencies, path) && version != operatorVersions[path] {
				t.Errorf("%s has %s %s; run: go get -C %[1]s %[2]s@%[4]s", module, path, version, operatorVersions[path])
			}
		}
	}
}

// tools/crdify uses the Kubernetes API types without client-go.
func TestCrdifyPinsSameLibraries(t *testing.T) {
	operatorVersions := requiredVersions(t, ".")
	toolVersions := requiredVersions(t, "tools/crdify")
	for path := range strings.FieldsSeq(string(runGo(t, "list", "-deps", "-f", "{{with .Module}}{{.Path}}{{end}}",
		"k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"))) {
		if toolVersions[path] != operatorVersions[path] {
			t.Fatalf("tools/crdify has %s %s; run: go get -C tools/crdify %[1]s@%[3]s", path, toolVersions[path], operatorVersions[path])
		}
	}
}

// make test-restic must run the version that backups use by default.
func TestResticIsThatOfTheDefaultImage(t *testing.T) {
	_, tag, _ := strings.Cut(podspec.DefaultResticImage, ":")
	if got := requiredVersions(t, "tools/restic")["github.com/restic/restic"]; got != "v"+tag {
		t.Errorf("tools/restic has restic %s; run: go get -C tools/restic github.com/restic/restic@v%s", got, tag)
	}
}

// requiredVersions returns the versions that a module requires, by module path.
func requiredVersions(t *testing.T, module string) map[string]string {
	t.Helper()
	var file struct {
		Require []struct{ Path, Version string }
	}
	if err := json.Unmarshal(runGo(t, "mod", "edit", "-json", module+"/go.mod"), &file); err != nil {
		t.Fatal(err)
	}
	// Access go.mod so that a change to it runs the test again. go test invalidates a cached result
	// only for files that the test process accessed.
	if _, err := os.Stat("../../" + module + "/go.mod"); err != nil {
		t.Fatal(err)
	}
	versions := map[string]string{}
	for _, required := range file.Require {
		versions[required.Path] = required.Version
	}
	return versions
}

// runGo runs the go command in the project root and returns its output.
func runGo(t *testing.T, args ...string) []byte {
	t.Helper()
	command := exec.CommandContext(t.Context(), "go", args...)
	command.Dir, command.Stderr = "../..", t.Output()
	out, err := command.Output()
	if err != nil {
		t.Fatalf("go %s: %v", strings.Join(args, " "), err)
	}
	return out
}
