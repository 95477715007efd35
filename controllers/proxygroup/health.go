// SPDX-License-Identifier: Apache-2.0

package proxygroup

import (
	"slices"
	"time"

	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/health"
	"github.com/spawnery/spawnery-operator/internal/manager/status"
	"github.com/spawnery/spawnery-operator/internal/objects/podstatus"
)

// reportHealth sets the condition Reconciling or Stalled, which tools such as Flux read. A rollout
// waits for the players of each old proxy and can take long. It therefore sets Reconciling only
// until one new proxy is ready. It puts the conditions into next, and returns the delay after which
// the group may have an outage, or 0.
func reportHealth(conditions *status.Conditions, group *v1alpha1.ProxyGroup, next *v1alpha1.ProxyGroupStatus, observed observation) time.Duration {
	next.Conditions = conditions.List()
	assessed := health.OfProxyGroup(&v1alpha1.ProxyGroup{ObjectMeta: group.ObjectMeta, Spec: group.Spec, Status: *next}, observed.groups)
	hasOld := slices.ContainsFunc(observed.pods, func(pod observedPod) bool { return pod.reason == outdatedSpec })
	hasNew := slices.ContainsFunc(observed.pods, func(pod observedPod) bool { return pod.reason != outdatedSpec && podstatus.Available(pod.Pod) })
	conditions.SummarizeGroup(status.GroupProgress{
		SpecIsNew: ptr.Deref(group.Status.ObservedGeneration, 0) != group.Generation, AwaitsRollout: hasOld && !hasNew,
		Outage: assessed.Outage(observed.now),
	})
	if next.Conditions = conditions.List(); status.IsSummarized(next.Conditions) {
		return 0
	}
	return assessed.Recheck(observed.now)
}
