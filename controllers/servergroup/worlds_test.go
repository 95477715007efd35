// SPDX-License-Identifier: Apache-2.0

package servergroup

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/backups"
)

// A world that counts as empty or as current gets a new image without a backup.
func TestWorldOfAnOrdinal(t *testing.T) {
	type state struct {
		observed observation
		group    v1alpha1.ServerGroup
		claim    corev1.PersistentVolumeClaim
	}
	created := metav1.NewTime(time.Unix(1000, 0))
	withPod := func(s *state) { s.observed.objects[0].Status.PodUID = "pod" }
	for name, tt := range map[string]struct {
		change      func(*state)
		wantContent backups.Content
		wantPod     backups.Pod
	}{
		"a claim of an earlier Server": {func(*state) {}, backups.ContentWorld, backups.PodNone},
		"a claim of this Server":       {func(s *state) { s.claim.CreationTimestamp = created }, backups.ContentEmpty, backups.PodNone},
		"a claim without a volume":     {func(s *state) { s.claim.Spec.VolumeName = "" }, backups.ContentEmpty, backups.PodNone},
		"a clone without a volume": {func(s *state) {
			s.claim.Spec = corev1.PersistentVolumeClaimSpec{DataSource: &corev1.TypedLocalObjectReference{Name: "snapshot"}}
		}, backups.ContentWorld, backups.PodNone},
		"a new claim that a user names": {func(s *state) {
			s.claim.CreationTimestamp = created
			s.group.Spec.Storage.ExistingClaims = []v1alpha1.ExistingClaim{{Ordinal: new(int32(0)), Name: s.claim.Name}}
		}, backups.ContentWorld, backups.PodNone},
		"a current pod":           {withPod, backups.ContentWorld, backups.PodCurrent},
		"a pod without a Network": {func(s *state) { withPod(s); s.observed.podHash = "" }, backups.ContentWorld, backups.PodOther},
	} {
		t.Run(name, func(t *testing.T) {
			s := state{observed: observation{
				podHash: "digest", servers: []model.Server{{Name: "survival-0"}},
				objects: []v1alpha1.Server{{ObjectMeta: metav1.ObjectMeta{Name: "survival-0", CreationTimestamp: created}}},
			}}
			s.group.Name, s.claim.Name, s.claim.Spec.VolumeName = "survival", "survival-0-data", "volume"
			s.claim.CreationTimestamp = metav1.NewTime(time.Unix(1, 0))
			tt.change(&s)
			world, found := s.observed.worldOf(&s.group, 0, map[string]*corev1.PersistentVolumeClaim{s.claim.Name: &s.claim})
			if !found || world.Content != tt.wantContent || world.Pod != tt.wantPod {
				t.Errorf("got %+v (found: %t), want content %d and pod %d", world, found, tt.wantContent, tt.wantPod)
			}
		})
	}
}

func TestBackupOfAWorld(t *testing.T) {
	claim := &corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{CreationTimestamp: metav1.Unix(1000, 0)}}
	for name, tt := range map[string]struct {
		created    int64
		repository string
		obsolete   bool
	}{
		"the same claim and repository": {1000, "restic", false},
		"an earlier claim":              {999, "restic", true},
		"another repository":            {1000, "restic/local", true},
	} {
		object := &v1alpha1.Backup{Status: v1alpha1.BackupStatus{
			Phase: v1alpha1.RunSucceeded, Repository: tt.repository,
			Conditions: []metav1.Condition{{Type: v1alpha1.ConditionSucceeded, Message: "claim a.b is saved as snapshot 1. It shrank. Check it."}},
		}}
		object.CreationTimestamp = metav1.Unix(tt.created, 0)
		if got := backupOf(object, &backups.World{Repository: "restic"}, claim); got.Obsolete != tt.obsolete || got.Warning != "It shrank. Check it." {
			t.Errorf("%s: got %+v, want the warning and obsolete: %t", name, got, tt.obsolete)
		}
	}
}
