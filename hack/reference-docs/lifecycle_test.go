// SPDX-License-Identifier: Apache-2.0

package main

import (
	"os"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/spawnery/spawnery-operator/internal/manager/phase"
)

func TestLifecycleReferenceIsUpToDate(t *testing.T) {
	written, err := os.ReadFile("../../docs/reference/server-lifecycle.md")
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(lifecyclePage(), string(written)); diff != "" {
		t.Errorf("run make docs (-rules +file):\n%s", diff)
	}
}

func TestLifecycleReferenceListsEveryRule(t *testing.T) {
	text := lifecyclePage()
	for _, r := range phase.Rules() {
		for _, from := range r.From {
			_, section, found := strings.Cut(text, "\n## "+string(from)+"\n")
			section, _, _ = strings.Cut(section, "\n## ")
			if !found || !strings.Contains(section, "| "+r.Name+" |") {
				t.Errorf("the section on %s lacks %q", from, r.Name)
			}
		}
	}
}
