// SPDX-License-Identifier: Apache-2.0

package podspec

import (
	"cmp"
	"path"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/itzg"
)

// GameOf returns the user's settings for the game container of a group. network may be nil.
func GameOf(network *v1alpha1.Network, group *v1alpha1.ServerGroup) itzg.Container {
	return ResolveServer(cmp.Or(network, &v1alpha1.Network{}), group).gameConfigInput()
}

// gameConfigInput returns the settings from which the image's variables are derived.
func (in Inputs) gameConfigInput() itzg.Container {
	env := make(itzg.Env, len(in.env))
	for _, variable := range in.env {
		env[variable.Name] = itzg.Value{Text: variable.Value, FromSource: variable.ValueFrom != nil}
	}
	return itzg.Container{Image: in.image, MemoryLimit: in.resources.Limits.Memory().Value(), Env: env, HasEnvFrom: len(in.extension.EnvFrom) > 0}
}

// withEnvFile makes the image load the file that prepare writes. That file loads the user's own, whose
// variable is renamed. The kubelet resolves a reference to one from envFrom.
func (p serverPod) withEnvFile(env []corev1.EnvVar) []corev1.EnvVar {
	if own := slices.IndexFunc(env, func(variable corev1.EnvVar) bool { return variable.Name == itzg.EnvFileVariable }); own >= 0 {
		env[own].Name = itzg.OwnEnvFileVariable
	} else if len(p.extension.EnvFrom) > 0 {
		env = append(env, corev1.EnvVar{Name: itzg.OwnEnvFileVariable, Value: "$(" + itzg.EnvFileVariable + ")"})
	}
	return append(env, corev1.EnvVar{Name: itzg.EnvFileVariable, Value: escapeEnvValue(path.Join(p.dataDir, serverspec.ImageEnvFile))})
}
