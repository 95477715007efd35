// SPDX-License-Identifier: Apache-2.0

package relay

import (
	"bytes"
	"errors"
	"testing"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

func TestLargeMessageIsRelayedOnlyOnModChannels(t *testing.T) {
	ids := map[protocol.State]int32{
		protocol.StateConfiguration: testProtocol(t).ConfigServer.PluginMessage,
		protocol.StatePlay:          testProtocol(t).PlayServer.PluginMessage,
	}
	for channel, wantRelayed := range map[string]bool{
		"neoforge:register": true, "neoforge:split": true,
		"minecraft:register": false, "register": false, ":register": false,
		"bungeecord:main": false, "BungeeCord": false, "spawnery:any": false,
	} {
		for state, id := range ids {
			frame := mustFrame(t, id, protocol.PluginMessage{Channel: channel, Data: make([]byte, 2*maxDecompressed)}.Payload())
			server := &fakeConn{record: true}
			p, _ := newPlayerInWorld(t, &fakeConn{in: frame, repeat: 1}, server)
			p.reader.state = state
			refused := errors.Is(p.reader.run(), protocol.ErrMalformed)
			p.reader.flushServer()
			if relayed := bytes.Equal(server.written.Bytes(), frame); relayed != wantRelayed || refused == wantRelayed {
				t.Errorf("%s in %s: relayed = %t, refused = %t, want relayed = %t", channel, state, relayed, refused, wantRelayed)
			}
		}
	}
}

func TestModCommandArgumentsAreUnwrapped(t *testing.T) {
	const root, argument, wrapper, modType = 0, 2, -256, 200
	tree := func() *protocol.Writer {
		return protocol.NewWriter().VarInt(2).Raw(root).VarInt(1).VarInt(1).Raw(argument).VarInt(0).String("mod")
	}
	id := testProtocol(t).PlayClient.Commands
	sent := mustFrame(t, id, tree().VarInt(wrapper).VarInt(modType).ByteArray([]byte{7}).VarInt(0).Bytes())
	client := &fakeConn{record: true}
	p, l := newPlayerInWorld(t, client, &fakeConn{in: sent, repeat: 1})
	_ = l.relayAll()
	_ = p.conn.Flush()
	if want := mustFrame(t, id, tree().VarInt(modType).Raw(7).VarInt(0).Bytes()); !bytes.Equal(client.written.Bytes(), want) {
		t.Errorf("the client got % x, want % x", client.written.Bytes(), want)
	}
}
