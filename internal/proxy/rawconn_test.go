// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"encoding/json"
	"errors"
	"net"
	"testing"
	"time"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

// This file has helpers for raw connections. Unlike bots, they can send arbitrary packets.

func dial(t testing.TB, p *Proxy) *protocol.Conn {
	t.Helper()
	nc, err := net.Dial("tcp", p.address())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { nc.Close() })
	_ = nc.SetDeadline(time.Now().Add(testTimeout))
	return protocol.NewConn(nc)
}

const rawProtocol = 769

// logIn logs in without authentication and stops in the configuration phase.
func logIn(t testing.TB, conn *protocol.Conn, name string) {
	t.Helper()
	hello := protocol.Handshake{Protocol: rawProtocol, RawHost: "localhost", Port: 25565, Intent: protocol.IntentLogin}
	start := protocol.LoginStartPayload(protocol.Profile{Name: name})
	if err := errors.Join(conn.QueuePacket(0, hello.Payload()), conn.WritePacket(protocol.LoginStart, start)); err != nil {
		t.Fatal(err)
	}
	var frame protocol.Frame
	for {
		if err := conn.ReadFrame(&frame); err != nil {
			t.Fatal(err)
		}
		switch frame.ID {
		case protocol.LoginCompression:
			conn.SetCompression(256, protocol.AcceptBelowThreshold)
		case protocol.LoginSuccess:
			if err := conn.WritePacket(protocol.LoginAcknowledged, nil); err != nil {
				t.Fatal(err)
			}
			return
		default:
			t.Fatalf("unexpected packet %#x during the login", frame.ID)
		}
	}
}

type statusResponse struct {
	Version struct {
		Name     string `json:"name"`
		Protocol int32  `json:"protocol"`
	} `json:"version"`
	Players struct {
		Max    int `json:"max"`
		Online int `json:"online"`
	} `json:"players"`
	Description json.RawMessage `json:"description"`
}

// serverList sends a server list ping with that protocol version and returns the response.
func serverList(t testing.TB, p *Proxy, number int32) statusResponse {
	t.Helper()
	conn := dial(t, p)
	hello := protocol.Handshake{Protocol: number, RawHost: "localhost", Port: 25565, Intent: protocol.IntentStatus}
	ping := protocol.NewWriter().Int64(42).Bytes()
	if err := errors.Join(conn.QueuePacket(0, hello.Payload()), conn.QueuePacket(protocol.StatusRequest, nil), conn.WritePacket(protocol.StatusPing, ping)); err != nil {
		t.Fatal(err)
	}
	var frame protocol.Frame
	if err := conn.ReadFrame(&frame); err != nil {
		t.Fatal(err)
	}
	payload, err := frame.Payload()
	if err != nil {
		t.Fatal(err)
	}
	var list statusResponse
	if err := json.Unmarshal([]byte(protocol.NewReader(payload).String(protocol.MaxStringChars)), &list); err != nil {
		t.Fatal(err)
	}
	if err := conn.ReadFrame(&frame); err != nil || frame.ID != protocol.StatusPong {
		t.Fatalf("packet ID = %#x, %v, want a pong", frame.ID, err)
	}
	return list
}

// These are packet IDs in the protocol version rawProtocol.
const (
	keepAliveInConfiguration       = 0x04
	keepAliveAnswerInConfiguration = 0x04
)

func readPacket(t testing.TB, conn *protocol.Conn) (int32, []byte) {
	t.Helper()
	var frame protocol.Frame
	if err := conn.ReadFrame(&frame); err != nil {
		t.Fatal(err)
	}
	payload, err := frame.Payload()
	if err != nil {
		t.Fatal(err)
	}
	return frame.ID, payload
}

// deadlineFilter returns the deadline that applies instead of the given one.
type deadlineFilter func(time.Time) time.Time

// withDeadlines filters the deadlines that the proxy sets on its clients' connections.
func withDeadlines(read, write deadlineFilter) func(*Config) {
	return func(c *Config) { c.Listener = deadlineListener{c.Listener, read, write} }
}

type deadlineListener struct {
	net.Listener
	read, write deadlineFilter
}

func (l deadlineListener) Accept() (net.Conn, error) {
	nc, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return deadlineConn{nc.(*net.TCPConn), l.read, l.write}, nil
}

type deadlineConn struct {
	*net.TCPConn
	read, write deadlineFilter
}

func (c deadlineConn) SetReadDeadline(t time.Time) error {
	return c.TCPConn.SetReadDeadline(c.read(t))
}

func (c deadlineConn) SetWriteDeadline(t time.Time) error {
	return c.TCPConn.SetWriteDeadline(c.write(t))
}
