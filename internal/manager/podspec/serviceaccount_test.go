// SPDX-License-Identifier: Apache-2.0

package podspec_test

import (
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
)

// tokenAudiences returns the audiences of the tokens that each container mounts.
func tokenAudiences(pod *corev1.Pod) map[string][]string {
	ofVolume := map[string][]string{}
	for i := range pod.Spec.Volumes {
		if volume := &pod.Spec.Volumes[i]; volume.Projected != nil && volume.Projected.Sources[0].ServiceAccountToken != nil {
			ofVolume[volume.Name] = []string{volume.Projected.Sources[0].ServiceAccountToken.Audience}
		}
	}
	found := map[string][]string{}
	containers := slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers)
	for i := range containers {
		for _, mount := range containers[i].VolumeMounts {
			if audiences := ofVolume[mount.Name]; audiences != nil {
				found[containers[i].Name] = append(found[containers[i].Name], audiences...)
			}
		}
	}
	return found
}

func TestOnlyUserContainersGetTheTokenForTheAPIServer(t *testing.T) {
	const apiServer = ""
	network, group := load[v1alpha1.Network](t, "network"), load[v1alpha1.ServerGroup](t, "extended")
	compare(t, map[string][]string{"agent": {podspec.TokenAudience}}, tokenAudiences(serverPod(t, network, group)))

	group.Spec.ServiceAccountName = "spawnery-game-maps"
	pod := serverPod(t, network, group)
	compare(t, map[string][]string{
		"agent": {podspec.TokenAudience}, "server": {apiServer}, "fetch": {apiServer}, "upload": {apiServer},
	}, tokenAudiences(pod))
	compare(t, "spawnery-game-maps", pod.Spec.ServiceAccountName)
	compare(t, new(false), pod.Spec.AutomountServiceAccountToken)
	pod.OwnerReferences, pod.Finalizers = nil, nil
	if !podspec.IsFormerServerPod(pod, group.Name) {
		t.Error("the pod would not be adopted after a restore")
	}

	group.Spec.Sidecars[0].VolumeMounts = []v1alpha1.VolumeMount{{Name: "keys", MountPath: "/var/run/secrets/kubernetes.io/serviceaccount"}}
	compare(t, []string(nil), tokenAudiences(serverPod(t, network, group))["upload"])
}

func TestAccountThatHasNotOptedInGetsNoPod(t *testing.T) {
	group := load[v1alpha1.ServerGroup](t, "lobby")
	group.Spec.ServiceAccountName = "spawnery-manager"
	inputs := podspec.ResolveServer(load[v1alpha1.Network](t, "network"), group)
	_, err := podspec.BuildServerPod(inputs, podspec.Runtime{Server: serverOf(group), StopToken: "a"})
	if err == nil || !strings.Contains(err.Error(), "must start with spawnery-game-") {
		t.Errorf("BuildServerPod() = %v, want a refusal of the account", err)
	}
}
