// SPDX-License-Identifier: Apache-2.0

// Package podstatus interprets the status that the scheduler and the kubelet write for a pod.
package podstatus

import corev1 "k8s.io/api/core/v1"

// Condition returns a pod's condition, or the zero value if the pod has none of that type.
func Condition(pod *corev1.Pod, conditionType corev1.PodConditionType) corev1.PodCondition {
	for _, condition := range pod.Status.Conditions {
		if condition.Type == conditionType {
			return condition
		}
	}
	return corev1.PodCondition{}
}

// IsTrue reports whether a pod has the condition with the status True.
func IsTrue(pod *corev1.Pod, conditionType corev1.PodConditionType) bool {
	return Condition(pod, conditionType).Status == corev1.ConditionTrue
}

// Available reports whether a pod is ready and is not being deleted.
func Available(pod *corev1.Pod) bool {
	return Ready(pod) && pod.DeletionTimestamp == nil
}

// Finished reports whether all containers of a pod have stopped for good.
func Finished(pod *corev1.Pod) bool {
	return pod.Status.Phase == corev1.PodSucceeded || pod.Status.Phase == corev1.PodFailed
}
