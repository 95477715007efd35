// SPDX-License-Identifier: Apache-2.0

//go:build restic

package stored

import (
	"os"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/clock"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/backup/runner"
	"github.com/spawnery/spawnery-operator/internal/channel/job"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/testing/filetree"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
	"github.com/spawnery/spawnery-operator/internal/world/worldmark"
)

func TestSnapshotsAreListedAndRestoreWhole(t *testing.T) {
	forEachRelease(t, firstWithBackups, func(t *testing.T, r *recording) {
		backups := map[string]v1alpha1.Backup{}
		for _, backup := range all[v1alpha1.Backup](t, r, "Backup") {
			backups[backup.Spec.GroupRef.Name] = backup
		}
		for _, w := range r.worlds() {
			backup, source := backups[w.group], job.World{Namespace: "minecraft", Group: w.group, Ordinal: new(int32(0)), Title: w.title}
			listing := runner.Drill(t.Context(), r.job(t, job.Spec{World: source, ListWorlds: true}))
			if len(listing.Worlds) != 1 || listing.Worlds[0].Title != w.title || listing.SnapshotID != backup.Status.SnapshotID {
				t.Errorf("listed %+v, want the snapshot %s of %+v", listing, backup.Status.SnapshotID, w)
			}

			restore := r.job(t, job.Spec{World: source})
			if result := runner.Restore(t.Context(), restore); result.Failure != "" || result.SnapshotID != backup.Status.SnapshotID {
				t.Fatalf("restored %+v, want the snapshot %s", result, backup.Status.SnapshotID)
			}
			expectSameWorld(t, r.path("claims", backup.Name), restore.WorldDir)
		}
	})
}

func expectSameWorld(t *testing.T, stored, today string) {
	t.Helper()
	want, got := filetree.Read(t, os.DirFS(stored)), filetree.Read(t, os.DirFS(today))
	if want["world/"+datadir.LevelFile] == "" {
		t.Fatalf("%s has no world", stored)
	}
	// A restore adds to the record where the world has come from.
	if record, found := want[serverspec.SoftwareFile]; found {
		want[serverspec.SoftwareFile] = strings.TrimSuffix(record, "}}") + `,"origin":"Snapshot"}}`
	}
	expectEqual(t, "the files", want, got)
	expectEqual(t, "the mark", worldmark.Load(os.DirFS(stored)), worldmark.Load(os.DirFS(today)))
}

// job returns a run on the recorded repository, with an empty directory for the world.
func (r *recording) job(t *testing.T, spec job.Spec) runner.Config {
	t.Helper()
	password := named[corev1.Secret](t, r, "Secret", "backups").Data["RESTIC_PASSWORD"]
	spec.RepositoryOnClaim = true
	return runner.Config{
		Spec: spec, WorldDir: t.TempDir(), RepositoryDir: r.path("claims", "backups"), ScratchDir: t.TempDir(),
		Environment: []string{"RESTIC_PASSWORD=" + string(password), "PATH=" + os.Getenv("PATH")},
		Output:      t.Output(), Clock: clock.RealClock{}, Limits: runner.DefaultLimits(),
	}
}
