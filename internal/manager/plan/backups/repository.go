// SPDX-License-Identifier: Apache-2.0

package backups

import (
	"slices"
	"time"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
)

// Repository is what runs have found out about a group's repository. The manager reads no Secret, so only
// a pod can tell that the Secret leads to another repository.
type Repository struct {
	// Changed is true if the last run has reported another ID than the records were made for.
	Changed bool
	// MissedBy names the last run if it has found no repository.
	MissedBy string
	// CheckPrefix is the start of the names of the group's checks, which are drills that read no snapshot.
	CheckPrefix string
	Checks      []Drill
}

// checkRepository runs a check for a due time at which all worlds were skipped. After a failed check, it
// backs up one world. That Backup creates a missing repository, or reports the cause.
func (p *planner) checkRepository(in *Input) {
	name := scheduledName(in.Repository.CheckPrefix, in.Due)
	var check Drill
	for _, other := range in.Repository.Checks {
		if other.Name == name {
			check = other
		} else if other.Phase.Ended() {
			p.Drills.Delete = append(p.Drills.Delete, other.Name)
		}
	}
	switch skipped := p.firstUnchecked(in); {
	case skipped < 0:
	case check.Name == "":
		p.Check = name
	case check.Phase == v1alpha1.RunFailed:
		record := &p.Records[skipped]
		record.LastFailure, record.LastSchedule = model.Later(check.CompletedAt, in.Due), time.Time{}
		p.schedule(in, &in.Worlds[skipped], record)
	}
}

// firstUnchecked returns the index of a skipped world, if no Backup has run or will run for the last due
// time. Otherwise it returns -1.
func (p *planner) firstUnchecked(in *Input) int {
	ran := func(r Record) bool { return !model.Later(r.LastSuccess, r.LastFailure).Before(in.Due) }
	if len(p.Create)+len(p.backupSeries.due) > 0 || slices.ContainsFunc(p.Records, ran) || slices.ContainsFunc(in.Worlds, func(w World) bool { return unfinished(&w) != nil }) {
		return -1
	}
	for i := range in.Worlds {
		// A drill may fail for the same cause as the check, after the world has been skipped.
		record := p.Records[i]
		record.Drill = DrillRecord{}
		if isUnchanged(in, &in.Worlds[i], &record) {
			return i
		}
	}
	return -1
}

// clearSuccesses keeps the records from promising snapshots of a missing repository. If it is found
// again, the successes return from the Backups and drills that still exist.
func (p *planner) clearSuccesses() {
	p.Summary.Oldest = time.Time{}
	for i := range p.Records {
		record := &p.Records[i]
		record.LastSuccess = time.Time{}
		if drill := record.Drill; drill.Result == v1alpha1.DrillPassed {
			record.Drill = DrillRecord{LastSchedule: drill.LastSchedule, DueSince: drill.DueSince}
		}
	}
}

// withdrawSuccess keeps both conditions from being True for a cause that no world's record shows.
func (p *planner) withdrawSuccess(in *Input) {
	backup, drill, message := v1alpha1.ReasonNoBackupYet, v1alpha1.ReasonNoDrillYet, ""
	switch {
	case in.Repository.MissedBy != "":
		backup, drill = v1alpha1.ReasonBackupFailed, v1alpha1.ReasonDrillFailed
		message = in.Repository.MissedBy + " has found no repository. Check RESTIC_REPOSITORY in the Secret, and back up the group"
		p.clearSuccesses()
	case len(in.Absent) > 0:
		message = in.Absent[0] + " is left out, because its claim is lost or unusable; its snapshots are kept"
	default:
		return
	}
	if p.Summary.Reason == v1alpha1.ReasonBackedUp || len(p.Records) == 0 || p.Summary.Reason == v1alpha1.ReasonNoBackupYet && in.Repository.MissedBy != "" {
		p.Summary.Reason, p.Summary.Message = backup, message
	}
	if p.Drills.Reason == v1alpha1.ReasonDrillPassed || len(p.Records) == 0 {
		p.Drills.Reason, p.Drills.Message = drill, message
	}
}
