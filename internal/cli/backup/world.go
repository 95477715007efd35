// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"cmp"
	"slices"
	"strings"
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
	// NextStep says how to start the world on the claim of a Restore that has succeeded. It is empty once
	// the group gives the claim to a world, which UsedBy then names.
	NextStep, UsedBy string
}

// History holds the runs of one world, the newest first.
type History struct {
	Backups, Drills, Restores []Summary
}

// HistoryOf returns the runs of a world. A Restore of a snapshot counts while a Backup of the world
// names it. The runs of another private world that had the same ordinal are left out.
func HistoryOf(world cluster.World, backups []v1alpha1.Backup, restores []v1alpha1.Restore, hints cluster.Hints) History {
	var history History
	// isOwn says for each snapshot of the ordinal whether it is of this world.
	isOwn := map[string]bool{}
	for i := range backups {
		backup := &backups[i]
		if backup.Spec.GroupRef.Name != world.Group.Name || !ptr.Equal(backup.Spec.Ordinal, &world.Ordinal) {
			continue
		}
		own := fitsTitle(world, backup.Annotations[v1alpha1.AnnotationWorldTitle])
		if backup.Status.SnapshotID != "" {
			isOwn[shortID(backup.Status.SnapshotID)] = own
		}
		if own {
			history.Backups = append(history.Backups, summarizeBackup(backup))
		}
	}
	for i := range restores {
		switch restore := &restores[i]; {
		case !isRestoreOf(world, restore, isOwn):
		case restore.IsDrill():
			history.Drills = append(history.Drills, summarizeRestore(restore))
		default:
			summary := summarizeRestore(restore)
			summary.NextStep, summary.UsedBy = nextStepOf(restore, world, hints)
			history.Restores = append(history.Restores, summary)
		}
	}
	for _, runs := range [][]Summary{history.Backups, history.Drills, history.Restores} {
		slices.SortFunc(runs, func(a, b Summary) int { return cmp.Or(b.Time.Compare(a.Time), cmp.Compare(a.Name, b.Name)) })
	}
	return history
}

// fitsTitle is true for a run without a title, because a world may have become private later.
func fitsTitle(world cluster.World, title string) bool {
	return title == "" || title == world.Status().Title
}

func isRestoreOf(world cluster.World, restore *v1alpha1.Restore, isOwn map[string]bool) bool {
	source := &restore.Spec.Source
	if restore.Spec.GroupRef.Name != world.Group.Name || restore.ListsWorlds() || restore.FetchesFiles() || restore.Stages() ||
		!fitsTitle(world, source.Title) {
		return false
	}
	if target := restore.Spec.TargetOrdinal; target != nil || source.Title != "" {
		return target == nil || *target == world.Ordinal
	}
	if own, known := isOwn[shortID(cmp.Or(restore.Status.SnapshotID, source.SnapshotID))]; known {
		return own
	}
	return ptr.Equal(source.Ordinal, &world.Ordinal)
}

func summarizeBackup(backup *v1alpha1.Backup) Summary {
	status := &backup.Status
	summary := Summary{
		Name: backup.Name, Time: ptr.Deref(status.SnapshotTime, backup.CreationTimestamp).Time,
		Phase: string(status.Phase), Snapshot: shortID(status.SnapshotID), Cause: explain(status.Conditions),
	}
	switch {
	case hasReason(backup, v1alpha1.ReasonSnapshotLost):
		summary.Phase, summary.Snapshot = "Lost", ""
	case hasReason(backup, v1alpha1.ReasonSnapshotRemoved):
		summary.Phase, summary.Snapshot = "Removed", ""
	case status.Phase == v1alpha1.RunSucceeded:
		summary.Size, summary.Cause = describeSize(status.SizeBytes), strings.TrimSpace(describeKept(backup.Spec.KeepAs)+" "+warningOf(backup))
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

// nextStepOf returns the NextStep and the UsedBy of a Summary.
func nextStepOf(restore *v1alpha1.Restore, world cluster.World, hints cluster.Hints) (string, string) {
	if restore.Status.Phase != v1alpha1.RunSucceeded {
		return "", ""
	}
	command := func(arguments string) string { return hints.Command(restore.Namespace, arguments) }
	next := nextStep{
		name: world.Group.Name, group: world.Group, ordinal: &world.Ordinal, claim: restore.Status.ClaimName, title: restore.Spec.Source.Title, command: command,
		software: restore.Status.Software,
	}
	if ordinal := next.user(); ordinal != nil {
		return "", cluster.World{Group: world.Group, Ordinal: *ordinal}.Name()
	}
	return next.text(), ""
}
