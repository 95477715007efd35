// SPDX-License-Identifier: Apache-2.0

package sessions

import (
	"context"
	"fmt"
	"slices"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
)

// connection is the state that server sessions and proxy sessions share: the timestamps for their
// timeouts, and the signal that an order may be ready. The store's lock guards it.
type connection struct {
	store        *Store
	signal       chan struct{}
	done         chan struct{}
	cause        error
	openedAt     time.Time
	receivedAt   time.Time
	sendingSince time.Time

	welcomed   bool
	resyncedAt time.Time
}

func (s *Store) newConnection() *connection {
	now := s.clock.Now()
	return &connection{store: s, signal: make(chan struct{}, 1), done: make(chan struct{}), openedAt: now, receivedAt: now}
}

// Done returns a channel that is closed when the manager terminates the session. Next then returns
// the cause.
func (conn *connection) Done() <-chan struct{} { return conn.done }

// terminate ends the session. Only the first cause is kept.
func (conn *connection) terminate(cause error) {
	if conn.cause == nil {
		conn.cause = fmt.Errorf("%w: %w", ErrTerminated, cause)
		close(conn.done)
	}
}

// checkTimeouts returns an error if the session has exceeded one of its timeouts.
func (conn *connection) checkTimeouts(now time.Time) error {
	switch {
	case now.Sub(conn.openedAt) >= MaxSessionAge:
		return fmt.Errorf("the session is older than %s", MaxSessionAge)
	case now.Sub(conn.receivedAt) >= receiveTimeout:
		return fmt.Errorf("no message was received for %s", receiveTimeout)
	case !conn.sendingSince.IsZero() && now.Sub(conn.sendingSince) >= sendTimeout:
		return fmt.Errorf("the peer did not read a command from the manager within %s", sendTimeout)
	}
	return nil
}

// nextTimeout returns the time at which checkTimeouts fails if nothing is sent or received.
func (conn *connection) nextTimeout() time.Time {
	next := earlier(conn.openedAt.Add(MaxSessionAge), conn.receivedAt.Add(receiveTimeout))
	if !conn.sendingSince.IsZero() {
		next = earlier(next, conn.sendingSince.Add(sendTimeout))
	}
	return next
}

// nextOrder blocks until pick returns an order. It sets sendingSince, and the next call clears it.
// checkTimeouts uses that field to detect a peer that has stopped reading.
func nextOrder[Order any](ctx context.Context, conn *connection, pick func(now time.Time) (*Order, time.Duration)) (*Order, error) {
	for {
		order, wait, err := pollOrder(conn, pick)
		if order != nil || err != nil {
			return order, err
		}
		timer := conn.store.clock.NewTimer(wait)
		select {
		case <-ctx.Done():
			timer.Stop()
			return nil, context.Cause(ctx)
		case <-conn.done:
			timer.Stop()
		case <-conn.signal:
			timer.Stop()
		case <-timer.C():
		}
	}
}

func pollOrder[Order any](conn *connection, pick func(now time.Time) (*Order, time.Duration)) (*Order, time.Duration, error) {
	conn.store.mu.Lock()
	defer conn.store.mu.Unlock()
	if conn.cause != nil {
		return nil, 0, conn.cause
	}
	now := conn.store.clock.Now()
	conn.sendingSince = time.Time{}
	order, wait := pick(now)
	if order != nil {
		conn.sendingSince = now
	}
	return order, wait, nil
}

// peer is the state of one pod. It is kept after the pod's sessions have ended.
type peer struct {
	connections  []*connection
	since        time.Time
	version      string
	capabilities []string
	skew         clockSkew
	sentAt       time.Time
	sampledAt    time.Time
	// reportedAt is the time at which the last report was sent, on the manager's clock.
	reportedAt    time.Time
	freshSince    time.Time
	lastFreshness Freshness
	// forgotten is true once the store has dropped the pod. Its sessions can still deliver reports
	// for a moment, and those must not enter the index.
	forgotten bool
}

func (p *peer) connected() bool { return len(p.connections) > 0 }

// supports reports whether the peer has announced all of these capabilities.
func (p *peer) supports(capabilities ...string) bool {
	return !slices.ContainsFunc(capabilities, func(capability string) bool { return !slices.Contains(p.capabilities, capability) })
}

func (p *peer) isFresh(now time.Time) bool { return freshness(p.sampledAt, now) == Fresh }

// newest returns the pod's newest session, which is the only session that receives orders. The
// previous session stays open until the peer closes it.
func (p *peer) newest() *connection {
	if len(p.connections) == 0 {
		return nil
	}
	return p.connections[len(p.connections)-1]
}

func (p *peer) open(conn *connection, hello *agentv1alpha1.Hello) {
	if !p.connected() {
		p.since = conn.openedAt
	}
	if len(p.connections) == maxSessionsPerPod {
		p.connections[0].terminate(fmt.Errorf("the pod opened more than %d sessions", maxSessionsPerPod))
		p.connections = slices.Delete(p.connections, 0, 1)
	}
	p.connections = append(p.connections, conn)
	p.version, p.capabilities = hello.GetVersion(), slices.Clone(hello.GetCapabilities())
	// A restarted process may use a different clock.
	p.skew, p.sentAt = clockSkew{}, time.Time{}
}

func (p *peer) close(conn *connection, now time.Time) {
	if i := slices.Index(p.connections, conn); i >= 0 {
		p.connections = slices.Delete(p.connections, i, i+1)
		if !p.connected() {
			p.since = now
		}
	}
}

func (p *peer) forget() {
	for _, conn := range p.connections {
		conn.terminate(errPodDeleted)
	}
	p.connections, p.forgotten = nil, true
}

func (p *peer) notify() {
	if conn := p.newest(); conn != nil {
		notify(conn.signal)
	}
}

// isOutdated reports whether a newer report has already arrived. That can happen because the old
// and the new session overlap while a peer renews its session. A report that is much older is not
// outdated, because this means that the pod's clock was reset.
func (p *peer) isOutdated(sent *timestamppb.Timestamp) bool {
	stepBack := p.sentAt.Sub(sent.AsTime())
	return sent != nil && stepBack > 0 && stepBack < receiveTimeout
}

// recordSample records the timestamps of a report, and reports whether the freshness has changed.
// That includes a previous sample that became stale after the last sweep. A reconcile that saw it
// stale must run again, even if this report changes nothing else.
func (p *peer) recordSample(sampled, sent *timestamppb.Timestamp, now time.Time) bool {
	changed := p.updateFreshness(now)
	if p.lastFreshness != Fresh {
		p.freshSince = now
	}
	p.skew.observe(sent, now)
	p.sampledAt, p.reportedAt = p.skew.toManagerTime(sampled, now), now
	if sent != nil {
		p.sentAt, p.reportedAt = sent.AsTime(), p.skew.toManagerTime(sent, now)
	}
	return p.updateFreshness(now) || changed
}

// healthySince returns the time since which the peer's samples have been fresh without a gap. It
// returns false if the peer is disconnected or its sample is not fresh.
func (p *peer) healthySince(now time.Time) (time.Time, bool) {
	return p.freshSince, p.connected() && p.isFresh(now)
}

// updateFreshness reports whether the freshness has changed since the previous call.
func (p *peer) updateFreshness(now time.Time) bool {
	current := freshness(p.sampledAt, now)
	previous := p.lastFreshness
	p.lastFreshness = current
	return current != previous
}

func (p *peer) expired(now time.Time) bool {
	return !p.connected() && now.Sub(p.since) >= peerRetention
}
