// SPDX-License-Identifier: Apache-2.0

package observe

import (
	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/boosts"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// BoostsOf converts ScaleBoosts to the input of boosts.EffectAt. It skips those that are being deleted.
func BoostsOf(objects []v1alpha1.ScaleBoost) []boosts.Boost {
	all := make([]boosts.Boost, 0, len(objects))
	for i := range objects {
		if objects[i].DeletionTimestamp != nil {
			continue
		}
		all = append(all, boosts.Boost{
			Name:      objects[i].Name,
			Mode:      objects[i].Spec.Mode,
			CreatedAt: objects[i].CreationTimestamp.Time,
			Replicas:  int(ptr.Deref(objects[i].Spec.Replicas, 0)),
			ExpiresAt: model.FromAPITime(objects[i].Spec.ExpiresAt),
		})
	}
	return all
}

// BoostsOfGroup is like BoostsOf, and also marks the boosts that the group created for its schedules.
func BoostsOfGroup(group *v1alpha1.ServerGroup, objects []v1alpha1.ScaleBoost) []boosts.Boost {
	all := make([]boosts.Boost, 0, len(objects))
	for i := range objects {
		for _, boost := range BoostsOf(objects[i : i+1]) {
			if podspec.BoostBelongsTo(&objects[i], group) {
				boost.Schedule = objects[i].Labels[naming.LabelSchedule]
			}
			all = append(all, boost)
		}
	}
	return all
}
