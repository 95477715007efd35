// SPDX-License-Identifier: Apache-2.0

package metrics

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

// withSchedules returns a Persistent group with one world, and both schedules in its status.
func withSchedules() *v1alpha1.ServerGroup {
	group := persistent("survival", 1)
	group.Status.Backup.Worlds = []v1alpha1.WorldBackupStatus{{
		Ordinal: new(int32(0)), LastFailureTime: &metav1.Time{Time: time.Unix(700, 0)}, DueSince: &metav1.Time{Time: time.Unix(600, 0)},
		Drill: v1alpha1.WorldDrillStatus{
			Result: v1alpha1.DrillFailed, LastSuccessfulTime: &metav1.Time{Time: time.Unix(400, 0)}, DueSince: &metav1.Time{Time: time.Unix(500, 0)},
		},
	}}
	group.Status.Conditions = []metav1.Condition{
		{Type: v1alpha1.ConditionBackedUp, Reason: v1alpha1.ReasonBackupFailed},
		{Type: v1alpha1.ConditionRestorable, Reason: v1alpha1.ReasonInvalidSchedule},
		{Type: v1alpha1.ConditionRestartScheduled, Reason: v1alpha1.ReasonInvalidSchedule},
	}
	return group
}

func TestSchedulesComeFromTheGroupsStatus(t *testing.T) {
	expect(t, newCollector(t, builder(t).WithObjects(hub(), withSchedules()).Build()), "backup|drill|schedule",
		`spawnery_world_backup_last_success_timestamp_seconds{group="survival",namespace="minecraft",ordinal="0"} 0`,
		`spawnery_world_backup_last_failure_timestamp_seconds{group="survival",namespace="minecraft",ordinal="0"} 700`,
		`spawnery_world_backup_due_timestamp_seconds{group="survival",namespace="minecraft",ordinal="0"} 600`,
		`spawnery_world_drill_last_success_timestamp_seconds{group="survival",namespace="minecraft",ordinal="0"} 400`,
		`spawnery_world_drill_failed{group="survival",namespace="minecraft",ordinal="0"} 1`,
		`spawnery_world_drill_due_timestamp_seconds{group="survival",namespace="minecraft",ordinal="0"} 500`,
		`spawnery_servergroup_invalid_schedule{field="backup.drillSchedule",group="survival",namespace="minecraft"} 1`,
		`spawnery_servergroup_invalid_schedule{field="backup",group="survival",namespace="minecraft"} 0`,
		`spawnery_servergroup_invalid_schedule{field="scheduledRestart",group="survival",namespace="minecraft"} 1`,
	)
}
