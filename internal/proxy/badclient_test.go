// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"bytes"
	"context"
	"errors"
	"net"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	clocktesting "k8s.io/utils/clock/testing"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/proxy/guard"
	"github.com/spawnery/spawnery-operator/internal/proxy/player"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
)

// rawClient is a client that can send arbitrary packets.
type rawClient struct {
	*protocol.Conn
	t        testing.TB
	protocol *protocol.Version
}

func (n *network) newRawClient(p *Proxy) *rawClient {
	n.t.Helper()
	nc, err := net.Dial("tcp", p.address())
	if err != nil {
		n.t.Fatal(err)
	}
	n.t.Cleanup(func() { nc.Close() })
	if err := nc.SetDeadline(time.Now().Add(testTimeout)); err != nil {
		n.t.Fatal(err)
	}
	return &rawClient{Conn: protocol.NewConn(nc), t: n.t, protocol: p.configMaps.Content().Protocols.Oldest()}
}

func (h *rawClient) send(id int32, payload []byte) {
	h.t.Helper()
	if err := h.WritePacket(id, payload); err != nil {
		h.t.Fatal(err)
	}
}

// read returns the next packet.
func (h *rawClient) read() (int32, []byte, error) {
	var f protocol.Frame
	if err := h.ReadFrame(&f); err != nil {
		return 0, nil, err
	}
	payload, err := f.Payload()
	return f.ID, payload, err
}

// startLogin sends the handshake and the Login Start packet with the given player name.
func (h *rawClient) startLogin(name string) {
	h.t.Helper()
	hello := protocol.Handshake{Protocol: h.protocol.Number, RawHost: "localhost", Port: 25565, Intent: protocol.IntentLogin}
	h.send(protocol.HandshakeIntention, hello.Payload())
	h.send(protocol.LoginStart, protocol.LoginStartPayload(protocol.Profile{Name: name}))
}

// awaitLoginSuccess reads until Login Success, or returns why the login failed.
func (h *rawClient) awaitLoginSuccess() error {
	for {
		id, payload, err := h.read()
		if err != nil {
			return err
		}
		switch id {
		case protocol.LoginDisconnect:
			reason, err := protocol.ParseDisconnect(protocol.StateLogin, payload)
			return errors.Join(errors.New(reason.String()), err)
		case protocol.LoginCompression:
			h.SetCompression(int(protocol.NewReader(payload).VarInt()), protocol.AcceptBelowThreshold)
		case protocol.LoginSuccess:
			return nil
		}
	}
}

// configuringClient logs a raw client in and waits until it is on the proxy's roster. The client
// then stays in the configuration phase.
func (n *network) configuringClient(p *Proxy, name string) *rawClient {
	n.t.Helper()
	h := n.newRawClient(p)
	h.startLogin(name)
	if err := h.awaitLoginSuccess(); err != nil {
		n.t.Fatal(err)
	}
	h.send(protocol.LoginAcknowledged, nil)
	n.eventually("the client is on the roster", func() bool { return p.hasPlayer(name) })
	return h
}

func (p *Proxy) hasPlayer(name string) bool {
	return slices.ContainsFunc(p.roster.All(), func(session *player.Player) bool { return session.Profile().Name == name })
}

// expectClosed waits for the proxy to close the connection.
func (h *rawClient) expectClosed() {
	h.t.Helper()
	for {
		if _, _, err := h.read(); err != nil {
			if nerr, ok := errors.AsType[net.Error](err); ok && nerr.Timeout() {
				h.t.Fatal("the connection was not closed")
			}
			return
		}
	}
}

func TestDuplicateLoginFloodDoesNotEvictPlayer(t *testing.T) {
	n := newSerialNetwork(t)
	n.addServer("lobby-a", serverOptions{})
	p := n.startProxy()
	victim := n.connect(p, "Ada", func(s *mctest.BotSettings) { s.Latency = 300 * time.Millisecond })
	n.waitForServer(victim, "lobby-a")

	var flood sync.WaitGroup
	admitted := make(chan string, 400)
	for range 400 {
		duplicate := n.newRawClient(p)
		duplicate.startLogin("aDA")
		flood.Go(func() {
			if duplicate.awaitLoginSuccess() == nil {
				admitted <- "admitted"
			}
		})
	}
	flood.Wait()
	if len(admitted) > 0 {
		t.Errorf("%d duplicate logins were accepted, want 0", len(admitted))
	}
	select {
	case <-victim.Done():
		t.Errorf("the original player was disconnected: %v", victim.Err())
	default:
	}
	n.expectNoViolations()
}

