// SPDX-License-Identifier: Apache-2.0

package podspec

import (
	"crypto/sha256"
	"fmt"
	"regexp"

	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/itzg"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

var (
	// secretName matches variables that hold a credential, and only look like a choice of software.
	secretName = regexp.MustCompile(`KEY|TOKEN|SECRET|PASS|AUTH|CREDENTIAL|CONVERSION`)
	// publicValue matches names, paths and the public pages of modpacks. Any part of another URL may be a token.
	publicValue = regexp.MustCompile(`^(https://(www\.)?(curseforge|modrinth)\.com/)?[\w .,+/-]{0,200}$`)
	// userInfo matches the password in a URL. It is left out of the hash, which would help to guess it.
	userInfo = regexp.MustCompile(`//[^/]*@`)
)

// SoftwareOfGroup returns the software that a group's spec asks for.
func SoftwareOfGroup(group *v1alpha1.ServerGroup) serverspec.Software {
	in := ResolveServer(&v1alpha1.Network{}, group)
	return softwareOf(in.image, in.env)
}

// SoftwareOfPod returns the software in an untrimmed server pod of any release.
func SoftwareOfPod(pod *corev1.Pod) serverspec.Software {
	// A webhook may have changed the game's image, for example to that of a mirror.
	for _, variable := range containerNamed(pod.Spec.InitContainers, naming.ContainerPrepare).Env {
		if spec, err := serverspec.Decode([]byte(variable.Value)); variable.Name == serverspec.Variable && err == nil && spec.Software.Image != "" {
			return spec.Software
		}
	}
	game := containerNamed(pod.Spec.Containers, naming.ContainerServer)
	return softwareOf(game.Image, game.Env)
}

func softwareOf(image string, env []corev1.EnvVar) serverspec.Software {
	software := serverspec.Software{Image: image}
	variables := map[string]string{}
	for _, variable := range env {
		if itzg.ChoosesSoftware(variable.Name) && !secretName.MatchString(variable.Name) {
			variables[variable.Name], software.Variables = recordedValue(variable), variables
		}
	}
	if version := variables[itzg.VersionVariable]; protocol.FindVersion(version) == version {
		software.Version = version
	}
	return software
}

func recordedValue(variable corev1.EnvVar) string {
	text := userInfo.ReplaceAllString(variable.Value, "//")
	switch from := variable.ValueFrom; {
	case from == nil && publicValue.MatchString(variable.Value):
		return variable.Value
	case from == nil:
	case from.SecretKeyRef != nil:
		text = "Secret " + from.SecretKeyRef.Name + " " + from.SecretKeyRef.Key
	case from.ConfigMapKeyRef != nil:
		text = "ConfigMap " + from.ConfigMapKeyRef.Name + " " + from.ConfigMapKeyRef.Key
	}
	return fmt.Sprintf("%s%.4x", serverspec.HiddenPrefix, sha256.Sum256([]byte(text)))
}
