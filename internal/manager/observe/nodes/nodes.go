// SPDX-License-Identifier: Apache-2.0

// Package nodes determines which nodes are about to leave the cluster, and whether their pods could
// run on another node.
package nodes

import (
	"maps"
	"slices"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	resourcehelper "k8s.io/component-helpers/resource"

	"github.com/spawnery/spawnery-operator/internal/manager/model"
)

// Autoscalers set these taints on nodes that they remove.
const (
	taintClusterAutoscaler = "ToBeDeletedByClusterAutoscaler"
	taintKarpenter         = "karpenter.sh/disrupted"
	// taintCandidate marks a node that the autoscaler may remove later. This taint is not a reason
	// to move players.
	taintCandidate = "DeletionCandidateOfClusterAutoscaler"
)

// View is a read-only snapshot of a cluster's nodes. It does not modify the nodes.
type View struct {
	byName  map[string]*corev1.Node
	leaving map[string]bool
}

// NewView builds a View. drainTaints has the same meaning as for Leaving.
func NewView(all []corev1.Node, drainTaints []string) View {
	v := View{byName: make(map[string]*corev1.Node, len(all)), leaving: map[string]bool{}}
	for i := range all {
		v.byName[all[i].Name] = &all[i]
		if Leaving(&all[i], drainTaints) {
			v.leaving[all[i].Name] = true
		}
	}
	return v
}

// Leaving reports whether a node is cordoned, has an autoscaler's taint, or has a taint with one of
// the given keys.
func Leaving(node *corev1.Node, drainTaints []string) bool {
	return node.Spec.Unschedulable || slices.ContainsFunc(node.Spec.Taints, func(taint corev1.Taint) bool {
		switch taint.Key {
		case taintCandidate:
			return false
		case taintClusterAutoscaler, taintKarpenter:
			return true
		}
		return slices.Contains(drainTaints, taint.Key)
	})
}

// Departing reports whether a node is leaving. It returns false for a node that does not exist,
// because package phase handles the lost pods of such a node.
func (v View) Departing(node string) bool { return v.leaving[node] }

// StateFor reports whether a pod must move off its node. If that node is leaving, the result is
// NodeDeparting when another node could run the pod, and NodeDepartingVolumeBound when no remaining
// node can mount the volumes. In all other cases it is NodeStaying. The free resources of nodes are
// not considered.
func (v View) StateFor(pod *corev1.Pod, volumes ...*corev1.VolumeNodeAffinity) model.NodeState {
	if !v.leaving[pod.Spec.NodeName] {
		return model.NodeStaying
	}
	state := model.NodeDepartingVolumeBound
	for name, node := range v.byName {
		switch {
		case v.leaving[name] || !canMount(node, volumes):
		case canSchedule(node, pod):
			return model.NodeDeparting
		default:
			state = model.NodeStaying
		}
	}
	return state
}

// StateForWorld is StateFor for a persistent server, which must stop before its next pod is scheduled. If no
// other node can run that pod, the result is NodeDepartingVolumeBound, so that the server keeps running.
func (v View) StateForWorld(pod, next *corev1.Pod, volume *corev1.VolumeNodeAffinity) model.NodeState {
	if v.leaving[pod.Spec.NodeName] && v.StateFor(next, volume) != model.NodeDeparting {
		return model.NodeDepartingVolumeBound
	}
	return v.StateFor(pod, volume)
}

// HasOtherNode reports whether a node that is not leaving, other than the pod's own, could run it.
func (v View) HasOtherNode(pod *corev1.Pod) bool {
	for name, node := range v.byName {
		if name != pod.Spec.NodeName && !v.leaving[name] && canSchedule(node, pod) {
			return true
		}
	}
	return false
}

