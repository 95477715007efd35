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
			isTrue(v1alpha1.ReasonBackedUp, None, "The last backup of each world has succeeded. The message may quote a Backup's warning. The condition is present only if the group sets `spec.backup`."),
			isFalse(v1alpha1.ReasonNoBackupYet, None, "A world has no backup yet, or has no usable claim. Earlier backups do not count after the "+
				"world's claim, title or repository has changed. With a schedule, the first backup runs at the next scheduled time."),
			isFalse(v1alpha1.ReasonBackupFailed, Warning, "The last backup of a world has failed, or the API server refused the Backup. The message gives the cause. "+
				"A scheduled backup is retried up to four times. A backup before an image change is retried after 1 to 32 minutes."),
			isFalse(v1alpha1.ReasonSnapshotLost, Warning, "The snapshot of a world's last backup is no longer in the repository. If the group has a "+
				"schedule, the world is backed up again. Find out what removed the snapshot."),
			isFalse(v1alpha1.ReasonBackupOverdue, Warning, "A scheduled backup is at least two hours late. While backups of the group's other worlds "+
				"succeed at least every two hours, the limit is one day instead. The message says what the Backup waits for."),
			isFalse(v1alpha1.ReasonInvalidSchedule, Error, invalid),
		),
		entries(kind, v1alpha1.ConditionRestorable,
			isTrue(v1alpha1.ReasonDrillPassed, None, "The last drill of each world has passed. The condition is absent until the group has `backup.drillSchedule` or the result of a drill."),
			isFalse(v1alpha1.ReasonNoDrillYet, None, "A world has not had a drill yet, its last drill found no snapshot, or the snapshot that the drill verified has since been lost."),
			isFalse(v1alpha1.ReasonDrillFailed, Error, "The last drill of a world has failed, or the API server refused the drill. The message gives the cause and the remedy."),
			isFalse(v1alpha1.ReasonDrillOverdue, Warning, "A scheduled drill is at least 12 hours late. While drills of the group's other worlds pass "+
				"at least every 12 hours, the limit is six days instead. The message says what the drill waits for."),
			isFalse(v1alpha1.ReasonInvalidSchedule, Warning, invalid),
		),
		entries(kind, v1alpha1.ConditionRestartScheduled,
			isTrue(v1alpha1.ReasonScheduled, None, "No restart is due. The message gives the time of the next restart. The condition is present only if the group sets `spec.scheduledRestart`."),
			isTrue(v1alpha1.ReasonRestarting, None, "A restart is announced or due. The message names the next server, and gives its restart time or what it waits for."),
			isFalse(v1alpha1.ReasonRestartMissed, Warning, "A restart could not start within an hour and was skipped. The message names the servers."),
			isFalse(v1alpha1.ReasonInvalidSchedule, Warning, invalid),
		),
	)
}
