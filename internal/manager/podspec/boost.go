// SPDX-License-Identifier: Apache-2.0

package podspec

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// BuildBoost returns a ScaleBoost that the group owns. It has none of the group's own labels, so a
// GitOps tool does not take it for one of its objects.
func BuildBoost(group *v1alpha1.ServerGroup, name string, replicas int32, until time.Time) *v1alpha1.ScaleBoost {
	boost := &v1alpha1.ScaleBoost{
		ObjectMeta: ownedMeta(KindServerGroup, group, name),
		Spec: v1alpha1.ScaleBoostSpec{
			GroupRef: v1alpha1.GroupReference{Name: group.Name}, Mode: v1alpha1.BoostAdd,
			Replicas: &replicas, ExpiresAt: new(metav1.NewTime(until)),
		},
	}
	boost.Labels = naming.LabelsForGroup(group)
	return boost
}

// BoostBelongsTo reports whether the operator created a boost for the group. A boost that has lost its
// owner reference is recognized by its labels. It is not adopted, because it is deleted when it
// expires.
func BoostBelongsTo(boost *v1alpha1.ScaleBoost, group *v1alpha1.ServerGroup) bool {
	return metav1.IsControlledBy(boost, group) || FormerGroup(boost) == group.Name
}
