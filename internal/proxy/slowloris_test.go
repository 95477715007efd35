// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"errors"
	"io"
	"os"
	"sync/atomic"
	"testing"
	"time"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

// The test takes half a minute because it waits for the proxy's real timeouts.
func TestSlowlorisConnectionsTimeOut(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		begin  func(*rawClient)
		within time.Duration
	}{
		"before the handshake": {func(*rawClient) {}, 10 * time.Second},
		"in the server list": {func(h *rawClient) {
			h.send(protocol.HandshakeIntention, protocol.Handshake{Protocol: 769, Intent: protocol.IntentStatus}.Payload())
		}, 10 * time.Second},
		"before the name": {func(h *rawClient) {
			h.send(protocol.HandshakeIntention, protocol.Handshake{Protocol: 769, Intent: protocol.IntentLogin}.Payload())
		}, 30 * time.Second},
		"before the acknowledgement": {func(h *rawClient) {
			h.startLogin("Mallory")
			if err := h.awaitLoginSuccess(); err != nil {
				h.t.Error(err)
			}
		}, 30 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			n := newNetwork(t)
			var readTimeout atomic.Int64
			record := func(deadline time.Time) time.Time { readTimeout.Store(int64(time.Until(deadline))); return deadline }
			p := n.startProxy(withDeadlines(record, func(deadline time.Time) time.Time { return deadline }))
			h := n.newRawClient(p)
			test.begin(h)
			go h.dribble()
			// The proxy may send a refusal before it closes the connection.
			if _, err := io.Copy(io.Discard, h.NetConn()); errors.Is(err, os.ErrDeadlineExceeded) {
				t.Fatal("the connection was not closed")
			}
			if got := time.Duration(readTimeout.Load()); got > test.within {
				t.Errorf("the proxy's read timeout is %s, want at most %s", got, test.within)
			}
			n.eventually("the connection is closed", func() bool { return p.front.Gate.Count() == 0 && p.roster.Size() == 0 })
		})
	}
}

func TestASilentClientGetsThirtySecondsForItsFirstByte(t *testing.T) {
	n, before := newNetwork(t), time.Now()
	var first atomic.Pointer[time.Time]
	expire := func(deadline time.Time) time.Time { first.CompareAndSwap(nil, &deadline); return before }
	h := n.newRawClient(n.startProxy(withDeadlines(expire, func(deadline time.Time) time.Time { return deadline })))
	if _, err := io.Copy(io.Discard, h.NetConn()); errors.Is(err, os.ErrDeadlineExceeded) {
		t.Fatal("the connection was not closed at its deadline")
	}
	if setAt := first.Load().Add(-30 * time.Second); setAt.Before(before) || setAt.After(time.Now()) {
		t.Errorf("the deadline is %s after the start of the test, want 30 s", first.Load().Sub(before))
	}
}

// dribble announces a frame of 4096 bytes, and then sends two bytes per second. That takes longer
// than testTimeout.
func (h *rawClient) dribble() {
	_, err := h.NetConn().Write([]byte{0x80, 0x20})
	for err == nil {
		time.Sleep(500 * time.Millisecond)
		_, err = h.NetConn().Write([]byte{1})
	}
}
