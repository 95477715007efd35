// SPDX-License-Identifier: Apache-2.0

package channel

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"k8s.io/utils/clock"
)

var (
	// ErrUnavailable means that no manager is connected.
	ErrUnavailable = errors.New("no manager is connected")
	// ErrTimeout means that no response arrived within Request.Timeout.
	ErrTimeout = errors.New("the manager did not respond in time")
	// ErrAborted means that Request.Abort was closed.
	ErrAborted = errors.New("the request was aborted")
)

// DisconnectPolicy decides what happens to a pending request when the manager disconnects.
type DisconnectPolicy int

const (
	// KeepWaiting keeps the request pending. It is resent to any later manager.
	KeepWaiting DisconnectPolicy = iota
	// FailAtResend fails the request when it is next due to be resent, if no manager is connected then.
	FailAtResend
	// FailImmediately fails the request at once.
	FailImmediately
)

// Request is a message to the manager and the rules for awaiting its response.
type Request[Send, Response any] struct {
	// ID matches the response to the request. Several pending requests may share an ID.
	ID      string
	Message *Send
	// Timeout limits the time that Call.Wait waits for the response. Zero means no limit.
	Timeout time.Duration
	// ResendInterval is the interval at which Call.Wait sends the message again, because the last
	// messages of a session can be lost when it is renewed. Zero disables resending.
	ResendInterval time.Duration
	OnDisconnect   DisconnectPolicy
	// Abort ends Wait when it is closed. Optional.
	Abort <-chan struct{}
	// OnResponse is called by Deliver, so it runs before the manager's next order is handled. It
	// must not call the Tracker. Optional.
	OnResponse func(*Response)
}

// Tracker sends requests to the manager and matches responses to them by ID.
// It is safe for concurrent use.
type Tracker[Send, Response any] struct {
	clock clock.WithTicker

	mu      sync.Mutex
	send    func(*Send) // nil while disconnected
	pending map[string][]*Call[Send, Response]
}

// NewTracker returns a disconnected Tracker.
func NewTracker[Send, Response any](clk clock.WithTicker) *Tracker[Send, Response] {
	return &Tracker[Send, Response]{clock: clk, pending: map[string][]*Call[Send, Response]{}}
}

// Connect records the function that sends on a new session.
func (t *Tracker[Send, Response]) Connect(send func(*Send)) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.send = send
}

// Disconnect records that no session is left.
func (t *Tracker[Send, Response]) Disconnect() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.send = nil
	for _, calls := range t.pending {
		for _, call := range calls {
			if call.request.OnDisconnect == FailImmediately {
				call.finish(nil, ErrUnavailable)
			}
		}
	}
}

// Available reports whether a request can be sent now.
func (t *Tracker[Send, Response]) Available() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.send != nil
}

// Pending returns the number of distinct IDs that await a response.
func (t *Tracker[Send, Response]) Pending() int {
	t.mu.Lock()
	defer t.mu.Unlock()
	return len(t.pending)
}

// Deliver passes a response to any pending requests with that ID. It never blocks.
func (t *Tracker[Send, Response]) Deliver(id string, response *Response) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, call := range t.pending[id] {
		if call.request.OnResponse != nil {
			call.request.OnResponse(response)
		}
		call.finish(response, nil)
	}
}

// Do sends a request and waits for its response.
func (t *Tracker[Send, Response]) Do(ctx context.Context, request Request[Send, Response]) (*Response, error) {
	call, err := t.Start(request)
	if err != nil {
		return nil, err
	}
	return call.Wait(ctx)
}

// Start sends a request, or returns ErrUnavailable. The caller must call
// Wait or Forget on the result.
func (t *Tracker[Send, Response]) Start(request Request[Send, Response]) (*Call[Send, Response], error) {
	t.mu.Lock()
	if t.send == nil {
		t.mu.Unlock()
		return nil, ErrUnavailable
	}
	call := &Call[Send, Response]{tracker: t, request: request, done: make(chan struct{})}
	t.pending[request.ID] = append(t.pending[request.ID], call)
	send := t.send
	t.mu.Unlock()
	send(request.Message)
	return call, nil
}

// Call is a pending request.
type Call[Send, Response any] struct {
	tracker *Tracker[Send, Response]
	request Request[Send, Response]
	// done is closed when response or err is set.
	done     chan struct{}
	response *Response
	err      error
}

// finish records the result of the call, unless it already has a result. The caller holds the
// tracker's lock.
func (c *Call[Send, Response]) finish(response *Response, err error) {
	if c.response == nil && c.err == nil {
		c.response, c.err = response, err
		close(c.done)
	}
}

// Wait returns the response and forgets the request. The error is ErrTimeout,
// ErrAborted, ErrUnavailable, or the cause of ctx.
func (c *Call[Send, Response]) Wait(ctx context.Context) (*Response, error) {
	defer c.Forget()
	var timeout, resend <-chan time.Time
	if c.request.Timeout > 0 {
		timer := c.tracker.clock.NewTimer(c.request.Timeout)
		defer timer.Stop()
		timeout = timer.C()
	}
	if c.request.ResendInterval > 0 {
		ticker := c.tracker.clock.NewTicker(c.request.ResendInterval)
		defer ticker.Stop()
		resend = ticker.C()
	}
	for {
		select {
		case <-c.done:
			return c.response, c.err
		case <-resend:
			if err := c.resend(); err != nil {
				return nil, err
			}
		case <-timeout:
			return nil, ErrTimeout
		case <-c.request.Abort:
			return nil, ErrAborted
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		}
	}
}

func (c *Call[Send, Response]) resend() error {
	c.tracker.mu.Lock()
	send := c.tracker.send
	c.tracker.mu.Unlock()
	if send != nil {
		send(c.request.Message)
	} else if c.request.OnDisconnect != KeepWaiting {
		return ErrUnavailable
	}
	return nil
}

// Forget stops tracking the request. A later response is dropped.
func (c *Call[Send, Response]) Forget() {
	t, id := c.tracker, c.request.ID
	t.mu.Lock()
	defer t.mu.Unlock()
	t.pending[id] = slices.DeleteFunc(t.pending[id], func(other *Call[Send, Response]) bool { return other == c })
	if len(t.pending[id]) == 0 {
		delete(t.pending, id)
	}
}
