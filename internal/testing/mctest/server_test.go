// SPDX-License-Identifier: Apache-2.0

package mctest

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"net"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/uuid"

	"github.com/spawnery/spawnery-operator/internal/minecraft/management"
	"github.com/spawnery/spawnery-operator/internal/minecraft/ping"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/testing/poll"
)

const testTimeout = time.Minute

func testContext(t testing.TB) context.Context {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), testTimeout)
	t.Cleanup(cancel)
	return ctx
}

func startServer(t testing.TB, settings Settings) *Server {
	t.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	s, err := Start(ctx, settings)
	if err != nil {
		cancel()
		t.Fatal(err)
	}
	t.Cleanup(func() {
		cancel()
		<-s.Done()
	})
	return s
}

func joinBot(t testing.TB, settings BotSettings) *Bot {
	t.Helper()
	b, err := Join(testContext(t), settings)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(b.Leave)
	return b
}

func waitForServer(t testing.TB, b *Bot, wanted ...string) {
	t.Helper()
	if _, err := b.WaitServer(testContext(t), wanted...); err != nil {
		t.Fatal(err)
	}
}

func TestBotsOfEveryVersionJoinTheStrictServer(t *testing.T) {
	table, err := protocol.DefaultTable()
	if err != nil {
		t.Fatal(err)
	}
	s := startServer(t, Settings{Name: "lobby-1", KeepAlive: 20 * time.Millisecond})
	for _, version := range table.Numbers() {
		t.Run(strconv.Itoa(int(version)), func(t *testing.T) {
			b := joinBot(t, BotSettings{Address: s.Address(), Name: fmt.Sprintf("bot%d", version), Protocol: version, Locale: "de_de"})
			waitForServer(t, b, "lobby-1")
			if err := b.Command("list"); err != nil {
				t.Fatal(err)
			}
			if _, err := b.WaitLine(testContext(t), func(line string) bool {
				return strings.HasPrefix(line, "There are ") && strings.HasSuffix(line, b.Name())
			}); err != nil {
				t.Fatal(err)
			}
			if err := b.Chat("hello"); err != nil {
				t.Fatal(err)
			}
			if _, err := b.WaitLine(testContext(t), func(line string) bool { return line == "<"+b.Name()+"> hello" }); err != nil {
				t.Fatal(err)
			}
			client, err := s.ClientInfo(b.Name())
			if err != nil || client.Brand != "vanilla" || client.Locale != "de_de" {
				t.Fatalf("client = %+v, %v, want brand vanilla and locale de_de", client, err)
			}
			b.Leave()
			poll.Until(t, "the player to be removed", func() bool { return len(s.Players()) == 0 })
		})
	}
	if v := s.Violations(); len(v) > 0 {
		t.Fatalf("violations: %+v", v)
	}
}

// TestMain raises the default of -parallel, because these tests mostly wait.
func TestMain(m *testing.M) {
	_ = flag.Set("test.parallel", "8")
	m.Run()
}

// shortTimeout is for tests that wait for the server's timeout. A busy machine can log in within it.
const shortTimeout = 5 * time.Second

func TestPlayersStayConnectedByAnsweringKeepAlives(t *testing.T) {
	if testing.Short() {
		t.Skip("the test waits for real timeouts")
	}
	t.Parallel()
	const interval = shortTimeout / 100
	s := startServer(t, Settings{KeepAlive: interval, Timeout: shortTimeout})
	b := joinBot(t, BotSettings{Address: s.Address(), Name: "alive"})
	waitForServer(t, b)
	joined := time.Now()
	poll.Until(t, "more than 120 packets", func() bool { return b.Stats().Packets > 120 })
	poll.Until(t, "the timeout has passed", func() bool { return time.Since(joined) > shortTimeout+30*interval })
	if err := b.Err(); err != nil || len(s.Violations()) > 0 {
		t.Fatalf("bot error = %v, violations = %+v, want none", err, s.Violations())
	}
}

func TestPlayerWhoDoesNotAnswerTimesOut(t *testing.T) {
	if testing.Short() {
		t.Skip("the test waits for real timeouts")
	}
	t.Parallel()
	s := startServer(t, Settings{KeepAlive: shortTimeout / 10, Timeout: shortTimeout})
	mute := func(b *Bot, state protocol.State, id int32, _ []byte) (bool, error) {
		return state == protocol.StatePlay && id == b.version.PlayClient.KeepAlive, nil
	}
	b := joinBot(t, BotSettings{Address: s.Address(), Name: "mute", Moves: 5, intercept: mute})
	<-b.Done()
	var disconnect *DisconnectError
	if err := b.Err(); !errors.As(err, &disconnect) || disconnect.Reason.String() != "Timed out" {
		t.Fatalf("Err() = %v, want a timeout disconnect", err)
	}
}

