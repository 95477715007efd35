// SPDX-License-Identifier: Apache-2.0

package overview

import (
	"slices"
	"time"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/health"
	"github.com/spawnery/spawnery-operator/internal/objects/heartbeat"
)

// ReasonManagerSilent means that the manager has stopped renewing the heartbeat of a Network.
const ReasonManagerSilent = health.ReasonManagerSilent

// reportSilence removes the other signs of a missing manager, so it must follow all other reports. It
// applies to a whole namespace, because only the accepted Network has a heartbeat.
func (b *builder) reportSilence(networks []v1alpha1.Network, now time.Time) {
	for i := range networks {
		network := &networks[i]
		if !heartbeat.IsSilent(network, now) {
			continue
		}
		b.network(network.Namespace, network.Name).SilentSince = network.Status.LastHeartbeatTime
		b.problems = slices.DeleteFunc(b.problems, func(problem Problem) bool {
			return problem.Namespace == network.Namespace && problem.IsStale() && problem.Reason != ReasonManagerSilent
		})
	}
}

// Silence returns the problem ManagerSilent from the overview of one namespace, or nil.
func (o Overview) Silence() *Problem {
	if i := slices.IndexFunc(o.Problems, func(problem Problem) bool { return problem.Reason == ReasonManagerSilent }); i >= 0 {
		return &o.Problems[i]
	}
	return nil
}
