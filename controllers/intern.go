// SPDX-License-Identifier: Apache-2.0

package controllers

import (
	"unique"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

// Servers and their pods repeat the same labels and conditions. Sharing those strings saves memory, and
// leaves each garbage collection fewer objects to mark. Only a newly decoded object may be passed in.

func internServer(server *v1alpha1.Server) {
	internMetadata(&server.ObjectMeta)
	for i := range server.Status.Conditions {
		c := &server.Status.Conditions[i]
		c.Type, c.Status, c.Reason, c.Message = intern(c.Type), intern(c.Status), intern(c.Reason), intern(c.Message)
	}
}

func internPod(pod *corev1.Pod) {
	internMetadata(&pod.ObjectMeta)
	for i := range pod.Status.Conditions {
		c := &pod.Status.Conditions[i]
		c.Type, c.Status = intern(c.Type), intern(c.Status)
	}
	for _, statuses := range [][]corev1.ContainerStatus{pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses} {
		for i := range statuses {
			statuses[i].Name, statuses[i].Image, statuses[i].ImageID = intern(statuses[i].Name), intern(statuses[i].Image), intern(statuses[i].ImageID)
		}
	}
}

func internMetadata(meta *metav1.ObjectMeta) {
	meta.Namespace, meta.Labels, meta.Annotations = intern(meta.Namespace), internMap(meta.Labels), internMap(meta.Annotations)
	for i := range meta.OwnerReferences {
		owner := &meta.OwnerReferences[i]
		owner.APIVersion, owner.Kind = intern(owner.APIVersion), intern(owner.Kind)
	}
}

func internMap(entries map[string]string) map[string]string {
	if len(entries) == 0 {
		return entries
	}
	shared := make(map[string]string, len(entries))
	for key, value := range entries {
		shared[intern(key)] = intern(value)
	}
	return shared
}

func intern[S ~string](text S) S { return S(unique.Make(string(text)).Value()) }
