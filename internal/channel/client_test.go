// SPDX-License-Identifier: Apache-2.0

package channel

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"github.com/go-logr/logr/funcr"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"k8s.io/utils/clock"
	clocktesting "k8s.io/utils/clock/testing"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/testing/managertest"
	"github.com/spawnery/spawnery-operator/internal/testing/poll"
)

type serverStream = grpc.BidiStreamingServer[agentv1alpha1.ServerMessage, agentv1alpha1.ServerOrder]

// startManager starts a manager that passes each agent session to serve, numbered from 1.
func startManager(t *testing.T, serve func(int, serverStream) error) *managertest.Manager {
	t.Helper()
	return managertest.StartFor(t, t.TempDir(), managertest.Hooks{AgentSession: serve})
}

func welcome() *agentv1alpha1.ServerOrder {
	return &agentv1alpha1.ServerOrder{Order: &agentv1alpha1.ServerOrder_Welcome{Welcome: &agentv1alpha1.Welcome{Version: "1"}}}
}

// greet answers the Hello, then passes each message to handle until the stream ends.
func greet(stream serverStream, handle func(*agentv1alpha1.ServerMessage)) error {
	if first, err := stream.Recv(); err != nil || first.GetHello() == nil {
		return fmt.Errorf("the first message is not a Hello: %w", err)
	}
	if err := stream.Send(welcome()); err != nil {
		return err
	}
	for {
		message, err := stream.Recv()
		if err != nil {
			return err
		}
		handle(message)
	}
}

func ignore(*agentv1alpha1.ServerMessage) {}

// testClient is a channel client under test.
type testClient struct {
	*testing.T
	cfg    Config
	peer   ServerPeer
	log    logr.Logger
	orders atomic.Int32
	stop   context.CancelFunc
}

func newTestClient(t *testing.T, clk clock.WithTicker, timing Timing) *testClient {
	t.Helper()
	dir := t.TempDir()
	a := &testClient{T: t, log: logr.Discard(), cfg: Config{
		Directory: dir, TokenFile: filepath.Join(dir, "token"), Version: "0.1", Clock: clk, Timing: timing,
	}}
	a.peer.Report = func() *agentv1alpha1.ServerMessage { return report(0) }
	a.peer.OnOrder = func(context.Context, *agentv1alpha1.ServerOrder, func(*agentv1alpha1.ServerMessage)) { a.orders.Add(1) }
	a.write("token", "first")
	return a
}

func report(online int32) *agentv1alpha1.ServerMessage {
	return &agentv1alpha1.ServerMessage{Message: &agentv1alpha1.ServerMessage_Report{Report: &agentv1alpha1.ServerReport{Online: online}}}
}

func (a *testClient) write(name, content string) {
	a.Helper()
	if err := os.WriteFile(filepath.Join(a.cfg.Directory, name), []byte(content), 0o600); err != nil {
		a.Fatal(err)
	}
}

// pointAt writes the connection files that direct the client to the manager m.
func (a *testClient) pointAt(m *managertest.Manager) {
	a.Helper()
	a.write("ca.crt", m.CA)
	a.write("serverName", managertest.ServerName)
	a.write("endpoint", m.Address+"\n")
}

func (a *testClient) start() {
	a.Helper()
	ctx, cancel := context.WithCancel(logr.NewContext(context.Background(), a.log))
	ended := make(chan error, 1)
	go func() { ended <- RunServer(ctx, a.cfg, a.peer) }()
	a.stop = sync.OnceFunc(func() {
		cancel()
		select {
		case err := <-ended:
			if !errors.Is(err, context.Canceled) {
				a.Errorf("RunServer() = %v, want context.Canceled", err)
			}
		case <-time.After(time.Minute):
			a.Error("RunServer did not return after its context ended")
		}
	})
	a.Cleanup(a.stop)
}

var fastTiming = Timing{RetryMin: 10 * time.Millisecond, RetryMax: 50 * time.Millisecond, ReportInterval: 50 * time.Millisecond}

