// SPDX-License-Identifier: Apache-2.0

package podspec_test

import (
	"slices"
	"testing"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
)

func TestAllContainersSeeTheSameWorld(t *testing.T) {
	group := load[v1alpha1.ServerGroup](t, "survival")
	pod, err := podspec.BuildServerPod(podspec.ResolveServer(load[v1alpha1.Network](t, "network"), group), podspec.Runtime{
		Server: serverOf(group), OperatorImage: operatorImage, StopToken: "a-stop-token",
		ExistingClaim: v1alpha1.ExistingClaim{Name: "old", SubPath: "games/mc"},
	})
	if err != nil {
		t.Fatal(err)
	}
	got := map[string]string{}
	for _, container := range slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers) {
		for _, mount := range container.VolumeMounts {
			if mount.Name == "data" {
				got[container.Name] = mount.SubPath
			}
		}
	}
	compare(t, map[string]string{"agent": "games/mc", "prepare": "games/mc", "server": "games/mc", "spawnery-image": "games/mc"}, got)
}
