// SPDX-License-Identifier: Apache-2.0

package claims

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/objects/podstatus"
)

// Helm marks the objects of a release with helmRelease. An uninstallation reads helmPolicy from the
// release's stored manifest, and not from the object (helm/helm v3.18.6, pkg/action/uninstall.go).
const (
	helmRelease = "meta.helm.sh/release-name"
	helmPolicy  = "helm.sh/resource-policy"
)

// Mount describes a server that keeps its world on a claim, or is about to.
type Mount struct {
	Namespace, Group string
	// Server is the name of the Server and of its pod.
	Server string
	Claim  string
	// SubPath is the directory of the world on the claim. It is empty for the root.
	SubPath string
	// Existing is true for a claim of storage.existingClaims. The operator never creates such a
	// claim, and it may still belong to the workload that used it before.
	Existing bool
	// Recovering is true while the group may create no claim, because its worlds are being restored.
	Recovering bool
}

// MountOf describes the mount of a new pod of an ordinal.
func MountOf(group *v1alpha1.ServerGroup, ordinal int32) Mount {
	entry, name := podspec.ExistingClaimOf(group, &ordinal), naming.PersistentServerName(group.Name, ordinal)
	return Mount{
		Namespace: group.Namespace, Group: group.Name, Server: name, Recovering: IsRecovering(group),
		Claim: cmp.Or(entry.Name, naming.DataClaimName(name)), SubPath: entry.SubPath, Existing: entry.Name != "",
	}
}

// NextMount is MountOf for a persistent Server. A Server that a user has created may have any name.
func NextMount(group *v1alpha1.ServerGroup, server *v1alpha1.Server) Mount {
	mount := MountOf(group, *server.Spec.Ordinal)
	mount.Server, mount.Claim = server.Name, podspec.NextClaim(group, server)
	return mount
}

// Problem explains why no new pod may mount a claim. The zero value means that there is no problem.
type Problem struct {
	// Reason is a reason of a Server's Accepted condition.
	Reason string
	// Message names the claim, the cause and the remedy.
	Message string
}

// Found reports whether there is a problem.
func (p Problem) Found() bool { return p.Reason != "" }

// Check checks the claim itself, which is nil if it does not exist. Missing labels are reported
// last, so that a user hands a claim over only when nothing else threatens it.
func (m Mount) Check(claim *corev1.PersistentVolumeClaim) Problem {
	switch {
	case claim == nil && m.Recovering:
		return m.notRecovered()
	case claim == nil && m.Existing:
		return Problem{v1alpha1.ReasonClaimNotFound, fmt.Sprintf(
			"claim %s does not exist in namespace %s, and the operator never creates a claim listed in storage.existingClaims; "+
				"create the claim or correct its name", m.Claim, m.Namespace)}
	case claim == nil:
		return Problem{}
	case IsRestoring(claim):
		return notRestored(claim)
	case m.Existing:
		if problem := m.checkRetention(claim); problem.Found() {
			return problem
		}
	}
	if problem := m.checkLabels(claim); problem.Found() || claim.DeletionTimestamp == nil {
		return problem
	}
	return Problem{v1alpha1.ReasonClaimTerminating, fmt.Sprintf(
		"claim %s is being deleted, together with its world. New pods cannot mount the claim. The claim's finalizers (%s) delay the deletion. After the deletion, an empty claim is created. If the world's server still runs, export the world now; "+
			"otherwise check for other pods that mount the claim",
		claim.Name, strings.Join(claim.Finalizers, ", "))}
}

