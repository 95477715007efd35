// SPDX-License-Identifier: Apache-2.0

package relay

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net"
	"runtime"
	"slices"
	"testing"
	"time"

	"github.com/google/uuid"
	"k8s.io/utils/clock"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/permissions"
	"github.com/spawnery/spawnery-operator/internal/proxy/commands"
	"github.com/spawnery/spawnery-operator/internal/proxy/guard"
	"github.com/spawnery/spawnery-operator/internal/proxy/login"
	"github.com/spawnery/spawnery-operator/internal/proxy/placement"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
)

// fakeConn is a connection that replays fixed input and counts the written bytes.
type fakeConn struct {
	net.Conn
	in      []byte
	repeat  int // how many times the input is replayed
	offset  int
	written bytes.Buffer
	bytes   int
	writes  int
	record  bool
}

func (t *fakeConn) Read(p []byte) (int, error) {
	if t.offset == len(t.in) {
		if t.repeat--; t.repeat <= 0 {
			return 0, io.EOF
		}
		t.offset = 0
	}
	n := copy(p, t.in[t.offset:])
	t.offset += n
	return n, nil
}

func (t *fakeConn) Write(p []byte) (int, error) {
	t.bytes += len(p)
	t.writes++
	if t.record {
		return t.written.Write(p)
	}
	return len(p), nil
}

func (t *fakeConn) Close() error                     { return nil }
func (t *fakeConn) SetDeadline(time.Time) error      { return nil }
func (t *fakeConn) SetReadDeadline(time.Time) error  { return nil }
func (t *fakeConn) SetWriteDeadline(time.Time) error { return nil }

// session is a Player who has no proxy commands. Its other methods are not called.
type session struct {
	commands.Caller
	client *Client
}

func (*session) Identity() permissions.Player { return permissions.Player{Name: "Ada"} }

func (s *session) Disconnect(reason protocol.Text)                   { s.client.Disconnect(reason, nil) }
func (*session) Literals(permissions.Player) []string                { return nil }
func (*session) Run(commands.Caller, string) (commands.Reply, bool)  { return commands.Reply{}, false }
func (*session) Suggest(permissions.Player, string) ([]string, bool) { return nil, false }

func testProtocol(t testing.TB) *protocol.Version {
	t.Helper()
	table, err := protocol.DefaultTable()
	if err != nil {
		t.Fatal(err)
	}
	p, ok := table.Lookup(769)
	if !ok {
		t.Fatal("no protocol 769")
	}
	return p
}

// packetConn wraps a fakeConn in a packet connection with compression.
func packetConn(fake *fakeConn) *protocol.Conn {
	conn := protocol.NewConn(guard.NewConn(fake))
	conn.SetCompression(login.CompressionThreshold, protocol.AcceptBelowThreshold)
	return conn
}

// newPlayerInWorld returns a client that is in the play phase on lobby-a, and the connection to
// that server.
func newPlayerInWorld(t testing.TB, client, server *fakeConn) (*Client, *Server) {
	t.Helper()
	player := &session{}
	p := NewClient(packetConn(client), testProtocol(t), Config{
		Player: player, Clock: clock.RealClock{}, Commands: player, OnPluginMessage: func(*Server, []byte) {}, OnRateLimited: func() {},
	})
	player.client = p
	l := NewServer(p, &placement.Place{Server: &agentv1alpha1.DirectoryServer{Name: "lobby-a"}}, packetConn(server))
	l.readState, l.writeState, l.joined = protocol.StatePlay, protocol.StatePlay, true
	p.reader.state, p.phase = protocol.StatePlay, phasePlaying
	p.reader.rate.Reset(1 << 20)
	p.server.Store(l)
	return p, l
}

func mustFrame(t testing.TB, id int32, payload []byte) []byte {
	t.Helper()
	frame, err := protocol.AppendFrame(nil, login.CompressionThreshold, id, payload)
	if err != nil {
		t.Fatal(err)
	}
	return frame
}

