// SPDX-License-Identifier: Apache-2.0

package proxygroup

import (
	"slices"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/observe/podstatus"
	"github.com/spawnery/spawnery-operator/internal/manager/status"
	"github.com/spawnery/spawnery-operator/internal/manager/status/causes"
)

// unreadyPods returns the pods of the proxies that are in stateServing and are not ready.
func (o observation) unreadyPods() []observedPod {
	return slices.DeleteFunc(slices.Clone(o.pods), func(pod observedPod) bool {
		return podstatus.Available(pod.Pod) || o.proxyOf(pod).state != stateServing
	})
}

// findStartProblem returns why a proxy with the current spec does not become ready. It reports the
// first such proxy. If it finds no cause, the result's Recheck may hold the time to check again.
func findStartProblem(observed observation) causes.Cause {
	var cause causes.Cause
	for _, pod := range observed.unreadyPods() {
		if pod.reason != outdatedSpec {
			cause = cause.Or(causes.OfProxy(pod.Pod, observed.now))
		}
	}
	return cause
}

// reportBlocked sets the StartBlocked condition. It must run after reportAccepted.
func reportBlocked(conditions *status.Conditions, observed observation) {
	accepted, _ := conditions.Get(v1alpha1.ConditionAccepted)
	causes.Report(conditions, causes.OfRejection(accepted).Or(findStartProblem(observed)))
}
