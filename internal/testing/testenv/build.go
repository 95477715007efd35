// SPDX-License-Identifier: Apache-2.0

package testenv

import (
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
)

// Build builds a main package, such as ./cmd/agent, into a file with the given name in a temporary
// folder. It returns the file's path.
func Build(t testing.TB, name, mainPackage string, flags ...string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), name)
	// go build links the program every time, but go run keeps it in the build cache. With -exec, go run
	// calls "cp PROGRAM FILE" and does not start the program.
	build := exec.CommandContext(t.Context(), "go", slices.Concat([]string{"run", "-exec=cp"}, flags, []string{mainPackage, file})...)
	build.Dir = Path(t)
	if output, err := build.CombinedOutput(); err != nil {
		t.Fatalf("building %s: %v\n%s", name, err, output)
	}
	return file
}