// mallocs returns the number of allocations during run.
func mallocs(run func()) uint64 {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	run()
	runtime.ReadMemStats(&after)
	return after.Mallocs - before.Mallocs
}

const (
	relayedPackets = 20000
	// allocationSlack is the number of allocations that a test tolerates in total. It covers
	// runtime.ReadMemStats and the start of the relay loop.
	allocationSlack = 50
)

func TestRelayingSmallPacketsDoesNotAllocate(t *testing.T) {
	if !countsAllocations {
		t.Skip("allocations cannot be counted under the race detector")
	}
	id := testProtocol(t).PlayServer.Move
	move := mustFrame(t, id, []byte{1})
	t.Run("to the server", func(t *testing.T) {
		server := &fakeConn{}
		p, _ := newPlayerInWorld(t, &fakeConn{in: move, repeat: relayedPackets}, server)
		if n := mallocs(func() { _ = p.reader.run() }); n > allocationSlack {
			t.Errorf("%d allocations for %d packets", n, relayedPackets)
		}
		if server.bytes != relayedPackets*len(move) {
			t.Errorf("%d bytes arrived, want %d", server.bytes, relayedPackets*len(move))
		}
	})
	t.Run("from an encrypted client", func(t *testing.T) {
		secret, wire, server := make([]byte, 16), &fakeConn{record: true}, &fakeConn{}
		sender := packetConn(wire)
		err := sender.EnableEncryption(secret)
		for range relayedPackets {
			err = errors.Join(err, sender.QueuePacket(id, []byte{1}))
		}
		err = errors.Join(err, sender.Flush())
		p, _ := newPlayerInWorld(t, &fakeConn{in: wire.written.Bytes(), repeat: 1}, server)
		if err := errors.Join(err, p.conn.EnableEncryption(secret)); err != nil {
			t.Fatal(err)
		}
		if n := mallocs(func() { _ = p.reader.run() }); n > allocationSlack {
			t.Errorf("%d allocations for %d packets", n, relayedPackets)
		}
		if server.bytes != relayedPackets*len(move) {
			t.Errorf("%d bytes arrived, want %d", server.bytes, relayedPackets*len(move))
		}
	})
	t.Run("to the client", func(t *testing.T) {
		client := &fakeConn{}
		p, l := newPlayerInWorld(t, client, &fakeConn{in: move, repeat: relayedPackets})
		if n := mallocs(func() { _ = l.relayAll() }); n > allocationSlack {
			t.Errorf("%d allocations for %d packets", n, relayedPackets)
		}
		_ = p.conn.Flush()
		if client.bytes != relayedPackets*len(move) {
			t.Errorf("%d bytes arrived, want %d", client.bytes, relayedPackets*len(move))
		}
	})
}

// A burst is what a server sends to a player in one tick. Each write is a system call and a TCP segment.
func TestBurstReachesEncryptedClientInOneWrite(t *testing.T) {
	const bursts = 1000
	id := mctest.FillerID(testProtocol(t))
	small, chunk := mustFrame(t, id, make([]byte, 20)), mctest.ChunkFrame(id, 0)
	for name, burst := range map[string][]byte{
		"one small packet":              small,
		"many small packets":            bytes.Repeat(small, 100),
		"a chunk between small packets": slices.Concat(small, chunk, small),
	} {
		t.Run(name, func(t *testing.T) {
			client := &fakeConn{}
			p, l := newPlayerInWorld(t, client, &fakeConn{in: burst, repeat: bursts})
			if err := p.conn.EnableEncryption(make([]byte, 16)); err != nil {
				t.Fatal(err)
			}
			// The tolerance covers buffers and pools that are filled once.
			if n := mallocs(func() { _ = l.relayAll() }); countsAllocations && n > bursts/4 {
				t.Errorf("%d allocations for %d bursts, want none for each", n, bursts)
			}
			if client.writes != bursts || client.bytes != bursts*len(burst) {
				t.Errorf("%d bytes arrived in %d writes, want %d in %d", client.bytes, client.writes, bursts*len(burst), bursts)
			}
		})
	}
}

