// SPDX-License-Identifier: Apache-2.0

package main

import (
	"math/rand/v2"
	"slices"
	"time"
)

const (
	maxFaultsPerRound = 3
	// maxDelay is the longest time from the start of a round to the start of one of its faults.
	maxDelay = 15 * time.Second
	// minOutage and maxOutage limit how long a node, a component or the links stay down.
	minOutage = 5 * time.Second
	maxOutage = 70 * time.Second
)

// plannedFault is a fault of a round, before its target is known.
type plannedFault struct {
	kind          *faultKind
	delay, outage time.Duration
	// choice selects one of the possible targets.
	choice int
}

// schedule draws faults like cards from a shuffled deck, so that every kind occurs before any kind
// occurs again.
type schedule struct {
	random *rand.Rand
	deck   []*faultKind
}

func newSchedule(seed uint64) *schedule { return &schedule{random: rand.New(rand.NewPCG(seed, 0))} }

// nextRound returns faults that overlap in time. At most one of them stops or pauses a node, because
// two nodes that are down leave nothing to test.
func (s *schedule) nextRound() []plannedFault {
	var round []plannedFault
	for range 1 + s.random.IntN(maxFaultsPerRound) {
		if len(s.deck) == 0 {
			for _, i := range s.random.Perm(len(faultKinds)) {
				s.deck = append(s.deck, &faultKinds[i])
			}
		}
		kind := s.deck[0]
		if slices.ContainsFunc(round, func(f plannedFault) bool { return f.kind == kind || (f.kind.hitsNode() && kind.hitsNode()) }) {
			break
		}
		s.deck = s.deck[1:]
		round = append(round, plannedFault{
			kind: kind, delay: s.between(0, maxDelay), outage: s.between(minOutage, maxOutage), choice: s.random.IntN(1 << 20),
		})
	}
	return round
}

func (s *schedule) between(shortest, longest time.Duration) time.Duration {
	return (shortest + time.Duration(s.random.Int64N(int64(longest-shortest)))).Round(time.Second)
}