func TestRefusalIsSentAtEachStage(t *testing.T) {
	for name, tc := range map[string]struct {
		at   Stage
		want protocol.State
	}{
		"at login":            {AtLogin, protocol.StateLogin},
		"in configuration":    {AtConfiguration, protocol.StateConfiguration},
		"after registries":    {AfterRegistries, protocol.StateConfiguration},
		"after configuration": {AtConfigurationEnd, protocol.StatePlay},
		"in play":             {AtPlay, protocol.StatePlay},
	} {
		t.Run(name, func(t *testing.T) {
			s := startServer(t, Settings{})
			s.Refuse(tc.at, protocol.Text{Text: "not today", Color: "red"})
			b := joinBot(t, BotSettings{Address: s.Address(), Name: "unwanted"})
			<-b.Done()
			want := &DisconnectError{State: tc.want, Reason: protocol.Text{Text: "not today", Color: "red"}}
			var got *DisconnectError
			if err := b.Err(); !errors.As(err, &got) || !cmp.Equal(want, got) {
				t.Fatalf("Err() = %v, want %v", err, want)
			}
			if (tc.at >= AfterRegistries) != (len(b.registries) > 0) {
				t.Fatalf("the client has %d registries, want some only from the stage AfterRegistries on", len(b.registries))
			}
			s.Admit()
			waitForServer(t, joinBot(t, BotSettings{Address: s.Address(), Name: "unwanted"}))
		})
	}
}

func TestFullServerRefusesAtLogin(t *testing.T) {
	s := startServer(t, Settings{MaxPlayers: 1})
	waitForServer(t, joinBot(t, BotSettings{Address: s.Address(), Name: "first"}))
	b := joinBot(t, BotSettings{Address: s.Address(), Name: "second"})
	<-b.Done()
	var got *DisconnectError
	if err := b.Err(); !errors.As(err, &got) || got.Reason.Translate != "multiplayer.disconnect.server_full" {
		t.Fatalf("Err() = %v, want a server_full disconnect", err)
	}
}

func TestDuplicateLoginEvictsOlderSession(t *testing.T) {
	s := startServer(t, Settings{})
	older := joinBot(t, BotSettings{Address: s.Address(), Name: "twin"})
	waitForServer(t, older)
	newer := joinBot(t, BotSettings{Address: s.Address(), Name: "TWIN"})
	waitForServer(t, newer)
	<-older.Done()
	var got *DisconnectError
	if err := older.Err(); !errors.As(err, &got) || got.Reason.Translate != "multiplayer.disconnect.duplicate_login" {
		t.Fatalf("Err() = %v, want a duplicate_login disconnect", err)
	}
	if n := len(s.Players()); n != 1 {
		t.Fatalf("players = %d, want 1", n)
	}
}

func TestReconfiguredPlayerReturnsToPlay(t *testing.T) {
	s := startServer(t, Settings{Name: "lobby-1", KeepAlive: 5 * time.Millisecond})
	b := joinBot(t, BotSettings{Address: s.Address(), Name: "roundtrip"})
	waitForServer(t, b)
	for range 3 {
		b.ClearLines()
		if err := s.Reconfigure("roundtrip"); err != nil {
			t.Fatal(err)
		}
		if _, err := b.WaitLine(testContext(t), func(line string) bool { return line == WelcomePrefix+"lobby-1" }); err != nil {
			t.Fatal(err)
		}
	}
	poll.Until(t, "three switches", func() bool { return len(b.Stats().Switches) == 3 })
	if v := s.Violations(); len(v) > 0 {
		t.Fatalf("violations: %+v", v)
	}
}

