// SPDX-License-Identifier: Apache-2.0

package podspec_test

import (
	"testing"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
)

func TestSelectionChangesOnlyWithWhatIsCopied(t *testing.T) {
	type spec = v1alpha1.ServerGroupSpec
	base := podspec.SelectionOf(&v1alpha1.ServerGroup{}).Digest("")
	for name, test := range map[string]struct {
		change     func(*spec)
		subPath    string
		wantChange bool
	}{
		"exclude":    {func(s *spec) { s.Backup.Exclude = []string{"world"} }, "", true},
		"level-name": {func(s *spec) { s.Server.Properties = map[string]string{"level-name": "a"} }, "", true},
		"dataDir":    {func(s *spec) { s.Server.DataDir = "/srv" }, "", true},
		"subPath":    {func(*spec) {}, "a", true},
		"others":     {func(s *spec) { s.Image, s.Backup.Keep, s.Backup.Exclude = "new", 3, []string{} }, "", false},
	} {
		var group v1alpha1.ServerGroup
		test.change(&group.Spec)
		if changed := podspec.SelectionOf(&group).Digest(test.subPath) != base; changed != test.wantChange {
			t.Errorf("%s: changed = %t, want %t", name, changed, test.wantChange)
		}
	}
}
