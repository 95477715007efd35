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

// maxAgreementsPerSweep limits how many Servers a sweep triggers because their counts agree for the
// first time. All servers get there in the same second when the proxies connect. Their status
// writes are not urgent, and must not delay other reconciles.
const maxAgreementsPerSweep = 20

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
		if state, ok := s.proxies[uid]; !ok || freshness(state.sampledAt, now) != Fresh {
			return CountComparison{}
		}
	}
	if state, ok := s.servers[pod]; ok && len(proxies) > 0 {
		before := state.comparison
		counts := s.compare(state, now)
		if state.comparison != before {
			s.checkSoon(state)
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

// compare updates a server's comparison and returns the result if it is stable.
func (s *Store) compare(srv *server, now time.Time) CountComparison {
	presence := srv.place.presence()
	if !srv.connected() || freshness(srv.sampledAt, now) != Fresh || !s.proxiesAreFresh(srv.network(), now) {
		srv.comparison = comparison{reported: srv.comparison.reported}
		return CountComparison{}
	}
	counts := CountComparison{Game: int(srv.report.GetOnline()), Proxies: presence.Online}
	current := comparison{agreement: CountsAgree, since: now, reported: srv.comparison.reported}
	switch {
	case counts.Game > presence.Online+presence.Incoming:
		current.agreement, current.sign = CountsDiffer, 1
	case presence.Online > counts.Game+int(srv.report.GetSeatsPending()):
		// A player who is still loading the world is counted by the proxy, but not by the game.
		current.agreement, current.sign = CountsDiffer, -1
	}
	if current.agreement == srv.comparison.agreement && current.sign == srv.comparison.sign {
		current.since = srv.comparison.since
	}
	srv.comparison = current
	if now.Sub(current.since) < ComparisonPeriod {
		return CountComparison{}
	}
	counts.Agreement = current.agreement
	return counts
}

// proxiesAreFresh reports whether a network has a proxy, and all its proxies' reports are fresh.
func (s *Store) proxiesAreFresh(network types.NamespacedName, now time.Time) bool {
	found := false
	for p := range s.proxiesIn(network.Namespace) {
		if p.pod.Network != network.Name {
			continue
		}
		if freshness(p.sampledAt, now) != Fresh {
			return false
		}
		found = true
	}
	return found
}

// recordAgreement compares the counts of a server and triggers a reconcile if the result has changed.
func (s *Store) recordAgreement(srv *server, now time.Time) {
	agreement, reported := s.compare(srv, now).Agreement, srv.comparison.reported
	if agreement == AgreementUnknown || agreement == reported {
		return
	}
	srv.comparison.reported = agreement
	if agreement == CountsAgree && reported == AgreementUnknown {
		s.agreed = append(s.agreed, srv.pod.Server)
		return
	}
	s.triggers.add(Server, srv.pod.Server.Namespace, srv.pod.Server.Name)
}

// triggerForAgreements triggers the next servers whose counts have agreed for the first time.
func (s *Store) triggerForAgreements() {
	n := min(len(s.agreed), maxAgreementsPerSweep)
	for _, server := range s.agreed[:n] {
		s.triggers.add(Server, server.Namespace, server.Name)
	}
	s.agreed = s.agreed[n:]
}
