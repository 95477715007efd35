// SPDX-License-Identifier: Apache-2.0

package links

import (
	"os/exec"
	"strings"
	"testing"
)

func TestGeneratedFilesAreMarked(t *testing.T) {
	// git grep fails if it finds nothing. The generators in hack contain their headers, too.
	generated, err := exec.CommandContext(t.Context(), "git", "-C", root, "grep", "--untracked", "-lE",
		`^(//|#|<!--) (Code generated|Generated from) `, "--", ":!hack").Output()
	if err != nil {
		t.Fatalf("finding the generated files with git: %v", err)
	}
	args := append([]string{"-C", root, "check-attr", "linguist-generated", "--"}, strings.Fields(string(generated))...)
	attributes, err := exec.CommandContext(t.Context(), "git", args...).Output()
	if err != nil {
		t.Fatalf("reading their attributes: %v", err)
	}
	for line := range strings.Lines(string(attributes)) {
		if name, state, _ := strings.Cut(line, ": linguist-generated: "); state != "set\n" {
			t.Errorf("%s is generated; add it to .gitattributes", name)
		}
	}
}
