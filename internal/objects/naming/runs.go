// SPDX-License-Identifier: Apache-2.0

package naming

import (
	corev1 "k8s.io/api/core/v1"
)

// Labels on the pod of a Backup, a Restore or a drill. Each holds the name of that object.
const (
	LabelBackup  = Prefix + "backup"
	LabelRestore = Prefix + "restore"
	LabelDrill   = Prefix + "drill"
)

// Values of LabelRole on these pods. They have no LabelGroup and no LabelNetwork, so no selector for
// the pods of a group or a Network matches them.
const (
	RunRoleBackup  = "backup"
	RunRoleRestore = "restore"
	RunRoleDrill   = "drill"
)

// IsRunPod reports whether a pod was built for a Backup or a Restore.
func IsRunPod(pod *corev1.Pod) bool {
	role := pod.Labels[LabelRole]
	return (role == RunRoleBackup && pod.Labels[LabelBackup] != "") || (role == RunRoleRestore && pod.Labels[LabelRestore] != "") || IsDrillPod(pod)
}

// IsDrillPod reports whether a pod was built for a drill.
func IsDrillPod(pod *corev1.Pod) bool {
	return pod.Labels[LabelRole] == RunRoleDrill && pod.Labels[LabelDrill] != ""
}
