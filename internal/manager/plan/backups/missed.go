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

// ScheduleGrace is how long after a due time the manager must have acted. It allows for a manager that
// restarts, and for a caller whose clock is ahead.
const ScheduleGrace = 5 * time.Minute

// MissedSecond reports whether the second backup in a row of a world, which is due at second, has failed or
// is overdue. lastSuccess is that of any world of the group.
func MissedSecond(second, lastFailure, lastSuccess, now time.Time) bool {
	return !lastFailure.Before(second) || !now.Before(overdueAt(second, lastSuccess, overdueAfter))
}

// recordMisses remembers which worlds have missed two scheduled backups in a row. Another schedule would
// count differently, so only a successful backup ends that.
func (p *planner) recordMisses(in *Input) {
	var lastSuccess time.Time
	for i := range p.Records {
		lastSuccess = model.Later(lastSuccess, p.Records[i].LastSuccess)
	}
	for i := range p.Records {
		record := &p.Records[i]
		if !record.LastSuccess.Before(record.MissedSince) {
			record.MissedSince = time.Time{}
		}
		if !record.MissedSince.IsZero() || record.DueSince.IsZero() || in.NextDue == nil {
			continue
		}
		switch second := in.NextDue(record.DueSince); {
		case MissedSecond(second, record.LastFailure, lastSuccess, in.Now):
			record.MissedSince = record.DueSince
		case record.LastSuccess.Before(in.PlannedDue) && in.Now.Sub(in.NextDue(in.PlannedDue)) > ScheduleGrace:
			// No manager has acted on two due times.
			record.MissedSince = in.PlannedDue
		default:
			p.Recheck = model.Earliest(p.Recheck, overdueAt(second, lastSuccess, overdueAfter))
		}
	}
}

// inheritErrors carries missed backups and a failed drill over to the record of another claim or
// repository. Nothing shows yet that the change has helped. Another title is another world.
func (r *Record) inheritErrors(old *Record) {
	if old.Title != r.Title {
		return
	}
	if !old.MissedSince.IsZero() {
		r.MissedSince = old.MissedSince
		if old.Failing() {
			r.LastFailure = old.LastFailure
		}
	}
	if old.Drill.Result == v1alpha1.DrillFailed {
		r.Drill.Result, r.Drill.Reason, r.Drill.CompletedAt = old.Drill.Result, old.Drill.Reason, old.Drill.CompletedAt
	}
}

// keepSuspendedErrors keeps a claim's absence from ending an Error. The records hold nothing else, so whichever
// claim follows counts as a new one. It comes last, because other steps index Records like Input.Worlds.
func (p *planner) keepSuspendedErrors(in *Input) {
	const cause = ", and its claim is missing or unusable"
	for i := range in.Suspended {
		server, old := in.Suspended[i].Server, &in.Suspended[i].Record
		record := Record{Ordinal: old.Ordinal, Claim: old.Claim, Title: old.Title, Repository: old.Repository}
		record.inheritErrors(old)
		missed, failed := !record.MissedSince.IsZero(), record.Drill.Result == v1alpha1.DrillFailed
		if missed && (p.Summary.Reason == v1alpha1.ReasonBackedUp || p.Summary.Reason == v1alpha1.ReasonNoBackupYet) {
			p.Summary.Reason = v1alpha1.ReasonBackupOverdue
			p.Summary.Message = fmt.Sprintf("the backup of %s has been due since %s%s", server, model.FormatTime(record.MissedSince), cause)
		}
		if failed && p.Drills.Reason != v1alpha1.ReasonDrillFailed {
			p.Drills.Reason = v1alpha1.ReasonDrillFailed
			p.Drills.Message = fmt.Sprintf("the last drill of %s failed at %s with %s%s", server, model.FormatTime(record.Drill.CompletedAt), record.Drill.Reason, cause)
		}
		if missed || failed {
			p.Records = append(p.Records, record)
		}
	}
	slices.SortFunc(p.Records, func(a, b Record) int { return cmp.Compare(a.Ordinal, b.Ordinal) })
}
