// SPDX-License-Identifier: Apache-2.0

package observe

import (
	"slices"
	"time"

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
		all = append(all, boostOf(&objects[i]))
	}
	return all
}

func boostOf(object *v1alpha1.ScaleBoost) boosts.Boost {
	return boosts.Boost{
		Name:      object.Name,
		Mode:      object.Spec.Mode,
		CreatedAt: object.CreationTimestamp.Time,
		Replicas:  int(ptr.Deref(object.Spec.Replicas, 0)),
		ExpiresAt: model.FromAPITime(object.Spec.ExpiresAt),
	}
}

// ActiveBoosts returns the boosts of a group that have not expired and are not being deleted. They are in
// the order in which a command must end them; see boosts.CompareForEnding.
func ActiveBoosts(objects []v1alpha1.ScaleBoost, group string, now time.Time) []v1alpha1.ScaleBoost {
	active := slices.DeleteFunc(slices.Clone(objects), func(object v1alpha1.ScaleBoost) bool {
		return object.Spec.GroupRef.Name != group || object.DeletionTimestamp != nil || !boostOf(&object).Live(now)
	})
	slices.SortFunc(active, func(a, b v1alpha1.ScaleBoost) int { return boosts.CompareForEnding(boostOf(&a), boostOf(&b)) })
	return active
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
