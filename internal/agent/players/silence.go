// SPDX-License-Identifier: Apache-2.0

package players

import (
	"time"

	"github.com/spawnery/spawnery-operator/internal/agent/occupancy"
)

// maxObservationGap is far longer than any request. After a longer gap, the agent itself was paused,
// for example with its machine, and the game had no chance to answer.
const maxObservationGap = 30 * time.Second

// silence measures for how long a game has given no sign of life. It is the evidence of a freeze.
type silence struct {
	heard bool
	// since is zero until the first sign of life.
	since, measuredAt time.Time
}

// end records a sign of life. An error is one too.
func (s *silence) end() { s.heard = true }

// measure returns the length of the silence, or 0 if it is short.
func (s *silence) measure(now time.Time) time.Duration {
	if s.heard || (!s.since.IsZero() && now.Sub(s.measuredAt) > maxObservationGap) {
		s.since = now
	}
	s.heard, s.measuredAt = false, now
	if length := now.Sub(s.since); !s.since.IsZero() && length > occupancy.StaleAfter {
		return length
	}
	return 0
}
