// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"bytes"
	"errors"
	"io"
	"net"
	"strconv"
	"sync/atomic"
	"testing"
	"time"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

// These tests play the client and the game themselves, to show what arrives.

// claim sends a handshake for survival's host and a Login Start.
func (f *passFixture) claim(version int32, profile protocol.Profile) *protocol.Conn {
	f.t.Helper()
	conn := dial(f.t, f.proxy)
	hello := protocol.Handshake{Protocol: version, RawHost: survivalHost, Port: 25565, Intent: protocol.IntentLogin}
	if err := errors.Join(conn.QueuePacket(0, hello.Payload()), conn.WritePacket(protocol.LoginStart, protocol.AnyLoginStartPayload(version, profile))); err != nil {
		f.t.Fatal(err)
	}
	return conn
}

// listenAsWorld returns a function that accepts the next connection to survival-0.
func (f *passFixture) listenAsWorld() func() net.Conn {
	listener := listen(f.t)
	f.t.Cleanup(func() { _ = listener.Close() })
	f.addWorld(serverOptions{}, listener.Addr().String())
	return func() net.Conn {
		game, err := listener.Accept()
		if err != nil {
			f.t.Fatal(err)
		}
		f.t.Cleanup(func() { _ = game.Close() })
		_ = game.SetDeadline(time.Now().Add(testTimeout))
		return game
	}
}

func framed(id int32, payload []byte) []byte {
	return append(protocol.NewWriter().VarInt(int32(1+len(payload))).VarInt(id).Bytes(), payload...)
}

func expectBytes(t *testing.T, from net.Conn, want []byte) {
	t.Helper()
	got := make([]byte, len(want))
	if _, err := io.ReadFull(from, got); err != nil || !bytes.Equal(got, want) {
		t.Fatalf("read %.80q, %v, want %.80q", got, err, want)
	}
}

// send writes to one end, and expects the same bytes at the other.
func send(t *testing.T, from, to net.Conn, data []byte) {
	t.Helper()
	go func() { _, _ = from.Write(data) }()
	expectBytes(t, to, data)
}

func TestEveryVersionReachesItsGameUnchanged(t *testing.T) {
	t.Parallel()
	name := protocol.NewWriter().String("Ada").Bytes()
	for version, row := range map[int32]struct{ suffix, extra, afterName string }{
		5:    {},
		340:  {suffix: "\x00FML\x00"},
		759:  {afterName: "\x01a key that the proxy does not read"},
		760:  {afterName: "\x00\x00"},
		763:  {suffix: "\x00FML3\x00", afterName: "\x01" + string(ada.ID[:])},
		5000: {extra: "a new field", afterName: string(ada.ID[:]) + "a new field"},
		5001: {afterName: "short"},
	} {
		t.Run(strconv.Itoa(int(version)), func(t *testing.T) {
			f := newPassFixture(newNetwork(t))
			accept, client := f.listenAsWorld(), dial(t, f.proxy).NetConn()
			hello := protocol.Handshake{Protocol: version, RawHost: survivalHost + row.suffix, Port: 25565, Intent: protocol.IntentLogin, Extra: row.extra}
			login := append(framed(0, hello.Payload()), framed(0, append(bytes.Clone(name), row.afterName...))...)
			if _, err := client.Write(append(bytes.Clone(login), "sent early"...)); err != nil {
				t.Fatal(err)
			}
			game := accept()
			expectBytes(t, game, login)
			send(t, game, client, append(framed(protocol.LoginEncryptionRequest, []byte("any key exchange")), "sent with it"...))
			expectBytes(t, game, []byte("sent early"))
			// No packet of the proxy's own players may be this large.
			large := bytes.Repeat([]byte{0xff}, 3<<20)
			send(t, game, client, large)
			send(t, client, game, large)
		})
	}
}

func TestClientSendsNothingMoreToAGameThatSkipsAuthentication(t *testing.T) {
	f := newPassFixture(newNetwork(t))
	accept, client := f.listenAsWorld(), f.claim(340, protocol.Profile{Name: "Mallory"})
	if _, err := client.NetConn().Write([]byte("/op Mallory")); err != nil {
		t.Fatal(err)
	}
	game := accept()
	if _, err := game.Write(framed(protocol.LoginSuccess, nil)); err != nil {
		t.Fatal(err)
	}
	if id, _ := readPacket(t, client); id != protocol.LoginDisconnect {
		t.Errorf("the client got packet %#x, want a refusal", id)
	}
	if got, _ := io.ReadAll(game); bytes.Contains(got, []byte("/op")) {
		t.Errorf("the game got %q", got)
	}
}

func TestGameRefusesAPassedClientInItsOwnWords(t *testing.T) {
	f := newPassFixture(newNetwork(t))
	accept, client := f.listenAsWorld(), f.claim(47, protocol.Profile{Name: "Ada"})
	send(t, accept(), client.NetConn(), framed(protocol.LoginDisconnect, []byte("Outdated client")))
}

// A large modpack freezes its client for minutes.
func TestPassedConnectionHasNoReadTimeout(t *testing.T) {
	var deadline atomic.Pointer[time.Time]
	record := func(at time.Time) time.Time { deadline.Store(&at); return at }
	f := newPassFixture(newNetwork(t), withDeadlines(record, func(at time.Time) time.Time { return at }))
	f.startWorld(0)
	f.play("Ada")
	if at := deadline.Load(); !at.IsZero() {
		t.Errorf("the client must send something before %s", at)
	}
}

func TestRunningGameAnswersTheServerList(t *testing.T) {
	f := newPassFixture(newNetwork(t))
	accept, client := f.listenAsWorld(), dial(t, f.proxy).NetConn()
	hello := protocol.Handshake{Protocol: -1, RawHost: survivalHost, Port: 25565, Intent: protocol.IntentStatus}
	request := append(framed(0, hello.Payload()), framed(protocol.StatusRequest, nil)...)
	if _, err := client.Write(request); err != nil {
		t.Fatal(err)
	}
	game := accept()
	expectBytes(t, game, request)
	send(t, game, client, framed(0, []byte("the fields of a modpack, which need not be JSON")))
}
