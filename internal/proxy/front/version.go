// SPDX-License-Identifier: Apache-2.0

package front

import (
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/directory"
	"github.com/spawnery/spawnery-operator/internal/players/messages"
	"github.com/spawnery/spawnery-operator/internal/proxy/login"
	"github.com/spawnery/spawnery-operator/internal/proxy/player"
)

// newClient rejects a client whose version the proxy does not support. Whether a running game accepts
// a supported version is left to that game.
func (i *Identifier) newClient(in *incoming) (*login.Client, error) {
	table, number := i.Protocols(), in.handshake.Protocol
	if version, ok := table.Lookup(number); ok {
		return &login.Client{Conn: in.packets, Handshake: in.handshake, Protocol: version, EntryPort: in.entryPort}, nil
	}
	view := i.Store.View()
	clients := view.Clients(table, player.ForcedGroups(view.Settings, in.handshake.Hosts()...))
	return nil, i.Login.RejectAny(in.packets, number, versionAdvice(table, clients, number), login.ErrUnsupportedVersion)
}

// versionAdvice names the versions with which the player can join.
func versionAdvice(table *protocol.Table, clients directory.Clients, number int32) protocol.Text {
	releases := table.Releases()
	switch {
	case len(clients.Protocols) == 0:
		return messages.Text(messages.VersionUnsupported, protocol.Plain(clients.Versions))
	case len(clients.Protocols) < len(table.Numbers()):
		return messages.Text(messages.VersionNeeded, protocol.Plain(clients.Versions))
	case number < table.Oldest().Number:
		return messages.Text(messages.VersionOld, protocol.Plain(releases[0]))
	}
	return messages.Text(messages.VersionUnknown, protocol.Plain(releases[0]), protocol.Plain(releases[len(releases)-1]))
}