func TestClientConnectsOnceManagerIsReachable(t *testing.T) {
	a := newTestClient(t, clock.RealClock{}, fastTiming)
	var connections atomic.Int32
	a.peer.OnConnection = func(Connection) { connections.Add(1) }
	a.start()
	var reports atomic.Int32
	m := startManager(t, func(_ int, stream serverStream) error {
		return greet(stream, func(message *agentv1alpha1.ServerMessage) {
			if message.GetReport().GetSentAt() != nil {
				reports.Add(1)
			}
		})
	})
	a.write("ca.crt", "nothing")
	a.write("serverName", managertest.ServerName)
	a.write("endpoint", m.Address)
	time.Sleep(100 * time.Millisecond)
	if got := m.Opened(); got != 0 {
		t.Fatalf("sessions without a CA = %d, want 0", got)
	}
	a.pointAt(m)
	poll.Until(t, "reports with a timestamp", func() bool { return reports.Load() >= 3 })
	a.stop()
	if got := connections.Load(); got != 2 {
		t.Errorf("OnConnection calls = %d, want 2", got)
	}
}

func TestEveryDialRereadsEndpointAndToken(t *testing.T) {
	a := newTestClient(t, clock.RealClock{}, fastTiming)
	serve := func(_ int, stream serverStream) error { return greet(stream, ignore) }
	first, second := startManager(t, serve), startManager(t, serve)
	a.pointAt(first)
	a.start()
	poll.Until(t, "a session with the first manager", func() bool { return first.Open() == 1 })
	a.write("token", "second\n")
	a.pointAt(second)
	first.Stop()
	poll.Until(t, "a session with the second manager", func() bool { return second.Open() == 1 })
	if got := first.Authorization(1); got != "Bearer first" {
		t.Errorf("first token = %v, want Bearer first", got)
	}
	if got := second.Authorization(1); got != "Bearer second" {
		t.Errorf("second token = %v, want Bearer second", got)
	}
}

func TestServerNameDefaultsToTheEndpointsHost(t *testing.T) {
	a := newTestClient(t, clock.RealClock{}, fastTiming)
	a.write("ca.crt", startManager(t, nil).CA)
	a.write("endpoint", "managers.example.com:9443\n")
	if got, err := readEndpoint(a.cfg.Directory); err != nil || got.serverName != "managers.example.com" {
		t.Errorf("server name without its file = %q, %v, want managers.example.com", got.serverName, err)
	}
}

func TestClientVerifiesServerName(t *testing.T) {
	a := newTestClient(t, clock.RealClock{}, fastTiming)
	m := startManager(t, func(_ int, stream serverStream) error { return greet(stream, ignore) })
	a.pointAt(m)
	a.write("serverName", "spawnery-agent.elsewhere.svc")
	a.start()
	time.Sleep(200 * time.Millisecond)
	if got := m.Opened(); got != 0 {
		t.Errorf("sessions with the wrong server name = %d, want 0", got)
	}
	a.write("serverName", managertest.ServerName)
	poll.Until(t, "a session with the correct server name", func() bool { return m.Open() == 1 })
}

// heartbeat records the stream of each session that has reported. A test uses it to send orders on
// the first session, so that this session does not reach IdleTimeout.
type heartbeat struct {
	mu      sync.Mutex
	streams map[int]serverStream
}

func (b *heartbeat) serve(number int, stream serverStream) error {
	return greet(stream, func(*agentv1alpha1.ServerMessage) {
		b.mu.Lock()
		defer b.mu.Unlock()
		b.streams[number] = stream
	})
}

func (b *heartbeat) send() error {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.streams[1].Send(welcome())
}

func (b *heartbeat) reported(number int) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.streams[number] != nil
}

// advance steps the clock in 5 s steps. Before each step, the manager sends an order on the first
// session, so that the session does not reach IdleTimeout.
func (a *testClient) advance(clk *clocktesting.FakeClock, b *heartbeat, by time.Duration) {
	a.Helper()
	for range by / (5 * time.Second) {
		before := a.orders.Load()
		if err := b.send(); err != nil {
			a.Fatal(err)
		}
		poll.Until(a.T, "the order", func() bool { return a.orders.Load() > before })
		clk.Step(5 * time.Second)
	}
}

// stepUntil advances the clock until the condition is true. The steps are small, so that a
// handshake does not time out.
func stepUntil(a *testClient, clk *clocktesting.FakeClock, limit time.Duration, what string, condition func() bool) {
	a.Helper()
	const step = 100 * time.Millisecond
	for range limit / step {
		if condition() {
			return
		}
		clk.Step(step)
		time.Sleep(3 * time.Millisecond)
	}
	poll.Until(a.T, what, condition)
}

