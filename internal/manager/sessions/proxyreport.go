// SPDX-License-Identifier: Apache-2.0

package sessions

import (
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
)

// minResendInterval is the minimum time between two requests for a proxy's whole roster. Deltas that
// are already on their way must not cause a request each.
const minResendInterval = time.Second

// deltaState tracks which roster delta a proxy must send next.
type deltaState struct {
	// session sent the roster that the store has. It is nil if no delta can be applied.
	session  *connection
	sequence uint64
	// resend is true if the proxy must be asked for its whole roster.
	resend      bool
	requestedAt time.Time
}

// receiveReport compares the report with the stored roster before it takes the store's lock.
func (s *ProxySession) receiveReport(report *agentv1alpha1.ProxyReport) {
	p := s.proxy
	changes, version := p.roster.changesIn(report)
	s.store.mu.Lock()
	defer s.store.mu.Unlock()
	now := s.store.clock.Now()
	s.receivedAt = now
	if p.forgotten {
		return
	}
	if !s.accepts(report) {
		s.requestRoster()
		return
	}
	if version != p.roster.version {
		changes, _ = p.roster.changesIn(report)
	}
	delta := report.GetRosterDelta()
	report.Roster, report.RosterDelta = nil, nil
	s.store.handleProxyReport(p, report, changes, now)
	p.deltas.session, p.deltas.sequence = s.connection, delta.GetSequence()
	switch {
	case delta == nil:
		p.deltas.resend = false
	case int(delta.GetPlayers()) != p.roster.size():
		s.requestRoster()
	}
}

// accepts reports whether a report can be applied. The time of a delta does not matter, because its
// sequence proves that it is newer than the stored roster.
func (s *ProxySession) accepts(report *agentv1alpha1.ProxyReport) bool {
	if delta := report.GetRosterDelta(); delta != nil {
		return s.proxy.deltas.session == s.connection && delta.GetSequence() == s.proxy.deltas.sequence+1
	}
	return !s.proxy.isOutdated(report.GetSentAt())
}

// requestRoster asks for the whole roster, because the store lacks something that this session has
// sent. The session's later deltas build on it, so they are ignored.
func (s *ProxySession) requestRoster() {
	p := s.proxy
	if p.deltas.session == s.connection {
		p.deltas.session = nil
	}
	p.deltas.resend = true
	p.notify()
}

// pickResend returns the order to send the whole roster if it is due, or else how long to wait.
func (d *deltaState) pickResend(now time.Time) (*agentv1alpha1.ProxyOrder, time.Duration) {
	if !d.resend {
		return nil, ResyncInterval
	}
	if wait := d.requestedAt.Add(minResendInterval).Sub(now); wait > 0 {
		return nil, wait
	}
	d.resend, d.requestedAt = false, now
	return &agentv1alpha1.ProxyOrder{Order: &agentv1alpha1.ProxyOrder_ResendRoster{ResendRoster: &agentv1alpha1.ResendRoster{}}}, 0
}

func (s *Store) handleProxyReport(from *proxy, report *agentv1alpha1.ProxyReport, changes []rosterChange, now time.Time) {
	before, hadDirectory := from.report, from.hasDirectory()
	freshnessChanged := from.recordSample(report.GetSampledAt(), report.GetSentAt(), now)
	from.report = report
	update := s.updateRoster(from, changes, now)
	from.arrivedAt = now
	for at, players := range update.left {
		at.recordDepartures(players, from.sampledAt, now)
	}
	s.transfers.record(from, update, now)
	from.setWaiting(from.scope().filterWaiting(report.GetWaiting()), s.triggers)
	s.setServerNotes(from, report)
	s.pruneStaleRosters(from.namespace, now)
	s.triggers.forSecrets(from, before)
	s.triggerForVersions(from, before)
	s.recordLogins(from, before, now)
	if freshnessChanged {
		s.triggerForFreshness(from)
	}
	if hadDirectory != from.hasDirectory() || before.GetWithdrawn() != report.GetWithdrawn() ||
		!proto.Equal(before.GetLuckPerms(), report.GetLuckPerms()) || before.GetSessionServerFailing() != report.GetSessionServerFailing() ||
		!slices.EqualFunc(before.GetConfigProblems(), report.GetConfigProblems(), sameProblem) ||
		!slices.Equal(before.GetUntrustedHeaderPeers(), report.GetUntrustedHeaderPeers()) {
		s.triggers.add(ProxyGroup, from.pod.Pod.Namespace, from.pod.Group)
	}
}

func sameProblem(a, b *agentv1alpha1.ConfigProblem) bool { return proto.Equal(a, b) }