func TestOnlineModeAuthenticatesPlayers(t *testing.T) {
	sessions, err := StartSessionServer(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	profile := protocol.Profile{
		ID: uuid.New(), Name: "Premium",
		Properties: []protocol.Property{{Name: "textures", Value: "ZmFrZQ==", Signature: "c2ln"}},
	}
	account := &Account{Profile: profile, Token: sessions.Register(profile), SessionServer: sessions.URL()}
	s := startServer(t, Settings{Authentication: Online, SessionServer: sessions.URL()})

	b := joinBot(t, BotSettings{Address: s.Address(), Account: account})
	waitForServer(t, b)
	if diff := cmp.Diff([]protocol.Profile{profile}, s.Players()); diff != "" {
		t.Fatal(diff)
	}
	b.Leave()

	invalid := *account
	invalid.Token = "stolen"
	b = joinBot(t, BotSettings{Address: s.Address(), Account: &invalid})
	if <-b.Done(); b.Err() == nil || !strings.Contains(b.Err().Error(), "403") {
		t.Fatalf("Err() with an invalid token = %v, want status 403", b.Err())
	}

	sessions.Fail(429)
	b = joinBot(t, BotSettings{Address: s.Address(), Account: account})
	if <-b.Done(); b.Err() == nil || !strings.Contains(b.Err().Error(), "429") {
		t.Fatalf("Err() = %v, want status 429", b.Err())
	}
	sessions.Fail(0)
	waitForServer(t, joinBot(t, BotSettings{Address: s.Address(), Account: account}))
	if n := sessions.HasJoinedRequests(); n != 2 {
		t.Fatalf("hasJoined requests = %d, want 2", n)
	}
}

func TestOnlineModeWithoutSessionServerRefusesPlayers(t *testing.T) {
	sessions, err := StartSessionServer(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	profile := protocol.Profile{ID: uuid.New(), Name: "Premium"}
	account := &Account{Profile: profile, Token: sessions.Register(profile), SessionServer: sessions.URL()}
	s := startServer(t, Settings{Authentication: Online})
	b := joinBot(t, BotSettings{Address: s.Address(), Account: account})
	<-b.Done()
	var got *DisconnectError
	if err := b.Err(); !errors.As(err, &got) || got.Reason.Translate != "multiplayer.disconnect.unverified_username" {
		t.Fatalf("Err() = %v, want an unverified_username disconnect", err)
	}
}

func TestJoinCountPersistsAcrossRestarts(t *testing.T) {
	directory := t.TempDir()
	for run := range 3 {
		s := startServer(t, Settings{Directory: directory})
		b := joinBot(t, BotSettings{Address: s.Address(), Name: "builder"})
		want := fmt.Sprintf("This world has seen %d joins", run+1)
		if _, err := b.WaitLine(testContext(t), func(line string) bool { return line == want }); err != nil {
			t.Fatal(err)
		}
		if _, err := Start(t.Context(), Settings{Directory: directory}); err == nil {
			t.Fatal("a second server opened the same world")
		}
		s.Stop()
		<-s.Done()
		if err := s.Err(); err != nil {
			t.Fatal(err)
		}
		<-b.Done()
		var got *DisconnectError
		if err := b.Err(); !errors.As(err, &got) || got.Reason.String() != "Server closed" {
			t.Fatalf("Err() = %v, want a shutdown disconnect", err)
		}
	}
}

func TestStatusPingIsAnsweredOnceTheWorldIsLoaded(t *testing.T) {
	s := startServer(t, Settings{Name: "lobby-1", MaxPlayers: 7, StartupDelay: 50 * time.Millisecond})
	for range 2 {
		status, err := ping.Ping(testContext(t), s.Address(), 769)
		if err != nil {
			t.Fatal(err)
		}
		select {
		case <-s.Started():
		default:
			t.Fatal("the server responded before it had started")
		}
		want := ping.Status{Max: 7, Version: "Double 1.21.4", Protocol: 769, Description: protocol.Plain("lobby-1"), Sample: []ping.Player{}}
		if diff := cmp.Diff(want, status); diff != "" {
			t.Fatal(diff)
		}
	}
	b := joinBot(t, BotSettings{Address: s.Address(), Name: "counted"})
	waitForServer(t, b)
	status, err := ping.Ping(testContext(t), s.Address(), 775)
	if err != nil || status.Online != 1 || status.Sample[0].Name != "counted" || status.Protocol != 775 {
		t.Fatalf("Ping() = %+v, %v, want one player and protocol 775", status, err)
	}
}

func dialManagement(t *testing.T, s *Server) (*management.Client, <-chan management.Notification) {
	t.Helper()
	events := make(chan management.Notification, 100)
	client, err := management.Dial(testContext(t), s.ManagementAddress(), s.settings.Management.Secret, func(n management.Notification) { events <- n })
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = client.Close() })
	return client, events
}

func TestManagementReportsJoinsAndLeaves(t *testing.T) {
	s := startServer(t, Settings{Management: &ManagementSettings{Secret: strings.Repeat("a1B2", 10)}, StartupDelay: 100 * time.Millisecond})
	client, events := dialManagement(t, s)
	if status, err := client.Status(testContext(t)); err != nil || status.Started || status.Players != nil {
		t.Fatalf("Status() during startup = %+v, %v, want not started and no players", status, err)
	}
	expectEvent(t, events, management.EventStarted)
	b := joinBot(t, BotSettings{Address: s.Address(), Name: "visitor"})
	want := management.Player{ID: protocol.OfflineUUID("visitor"), Name: "visitor"}
	if got := expectEvent(t, events, management.EventJoined); got.Player != want {
		t.Fatalf("notification = %+v, want player %+v", got, want)
	}
	status, err := client.Status(testContext(t))
	if err != nil || !status.Started || !slices.Equal(status.Players, []management.Player{want}) {
		t.Fatalf("Status() = %+v, %v, want started with player %+v", status, err, want)
	}
	if players, err := client.Players(testContext(t)); err != nil || !slices.Equal(players, []management.Player{want}) {
		t.Fatalf("Players() = %+v, %v, want only %+v", players, err, want)
	}
	b.Leave()
	if got := expectEvent(t, events, management.EventLeft); got.Player != want {
		t.Fatalf("notification = %+v, want player %+v", got, want)
	}
}

