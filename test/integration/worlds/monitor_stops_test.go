// SPDX-License-Identifier: Apache-2.0

//go:build worlds

package worlds

import (
	"maps"
	"time"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// observeRunning records that a pod ran at a time of the manager's clock, or later.
func (m *monitor) observeRunning(pod string, at time.Time) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if at.After(m.ranAt[pod]) {
		m.ranAt[pod] = at
	}
}

func (m *monitor) lastRuns() map[string]time.Time {
	m.mu.Lock()
	defer m.mu.Unlock()
	return maps.Clone(m.ranAt)
}

// checkStops records a violation if a world has run since its stoppedAt, which is in whole seconds.
func (m *monitor) checkStops(now time.Time, ranAt map[string]time.Time, worlds []v1alpha1.WorldStatus) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, world := range worlds {
		name := naming.PersistentServerName(groupName, *world.Ordinal)
		if ran := ranAt[name].Truncate(time.Second); world.StoppedAt != nil && ran.After(world.StoppedAt.Time) {
			m.addViolation(now, "%s has run %s after its stoppedAt, and is %s", name, ran.Sub(world.StoppedAt.Time), world.State)
		}
	}
}
