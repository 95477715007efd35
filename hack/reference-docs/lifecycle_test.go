// SPDX-License-Identifier: Apache-2.0

package main

import (
	"strings"
	"testing"

	"github.com/spawnery/spawnery-operator/internal/manager/phase"
)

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
