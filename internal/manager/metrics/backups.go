// SPDX-License-Identifier: Apache-2.0

package metrics

import (
	"strconv"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

// These are the values of the field label.
const (
	fieldBackup  = "backup"
	fieldDrill   = "backup.drillSchedule"
	fieldRestart = "scheduledRestart"
	fieldBoosts  = "scaling.schedules"
	fieldAwake   = "sleep.awake"
)

var (
	ordinalLabel = Label{Name: "ordinal"}

	backupSuccessMetric = perGroup(Gauge, "spawnery_world_backup_last_success_timestamp_seconds",
		"Unix time at which the last successful backup of a world ended, or 0 if there is none. Only groups with spec.backup have this metric.", ordinalLabel)
	backupFailureMetric = perGroup(Gauge, "spawnery_world_backup_last_failure_timestamp_seconds",
		"Unix time at which a backup of a world last failed, or 0 if none has failed.", ordinalLabel)
	backupDueMetric = perGroup(Gauge, "spawnery_world_backup_due_timestamp_seconds",
		"Unix time at which a world's scheduled backup became due, if that backup has not succeeded yet. Otherwise 0.", ordinalLabel)
	drillSuccessMetric = perGroup(Gauge, "spawnery_world_drill_last_success_timestamp_seconds",
		"Unix time at which a drill of a world last passed, or 0 if none has passed. Only groups with spec.backup have this metric.", ordinalLabel)
	drillFailedMetric = perGroup(Gauge, "spawnery_world_drill_failed",
		"1 if the last drill of a world failed, otherwise 0. A drill before the world's first backup does not count as failed.", ordinalLabel)
	drillDueMetric = perGroup(Gauge, "spawnery_world_drill_due_timestamp_seconds",
		"Unix time at which a world's scheduled drill became due, if that drill has no result yet. Otherwise 0.", ordinalLabel)
	invalidScheduleMetric = perGroup(Gauge, "spawnery_servergroup_invalid_schedule",
		"1 if the schedule or the time zone in a field of the group's spec is invalid, otherwise 0. Only groups that set the field have this metric.",
		enum("field", fieldBackup, fieldDrill, fieldRestart, fieldBoosts, fieldAwake))
)

// collectSchedules sends the series about a group's backups, drills and schedules.
func collectSchedules(out output, status *v1alpha1.ServerGroupStatus) {
	for i := range status.Backup.Worlds {
		world := &status.Backup.Worlds[i]
		ordinal := strconv.FormatInt(valueOf(world.Ordinal), 10)
		out.set(backupSuccessMetric, unixOrZero(world.LastSuccessfulTime), ordinal)
		out.set(backupFailureMetric, unixOrZero(world.LastFailureTime), ordinal)
		out.set(backupDueMetric, unixOrZero(world.DueSince), ordinal)
		out.set(drillSuccessMetric, unixOrZero(world.Drill.LastSuccessfulTime), ordinal)
		out.set(drillFailedMetric, oneIf(world.Drill.Result == v1alpha1.DrillFailed), ordinal)
		out.set(drillDueMetric, unixOrZero(world.Drill.DueSince), ordinal)
	}
	for field, conditionType := range map[string]string{
		fieldBackup: v1alpha1.ConditionBackedUp, fieldDrill: v1alpha1.ConditionRestorable, fieldRestart: v1alpha1.ConditionRestartScheduled,
		fieldBoosts: v1alpha1.ConditionBoostsScheduled, fieldAwake: v1alpha1.ConditionSleepReady,
	} {
		if condition := apimeta.FindStatusCondition(status.Conditions, conditionType); condition != nil {
			out.set(invalidScheduleMetric, oneIf(condition.Reason == v1alpha1.ReasonInvalidSchedule), field)
		}
	}
}

func unixOrZero(t *metav1.Time) int64 {
	if t == nil {
		return 0
	}
	return t.Unix()
}