func TestCanceledLivenessCheckReportsAlive(t *testing.T) {
	n := newNetwork(t)
	n.addServer("lobby-a", serverOptions{})
	p := n.startProxy()
	n.join(p, "Ada", "lobby-a")
	ctx, cancel := context.WithCancel(n.ctx)
	cancel()
	if !p.roster.All()[0].Alive(ctx) {
		t.Error("Alive() with a canceled context = false, want true")
	}
}

func TestOversizedClientDataClosesConnection(t *testing.T) {
	large := bytes.Repeat([]byte{0}, 8<<20-1024)
	tests := map[string]func(*protocol.Version) (int32, []byte){
		"information": func(p *protocol.Version) (int32, []byte) {
			return p.ConfigServer.ClientInformation, append(protocol.ClientInformation{Locale: "en_us"}.Payload(p.Number), large...)
		},
		"brand": func(p *protocol.Version) (int32, []byte) {
			return p.ConfigServer.PluginMessage, protocol.PluginMessage{Channel: protocol.BrandChannel, Data: large}.Payload()
		},
		"unregistered channels": func(p *protocol.Version) (int32, []byte) {
			return p.ConfigServer.PluginMessage, protocol.PluginMessage{Channel: protocol.UnregisterChannel, Data: large}.Payload()
		},
	}
	for name, packet := range tests {
		t.Run(name, func(t *testing.T) {
			n := newNetwork(t)
			p := n.startProxy()
			h := n.configuringClient(p, "Mallory")
			id, payload := packet(h.protocol)
			h.send(id, payload)
			h.expectClosed()
		})
	}
}

func TestChannelFloodIsCheap(t *testing.T) {
	n := newSerialNetwork(t)
	p := n.startProxy()
	h := n.configuringClient(p, "Mallory")
	var names []string
	for i := range 256 {
		names = append(names, "x:"+strings.Repeat("y", i/2)+string(rune('a'+i%2)))
	}
	id := h.protocol.ConfigServer.PluginMessage
	h.send(id, protocol.PluginMessage{Channel: protocol.RegisterChannel, Data: []byte(strings.Join(names, "\x00"))}.Payload())
	before := usedCPU(t)
	for range 150 {
		h.send(id, protocol.PluginMessage{Channel: protocol.UnregisterChannel, Data: bytes.Repeat([]byte("q:q\x00"), 60000)}.Payload())
	}
	// The proxy closes the connection because it does not expect this Finish packet. It handles
	// packets in order, so the close shows that it has handled all the messages above.
	h.send(h.protocol.ConfigServer.Finish, nil)
	h.expectClosed()
	// If the proxy parsed every channel name in these messages, this would take minutes.
	if used := usedCPU(t) - before; used > 20*time.Second {
		t.Errorf("150 messages used %s of CPU time, want at most 20s", used)
	}
}

func TestMalformedHandshakesAndLoginsAreRefused(t *testing.T) {
	n := newNetwork(t)
	n.addServer("lobby-a", serverOptions{})
	p := n.startProxy()
	hello := func(host string, intent protocol.Intent) []byte {
		return protocol.Handshake{Protocol: 769, RawHost: host, Port: 1, Intent: intent}.Payload()
	}
	framed := func(packets ...[]byte) []byte {
		var all []byte
		for _, packet := range packets {
			all = append(protocol.AppendVarInt(all, int32(len(packet))), packet...)
		}
		return all
	}
	login := append([]byte{0}, hello("h", protocol.IntentLogin)...)
	named := func(name string) []byte {
		return framed(login, append([]byte{0}, protocol.NewWriter().String(name).Raw(make([]byte, 16)...).Bytes()...))
	}
	tests := map[string][]byte{
		"an endless length":                {0xff, 0xff, 0xff, 0xff, 0xff, 0xff},
		"a length of zero":                 {0},
		"a length above the login limit":   {0xff, 0xff, 0x7f},
		"a truncated long handshake":       {0xfe, 0x01, 0x00},
		"another protocol":                 []byte("GET / HTTP/1.1\r\nHost: x\r\n\r\n"),
		"an empty handshake":               framed([]byte{0}),
		"a negative host length":           framed([]byte{0, 1, 0xff, 0xff, 0xff, 0xff, 0x0f}),
		"a host that is not text":          framed([]byte{0, 1, 2, 0xc3, 0x28, 0, 1, 2}),
		"an unknown intent":                framed(append([]byte{0}, hello("h", 9)...)),
		"a host too long":                  framed(append([]byte{0}, hello(strings.Repeat("h", 2049), protocol.IntentLogin)...)),
		"bytes after the handshake":        framed(append(append([]byte{0}, hello("h", protocol.IntentLogin)...), 1)),
		"a response without a request":     framed(login, []byte{1, 0, 0}),
		"no name":                          named(""),
		"a name with a space":              named("Ada Lovelace"),
		"a name too long":                  named("ABCDEFGHIJKLMNOPQ"),
		"a name with Cyrillic letters":     named("Адa"),
		"a name with a section sign":       named("§cAda"),
		"a name with a line end":           named("Ada\n"),
		"a name with a NUL":                named("Ada\x00"),
		"a login after a status handshake": framed(append([]byte{0}, hello("h", protocol.IntentStatus)...), named("Ada")),
	}
	for name, sent := range tests {
		t.Run(name, func(t *testing.T) {
			n.t = t
			h := n.newRawClient(p)
			if _, err := h.NetConn().Write(sent); err != nil {
				t.Fatal(err)
			}
			_ = h.NetConn().(*net.TCPConn).CloseWrite()
			if err := h.awaitLoginSuccess(); err == nil {
				t.Error("the login succeeded, want a refusal")
			}
			h.expectClosed()
		})
	}
	n.t = t
	n.join(p, "Ada", "lobby-a").Leave()
}

