// SPDX-License-Identifier: Apache-2.0

package channel

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/utils/clock"
)

type testRequest = Request[string, string]

// trackerFixture is a connected Tracker that counts the messages it sends.
type trackerFixture struct {
	*Tracker[string, string]

	sent atomic.Int32
}

func newTrackerFixture() *trackerFixture {
	f := &trackerFixture{Tracker: NewTracker[string, string](clock.RealClock{})}
	f.Connect(f.count)
	return f
}

func (f *trackerFixture) count(*string) { f.sent.Add(1) }

func (f *trackerFixture) mustStart(t *testing.T, request testRequest) *Call[string, string] {
	t.Helper()
	call, err := f.Start(request)
	if err != nil {
		t.Fatalf("Start() = %v, want nil", err)
	}
	return call
}

func expectResponse(t *testing.T, call *Call[string, string], want string) {
	t.Helper()
	if got, err := call.Wait(t.Context()); err != nil || *got != want {
		t.Errorf("Wait() = %v, %v, want %q", got, err, want)
	}
}

func TestTrackerRefusesRequestWithoutManager(t *testing.T) {
	f := newTrackerFixture()
	f.Disconnect()
	if _, err := f.Do(t.Context(), testRequest{ID: "a"}); !errors.Is(err, ErrUnavailable) {
		t.Errorf("Do() without a manager = %v, want %v", err, ErrUnavailable)
	}
	if f.sent.Load() != 0 || f.Pending() != 0 {
		t.Errorf("sent, pending = %d, %d, want 0, 0", f.sent.Load(), f.Pending())
	}
}

func TestTrackerDeliversFirstResponseToAllCallsWithItsID(t *testing.T) {
	f := newTrackerFixture()
	first, second := f.mustStart(t, testRequest{ID: "a"}), f.mustStart(t, testRequest{ID: "a"})
	other := f.mustStart(t, testRequest{ID: "b"})
	f.mustStart(t, testRequest{ID: "b"}).Forget()
	if got := f.Pending(); got != 2 {
		t.Errorf("Pending() = %d, want 2", got)
	}
	f.Deliver("unknown", new("dropped"))
	f.Deliver("b", new("for b"))
	f.Deliver("a", new("for a"))
	f.Deliver("a", new("duplicate"))
	expectResponse(t, first, "for a")
	expectResponse(t, second, "for a")
	expectResponse(t, other, "for b")
	if got := f.Pending(); got != 0 {
		t.Errorf("Pending() after Wait = %d, want 0", got)
	}
}

func TestTrackerRunsOnResponseInsideDeliver(t *testing.T) {
	f := newTrackerFixture()
	var got []string
	call := f.mustStart(t, testRequest{ID: "a", OnResponse: func(response *string) { got = append(got, *response) }})
	f.Deliver("a", new("pending"))
	call.Forget()
	f.Deliver("a", new("forgotten"))
	if want := []string{"pending"}; !slices.Equal(got, want) {
		t.Errorf("responses = %q, want %q", got, want)
	}
}

func TestTrackerWait(t *testing.T) {
	errCanceled := errors.New("canceled by the test")
	type step func(f *trackerFixture, abort chan struct{})
	respond := func(f *trackerFixture, _ chan struct{}) { f.Deliver("a", new("response")) }
	disconnect := func(f *trackerFixture, _ chan struct{}) { f.Disconnect() }
	reconnect := func(f *trackerFixture, _ chan struct{}) { f.Connect(f.count) }
	abort := func(_ *trackerFixture, abort chan struct{}) { close(abort) }
	resending := func(policy DisconnectPolicy) testRequest {
		return testRequest{Timeout: 25 * time.Second, ResendInterval: 10 * time.Second, OnDisconnect: policy}
	}
	for name, row := range map[string]struct {
		request     testRequest
		steps       map[int]step // the key is the second at which the step runs
		wantErr     error
		wantSeconds int
		wantSent    int32
	}{
		"ends with the context":      {testRequest{}, nil, errCanceled, 60, 1},
		"times out":                  {testRequest{Timeout: 8 * time.Second}, nil, ErrTimeout, 8, 1},
		"is aborted":                 {testRequest{}, map[int]step{3: abort}, ErrAborted, 3, 1},
		"resends until the response": {resending(KeepWaiting), map[int]step{21: respond}, nil, 21, 3},
		"KeepWaiting does not resend if disconnected": {resending(KeepWaiting), map[int]step{1: disconnect}, ErrTimeout, 25, 1},
		"KeepWaiting resends after a reconnect":       {resending(KeepWaiting), map[int]step{1: disconnect, 11: reconnect, 21: respond}, nil, 21, 2},
		"FailAtResend fails after a disconnect":       {resending(FailAtResend), map[int]step{1: disconnect}, ErrUnavailable, 10, 1},
		"FailAtResend survives a short disconnect":    {resending(FailAtResend), map[int]step{1: disconnect, 2: reconnect, 11: respond}, nil, 11, 2},
		"FailImmediately fails on a disconnect":       {resending(FailImmediately), map[int]step{1: disconnect}, ErrUnavailable, 1, 1},
		"FailImmediately survives a session renewal":  {resending(FailImmediately), map[int]step{1: reconnect, 11: respond}, nil, 11, 2},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f, aborted, start := newTrackerFixture(), make(chan struct{}), time.Now()
				for second, step := range row.steps {
					time.AfterFunc(time.Duration(second)*time.Second, func() { step(f, aborted) })
				}
				ctx, cancel := context.WithTimeoutCause(t.Context(), time.Minute, errCanceled)
				defer cancel()
				row.request.ID, row.request.Abort = "a", aborted
				response, err := f.mustStart(t, row.request).Wait(ctx)
				if !errors.Is(err, row.wantErr) || (response == nil) == (err == nil) {
					t.Errorf("Wait() = %v, %v, want error %v", response, err, row.wantErr)
				}
				if got, want := time.Since(start), time.Duration(row.wantSeconds)*time.Second; got != want {
					t.Errorf("Wait() took %s, want %s", got, want)
				}
				if f.sent.Load() != row.wantSent || f.Pending() != 0 {
					t.Errorf("sent, pending = %d, %d, want %d, 0", f.sent.Load(), f.Pending(), row.wantSent)
				}
			})
		})
	}
}

func TestTrackerMatchesConcurrentRequests(t *testing.T) {
	tracker := NewTracker[string, string](clock.RealClock{})
	echo := func(message *string) { go tracker.Deliver(*message, message) }
	tracker.Connect(echo)
	var callers sync.WaitGroup
	for i := range 200 {
		callers.Go(func() {
			tracker.Connect(echo)
			id := strconv.Itoa(i % 50)
			got, err := tracker.Do(t.Context(), testRequest{ID: id, Message: &id, Timeout: time.Minute})
			if err != nil || *got != id {
				t.Errorf("Do(%s) = %v, %v, want the same ID", id, got, err)
			}
		})
	}
	callers.Wait()
	if got := tracker.Pending(); got != 0 {
		t.Errorf("Pending() = %d, want 0", got)
	}
}
