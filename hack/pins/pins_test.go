// SPDX-License-Identifier: Apache-2.0

// Package pins_test holds the modules of the tools to the operator's libraries.
package pins_test

import (
	"encoding/json"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
)

// Another version of anything below client-go has all of it compiled once more,
// which takes minutes and fails nothing else.
func TestToolsShareTheOperatorsBuildOfClientGo(t *testing.T) {
	below := strings.Fields(string(run(t, "list", "-deps", "-f", "{{with .Module}}{{.Path}}{{end}}", "k8s.io/client-go/informers")))
	ours := pins(t, ".")
	for _, module := range []string{"tools/kube", "tools/olm", "tools/operator-sdk"} {
		theirs := pins(t, module)
		if theirs["k8s.io/client-go"] == "" {
			t.Errorf("%s pins no client-go", module)
		}
		for path, version := range theirs {
			if slices.Contains(below, path) && version != ours[path] {
				t.Errorf("%s has %s %s; run: go get -C %[1]s %[2]s@%[4]s", module, path, version, ours[path])
			}
		}
	}
}

// pins are the versions that a module requires, by path.
func pins(t *testing.T, module string) map[string]string {
	t.Helper()
	var file struct {
		Require []struct{ Path, Version string }
	}
	if err := json.Unmarshal(run(t, "mod", "edit", "-json", module+"/go.mod"), &file); err != nil {
		t.Fatal(err)
	}
	// go test keeps a result until a file changes that the test itself looked at.
	if _, err := os.Stat("../../" + module + "/go.mod"); err != nil {
		t.Fatal(err)
	}
	versions := map[string]string{}
	for _, required := range file.Require {
		versions[required.Path] = required.Version
	}
	return versions
}

// run is what go prints at the root of the project.
func run(t *testing.T, args ...string) []byte {
	t.Helper()
	command := exec.CommandContext(t.Context(), "go", args...)
	command.Dir, command.Stderr = "../..", t.Output()
	out, err := command.Output()
	if err != nil {
		t.Fatalf("go %s: %v", strings.Join(args, " "), err)
	}
	return out
}
