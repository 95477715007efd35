// SPDX-License-Identifier: Apache-2.0

package catalogue

import (
	"slices"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

// schedules returns the entries of the conditions for spec.backup and spec.scheduledRestart.
func schedules(kind string) []Entry {
	const invalid = "The schedule or its time zone is invalid. The message names the field. The servers keep running."
	return slices.Concat(
		entries(kind, v1alpha1.ConditionBackedUp,
			isTrue(v1alpha1.ReasonBackedUp, None, "The last backup of each world has succeeded. The message may quote a Backup's warning. The condition is absent without `spec.backup`."),
			isFalse(v1alpha1.ReasonNoBackupYet, None, "A world has no backup of its present claim and title in the present repository, or has no usable claim. The first scheduled backup is made at the schedule's next time."),
			isFalse(v1alpha1.ReasonBackupFailed, Warning, "The last backup of a world has failed, or the API server refused the Backup. The message gives the cause. "+
				"A scheduled backup is repeated up to four times. A backup before a new image is repeated after 1 to 32 minutes."),
			isFalse(v1alpha1.ReasonSnapshotLost, Warning, "The snapshot of a world's last backup is no longer in the repository. A schedule backs the world up again. Find out what removes snapshots."),
			isFalse(v1alpha1.ReasonBackupOverdue, Warning, "A scheduled backup has been due for a day, or for two hours in which no world of the group was backed up. The message says what its Backup waits for."),
			isFalse(v1alpha1.ReasonInvalidSchedule, Error, invalid),
		),
		entries(kind, v1alpha1.ConditionRestorable,
			isTrue(v1alpha1.ReasonDrillPassed, None, "The last drill of each world has passed. The condition is absent until the group has `backup.drillSchedule` or the result of a drill."),
			isFalse(v1alpha1.ReasonNoDrillYet, None, "A world has had no drill yet, had no snapshot at its last drill, or has lost that snapshot."),
			isFalse(v1alpha1.ReasonDrillFailed, Error, "The last drill of a world has failed, or the API server refused the drill. The message gives the cause and the remedy."),
			isFalse(v1alpha1.ReasonDrillOverdue, Warning, "A scheduled drill has been due for six days, or for 12 hours in which no world of the group passed one. The message says what it waits for."),
			isFalse(v1alpha1.ReasonInvalidSchedule, Warning, invalid),
		),
		entries(kind, v1alpha1.ConditionRestartScheduled,
			isTrue(v1alpha1.ReasonScheduled, None, "No restart is due. The message gives the next time. The condition is absent without `spec.scheduledRestart`."),
			isTrue(v1alpha1.ReasonRestarting, None, "A restart is announced or due. The message names the next server, and its time or what it waits for."),
			isFalse(v1alpha1.ReasonRestartMissed, Warning, "A restart could not start within an hour and was skipped. The message names the servers."),
			isFalse(v1alpha1.ReasonInvalidSchedule, Warning, invalid),
		),
	)
}
