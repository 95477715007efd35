// SPDX-License-Identifier: Apache-2.0

package podspec

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

// Kind is an API kind that owns other objects.
type Kind string

const (
	// KindServerGroup owns its Servers, its budget, its policy, its drills and the boosts that the
	// operator creates.
	KindServerGroup Kind = "ServerGroup"
	// KindProxyGroup owns its pods, its Service and its budget.
	KindProxyGroup Kind = "ProxyGroup"
	// KindServer owns its pod.
	KindServer Kind = "Server"
	// KindBackup owns its pod.
	KindBackup Kind = "Backup"
	// KindRestore owns its pod, but not the claim that it creates.
	KindRestore Kind = "Restore"
	// KindExternalServer owns its pod and its policy.
	KindExternalServer Kind = "ExternalServer"
)

// ControlledBy returns a controller reference to owner. It does not block the owner's deletion. An
// owner that must outlive its dependents uses a finalizer.
func ControlledBy(kind Kind, owner metav1.Object) metav1.OwnerReference {
	return metav1.OwnerReference{
		APIVersion:         v1alpha1.GroupVersion.String(),
		Kind:               string(kind),
		Name:               owner.GetName(),
		UID:                owner.GetUID(),
		Controller:         new(true),
		BlockOwnerDeletion: new(false),
	}
}

// ownedMeta returns the metadata of an object that is garbage collected with its owner.
func ownedMeta(kind Kind, owner metav1.Object, name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{
		Namespace:       owner.GetNamespace(),
		Name:            name,
		OwnerReferences: []metav1.OwnerReference{ControlledBy(kind, owner)},
	}
}
