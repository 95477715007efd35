// SPDX-License-Identifier: Apache-2.0

package podspec

import (
	"maps"

	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

// Labels on the objects that the operator creates.
const (
	prefix = v1alpha1.GroupName + "/"

	// LabelManagedBy marks every object that the operator creates. The manager's caches for pods,
	// claims, Services, PodDisruptionBudgets and NetworkPolicies select objects only by this label.
	LabelManagedBy = prefix + "managed-by"
	// LabelNetwork names the Network an object belongs to.
	LabelNetwork = prefix + "network"
	// LabelGroup names the ServerGroup or ProxyGroup. Groups of the two kinds can have the same
	// name, so pod selectors must also use LabelRole.
	LabelGroup = prefix + "group"
	// LabelServer names the Server an object belongs to.
	LabelServer = prefix + "server"
	// LabelSchedule names the entry of spec.scaling.schedules for which a ScaleBoost was created.
	LabelSchedule = prefix + "schedule"
	// LabelRole distinguishes the pods of servers, proxies, backups, restores and drills.
	LabelRole = prefix + "role"
	// LabelOccupied is set only on pods that have players.
	LabelOccupied = prefix + "occupied"
	// LabelGameLogin is set only on the pod of a game that logs its players in, to "online" or "offline".
	LabelGameLogin = prefix + "game-login"
)

const (
	// ManagedBy is the value of LabelManagedBy.
	ManagedBy = "spawnery-operator"
	// OccupiedTrue is the only value of LabelOccupied.
	OccupiedTrue = "true"
)

const (
	// AnnotationPodHash holds the digest of a pod. The annotation of a server pod is read only when
	// a Server adopts the pod. Otherwise the Server's spec.podHash is used.
	AnnotationPodHash = prefix + "pod-hash"
	// AnnotationCopiedKeys lists the annotation keys that were copied from a group to its Service, so
	// that they can be removed later.
	AnnotationCopiedKeys = prefix + "chosen-annotations"
	// AnnotationWithdrawnAt holds the time at which a proxy pod was cordoned, in RFC 3339 format.
	AnnotationWithdrawnAt = prefix + "withdrawn-at"
	// AnnotationDrainStartedAt holds the time from which the drain timeout of a cordoned proxy counts. A
	// proxy that a scale-down has cordoned has no timeout.
	AnnotationDrainStartedAt = prefix + "drain-started-at"
	// AnnotationStandby marks a Server that was created while no node could run it, so that a node
	// autoscaler sees a Pending pod.
	AnnotationStandby = prefix + "standby"
	// AnnotationSurge marks a Server that a rollout has created in addition to the old ones.
	AnnotationSurge = prefix + "surge"

	annotationSafeToEvict  = "cluster-autoscaler.kubernetes.io/safe-to-evict"
	annotationDoNotDisrupt = "karpenter.sh/do-not-disrupt"
)

// Role is the value of LabelRole.
type Role string

const (
	// RoleServer marks a game server pod.
	RoleServer Role = "server"
	// RoleProxy marks a proxy pod.
	RoleProxy Role = "proxy"
)

// Occupancy indicates whether evicting a pod would disconnect players.
type Occupancy string

const (
	// Vacant means that the pod has no players. Such a pod never blocks a node drain.
	Vacant Occupancy = "Vacant"
	// Occupied means that the pod has players, or that its player count is unknown.
	Occupied Occupancy = "Occupied"
)

// ManagedLabels returns the labels that every object of the operator has.
func ManagedLabels() map[string]string {
	return map[string]string{LabelManagedBy: ManagedBy}
}

// GroupPods returns the labels that select the pods of a group.
func GroupPods(role Role, group string) map[string]string {
	return map[string]string{
		LabelManagedBy: ManagedBy,
		LabelGroup:     group,
		LabelRole:      string(role),
	}
}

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
	labels := replaceKeys(pod.Labels, OccupancyLabels(occupancy), LabelOccupied)
	annotations := replaceKeys(pod.Annotations, OccupancyAnnotations(occupancy),
		annotationSafeToEvict, annotationDoNotDisrupt)
	changed := !maps.Equal(pod.Labels, labels) || !maps.Equal(pod.Annotations, annotations)
	pod.Labels, pod.Annotations = labels, annotations
	return changed
}

// replaceKeys returns a copy of original in which the given keys are removed and the entries of
// updates are added.
func replaceKeys(original, updates map[string]string, keys ...string) map[string]string {
	result := make(map[string]string, len(original)+len(updates))
	maps.Copy(result, original)
	for _, key := range keys {
		delete(result, key)
	}
	maps.Copy(result, updates)
	return result
}

// LabelsForGroup returns the labels of an object that the operator creates for a ServerGroup.
func LabelsForGroup(group *v1alpha1.ServerGroup) map[string]string {
	return map[string]string{LabelManagedBy: ManagedBy, LabelNetwork: group.Spec.NetworkRef.Name, LabelGroup: group.Name}
}