func TestSessionIsRenewedBeforeItEnds(t *testing.T) {
	clk := clocktesting.NewFakeClock(time.Now())
	a := newTestClient(t, clk, Timing{})
	b := &heartbeat{streams: map[int]serverStream{}}
	var endedEarly atomic.Bool
	var m *managertest.Manager
	m = startManager(t, func(number int, stream serverStream) error {
		err := b.serve(number, stream)
		if number == 1 && m.Open() < 2 {
			endedEarly.Store(true)
		}
		return err
	})
	a.pointAt(m)
	a.start()
	poll.Until(t, "the first session", func() bool { return b.reported(1) })
	a.advance(clk, b, 7*time.Minute)
	if got := m.Opened(); got != 1 {
		t.Fatalf("sessions after seven minutes = %d, want 1", got)
	}
	a.advance(clk, b, 30*time.Second)
	stepUntil(a, clk, 30*time.Second, "a second session", func() bool { return m.Opened() > 1 })
	poll.Until(t, "only the second session to be open", func() bool { return b.reported(2) && m.Open() == 1 })
	if endedEarly.Load() {
		t.Error("the first session ended before the second was open")
	}
}

func TestSessionEndsAtMaxAge(t *testing.T) {
	clk := clocktesting.NewFakeClock(time.Now())
	a := newTestClient(t, clk, Timing{})
	b := &heartbeat{streams: map[int]serverStream{}}
	m := startManager(t, func(number int, stream serverStream) error {
		if number > 1 {
			return status.Error(codes.Unavailable, "no more")
		}
		return b.serve(number, stream)
	})
	a.pointAt(m)
	a.start()
	poll.Until(t, "the first session", func() bool { return b.reported(1) })
	a.advance(clk, b, 7*time.Minute+30*time.Second)
	stepUntil(a, clk, 30*time.Second, "an attempt to renew", func() bool { return m.Opened() > 1 })
	a.advance(clk, b, 90*time.Second)
	if m.Open() != 1 {
		t.Fatal("the first session ended while its renewal was failing")
	}
	clk.Step(time.Minute)
	poll.Until(t, "the end of the first session", func() bool { return m.Open() == 0 })
}

func TestClientReconnectsWhenManagerIsSilent(t *testing.T) {
	tests := map[string]struct {
		serve  func(int, serverStream) error
		steps  time.Duration
		timing Timing
	}{
		"the manager sends no Welcome": {
			serve: func(_ int, stream serverStream) error { <-stream.Context().Done(); return nil },
			steps: time.Second,
		},
		"the manager stops sending": {
			serve: func(_ int, stream serverStream) error { return greet(stream, ignore) },
			steps: 10 * time.Second,
			// Otherwise one step ends a handshake, which takes many steps on a busy machine.
			timing: Timing{ConnectTimeout: 1000 * time.Hour},
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			clk := clocktesting.NewFakeClock(time.Now())
			a := newTestClient(t, clk, test.timing)
			m := startManager(t, test.serve)
			a.pointAt(m)
			a.start()
			for session := range int32(3) {
				poll.Until(t, "a session", func() bool {
					if m.Opened() > session {
						return true
					}
					clk.Step(test.steps)
					time.Sleep(5 * time.Millisecond)
					return false
				})
			}
		})
	}
}

func TestClientAbandonsStalledTLSHandshake(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = listener.Close() }()
	var accepted atomic.Int32
	go func() {
		for {
			// Accept connections but never read from them, so that the TLS handshake stalls.
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			accepted.Add(1)
			t.Cleanup(func() { _ = conn.Close() })
		}
	}()
	timing := fastTiming
	timing.ConnectTimeout = 200 * time.Millisecond
	a := newTestClient(t, clock.RealClock{}, timing)
	a.write("ca.crt", startManager(t, nil).CA)
	a.write("endpoint", listener.Addr().String())
	a.start()
	poll.Until(t, "three attempts", func() bool { return accepted.Load() >= 3 })
}

func TestClientReconnectsWhenSendBlocks(t *testing.T) {
	timing := fastTiming
	timing.SendTimeout = 500 * time.Millisecond
	a := newTestClient(t, clock.RealClock{}, timing)
	a.peer.Report = func() *agentv1alpha1.ServerMessage {
		message := report(0)
		message.GetReport().Detail = strings.Repeat("x", 1<<20)
		return message
	}
	m := startManager(t, func(_ int, stream serverStream) error {
		if _, err := stream.Recv(); err != nil {
			return err
		}
		if err := stream.Send(welcome()); err != nil {
			return err
		}
		<-stream.Context().Done()
		return nil
	})
	a.pointAt(m)
	a.start()
	poll.Until(t, "a second session", func() bool { return m.Opened() >= 2 })
}

