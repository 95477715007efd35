// SPDX-License-Identifier: Apache-2.0

package sessions

import (
	"time"

	"k8s.io/apimachinery/pkg/types"
)

// maxAgreementsPerSweep limits how many Servers a sweep triggers because their counts agree for the
// first time. All servers get there in the same second when the proxies connect. Their status
// writes are not urgent, and must not delay other reconciles.
const maxAgreementsPerSweep = 20

// serverChecks schedules the housekeeping of servers: timeouts, freshness and the comparison of counts.
type serverChecks struct {
	triggers *triggerQueue
	due      deadlines
	// agreed are the servers whose counts have agreed for the first time, and that are not triggered
	// yet.
	agreed []types.NamespacedName
}

// run makes the checks that are due, and triggers the next servers in agreed.
func (c *serverChecks) run(now time.Time) {
	c.due.runDue(now)
	n := min(len(c.agreed), maxAgreementsPerSweep)
	for _, server := range c.agreed[:n] {
		c.triggers.add(Server, server.Namespace, server.Name)
	}
	c.agreed = c.agreed[n:]
}

// check does the housekeeping of one server and schedules the next check.
func (c *serverChecks) check(srv *server, now time.Time) {
	srv.terminateTimedOut(now)
	if srv.updateFreshness(now) {
		c.triggers.forServer(srv.pod)
	}
	agreement := srv.compareCounts(now).Agreement
	switch reported := srv.comparison.reported; {
	case agreement == AgreementUnknown || agreement == reported:
	case agreement == CountsAgree && reported == AgreementUnknown:
		srv.comparison.reported = agreement
		c.agreed = append(c.agreed, srv.pod.Server)
	default:
		srv.comparison.reported = agreement
		c.triggers.add(Server, srv.pod.Server.Namespace, srv.pod.Server.Name)
	}
	c.due.set(&srv.check, srv.nextCheck(now))
}

// soon makes the next sweep check a server, because an input of its comparison has changed.
func (c *serverChecks) soon(srv *server) {
	if !srv.forgotten {
		c.due.set(&srv.check, time.Time{})
	}
}

// postpone moves the check of a server that has reported, unless soon has requested it.
func (c *serverChecks) postpone(srv *server, now time.Time) {
	if !srv.check.at.IsZero() {
		c.due.set(&srv.check, srv.nextCheck(now))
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
