// SPDX-License-Identifier: Apache-2.0

//go:build restic

package runner

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
)

func TestRestoredWorldKeepsItsSoftware(t *testing.T) {
	f := newFixture(t)
	want := serverspec.Software{Image: "game:1", Version: "1.21.4", Variables: map[string]string{"GENERIC_PACKS": "a, b"}}
	f.Spec.Software = want
	running := f.backUp()
	f.Spec.Software, f.WorldDir = serverspec.Software{}, t.TempDir()
	restored := f.expect(Restore(t.Context(), f.Config), "", "")
	resting := f.backUp()
	f.Spec.ListWorlds = true
	listed := Drill(t.Context(), f.Config)
	if diff := cmp.Diff([]serverspec.Software{want, want, want, want}, []serverspec.Software{running.Software, restored.Software, resting.Software, listed.Software}); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
