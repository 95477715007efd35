// SPDX-License-Identifier: Apache-2.0

package relay

import (
	"net"
	"testing"
	"time"

	testingclock "k8s.io/utils/clock/testing"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/proxy/guard"
	"github.com/spawnery/spawnery-operator/internal/proxy/login"
)

// A server can be silent for 25 s before it counts as lost, and the client gives up after 30 s. So
// the first keep-alive must not wait for the interval or for the coordinator.
func TestClientGetsKeepAlivesFromTheMomentItsServerIsLost(t *testing.T) {
	proxySide, clientSide := net.Pipe()
	t.Cleanup(func() { _ = clientSide.Close() })
	_ = clientSide.SetDeadline(time.Now().Add(time.Minute))
	client := protocol.NewConn(clientSide)
	client.SetCompression(login.CompressionThreshold, protocol.AcceptBelowThreshold)
	expectKeepAlive := func(when string) {
		t.Helper()
		var frame protocol.Frame
		if err := client.ReadFrame(&frame); err != nil || frame.ID != testProtocol(t).PlayClient.KeepAlive {
			t.Fatalf("%s: packet %#x, error %v, want a keep-alive", when, frame.ID, err)
		}
	}

	p, l := newPlayerInWorld(t, &fakeConn{}, &fakeConn{})
	fakeClock := testingclock.NewFakeClock(time.Now())
	p.config.Clock = fakeClock
	p.conn = protocol.NewConn(guard.NewConn(proxySide))
	p.conn.SetCompression(login.CompressionThreshold, protocol.AcceptBelowThreshold)
	defer p.StartKeepAlives(t.Context())()

	go l.reportEnd(t.Context(), make(chan *Server, 1))
	expectKeepAlive("at the loss")
	<-l.done
	fakeClock.Step(keepAliveInterval)
	expectKeepAlive("while the coordinator is busy with a move")
}
