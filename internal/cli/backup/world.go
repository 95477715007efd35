// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"cmp"
	"slices"
	"time"

	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
)

// Summary is a Backup or a Restore in a few words. Size, Snapshot and Cause may be empty.
type Summary struct {
	Name                         string
	Time                         time.Time
	Phase, Size, Snapshot, Cause string
	// NextStep says how to start the world on the claim of a Restore that has succeeded.
	NextStep string
}

// History holds the runs of one world, the newest first.
type History struct {
	Backups, Drills, Restores []Summary
}

// HistoryOf returns the runs of a world. A Restore of a snapshot counts while a Backup of the world names it.
func HistoryOf(world cluster.World, backups []v1alpha1.Backup, restores []v1alpha1.Restore, hints cluster.Hints) History {
	var history History
	snapshots := map[string]bool{}
	for i := range backups {
		if backup := &backups[i]; backup.Spec.GroupRef.Name == world.Group.Name && ptr.Equal(backup.Spec.Ordinal, &world.Ordinal) {
			history.Backups = append(history.Backups, summarizeBackup(backup))
			snapshots[shortID(backup.Status.SnapshotID)] = backup.Status.SnapshotID != ""
		}
	}
	for i := range restores {
		spec := &restores[i].Spec
		switch {
		case spec.GroupRef.Name != world.Group.Name || (!ptr.Equal(spec.Source.Ordinal, &world.Ordinal) && !snapshots[shortID(spec.Source.SnapshotID)]):
		case ptr.Deref(spec.Drill, false):
			history.Drills = append(history.Drills, summarizeRestore(&restores[i]))
		default:
			summary := summarizeRestore(&restores[i])
			summary.NextStep = nextStepOf(&restores[i], world, hints)
			history.Restores = append(history.Restores, summary)
		}
	}
	for _, runs := range [][]Summary{history.Backups, history.Drills, history.Restores} {
		slices.SortFunc(runs, func(a, b Summary) int { return cmp.Or(b.Time.Compare(a.Time), cmp.Compare(a.Name, b.Name)) })
	}
	return history
}

func summarizeBackup(backup *v1alpha1.Backup) Summary {
	status := &backup.Status
	summary := Summary{
		Name: backup.Name, Time: ptr.Deref(status.SnapshotTime, backup.CreationTimestamp).Time,
		Phase: string(status.Phase), Snapshot: shortID(status.SnapshotID), Cause: explain(status.Conditions),
	}
	switch {
	case isRemoved(backup):
		summary.Phase, summary.Snapshot = "Removed", ""
	case status.Phase == v1alpha1.RunSucceeded:
		summary.Size, summary.Cause = describeSize(status.SizeBytes), warningIn(summary.Cause)
	}
	return summary
}

func summarizeRestore(restore *v1alpha1.Restore) Summary {
	status := &restore.Status
	summary := Summary{
		Name: restore.Name, Time: restore.CreationTimestamp.Time,
		Phase: string(status.Phase), Snapshot: shortID(status.SnapshotID), Cause: explain(status.Conditions),
	}
	if status.Phase == v1alpha1.RunSucceeded {
		summary.Size, summary.Cause = describeSize(status.SizeBytes), ""
	}
	return summary
}

func nextStepOf(restore *v1alpha1.Restore, world cluster.World, hints cluster.Hints) string {
	if restore.Status.Phase != v1alpha1.RunSucceeded {
		return ""
	}
	command := func(arguments string) string { return hints.Command(restore.Namespace, arguments) }
	return nextStep{name: world.Group.Name, group: world.Group, ordinal: &world.Ordinal, claim: restore.Status.ClaimName, command: command}.text()
}
