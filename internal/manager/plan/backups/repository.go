// SPDX-License-Identifier: Apache-2.0

package backups

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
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

// checkRepository runs a check for a due time at which a world was skipped, after the backups of the others.
// After a failed check, it backs up one world. That Backup creates a missing repository, or reports the cause.
func (p *planner) checkRepository(in *Input) {
	name := scheduledName(in.Repository.CheckPrefix, in.Due)
	last := p.keepLastCheck(in)
	skipped := p.firstSkipped(in)
	if skipped < 0 || last.Name != "" && !last.Phase.Ended() {
		return
	}
	suffix, current := strings.CutPrefix(last.Name, name)
	attempt, _ := strconv.Atoi(strings.TrimPrefix(cmp.Or(suffix, "1"), "-"))
	ranSince := func(r Record) bool { return !model.Later(r.LastSuccess, r.LastFailure).Before(last.CompletedAt) }
	switch {
	case current && last.Reason == v1alpha1.ReasonInterrupted && attempt < scheduledAttempts:
		p.Check = name + "-" + strconv.Itoa(attempt+1)
	case last.Phase == v1alpha1.RunFailed && !slices.ContainsFunc(p.Records, ranSince):
		record := &p.Records[skipped]
		record.LastFailure, record.LastSchedule = model.Later(last.CompletedAt, in.Due), time.Time{}
		p.schedule(in, &in.Worlds[skipped], record)
	case last.Name < name:
		p.Check = name
	}
}

// keepLastCheck returns the newest check, or the zero value, and deletes the others that have ended. That
// check may be of an earlier due time, if it takes longer than the schedule allows.
func (p *planner) keepLastCheck(in *Input) Drill {
	var last Drill
	for _, check := range slices.SortedFunc(slices.Values(in.Repository.Checks), func(a, b Drill) int { return cmp.Compare(a.Name, b.Name) }) {
		if last.Phase.Ended() {
			p.Drills.Delete = append(p.Drills.Delete, last.Name)
		}
		last = check
	}
	return last
}

// firstSkipped returns the index of a world that the last due time has skipped. It returns -1 if there is
// none, or if a Backup is still to run.
func (p *planner) firstSkipped(in *Input) int {
	if len(p.Create)+len(p.backupSeries.due) > 0 || slices.ContainsFunc(in.Worlds, func(w World) bool { return unfinished(&w) != nil }) {
		return -1
	}
	for i := range in.Worlds {
		// A drill may fail for the same cause as the check, after the world has been skipped.
		record := p.Records[i]
		record.Drill = DrillRecord{}
		if record.LastSuccess.Before(in.Due) && isUnchanged(in, &in.Worlds[i], &record) {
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
		message = in.Repository.MissedBy + " did not find the repository. Check RESTIC_REPOSITORY in the Secret, and back up the group"
		p.clearSuccesses()
	case len(in.Absent) > 0:
		message = in.Absent[0] + " is not backed up, because its claim is lost or unusable; its snapshots are kept"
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
