// SPDX-License-Identifier: Apache-2.0

package causes

import (
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

// OfRun returns why the pod of a Backup or a Restore does not start.
func OfRun(pod *corev1.Pod, now time.Time) Cause {
	cause := ofWaitingPod(pod, now)
	switch cause.Reason {
	case v1alpha1.ReasonImagePullFailed:
		cause.remedy = pullRemedy(cause.quote, "repository.image")
	case v1alpha1.ReasonContainerNotStarted:
		cause.remedy = "Check that the Secret in repository.secretRef exists in this namespace"
	case v1alpha1.ReasonUnschedulable:
		cause.remedy = "The pod needs a node that can mount its claims. While the server runs, the pod must use the server's node. Free resources on that node, or lower repository.resources"
	}
	return cause
}
