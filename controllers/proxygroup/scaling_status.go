// SPDX-License-Identifier: Apache-2.0

package proxygroup

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/base/shorten"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/status"
)

// maxListedProxies is the number of proxies that status.scaling.message names.
const maxListedProxies = 5

// decideSized is decide for a group that may scale.
func decideSized(group *v1alpha1.ProxyGroup, g groupState, before sizeMemory) plan {
	if !group.Scales() {
		return decide(g)
	}
	before.replicas = cmp.Or(before.replicas, int(group.Status.Scaling.DesiredReplicas))
	return decideFor(g, decideSize(g, before))
}

// decideFor is decide with a size from decideSize, whose message it completes.
func decideFor(g groupState, sized size) plan {
	g.replicas = sized.replicas
	p := decide(g)
	if len(p.spared) > 0 {
		sized.message += "; cordoned until empty: " + shorten.Join(slices.Sorted(slices.Values(p.spared)), maxListedProxies)
	}
	p.size, p.recheck = sized, model.Earliest(p.recheck, sized.recheck)
	return p
}

// reportScaling sets the ScalingLimited condition of a group that scales, and returns status.scaling.
func reportScaling(conditions *status.Conditions, group *v1alpha1.ProxyGroup, sized size) v1alpha1.ProxyScalingStatus {
	switch {
	case !group.Scales():
		return v1alpha1.ProxyScalingStatus{}
	case sized.replicas == 0:
		// Nothing is decided without a Network.
		conditions.Keep(v1alpha1.ConditionScalingLimited)
		return group.Status.Scaling
	case sized.limited:
		conditions.True(v1alpha1.ConditionScalingLimited, v1alpha1.ReasonMaxReplicasReached, fmt.Sprintf(
			"the proxies have more than %d players each, but scaling.maxReplicas is %d; raise scaling.maxReplicas or scaling.playersPerProxy",
			group.Spec.Scaling.PlayersPerProxy, group.Spec.Scaling.MaxReplicas))
	default:
		conditions.False(v1alpha1.ConditionScalingLimited, v1alpha1.ReasonWithinLimits, "the desired size is within scaling.maxReplicas")
	}
	return v1alpha1.ProxyScalingStatus{DesiredReplicas: int32(sized.replicas), Reason: sized.reason, Message: sized.message}
}
