// SPDX-License-Identifier: Apache-2.0

package player

import (
	"fmt"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

// onOversized handles a client's packet that is too large for the proxy to decompress. A message on
// a mod's channel is relayed unread, because NeoForge 3f10254 sends such messages with up to 8 MiB
// (GenericPacketSplitter.java). Any other packet is an error.
func (p *Player) onOversized(f *protocol.Frame) error {
	id := p.client.Protocol.PlayServer.PluginMessage
	if p.readState == protocol.StateConfiguration {
		id = p.client.Protocol.ConfigServer.PluginMessage
	}
	if f.ID != id || !onModChannel(f) {
		return fmt.Errorf("%w: packet %#x of %d bytes", protocol.ErrMalformed, f.ID, f.Size())
	}
	p.relayToServer(p.route.Load(), f)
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
