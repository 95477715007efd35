// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"io"
	"net"
	"os"
	"runtime"
	"syscall"
	"testing"
	"time"

	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
)

// throttledLink forwards connections to the proxy, and limits the traffic to the client to
// perSecond bytes. It returns the address to connect to.
func throttledLink(t *testing.T, p *Proxy, perSecond int) string {
	t.Helper()
	l := listen(t)
	t.Cleanup(func() { l.Close() })
	// Keep the receive buffer small. It is set before connecting, because shrinking the window of
	// an open connection stalls it for seconds.
	dialer := net.Dialer{Control: func(_, _ string, raw syscall.RawConn) error {
		return raw.Control(func(fd uintptr) {
			_ = syscall.SetsockoptInt(int(fd), syscall.SOL_SOCKET, syscall.SO_RCVBUF, 64<<10)
		})
	}}
	go func() {
		for {
			client, err := l.Accept()
			if err != nil {
				return
			}
			server, err := dialer.Dial("tcp", p.address())
			if err != nil {
				client.Close()
				return
			}
			go func() { _, _ = io.Copy(server, client); server.Close() }()
			go func() {
				defer client.Close()
				const ticks = 50
				buf := make([]byte, perSecond/ticks)
				free := time.Now()
				for {
					n, err := server.Read(buf)
					if _, err2 := client.Write(buf[:n]); err != nil || err2 != nil {
						return
					}
					// free is the time at which the next chunk may be sent. It may lag by up to
					// half a second, so that the link catches up after a sleep that took too long.
					free = later(free, time.Now().Add(-time.Second/2)).Add(time.Duration(n) * time.Second / time.Duration(perSecond))
					time.Sleep(time.Until(free))
				}
			}()
		}
	}()
	return l.Addr().String()
}

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

// If a server sends faster than the client reads, the proxy must apply backpressure. It must
// neither buffer the data nor drop the client.
func TestSlowClientCausesBackpressure(t *testing.T) {
	n := newSerialNetwork(t)
	n.addServer("lobby-a", serverOptions{settings: mctest.Settings{Traffic: mctest.Traffic{Large: 400}}})
	p := n.startProxy()
	address := throttledLink(t, p, 64<<10)
	b := n.connect(p, "Ada", func(s *mctest.BotSettings) { s.Address = address })
	n.waitForServer(b, "lobby-a")
	var before, after runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&before)
	// The server tries to send about 16 MiB in this time.
	select {
	case <-b.Done():
		t.Fatal(b.Err())
	case <-time.After(5 * time.Second):
	}
	runtime.GC()
	runtime.ReadMemStats(&after)
	if grown := int64(after.HeapAlloc) - int64(before.HeapAlloc); grown > 8<<20 {
		t.Errorf("the heap grew by %d bytes, want at most 8 MiB", grown)
	}
	if stats := b.Stats(); stats.Bytes > 2<<20 {
		t.Errorf("the client received %d bytes, want at most 2 MiB; the link was not throttled", stats.Bytes)
	}
}

// The fake server sends the whole world before it welcomes the player. Unlike a real game, it does
// not slow down for a slow connection. The player must still be able to join.
func TestClientOnSlowLinkJoinsLargeWorld(t *testing.T) {
	const world, perSecond = 4 << 20, 256_000 / 8
	content := mctest.Terrain
	if os.Getenv("SPAWNERY_EVIDENCE") != "" {
		// Noise cannot be compressed, so the test then takes two minutes.
		content = mctest.Noise
	}
	n := newNetwork(t)
	lobby := n.addServer("lobby-a", serverOptions{realAgent: true, playable: 20, settings: mctest.Settings{
		World: mctest.World{Bytes: world, Content: content}, Timeout: 3 * time.Minute,
	}})
	p := n.startProxy()
	address := throttledLink(t, p, perSecond)
	start := time.Now()
	b := n.connect(p, "Ada", func(s *mctest.BotSettings) { s.Address, s.Moves = address, 20 })
	n.waitForServer(b, "lobby-a")
	took := time.Since(start)
	wire := b.Stats().Bytes
	t.Logf("a world of %d bytes, %d on the wire, at %d kbit/s: joined after %s", world, wire, perSecond*8/1000, took.Round(time.Millisecond))
	if least := time.Duration(wire-perSecond) * time.Second / perSecond; took < least {
		t.Errorf("the join took only %s; the link was not throttled", took)
	}
	if wire < world/8 {
		t.Errorf("only %d bytes arrived; the world was not sent", wire)
	}
	if len(lobby.Players()) != 1 || b.Err() != nil {
		t.Errorf("players, error = %d, %v, want 1, nil", len(lobby.Players()), b.Err())
	}
	n.expectNoViolations()
}