// CheckVolume finds out whether a new pod would wait in vain for the volume of a claim, which may be
// nil. A Pending claim that names no volume is no problem, because it may bind only for its first pod.
func CheckVolume(claim *corev1.PersistentVolumeClaim) Problem {
	var detail string
	switch {
	case claim == nil:
		return Problem{}
	case claim.Spec.VolumeMode != nil && *claim.Spec.VolumeMode == corev1.PersistentVolumeBlock:
		detail = "has volumeMode Block, but a world needs a file system. Specify a claim with volumeMode Filesystem"
	case claim.Status.Phase == corev1.ClaimLost:
		detail = fmt.Sprintf("has lost its volume %q. Restore that PersistentVolume, or specify another claim", claim.Spec.VolumeName)
	case claim.Status.Phase == corev1.ClaimPending && claim.Spec.VolumeName != "":
		detail = fmt.Sprintf("is not bound to its volume %q yet. Check that the PersistentVolume exists, matches the claim and "+
			"has no claimRef to another claim, or specify another claim", claim.Spec.VolumeName)
	default:
		return Problem{}
	}
	return Problem{v1alpha1.ReasonClaimNotUsable, fmt.Sprintf("claim %s %s in storage.existingClaims", claim.Name, detail)}
}

// checkRetention finds out whether an existing claim is deleted, now or with its former workload.
func (m Mount) checkRetention(claim *corev1.PersistentVolumeClaim) Problem {
	release := claim.Annotations[helmRelease]
	switch {
	case claim.DeletionTimestamp != nil:
		return Problem{v1alpha1.ReasonClaimTerminating, fmt.Sprintf(
			"claim %s is being deleted, and no new pod mounts it. It is removed when the last pod that mounts it stops. Before that, "+
				"copy the world or set the reclaim policy of volume %q to Retain; then specify another claim in storage.existingClaims",
			claim.Name, claim.Spec.VolumeName)}
	case len(claim.OwnerReferences) > 0:
		owner := claim.OwnerReferences[0]
		return Problem{v1alpha1.ReasonClaimNotRetained, fmt.Sprintf(
			"claim %s is owned by %s %s, and Kubernetes deletes the claim and its world with that owner. For a StatefulSet, set both fields of "+
				"persistentVolumeClaimRetentionPolicy to Retain before you stop the StatefulSet. Then remove any metadata.ownerReferences that remain on the claim",
			claim.Name, owner.Kind, owner.Name)}
	case release != "" && !strings.EqualFold(strings.TrimSpace(claim.Annotations[helmPolicy]), "keep"):
		return Problem{v1alpha1.ReasonClaimNotRetained, fmt.Sprintf(
			"claim %s belongs to Helm release %s, and helm uninstall deletes the claim and its world. Add the %s=keep annotation "+
				"through the chart, with helm upgrade; helm uninstall ignores an annotation that was set with kubectl",
			claim.Name, release, helmPolicy)}
	}
	return Problem{}
}

// checkLabels finds out whether a user has handed the claim to the operator and to the group.
func (m Mount) checkLabels(claim *corev1.PersistentVolumeClaim) Problem {
	handOver := "kubectl " + strings.Join(naming.HandOver(claim.Name, m.Group), " ") + " -n " + m.Namespace
	managed := claim.Labels[naming.LabelManagedBy] == naming.ManagedBy
	switch group := naming.GroupOfClaim(claim); {
	case group == m.Group && managed:
		return Problem{}
	case group == m.Group:
		return Problem{v1alpha1.ReasonClaimNotOurs, fmt.Sprintf(
			"claim %s exists and is not managed by this operator; label it %s=%s to hand it over",
			claim.Name, naming.LabelManagedBy, naming.ManagedBy)}
	case group != "" && (managed || claim.Labels[v1alpha1.LabelWorldOf] != ""):
		return Problem{v1alpha1.ReasonClaimNotOurs, fmt.Sprintf(
			"claim %s belongs to ServerGroup %s; specify another claim in storage.existingClaims, or take this claim from that group with: %s",
			claim.Name, group, handOver)}
	}
	return Problem{v1alpha1.ReasonClaimNotOurs, fmt.Sprintf(
		"claim %s has not been handed over to ServerGroup %s. Remove the workload that used the claim, then run: %s", claim.Name, m.Group, handOver)}
}

// FindUser returns the first pod by name that keeps the server from mounting the claim, or nil. A
// terminating pod counts, because it may still be saving. A pod with the server's own name does not
// count, because the server's pod cannot be created while that pod exists.
func (m Mount) FindUser(pods []corev1.Pod) *corev1.Pod {
	var first *corev1.Pod
	for i := range pods {
		pod := &pods[i]
		if pod.Name != m.Server && !podstatus.Finished(pod) && m.conflictsWith(pod) && (first == nil || pod.Name < first.Name) {
			first = pod
		}
	}
	return first
}

