// SPDX-License-Identifier: Apache-2.0

package health

import (
	"cmp"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/status/catalogue"
)

// headlineOf returns the headline of a False condition, or "" for an unknown reason.
func headlineOf(conditionType, reason string) string {
	return catalogue.Lookup(metav1.Condition{Type: conditionType, Status: metav1.ConditionFalse, Reason: reason}).Headline
}

// nameFailedRuns gives a failed backup or drill the headline of the run's own reason, if that is known.
func (g serverGroup) nameFailedRuns(problems []Problem) []Problem {
	name := func(problem *Problem, reason string) {
		if problem != nil {
			problem.Headline = cmp.Or(headlineOf(v1alpha1.ConditionSucceeded, reason), problem.Headline)
		}
	}
	state := &g.Status.Backup
	name(find(problems, v1alpha1.ConditionBackedUp), state.FailureReason)
	failed := slices.IndexFunc(state.Worlds, func(world v1alpha1.WorldBackupStatus) bool { return world.Drill.Result == v1alpha1.DrillFailed })
	if failed >= 0 {
		name(find(problems, v1alpha1.ConditionRestorable), state.Worlds[failed].Drill.Reason)
	}
	return problems
}