func BenchmarkRelayToClient(b *testing.B) {
	small := mustFrame(b, testProtocol(b).PlayServer.Move, bytes.Repeat([]byte{7}, 20))
	_, l := newPlayerInWorld(b, &fakeConn{}, &fakeConn{in: small, repeat: b.N})
	b.ReportAllocs()
	b.ResetTimer()
	_ = l.relayAll()
}

func BenchmarkRelayToServer(b *testing.B) {
	small := mustFrame(b, testProtocol(b).PlayServer.Move, bytes.Repeat([]byte{7}, 20))
	p, _ := newPlayerInWorld(b, &fakeConn{in: small, repeat: b.N}, &fakeConn{})
	b.ReportAllocs()
	b.ResetTimer()
	_ = p.reader.run()
}

func BenchmarkRelayLargeToClient(b *testing.B) {
	large := mctest.ChunkFrame(mctest.FillerID(testProtocol(b)), 0)
	_, l := newPlayerInWorld(b, &fakeConn{}, &fakeConn{in: large, repeat: b.N})
	b.ReportAllocs()
	b.SetBytes(int64(len(large)))
	b.ResetTimer()
	_ = l.relayAll()
}

func TestResponseReachesOnlyTheRequestingServer(t *testing.T) {
	ids := testProtocol(t).PlayServer
	pack := uuid.New()
	status := func(result protocol.PackResult) []byte {
		return mustFrame(t, ids.ResourcePack, protocol.ResourcePackStatus{ID: pack, Result: result}.Payload())
	}
	cookie := mustFrame(t, ids.CookieResponse, protocol.Cookie{Key: "k:v"}.ResponsePayload())
	keepAlive := mustFrame(t, ids.KeepAlive, protocol.KeepAlivePayload(7))
	pong := mustFrame(t, ids.Pong, protocol.NewWriter().Int32(7).Bytes())
	for name, tt := range map[string]struct {
		key      query
		response []byte
	}{
		"a keep-alive": {query{kind: queryKeepAlive, number: 7}, keepAlive},
		"a pong":       {query{kind: queryPing, number: 7}, pong},
		"a cookie":     {query{kind: queryCookie, key: "k:v"}, cookie},
		"a pack":       {query{kind: queryPack, pack: pack}, bytes.Join([][]byte{status(protocol.PackAccepted), status(protocol.PackDownloaded), status(protocol.PackLoaded)}, nil)},
	} {
		for sender, want := range map[string]int{"no sender": 0, "the previous server": 0, "the proxy": 0, "the attached server": len(tt.response)} {
			t.Run(name+" requested by "+sender, func(t *testing.T) {
				server := &fakeConn{}
				p, attached := newPlayerInWorld(t, &fakeConn{in: tt.response, repeat: 1}, server)
				switch sender {
				case "the previous server":
					p.queries.add(tt.key, querySender{server: &Server{name: "before"}})
				case "the proxy":
					p.queries.add(tt.key, querySender{})
				case "the attached server":
					p.queries.add(tt.key, querySender{server: attached})
				}
				_ = p.reader.run()
				p.reader.flushServer()
				if server.bytes != want {
					t.Errorf("%d bytes reached the server, want %d", server.bytes, want)
				}
				if len(p.queries.pending) != 0 {
					t.Errorf("pending queries = %v, want none", p.queries.pending)
				}
			})
		}
	}
}

func TestEqualQueriesAreMatchedInOrder(t *testing.T) {
	response := mustFrame(t, testProtocol(t).PlayServer.Pong, protocol.NewWriter().Int32(1).Bytes())
	server := &fakeConn{}
	p, attached := newPlayerInWorld(t, &fakeConn{in: response, repeat: 1}, server)
	ping := query{kind: queryPing, number: 1}
	p.queries.add(ping, querySender{server: &Server{name: "before"}})
	p.queries.add(ping, querySender{server: attached})
	_ = p.reader.run()
	p.reader.flushServer()
	if server.bytes != 0 {
		t.Error("the response for the previous server reached the attached server")
	}
	p.conn = packetConn(&fakeConn{in: response, repeat: 1})
	_ = p.reader.run()
	p.reader.flushServer()
	if server.bytes != len(response) {
		t.Error("the second response did not reach the attached server")
	}
}