// conflictsWith reports whether a pod is another server on the claim, holds it, or can write to the world
// on an existing claim. Other pods may share a claim that the operator created.
func (m Mount) conflictsWith(pod *corev1.Pod) bool {
	if m.isWorldOf(pod) {
		return true
	}
	if naming.IsFilesPod(pod) {
		return m.IsHeldBy(pod)
	}
	return m.Existing && slices.ContainsFunc(pod.Spec.Volumes, func(volume corev1.Volume) bool {
		source := volume.PersistentVolumeClaim
		return source != nil && source.ClaimName == m.Claim && !source.ReadOnly && m.writesWorld(pod, volume.Name)
	})
}

// isWorldOf reports whether a pod is a server that keeps its world on the claim.
func (m Mount) isWorldOf(pod *corev1.Pod) bool {
	return isServer(pod) && podspec.WorldClaim(pod) == m.Claim
}

// Mounts reports whether a pod has a claim in its volumes, and has not finished.
func Mounts(pod *corev1.Pod, claim string) bool {
	return !podstatus.Finished(pod) && slices.ContainsFunc(pod.Spec.Volumes, func(volume corev1.Volume) bool {
		return volume.PersistentVolumeClaim != nil && volume.PersistentVolumeClaim.ClaimName == claim
	})
}

func isServer(pod *corev1.Pod) bool {
	return pod.Labels[naming.LabelRole] == string(naming.RoleServer)
}

// writesWorld reports whether a container has a writable mount of the volume that overlaps with the
// world's directory.
func (m Mount) writesWorld(pod *corev1.Pod, volume string) bool {
	directory := func(subPath string) string { return strings.TrimSuffix(path.Join("/", subPath), "/") + "/" }
	world := directory(m.SubPath)
	return slices.ContainsFunc(slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers), func(container corev1.Container) bool {
		return slices.ContainsFunc(container.VolumeMounts, func(mount corev1.VolumeMount) bool {
			theirs := directory(mount.SubPath)
			return mount.Name == volume && !mount.ReadOnly && (strings.HasPrefix(world, theirs) || strings.HasPrefix(theirs, world))
		})
	})
}

// InUseBy describes the wait for a pod that FindUser returned. For nil, it returns no problem.
func (m Mount) InUseBy(pod *corev1.Pod) Problem {
	var detail string
	switch {
	case pod == nil:
		return Problem{}
	case pod.DeletionTimestamp != nil:
		detail = fmt.Sprintf(", which is still terminating on node %q. Wait until the pod is gone. Force its deletion only "+
			"if that node is permanently off, because the pod may still be writing to the world", pod.Spec.NodeName)
	case naming.IsFilesPod(pod):
		detail = ", because someone is working on its files with the files command of kubectl-spawnery. That pod stops when the command ends, or a minute after the last connection to the pod. To free the claim now, delete the pod"
	case m.isWorldOf(pod):
		detail = fmt.Sprintf(" of ServerGroup %s, and only one server can use a world. Give that pod's ordinal another claim. Then wait "+
			"until that pod has stopped, or delete its Server", pod.Labels[naming.LabelGroup])
	case isServer(pod):
		detail = fmt.Sprintf(" of ServerGroup %s, which can write to the world. Remove the claim from that group's volumes, or make the mount "+
			"read-only there. Then wait until that server is replaced, or delete its Server", pod.Labels[naming.LabelGroup])
	case len(pod.OwnerReferences) > 0:
		detail = fmt.Sprintf(" of %s %s, which can write to the world. Stop that workload, or make its mount read-only",
			pod.OwnerReferences[0].Kind, pod.OwnerReferences[0].Name)
	default:
		detail = ", which can write to the world. Delete that pod, or make its mount read-only"
	}
	return Problem{v1alpha1.ReasonClaimInUse, fmt.Sprintf("claim %s is mounted by pod %s%s", m.Claim, pod.Name, detail)}
}
