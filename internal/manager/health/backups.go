// SPDX-License-Identifier: Apache-2.0

package health

import (
	"slices"
	"time"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/backups"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/cron"
	"github.com/spawnery/spawnery-operator/internal/manager/status/catalogue"
)

// ReasonBackupMissed means that a scheduled time has passed, and no manager has reacted.
const ReasonBackupMissed = "BackupMissed"

// scheduleGrace allows for a manager that restarts, and for a caller whose clock is ahead.
const scheduleGrace = 5 * time.Minute

// Backups returns the problems of a group's backups. A problem is an Error once a world has had
// no backup for two scheduled times in a row.
func Backups(group *v1alpha1.ServerGroup, now time.Time) []Problem {
	var problems []Problem
	schedule, err := cron.Parse(group.Spec.Backup.Schedule, group.Spec.Backup.TimeZone)
	scheduled := err == nil && group.DeletionTimestamp == nil
	if problem := ofCondition(conditionOf(group.Status.Conditions, v1alpha1.ConditionBackedUp)); problem.Severity != catalogue.None {
		if scheduled && failedTwice(&group.Status.Backup, schedule, now) {
			problem.Severity, problem.Message = catalogue.Error, "A world has missed two scheduled backups in a row: "+problem.Message
		}
		problems = append(problems, problem)
	}
	if next := group.Status.Backup.NextScheduleTime; scheduled && next != nil && now.Sub(next.Time) > scheduleGrace {
		problem := Problem{
			Severity: catalogue.Warning, Reason: ReasonBackupMissed, Headline: "Scheduled backups are not being started.",
			Message: "No manager has started the backups that were due at " + model.FormatTime(next.Time) + ". Check that the manager is running.",
		}
		if now.Sub(schedule.Next(next.Time)) > scheduleGrace {
			problem.Severity = catalogue.Error
		}
		problems = append(problems, problem)
	}
	return problems
}

// failedTwice reports whether the second backup in a row of a world has failed or is overdue. A world
// that the schedule skips has no dueSince, and one that waits in a progressing series is not overdue.
func failedTwice(state *v1alpha1.BackupPolicyStatus, schedule *cron.Schedule, now time.Time) bool {
	worlds, lastSuccess := state.Worlds, model.FromAPITime(state.LastSuccessfulTime)
	if len(worlds) == 0 && !lastSuccess.IsZero() {
		// Without a record, nothing shows that a time was skipped on purpose.
		worlds = []v1alpha1.WorldBackupStatus{{DueSince: model.ToAPITime(schedule.Next(lastSuccess))}}
	}
	for i := range worlds {
		lastSuccess = model.Later(lastSuccess, model.FromAPITime(worlds[i].LastSuccessfulTime))
	}
	return slices.ContainsFunc(worlds, func(world v1alpha1.WorldBackupStatus) bool {
		if world.DueSince == nil {
			return false
		}
		second := schedule.Next(world.DueSince.Time)
		return !model.FromAPITime(world.LastFailureTime).Before(second) || !now.Before(backups.OverdueAt(second, lastSuccess))
	})
}
