// SPDX-License-Identifier: Apache-2.0

package naming

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

// Labels on the objects that the operator creates.
const (
	// Prefix begins the key of each label and annotation.
	Prefix = v1alpha1.GroupName + "/"

	// LabelManagedBy marks every object that the operator creates. The manager's caches for pods,
	// claims, Services, PodDisruptionBudgets and NetworkPolicies select objects only by this label.
	LabelManagedBy = Prefix + "managed-by"
	// LabelNetwork names the Network an object belongs to.
	LabelNetwork = Prefix + "network"
	// LabelGroup names the ServerGroup or ProxyGroup. Groups of the two kinds can have the same
	// name, so pod selectors must also use LabelRole.
	LabelGroup = Prefix + "group"
	// LabelServer names the Server an object belongs to.
	LabelServer = Prefix + "server"
	// LabelSchedule names the entry of spec.scaling.schedules for which a ScaleBoost was created.
	LabelSchedule = Prefix + "schedule"
	// LabelRole distinguishes the pods of servers, proxies, backups, restores and drills.
	LabelRole = Prefix + "role"
	// LabelOccupied is set only on pods that have players.
	LabelOccupied = Prefix + "occupied"
	// LabelGameLogin is set only on the pod of a game that logs its players in, to "online" or "offline".
	LabelGameLogin = Prefix + "game-login"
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
	AnnotationPodHash = Prefix + "pod-hash"
	// AnnotationCreatedFor on a world's pod holds the UID of the Server that has created it, and not only adopted it.
	AnnotationCreatedFor = Prefix + "created-for"
	// AnnotationUnpinnedImage on a server's pod is the image in the group's spec, if the pod runs it with a digest.
	AnnotationUnpinnedImage = Prefix + "unpinned-image"
	// AnnotationUpdate on a server's pod is the group's last request for an update, in Unix seconds.
	AnnotationUpdate = Prefix + "update"
	// AnnotationCopiedKeys lists the annotation keys that were copied from a group to its Service, so
	// that they can be removed later.
	AnnotationCopiedKeys = Prefix + "chosen-annotations"
	// AnnotationWithdrawnAt holds the time at which a proxy pod was cordoned, in RFC 3339 format.
	AnnotationWithdrawnAt = Prefix + "withdrawn-at"
	// AnnotationDrainStartedAt holds the time from which the drain timeout of a cordoned proxy counts. A
	// proxy that a scale-down has cordoned has no timeout.
	AnnotationDrainStartedAt = Prefix + "drain-started-at"
	// AnnotationStandby marks a Server that was created while no node could run it, so that a node
	// autoscaler sees a Pending pod.
	AnnotationStandby = Prefix + "standby"
	// AnnotationSurge marks a Server that a rollout has created in addition to the old ones.
	AnnotationSurge = Prefix + "surge"
)

// Role is the value of LabelRole.
type Role string

const (
	// RoleServer marks a game server pod.
	RoleServer Role = "server"
	// RoleProxy marks a proxy pod.
	RoleProxy Role = "proxy"
	// RoleExternal marks the pod, the NetworkPolicy and the budget of an ExternalServer. LabelGroup has its name.
	RoleExternal Role = "external"
)

// Login is a value of LabelGameLogin.
type Login string

// NoLogin is the value of no pod. A closed Service selects it, and so keeps its address.
const NoLogin Login = "closed"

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

// LabelsForGroup returns the labels of an object that the operator creates for a ServerGroup.
func LabelsForGroup(group *v1alpha1.ServerGroup) map[string]string {
	return map[string]string{LabelManagedBy: ManagedBy, LabelNetwork: group.Spec.NetworkRef.Name, LabelGroup: group.Name}
}

// RestartRequested reports whether a group has the annotation that asks it to replace one proxy.
func RestartRequested(group *v1alpha1.ProxyGroup, pod metav1.Object) bool {
	uid, requested := group.Annotations[v1alpha1.AnnotationRestartPrefix+pod.GetName()]
	return requested && uid == string(pod.GetUID())
}
