// SPDX-License-Identifier: Apache-2.0

package relay

import (
	"fmt"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/proxy/commands/bungee"
)

const (
	// pluginMessagesPerSecond and pluginMessageBurst limit the plugin messages from one server
	// connection. The burst is needed because a plugin that shows a menu of servers queries all of
	// them at once.
	pluginMessagesPerSecond = 200
	pluginMessageBurst      = 400
	// relayedPerSecond and relayedBurst limit the messages that involve other proxies.
	relayedPerSecond = 20
	relayedBurst     = 100
	// maxQueuedMessages and maxQueuedMessageBytes limit the plugin messages that are queued for a
	// slow server. The game itself does not depend on these messages.
	maxQueuedMessages     = 256
	maxQueuedMessageBytes = 1 << 20
)

// InPlay reports whether the connection is in the play phase. Plugins receive no messages before
// that.
func (s *Server) InPlay() bool { return s.inPlay.Load() }

// Send queues a message for the server's plugins and does not block. Messages keep their order. It
// returns false if the queue is full.
func (s *Server) Send(data []byte) bool { return s.pluginQueue.put(data, len(data)) }

// AllowRelayedRequest counts a message that involves other proxies. It returns false if the rate
// limit is exceeded.
func (s *Server) AllowRelayedRequest() bool {
	return s.relayLimiter.AllowN(s.client.config.Clock.Now(), 1)
}

// sendPluginMessage writes a BungeeCord plugin message to the server.
func (s *Server) sendPluginMessage(data []byte) error {
	s.writeMu.Lock()
	defer s.writeMu.Unlock()
	id := s.client.version.PlayServer.PluginMessage
	if s.writeState == protocol.StateConfiguration {
		id = s.client.version.ConfigServer.PluginMessage
	}
	return s.conn.WritePacket(id, protocol.PluginMessage{Channel: bungee.Channel, Data: data}.Payload())
}

// onPluginMessage intercepts messages on the proxy's channels. It relays all other messages,
// including those that it cannot parse.
func (s *Server) onPluginMessage(f *protocol.Frame) error {
	payload, err := f.Payload()
	if err != nil {
		return err
	}
	message, err := protocol.ParsePluginMessage(payload)
	if err != nil || !isReserved(message.Channel) {
		return s.client.relay(f)
	}
	switch message.Channel {
	case bungee.Channel, bungee.LegacyChannel:
		if !s.pluginLimiter.AllowN(s.client.config.Clock.Now(), 1) {
			s.client.config.OnRateLimited()
			return nil
		}
		s.client.config.OnPluginMessage(s, message.Data)
	}
	return nil
}

func (r *clientReader) onPluginMessage(f *protocol.Frame) error {
	payload, err := f.Payload()
	if err != nil {
		return err
	}
	message, err := protocol.ParsePluginMessage(payload)
	if err != nil {
		return err
	}
	filtered := withoutReservedChannels(message)
	r.client.info.mu.Lock()
	defer r.client.info.mu.Unlock()
	if !r.client.info.record(filtered, payload) {
		return nil
	}
	server := r.client.server.Load()
	switch {
	case server == nil && r.state == protocol.StateConfiguration:
		r.client.info.buffer(message, payload)
	case server == nil:
	case len(filtered.Data) == len(message.Data):
		server.relay(f)
	case len(filtered.Data) > 0:
		server.queue(f.ID, filtered.Payload())
	}
	return nil
}

// onOversized handles a client's packet that is too large for the proxy to decompress. A message on
// a mod's channel is relayed unread, because NeoForge 3f10254 sends such messages with up to 8 MiB
// (GenericPacketSplitter.java). Any other packet is an error.
func (r *clientReader) onOversized(f *protocol.Frame) error {
	id := r.client.version.PlayServer.PluginMessage
	if r.state == protocol.StateConfiguration {
		id = r.client.version.ConfigServer.PluginMessage
	}
	if f.ID != id || !onModChannel(f) {
		return fmt.Errorf("%w: packet %#x of %d bytes", protocol.ErrMalformed, f.ID, f.Size())
	}
	r.relay(f)
	return nil
}

// onModChannel reports whether a plugin message is on a mod's channel, which means that the channel
// is neither in the minecraft namespace nor reserved for the proxy. A channel without a namespace
// counts as minecraft.
func onModChannel(f *protocol.Frame) bool {
	const headBytes = 1 << 10
	head, err := f.Head(headBytes)
	if err != nil {
		return false
	}
	message, err := protocol.ParsePluginMessage(head)
	namespace, _, found := strings.Cut(message.Channel, ":")
	return err == nil && found && namespace != "" && namespace != "minecraft" && !isReserved(message.Channel)
}
