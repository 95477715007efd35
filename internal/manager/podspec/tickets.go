// SPDX-License-Identifier: Apache-2.0

package podspec

import (
	"fmt"
	"path"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

const (
	// TicketSecretKey is the key of the value with which proxies sign transfer tickets. The name is
	// unusual, so that a proxy uses nothing from an unrelated Secret that has the same name.
	TicketSecretKey = "ticket-key"

	volumeTickets = "spawnery-tickets"
)

// BuildTicketSecret builds the Secret with a Network's ticket key. It has no owner, because proxies
// can outlive their Network.
func BuildTicketSecret(namespace, network string, key []byte) *corev1.Secret {
	return networkSecret(namespace, network, naming.TicketSecretName(network), TicketSecretKey, key)
}

// mountTicketKey mounts the ticket key into a proxy. It adds no flag, because older proxy images
// would not know it, and it is not part of the digest, so that an upgrade replaces no pod. The volume
// is required, because a proxy without the key makes all proxies accept the forwarding secret.
func mountTicketKey(pod *corev1.PodSpec, network string) {
	mountInProxy(pod, secretVolume(volumeTickets, naming.TicketSecretName(network)), path.Join(proxyConfigDir, "tickets"))
}

// MountsTicketKey reports whether a proxy pod mounts the ticket key. Pods from earlier releases do not.
func MountsTicketKey(pod *corev1.Pod) bool {
	return slices.ContainsFunc(pod.Spec.Volumes, func(volume corev1.Volume) bool { return volume.Name == volumeTickets })
}

// validateSecrets returns an error for each field that would give the ticket key to a server's pod.
func validateSecrets(spec v1alpha1.ServerGroupSpec) []error {
	reserved := naming.TicketSecretName(spec.NetworkRef.Name)
	var errs []error
	check := func(field, secret string) {
		if secret == reserved {
			errs = append(errs, fmt.Errorf("%s: Secret %s is reserved for the key with which proxies sign transfer tickets; use a Secret with another name", field, secret))
		}
	}
	checkEnv := func(prefix string, env []corev1.EnvVar, envFrom []corev1.EnvFromSource) {
		for _, variable := range env {
			if variable.ValueFrom != nil && variable.ValueFrom.SecretKeyRef != nil {
				check(prefix+"env "+variable.Name, variable.ValueFrom.SecretKeyRef.Name)
			}
		}
		for _, source := range envFrom {
			if source.SecretRef != nil {
				check(prefix+"envFrom", source.SecretRef.Name)
			}
		}
	}
	for _, mount := range spec.Mounts {
		check("mount "+mount.MountPath, mount.Secret.Name)
	}
	for _, volume := range spec.Volumes {
		check("volume "+volume.Name, volume.Secret.SecretName)
	}
	checkEnv("", resolveEnv(spec.Env), resolveEnvFrom(spec.EnvFrom))
	for _, container := range resolveContainers(slices.Concat(spec.InitContainers, spec.Sidecars)) {
		checkEnv("container "+container.Name+", ", container.Env, container.EnvFrom)
	}
	return errs
}
