// SPDX-License-Identifier: Apache-2.0

package sessions

import (
	"context"
	"time"
)

// Run does periodic housekeeping until ctx is done. It terminates sessions that have timed out,
// triggers reconciles for reports that have become stale, and drops pods that have been
// disconnected for a long time.
func (s *Store) Run(ctx context.Context) {
	ticker := s.clock.NewTicker(time.Second)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C():
			s.sweep()
		}
	}
}

// sweep checks every proxy, but only the servers that are due. A server that keeps sending the same
// report is never due.
func (s *Store) sweep() {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := s.clock.Now()
	for uid, p := range s.proxies {
		p.terminateTimedOut(now)
		if p.updateFreshness(now) {
			s.triggerForFreshness(p)
		}
		if now.Sub(p.sampledAt) > RosterTTL {
			s.clearReport(p, now)
		}
		if p.expired(now) {
			s.forget(uid)
		}
	}
	for _, due := range s.deadlines.takeDue(now) {
		due.run(now)
	}
	s.expireTickets(now)
	s.expireHandovers(now)
	s.expireTransfers(now)
	s.triggerForAgreements()
}

// checkServer does the housekeeping of one server and schedules the next check.
func (s *Store) checkServer(srv *server, now time.Time) {
	srv.terminateTimedOut(now)
	if srv.updateFreshness(now) {
		s.triggerForServer(srv.pod)
	}
	s.recordAgreement(srv, now)
	s.deadlines.set(&srv.check, srv.nextCheck(now))
}

// checkSoon makes the next sweep check a server, because an input of its comparison has changed.
func (s *Store) checkSoon(srv *server) {
	if !srv.forgotten {
		s.deadlines.set(&srv.check, time.Time{})
	}
}

// postponeCheck moves the check of a server that has reported, unless checkSoon has requested it.
func (s *Store) postponeCheck(srv *server, now time.Time) {
	if !srv.check.at.IsZero() {
		s.deadlines.set(&srv.check, srv.nextCheck(now))
	}
}

// nextCheck returns the earliest time at which a check can find something if no message arrives.
func (s *server) nextCheck(now time.Time) time.Time {
	next := s.since.Add(peerRetention)
	if s.connected() {
		// An order that is sent from now on cannot time out earlier.
		next = now.Add(sendTimeout)
	}
	for _, conn := range s.connections {
		next = earlier(next, conn.nextTimeout())
	}
	if s.lastFreshness == Fresh {
		next = earlier(next, s.sampledAt.Add(MaxSampleAge))
	}
	if c := s.comparison; c.agreement != AgreementUnknown && c.agreement != c.reported {
		next = earlier(next, c.since.Add(ComparisonPeriod))
	}
	return next
}

func (p *peer) terminateTimedOut(now time.Time) {
	for _, conn := range p.connections {
		if err := conn.checkTimeouts(now); err != nil {
			conn.terminate(err)
		}
	}
}
