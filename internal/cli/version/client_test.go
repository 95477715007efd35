// SPDX-License-Identifier: Apache-2.0

package version

import (
	"os"
	"strings"
	"testing"
)

func TestTheSourceVersionIsCurrent(t *testing.T) {
	content, err := os.ReadFile("../../../VERSION")
	if err != nil {
		t.Fatal(err)
	}
	if want := strings.TrimSpace(string(content)); source != want {
		t.Errorf("source = %s, want %s; run make generate", source, want)
	}
}

func TestEveryKindOfBuildHasAVersion(t *testing.T) {
	for module, want := range map[string]string{
		"":                                     source,
		"(devel)":                              source,
		"v1.2.3":                               "1.2.3",
		"v1.2.3-rc.1":                          "1.2.3-rc.1",
		"v0.0.0-20261226153142-48dcbca01234":   source + "+48dcbca01234",
		"v0.2.1-0.20261226153142-48dcbca01234": source + "+48dcbca01234",
	} {
		if got := fromModule(module); got != want {
			t.Errorf("fromModule(%q) = %q, want %q", module, got, want)
		}
	}
}
