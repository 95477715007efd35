// SPDX-License-Identifier: Apache-2.0

package podspec

import (
	"cmp"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/itzg"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// describeWorld adds what protects a persistent world. None of it is in the digest.
func (p *serverPod) describeWorld() {
	spec, env := &p.spec, p.gameConfigInput().Env
	spec.Software, spec.Level = softwareOf(p.image, p.env), p.levelVariable()
	spec.Itzg.WithoutRCON = itzg.IsFalse(cmp.Or(env["ENABLE_RCON"].Text, p.properties["enable-rcon"]))
	spec.WorldDir = itzg.WorldDir(slices.Concat(p.extension.Command, p.extension.Args, env.Arguments()))
	spec.Safeguard = p.Safeguard
	spec.Safeguard.Mods = serverspec.ModsOf(env)
	if p.graceSeconds == defaultGraceSeconds {
		// An eviction takes the grace period from the pod, and it cannot be extended later.
		spec.GraceSeconds, spec.IdleGraceSeconds = int32(serverspec.MaxSaveTime/time.Second), defaultGraceSeconds
	}
}

// softwareSources shows the prepare container the values that select software, and that the manager cannot read.
func (p serverPod) softwareSources() []corev1.EnvVar {
	var sources []corev1.EnvVar
	for _, variable := range p.env {
		selects := itzg.ChoosesSoftware(variable.Name) || itzg.ListsMods(variable.Name)
		if p.Server.Spec.Ordinal != nil && selects && variable.ValueFrom != nil && !secretName.MatchString(variable.Name) {
			sources = append(sources, corev1.EnvVar{Name: serverspec.SourcePrefix + variable.Name, ValueFrom: variable.ValueFrom})
		}
	}
	return sources
}

// NextSpec returns what a group's spec gives the prepare container of a world's next pod.
func NextSpec(group *v1alpha1.ServerGroup, server *v1alpha1.Server) serverspec.Spec {
	return newServerPod(ResolveServer(&v1alpha1.Network{}, group), Runtime{Server: server, Install: serverspec.Install{Update: UpdateRequest(group)}}).spec
}

// SpecOf returns what the prepare container of a world's pod has got. It is zero if the pod does not say.
func SpecOf(pod *corev1.Pod) serverspec.Spec {
	// An error leaves the result zero.
	spec, _ := serverspec.Decode([]byte(documentIn(pod).Value))
	return spec
}

// EnvOf returns the variables in a group's spec.env.
func EnvOf(spec *v1alpha1.ServerGroupSpec) itzg.Env {
	return Inputs{env: resolveEnv(spec.Env)}.gameConfigInput().Env
}

// EndsByItself reports whether a world's pod ends soon after its stop signal, even if its game hangs. itzg's
// image then kills the game, but a user's sidecar may ignore the signal.
func EndsByItself(pod *corev1.Pod, spec serverspec.Spec) bool {
	return itzg.IsImage(spec.Software.Image) && !spec.Itzg.WithoutRCON && pod.Annotations[naming.AnnotationSidecars] == ""
}
