// SPDX-License-Identifier: Apache-2.0

package mctest

import (
	"errors"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/testing/poll"
)

// violationCase is a protocol violation that a faulty proxy could forward.
type violationCase struct {
	rule  Switch
	state protocol.State
	// do sends the invalid packet. It is called once, when the bot receives its first packet in the
	// connection state above.
	do func(b *Bot) error
}

func violationCases() map[string]violationCase {
	foreign := protocol.ResourcePackStatus{ID: uuid.New(), Result: protocol.PackLoaded}.Payload()
	return map[string]violationCase{
		"a response to a keep-alive of another server, in configuration": {
			UnrequestedKeepAlive, protocol.StateConfiguration,
			func(b *Bot) error {
				return b.send(protocol.StateConfiguration, b.version.ConfigServer.KeepAlive, protocol.KeepAlivePayload(1))
			},
		},
		"a response to a keep-alive of another server, in play": {
			UnrequestedKeepAlive, protocol.StatePlay,
			func(b *Bot) error {
				return b.send(protocol.StatePlay, b.version.PlayServer.KeepAlive, protocol.KeepAlivePayload(1))
			},
		},
		"a status of another server's pack, in configuration": {
			UnrequestedResourcePack, protocol.StateConfiguration,
			func(b *Bot) error {
				return b.send(protocol.StateConfiguration, b.version.ConfigServer.ResourcePack, foreign)
			},
		},
		"a status of another server's pack, in play": {
			UnrequestedResourcePack, protocol.StatePlay,
			func(b *Bot) error {
				return b.send(protocol.StatePlay, b.version.PlayServer.ResourcePack, foreign)
			},
		},
		"unrequested known packs": {
			UnrequestedKnownPacks, protocol.StateConfiguration,
			func(b *Bot) error {
				packs := knownPacksPayload(nil)
				return errors.Join(
					b.send(protocol.StateConfiguration, b.version.ConfigServer.KnownPacks, packs),
					b.send(protocol.StateConfiguration, b.version.ConfigServer.KnownPacks, packs))
			},
		},
		"a pong without its ping, in configuration": {
			UnrequestedPong, protocol.StateConfiguration,
			func(b *Bot) error {
				return b.send(protocol.StateConfiguration, b.version.ConfigServer.Pong, make([]byte, 4))
			},
		},
		"a pong without its ping, in play": {
			UnrequestedPong, protocol.StatePlay,
			func(b *Bot) error { return b.send(protocol.StatePlay, b.version.PlayServer.Pong, make([]byte, 4)) },
		},
		"an unrequested cookie": {
			UnrequestedCookie, protocol.StateConfiguration,
			func(b *Bot) error {
				cookie := protocol.Cookie{Key: "other:server"}
				return b.send(protocol.StateConfiguration, b.version.ConfigServer.CookieResponse, cookie.ResponsePayload())
			},
		},
		"an oversized plugin message": {
			PayloadMaximum, protocol.StatePlay,
			func(b *Bot) error {
				return b.SendPluginMessage(protocol.PluginMessage{Channel: "bungeecord:main", Data: make([]byte, maxPayload+1)})
			},
		},
		"a small packet that is compressed": {
			CompressionMinimum, protocol.StatePlay,
			func(b *Bot) error {
				frame, err := protocol.AppendFrame(nil, 0, b.version.PlayServer.Move, []byte{1})
				if err == nil {
					_, err = b.conn.NetConn().Write(frame)
				}
				return err
			},
		},
	}
}

// violateOnce returns an intercept function that makes a bot commit the violation once.
func violateOnce(m violationCase) func(*Bot, protocol.State, int32, []byte) (bool, error) {
	done := false
	return func(b *Bot, state protocol.State, _ int32, _ []byte) (bool, error) {
		if done || state != m.state {
			return false, nil
		}
		done = true
		return false, m.do(b)
	}
}

