// SPDX-License-Identifier: Apache-2.0

package podspec

import (
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// A restore keeps labels, annotations and finalizers, but drops UIDs, owner references and status
// (vmware-tanzu/velero v1.18.1, resetMetadataAndStatus in pkg/restore). A deletion with
// --cascade=orphan drops the owner references too. The functions in this file recognize the
// operator's objects without them.

// FormerGroup returns the group in the labels of an object that the operator created and that has
// no controller. For any other object it returns "".
func FormerGroup(object metav1.Object) string {
	if metav1.GetControllerOfNoCopy(object) != nil || object.GetLabels()[naming.LabelManagedBy] != naming.ManagedBy {
		return ""
	}
	return object.GetLabels()[naming.LabelGroup]
}

// IsFormerServer reports whether a Server without a controller can belong to the group. Its labels
// and its spec must name the group, and it must have the group's type and Network.
func IsFormerServer(server *v1alpha1.Server, group *v1alpha1.ServerGroup) bool {
	return FormerGroup(server) == group.Name && server.Spec.GroupRef.Name == group.Name &&
		server.Spec.NetworkRef == group.Spec.NetworkRef && (server.Spec.Ordinal == nil) == group.IsEphemeral()
}

// IsFormerServerPod reports whether a pod was built for a Server of the group, and is linked to no
// Server now. It is false for a detached pod (see IsDetached), which status.podUID links to its
// Server.
func IsFormerServerPod(pod *corev1.Pod, group string) bool {
	return isFormerPod(pod, naming.RoleServer, group) && isServerAccount(pod.Spec.ServiceAccountName) &&
		pod.Labels[naming.LabelServer] == pod.Name && !IsAnchored(pod)
}

// IsFormerProxyPod reports whether a pod was built as a proxy of the group, and has no controller.
func IsFormerProxyPod(pod *corev1.Pod, group string) bool {
	return isFormerPod(pod, naming.RoleProxy, group) && pod.Spec.ServiceAccountName == naming.ProxyServiceAccount
}

func isFormerPod(pod *corev1.Pod, role naming.Role, group string) bool {
	return group != "" && FormerGroup(pod) == group && pod.Labels[naming.LabelRole] == string(role)
}
