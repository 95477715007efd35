// SPDX-License-Identifier: Apache-2.0

package controllers

import (
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// CacheOptions limits the cache to objects that the operator manages, because a cluster may contain
// thousands of unrelated pods and claims. Cached objects have no managedFields, and nodes and pods
// have only the fields that the controllers read.
func CacheOptions() cache.Options {
	managed := cache.ByObject{Label: labels.SelectorFromSet(naming.ManagedLabels())}
	return cache.Options{
		NewInformer:      kube.NewInformer,
		DefaultTransform: trimObject,
		ByObject: map[client.Object]cache.ByObject{
			&corev1.Node{}:                  {Transform: trimNode},
			&corev1.Pod{}:                   {Label: managed.Label, Transform: trimPod},
			&corev1.PersistentVolumeClaim{}: managed,
			&corev1.Service{}:               managed,
			&policyv1.PodDisruptionBudget{}: managed,
			&networkingv1.NetworkPolicy{}:   managed,
		},
	}
}
