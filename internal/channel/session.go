// SPDX-License-Identifier: Apache-2.0

package channel

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"k8s.io/utils/clock"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/base/waiting"
	"github.com/spawnery/spawnery-operator/internal/channel/roster"
)

// session is one stream on its own connection.
type session[Send, Receive any] struct {
	connector *connector[Send, Receive]
	ctx       context.Context
	cancel    context.CancelCauseFunc
	conn      *grpc.ClientConn
	stream    stream[Send, Receive]
	welcome   *Receive
	interval  time.Duration
	openedAt  time.Time
	running   sync.WaitGroup
	// receivedAt is the time of the last order. sendingSince is nil unless a message is being sent.
	receivedAt, sendingSince atomic.Pointer[time.Time]
	// roster is nil unless this side can send roster deltas. Only write uses its methods.
	roster *roster.Encoder
	// players is nil unless this side can omit unchanged players. Only write uses it.
	players *playerList
	// resend tells write that the manager needs the whole roster.
	resend chan struct{}
}

// establish dials the manager and exchanges Hello and Welcome. The returned session sends no
// reports and reads no orders until start is called.
func (c *connector[Send, Receive]) establish(ctx context.Context) (*session[Send, Receive], error) {
	target, err := readEndpoint(c.cfg.Directory)
	if err != nil {
		return nil, err
	}
	target.addresses = c.resolve(ctx, target.host)
	var options []grpc.DialOption
	if hasStandby := len(target.addresses) > 1; hasStandby {
		options = append(options, redialWhileRefused(c.cfg.Clock, c.cfg.Timing.RetryMin))
	}
	conn, err := dial(target, c.cfg.TokenFile, c.cfg.Timing.ConnectTimeout, options...)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancelCause(ctx)
	s := &session[Send, Receive]{
		connector: c, ctx: ctx, cancel: cancel, conn: conn,
		interval: c.cfg.Timing.ReportInterval,
		openedAt: c.cfg.Clock.Now(),
	}
	handshakeCtx, stop := withTimeout(ctx, c.cfg.Clock, c.cfg.Timing.ConnectTimeout)
	unwatch := context.AfterFunc(handshakeCtx, func() { cancel(context.Cause(handshakeCtx)) })
	err = s.handshake()
	if !unwatch() {
		err = errors.Join(err, context.Cause(ctx))
	}
	stop(nil)
	if err != nil {
		s.end(err)
		return nil, err
	}
	return s, nil
}

func (s *session[Send, Receive]) handshake() error {
	opened, err := s.connector.kind.open(agentv1alpha1.NewChannelClient(s.conn), s.ctx)
	if err != nil {
		return fmt.Errorf("opening a session: %w", err)
	}
	s.stream = opened
	hello := &agentv1alpha1.Hello{Version: s.connector.cfg.Version, Capabilities: s.connector.cfg.Capabilities}
	if err := opened.Send(s.connector.kind.hello(hello)); err != nil && !errors.Is(err, io.EOF) {
		return fmt.Errorf("sending Hello to the manager: %w", err)
	}
	first, err := opened.Recv()
	if err != nil {
		return fmt.Errorf("waiting for the manager's Welcome: %w", err)
	}
	welcome := s.connector.kind.welcome(first)
	if welcome == nil {
		return errors.New("the manager's first message is not a Welcome message")
	}
	s.welcome = first
	if s.connector.kind.proxyReport != nil && slices.Contains(s.connector.cfg.Capabilities, agentv1alpha1.CapabilityRosterDeltas) {
		s.roster, s.resend = roster.NewEncoder(welcome), make(chan struct{}, 1)
	}
	if s.connector.kind.serverReport != nil && slices.Contains(welcome.GetCapabilities(), agentv1alpha1.CapabilitySamePlayers) {
		s.players = &playerList{}
	}
	if seconds := welcome.GetReportIntervalSeconds(); seconds > 0 {
		s.interval = time.Duration(seconds) * time.Second
	}
	return nil
}

// start begins to send reports and read orders. ctx outlives the session, so renewing the session
// does not cancel work that an order started.
func (s *session[Send, Receive]) start(ctx context.Context) {
	s.receivedAt.Store(new(s.connector.cfg.Clock.Now()))
	s.running.Go(func() { s.read(ctx) })
	s.running.Go(s.write)
	s.running.Go(s.enforceTimeouts)
}

// cause returns the reason why the session ended.
func (s *session[Send, Receive]) cause() error { return context.Cause(s.ctx) }

