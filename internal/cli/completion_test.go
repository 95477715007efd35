// SPDX-License-Identifier: Apache-2.0

package cli

import (
	"strings"
	"testing"
)

func TestProgramCompletesUnderTheNameThatKubectlLooksFor(t *testing.T) {
	line := strings.Join(Arguments([]string{"/usr/local/bin/kubectl_complete-spawnery", "ini"}), " ")
	if printed, err := runCommand(t, line, ""); err != nil || !strings.HasPrefix(printed, "init\t") {
		t.Errorf("output = %q, %v, want the command init", printed, err)
	}
	if got := Arguments([]string{"kubectl-spawnery", "init"}); len(got) != 1 || got[0] != "init" {
		t.Errorf("Arguments() = %q, want only init", got)
	}
}
