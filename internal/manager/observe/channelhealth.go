// SPDX-License-Identifier: Apache-2.0

package observe

import (
	"time"

	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/sessions"
)

// minUnreachableAgents is the minimum number of agents that must be unreachable before the channel
// counts as degraded. They must also be the majority of all agents.
const minUnreachableAgents = 3

// ChannelHealth counts the agents of a Network and how many of them are unreachable.
type ChannelHealth struct {
	// LeaderSince is the time at which this manager became the leader.
	LeaderSince         time.Time
	agents, unreachable int
}

// Add counts the agent of one server. Call it only for servers whose pod is Ready. It ignores a
// server that was never registered, because its agent may still be connecting.
func (h *ChannelHealth) Add(status *v1alpha1.ServerStatus, freshness sessions.Freshness) {
	if !ptr.Deref(status.WasRegistered, false) {
		return
	}
	h.agents++
	if freshness != sessions.Fresh {
		h.unreachable++
	}
}

// MayBeDegraded is false if no subset of the added agents would count as degraded.
func (h *ChannelHealth) MayBeDegraded() bool { return h.unreachable >= minUnreachableAgents }

// State returns ChannelDegraded if so many agents are unreachable that the channel is the likely
// cause. A new leader first waits for agents to reconnect. During that wait, the second result is
// the time at which the wait ends. Afterwards it is zero.
func (h *ChannelHealth) State(now time.Time) (model.ChannelHealth, time.Time) {
	graceEnds := h.LeaderSince.Add(model.LeaderSyncTimeout)
	switch {
	case now.Before(graceEnds):
		return model.ChannelHealthy, graceEnds
	case h.MayBeDegraded() && 2*h.unreachable > h.agents:
		return model.ChannelDegraded, time.Time{}
	}
	return model.ChannelHealthy, time.Time{}
}
