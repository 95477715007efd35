// SPDX-License-Identifier: Apache-2.0

package naming

import corev1 "k8s.io/api/core/v1"

// The names of a files pod, which "kubectl spawnery files" creates on a claim.
const (
	// RoleFiles is its value of LabelRole. Like the pod of a run, it has no LabelGroup.
	RoleFiles = "files"
	// ContainerFiles is its main container.
	ContainerFiles = "files"
	// AnnotationAdmitted is set by the manager when no game and no backup can use the claim until the pod ends.
	AnnotationAdmitted = Prefix + "admitted"
)

// IsFilesPod reports whether a pod was built for "kubectl spawnery files".
func IsFilesPod(pod *corev1.Pod) bool { return pod.Labels[LabelRole] == RoleFiles }
