// SPDX-License-Identifier: Apache-2.0

package worldbackups

import (
	"slices"
	"strings"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/backuprun"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/backups"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/manager/status"
)

// +kubebuilder:rbac:groups=spawnery.cloud,resources=restores,verbs=get;list;watch;create;delete

// drillsOf describes the drills of an ordinal.
func (s *State) drillsOf(world *claims.World, h *history) []backups.Drill {
	drills := make([]backups.Drill, len(h.drills))
	for i, object := range h.drills {
		drills[i] = s.drillOf(object)
		drills[i].Obsolete = !s.repository.wasUsedBy(backuprun.OfRestore(object)) || object.Spec.Source.Title != world.Title() ||
			object.CreationTimestamp.Before(&world.Claim.CreationTimestamp)
	}
	return drills
}

func (s *State) drillOf(object *v1alpha1.Restore) backups.Drill {
	drill := backups.Drill{
		Name: object.Name, Phase: object.Status.Phase, Owned: kube.OwnedBy(object, s.Group.UID), CompletedAt: model.FromAPITime(object.Status.CompletedAt),
	}
	if condition := apimeta.FindStatusCondition(object.Status.Conditions, v1alpha1.ConditionSucceeded); condition != nil {
		drill.Reason, drill.Message = condition.Reason, condition.Message
	}
	return drill
}

// buildCheck lists from the last ordinal on, because a check needs no worlds in its status.
func buildCheck(group *v1alpha1.ServerGroup, creation backups.Creation) (client.Object, string) {
	check := podspec.BuildListing(group, claims.MaxOrdinal)
	check.Name = creation.Name
	return check, "backup.schedule has skipped unchanged worlds, so this drill checks their existing snapshots"
}

func buildDrill(group *v1alpha1.ServerGroup, creation backups.Creation) (client.Object, string) {
	drill := podspec.BuildDrill(group, int32(creation.Ordinal), creation.Title)
	drill.Name = creation.Name
	return drill, "backup.drillSchedule is due"
}

// reportDrills sets the condition Restorable, if the group has a schedule of drills or a result.
func (s *State) reportDrills(conditions *status.Conditions, decided *backups.Plan) {
	hasResult := slices.ContainsFunc(decided.Records, func(r backups.Record) bool { return r.Drill.Result != "" })
	switch drills := &decided.Drills; {
	case s.invalidDrills != nil:
		// The error begins with the name of a field, which is schedule or timeZone.
		message := "spec.backup." + s.invalidDrills.Error()
		conditions.False(v1alpha1.ConditionRestorable, v1alpha1.ReasonInvalidSchedule, strings.Replace(message, "backup.schedule", "backup.drillSchedule", 1))
	case s.drillRefusal != "":
		conditions.False(v1alpha1.ConditionRestorable, v1alpha1.ReasonDrillFailed, s.drillRefusal)
	case s.Group.Spec.Backup.DrillSchedule == "" && !hasResult:
	case drills.Reason == v1alpha1.ReasonDrillPassed:
		conditions.True(v1alpha1.ConditionRestorable, drills.Reason, drills.Message)
	default:
		conditions.False(v1alpha1.ConditionRestorable, drills.Reason, drills.Message)
	}
}
