// SPDX-License-Identifier: Apache-2.0

package kube

import (
	"maps"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/predicate"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/objects/podstatus"
)

// Changed accepts the updates for which changed is true, and all other events.
func Changed[T client.Object](changed func(before, after T) bool) predicate.Predicate {
	return predicate.Funcs{UpdateFunc: func(e event.UpdateEvent) bool {
		before, okBefore := e.ObjectOld.(T)
		after, okAfter := e.ObjectNew.(T)
		return !okBefore || !okAfter || changed(before, after)
	}}
}

// SpecChanged accepts updates that change the spec or the annotations, or that start a deletion.
func SpecChanged() predicate.Predicate {
	deleted := predicate.Funcs{UpdateFunc: func(e event.UpdateEvent) bool {
		return e.ObjectOld.GetDeletionTimestamp() == nil && e.ObjectNew.GetDeletionTimestamp() != nil
	}}
	return predicate.Or(predicate.GenerationChangedPredicate{}, predicate.AnnotationChangedPredicate{}, deleted)
}

// ChildChanged accepts updates that change the spec, the labels or the owners of an object.
func ChildChanged() predicate.Predicate {
	return Changed(func(before, after client.Object) bool {
		return before.GetGeneration() != after.GetGeneration() || !maps.Equal(before.GetLabels(), after.GetLabels()) ||
			!equality.Semantic.DeepEqual(before.GetOwnerReferences(), after.GetOwnerReferences())
	})
}

// PodProgressed accepts pod updates that change the node, the phase, the readiness or the sandbox's
// readiness, or that start a deletion.
func PodProgressed() predicate.Predicate {
	return Changed(func(before, after *corev1.Pod) bool {
		return progressOf(before) != progressOf(after)
	})
}

// podProgress holds the pod fields that PodProgressed compares.
type podProgress struct {
	node                          string
	phase                         corev1.PodPhase
	terminating, sandboxed, ready bool
}

func progressOf(pod *corev1.Pod) podProgress {
	return podProgress{
		node: pod.Spec.NodeName, phase: pod.Status.Phase, terminating: pod.DeletionTimestamp != nil,
		sandboxed: podstatus.IsTrue(pod, corev1.PodReadyToStartContainers), ready: podstatus.Ready(pod),
	}
}

// NodeChanged accepts node updates that change the cordon, the taints or the labels.
func NodeChanged() predicate.Predicate {
	return Changed(func(before, after *corev1.Node) bool {
		return before.Spec.Unschedulable != after.Spec.Unschedulable ||
			!equality.Semantic.DeepEqual(before.Spec.Taints, after.Spec.Taints) || !equality.Semantic.DeepEqual(before.Labels, after.Labels)
	})
}

// CreatedOrDeleted accepts the creation and deletion of objects, and rejects all updates.
func CreatedOrDeleted() predicate.Predicate {
	return predicate.Funcs{UpdateFunc: func(event.UpdateEvent) bool { return false }}
}

// NetworkChanged accepts Network updates that change the spec, the effective online mode, or the
// condition Accepted, ChannelDegraded or TicketKeyEnforced.
func NetworkChanged() predicate.Predicate {
	return Changed(func(before, after *v1alpha1.Network) bool {
		return before.Generation != after.Generation || conditionTrue(before, v1alpha1.ConditionAccepted) != conditionTrue(after, v1alpha1.ConditionAccepted) ||
			conditionTrue(before, v1alpha1.ConditionChannelDegraded) != conditionTrue(after, v1alpha1.ConditionChannelDegraded) ||
			conditionTrue(before, v1alpha1.ConditionTicketKeyEnforced) != conditionTrue(after, v1alpha1.ConditionTicketKeyEnforced) ||
			!equality.Semantic.DeepEqual(before.Status.OnlineMode, after.Status.OnlineMode)
	})
}

func conditionTrue(network *v1alpha1.Network, condition string) bool {
	return apimeta.IsStatusConditionTrue(network.Status.Conditions, condition)
}
