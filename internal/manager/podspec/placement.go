// SPDX-License-Identifier: Apache-2.0

package podspec

import (
	"maps"

	corev1 "k8s.io/api/core/v1"
)

// WithScheduling returns a copy of a server's pod with the scheduling constraints and the requests of the given inputs.
// Callers use it to check on which nodes the pod could run after it is recreated.
func WithScheduling(pod *corev1.Pod, in Inputs) *corev1.Pod {
	next := pod.DeepCopy()
	applyScheduling(&next.Spec, in.scheduling)
	next.Spec.Containers, next.Spec.InitContainers = []corev1.Container{requesting(in.resources), requesting(in.agentResources())}, nil
	for i := range in.extension.Sidecars {
		next.Spec.Containers = append(next.Spec.Containers, requesting(in.extension.Sidecars[i].resources))
	}
	for i := range in.extension.InitContainers {
		next.Spec.InitContainers = append(next.Spec.InitContainers, requesting(in.extension.InitContainers[i].resources))
	}
	return next
}

// requesting takes a limit for a missing request, as the API server does (kubernetes/kubernetes v1.37.4, SetDefaults_Pod).
func requesting(resources corev1.ResourceRequirements) corev1.Container {
	requests := corev1.ResourceList{}
	maps.Copy(requests, resources.Limits.DeepCopy())
	maps.Copy(requests, resources.Requests.DeepCopy())
	return corev1.Container{Resources: corev1.ResourceRequirements{Requests: requests}}
}
