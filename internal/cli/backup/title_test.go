// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
)

func TestBackupOfAPoolSelectsTheWorldsWithAClaim(t *testing.T) {
	group := &v1alpha1.ServerGroup{Spec: v1alpha1.ServerGroupSpec{
		Type: v1alpha1.GroupPersistent, Replicas: new(int32(5)), PrivateWorlds: v1alpha1.PrivateWorlds{MaxAwake: 1},
	}}
	group.Name, group.Status.Worlds = "islands", []v1alpha1.WorldStatus{
		{Ordinal: new(int32(0)), State: v1alpha1.WorldUnassigned},
		{Ordinal: new(int32(1)), Title: "of-an-older-manager", LastStartSeconds: 4},
		{Ordinal: new(int32(2)), Title: "unvisited"},
		{Ordinal: new(int32(3)), Title: "given-back", Claim: v1alpha1.WorldClaimUsable},
		{Ordinal: new(int32(4)), State: v1alpha1.WorldUnassigned, Claim: v1alpha1.WorldClaimUsable},
	}
	var f follower
	var said strings.Builder
	f.Cmd = &cobra.Command{}
	f.Cmd.SetOut(&said)
	specs, err := f.eachWorld(v1alpha1.BackupSpec{}, group)
	if err != nil || !slices.EqualFunc(specs, []int32{1, 3, 4}, func(spec v1alpha1.BackupSpec, want int32) bool { return *spec.Ordinal == want }) {
		t.Errorf("backups of the group = %v, %v, want those of 1, 3 and 4", specs, err)
	}
	if !strings.HasSuffix(said.String(), "skipped: islands-2.\n") {
		t.Errorf("the command says %q", said.String())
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
		// A drill of 0.3.0 names no title.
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

func TestClaimWithoutATitleGetsNoEntryInAPool(t *testing.T) {
	pool := &v1alpha1.ServerGroup{Spec: v1alpha1.ServerGroupSpec{Type: v1alpha1.GroupPersistent, PrivateWorlds: v1alpha1.PrivateWorlds{MaxAwake: 1}}}
	if got := (nextStep{group: pool, claim: "new"}).text(); strings.Contains(got, "existingClaims") || !strings.Contains(got, "--title") {
		t.Errorf("the next step is %q", got)
	}
}
