// SPDX-License-Identifier: Apache-2.0

package channel

import (
	"context"
	"errors"
	"sync"

	"github.com/go-logr/logr"

	"github.com/spawnery/spawnery-operator/internal/base/waiting"
)

var (
	errRenewed  = errors.New("the session was renewed")
	errLost     = errors.New("the manager ended the session")
	errTimedOut = errors.New("timed out")
	errMaxAge   = errors.New("the session reached its maximum age")
)

// connector keeps one session open by renewing it in time and reconnecting after a failure.
type connector[Send, Receive any] struct {
	cfg      Config
	peer     Peer[Send, Receive]
	kind     sessionKind[Send, Receive]
	outbox   chan *Send
	failures failureLog
	managers addressCache

	// orderMu serializes the calls of OnOrder and guards current. Orders from any session other
	// than current are dropped.
	orderMu sync.Mutex
	current *session[Send, Receive]
}

func (c *connector[Send, Receive]) run(ctx context.Context) error {
	log := logr.FromContextOrDiscard(ctx)
	retry := retryBackoff{minDelay: c.cfg.Timing.RetryMin, maxDelay: c.cfg.Timing.RetryMax, plateau: handoverRetries}
	for ctx.Err() == nil {
		current, err := c.establish(ctx)
		if err != nil {
			if ctx.Err() == nil {
				c.failures.record(log, "connecting", err)
				_ = waiting.Sleep(ctx, c.cfg.Clock, retry.next())
			}
			continue
		}
		c.failures.reset(log)
		c.notify(Connected)
		last := c.serve(ctx, current, &retry)
		c.notify(Disconnected)
		if ctx.Err() == nil {
			c.failures.record(log, "running the session", last.cause())
			_ = waiting.Sleep(ctx, c.cfg.Clock, retry.next())
		}
	}
	return context.Cause(ctx)
}

// serve runs a session and its renewals, and returns the last session after it has ended.
func (c *connector[Send, Receive]) serve(ctx context.Context, current *session[Send, Receive], retry *retryBackoff) *session[Send, Receive] {
	for {
		c.replace(ctx, current)
		next, ok := c.renew(ctx, current)
		retry.resetIfStable(c.cfg.Clock.Since(current.openedAt))
		if !ok {
			c.replace(ctx, nil)
			return current
		}
		current = next
	}
}

// renew waits until the session is due for renewal and opens the next session. It retries while the
// old session is open, and returns false if the old session ends first.
func (c *connector[Send, Receive]) renew(ctx context.Context, current *session[Send, Receive]) (*session[Send, Receive], bool) {
	log := logr.FromContextOrDiscard(ctx)
	retry := retryBackoff{minDelay: c.cfg.Timing.RetryMin, maxDelay: c.cfg.Timing.RetryMax}
	wait := withJitter(c.cfg.Timing.RenewAfter)
	for {
		if waiting.Sleep(current.ctx, c.cfg.Clock, wait) != nil { //nolint:contextcheck // The wait ends with the session.
			return nil, false
		}
		next, err := c.establish(ctx)
		if err == nil {
			return next, true
		}
		c.failures.record(log, "renewing the session", err)
		wait = retry.next()
	}
}

// replace makes next the current session. It ends the previous session only afterwards, so that a
// renewal never leaves the client disconnected.
func (c *connector[Send, Receive]) replace(ctx context.Context, next *session[Send, Receive]) {
	c.orderMu.Lock()
	previous := c.current
	c.current = next
	c.orderMu.Unlock()
	if next != nil {
		c.handleOrder(ctx, next, next.welcome)
		next.start(ctx)
	}
	if previous != nil {
		previous.end(errRenewed)
	}
}

// handleOrder passes an order to the peer if it came from the current session.
func (c *connector[Send, Receive]) handleOrder(ctx context.Context, from *session[Send, Receive], order *Receive) {
	c.orderMu.Lock()
	defer c.orderMu.Unlock()
	if c.current == from {
		c.peer.OnOrder(ctx, order, c.enqueue)
	}
}

// enqueue queues a message for sending. A full queue drops its oldest message.
func (c *connector[Send, Receive]) enqueue(message *Send) {
	for {
		select {
		case c.outbox <- message:
			return
		default:
		}
		select {
		case <-c.outbox:
		default:
		}
	}
}

func (c *connector[Send, Receive]) notify(connection Connection) {
	if c.peer.OnConnection != nil {
		c.peer.OnConnection(connection)
	}
}

// resolve looks up the manager's addresses with a timeout, because DNS can hang too.
func (c *connector[Send, Receive]) resolve(ctx context.Context, host string) []string {
	wait, cancel := withTimeout(ctx, c.cfg.Clock, c.cfg.Timing.ResolveTimeout)
	defer cancel(nil)
	return c.managers.resolve(ctx, host, wait.Done())
}
