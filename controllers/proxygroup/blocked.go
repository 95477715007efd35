// SPDX-License-Identifier: Apache-2.0

package proxygroup

import (
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/status"
	"github.com/spawnery/spawnery-operator/internal/manager/status/causes"
	"github.com/spawnery/spawnery-operator/internal/objects/podstatus"
)

// findStartProblems returns the causes for the first proxies that should serve and are not ready.
// The first, for StartBlocked, is about a proxy with the current spec. If it is not found, its Recheck
// may hold the time to check again. The second, for Degraded, is about any proxy.
func findStartProblems(observed observation) (causes.Cause, causes.Cause) {
	var blocked, degraded causes.Cause
	for _, pod := range observed.pods {
		if podstatus.Available(pod.Pod) || observed.proxyOf(pod).state != stateServing {
			continue
		}
		cause := causes.OfProxy(pod.Pod, observed.now)
		degraded = degraded.Or(cause.Degrading())
		if pod.reason != outdatedSpec {
			blocked = blocked.Or(cause)
		}
	}
	return blocked, degraded
}

// reportStartProblems sets the conditions StartBlocked and Degraded, and reports whether the group is
// degraded. It must run after reportAccepted.
func reportStartProblems(conditions *status.Conditions, observed observation) bool {
	blocked, degraded := findStartProblems(observed)
	accepted, _ := conditions.Get(v1alpha1.ConditionAccepted)
	causes.Report(conditions, causes.OfRejection(accepted).Or(blocked))
	if degraded.Found() {
		degraded.Set(conditions, v1alpha1.ConditionDegraded)
	} else {
		conditions.False(v1alpha1.ConditionDegraded, v1alpha1.ReasonNoRecentFailures, "no proxy is failing to start")
	}
	return degraded.Found()
}
