// SPDX-License-Identifier: Apache-2.0

package podspec

import (
	"fmt"
	"path"
	"regexp"
	"slices"
	"strconv"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/version"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

const volumeProgram = "spawnery-program"

// layerVolumeName matches the results of layerVolume.
var layerVolumeName = regexp.MustCompile(`^layer-[0-9]+$`)

// minImageVolumeVersion is the first Kubernetes version that enables image volumes by default.
var minImageVolumeVersion = version.MajorMinor(1, 35)

// HasImageLayer reports whether a group's template has an image layer. Such a layer needs a newer
// Kubernetes version than the rest of the operator.
func HasImageLayer(group *v1alpha1.ServerGroup) bool { return imageLayerIndex(group) >= 0 }

func imageLayerIndex(group *v1alpha1.ServerGroup) int {
	return slices.IndexFunc(group.Spec.Server.Template, func(l v1alpha1.TemplateLayer) bool { return l.Image != "" })
}

// ValidateTemplate returns an error if the group has an image layer and the given Kubernetes
// version, such as v1.34.2, cannot mount images. A version that cannot be parsed is assumed to
// support images. The error appears in the group's Accepted condition with the reason
// TemplateUnsupported.
func ValidateTemplate(group *v1alpha1.ServerGroup, kubernetesVersion string) error {
	index := imageLayerIndex(group)
	if index < 0 {
		return nil
	}
	if parsed, err := version.ParseGeneric(kubernetesVersion); err == nil && parsed.LessThan(minImageVolumeVersion) {
		return fmt.Errorf("server.template, layer %d is an image, but Kubernetes %s cannot mount images (requires %s or "+
			"later). Put the files in the game image and use fromGameImage, or put the files on a claim and use persistentVolumeClaim",
			index+1, kubernetesVersion, minImageVolumeVersion)
	}
	return nil
}

// LayerClaims returns the names of the claims that an existing pod mounts as template layers.
func LayerClaims(pod *corev1.Pod) []string {
	var claims []string
	for _, volume := range pod.Spec.Volumes {
		if claim := volume.PersistentVolumeClaim; claim != nil && layerVolumeName.MatchString(volume.Name) {
			claims = append(claims, claim.ClaimName)
		}
	}
	return claims
}

// templateContainers returns the init containers that copy the template. A single container copies all
// layers, because the last layer that has a file takes precedence.
func (p serverPod) templateContainers() []corev1.Container {
	if len(p.template) == 0 {
		return nil
	}
	copier := agentCommand(naming.ContainerTemplate, p.OperatorImage, "template", p.templateResources())
	copier.Env = []corev1.EnvVar{{Name: serverspec.Variable, Value: p.document}}
	copier.VolumeMounts = p.layerMounts()
	if !p.copiesFromGame() {
		return []corev1.Container{copier}
	}
	// The game image may have no shell and no cp, so the container runs the agent binary from a
	// volume. No program from the game image is run.
	copier.Image, copier.ImagePullPolicy = p.gameImage()
	copier.WorkingDir = "/"
	copier.Command = []string{path.Join(serverspec.ProgramDir, path.Base(agentProgram))}
	copier.VolumeMounts = append(copier.VolumeMounts, readOnly(volumeProgram, serverspec.ProgramDir))
	return []corev1.Container{installContainer(p.OperatorImage, p.Inputs), copier}
}

func installContainer(operatorImage string, in Inputs) corev1.Container {
	container := agentCommand(naming.ContainerInstall, operatorImage, "install", in.agentResources())
	container.VolumeMounts = []corev1.VolumeMount{writable(volumeProgram, serverspec.ProgramDir)}
	return container
}

func (p serverPod) copiesFromGame() bool {
	return slices.ContainsFunc(p.template, func(l v1alpha1.TemplateLayer) bool { return l.FromGameImage != "" })
}

// layerMounts returns the mounts of the template container. The data volume is not mounted at the
// game's path, because it would hide files in the image that a layer may copy.
func (p serverPod) layerMounts() []corev1.VolumeMount {
	mounts := []corev1.VolumeMount{writable(volumeData, serverspec.LayersDataDir)}
	for i := range p.template {
		if p.template[i].FromGameImage == "" && firstWithSameSource(p.template, i) == i {
			mounts = append(mounts, readOnly(layerVolume(i), layerDir(i)))
		}
	}
	return mounts
}

func (p serverPod) layerVolumes() []corev1.Volume {
	var volumes []corev1.Volume
	for i, layer := range p.template {
		switch {
		case firstWithSameSource(p.template, i) != i:
		case layer.Image != "":
			volumes = append(volumes, corev1.Volume{
				Name:  layerVolume(i),
				Image: &corev1.ImageVolumeSource{Reference: layer.Image, PullPolicy: corev1.PullIfNotPresent},
			})
		case layer.PersistentVolumeClaim.Name != "":
			volumes = append(volumes, claimVolume(layerVolume(i), claimSource{ClaimName: layer.PersistentVolumeClaim.Name, ReadOnly: true}))
		}
	}
	return volumes
}

// firstWithSameSource returns the index of the first layer with the same source as layer i. Such layers must
// share a volume, because the kubelet waits forever if a pod has two volumes for the same claim.
func firstWithSameSource(template []v1alpha1.TemplateLayer, i int) int {
	return slices.IndexFunc(template, func(l v1alpha1.TemplateLayer) bool {
		return l.Image == template[i].Image && l.PersistentVolumeClaim == template[i].PersistentVolumeClaim &&
			(l.FromGameImage == "") == (template[i].FromGameImage == "")
	})
}

// layerVolume and layerDir number the layers from 1, to match the numbers in error messages.
func layerVolume(i int) string { return "layer-" + strconv.Itoa(i+1) }

func layerDir(i int) string { return path.Join(serverspec.LayersDir, strconv.Itoa(i+1)) }

// agentLayers describes the location of each layer to the template container.
func agentLayers(template []v1alpha1.TemplateLayer) []serverspec.Layer {
	var layers []serverspec.Layer
	for i, configured := range template {
		layer := serverspec.Layer{
			Root: layerDir(firstWithSameSource(template, i)), Path: path.Join("/", configured.Path), Mode: serverspec.LayerMode(configured.Mode),
		}
		switch {
		case configured.FromGameImage != "":
			layer.Origin, layer.Root, layer.Path = "the game's image", "/", configured.FromGameImage
		case configured.Image != "":
			layer.Origin = "image " + configured.Image
		default:
			layer.Origin = "claim " + configured.PersistentVolumeClaim.Name
		}
		layers = append(layers, layer)
	}
	return layers
}
