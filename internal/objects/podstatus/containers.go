// SPDX-License-Identifier: Apache-2.0

package podstatus

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
)

// The reasons in this package are those of kubernetes/kubernetes v1.37.2, in pkg/kubelet/images and
// pkg/kubelet/kuberuntime.

// Container returns the status of the named container, or nil.
func Container(statuses []corev1.ContainerStatus, name string) *corev1.ContainerStatus {
	at := slices.IndexFunc(statuses, func(s corev1.ContainerStatus) bool { return s.Name == name })
	if at < 0 {
		return nil
	}
	return &statuses[at]
}

// PullFailed reports whether a container waits because its image cannot be pulled. waiting may be
// nil. The kubelet alternates between ImagePullBackOff and the reason of the last error.
func PullFailed(waiting *corev1.ContainerStateWaiting) bool {
	return waiting != nil && slices.Contains([]string{
		"ErrImagePull", "ImagePullBackOff", "InvalidImageName", "ErrImageNeverPull", "ImageInspectError",
		"RegistryUnavailable", "SignatureValidationFailed",
	}, waiting.Reason)
}

// HasStarted reports whether a container's process is known to have run. status may be nil.
func HasStarted(status *corev1.ContainerStatus) bool {
	ran := func(ended *corev1.ContainerStateTerminated) bool {
		return ended != nil && Exit{ContainerStateTerminated: ended}.HasStartTime()
	}
	return status != nil && (status.State.Running != nil || ran(status.State.Terminated) || ran(status.LastTerminationState.Terminated))
}

// NeverRan reports whether the kubelet has not even tried to start a container. status may be nil.
func NeverRan(status *corev1.ContainerStatus) bool {
	return status == nil ||
		(status.State.Running == nil && status.State.Terminated == nil && status.LastTerminationState.Terminated == nil && status.RestartCount == 0)
}

// runVariation covers the differences between two short runs that fail in the same way.
const runVariation = 10 * time.Second

// OutlastsLastRun reports whether a restarted container has run so much longer than before that it has
// probably passed the point of its failure.
func OutlastsLastRun(status *corev1.ContainerStatus, now time.Time) bool {
	running, last := status.State.Running, status.LastTerminationState.Terminated
	if running == nil || last == nil {
		return false
	}
	return now.Sub(running.StartedAt.Time) > 2*Exit{ContainerStateTerminated: last}.RanFor()+runVariation
}
