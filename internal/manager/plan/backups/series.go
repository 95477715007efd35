// SPDX-License-Identifier: Apache-2.0

package backups

import (
	"cmp"
	"slices"
	"time"

	"github.com/spawnery/spawnery-operator/internal/manager/model"
)

// maxUnfinished is the number of drills, and of Backups of resting worlds, that a schedule keeps in the
// line. A repository serves one run at a time, so the other worlds only stay due in their records.
const maxUnfinished = 5

// overdueFactor multiplies the time after which a run is overdue, while its series goes on. The alerts
// SpawneryBackupOverdue and SpawneryDrillOverdue follow the same rule.
const overdueFactor = 12

// series collects the runs that a schedule wants.
type series struct {
	due        []dueRun
	unfinished int
}

type dueRun struct {
	Creation

	// since is zero if the world has had a run since the last due time.
	since time.Time
}

// next returns the runs to create now. Those that have been due longest come first, so that a series that
// takes longer than its schedule leaves no world out.
func (s *series) next(now time.Time) []Creation {
	slices.SortStableFunc(s.due, func(a, b dueRun) int { return cmp.Or(a.since, now).Compare(cmp.Or(b.since, now)) })
	var next []Creation
	for _, run := range s.due[:min(len(s.due), max(0, maxUnfinished-s.unfinished))] {
		next = append(next, run.Creation)
	}
	return next
}

// overdueAt returns when a run that is due is overdue. lastSuccess is that of any world of the group, because
// the last of 1,000 worlds must wait many hours for its turn.
func overdueAt(dueSince, lastSuccess time.Time, limit time.Duration) time.Time {
	return model.Earliest(model.Later(dueSince, lastSuccess).Add(limit), dueSince.Add(overdueFactor*limit))
}

// findOverdue returns the index of the first record that is overdue, or -1. times returns since when a run
// is due, and when one last succeeded.
func (p *planner) findOverdue(now time.Time, limit time.Duration, times func(*Record) (time.Time, time.Time)) int {
	var lastSuccess time.Time
	for i := range p.Records {
		_, success := times(&p.Records[i])
		lastSuccess = model.Later(lastSuccess, success)
	}
	first := -1
	for i := range slices.Backward(p.Records) {
		dueSince, _ := times(&p.Records[i])
		switch deadline := overdueAt(dueSince, lastSuccess, limit); {
		case dueSince.IsZero():
		case now.Before(deadline):
			p.Recheck = model.Earliest(p.Recheck, deadline)
		default:
			first = i
		}
	}
	return first
}
