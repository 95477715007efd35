// SPDX-License-Identifier: Apache-2.0

package podspec

import (
	"cmp"
	"maps"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// BuildDataClaim builds the claim for an ordinal of a Persistent group. The claim has no owner, so
// that deleting a group by mistake cannot delete a world. The operator reads only LabelManagedBy.
// The other labels help users find a world.
func BuildDataClaim(group *v1alpha1.ServerGroup, ordinal int32) *corev1.PersistentVolumeClaim {
	server := naming.PersistentServerName(group.Name, ordinal)
	labels := naming.LabelsForGroup(group)
	labels[naming.LabelServer] = server
	meta := unownedMeta(group.Namespace, naming.DataClaimName(server), labels)
	meta.Annotations = maps.Clone(group.Spec.Storage.Annotations)
	return buildClaim(meta, group.Spec.Storage)
}

func buildClaim(meta metav1.ObjectMeta, storage v1alpha1.Storage) *corev1.PersistentVolumeClaim {
	spec := corev1.PersistentVolumeClaimSpec{AccessModes: accessModes(storage.AccessModes), StorageClassName: storage.StorageClassName}
	if storage.Size != nil {
		spec.Resources.Requests = corev1.ResourceList{corev1.ResourceStorage: storage.Size.DeepCopy()}
	}
	return &corev1.PersistentVolumeClaim{ObjectMeta: meta, Spec: spec}
}

// accessModes converts spec.storage.accessModes. An empty list becomes ReadWriteOnce, the API's
// default.
func accessModes(configured []v1alpha1.AccessMode) []corev1.PersistentVolumeAccessMode {
	if len(configured) == 0 {
		return []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce}
	}
	modes := make([]corev1.PersistentVolumeAccessMode, 0, len(configured))
	for _, mode := range configured {
		modes = append(modes, corev1.PersistentVolumeAccessMode(mode))
	}
	return modes
}

// BuildRestoredClaim builds the claim of a Restore. group may be nil. The claim has no owner. It
// already has the labels that hand it to the group, and LabelRestoring keeps servers off it.
func BuildRestoredClaim(restore *v1alpha1.Restore, group *v1alpha1.ServerGroup) *corev1.PersistentVolumeClaim {
	storage := *cmp.Or(group, &v1alpha1.ServerGroup{}).Spec.Storage.DeepCopy()
	storage.Size = cmp.Or(restore.Spec.Size, storage.Size)
	storage.StorageClassName = cmp.Or(restore.Spec.StorageClassName, storage.StorageClassName)
	labels := naming.ManagedLabels()
	if target := restore.Spec.TargetOrdinal; target != nil && restore.Spec.ClaimName == "" && group != nil {
		labels = BuildDataClaim(group, *target).Labels
	}
	labels[v1alpha1.LabelWorldOf], labels[v1alpha1.LabelRestoring] = restore.Spec.GroupRef.Name, restore.Name
	meta := unownedMeta(restore.Namespace, naming.RestoredClaimName(restore), labels)
	meta.Annotations = storage.Annotations
	metav1.SetMetaDataAnnotation(&meta, v1alpha1.AnnotationRestoreUID, string(restore.UID))
	return WithTitle(buildClaim(meta, storage), restore.Spec.Source.Title)
}

// WithTitle marks a new claim as that of the private world with the title. With an empty title, the claim
// has none, even if the group's storage.annotations name one.
func WithTitle(claim *corev1.PersistentVolumeClaim, title string) *corev1.PersistentVolumeClaim {
	delete(claim.Annotations, v1alpha1.AnnotationWorldTitle)
	if title != "" {
		metav1.SetMetaDataAnnotation(&claim.ObjectMeta, v1alpha1.AnnotationWorldTitle, title)
	}
	return claim
}

// ClaimBytes returns a group's storage.size, or 0.
func ClaimBytes(group *v1alpha1.ServerGroup) int64 {
	if size := group.Spec.Storage.Size; size != nil {
		// Value may change its receiver, which can be in the cache.
		return new(size.DeepCopy()).Value()
	}
	return 0
}
