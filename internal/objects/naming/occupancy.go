// SPDX-License-Identifier: Apache-2.0

package naming

import (
	"maps"

	corev1 "k8s.io/api/core/v1"
)

const (
	annotationSafeToEvict  = "cluster-autoscaler.kubernetes.io/safe-to-evict"
	annotationDoNotDisrupt = "karpenter.sh/do-not-disrupt"
)

// Occupancy indicates whether evicting a pod would disconnect players.
type Occupancy string

const (
	// Vacant means that the pod has no players. Such a pod never blocks a node drain.
	Vacant Occupancy = "Vacant"
	// Occupied means that the pod has players, or that its player count is unknown.
	Occupied Occupancy = "Occupied"
)

// OccupancyLabels returns the pod labels for an occupancy.
func OccupancyLabels(occupancy Occupancy) map[string]string {
	switch occupancy {
	case Occupied:
		return map[string]string{LabelOccupied: OccupiedTrue}
	case Vacant:
	}
	return map[string]string{}
}

// OccupancyAnnotations returns the pod annotations that allow or forbid eviction by node
// autoscalers. Without them, a pod with an emptyDir or an unknown owner kind would block the
// removal of its node forever.
func OccupancyAnnotations(occupancy Occupancy) map[string]string {
	switch occupancy {
	case Occupied:
		return map[string]string{annotationSafeToEvict: "false", annotationDoNotDisrupt: "true"}
	case Vacant:
	}
	return map[string]string{annotationSafeToEvict: "true"}
}

// OccupancyOf returns the occupancy in a pod's labels.
func OccupancyOf(pod *corev1.Pod) Occupancy {
	if pod.Labels[LabelOccupied] == OccupiedTrue {
		return Occupied
	}
	return Vacant
}

// HasOccupancy reports whether SetOccupancy would leave the pod unchanged.
func HasOccupancy(pod *corev1.Pod, occupancy Occupancy) bool {
	return sameEntries(pod.Labels, OccupancyLabels(occupancy), LabelOccupied) &&
		sameEntries(pod.Annotations, OccupancyAnnotations(occupancy), annotationSafeToEvict, annotationDoNotDisrupt)
}

// sameEntries reports whether each key has the same value in both maps, or is in neither.
func sameEntries(a, b map[string]string, keys ...string) bool {
	for _, key := range keys {
		valueA, inA := a[key]
		valueB, inB := b[key]
		if inA != inB || valueA != valueB {
			return false
		}
	}
	return true
}

// SetOccupancy updates a pod's occupancy label and annotations, and reports whether they changed.
func SetOccupancy(pod *corev1.Pod, occupancy Occupancy) bool {
	labels := ReplaceKeys(pod.Labels, OccupancyLabels(occupancy), LabelOccupied)
	annotations := ReplaceKeys(pod.Annotations, OccupancyAnnotations(occupancy),
		annotationSafeToEvict, annotationDoNotDisrupt)
	changed := !maps.Equal(pod.Labels, labels) || !maps.Equal(pod.Annotations, annotations)
	pod.Labels, pod.Annotations = labels, annotations
	return changed
}

// ReplaceKeys returns a copy of original in which the given keys are removed and the entries of
// updates are added.
func ReplaceKeys(original, updates map[string]string, keys ...string) map[string]string {
	result := make(map[string]string, len(original)+len(updates))
	maps.Copy(result, original)
	for _, key := range keys {
		delete(result, key)
	}
	maps.Copy(result, updates)
	return result
}