func TestEachRuleRecordsViolation(t *testing.T) {
	for name, m := range violationCases() {
		t.Run(name, func(t *testing.T) {
			s := startServer(t, Settings{})
			b := joinBot(t, BotSettings{Address: s.Address(), Name: "careless", intercept: violateOnce(m)})
			<-b.Done()
			var disconnect *DisconnectError
			if err := b.Err(); !errors.As(err, &disconnect) || disconnect.Reason.String() == "" {
				t.Fatalf("Err() = %v, want a disconnect with a reason", err)
			}
			poll.Until(t, "the violation to be recorded", func() bool { return len(s.Violations()) > 0 })
			if v := s.Violations(); len(v) != 1 || v[0].Rule != m.rule || v[0].Player != "careless" {
				t.Fatalf("Violations() = %+v, want one violation of %s by this bot", v, m.rule)
			}
		})
	}
}

func TestEachRuleCanBeSwitchedOff(t *testing.T) {
	for name, m := range violationCases() {
		t.Run(name, func(t *testing.T) {
			s := startServer(t, Settings{Off: m.rule, KeepAlive: 5 * time.Millisecond})
			b := joinBot(t, BotSettings{Address: s.Address(), Name: "careless", intercept: violateOnce(m)})
			waitForServer(t, b)
			before := b.Stats().Packets
			poll.Until(t, "more packets", func() bool { return b.Stats().Packets > before+20 })
			if v := s.Violations(); len(v) > 0 || b.Err() != nil {
				t.Fatalf("violations = %+v, bot error = %v, want none", v, b.Err())
			}
		})
	}
}

func TestForwardingIsRequired(t *testing.T) {
	for name, tc := range map[string]struct {
		response func() []byte
		off      Switch
		want     string
	}{
		"not understood":            {func() []byte { return nil }, 0, "This server requires you to connect with Velocity."},
		"not understood, check off": {func() []byte { return nil }, ForwardingRequired, ""},
		"another secret":            {func() []byte { return signedPlayer("other") }, 0, "Unable to verify player details"},
		"the network's secret":      {func() []byte { return signedPlayer("secret") }, 0, ""},
	} {
		t.Run(name, func(t *testing.T) {
			s := startServer(t, Settings{ForwardingSecret: "secret", Off: tc.off})
			b := joinBot(t, BotSettings{Address: s.Address(), Name: "someone", intercept: respondWithForwarding(tc.response())})
			if tc.want == "" {
				waitForServer(t, b)
				return
			}
			<-b.Done()
			var disconnect *DisconnectError
			if err := b.Err(); !errors.As(err, &disconnect) || disconnect.State != protocol.StateLogin || disconnect.Reason.String() != tc.want {
				t.Fatalf("Err() = %v, want a login disconnect with %q", err, tc.want)
			}
			if v := s.Violations(); len(v) != 1 || v[0].Rule != ForwardingRequired {
				t.Fatalf("Violations() = %+v, want one violation of ForwardingRequired", v)
			}
		})
	}
}

func signedPlayer(secret string) []byte {
	profile := protocol.Profile{ID: uuid.MustParse("01234567-89ab-cdef-0123-456789abcdef"), Name: "someone"}
	return protocol.ForwardedPlayer{Address: "203.0.113.7", Profile: profile}.Sign([]byte(secret))
}

// respondWithForwarding returns a BotSettings.intercept function that responds to the server's
// Velocity forwarding request with data, like a proxy.
func respondWithForwarding(data []byte) func(*Bot, protocol.State, int32, []byte) (bool, error) {
	return func(b *Bot, state protocol.State, id int32, payload []byte) (bool, error) {
		if state != protocol.StateLogin || id != protocol.LoginPluginRequest {
			return false, nil
		}
		request, err := protocol.ParsePluginRequest(payload)
		if err != nil {
			return true, err
		}
		response := protocol.PluginResponse{ID: request.ID, Data: data}
		return true, b.send(protocol.StateLogin, protocol.LoginPluginResponse, response.Payload())
	}
}

