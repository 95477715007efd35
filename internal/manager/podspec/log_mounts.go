// SPDX-License-Identifier: Apache-2.0

package podspec

import (
	"path"
	"regexp"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/internal/itzg"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
)

var variableReference = regexp.MustCompile(`\$\(([^)]+)\)`)

// withLogMounts gives one of the operator's containers the user's mounts that hold the game's log or crash
// reports. The agent reads them. Its data volume may be read-only, so the runtime cannot create mount points
// there, and must do so for the prepare container.
func (p serverPod) withLogMounts(container corev1.Container) corev1.Container {
	var expressions string
	for _, mount := range p.extension.VolumeMounts {
		// The variables of envFrom are for the game alone, and a missing one would keep the container from starting.
		if _, defined := p.variablesFor(mount.SubPathExpr); p.holdsLogs(mount) && (defined || len(p.extension.EnvFrom) == 0) {
			mount.ReadOnly = mount.ReadOnly || container.Name == naming.ContainerAgent
			container.VolumeMounts, expressions = append(container.VolumeMounts, mount), expressions+mount.SubPathExpr
		}
	}
	needed, _ := p.variablesFor(expressions)
	others := slices.DeleteFunc(slices.Clone(container.Env), func(variable corev1.EnvVar) bool { return hasVariable(needed, variable.Name) })
	// They follow the spec, and precede the variables that may refer to them.
	container.Env = slices.Insert(others, 1, needed...)
	return container
}

// holdsLogs reports whether the game can write its log or crash reports to a mount. A server pack keeps them
// in a folder whose name the pack chooses.
func (p serverPod) holdsLogs(mount corev1.VolumeMount) bool {
	isConfig := slices.ContainsFunc(p.extension.Volumes, func(volume corev1.Volume) bool {
		return volume.Name == mount.Name && (volume.Secret != nil || volume.ConfigMap != nil)
	})
	return !isConfig && (covers(path.Join(p.dataDir, itzg.ServerPackDir), mount.MountPath) ||
		covers(mount.MountPath, path.Join(p.dataDir, datadir.LogFile)) || covers(mount.MountPath, path.Join(p.dataDir, datadir.CrashReportsDir)))
}

// variablesFor returns the game's variables to which a text refers, also through other variables. It
// reports whether these are all that it refers to.
func (p serverPod) variablesFor(text string) ([]corev1.EnvVar, bool) {
	wanted := map[string]bool{}
	want := func(text string) {
		for _, match := range variableReference.FindAllStringSubmatch(text, -1) {
			wanted[match[1]] = true
		}
	}
	want(text)
	var found []corev1.EnvVar
	// A variable can only refer to those before it.
	for _, variable := range slices.Backward(p.environment()) {
		if wanted[variable.Name] {
			delete(wanted, variable.Name)
			want(variable.Value)
			found = slices.Insert(found, 0, variable)
		}
	}
	return found, len(wanted) == 0
}

func hasVariable(variables []corev1.EnvVar, name string) bool {
	return slices.ContainsFunc(variables, func(variable corev1.EnvVar) bool { return variable.Name == name })
}
