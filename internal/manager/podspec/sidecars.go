// SPDX-License-Identifier: Apache-2.0

package podspec

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

// listContainers records the names of containers in an annotation, unless there are none.
func listContainers(annotations map[string]string, key string, containers []userContainer) {
	names := make([]string, 0, len(containers))
	for i := range containers {
		names = append(names, containers[i].Name)
	}
	if len(names) > 0 {
		annotations[key] = strings.Join(names, ",")
	}
}

// userContainer is an init container or a sidecar. Its JSON tags are part of the digest and must
// never change.
type userContainer struct {
	Name         string                                    `json:"name"`
	Image        string                                    `json:"image"`
	PullPolicy   corev1.PullPolicy                         `json:"imagePullPolicy,omitempty"`
	Command      []string                                  `json:"command,omitempty"`
	Args         []string                                  `json:"args,omitempty"`
	WorkingDir   string                                    `json:"workingDir,omitempty"`
	Env          []corev1.EnvVar                           `json:"env,omitempty"`
	EnvFrom      []corev1.EnvFromSource                    `json:"envFrom,omitempty"`
	VolumeMounts []corev1.VolumeMount                      `json:"volumeMounts,omitempty"`
	Quantities   map[string]map[corev1.ResourceName]string `json:"resources,omitempty"`

	// resources are in the digest as Quantities.
	resources corev1.ResourceRequirements
}

// resolveContainers converts the containers. It keeps their order, in which they start.
func resolveContainers(configured []v1alpha1.Container) []userContainer {
	containers := make([]userContainer, 0, len(configured))
	for i := range configured {
		source := configured[i].DeepCopy()
		env := make([]v1alpha1.EnvVar, 0, len(source.Env))
		for _, variable := range source.Env {
			env = append(env, v1alpha1.EnvVar(variable))
		}
		container := userContainer{
			Name: source.Name, Image: source.Image, PullPolicy: corev1.PullPolicy(source.ImagePullPolicy),
			Command: source.Command, Args: source.Args, WorkingDir: source.WorkingDir,
			Env: resolveEnv(env), EnvFrom: resolveEnvFrom(source.EnvFrom), VolumeMounts: resolveVolumeMounts(source.VolumeMounts),
		}
		if source.Resources != nil {
			container.resources, container.Quantities = *source.Resources, normalizeQuantities(*source.Resources)
		}
		containers = append(containers, container)
	}
	return containers
}

// initContainers returns all containers that start before the game. The user's init containers run
// before prepare, so that they cannot undo the operator's settings. The sidecars start after the
// agent, and the kubelet stops them in reverse order once the game has exited. So they see the final
// save, and can use the plugin API for their whole life.
func (p serverPod) initContainers() []corev1.Container {
	sidecars := p.userContainers(p.extension.Sidecars)
	for i := range sidecars {
		sidecars[i].RestartPolicy = new(corev1.ContainerRestartPolicyAlways)
	}
	early := append(p.userContainers(p.extension.InitContainers), p.withLogMounts(p.prepareContainer()))
	agent := []corev1.Container{p.withLogMounts(p.agentContainer())}
	return slices.Concat(p.templateContainers(), p.withFoldersContainer(early), p.imageContainers(), agent, sidecars)
}

// userContainers builds the user's containers. Their logs are not copied into the pod's status,
// because they may contain secrets.
func (p serverPod) userContainers(configured []userContainer) []corev1.Container {
	containers := make([]corev1.Container, 0, len(configured))
	for i := range configured {
		source := &configured[i]
		containers = append(containers, corev1.Container{
			Name:            source.Name,
			Image:           source.Image,
			ImagePullPolicy: source.PullPolicy,
			Command:         source.Command,
			Args:            source.Args,
			WorkingDir:      source.WorkingDir,
			Env:             append(p.identity(), source.Env...),
			EnvFrom:         source.EnvFrom,
			VolumeMounts:    slices.Clone(source.VolumeMounts),
			Resources:       *source.resources.DeepCopy(),
			SecurityContext: containerSecurityContext(),
		})
	}
	return containers
}
