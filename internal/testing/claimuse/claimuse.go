// SPDX-License-Identifier: Apache-2.0

// Package claimuse tells whether two pods could write to one world at the same time. The world trials
// and the end-to-end tests watch for that. It shares no code with the manager's rule, which it checks.
package claimuse

import (
	"encoding/json"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/internal/channel/job"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/objects/podstatus"
)

// Shared returns the claim that two different pods can both write to now, or "".
func Shared(a, b *corev1.Pod) string {
	if claim := Mounted(a); a.UID != b.UID && claim == Mounted(b) && canWrite(a) && canWrite(b) {
		return claim
	}
	return ""
}

// Mounted returns the name of a pod's first claim, which holds the world. It returns "" if there is none,
// or if the pod does not write to the world, like a backup.
func Mounted(pod *corev1.Pod) string {
	for i := range pod.Spec.Volumes {
		if claim := pod.Spec.Volumes[i].PersistentVolumeClaim; claim != nil {
			if claim.ReadOnly || Stages(pod) {
				break
			}
			return claim.ClaimName
		}
	}
	return ""
}

// Stages reports whether a pod writes a snapshot to a folder beside the world.
func Stages(pod *corev1.Pod) bool {
	return naming.IsRunPod(pod) && slices.ContainsFunc(pod.Spec.Containers, func(container corev1.Container) bool {
		return slices.ContainsFunc(container.Env, func(variable corev1.EnvVar) bool {
			var spec job.Spec
			return variable.Name == job.Variable && json.Unmarshal([]byte(variable.Value), &spec) == nil && spec.Stage
		})
	})
}

// canWrite is true for a terminating pod too. A files pod waits until it is admitted.
func canWrite(pod *corev1.Pod) bool {
	waits := naming.IsFilesPod(pod) && pod.Annotations[naming.AnnotationAdmitted] == ""
	return !waits && !podstatus.Finished(pod)
}
