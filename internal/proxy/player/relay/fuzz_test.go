// SPDX-License-Identifier: Apache-2.0

package relay

import (
	"testing"

	"github.com/google/uuid"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/proxy/login"
)

// tryFrame encodes a packet as a frame. It returns false if that fails.
func tryFrame(id int32, payload []byte) ([]byte, bool) {
	frame, err := protocol.AppendFrame(nil, login.CompressionThreshold, id, payload)
	return frame, err == nil
}

// FuzzFromClient passes one arbitrary client packet to a session in the play or configuration
// phase. The session must not panic or store more than its limits allow.
func FuzzFromClient(f *testing.F) {
	play, config := testProtocol(f).PlayServer, testProtocol(f).ConfigServer
	information := protocol.ClientInformation{Locale: "de_de", ViewDistance: 10}.Payload(769)
	register := protocol.PluginMessage{Channel: protocol.RegisterChannel, Data: []byte("a:b\x00c:d")}.Payload()
	f.Add(true, play.ChatCommand, protocol.NewWriter().String("cloud list").Bytes())
	f.Add(true, play.ChatCommandSigned, protocol.NewWriter().String("hub").Int64(1).Int64(0).VarInt(0).VarInt(2).Bytes())
	f.Add(true, play.Suggestions, protocol.SuggestionsRequest{ID: 1, Text: "/cloud l"}.Payload())
	f.Add(true, play.PluginMessage, register)
	f.Add(true, play.ClientInformation, information)
	f.Add(true, play.ResourcePack, protocol.ResourcePackStatus{ID: uuid.New()}.Payload())
	f.Add(true, play.CookieResponse, protocol.Cookie{Key: "k:v"}.ResponsePayload())
	f.Add(true, play.KeepAlive, protocol.KeepAlivePayload(1))
	f.Add(true, play.ConfigurationAck, []byte{})
	f.Add(false, config.PluginMessage, register)
	f.Add(false, config.ClientInformation, information)
	f.Add(false, config.KnownPacks, []byte{0})
	f.Add(false, config.Finish, []byte{})
	f.Add(false, int32(-1), []byte{1})
	f.Fuzz(func(t *testing.T, inPlay bool, id int32, payload []byte) {
		frame, ok := tryFrame(id, payload)
		if !ok {
			return
		}
		p, _ := newPlayerInWorld(t, &fakeConn{in: frame, repeat: 1}, &fakeConn{})
		if !inPlay {
			p.reader.state = protocol.StateConfiguration
		}
		_ = p.reader.run()
		p.reader.flushServer()
		if len(p.queries.pending) > maxPendingQueries || len(p.info.channels) > maxChannels {
			t.Fatalf("stored %d queries and %d channels, want both within their limits", len(p.queries.pending), len(p.info.channels))
		}
	})
}

// FuzzFromServer passes one arbitrary server packet to a session in the play or configuration
// phase. The session must not panic or store more than its limits allow.
func FuzzFromServer(f *testing.F) {
	play, config := testProtocol(f).PlayClient, testProtocol(f).ConfigClient
	kick := func(state protocol.State) []byte {
		return protocol.DisconnectPayload(state, 769, protocol.Plain("Server closed"))
	}
	f.Add(true, play.Disconnect, kick(protocol.StatePlay))
	f.Add(true, play.KeepAlive, protocol.KeepAlivePayload(1))
	f.Add(true, play.Ping, protocol.NewWriter().Int32(1).Bytes())
	f.Add(true, play.CookieRequest, protocol.NewWriter().String("k:v").Bytes())
	f.Add(true, play.ResourcePackPush, protocol.ResourcePackPush{URL: "http://pack.test"}.Payload())
	f.Add(true, play.Bundle, []byte{})
	f.Add(true, play.StartConfiguration, []byte{})
	f.Add(true, play.Commands, []byte{1, 0, 0, 0})
	f.Add(true, play.PluginMessage, protocol.PluginMessage{Channel: "bungeecord:main", Data: protocol.NewWriter().String("x").Bytes()}.Payload())
	f.Add(false, config.Disconnect, kick(protocol.StateConfiguration))
	f.Add(false, config.Finish, []byte{})
	f.Add(false, config.KnownPacks, []byte{0})
	f.Fuzz(func(t *testing.T, inPlay bool, id int32, payload []byte) {
		if inPlay && id == play.Login {
			t.Skip("the Login packet needs a reserved seat, which this fixture does not have")
		}
		frame, ok := tryFrame(id, payload)
		if !ok {
			return
		}
		p, l := newPlayerInWorld(t, &fakeConn{}, &fakeConn{in: frame, repeat: 1})
		if !inPlay {
			l.readState = protocol.StateConfiguration
		}
		_ = l.relayAll()
		if len(p.queries.pending) > maxPendingQueries {
			t.Fatalf("stored %d queries, want no more than the limit", len(p.queries.pending))
		}
	})
}
