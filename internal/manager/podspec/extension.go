// SPDX-License-Identifier: Apache-2.0

package podspec

import (
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// extension holds what a user adds to a server's pod. It is part of the digest, so its JSON tags
// must never change and must omit default values.
type extension struct {
	Command        []string               `json:"command,omitempty"`
	Args           []string               `json:"args,omitempty"`
	EnvFrom        []corev1.EnvFromSource `json:"envFrom,omitempty"`
	Volumes        []corev1.Volume        `json:"volumes,omitempty"`
	VolumeMounts   []corev1.VolumeMount   `json:"volumeMounts,omitempty"`
	InitContainers []userContainer        `json:"initContainers,omitempty"`
	Sidecars       []userContainer        `json:"sidecars,omitempty"`
	PullPolicy     corev1.PullPolicy      `json:"imagePullPolicy,omitempty"`
}

func resolveExtension(spec v1alpha1.ServerGroupSpec) extension {
	return extension{
		Command:        slices.Clone(spec.Command),
		Args:           slices.Clone(spec.Args),
		EnvFrom:        resolveEnvFrom(spec.EnvFrom),
		Volumes:        resolveVolumes(spec.Volumes),
		VolumeMounts:   resolveVolumeMounts(spec.VolumeMounts),
		InitContainers: resolveContainers(spec.InitContainers),
		Sidecars:       resolveContainers(spec.Sidecars),
		PullPolicy:     corev1.PullPolicy(spec.ImagePullPolicy),
	}
}

// podMetadata holds the user's labels and annotations. Its JSON tags are part of the digest and
// must never change.
type podMetadata struct {
	Labels      map[string]string `json:"podLabels,omitempty"`
	Annotations map[string]string `json:"podAnnotations,omitempty"`
}

func resolveMetadata(configured *v1alpha1.PodMetadata) podMetadata {
	if configured == nil {
		return podMetadata{}
	}
	labels := make(map[string]string, len(configured.Labels))
	for key, value := range configured.Labels {
		labels[key] = string(value)
	}
	return podMetadata{Labels: labels, Annotations: maps.Clone(configured.Annotations)}
}

// addTo adds the user's entries to a pod's metadata. The operator's entries take precedence.
func (m podMetadata) addTo(meta *metav1.ObjectMeta) {
	meta.Labels = naming.ReplaceKeys(m.Labels, meta.Labels)
	meta.Annotations = naming.ReplaceKeys(m.Annotations, meta.Annotations)
}

// resolveVolumes converts the volumes and sorts them, so that their order does not affect the
// digest. Validation allows exactly one source.
func resolveVolumes(configured []v1alpha1.Volume) []corev1.Volume {
	volumes := make([]corev1.Volume, 0, len(configured))
	for _, source := range configured {
		volume := emptyVolume(source.Name)
		switch claim := source.PersistentVolumeClaim; {
		case claim.ClaimName != "":
			volume = claimVolume(source.Name, claimSource{ClaimName: claim.ClaimName, ReadOnly: isTrue(claim.ReadOnly)})
		case source.Secret.SecretName != "":
			volume = secretVolume(source.Name, source.Secret.SecretName)
			volume.Secret.Optional = omitFalse(source.Secret.Optional)
		case source.ConfigMap.Name != "":
			volume = configVolume(source.Name, source.ConfigMap.Name)
			volume.ConfigMap.Optional = omitFalse(source.ConfigMap.Optional)
		case source.EmptyDir != nil:
			emptyDir := source.EmptyDir.DeepCopy()
			volume.EmptyDir.Medium, volume.EmptyDir.SizeLimit = corev1.StorageMedium(emptyDir.Medium), emptyDir.SizeLimit
		}
		volumes = append(volumes, volume)
	}
	slices.SortFunc(volumes, func(a, b corev1.Volume) int { return strings.Compare(a.Name, b.Name) })
	return volumes
}

// resolveVolumeMounts converts the mounts and sorts them by path, so that their order does not affect
// the digest.
func resolveVolumeMounts(configured []v1alpha1.VolumeMount) []corev1.VolumeMount {
	mounts := make([]corev1.VolumeMount, 0, len(configured))
	for _, mount := range configured {
		mounts = append(mounts, corev1.VolumeMount{
			Name: mount.Name, MountPath: mount.MountPath, SubPath: mount.SubPath, SubPathExpr: mount.SubPathExpr,
			ReadOnly: isTrue(mount.ReadOnly),
		})
	}
	slices.SortFunc(mounts, func(a, b corev1.VolumeMount) int { return strings.Compare(a.MountPath, b.MountPath) })
	return mounts
}

func isTrue(flag *bool) bool { return flag != nil && *flag }

// omitFalse returns nil unless the flag is true, so that false and unset have the same digest.
func omitFalse(flag *bool) *bool {
	if isTrue(flag) {
		return new(true)
	}
	return nil
}