func TestPendingQueriesAreBounded(t *testing.T) {
	var q pendingQueries
	q.add(query{kind: queryKeepAlive}, querySender{})
	for i := range 2 * maxPendingQueries {
		q.add(query{kind: queryPing, number: int64(i)}, querySender{})
	}
	if len(q.pending) != maxPendingQueries {
		t.Errorf("pending queries = %d, want %d", len(q.pending), maxPendingQueries)
	}
	if _, pending := q.take(query{kind: queryPing, number: 0}); pending {
		t.Error("the oldest ping is still pending")
	}
	if _, pending := q.take(query{kind: queryPing, number: 2*maxPendingQueries - 1}); !pending {
		t.Error("the newest ping is not pending")
	}
	if _, pending := q.take(query{kind: queryKeepAlive}); !pending {
		t.Error("a keep-alive was dropped instead of a ping")
	}
}

func TestSwitchClosesOpenBundleFirst(t *testing.T) {
	ids := testProtocol(t).PlayClient
	client := &fakeConn{record: true}
	p, l := newPlayerInWorld(t, client, &fakeConn{in: mustFrame(t, ids.Bundle, nil), repeat: 1})
	_ = l.relayAll()
	close(l.done)
	p.Detach(l)
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if err := p.ToConfiguration(ctx); err == nil {
		t.Fatal("ToConfiguration() succeeded without the client's acknowledgement")
	}
	want := append(mustFrame(t, ids.Bundle, nil), append(mustFrame(t, ids.Bundle, nil), mustFrame(t, ids.StartConfiguration, nil)...)...)
	if got := client.written.Bytes(); !bytes.Equal(got, want) {
		t.Errorf("the client got % x, want % x", got, want)
	}
}

func TestClientOverPacketRateIsDisconnected(t *testing.T) {
	move := mustFrame(t, testProtocol(t).PlayServer.Move, []byte{1})
	client := &fakeConn{in: move, repeat: 10 * guard.RateInPlay, record: true}
	p, _ := newPlayerInWorld(t, client, &fakeConn{})
	p.running.Store(true)
	p.reader.rate.Reset(guard.RateInPlay)
	_ = p.reader.run()
	if !p.ending.Load() || !bytes.Contains(client.written.Bytes(), []byte("spawnery.limit.packets")) {
		t.Errorf("client received %q, want a disconnect for too many packets", client.written.Bytes())
	}
}

func TestClientInfoIsBounded(t *testing.T) {
	var h clientInfo
	for range 3 * maxBuffered {
		m := protocol.PluginMessage{Channel: "mod:hello", Data: make([]byte, 100)}
		if !h.record(m, m.Payload()) {
			t.Fatal("record() = false, want true")
		}
		h.buffer(m, m.Payload())
	}
	if len(h.buffered) != maxBuffered {
		t.Errorf("buffered messages = %d, want %d", len(h.buffered), maxBuffered)
	}
	h = clientInfo{}
	m := protocol.PluginMessage{Channel: "mod:hello", Data: make([]byte, maxBufferedBytes/2)}
	for range 4 {
		h.buffer(m, m.Payload())
	}
	if len(h.buffered) != 1 {
		t.Errorf("buffered large messages = %d, want 1", len(h.buffered))
	}
	for i := range 2 * maxChannels {
		h.channels.register([]byte{byte('a' + i%26), byte('a' + i/26), 0})
	}
	h.channels.register(bytes.Repeat([]byte{'x'}, maxChannelLength+1))
	if len(h.channels) != maxChannels {
		t.Errorf("channels = %d, want %d", len(h.channels), maxChannels)
	}
}
