// SPDX-License-Identifier: Apache-2.0

package external

import (
	"context"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"runtime/debug"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	clocktesting "k8s.io/utils/clock/testing"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/agent/occupancy"
	"github.com/spawnery/spawnery-operator/internal/base/panics"
	"github.com/spawnery/spawnery-operator/internal/channel"
	"github.com/spawnery/spawnery-operator/internal/channel/seatrequest"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/proxy/placement/backend"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
)

const networkSecret, ownSecret = "the network's secret", "the server's secret"

// fixture is an agent whose checks the test calls itself. Its dialer resolves every name to record, and
// leads every connection to route, which is a loopback listener of the test.
type fixture struct {
	*Agent
	t             *testing.T
	clock         *clocktesting.FakeClock
	record, route atomic.Pointer[string]
	connections   atomic.Int32
	// faulty makes the dialer panic, until the agent has recovered.
	faulty atomic.Bool
}

func newFixture(t *testing.T, forwarding serverspec.Forwarding, secret string) *fixture {
	t.Helper()
	f := &fixture{t: t, clock: clocktesting.NewFakeClock(time.Now())}
	f.record.Store(new("192.0.2.7"))
	cfg := Config{
		Spec:             serverspec.External{Server: "modded-external", Address: "modded.test:25565", Forwarding: forwarding, MaxPlayers: 2},
		NetworkSecretDir: t.TempDir(), SecretDir: t.TempDir(), RelayListener: f.listen(),
		Dialer: Dialer{Resolve: f.resolve, Connect: f.connect}, Channel: channel.Config{Clock: f.clock},
	}
	f.mount(cfg.NetworkSecretDir, networkSecret)
	if secret != "" {
		f.mount(cfg.SecretDir, secret)
	}
	var err error
	if f.Agent, err = New(cfg); err != nil {
		t.Fatal(err)
	}
	var relaying sync.WaitGroup
	relaying.Go(func() { f.serveRelay(t.Context(), panics.Handler(f.onPanic).Then(f.countPanic)) })
	t.Cleanup(func() { _ = cfg.RelayListener.Close(); relaying.Wait() })
	return f
}

func (f *fixture) onPanic(value any) {
	if !f.faulty.Swap(false) {
		f.t.Errorf("panic: %v\n%s", value, debug.Stack())
	}
}

func (f *fixture) resolve(context.Context, string) ([]netip.Addr, error) {
	return addresses(strings.Fields(*f.record.Load())...), nil
}

func (f *fixture) connect(ctx context.Context, _ netip.AddrPort) (net.Conn, error) {
	f.connections.Add(1)
	if f.faulty.Load() {
		panic("a fault")
	}
	if route := f.route.Load(); route != nil {
		return new(net.Dialer).DialContext(ctx, "tcp", *route)
	}
	return nil, syscall.ECONNREFUSED
}

func (f *fixture) listen() net.Listener {
	f.t.Helper()
	listener, err := new(net.ListenConfig).Listen(f.t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		f.t.Fatal(err)
	}
	return listener
}

func (f *fixture) mount(directory, secret string) {
	f.t.Helper()
	if err := os.WriteFile(filepath.Join(directory, serverspec.ForwardingKey), []byte(secret), 0o600); err != nil {
		f.t.Fatal(err)
	}
}

func (f *fixture) startGame(settings mctest.Settings) *mctest.Server {
	f.t.Helper()
	game, err := mctest.Start(f.t.Context(), settings)
	if err != nil {
		f.t.Fatal(err)
	}
	f.t.Cleanup(func() { <-game.Done() })
	<-game.Started()
	f.route.Store(new(game.Address()))
	return game
}

// expect checks the server once. An empty problem means that it must be ready and grant a seat.
func (f *fixture) expect(problem string) *agentv1alpha1.ServerReport {
	f.t.Helper()
	f.check(f.t.Context())
	report := f.report()
	ready := report.GetGameState() == agentv1alpha1.GameState_GAME_STATE_READY
	if ready != (problem == "") || !strings.Contains(report.GetDetail(), problem) {
		f.t.Fatalf("report = %v, want the problem %q", report, problem)
	}
	seat, refusal := f.seats.Reserve(f.clock.Now(), seatrequest.Request{Server: "modded-external", Player: seatrequest.Player{Name: "Seat"}, Way: seatrequest.ByName})
	if (refusal == nil) != ready {
		f.t.Fatalf("seat refusal = %v, although ready is %t", refusal, ready)
	}
	f.seats.Release(seat.ID)
	return report
}