func TestServerUsesForwardedIdentity(t *testing.T) {
	s := startServer(t, Settings{ForwardingSecret: "secret"})
	b := joinBot(t, BotSettings{Address: s.Address(), Name: "someone", Host: "play.example.net\x00FML3", intercept: respondWithForwarding(signedPlayer("secret"))})
	waitForServer(t, b)
	client, err := s.ClientInfo("someone")
	if err != nil || client.Address != "203.0.113.7" || client.Handshake.RawHost != "play.example.net\x00FML3" {
		t.Fatalf("client = %+v, %v, want the forwarded address and the raw host", client, err)
	}
	if id := s.Players()[0].ID.String(); id != "01234567-89ab-cdef-0123-456789abcdef" || b.Profile().ID.String() != id {
		t.Fatalf("UUID on the server = %s, on the client = %s, want the forwarded UUID", id, b.Profile().ID)
	}
}

func TestMessagesOnUnregisteredChannelsAreDropped(t *testing.T) {
	s := startServer(t, Settings{})
	b := joinBot(t, BotSettings{Address: s.Address(), Name: "plugin"})
	waitForServer(t, b)
	message := protocol.PluginMessage{Channel: "bungeecord:main", Data: []byte("Connect")}
	if sent, err := s.SendPluginMessage("plugin", message); sent || err != nil {
		t.Fatalf("SendPluginMessage() = %v, %v, want false, nil", sent, err)
	}
	register := protocol.PluginMessage{Channel: protocol.RegisterChannel, Data: []byte("other:one\x00bungeecord:main")}
	if err := b.SendPluginMessage(register); err != nil {
		t.Fatal(err)
	}
	poll.Until(t, "the message to be sent", func() bool {
		sent, err := s.SendPluginMessage("plugin", message)
		return sent && err == nil
	})
	lenient := startServer(t, Settings{Off: UnregisteredChannels})
	waitForServer(t, joinBot(t, BotSettings{Address: lenient.Address(), Name: "plugin"}))
	if sent, err := lenient.SendPluginMessage("plugin", message); !sent || err != nil {
		t.Fatalf("SendPluginMessage() with the switch off = %v, %v, want true, nil", sent, err)
	}
}

func TestBotRespondsToRequestsInPlay(t *testing.T) {
	s := startServer(t, Settings{})
	b := joinBot(t, BotSettings{Address: s.Address(), Name: "asked"})
	waitForServer(t, b)
	pack := protocol.ResourcePackPush{ID: uuid.New(), URL: packURL}
	if err := errors.Join(s.PushPackTo("asked", pack), s.PingPlayer("asked", 7), s.RequestCookie("asked", "a:b")); err != nil {
		t.Fatal(err)
	}
	poll.Until(t, "the pack to be loaded", func() bool {
		pending, err := s.PackPending("asked", pack.ID)
		return err == nil && !pending
	})
	poll.Until(t, "all responses", func() bool {
		player, err := s.player("asked")
		if err != nil {
			return false
		}
		player.mu.Lock()
		defer player.mu.Unlock()
		return len(player.pings)+len(player.requestedCookies) == 0
	})
	if v := s.Violations(); len(v) > 0 {
		t.Fatalf("Violations() = %+v, want none", v)
	}
}

