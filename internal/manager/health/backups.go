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

// Backups returns the problems of a group's backups. A problem is an Error once a world has had
// no backup for two scheduled times in a row, and until that world has one.
func Backups(group *v1alpha1.ServerGroup, now time.Time) []Problem {
	var problems []Problem
	schedule, err := cron.Parse(group.Spec.Backup.Schedule, group.Spec.Backup.TimeZone)
	scheduled := err == nil && group.DeletionTimestamp == nil
	if problem := ofCondition(conditionOf(group.Status.Conditions, v1alpha1.ConditionBackedUp)); problem.Severity != catalogue.None {
		if hasMissed(group) || scheduled && failedTwice(&group.Status.Backup, schedule, now) {
			problem.Severity, problem.Message = catalogue.Error, "A world has missed two scheduled backups in a row: "+problem.Message
		}
		problems = append(problems, problem)
	}
	if next := group.Status.Backup.NextScheduleTime; scheduled && next != nil && now.Sub(next.Time) > backups.ScheduleGrace {
		problem := Problem{
			Severity: catalogue.Warning, Condition: v1alpha1.ConditionBackedUp, Reason: ReasonBackupMissed, Headline: "Scheduled backups are not being started.",
			Message: "No manager has started the backups that were due at " + model.FormatTime(next.Time) + ". Check that the manager is running.",
		}
		if now.Sub(schedule.Next(next.Time)) > backups.ScheduleGrace {
			problem.Severity = catalogue.Error
		}
		problems = append(problems, problem)
	}
	return problems
}

// hasMissed reports whether the manager has recorded that a world has missed two backups.
func hasMissed(group *v1alpha1.ServerGroup) bool {
	return group.DeletionTimestamp == nil && len(group.Status.Backup.MissedOrdinals) > 0
}

// failedTwice applies the manager's rule to a status that lags, or that an older manager has written. A world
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
		return world.DueSince != nil && backups.MissedSecond(schedule.Next(world.DueSince.Time), model.FromAPITime(world.LastFailureTime), lastSuccess, now)
	})
}
