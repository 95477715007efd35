// SPDX-License-Identifier: Apache-2.0

package podspec

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/distribution/reference"
	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/itzg"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/objects/podstatus"
)

// isPinned reports whether the pod runs Runtime.PinnedImage. A node may have an image without its digest.
func (p serverPod) isPinned() bool {
	return strings.HasPrefix(p.PinnedImage, p.image+"@") && p.extension.PullPolicy != corev1.PullNever
}

// gameImage returns the image and the pull policy of the first container that runs the game's image.
func (p serverPod) gameImage() (string, corev1.PullPolicy) {
	if p.isPinned() {
		return p.PinnedImage, cmp.Or(p.extension.PullPolicy, corev1.PullIfNotPresent)
	}
	return p.image, p.extension.PullPolicy
}

// checksImage reports whether a world's pod gets the container that compares the files of the game's image. With
// itzg's image, which has no game, that container only serves to pull the image once for the whole pod.
func (p serverPod) checksImage() bool {
	if p.Server.Spec.Ordinal == nil || strings.Contains(p.image, "@") {
		return false
	}
	return !itzg.IsImage(p.image) || p.pullsAlways() && !p.isPinned()
}

// pullsAlways reports whether the kubelet asks the registry for the spec's image, even if the node has it.
func (in Inputs) pullsAlways() bool {
	_, tag, _ := strings.Cut(path.Base(in.image), ":")
	return in.extension.PullPolicy == corev1.PullAlways || in.extension.PullPolicy == "" && cmp.Or(tag, "latest") == "latest"
}

// imageContainers returns that container, if the pod has it. No program from the game's image is run.
func (p serverPod) imageContainers() []corev1.Container {
	if !p.checksImage() {
		return nil
	}
	container := agentCommand(naming.ContainerImage, "", serverspec.ImageCommand, p.agentResources())
	container.Image, container.ImagePullPolicy = p.gameImage()
	container.Command, container.WorkingDir = []string{path.Join(serverspec.ProgramDir, path.Base(agentProgram))}, "/"
	container.VolumeMounts = []corev1.VolumeMount{writable(volumeData, p.dataDir), readOnly(volumeProgram, serverspec.ProgramDir)}
	return []corev1.Container{container}
}

// withGameImage keeps a restart of the game's container from pulling another image than the one that was checked.
func (p serverPod) withGameImage(game corev1.Container) corev1.Container {
	if game.Image, game.ImagePullPolicy = p.gameImage(); p.checksImage() && game.ImagePullPolicy != corev1.PullNever {
		game.ImagePullPolicy = corev1.PullIfNotPresent
	}
	return game
}

// PinnedImageOf returns the image of a pod's spec with the digest that the node has for it. It returns "" if that
// digest is not from the image's own repository, as after an import or behind a webhook that picks a mirror.
func PinnedImageOf(pod *corev1.Pod, image string) string {
	status := podstatus.Container(pod.Status.ContainerStatuses, naming.ContainerServer)
	if status == nil || strings.Contains(image, "@") {
		return ""
	}
	id, digest, hasDigest := strings.Cut(status.ImageID, "@")
	asked, askedErr := reference.ParseNormalizedNamed(image)
	running, runningErr := reference.ParseNormalizedNamed(id)
	if !hasDigest || askedErr != nil || runningErr != nil || asked.Name() != running.Name() {
		return ""
	}
	return image + "@" + digest
}

// CannotPullPinned reports whether a pod waits for a pinned image that the node cannot get.
func CannotPullPinned(pod *corev1.Pod) bool {
	fails := func(status corev1.ContainerStatus) bool {
		waiting := status.State.Waiting
		return waiting != nil && (waiting.Reason == "ErrImagePull" || waiting.Reason == "ImagePullBackOff") &&
			strings.HasPrefix(status.Image, pod.Annotations[naming.AnnotationUnpinnedImage]+"@")
	}
	return slices.ContainsFunc(pod.Status.InitContainerStatuses, fails) || slices.ContainsFunc(pod.Status.ContainerStatuses, fails)
}

// Unpin gives the containers of an untrimmed pod the spec's image in place of the pinned one.
func Unpin(pod *corev1.Pod) {
	image := pod.Annotations[naming.AnnotationUnpinnedImage]
	for _, containers := range [][]corev1.Container{pod.Spec.InitContainers, pod.Spec.Containers} {
		for i := range containers {
			isOurs := slices.Contains([]string{naming.ContainerTemplate, naming.ContainerImage, naming.ContainerServer}, containers[i].Name)
			if isOurs && strings.HasPrefix(containers[i].Image, image+"@") {
				containers[i].Image = image
			}
		}
	}
}
