// SPDX-License-Identifier: Apache-2.0

package servergroup

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/health"
	"github.com/spawnery/spawnery-operator/internal/manager/status"
)

func healthOf(group *v1alpha1.ServerGroup, next v1alpha1.ServerGroupStatus, observed *observation) health.Group {
	return health.OfServerGroup(&v1alpha1.ServerGroup{ObjectMeta: group.ObjectMeta, Spec: group.Spec, Status: next}, observed.objects)
}

// outage returns the outage that the group has with its next status.
func (s scope) outage(conditions *status.Conditions, next v1alpha1.ServerGroupStatus) metav1.Condition {
	next.Conditions = conditions.List()
	return healthOf(s.group, next, s.observed).Outage(s.observed.now)
}

// outageRecheck returns the delay after which a group that still looks healthy may have an outage, or 0.
func outageRecheck(group *v1alpha1.ServerGroup, next v1alpha1.ServerGroupStatus, observed *observation) time.Duration {
	if observed.poll > 0 || status.IsSummarized(next.Conditions) {
		return 0
	}
	return healthOf(group, next, observed).Recheck(observed.now)
}