// AsksNoMore reports whether the next pod fits wherever the old one does. The API server has added tolerations to the old one.
func AsksNoMore(next, old *corev1.Pod) bool {
	own := &corev1.Node{Status: corev1.NodeStatus{Allocatable: resourcehelper.PodRequests(old, resourcehelper.PodResourcesOptions{})}}
	for name := range resourcehelper.PodRequests(next, resourcehelper.PodResourcesOptions{}) {
		own.Status.Allocatable[name] = own.Status.Allocatable[name].DeepCopy()
	}
	isDropped := func(toleration corev1.Toleration) bool {
		matches := func(t corev1.Toleration) bool { return t.MatchToleration(&toleration) }
		return toleration.TolerationSeconds == nil && !slices.ContainsFunc(next.Spec.Tolerations, matches)
	}
	return isLargeEnough(own, next) && maps.Equal(next.Spec.NodeSelector, old.Spec.NodeSelector) &&
		equality.Semantic.DeepEqual(next.Spec.Affinity, old.Spec.Affinity) && !slices.ContainsFunc(old.Spec.Tolerations, isDropped)
}

// CanRun reports whether any node could run a pod with a volume.
func (v View) CanRun(pod *corev1.Pod, volume *corev1.VolumeNodeAffinity) bool {
	for _, node := range v.byName {
		if canMount(node, []*corev1.VolumeNodeAffinity{volume}) && canSchedule(node, pod) {
			return true
		}
	}
	return false
}

// MayReturn reports whether a pod's successor could be scheduled to the pod's own node. A cordon counts
// even before Kubernetes has added its taint.
func (v View) MayReturn(pod *corev1.Pod) bool {
	node := v.byName[pod.Spec.NodeName].DeepCopy()
	if node == nil {
		return false
	}
	if node.Spec.Unschedulable {
		node.Spec.Taints = append(node.Spec.Taints, corev1.Taint{Key: corev1.TaintNodeUnschedulable, Effect: corev1.TaintEffectNoSchedule})
	}
	return canSchedule(node, pod)
}

// canMount reports whether all volumes can be mounted on the node.
func canMount(node *corev1.Node, volumes []*corev1.VolumeNodeAffinity) bool {
	for _, affinity := range volumes {
		if affinity != nil && affinity.Required != nil && !matchesSelector(affinity.Required, node) {
			return false
		}
	}
	return true
}

// canSchedule reports whether the pod's node selector, affinity and tolerations allow the node, and whether
// the node is large enough.
func canSchedule(node *corev1.Node, pod *corev1.Pod) bool {
	for key, value := range pod.Spec.NodeSelector {
		if actual, ok := node.Labels[key]; !ok || actual != value {
			return false
		}
	}
	return tolerates(pod, node) && matchesAffinity(pod.Spec.Affinity, node) && isLargeEnough(node, pod)
}

// isLargeEnough ignores the node's other pods, and a resource that the node does not report.
func isLargeEnough(node *corev1.Node, pod *corev1.Pod) bool {
	for name, request := range resourcehelper.PodRequests(pod, resourcehelper.PodResourcesOptions{}) {
		if allocatable, reported := node.Status.Allocatable[name]; reported && request.Cmp(allocatable) > 0 {
			return false
		}
	}
	return true
}

func matchesAffinity(affinity *corev1.Affinity, node *corev1.Node) bool {
	if affinity == nil || affinity.NodeAffinity == nil {
		return true
	}
	required := affinity.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution
	return required == nil || matchesSelector(required, node)
}

// tolerates reports whether the pod tolerates every taint that blocks scheduling on the node.
func tolerates(pod *corev1.Pod, node *corev1.Node) bool {
	for i := range node.Spec.Taints {
		taint := &node.Spec.Taints[i]
		if taint.Effect == corev1.TaintEffectPreferNoSchedule {
			continue
		}
		if !slices.ContainsFunc(pod.Spec.Tolerations, func(toleration corev1.Toleration) bool {
			return toleration.ToleratesTaint(logr.Discard(), taint, true)
		}) {
			return false
		}
	}
	return true
}
