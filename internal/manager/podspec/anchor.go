// SPDX-License-Identifier: Apache-2.0

package podspec

import (
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

const anchorAPIVersion, anchorKind = "v1", "ConfigMap"

// Anchor returns a second owner reference for a server pod. It points to the channel ConfigMap with
// the given UID, and keeps the garbage collector from deleting the pod before it is drained.
//
// When an owner is deleted in the foreground, the garbage collector deletes its dependents at once,
// despite the owner's finalizers. If a dependent has another owner, it only removes the reference
// (kubernetes/kubernetes v1.37.2, pkg/controller/garbagecollector, attemptToDeleteItem). The
// ConfigMap has no owner, so it outlives Servers, groups and Networks.
func Anchor(configMap types.UID) metav1.OwnerReference {
	return metav1.OwnerReference{APIVersion: anchorAPIVersion, Kind: anchorKind, Name: naming.ChannelConfigMap, UID: configMap}
}

// IsAnchored reports whether a pod has the reference that Anchor returns.
func IsAnchored(pod metav1.Object) bool {
	return slices.ContainsFunc(pod.GetOwnerReferences(), func(owner metav1.OwnerReference) bool {
		return owner.APIVersion == anchorAPIVersion && owner.Kind == anchorKind && owner.Name == naming.ChannelConfigMap
	})
}

// IsDetached reports whether the garbage collector has removed an anchored pod's reference to its
// Server. Only the Server's status.podUID still links the two.
func IsDetached(pod metav1.Object) bool {
	return IsAnchored(pod) && metav1.GetControllerOfNoCopy(pod) == nil
}
