// SPDX-License-Identifier: Apache-2.0

package notify

import (
	"os/exec"
	"strings"
	"testing"
)

// The manager's program includes this package. The linter checks only direct imports.
func TestTheNotifierDoesNotLinkKubectl(t *testing.T) {
	linked, err := exec.CommandContext(t.Context(), "go", "list", "-deps", ".").Output()
	if err != nil {
		t.Fatal(err)
	}
	if strings.Contains(string(linked), "k8s.io/cli-runtime/") {
		t.Error("k8s.io/cli-runtime is linked, and makes the operator's image larger; check the imports of cluster, overview and terminal")
	}
}
