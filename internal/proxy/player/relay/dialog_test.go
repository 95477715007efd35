// SPDX-License-Identifier: Apache-2.0

package relay

import (
	"net"
	"testing"
	"time"

	"k8s.io/utils/clock"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/proxy/guard"
)

// newPlayerWithDialog returns a player on Minecraft 26.3 who is in the configuration phase and sees
// a dialog from the server. It also returns the client's end of the connection.
func newPlayerWithDialog(t *testing.T, clk clock.WithTicker) (*Client, *protocol.Conn) {
	t.Helper()
	table, err := protocol.DefaultTable()
	if err != nil {
		t.Fatal(err)
	}
	version, _ := table.Lookup(777)
	p, l := newPlayerInWorld(t, &fakeConn{}, &fakeConn{in: mustFrame(t, version.ConfigClient.ShowDialog, []byte{0}), repeat: 1})
	p.config.Clock, p.version, p.handlers = clk, version, handlersFor(version)
	p.reader.state, l.readState, p.phase = protocol.StateConfiguration, protocol.StateConfiguration, phaseUnconfigured
	_ = l.relayAll()

	handled, clientEnd := net.Pipe()
	t.Cleanup(func() { handled.Close() })
	p.conn = protocol.NewConn(guard.NewConn(handled))
	p.running.Store(true)
	return p, protocol.NewConn(clientEnd)
}

func TestDisconnectWaitsForDialogToClose(t *testing.T) {
	for _, responds := range []bool{true, false} {
		clk := clocktesting.NewFakeClock(time.Now())
		p, client := newPlayerWithDialog(t, clk)
		ids := p.version.ConfigClient
		expect := func(id int32) []byte {
			t.Helper()
			_ = client.NetConn().SetDeadline(time.Now().Add(time.Minute))
			var frame protocol.Frame
			if err := client.ReadFrame(&frame); err != nil || frame.ID != id {
				t.Fatalf("client responds = %v: packet ID = %#x, want %#x; error: %v", responds, frame.ID, id, err)
			}
			payload, _ := frame.Payload()
			return payload
		}
		returned := make(chan struct{})
		go func() { p.Disconnect(protocol.Plain("Goodbye"), nil); close(returned) }()
		go func() { _ = p.reader.run() }()
		expect(ids.ClearDialog)
		ping := expect(ids.Ping)

		_ = client.NetConn().SetReadDeadline(time.Now().Add(50 * time.Millisecond))
		if err := client.ReadFrame(new(protocol.Frame)); err == nil {
			t.Fatal("the disconnect did not wait for the pong")
		}
		<-returned
		// A drain must not let a kicked player continue on another proxy.
		go p.Transfer(protocol.Transfer{Host: "example.com", Port: 25565}, nil)
		_ = client.NetConn().SetReadDeadline(time.Now().Add(50 * time.Millisecond))
		if err := client.ReadFrame(new(protocol.Frame)); err == nil {
			t.Fatal("the client was transferred during its disconnect")
		}
		if !responds {
			clk.Step(clearDialogTimeout)
		} else if err := client.WritePacket(p.version.ConfigServer.Pong, ping); err != nil {
			t.Fatal(err)
		}
		expect(ids.Disconnect)
	}
}
