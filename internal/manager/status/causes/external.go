// SPDX-License-Identifier: Apache-2.0

package causes

import (
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

// OfExternal returns why the pod of an ExternalServer does not run.
func OfExternal(pod *corev1.Pod, now time.Time) Cause {
	cause := OfProxy(pod, now)
	switch cause.Reason {
	case v1alpha1.ReasonUnschedulable:
		cause.remedy = "Change defaults.scheduling or defaults.agentResources in the Network, or add a node"
	case v1alpha1.ReasonOutOfMemory:
		cause.remedy = "Raise the memory limit in the Network's defaults.agentResources"
	}
	return cause
}
