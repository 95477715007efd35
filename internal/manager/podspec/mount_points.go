// SPDX-License-Identifier: Apache-2.0

package podspec

import (
	"path"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/internal/gameconfig"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// mountPoints returns the paths on the data volume that the mounts of any container need, and those of
// them that only other containers than the game's need.
func (p serverPod) mountPoints() ([]string, []string) {
	_, configs := userVolumes(p.mounts)
	ofGame := mountPointsOf(slices.Concat([]corev1.VolumeMount{writable(volumeData, p.dataDir)}, configs, p.extension.VolumeMounts))
	points := slices.Clone(ofGame)
	for _, container := range slices.Concat(p.extension.InitContainers, p.extension.Sidecars) {
		points = append(points, mountPointsOf(container.VolumeMounts)...)
	}
	slices.Sort(points)
	points = slices.Compact(points)
	return points, slices.DeleteFunc(slices.Clone(points), func(point string) bool { return slices.Contains(ofGame, point) })
}

// paperFileFromImage also counts a mount in /config, from which itzg's image copies files unless the game has newer ones.
func (p serverPod) paperFileFromImage() bool {
	_, configs := userVolumes(p.mounts)
	isCopied := func(mount corev1.VolumeMount) bool {
		return covers(path.Clean(mount.MountPath), "/config/paper-global.yml")
	}
	return p.spec.Flavor == serverspec.FlavorPaper &&
		(gameconfig.PaperFileFromImage(p.gameConfigInput().Env) || slices.ContainsFunc(slices.Concat(configs, p.extension.VolumeMounts), isCopied))
}

// mountPointsOf returns the paths on the data volume that root creates for one container if they are
// missing: the targets of mounts inside that volume, and the subPaths of its own mounts.
func mountPointsOf(mounts []corev1.VolumeMount) []string {
	var points []string
	for _, mount := range mounts {
		if mount.Name == volumeData {
			// Only the kubelet knows the path from the first variable on, but its parents are known.
			known, _, hasVariable := strings.Cut(mount.SubPathExpr, "$(")
			if hasVariable {
				known += "*"
			}
			points = append(points, path.Join(".", mount.SubPath, known))
		}
		if outer := mountAround(mounts, mount); outer.Name == volumeData && outer.SubPathExpr == "" {
			points = append(points, path.Join(".", outer.SubPath, strings.TrimPrefix(mount.MountPath, outer.MountPath)))
		}
	}
	return slices.DeleteFunc(points, func(point string) bool { return point == "." })
}

// mountAround returns the innermost mount that contains the target of another, or the zero value.
func mountAround(mounts []corev1.VolumeMount, inner corev1.VolumeMount) corev1.VolumeMount {
	var found corev1.VolumeMount
	for _, outer := range mounts {
		if outer.MountPath != inner.MountPath && covers(outer.MountPath, inner.MountPath) && len(outer.MountPath) > len(found.MountPath) {
			found = outer
		}
	}
	return found
}

// withFoldersContainer creates the parent folders for the mounts of containers that cannot wait for prepare
// to do so. It runs as late as possible, because a user's script may test whether a folder exists.
func (p serverPod) withFoldersContainer(containers []corev1.Container) []corev1.Container {
	folders := agentCommand(naming.ContainerFolders, p.OperatorImage, "folders", p.agentResources())
	folders.VolumeMounts = []corev1.VolumeMount{writable(volumeData, serverspec.LayersDataDir)}
	folders.Args = append(folders.Args, "--")
	first := len(containers)
	for i := range containers {
		for _, point := range mountPointsOf(containers[i].VolumeMounts) {
			if path.Dir(point) != "." {
				first, folders.Args = min(first, i), append(folders.Args, escapeEnvValue(point))
			}
		}
	}
	if first == len(containers) {
		return containers
	}
	return slices.Insert(containers, first, folders)
}
