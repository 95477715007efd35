// SPDX-License-Identifier: Apache-2.0

package overview

import (
	"fmt"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

// ProxyScaling holds the limits of a ProxyGroup that scales, and the reason for its size.
type ProxyScaling struct {
	MinReplicas     int32                       `json:"minReplicas"`
	MaxReplicas     int32                       `json:"maxReplicas"`
	PlayersPerProxy int32                       `json:"playersPerProxy"`
	Reason          v1alpha1.ProxyScalingReason `json:"reason,omitempty"`
	Message         string                      `json:"message,omitempty"`
}

func scalingOf(group *v1alpha1.ProxyGroup) *ProxyScaling {
	if !group.Scales() {
		return nil
	}
	spec, status := group.Spec.Scaling, group.Status.Scaling
	return &ProxyScaling{
		MinReplicas: spec.MinReplicas, MaxReplicas: spec.MaxReplicas, PlayersPerProxy: spec.PlayersPerProxy,
		Reason: status.Reason, Message: status.Message,
	}
}

// Describe returns the limits and the manager's latest decision.
func (s *ProxyScaling) Describe() string {
	return phrases(fmt.Sprintf("%d to %d proxies", s.MinReplicas, s.MaxReplicas), s.Message)
}
