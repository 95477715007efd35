// SPDX-License-Identifier: Apache-2.0

package backups

import (
	"fmt"
	"time"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

// hasSnapshot reports whether the Backup has succeeded, and its snapshot is not known to be gone.
func (b *Backup) hasSnapshot() bool {
	return b.Phase == v1alpha1.RunSucceeded && b.Reason != v1alpha1.ReasonSnapshotRemoved && b.Reason != v1alpha1.ReasonSnapshotLost
}

// isLost reports whether the snapshot of a world's last successful backup has vanished.
func isLost(world *World, record *Record) bool {
	last := newest(world, v1alpha1.RunSucceeded)
	return last.Reason == v1alpha1.ReasonSnapshotLost && !record.LastSuccess.After(last.CompletedAt)
}

// withdrawLost takes back what the record says about a lost snapshot, and makes the last scheduled time
// due again. The drill's time and reason stay, so that the same drill is not recorded again.
func (r *Record) withdrawLost(world *World) {
	if !world.Record.LastSuccess.IsZero() {
		r.LastSchedule = time.Time{}
	}
	r.LastSuccess = time.Time{}
	if !r.LastFailure.After(newest(world, v1alpha1.RunSucceeded).CompletedAt) {
		// An earlier failure must not look like the last backup.
		r.LastFailure = time.Time{}
	}
	if r.Drill.Result == v1alpha1.DrillPassed {
		r.Drill.Result = v1alpha1.DrillNoSnapshot
	}
}

// describeLost names the first world whose last snapshot is lost, or returns "".
func describeLost(in *Input, records []Record) string {
	var lost []*World
	for i := range records {
		if isLost(&in.Worlds[i], &records[i]) {
			lost = append(lost, &in.Worlds[i])
		}
	}
	if len(lost) == 0 {
		return ""
	}
	remedy := "The schedule backs them up again"
	if in.Due.IsZero() {
		remedy = "Back them up again"
	}
	return fmt.Sprintf("the last snapshot of %s, from Backup %s, is no longer in the repository; affected worlds: %d. %s. Find out what removes snapshots%s",
		lost[0].Server, newest(lost[0], v1alpha1.RunSucceeded).Name, len(lost), remedy, describeUnfinished(lost[0]))
}
