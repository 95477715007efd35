// SPDX-License-Identifier: Apache-2.0

package podspec

import (
	"maps"
	"math"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
)

// agentResources returns the resources of the install, prepare and agent containers.
func (in Inputs) agentResources() corev1.ResourceRequirements {
	return overrideResources(defaultAgentResources(), in.agentOverrides)
}

// templateResources returns the resources of the template container. Its default memory limit is
// higher than the agent's, because the kernel charges the page cache of copied files to the
// container.
func (p serverPod) templateResources() corev1.ResourceRequirements {
	resources := defaultAgentResources()
	resources.Limits[corev1.ResourceMemory] = resource.MustParse("256Mi")
	return overrideResources(resources, p.agentOverrides)
}

// agentMemoryLimit returns the memory limit of agentResources in bytes, or the largest number if there is none.
func agentMemoryLimit(in Inputs) int64 {
	limits := in.agentResources().Limits
	if limit := limits.Memory().Value(); limit > 0 {
		return limit
	}
	return math.MaxInt64
}

// defaultAgentResources returns the default requests and limits. There is no CPU limit, because a
// throttled agent would appear unreachable.
func defaultAgentResources() corev1.ResourceRequirements {
	return corev1.ResourceRequirements{
		Requests: corev1.ResourceList{
			corev1.ResourceCPU:    resource.MustParse("10m"),
			corev1.ResourceMemory: resource.MustParse("32Mi"),
		},
		Limits: corev1.ResourceList{corev1.ResourceMemory: resource.MustParse("128Mi")},
	}
}

// overrideResources applies overrides to resources. If overrides has a request or a limit for a
// resource, both of its defaults are dropped. Keeping one of them could put a request above its
// limit.
func overrideResources(resources, overrides corev1.ResourceRequirements) corev1.ResourceRequirements {
	for _, list := range []corev1.ResourceList{overrides.Requests, overrides.Limits} {
		for name := range list {
			delete(resources.Requests, name)
			delete(resources.Limits, name)
		}
	}
	maps.Copy(resources.Requests, overrides.Requests.DeepCopy())
	maps.Copy(resources.Limits, overrides.Limits.DeepCopy())
	return resources
}
