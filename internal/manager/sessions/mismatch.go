// SPDX-License-Identifier: Apache-2.0

package sessions

import (
	"time"

	"k8s.io/apimachinery/pkg/types"
)

// ComparisonPeriod is how long the counts of the game and the proxies must agree or differ before
// this is reported. The delay ignores the brief differences that occur when players join or leave
// between two reports.
const ComparisonPeriod = 6 * ReportInterval

// Agreement is the result of comparing the game's player count with the proxies' count.
type Agreement int

const (
	// AgreementUnknown means that a count is missing or the result is not stable yet.
	AgreementUnknown Agreement = iota
	// CountsAgree means that the counts are equal, or differ only by players who are connecting.
	CountsAgree
	// CountsDiffer means that the difference between the counts is too large to be explained by
	// connecting players.
	CountsDiffer
)

// CountComparison compares two counts of the players on one server.
type CountComparison struct {
	Agreement Agreement
	// Game is the game's count, and Proxies is the sum of the proxies' counts. Both are 0 while the
	// agreement is unknown.
	Game, Proxies int
}

// CompareCounts compares the player counts of the server in the given pod. The caller must pass
// every proxy pod of the network, so that a missing report is not mistaken for a mismatch.
func (s *Store) CompareCounts(pod types.UID, proxies []types.UID) CountComparison {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := s.clock.Now()
	for _, uid := range proxies {
		if state, ok := s.proxies[uid]; !ok || !state.isFresh(now) {
			return CountComparison{}
		}
	}
	if state, ok := s.servers[pod]; ok && len(proxies) > 0 {
		before := state.comparison
		counts := state.compareCounts(now)
		if state.comparison != before {
			s.checks.soon(state)
		}
		return counts
	}
	return CountComparison{}
}

// comparison is the latest result of comparing a server's counts, and when it last changed.
type comparison struct {
	agreement Agreement
	// sign is 1 if the game's count is higher, and -1 if the proxies' count is higher.
	sign     int
	since    time.Time
	reported Agreement
}

// compareCounts updates a server's comparison and returns the result if it is stable.
func (s *server) compareCounts(now time.Time) CountComparison {
	presence := s.place.presence()
	if !s.connected() || !s.isFresh(now) || !s.namespace.proxiesAreFresh(s.pod.Network, now) {
		s.comparison = comparison{reported: s.comparison.reported}
		return CountComparison{}
	}
	counts := CountComparison{Game: int(s.report.GetOnline()), Proxies: presence.Online}
	current := comparison{agreement: CountsAgree, since: now, reported: s.comparison.reported}
	switch {
	case counts.Game > presence.Online+presence.Incoming:
		current.agreement, current.sign = CountsDiffer, 1
	case presence.Online > counts.Game+int(s.report.GetSeatsPending()):
		// A player who is still loading the world is counted by the proxy, but not by the game.
		current.agreement, current.sign = CountsDiffer, -1
	}
	if current.agreement == s.comparison.agreement && current.sign == s.comparison.sign {
		current.since = s.comparison.since
	}
	s.comparison = current
	if now.Sub(current.since) < ComparisonPeriod {
		return CountComparison{}
	}
	counts.Agreement = current.agreement
	return counts
}

// proxiesAreFresh reports whether a network has a proxy, and all its proxies' reports are fresh.
func (ns *namespace) proxiesAreFresh(network string, now time.Time) bool {
	found := false
	for _, p := range ns.proxies {
		if p.report == nil || p.pod.Network != network {
			continue
		}
		if !p.isFresh(now) {
			return false
		}
		found = true
	}
	return found
}
