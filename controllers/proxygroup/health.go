// SPDX-License-Identifier: Apache-2.0

package proxygroup

import (
	"slices"

	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/status"
	"github.com/spawnery/spawnery-operator/internal/objects/podstatus"
)

// reportHealth sets the condition Reconciling or Stalled, which tools such as Flux read. A rollout
// waits for the players of each old proxy and can take long. It therefore sets Reconciling only
// until one new proxy is ready.
func reportHealth(conditions *status.Conditions, group *v1alpha1.ProxyGroup, observed observation) {
	hasOld := slices.ContainsFunc(observed.pods, func(pod observedPod) bool { return pod.reason == outdatedSpec })
	hasNew := slices.ContainsFunc(observed.pods, func(pod observedPod) bool { return pod.reason != outdatedSpec && podstatus.Available(pod.Pod) })
	conditions.SummarizeGroup(status.GroupProgress{
		SpecIsNew: ptr.Deref(group.Status.ObservedGeneration, 0) != group.Generation, AwaitsRollout: hasOld && !hasNew,
	})
}
