// SPDX-License-Identifier: Apache-2.0

package relay

import (
	"bytes"
	"slices"
	"strings"
	"sync"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/proxy/commands/bungee"
)

const (
	// maxChannels and maxChannelLength limit the channels that a client may register.
	maxChannels      = 256
	maxChannelLength = 128
	// maxBrand limits the size of the brand, which is the name of the client's software. The brand
	// is stored for the next server.
	maxBrand = 1 << 10
	// maxBuffered and maxBufferedBytes limit the plugin messages that are buffered while no server
	// is attached.
	maxBuffered      = 64
	maxBufferedBytes = 64 << 10
)

// clientInfo stores the data that a client sends once per connection but every server needs.
// Client.Attach holds mu while it replays this data to a new server, so that the server gets each
// message exactly once.
type clientInfo struct {
	mu            sync.Mutex
	information   []byte // payload of the last Client Information packet
	brand         []byte // payload of the brand message
	channels      channelList
	recent        channelList // channels registered in or after the latest configuration phase
	buffered      [][]byte    // plugin messages that wait for a server
	bufferedBytes int
}

// channelList holds registered plugin channels, in order.
type channelList []string

// isReserved reports whether a channel or cookie name is reserved for proxies. A client that could
// send on such a channel could impersonate a proxy.
func isReserved(channel string) bool {
	return channel == bungee.Channel || channel == bungee.LegacyChannel || strings.HasPrefix(channel, "spawnery:")
}

// withoutReservedChannels removes reserved channels from a register or unregister message. If a
// client could unregister the proxy's channel, the server's plugins could no longer send on it.
func withoutReservedChannels(m protocol.PluginMessage) protocol.PluginMessage {
	if m.Channel != protocol.RegisterChannel && m.Channel != protocol.UnregisterChannel {
		return m
	}
	listed := strings.Split(string(m.Data), "\x00")
	allowed := slices.DeleteFunc(slices.Clone(listed), isReserved)
	if len(allowed) < len(listed) {
		m.Data = []byte(strings.Join(allowed, "\x00"))
	}
	return m
}

// record stores the brand or the channels of a plugin message and reports whether it may be relayed
// to a server. The caller holds mu.
func (info *clientInfo) record(m protocol.PluginMessage, payload []byte) bool {
	switch {
	case isReserved(m.Channel):
		return false
	case m.Channel == protocol.BrandChannel:
		if len(payload) <= maxBrand {
			info.brand = bytes.Clone(payload)
		}
	case m.Channel == protocol.RegisterChannel:
		info.channels.register(m.Data)
		info.recent.register(m.Data)
	case m.Channel == protocol.UnregisterChannel:
		info.channels.unregister(m.Data)
		info.recent.unregister(m.Data)
	}
	return true
}

func (c *channelList) register(list []byte) {
	for _, channel := range parseChannels(list) {
		if channel == "" || len(channel) > maxChannelLength || len(*c) == maxChannels || slices.Contains(*c, channel) {
			continue
		}
		// Clone, because a substring would keep the whole list in memory.
		*c = append(*c, strings.Clone(channel))
	}
}

func (c *channelList) unregister(list []byte) {
	removed := parseChannels(list)
	*c = slices.DeleteFunc(*c, func(channel string) bool { return slices.Contains(removed, channel) })
}

// registration returns the payload of a plugin message that registers the channels.
func (c *channelList) registration() []byte {
	return protocol.PluginMessage{Channel: protocol.RegisterChannel, Data: []byte(strings.Join(*c, "\x00"))}.Payload()
}

// beginConfiguration clears the list of recently registered channels. It is called when the client
// returns from the play phase to the configuration phase.
func (info *clientInfo) beginConfiguration() {
	info.mu.Lock()
	defer info.mu.Unlock()
	info.recent = nil
}

// registration returns a message that registers the proxy's channel and all channels of the client.
// Bukkit drops plugin messages on unregistered channels.
func (info *clientInfo) registration() []byte {
	info.mu.Lock()
	defer info.mu.Unlock()
	all := append(channelList{bungee.Channel}, info.channels...)
	return all.registration()
}

// parseChannels returns the first maxChannels channels of a list. The limit bounds the cost of
// comparing each of them with all registered channels.
func parseChannels(list []byte) []string {
	channels := strings.SplitN(string(list), "\x00", maxChannels+1)
	return channels[:min(len(channels), maxChannels)]
}

// buffer stores a message for the next attached server. The brand and the channels are stored
// separately. The caller holds mu.
func (info *clientInfo) buffer(m protocol.PluginMessage, payload []byte) {
	switch m.Channel {
	case protocol.BrandChannel, protocol.RegisterChannel, protocol.UnregisterChannel:
		return
	}
	if len(info.buffered) == maxBuffered || info.bufferedBytes+len(payload) > maxBufferedBytes {
		return
	}
	info.buffered = append(info.buffered, bytes.Clone(payload))
	info.bufferedBytes += len(payload)
}

// replay queues the stored data for a server that has just been attached. The caller holds mu.
func (info *clientInfo) replay(conn *protocol.Conn, p *protocol.Version) error {
	type packet struct {
		id      int32
		payload []byte
	}
	var packets []packet
	if info.information != nil {
		packets = append(packets, packet{p.ConfigServer.ClientInformation, info.information})
	}
	if info.brand != nil {
		packets = append(packets, packet{p.ConfigServer.PluginMessage, info.brand})
	}
	// A Fabric server sends its channel list, and treats the first registration that it receives as
	// the client's response. The client responds only once per configuration phase (FabricMC/fabric
	// 3a1ceae, ServerConfigurationNetworkAddon). The proxy therefore replays only the channels of
	// that response, which are in info.recent.
	if len(info.recent) > 0 {
		packets = append(packets, packet{p.ConfigServer.PluginMessage, info.recent.registration()})
	}
	for _, payload := range info.buffered {
		packets = append(packets, packet{p.ConfigServer.PluginMessage, payload})
	}
	info.buffered, info.bufferedBytes = nil, 0
	for _, out := range packets {
		if err := conn.QueuePacket(out.id, out.payload); err != nil {
			return err
		}
	}
	return nil
}
