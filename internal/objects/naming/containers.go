// SPDX-License-Identifier: Apache-2.0

package naming

import (
	"strings"

	corev1 "k8s.io/api/core/v1"
)

// Names of the containers of a server pod.
const (
	// ContainerConfigMaps records the content of the pod's ConfigMaps, for rolloutOnConfigMapChange.
	ContainerConfigMaps = "spawnery-configmaps"
	// ContainerInstall copies the agent binary to a volume, so that ContainerTemplate can run it in
	// the game image.
	ContainerInstall = "install"
	// ContainerTemplate copies the template layers into the data directory.
	ContainerTemplate = "template"
	// ContainerFolders creates the parent folders of the mounts that are needed before ContainerPrepare has run.
	ContainerFolders = "spawnery-folders"
	// ContainerPrepare writes the game's configuration files before the game starts.
	ContainerPrepare = "prepare"
	// ContainerImage runs the agent's binary in the game's image, to notice other files behind the same name.
	ContainerImage = "spawnery-image"
	// ContainerAgent is the sidecar that reports the game's state to the manager.
	ContainerAgent = "agent"
	// ContainerServer runs the user's game image.
	ContainerServer = "server"
)

// ContainerProxy is the name of the only container in a proxy pod.
const ContainerProxy = "proxy"

// ContainerRestic is the main container in the pod of a Backup or a Restore.
const ContainerRestic = "restic"

// These annotations list the user's containers in a pod, separated by commas. They tell them from
// containers that an admission webhook has added, and outlast changes to the group.
const (
	AnnotationInitContainers = Prefix + "init-containers"
	AnnotationSidecars       = Prefix + "sidecars"
)

// PreparingContainers returns the names of the init containers that must finish before the game
// server starts, in the order in which they run.
func PreparingContainers() []string {
	return []string{ContainerConfigMaps, ContainerInstall, ContainerTemplate, ContainerFolders, ContainerPrepare, ContainerImage}
}

// UserInitContainers returns the names of the containers of spec.initContainers in an existing pod.
func UserInitContainers(pod *corev1.Pod) []string { return Listed(pod, AnnotationInitContainers) }

// Sidecars returns the names of the containers of spec.sidecars in an existing pod.
func Sidecars(pod *corev1.Pod) []string { return Listed(pod, AnnotationSidecars) }

// Listed returns the names in an annotation that holds a list with commas.
func Listed(pod *corev1.Pod, annotation string) []string {
	if names := pod.Annotations[annotation]; names != "" {
		return strings.Split(names, ",")
	}
	return nil
}
