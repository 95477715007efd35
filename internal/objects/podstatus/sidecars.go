// SPDX-License-Identifier: Apache-2.0

package podstatus

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// Ready reports whether a pod is ready, or would be without the user's sidecars. A crashed sidecar
// must not cost a server its players.
func Ready(pod *corev1.Pod) bool {
	return IsTrue(pod, corev1.PodReady) || OnlySidecarsUnready(pod)
}

// OnlySidecarsUnready reports whether a pod is not ready only because of the user's sidecars. The
// kubelet counts every sidecar towards a pod's readiness (kubernetes/kubernetes v1.37.2,
// GenerateContainersReadyCondition in pkg/kubelet/status).
func OnlySidecarsUnready(pod *corev1.Pod) bool {
	sidecars := naming.Sidecars(pod)
	if len(sidecars) == 0 || len(pod.Status.ContainerStatuses) == 0 || Condition(pod, corev1.PodReady).Reason != "ContainersNotReady" {
		return false
	}
	finished := slices.Concat(naming.PreparingContainers(), naming.UserInitContainers(pod))
	found := false
	for _, status := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
		switch {
		case status.Ready, slices.Contains(finished, status.Name):
		case slices.Contains(sidecars, status.Name):
			found = true
		default:
			return false
		}
	}
	return found
}
