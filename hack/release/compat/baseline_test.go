// SPDX-License-Identifier: Apache-2.0

package compat

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
)

func TestIdenticalBaselineIsStoredAsAlias(t *testing.T) {
	folder := t.TempDir()
	for _, step := range []struct{ name, line, wantAlias string }{
		{"0.1.0", "make build", ""},
		{"0.1.0", "make build", ""},
		{"abc1234", "make build", "0.1.0\n"},
		{"0.2.0", "make build", "0.1.0\n"},
		{"0.2.0", "make test", ""},
		{"def5678", "make build", "0.1.0\n"},
	} {
		baseline, lines := filepath.Join(folder, step.name), []string{step.line}
		if err := (&Surface{Lines: lines}).Store(baseline); err != nil {
			t.Fatal(err)
		}
		if alias, _ := os.ReadFile(baseline); string(alias) != step.wantAlias {
			t.Errorf("%s has the alias %q, want %q", step.name, alias, step.wantAlias)
		}
		if loaded, err := Load(baseline); err != nil || !slices.Equal(loaded.Lines, lines) {
			t.Errorf("Load(%s) = %v, %v, want the lines %q", step.name, loaded, err, lines)
		}
	}
}
