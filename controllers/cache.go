// SPDX-License-Identifier: Apache-2.0

package controllers

import (
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
)

// CacheOptions limits the cache to objects that the operator manages, because a cluster may contain
// thousands of unrelated pods and claims.
func CacheOptions() cache.Options {
	managed := cache.ByObject{Label: labels.SelectorFromSet(podspec.ManagedLabels())}
	return cache.Options{NewInformer: kube.NewInformer, ByObject: map[client.Object]cache.ByObject{
		&corev1.Node{}:                  {Transform: trimNode},
		&corev1.Pod{}:                   managed,
		&corev1.PersistentVolumeClaim{}: managed,
		&corev1.Service{}:               managed,
		&policyv1.PodDisruptionBudget{}: managed,
		&networkingv1.NetworkPolicy{}:   managed,
	}}
}

// trimNode keeps only the fields that the controllers read: labels, taints, the cordon flag,
// addresses, pod CIDRs, readiness and attached volumes. A node's image list alone takes kilobytes.
func trimNode(object any) (any, error) {
	node, ok := object.(*corev1.Node)
	if !ok {
		return object, nil
	}
	status := corev1.NodeStatus{Addresses: node.Status.Addresses, VolumesAttached: node.Status.VolumesAttached}
	for _, condition := range node.Status.Conditions {
		if condition.Type == corev1.NodeReady {
			status.Conditions = []corev1.NodeCondition{{Type: condition.Type, Status: condition.Status}}
		}
	}
	return &corev1.Node{
		TypeMeta: node.TypeMeta,
		ObjectMeta: metav1.ObjectMeta{
			Name: node.Name, UID: node.UID, ResourceVersion: node.ResourceVersion, Labels: node.Labels,
		},
		Spec:   corev1.NodeSpec{Unschedulable: node.Spec.Unschedulable, Taints: node.Spec.Taints, PodCIDRs: node.Spec.PodCIDRs},
		Status: status,
	}, nil
}