// logInAsProxy runs the proxy's own login against the relay.
func (f *fixture) logInAsProxy(secret string) error {
	version, _ := f.protocols.Lookup(gameProtocol)
	conn, err := backend.Login(f.t.Context(),
		backend.Target{Server: &agentv1alpha1.DirectoryServer{Address: f.cfg.RelayListener.Addr().String(), Forwarding: true}, Secret: []byte(secret)},
		backend.Player{
			Protocol: version, Handshake: protocol.Handshake{Protocol: version.Number, RawHost: "play.test", Port: 25565},
			Profile: protocol.Profile{ID: protocol.OfflineUUID("Alex"), Name: "Alex"}, Address: "203.0.113.9",
		})
	if err == nil {
		_ = conn.Close()
	}
	return err
}

func TestProbeJudgesForwarding(t *testing.T) {
	const velocity, none = serverspec.ForwardingVelocity, serverspec.ForwardingNone
	forwarding := mctest.Settings{ForwardingSecret: ownSecret}
	for name, test := range map[string]struct {
		game                mctest.Settings
		mode                serverspec.Forwarding
		secret, wantProblem string
	}{
		"the secret is right":                     {forwarding, velocity, ownSecret, ""},
		"the secret is wrong":                     {forwarding, velocity, "another", "rejects the forwarding secret"},
		"the server has the Network's secret":     {mctest.Settings{ForwardingSecret: networkSecret}, velocity, ownSecret, "rejects the forwarding secret"},
		"the Secret is missing":                   {forwarding, velocity, "", "has no forwarding secret"},
		"a server without forwarding is refused":  {mctest.Settings{}, velocity, ownSecret, "without forwarding"},
		"forwarding None admits that server":      {mctest.Settings{}, none, "", ""},
		"forwarding None signs nothing":           {forwarding, none, ownSecret, "has no forwarding secret"},
		"a server in online mode is always wrong": {mctest.Settings{Authentication: mctest.Online}, none, "", "online mode"},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t, test.mode, test.secret)
			game := f.startGame(test.game)
			f.expect(test.wantProblem)
			if err := f.logInAsProxy(networkSecret); (err == nil) != (test.wantProblem == "") {
				t.Errorf("login = %v, with the problem %q", err, test.wantProblem)
			}
			if game.Joins() != 0 {
				t.Error("the probe has entered the world")
			}
		})
	}
}

func TestWhitelistRefusesThePlayerButNotTheServer(t *testing.T) {
	f := newFixture(t, serverspec.ForwardingVelocity, ownSecret)
	f.startGame(mctest.Settings{ForwardingSecret: ownSecret}).Refuse(mctest.AtLogin, protocol.Plain("not on the list"))
	f.expect("")
	if reason, _ := backend.RefusalReason(f.logInAsProxy(networkSecret)); reason.String() != "not on the list" {
		t.Errorf("the proxy got the reason %q, want the server's", reason)
	}
}

func TestRelayDialsNothingWithoutTheNetworksSecret(t *testing.T) {
	f := newFixture(t, serverspec.ForwardingNone, "")
	f.startGame(mctest.Settings{})
	if err := f.logInAsProxy(ownSecret); err == nil || f.connections.Load() != 0 {
		t.Errorf("login = %v after %d connections, want an error and none", err, f.connections.Load())
	}
}

func TestServerStopsAndComesBackWithAnotherSecret(t *testing.T) {
	f := newFixture(t, serverspec.ForwardingVelocity, ownSecret)
	f.expect("connection refused")
	game := f.startGame(mctest.Settings{ForwardingSecret: ownSecret})
	f.expect("")

	game.Stop()
	<-game.Done()
	f.route.Store(nil)
	for range 20 {
		if report := f.expect("connection refused"); report.GetSampledAt() != nil {
			t.Fatalf("report = %v, want no count", report)
		}
	}
	// The clock has not moved, so there is no back-off.
	f.startGame(mctest.Settings{ForwardingSecret: "rotated"})
	f.expect("rejects the forwarding secret")
	f.mount(f.cfg.SecretDir, "rotated")
	f.expect("")
}

func TestFailedLoginStartsAProbe(t *testing.T) {
	f := newFixture(t, serverspec.ForwardingVelocity, ownSecret)
	f.startGame(mctest.Settings{ForwardingSecret: ownSecret})
	f.expect("")
	f.startGame(mctest.Settings{})
	if err := f.logInAsProxy(networkSecret); err == nil {
		t.Error("a server that has lost its forwarding got a player")
	}
	f.expect("without forwarding")
	f.startGame(mctest.Settings{ForwardingSecret: ownSecret})
	f.expect("without forwarding")
	f.clock.Step(probeMisconfiguredDelay)
	f.expect("")
}

