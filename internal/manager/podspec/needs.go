// SPDX-License-Identifier: Apache-2.0

package podspec

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// need is an image, an object or a key without which a pod does not start.
type need struct{ kind, name, key string }

// needsOf returns the needs of an untrimmed server pod, without the operator's image, the world's claim and other claims.
func needsOf(pod *corev1.Pod) sets.Set[need] {
	needs := sets.New(need{kind: "image", name: SoftwareOfPod(pod).Image})
	for _, container := range slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers) {
		if isUsers(pod, container.Name) {
			needs.Insert(need{kind: "image", name: container.Image})
		}
		for _, source := range container.EnvFrom {
			needs.Insert(needOfSource(source))
		}
		for _, variable := range container.Env {
			needs.Insert(needOfVariable(cmp.Or(variable.ValueFrom, &corev1.EnvVarSource{})))
		}
	}
	for _, source := range mountedSources(pod) {
		needs.Insert(needOfSource(source))
	}
	for _, volume := range pod.Spec.Volumes {
		if volume.Image != nil {
			needs.Insert(need{kind: "image", name: volume.Image.Reference})
		}
	}
	for _, file := range SpecOf(pod).Overlay {
		needs.Insert(need{"ConfigMap", file.ConfigMap, file.Key})
	}
	// A pull that needs other credentials may fail.
	for _, secret := range pod.Spec.ImagePullSecrets {
		needs.Insert(need{kind: "pull secret", name: secret.Name})
	}
	return needs.Delete(need{})
}

func isUsers(pod *corev1.Pod, container string) bool {
	return slices.Contains(naming.Sidecars(pod), container) || slices.Contains(naming.UserInitContainers(pod), container)
}

func needOfSource(source corev1.EnvFromSource) need {
	switch secret, config := source.SecretRef, source.ConfigMapRef; {
	case secret != nil && !isTrue(secret.Optional):
		return need{kind: "Secret", name: secret.Name}
	case config != nil && !isTrue(config.Optional):
		return need{kind: "ConfigMap", name: config.Name}
	}
	return need{}
}

func needOfVariable(from *corev1.EnvVarSource) need {
	switch secret, config := from.SecretKeyRef, from.ConfigMapKeyRef; {
	case secret != nil && !isTrue(secret.Optional):
		return need{"Secret", secret.Name, secret.Key}
	case config != nil && !isTrue(config.Optional):
		return need{"ConfigMap", config.Name, config.Key}
	}
	return need{}
}

// mountedSources returns the Secrets and ConfigMaps that a pod must mount, as sources of variables.
func mountedSources(pod *corev1.Pod) []corev1.EnvFromSource {
	var sources []corev1.EnvFromSource
	for _, volume := range mountedVolumes(pod) {
		switch secret, config := volume.Secret, volume.ConfigMap; {
		case secret != nil && !isTrue(secret.Optional):
			sources = append(sources, corev1.EnvFromSource{SecretRef: &corev1.SecretEnvSource{Name: secret.SecretName}})
		case config != nil && !isTrue(config.Optional):
			sources = append(sources, corev1.EnvFromSource{ConfigMapRef: &corev1.ConfigMapEnvSource{Name: config.Name}})
		}
	}
	return sources
}

func mountedVolumes(pod *corev1.Pod) []corev1.Volume {
	mounted := sets.New[string]()
	for _, container := range slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers) {
		for _, mount := range container.VolumeMounts {
			mounted.Insert(mount.Name)
		}
	}
	return slices.DeleteFunc(slices.Clone(pod.Spec.Volumes), func(volume corev1.Volume) bool { return !mounted.Has(volume.Name) })
}

// NewClaims returns the claims that a group's volumes and template name, and that an untrimmed pod lacks.
func NewClaims(in Inputs, old *corev1.Pod) []string {
	claims := sets.New[string]()
	for _, volume := range slices.Concat(in.extension.Volumes, serverPod{Inputs: in}.layerVolumes()) {
		if claim := volume.PersistentVolumeClaim; claim != nil {
			claims.Insert(claim.ClaimName)
		}
	}
	for _, volume := range old.Spec.Volumes {
		if claim := volume.PersistentVolumeClaim; claim != nil {
			claims.Delete(claim.ClaimName)
		}
	}
	return sets.List(claims)
}
