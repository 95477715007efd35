// SPDX-License-Identifier: Apache-2.0

package backups

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
)

// overdueAfter is how long a backup may be due while no world of its group gets one.
const overdueAfter = 2 * time.Hour

// Summary describes the backups of all worlds.
type Summary struct {
	// Reason and Message are those of the condition BackedUp.
	Reason, Message string
	// Failure is the reason of the failed Backup that they describe, if it is known.
	Failure string
	// Oldest is the last good backup of the required world that has gone longest without one. It is
	// zero if such a world has none.
	Oldest time.Time
}

// summarize reports the most serious problem, for the lowest ordinal that has it.
func (p *planner) summarize(in *Input) {
	for i := range p.Records {
		record := &p.Records[i]
		if record.Ordinal < in.Replicas && (i == 0 || record.LastSuccess.Before(p.Summary.Oldest)) {
			p.Summary.Oldest = record.LastSuccess
		}
	}
	overdue := p.findOverdue(in.Now, overdueAfter, func(r *Record) (time.Time, time.Time) { return r.DueSince, r.LastSuccess })
	p.Summary.Reason, p.Summary.Message = describe(in, p.Records, p.Summary.Oldest, overdue)
	if i := slices.IndexFunc(p.Records, func(r Record) bool { return r.Failing() }); i >= 0 {
		p.Summary.Failure = newest(&in.Worlds[i], v1alpha1.RunFailed).Reason
	}
}

// describe returns the reason and the message of the condition. overdue is the index of a record, or -1.
func describe(in *Input, records []Record, oldest time.Time, overdue int) (string, string) {
	if i := slices.IndexFunc(records, func(r Record) bool { return r.Failing() }); i >= 0 {
		return v1alpha1.ReasonBackupFailed, describeFailure(&in.Worlds[i], &records[i])
	}
	if message := describeLost(in, records); message != "" {
		return v1alpha1.ReasonSnapshotLost, message
	}
	if overdue < 0 {
		overdue = slices.IndexFunc(records, func(r Record) bool { return !r.MissedSince.IsZero() })
	}
	if i := overdue; i >= 0 {
		return v1alpha1.ReasonBackupOverdue, fmt.Sprintf("the backup of %s has been due since %s%s",
			in.Worlds[i].Server, model.FormatTime(model.Earliest(records[i].DueSince, records[i].MissedSince)), describeUnfinished(&in.Worlds[i]))
	}
	if i := slices.IndexFunc(records, func(r Record) bool { return r.Ordinal < in.Replicas && r.LastSuccess.IsZero() }); i >= 0 {
		return v1alpha1.ReasonNoBackupYet, in.Worlds[i].Server + " has no backup yet" + describeUnfinished(&in.Worlds[i])
	}
	if oldest.IsZero() {
		return v1alpha1.ReasonNoBackupYet, "none of the group's current replicas has a world yet"
	}
	return v1alpha1.ReasonBackedUp, "each world has a backup from " + model.FormatTime(oldest) + " or later" + describeUnchanged(in, records) + describeWarning(in)
}

// describeWarning quotes the first warning among the last successful Backups of the worlds.
func describeWarning(in *Input) string {
	for i := range in.Worlds {
		if last := newest(&in.Worlds[i], v1alpha1.RunSucceeded); last.Warning != "" {
			return fmt.Sprintf(". Backup %s warns: %s", last.Name, last.Warning)
		}
	}
	return ""
}

// newest returns the last Backup in a phase that describes the world, or the zero value.
func newest(world *World, phase v1alpha1.RunPhase) Backup {
	var found *Backup
	for i := range world.Backups {
		if backup := &world.Backups[i]; backup.Phase == phase && backup.describes(world) && (found == nil || newerFirst(backup, found) < 0) {
			found = backup
		}
	}
	return *cmp.Or(found, &Backup{})
}

func describeFailure(world *World, record *Record) string {
	message := fmt.Sprintf("the last backup of %s failed at %s", world.Server, model.FormatTime(record.LastFailure))
	if failed := newest(world, v1alpha1.RunFailed); failed.Name != "" {
		message += fmt.Sprintf(". Backup %s reports %s", failed.Name, failed.Message)
	}
	return message
}

func describeUnfinished(world *World) string {
	switch backup := unfinished(world); {
	case backup == nil:
		return ""
	case backup.Message == "":
		return ". Backup " + backup.Name + " has not started"
	default:
		return fmt.Sprintf(". Backup %s reports %s", backup.Name, backup.Message)
	}
}
