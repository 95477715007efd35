// SPDX-License-Identifier: Apache-2.0

package claims

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/objects/podstatus"
)

// IsRestoring reports whether a Restore has created a claim and has not succeeded. The mark is on the
// claim, so it outlives a Restore that fails or is deleted.
func IsRestoring(claim *corev1.PersistentVolumeClaim) bool {
	_, found := claim.Labels[v1alpha1.LabelRestoring]
	return found
}

// IsFromRestore reports whether a Restore has created a claim. That Restore may not have succeeded.
func IsFromRestore(claim *corev1.PersistentVolumeClaim) bool {
	return claim.Annotations[v1alpha1.AnnotationRestoreUID] != ""
}

// IsRecovering reports whether a group's worlds are being restored, so that it must create no new one.
func IsRecovering(group *v1alpha1.ServerGroup) bool {
	_, found := group.Annotations[v1alpha1.AnnotationRecovering]
	return found
}

func (m Mount) notRecovered() Problem {
	return Problem{v1alpha1.ReasonClaimNotRestored, fmt.Sprintf(
		"claim %s is not restored yet, and ServerGroup %s does not create worlds while the group has the %s annotation. "+
			"If kubectl spawnery recover was interrupted, run it again", m.Claim, m.Group, v1alpha1.AnnotationRecovering)}
}

func notRestored(claim *corev1.PersistentVolumeClaim) Problem {
	return Problem{v1alpha1.ReasonClaimNotRestored, fmt.Sprintf(
		"claim %s does not hold a complete world until Restore %s has succeeded. If that Restore has failed or is gone, "+
			"delete the claim and create a new Restore", claim.Name, claim.Labels[v1alpha1.LabelRestoring])}
}

// CheckBackups reports a backup that is reading the mount's claim. A terminating pod does not count:
// its Backup has failed, it cannot write, and on a dead node it would block the world forever.
func (m Mount) CheckBackups(pods []corev1.Pod) Problem {
	for i := range pods {
		pod := &pods[i]
		name := pod.Labels[naming.LabelBackup]
		if name != "" && podspec.RunClaim(pod) == m.Claim && pod.DeletionTimestamp == nil && !podstatus.Finished(pod) {
			return Problem{v1alpha1.ReasonClaimBeingBackedUp, fmt.Sprintf(
				"Backup %s is copying claim %s, and the server starts when the backup has ended. To start the server now, delete that Backup", name, m.Claim)}
		}
	}
	return Problem{}
}

// FindServer returns the pod of a server that keeps its world on the mount's claim, or nil. A pod
// that has finished does not count.
func (m Mount) FindServer(pods []corev1.Pod) *corev1.Pod {
	for i := range pods {
		if pod := &pods[i]; m.isWorldOf(pod) && !podstatus.Finished(pod) {
			return pod
		}
	}
	return nil
}

// CheckSource finds out whether a claim, which may be nil, holds a world of the mount's group that a
// new pod can read.
func (m Mount) CheckSource(claim *corev1.PersistentVolumeClaim) Problem {
	var detail string
	switch {
	case claim == nil:
		return Problem{v1alpha1.ReasonClaimNotFound, fmt.Sprintf("claim %s does not exist in namespace %s", m.Claim, m.Namespace)}
	case m.checkLabels(claim).Found():
		return m.checkLabels(claim)
	case IsRestoring(claim):
		detail = "does not hold a complete world, because Restore " + claim.Labels[v1alpha1.LabelRestoring] + " has not succeeded"
	case claim.DeletionTimestamp != nil:
		detail = "is being deleted, and Kubernetes does not start new pods on such a claim. Copy the files out of a pod that still mounts the claim"
	case claim.Status.Phase == corev1.ClaimLost:
		detail = "has lost its volume"
	case !m.Existing && isBlank(claim):
		detail = "is not bound to a volume, so it does not hold a world"
	case claim.Spec.VolumeMode != nil && *claim.Spec.VolumeMode == corev1.PersistentVolumeBlock:
		detail = "has volumeMode Block, but a world needs a file system"
	default:
		return Problem{}
	}
	return Problem{v1alpha1.ReasonClaimNotUsable, "claim " + claim.Name + " " + detail}
}

// isBlank reports whether a claim has no volume yet, and would get an empty one. A claim that a user
// made may instead bind to a volume with a world, when its first pod is scheduled.
func isBlank(claim *corev1.PersistentVolumeClaim) bool {
	return claim.Status.Phase == corev1.ClaimPending && claim.Spec.VolumeName == "" && claim.Spec.DataSource == nil && claim.Spec.DataSourceRef == nil
}