func TestNameIsResolvedForEachConnection(t *testing.T) {
	f := newFixture(t, serverspec.ForwardingVelocity, ownSecret)
	f.startGame(mctest.Settings{ForwardingSecret: ownSecret})
	f.expect("")

	f.record.Store(new(""))
	f.expect("")
	f.clock.Step(occupancy.StaleAfter + time.Second)
	if got := f.expect("modded.test does not resolve").GetReachability(); got != agentv1alpha1.Reachability_REACHABILITY_NOT_RESOLVED {
		t.Errorf("reachability = %s", got)
	}
	f.record.Store(new("192.0.2.8"))
	f.expect("")

	f.record.Store(new("169.254.7.7"))
	before := f.connections.Load()
	if err := f.logInAsProxy(networkSecret); err == nil {
		t.Error("a login used the earlier address")
	}
	if got := f.expect("169.254.7.7 is a loopback, link-local").GetReachability(); got != agentv1alpha1.Reachability_REACHABILITY_FORBIDDEN {
		t.Errorf("reachability = %s", got)
	}
	if f.connections.Load() != before {
		t.Error("the agent connected to a forbidden address")
	}
}

// answerOnePing leads the next connection to a server that sends the status. Later ones are refused.
func (f *fixture) answerOnePing(status string) {
	listener := f.listen()
	f.t.Cleanup(func() { _ = listener.Close() })
	f.route.Store(new(listener.Addr().String()))
	go func() {
		nc, err := listener.Accept()
		if err != nil {
			return
		}
		defer nc.Close()
		f.route.Store(nil)
		conn := protocol.NewConn(nc)
		_, _ = expectPacket(conn, protocol.HandshakeIntention)
		_, _ = expectPacket(conn, protocol.StatusRequest)
		_ = conn.WritePacket(protocol.StatusResponse, protocol.NewWriter().String(status).Bytes())
	}()
}

func TestOldServerIsNotReady(t *testing.T) {
	f := newFixture(t, serverspec.ForwardingVelocity, ownSecret)
	f.answerOnePing(`{"version":{"protocol":765},"players":{"online":0}}`)
	if got := f.expect("protocol 765").GetReachability(); got != agentv1alpha1.Reachability_REACHABILITY_TOO_OLD {
		t.Errorf("reachability = %s", got)
	}
}

func TestHugeCountDoesNotOverflow(t *testing.T) {
	f := newFixture(t, serverspec.ForwardingVelocity, ownSecret)
	f.answerOnePing(`{"version":{"protocol":766},"players":{"online":9223372036854775807}}`)
	if got := f.expect("could not verify forwarding").GetOnline(); got != maxOnline {
		t.Errorf("online = %d, want %d", got, maxOnline)
	}
}

func TestOtherServiceGetsOnlyAPingAndIsNotQuoted(t *testing.T) {
	f := newFixture(t, serverspec.ForwardingVelocity, ownSecret)
	f.answerOnePing("private text")
	if detail := f.expect("malformed").GetDetail(); strings.Contains(detail, "private") {
		t.Errorf("the report quotes the response: %s", detail)
	}
	if got := f.connections.Load(); got != 1 {
		t.Errorf("the agent made %d connections, want only the ping", got)
	}
}

func TestRotationOfTheNetworksSecretNeedsNoRestart(t *testing.T) {
	f := newFixture(t, serverspec.ForwardingVelocity, ownSecret)
	f.startGame(mctest.Settings{ForwardingSecret: ownSecret})
	f.mount(f.cfg.NetworkSecretDir, "rotated")
	f.expect("")
	for _, secret := range []string{"rotated", networkSecret} {
		if err := f.logInAsProxy(secret); err != nil {
			t.Errorf("login with %q = %v", secret, err)
		}
	}
	f.clock.Step(retiredLifetime)
	f.check(t.Context())
	if err := f.logInAsProxy(networkSecret); err == nil {
		t.Error("the earlier secret is still accepted")
	}
}

func TestCountIncludesRelayedPlayersThatTheServerHides(t *testing.T) {
	now := time.Now()
	s := state{relayed: map[*relayed]bool{
		{seatrequest.Player{Name: "Hidden"}, now.Add(-settleTime)}: true,
		{seatrequest.Player{Name: "Loading"}, now}:                 true,
	}}
	for reported, want := range map[int]int{0: 1, 1: 1, 5: 5} {
		if got := s.count(occupancy.Sample{At: now, Online: reported}).Online; got != want {
			t.Errorf("count with %d reported players = %d, want %d", reported, got, want)
		}
	}
}

func TestPanicEndsOneLogin(t *testing.T) {
	f := newFixture(t, serverspec.ForwardingNone, "")
	f.startGame(mctest.Settings{})
	f.faulty.Store(true)
	if first, second := f.logInAsProxy(networkSecret), f.logInAsProxy(networkSecret); first == nil || second != nil {
		t.Errorf("logins = %v and %v, want only the first to fail", first, second)
	}
	if got := f.report().GetPanics(); got != 1 {
		t.Errorf("reported panics = %d, want 1", got)
	}
}