func TestDisconnectsLeakNoGoroutines(t *testing.T) {
	n := newSerialNetwork(t)
	lobby := n.addServer("lobby-a", serverOptions{})
	p := n.startProxy()
	round := func() {
		var bots []*mctest.Bot
		for _, name := range []string{"A", "B", "C", "D", "E", "F", "G", "H"} {
			bots = append(bots, n.join(p, name, "lobby-a"))
		}
		for _, bot := range bots {
			bot.Leave()
		}
		for range 8 {
			h := n.configuringClient(p, "Mallory")
			h.NetConn().Close()
			n.eventually("the client is off the roster", func() bool { return !p.hasPlayer("Mallory") })
		}
		n.eventually("all players have left", func() bool {
			return p.roster.Size() == 0 && p.front.Gate.Count() == 0 && len(lobby.Players()) == 0
		})
	}
	round()
	start := runtime.NumGoroutine()
	for range 5 {
		round()
	}
	n.eventually("the number of goroutines is back to the baseline", func() bool { return runtime.NumGoroutine() <= start+4 })
}

func TestIdleConnectionsDoNotBlockLogins(t *testing.T) {
	const unproven = 8
	n := newNetwork(t)
	n.addServer("lobby-a", serverOptions{})
	p := n.startProxy(func(c *Config) { c.Limits.Unproven = unproven })
	for i := range unproven {
		dialer := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, 1, byte(1+i))}}
		nc, err := dialer.Dial("tcp", p.address())
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { nc.Close() })
	}
	n.eventually("the gate is full", func() bool { return p.front.Gate.Count() == unproven })
	n.join(p, "Ada", "lobby-a")
	n.eventually("an idle connection is evicted", func() bool { return p.front.Gate.Count() <= unproven })
	p.expectMetric(t, `spawnery_proxy_refused_connections_total{limit="connections"} 1`)
}

// disconnectReason reads until the Disconnect packet of the configuration phase and returns its
// reason.
func (h *rawClient) disconnectReason() string {
	h.t.Helper()
	for {
		id, payload := readPacket(h.t, h.Conn)
		if id != h.protocol.ConfigClient.Disconnect {
			continue
		}
		reason, err := protocol.ParseDisconnect(protocol.StateConfiguration, payload)
		if err != nil {
			h.t.Fatal(err)
		}
		return reason.String()
	}
}

func TestUnfinishedConfigurationTimesOut(t *testing.T) {
	n := newNetwork(t)
	n.addServer("lobby-a", serverOptions{})
	clk := clocktesting.NewFakeClock(time.Now())
	p := n.startProxy(func(c *Config) { c.Clock, c.DrainTimeout = clk, 0 })
	h := n.configuringClient(p, "Mallory")
	mallory := p.player("Mallory")
	n.eventually("the client has reached the server", func() bool { return mallory.Server() != "" })
	n.eventually("the configuration has timed out", func() bool { clk.Step(time.Minute); return mallory.Leaving() })
	if got := h.disconnectReason(); got != "Joining lobby-a took too long. Please try again." {
		t.Errorf("disconnect reason = %q, want the timeout message", got)
	}
}

func TestPacketFloodInConfigurationDisconnects(t *testing.T) {
	n := newNetwork(t)
	h := n.configuringClient(n.startProxy(), "Trudy")
	for range 20 * guard.RateBeforePlay {
		h.send(h.protocol.ConfigServer.KeepAlive, protocol.KeepAlivePayload(1))
	}
	if got := h.disconnectReason(); got != "Your client sent too many packets." {
		t.Errorf("disconnect reason = %q, want the packet limit message", got)
	}
}
