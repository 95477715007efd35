// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"testing"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

func TestPrivateWorldsAreSelectedByTitle(t *testing.T) {
	group := &v1alpha1.ServerGroup{Spec: v1alpha1.ServerGroupSpec{
		Type: v1alpha1.GroupPersistent, Replicas: new(int32(3)), PrivateWorlds: v1alpha1.PrivateWorlds{MaxAwake: 1},
	}}
	group.Status.Worlds = []v1alpha1.WorldStatus{
		{Ordinal: new(int32(0)), State: v1alpha1.WorldUnassigned},
		{Ordinal: new(int32(1)), Title: "ada", LastStartSeconds: 4},
		{Ordinal: new(int32(2)), Title: "unvisited"},
	}
	if ordinal, err := ordinalOfTitle("islands", group, "ada"); err != nil || *ordinal != 1 || titleOfOrdinal(group, ordinal) != "ada" {
		t.Errorf("ordinal of ada = %v, %v, want 1", ordinal, err)
	}
	for _, title := range []string{"eve", "Ada"} {
		if _, err := ordinalOfTitle("islands", group, title); err == nil {
			t.Errorf("the title %s was found", title)
		}
	}
	if specs, err := eachWorld(v1alpha1.BackupSpec{}, group); err != nil || len(specs) != 1 || *specs[0].Ordinal != 1 {
		t.Errorf("backups of the group = %v, %v, want only that of the visited world", specs, err)
	}
}