// end closes the session and waits for its goroutines.
func (s *session[Send, Receive]) end(cause error) {
	s.cancel(cause)
	s.running.Wait()
	// Only this session uses the connection, so a close error needs no handling.
	_ = s.conn.Close()
}

func (s *session[Send, Receive]) read(ctx context.Context) {
	expand := func(*Receive) error { return nil }
	if s.connector.kind.newExpander != nil {
		expand = s.connector.kind.newExpander()
	}
	for {
		order, err := s.stream.Recv()
		if err == nil {
			// After an error, the next session begins with whole lists.
			err = expand(order)
		}
		if err != nil {
			s.cancel(fmt.Errorf("%w: %w", errLost, err))
			return
		}
		s.receivedAt.Store(new(s.connector.cfg.Clock.Now()))
		if s.roster != nil && s.connector.kind.resendRoster(order) != nil {
			waiting.Wake(s.resend)
			continue
		}
		s.connector.handleOrder(ctx, s, order)
	}
}

// write sends queued messages and reports. The first report is sent at once, and later reports
// after each interval or change.
func (s *session[Send, Receive]) write() {
	clk, timing := s.connector.cfg.Clock, s.connector.cfg.Timing
	s.report()
	last := clk.Now()
	due := clk.NewTimer(s.untilNextReport(last))
	defer func() { due.Stop() }()
	changed := s.connector.peer.Changed
	reportSoon := func() {
		// Ignore Changed until the next report is sent. That report includes any further changes.
		changed = nil
		due.Stop()
		due = clk.NewTimer(max(0, timing.ReportSpacing-clk.Since(last)))
	}
	for {
		select {
		case <-s.ctx.Done():
			return
		case message := <-s.connector.outbox:
			if err := s.send(message); err != nil {
				s.connector.enqueue(message)
				return
			}
		case <-changed:
			reportSoon()
		case <-s.resend:
			s.roster.Reset()
			reportSoon()
		case <-due.C():
			last = clk.Now()
			s.report()
			changed = s.connector.peer.Changed
			due = clk.NewTimer(s.untilNextReport(last))
		}
	}
}

// untilNextReport lets the periodic reports of many pods reach the manager together.
func (s *session[Send, Receive]) untilNextReport(last time.Time) time.Duration {
	return waiting.Align(last, s.interval).Add(s.interval).Sub(last)
}

func (s *session[Send, Receive]) report() {
	if message := s.connector.peer.Report(); message != nil {
		if s.roster != nil {
			s.roster.Encode(s.connector.kind.proxyReport(message))
		}
		if s.players != nil {
			s.players.omitIfUnchanged(s.connector.kind.serverReport(message))
		}
		s.connector.kind.stamp(message, s.connector.cfg.Clock.Now())
		// The error is ignored here, because the read loop receives its cause and ends the session.
		_ = s.send(message)
	}
}

func (s *session[Send, Receive]) send(message *Send) error {
	s.sendingSince.Store(new(s.connector.cfg.Clock.Now()))
	defer s.sendingSince.Store(nil)
	return s.stream.Send(message)
}

// enforceTimeouts ends the session when it is too old, when it is idle, or when sending a message
// takes too long.
func (s *session[Send, Receive]) enforceTimeouts() {
	clk, timing := s.connector.cfg.Clock, s.connector.cfg.Timing
	for range waiting.Ticks(s.ctx.Done(), clk, time.Second) {
		switch now, sending := clk.Now(), s.sendingSince.Load(); {
		case now.Sub(s.openedAt) >= timing.MaxAge:
			s.cancel(errMaxAge)
		case sending != nil && now.Sub(*sending) >= timing.SendTimeout:
			s.cancel(fmt.Errorf("sending a message: %w", errTimedOut))
		case now.Sub(*s.receivedAt.Load()) >= timing.IdleTimeout:
			s.cancel(fmt.Errorf("waiting for an order: %w", errTimedOut))
		}
	}
}

// withTimeout is context.WithTimeout with a clock that tests can replace.
func withTimeout(ctx context.Context, clk clock.Clock, limit time.Duration) (context.Context, context.CancelCauseFunc) {
	ctx, cancel := context.WithCancelCause(ctx)
	timer := clk.NewTimer(limit)
	go func() {
		defer timer.Stop()
		select {
		case <-ctx.Done():
		case <-timer.C():
			cancel(errTimedOut)
		}
	}()
	return ctx, cancel
}