func TestEachServerRequestCanBeSwitchedOff(t *testing.T) {
	table, err := protocol.DefaultTable()
	if err != nil {
		t.Fatal(err)
	}
	row, _ := table.Lookup(defaultProtocol)
	ids := row.ConfigClient
	for name, tc := range map[string]struct {
		behavior Switch
		state    protocol.State
		id       int32
	}{
		"registries":          {SendRegistries, protocol.StateConfiguration, ids.RegistryData},
		"known packs":         {SendRegistries, protocol.StateConfiguration, ids.KnownPacks},
		"tags":                {SendRegistries, protocol.StateConfiguration, ids.Tags},
		"a cookie in a login": {RequestLoginCookie, protocol.StateLogin, protocol.LoginCookieRequest},
		"a resource pack":     {PushPack, protocol.StateConfiguration, ids.ResourcePackPush},
		"a ping":              {PingClient, protocol.StateConfiguration, ids.Ping},
	} {
		t.Run(name, func(t *testing.T) {
			for _, off := range []Switch{0, tc.behavior} {
				s := startServer(t, Settings{Off: off})
				count := 0
				b := joinBot(t, BotSettings{Address: s.Address(), Name: "observer", intercept: func(_ *Bot, state protocol.State, id int32, _ []byte) (bool, error) {
					if state == tc.state && id == tc.id {
						count++
					}
					return false, nil
				}})
				if off == SendRegistries {
					if <-b.Done(); !errors.Is(b.Err(), errProtocol) {
						t.Fatalf("Err() without registries = %v, want a protocol error", b.Err())
					}
				} else {
					waitForServer(t, b)
				}
				b.Leave()
				if (count > 0) != (off == 0) {
					t.Fatalf("with Off = %d the packet arrived %d times, want it only if the switch is on", off, count)
				}
			}
		})
	}
}

func TestIgnoredServerRequestTimesOut(t *testing.T) {
	if testing.Short() {
		t.Skip("the test waits for real timeouts")
	}
	t.Parallel()
	table, err := protocol.DefaultTable()
	if err != nil {
		t.Fatal(err)
	}
	row, _ := table.Lookup(defaultProtocol)
	for name, tc := range map[string]struct {
		state protocol.State
		id    int32
		want  string
	}{
		"a cookie in a login": {protocol.StateLogin, protocol.LoginCookieRequest, "Took too long to log in"},
		"known packs":         {protocol.StateConfiguration, row.ConfigClient.KnownPacks, "Timed out"},
		"a resource pack":     {protocol.StateConfiguration, row.ConfigClient.ResourcePackPush, "Timed out"},
		"a ping":              {protocol.StateConfiguration, row.ConfigClient.Ping, "Timed out"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := startServer(t, Settings{Timeout: shortTimeout})
			b := joinBot(t, BotSettings{Address: s.Address(), Name: "deaf", intercept: func(_ *Bot, state protocol.State, id int32, _ []byte) (bool, error) {
				return state == tc.state && id == tc.id, nil
			}})
			<-b.Done()
			var disconnect *DisconnectError
			if err := b.Err(); !errors.As(err, &disconnect) || disconnect.State != tc.state || disconnect.Reason.String() != tc.want {
				t.Fatalf("Err() = %v, want a disconnect in %s with %q", err, tc.state, tc.want)
			}
		})
	}
}

func TestClientWithoutKnownPacksGetsFullRegistries(t *testing.T) {
	s := startServer(t, Settings{})
	sizes := make(map[bool]int)
	for _, knows := range []bool{true, false} {
		size := 0
		b := joinBot(t, BotSettings{Address: s.Address(), Name: "size", intercept: func(b *Bot, state protocol.State, id int32, payload []byte) (bool, error) {
			ids := b.version.ConfigClient
			switch {
			case state != protocol.StateConfiguration:
			case id == ids.RegistryData:
				size += len(payload)
			case id == ids.KnownPacks && !knows:
				return true, b.send(state, b.version.ConfigServer.KnownPacks, knownPacksPayload(nil))
			}
			return false, nil
		}})
		waitForServer(t, b)
		b.Leave()
		sizes[knows] = size
	}
	if sizes[true] == 0 || sizes[false] < 5*sizes[true] {
		t.Fatalf("registry size = %d bytes with known packs and %d without, want at least 5 times as much without", sizes[true], sizes[false])
	}
}

// lockedLog records a server's console output. It is safe for concurrent use.
type lockedLog struct {
	mu sync.Mutex
	b  strings.Builder
}

func (l *lockedLog) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.b.Write(p)
}

func (l *lockedLog) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.b.String()
}
