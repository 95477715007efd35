// SPDX-License-Identifier: Apache-2.0

package servergroup

import (
	"slices"
	"strings"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/backups"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/manager/status"
)

// +kubebuilder:rbac:groups=spawnery.cloud,resources=restores,verbs=get;list;watch;create;delete

// drillsOf describes the drills that count for the world of an ordinal.
func (o observation) drillsOf(group *v1alpha1.ServerGroup, ordinal int32) []backups.Drill {
	var drills []backups.Drill
	for _, object := range o.drills {
		if !podspec.DrillsWorld(object, ordinal) {
			continue
		}
		drill := backups.Drill{
			Name: object.Name, Phase: object.Status.Phase, Owned: kube.OwnedBy(object, group.UID),
			Obsolete: object.Status.Repository != group.Spec.Backup.Repository.Key(), CompletedAt: model.FromAPITime(object.Status.CompletedAt),
		}
		if condition := apimeta.FindStatusCondition(object.Status.Conditions, v1alpha1.ConditionSucceeded); condition != nil {
			drill.Reason, drill.Message = condition.Reason, condition.Message
		}
		drills = append(drills, drill)
	}
	slices.SortFunc(drills, func(a, b backups.Drill) int { return strings.Compare(a.Name, b.Name) })
	return drills
}

func buildDrill(group *v1alpha1.ServerGroup, creation backups.Creation) (client.Object, string) {
	drill := podspec.BuildDrill(group, int32(creation.Ordinal))
	drill.Name = creation.Name
	return drill, "backup.drillSchedule is due"
}

// reportDrills sets the condition Restorable, if the group has a schedule of drills or a result.
func reportDrills(conditions *status.Conditions, group *v1alpha1.ServerGroup, observed observation, decided *backups.Plan) {
	hasResult := slices.ContainsFunc(decided.Records, func(r backups.Record) bool { return r.Drill.Result != "" })
	switch drills := &decided.Drills; {
	case observed.invalidDrillSchedule != nil:
		// The error begins with the name of a field, which is schedule or timeZone.
		message := "spec.backup." + observed.invalidDrillSchedule.Error()
		conditions.False(v1alpha1.ConditionRestorable, v1alpha1.ReasonInvalidSchedule, strings.Replace(message, "backup.schedule", "backup.drillSchedule", 1))
	case observed.drillRefusal != "":
		conditions.False(v1alpha1.ConditionRestorable, v1alpha1.ReasonDrillFailed, observed.drillRefusal)
	case group.Spec.Backup.DrillSchedule == "" && !hasResult:
	case drills.Reason == v1alpha1.ReasonDrillPassed:
		conditions.True(v1alpha1.ConditionRestorable, drills.Reason, drills.Message)
	default:
		conditions.False(v1alpha1.ConditionRestorable, drills.Reason, drills.Message)
	}
}

// drillRecordOf reads a world's drills in the group's status. drillStatus writes them.
func drillRecordOf(drill *v1alpha1.WorldDrillStatus) backups.DrillRecord {
	return backups.DrillRecord{
		Result: drill.Result, Reason: drill.Reason,
		CompletedAt: model.FromAPITime(drill.CompletedAt), LastSuccess: model.FromAPITime(drill.LastSuccessfulTime),
		LastSchedule: model.FromAPITime(drill.LastScheduleTime), DueSince: model.FromAPITime(drill.DueSince),
	}
}

func drillStatus(record *backups.DrillRecord) v1alpha1.WorldDrillStatus {
	return v1alpha1.WorldDrillStatus{
		Result: record.Result, Reason: record.Reason,
		CompletedAt: model.ToAPITime(record.CompletedAt), LastSuccessfulTime: model.ToAPITime(record.LastSuccess),
		LastScheduleTime: model.ToAPITime(record.LastSchedule), DueSince: model.ToAPITime(record.DueSince),
	}
}

func groupOfDrill(restore *v1alpha1.Restore) string {
	if !restore.IsDrill() {
		return ""
	}
	return restore.Spec.GroupRef.Name
}
