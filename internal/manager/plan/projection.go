// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"fmt"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/boosts"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/scaling"
)

// Project returns what becomes of the size of an ephemeral group with in.Boosts. It leaves out rollouts and
// node drains, which replace servers.
func Project(in Input) scaling.Projection {
	return scaling.Project(scaling.Input{
		Now: in.Now, Sizes: sizesOf(&in.Group.Spec), Boosts: scaling.Boosts(in.Boosts), Servers: in.Servers, Waiting: in.Waiting,
		FirstRegisteredAt: model.FromAPITime(in.Group.Status.FirstRegisteredAt),
	})
}

// Bounds returns the smallest and the largest size of an ephemeral group with the given boosts.
func Bounds(group *v1alpha1.ServerGroup, effect boosts.Effect) (int, int) {
	sizes := sizesOf(&group.Spec)
	ceiling := sizes.Ceiling(effect.Pin)
	return min(sizes.Floor(scaling.Boosts(effect)), ceiling), ceiling
}

// ScheduleLimit says how maxReplicas limits an entry of spec.scaling.schedules, or returns "" if it does not.
func ScheduleLimit(group *v1alpha1.ServerGroup, entry v1alpha1.BoostSchedule) string {
	usual, ceiling := Bounds(group, boosts.Effect{})
	boosted, _ := Bounds(group, boosts.Effect{Added: int(entry.Replicas)})
	if boosted-usual == int(entry.Replicas) {
		return ""
	}
	return fmt.Sprintf("maxReplicas %d limits it to +%d", ceiling, boosted-usual)
}