func TestChangesAreReportedPromptlyAndCoalesced(t *testing.T) {
	timing := fastTiming
	timing.ReportInterval, timing.ReportSpacing = time.Hour, 100*time.Millisecond
	a := newTestClient(t, clock.RealClock{}, timing)
	changed := make(chan struct{}, 1)
	var online atomic.Int32
	a.peer.Changed = changed
	a.peer.Report = func() *agentv1alpha1.ServerMessage { return report(online.Load()) }
	var reports, last atomic.Int32
	m := startManager(t, func(_ int, stream serverStream) error {
		return greet(stream, func(message *agentv1alpha1.ServerMessage) {
			last.Store(message.GetReport().GetOnline())
			reports.Add(1)
		})
	})
	a.pointAt(m)
	a.start()
	poll.Until(t, "the first report", func() bool { return reports.Load() == 1 })
	for range 1000 {
		online.Add(1)
		select {
		case changed <- struct{}{}:
		default:
		}
	}
	poll.Until(t, "the newest count", func() bool { return last.Load() == 1000 })
	if got := reports.Load(); got > 4 {
		t.Errorf("reports for 1000 changes = %d, want at most 4", got)
	}
}

func TestQueuedMessageIsSentOnNextSession(t *testing.T) {
	a := newTestClient(t, clock.RealClock{}, fastTiming)
	answers := make(chan func(*agentv1alpha1.ServerMessage), 10)
	a.peer.OnOrder = func(_ context.Context, _ *agentv1alpha1.ServerOrder, answer func(*agentv1alpha1.ServerMessage)) {
		answers <- answer
	}
	var answered, connected atomic.Value
	a.peer.OnConnection = func(now Connection) { connected.Store(now) }
	serve := func(_ int, stream serverStream) error {
		return greet(stream, func(message *agentv1alpha1.ServerMessage) {
			if result := message.GetSaveResult(); result != nil {
				answered.Store(result.GetId())
			}
		})
	}
	first, second := startManager(t, serve), startManager(t, serve)
	a.pointAt(first)
	a.start()
	answer := <-answers
	first.Stop()
	poll.Until(t, "the end of the first session", func() bool { return connected.Load() == Disconnected })
	answer(&agentv1alpha1.ServerMessage{Message: &agentv1alpha1.ServerMessage_SaveResult{SaveResult: &agentv1alpha1.SaveResult{Id: "late"}}})
	a.pointAt(second)
	poll.Until(t, "the queued message", func() bool { return answered.Load() == "late" })
}

func TestRepeatedFailureIsLoggedOnce(t *testing.T) {
	a := newTestClient(t, clock.RealClock{}, fastTiming)
	var mu sync.Mutex
	var lines []string
	a.log = funcr.New(func(_, args string) {
		mu.Lock()
		defer mu.Unlock()
		lines = append(lines, args)
	}, funcr.Options{})
	var refused atomic.Int32
	m := startManager(t, func(number int, stream serverStream) error {
		if number <= 10 {
			refused.Add(1)
			return status.Errorf(codes.Unavailable, "pod %d is not seen yet", number)
		}
		return greet(stream, ignore)
	})
	a.pointAt(m)
	a.start()
	poll.Until(t, "a session", func() bool { return m.Opened() == 11 && m.Open() == 1 })
	poll.Until(t, "two lines", func() bool {
		mu.Lock()
		defer mu.Unlock()
		return len(lines) == 2
	})
	if !strings.Contains(lines[0], "not seen yet") || !strings.Contains(lines[1], `"lastCauseRepeated"=9`) {
		t.Errorf("log lines = %q, want the first failure and a count of 9 repeats", lines)
	}
}

func TestBackoffDoublesUpToMaximumWithJitter(t *testing.T) {
	retry := retryBackoff{minDelay: 500 * time.Millisecond, maxDelay: 15 * time.Second}
	for i, wantMS := range []int{500, 1000, 2000, 4000, 8000, 15000, 15000} {
		want := time.Duration(wantMS) * time.Millisecond
		if got := retry.next(); got < want/2 || got > want {
			t.Errorf("wait %d = %s, want between %s and %s", i, got, want/2, want)
		}
	}
	retry.resetIfStable(time.Second)
	if got := retry.next(); got < 7*time.Second {
		t.Errorf("delay after a short session = %s, want at least 7s", got)
	}
	retry.resetIfStable(time.Minute)
	if got := retry.next(); got > 500*time.Millisecond {
		t.Errorf("delay after a stable session = %s, want at most 500ms", got)
	}
}
