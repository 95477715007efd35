// SPDX-License-Identifier: Apache-2.0

package podspec_test

import (
	"encoding/json"
	"math"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

func TestAgentRequestReplacesDefaultLimitOfSameResource(t *testing.T) {
	network, group := load[v1alpha1.Network](t, "network"), load[v1alpha1.ServerGroup](t, "lobby")
	group.Spec.Server.Template = []v1alpha1.TemplateLayer{{FromGameImage: "/template"}}
	group.Spec.AgentResources = &corev1.ResourceRequirements{Requests: corev1.ResourceList{"memory": resource.MustParse("512Mi")}}
	server := &v1alpha1.Server{}
	server.Name, server.Spec.GroupRef.Name = "lobby-a", "lobby"
	pod, err := podspec.BuildServerPod(podspec.ResolveServer(network, group), podspec.Runtime{Server: server, StopToken: "token"})
	if err != nil {
		t.Fatal(err)
	}
	compare(t, 4, len(pod.Spec.InitContainers))
	for _, container := range pod.Spec.InitContainers {
		compare(t, corev1.ResourceList{"cpu": resource.MustParse("10m"), "memory": resource.MustParse("512Mi")}, container.Resources.Requests)
		compare(t, 0, len(container.Resources.Limits))
	}
}

func TestPrepareIsToldItsMemoryLimit(t *testing.T) {
	network, group := load[v1alpha1.Network](t, "network"), load[v1alpha1.ServerGroup](t, "lobby")
	server := &v1alpha1.Server{}
	server.Name, server.Spec.GroupRef.Name = "lobby-a", "lobby"
	memory := corev1.ResourceList{"memory": resource.MustParse("512Mi")}
	for want, resources := range map[int64]*corev1.ResourceRequirements{128 << 20: nil, 512 << 20: {Limits: memory}, math.MaxInt64: {Requests: memory}} {
		group.Spec.AgentResources = resources
		pod, err := podspec.BuildServerPod(podspec.ResolveServer(network, group), podspec.Runtime{Server: server, StopToken: "token"})
		if err != nil {
			t.Fatal(err)
		}
		var spec serverspec.Spec
		for _, container := range pod.Spec.InitContainers {
			for _, variable := range container.Env {
				if container.Name == naming.ContainerPrepare && variable.Name == serverspec.Variable {
					compare(t, nil, json.Unmarshal([]byte(variable.Value), &spec))
				}
			}
		}
		compare(t, "lobby-a", spec.Server)
		compare(t, want, spec.MemoryLimit())
	}
}

func TestEquivalentAgentResourcesHaveSameDigest(t *testing.T) {
	network, group := load[v1alpha1.Network](t, "network"), load[v1alpha1.ServerGroup](t, "lobby")
	digest := func(resources *corev1.ResourceRequirements) string {
		group.Spec.AgentResources = resources
		return podspec.Digest(podspec.ResolveServer(network, group))
	}
	limit := func(memory string) *corev1.ResourceRequirements {
		return &corev1.ResourceRequirements{Limits: corev1.ResourceList{"memory": resource.MustParse(memory)}}
	}
	compare(t, digest(nil), digest(&corev1.ResourceRequirements{}))
	compare(t, digest(limit("1Gi")), digest(limit("1024Mi")))
}
