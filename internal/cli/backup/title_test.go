// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"slices"
	"testing"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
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

func TestHistoryLeavesOutAnEarlierTitle(t *testing.T) {
	zero := new(int32(0))
	group := &v1alpha1.ServerGroup{Status: v1alpha1.ServerGroupStatus{Worlds: []v1alpha1.WorldStatus{{Ordinal: zero, Title: "ada"}}}}
	var backups []v1alpha1.Backup
	var restores []v1alpha1.Restore
	for name, title := range map[string]string{"own": "ada", "earlier": "eve", "untitled": ""} {
		backup := v1alpha1.Backup{Spec: v1alpha1.BackupSpec{Ordinal: zero}, Status: v1alpha1.BackupStatus{SnapshotID: name}}
		backup.Name, backup.Annotations = name, map[string]string{v1alpha1.AnnotationWorldTitle: title}
		restore := v1alpha1.Restore{Spec: v1alpha1.RestoreSpec{Source: v1alpha1.RestoreSource{Ordinal: zero, Title: title}}}
		// A scheduled drill names no title.
		drill := v1alpha1.Restore{Spec: v1alpha1.RestoreSpec{Source: v1alpha1.RestoreSource{Ordinal: zero}, Drill: new(true)}}
		restore.Name, drill.Name, drill.Status.SnapshotID = name, name, name
		backups, restores = append(backups, backup), append(restores, restore, drill)
	}
	history := HistoryOf(cluster.World{Group: group}, backups, restores, cluster.Hints{})
	for kind, runs := range map[string][]Summary{"backups": history.Backups, "drills": history.Drills, "restores": history.Restores} {
		if !slices.EqualFunc(runs, []string{"own", "untitled"}, func(run Summary, name string) bool { return run.Name == name }) {
			t.Errorf("the %s are %v, want own and untitled", kind, runs)
		}
	}
}
