// SPDX-License-Identifier: Apache-2.0

package placement

import (
	"maps"
	"sync"
	"time"

	"k8s.io/utils/clock"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
)

// agentCountTTL is the time for which the player count in an agent's seat response is used. After
// that time the directory has caught up, and the agent's count may be too high because players have
// left.
const agentCountTTL = 2 * time.Second

// estimates corrects the directory's player counts, which are slightly out of date. It also uses
// this proxy's own count and the agent's last count. While players join, each of these counts can
// only be too low, so the highest is used.
type estimates struct {
	clock clock.PassiveClock

	mu       sync.Mutex
	local    map[string]int        // by server: this proxy's players, including those connecting
	reported map[string]agentCount // by server: the agent's last count
}

type agentCount struct {
	taken int
	at    time.Time
}

func newEstimates(clk clock.PassiveClock) *estimates {
	return &estimates{clock: clk, local: map[string]int{}, reported: map[string]agentCount{}}
}

// players returns a lower bound of the players who are on the server or connecting to it.
func (e *estimates) players(s *agentv1alpha1.DirectoryServer) int {
	e.mu.Lock()
	defer e.mu.Unlock()
	n := max(int(s.GetPlayers()), e.local[s.GetName()])
	if count, ok := e.reported[s.GetName()]; ok && e.clock.Since(count.at) < agentCountTTL {
		n = max(n, count.taken)
	}
	return n
}

// recordAgentCount records a count from an agent, unless a higher recent count is known. Responses
// may arrive out of order, and while players join, the higher count is the newer count.
func (e *estimates) recordAgentCount(server string, taken int) {
	e.mu.Lock()
	defer e.mu.Unlock()
	now := e.clock.Now()
	maps.DeleteFunc(e.reported, func(_ string, count agentCount) bool { return now.Sub(count.at) >= agentCountTTL })
	if taken >= e.reported[server].taken {
		e.reported[server] = agentCount{taken: taken, at: now}
	}
}

// addLocal changes the number of this proxy's players on a server.
func (e *estimates) addLocal(server string, delta int) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.local[server] += delta; e.local[server] == 0 {
		delete(e.local, server)
	}
}