// clearReport stops counting the players of a proxy's last report.
func (s *Store) clearReport(p *proxy, now time.Time) {
	changes, _ := p.roster.changesIn(nil)
	s.updateRoster(p, changes, now)
	p.setWaiting(nil, s.triggers)
	s.setServerNotes(p, nil)
	p.deltas.session = nil
}

// triggerForFreshness wakes what depends on whether a proxy's report is fresh.
func (s *Store) triggerForFreshness(p *proxy) {
	s.triggers.forProxy(p.pod)
	for group := range p.waiting {
		s.triggers.add(ServerGroup, p.pod.Pod.Namespace, group)
	}
	for srv := range p.namespace.serversOf(p.pod.Network) {
		s.checks.soon(srv)
	}
}

// setWaiting stores the players that a proxy holds, and triggers the groups for which they changed.
func (p *proxy) setWaiting(waiting []*agentv1alpha1.WaitingPlayers, triggers *triggerQueue) {
	byGroup := map[string][]*agentv1alpha1.WaitingPlayers{}
	for group := range p.waiting {
		byGroup[group] = nil
	}
	for _, held := range waiting {
		byGroup[held.GetGroup()] = append(byGroup[held.GetGroup()], held)
	}
	for group, wanted := range byGroup {
		if slices.EqualFunc(p.waiting[group], wanted, (*nameList).holds) {
			continue
		}
		for _, list := range p.waiting[group] {
			p.namespace.clearList(list)
		}
		delete(p.waiting, group)
		for _, held := range wanted {
			list := &nameList{source: heldByProxy, proxy: p, group: group, count: max(int(held.GetPlayers()), 0), world: worldOf(held)}
			p.namespace.setList(list, len(held.GetNames()), func(i int) string { return held.GetNames()[i] })
			p.waiting[group] = append(p.waiting[group], list)
		}
		triggers.add(ServerGroup, p.pod.Pod.Namespace, group)
	}
}

func (l *nameList) holds(held *agentv1alpha1.WaitingPlayers) bool {
	return l.count == max(int(held.GetPlayers()), 0) && l.world == worldOf(held) &&
		slices.EqualFunc(l.players, held.GetNames(), (*player).hasName)
}

// serverNote is what a proxy reports about a server that drains, has passed connections, or that it does not or
// cannot use.
type serverNote struct {
	moving  bool
	move    MoveProgress
	problem agentv1alpha1.ForwardingState
	// blockedPort is a port of the server that the proxy cannot reach, or 0.
	blockedPort int32
	passed      int
}

// setServerNotes stores a report's notes, and triggers the servers for which they changed.
func (s *Store) setServerNotes(p *proxy, report *agentv1alpha1.ProxyReport) {
	if len(p.notes)+len(report.GetMoves())+len(report.GetForwardingProblems())+len(report.GetUnreachable())+len(report.GetPassed()) == 0 {
		return
	}
	notes := map[string]serverNote{}
	for _, move := range report.GetMoves() {
		notes[move.GetServer()] = serverNote{moving: true, move: MoveProgress{
			Remaining: max(int(move.GetRemaining()), 0), WithoutSeat: max(int(move.GetWithoutSeat()), 0),
		}}
	}
	for _, problem := range report.GetForwardingProblems() {
		note := notes[problem.GetServer()]
		note.problem = problem.GetState()
		notes[problem.GetServer()] = note
	}
	for _, unreachable := range report.GetUnreachable() {
		note := notes[unreachable.GetServer()]
		note.blockedPort = unreachable.GetPort()
		notes[unreachable.GetServer()] = note
	}
	for _, passed := range report.GetPassed() {
		note := notes[passed.GetServer()]
		note.passed = max(int(passed.GetConnections()), 0)
		notes[passed.GetServer()] = note
	}
	s.countPassed(p, notes)
	for _, named := range []map[string]serverNote{p.notes, notes} {
		for name := range named {
			if p.notes[name] != notes[name] {
				s.triggers.add(Server, p.pod.Pod.Namespace, name)
				s.triggerGroupOf(p, name)
			}
		}
	}
	p.notes = notes
}

// countPassed replaces the passed connections in a proxy's notes with those in its next notes.
func (s *Store) countPassed(p *proxy, next map[string]serverNote) {
	before, counts := p.passed, p.namespace.passed
	add := func(server string, connections int) {
		p.passed += connections
		if counts[server] += connections; counts[server] == 0 {
			delete(counts, server)
		}
	}
	for server, note := range p.notes {
		add(server, -note.passed)
	}
	for server, note := range next {
		add(server, note.passed)
	}
	if p.passed != before {
		s.triggers.forProxy(p.pod)
	}
}