func TestManagementSavesAndStops(t *testing.T) {
	s := startServer(t, Settings{Management: &ManagementSettings{Secret: strings.Repeat("a1B2", 10)}})
	client, events := dialManagement(t, s)
	<-s.Started()
	if err := client.Save(testContext(t)); err != nil {
		t.Fatal(err)
	}
	for event := range events {
		if event.Event == management.EventSaving {
			break
		}
	}
	expectEvent(t, events, management.EventSaved)
	if err := client.Stop(testContext(t)); err != nil {
		t.Fatal(err)
	}
	<-s.Done()
	<-client.Done()
	expectEvent(t, events, management.EventStopping)
	if _, err := client.Status(testContext(t)); err == nil {
		t.Fatal("Status() succeeded on a stopped server, want an error")
	}
}

func expectEvent(t *testing.T, events <-chan management.Notification, want management.Event) management.Notification {
	t.Helper()
	select {
	case got := <-events:
		// The server answers requests a moment before it has sent this notification.
		if got.Event == management.EventStarted && want != got.Event {
			return expectEvent(t, events, want)
		}
		if got.Event != want {
			t.Fatalf("notification = %+v, want %s", got, want)
		}
		return got
	case <-testContext(t).Done():
		t.Fatalf("timed out waiting for %s", want)
	}
	return management.Notification{}
}

func TestManagementRejectsWrongSecret(t *testing.T) {
	s := startServer(t, Settings{Management: &ManagementSettings{Secret: strings.Repeat("a", 40)}})
	_, err := management.Dial(testContext(t), s.ManagementAddress(), strings.Repeat("b", 40), nil)
	if !errors.Is(err, management.ErrUnauthorized) {
		t.Fatalf("Dial() = %v, want ErrUnauthorized", err)
	}
	if _, err := Start(t.Context(), Settings{Management: &ManagementSettings{Secret: "short"}}); err == nil {
		t.Fatal("Start() accepted a five-character secret, want an error")
	}
}

func TestInvalidHandshakeIsNotAViolation(t *testing.T) {
	s := startServer(t, Settings{})
	nc, err := net.Dial("tcp", s.Address())
	if err != nil {
		t.Fatal(err)
	}
	if err := nc.Close(); err != nil {
		t.Fatal(err)
	}
	garbage, err := net.Dial("tcp", s.Address())
	if err != nil {
		t.Fatal(err)
	}
	if _, err := garbage.Write([]byte("GET / HTTP/1.1\r\n" + strings.Repeat("x", 100))); err != nil {
		t.Fatal(err)
	}
	_ = garbage.SetReadDeadline(time.Now().Add(testTimeout))
	if n, err := garbage.Read(make([]byte, 1)); n != 0 || errors.Is(err, os.ErrDeadlineExceeded) {
		t.Fatalf("Read() = %d, %v, want a closed connection", n, err)
	}
	if v := s.Violations(); len(v) > 0 {
		t.Fatalf("violations: %+v", v)
	}
}

func TestHundredsOfBotsFitInOneProcess(t *testing.T) {
	if testing.Short() {
		t.Skip("the test has a large crowd")
	}
	const n = 300
	// The traffic is light, because a busy machine would fall behind until bots time out.
	s := startServer(t, Settings{MaxPlayers: n, Traffic: Traffic{Small: 1}})
	bots := make([]*Bot, n)
	for i := range bots {
		bots[i] = joinBot(t, BotSettings{Address: s.Address(), Name: fmt.Sprintf("bot%d", i), Moves: 1})
	}
	for _, b := range bots {
		waitForServer(t, b)
	}
	atJoin := bots[n-1].Stats().Packets
	if got := len(s.Players()); got != n {
		t.Fatalf("players = %d, want %d", got, n)
	}
	poll.Until(t, "traffic to the last bot", func() bool { return bots[n-1].Stats().Packets > atJoin+2 })
	for _, b := range bots {
		if err := b.Err(); err != nil {
			t.Fatal(err)
		}
	}
}

func TestLatencyDelaysEachRoundTrip(t *testing.T) {
	s := startServer(t, Settings{})
	const latency = 100 * time.Millisecond
	b := joinBot(t, BotSettings{Address: s.Address(), Name: "faraway", Latency: latency})
	waitForServer(t, b)
	// A join has six round trips: cookie request, Login Success, Known Packs, resource pack, ping
	// and Finish Configuration.
	if took := b.Stats().Join; took < 6*latency {
		t.Fatalf("join took %s, want at least 6 round trips", took)
	}
}
