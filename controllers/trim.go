// SPDX-License-Identifier: Apache-2.0

package controllers

import (
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
)

// trimObject drops the managed fields. An object without them may be in the cache already, and is left alone.
func trimObject(object any) (any, error) {
	if meta, ok := object.(metav1.Object); ok && meta.GetManagedFields() != nil {
		meta.SetManagedFields(nil)
		if server, ok := object.(*v1alpha1.Server); ok {
			internServer(server)
		}
	}
	return object, nil
}

// trimNode keeps only the fields that the controllers read: labels, taints, the cordon flag,
// addresses, pod CIDRs, allocatable resources, readiness and attached volumes. A node's image list alone takes kilobytes.
func trimNode(object any) (any, error) {
	node, ok := object.(*corev1.Node)
	if !ok {
		return object, nil
	}
	status := corev1.NodeStatus{Allocatable: node.Status.Allocatable, Addresses: node.Status.Addresses, VolumesAttached: node.Status.VolumesAttached}
	for _, condition := range node.Status.Conditions {
		if condition.Type == corev1.NodeReady {
			status.Conditions = []corev1.NodeCondition{{Type: condition.Type, Status: condition.Status}}
		}
	}
	return &corev1.Node{
		TypeMeta: node.TypeMeta,
		Name:     node.Name, UID: node.UID, ResourceVersion: node.ResourceVersion, Labels: node.Labels,
		Spec:   corev1.NodeSpec{Unschedulable: node.Spec.Unschedulable, Taints: node.Spec.Taints, PodCIDRs: node.Spec.PodCIDRs},
		Status: status,
	}, nil
}

// trimPod keeps only the fields that the controllers read. Add a field here before you read it.
// A cached pod must never be sent with Update or Apply. A patch that is computed from two copies is
// safe, because both lack the same fields.
func trimPod(object any) (any, error) {
	pod, ok := object.(*corev1.Pod)
	if !ok {
		return object, nil
	}
	if pod.ManagedFields != nil {
		internPod(pod)
	}
	trimmed := &corev1.Pod{
		TypeMeta:   pod.TypeMeta,
		ObjectMeta: pod.ObjectMeta,
		Spec: corev1.PodSpec{
			NodeName: pod.Spec.NodeName, NodeSelector: pod.Spec.NodeSelector, Affinity: pod.Spec.Affinity, Tolerations: pod.Spec.Tolerations,
			RestartPolicy: pod.Spec.RestartPolicy, ServiceAccountName: pod.Spec.ServiceAccountName,
			Containers: trimEach(pod.Spec.Containers, trimContainer), Volumes: namedVolumes(pod.Spec.Volumes),
		},
		Status: corev1.PodStatus{
			Phase: pod.Status.Phase, Reason: pod.Status.Reason, Message: pod.Status.Message,
			PodIP: pod.Status.PodIP, StartTime: pod.Status.StartTime, Conditions: pod.Status.Conditions,
			InitContainerStatuses: trimEach(pod.Status.InitContainerStatuses, trimContainerStatus),
			ContainerStatuses:     trimEach(pod.Status.ContainerStatuses, trimContainerStatus),
		},
	}
	trimmed.ManagedFields = nil
	podspec.KeepStart(trimmed, pod)
	return trimmed, nil
}

func trimContainer(container *corev1.Container) corev1.Container {
	return corev1.Container{Name: container.Name, Ports: container.Ports}
}

func trimContainerStatus(status *corev1.ContainerStatus) corev1.ContainerStatus {
	return corev1.ContainerStatus{
		Name: status.Name, Image: status.Image, ImageID: status.ImageID, Ready: status.Ready, Started: status.Started,
		RestartCount: status.RestartCount, State: status.State, LastTerminationState: status.LastTerminationState,
	}
}

// namedVolumes returns the volumes that mount a Secret, a ConfigMap or a claim. Conditions name
// these objects while a pod waits for its volumes.
func namedVolumes(volumes []corev1.Volume) []corev1.Volume {
	var named []corev1.Volume
	for i := range volumes {
		if volume := &volumes[i]; volume.Secret != nil || volume.ConfigMap != nil || volume.PersistentVolumeClaim != nil {
			named = append(named, *volume)
		}
	}
	return named
}

func trimEach[T any](items []T, trim func(*T) T) []T {
	if len(items) == 0 {
		return nil
	}
	trimmed := make([]T, len(items))
	for i := range items {
		trimmed[i] = trim(&items[i])
	}
	return trimmed
}
