// SPDX-License-Identifier: Apache-2.0

package bungee

import (
	"encoding/hex"
	"net/netip"
	"strings"

	"github.com/google/uuid"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

// separator separates the names in a list.
const separator = ", "

func newResponse(s Subchannel) *protocol.Writer { return protocol.NewWriter().JavaString(s.String()) }

// undashed formats a UUID without hyphens, as plugins expect it.
func undashed(id uuid.UUID) string { return hex.EncodeToString(id[:]) }

// IPResponse encodes the address of the player whose connection carried the request.
func IPResponse(from netip.AddrPort) []byte {
	return newResponse(IP).JavaString(host(from)).Int32(int32(from.Port())).Bytes()
}

// IPOtherResponse encodes the address of the named player.
func IPOtherResponse(player string, from netip.AddrPort) []byte {
	return newResponse(IPOther).JavaString(player).JavaString(host(from)).Int32(int32(from.Port())).Bytes()
}

func host(from netip.AddrPort) string {
	if !from.Addr().IsValid() {
		return ""
	}
	return from.Addr().String()
}

// PlayerCountResponse encodes the player count of a server, a group or All.
func PlayerCountResponse(target string, players int) []byte {
	return newResponse(PlayerCount).JavaString(target).Int32(int32(players)).Bytes()
}

// PlayerListResponse encodes the player names of a server, a group or All. The list is truncated to
// fit into MaxMessage.
func PlayerListResponse(target string, players []string) []byte {
	w := newResponse(PlayerList).JavaString(target)
	return w.JavaString(joinTruncated(players, MaxMessage-len(w.Bytes()))).Bytes()
}

// GetServersResponse encodes server names. The list is truncated to fit into MaxMessage.
func GetServersResponse(servers []string) []byte {
	w := newResponse(GetServers)
	return w.JavaString(joinTruncated(servers, MaxMessage-len(w.Bytes()))).Bytes()
}

// joinTruncated joins as many names as fit into limit bytes, including the two-byte length prefix. Player
// and server names are ASCII, so encoding does not change their length.
func joinTruncated(names []string, limit int) string {
	limit -= 2
	var list strings.Builder
	for _, name := range names {
		if list.Len() > 0 {
			name = separator + name
		}
		if list.Len()+len(name) > limit {
			break
		}
		list.WriteString(name)
	}
	return list.String()
}

// GetServerResponse encodes the name of the server that sent the request.
func GetServerResponse(server string) []byte {
	return newResponse(GetServer).JavaString(server).Bytes()
}

// GetPlayerServerResponse encodes a player's server. player is spelled as in the request. server is
// empty if the player is not on a server.
func GetPlayerServerResponse(player, server string) []byte {
	return newResponse(GetPlayerServer).JavaString(player).JavaString(server).Bytes()
}

// UUIDResponse encodes the UUID of the player whose connection carried the request.
func UUIDResponse(id uuid.UUID) []byte { return newResponse(UUID).JavaString(undashed(id)).Bytes() }

// UUIDOtherResponse encodes the UUID of the named player.
func UUIDOtherResponse(player string, id uuid.UUID) []byte {
	return newResponse(UUIDOther).JavaString(player).JavaString(undashed(id)).Bytes()
}

// ServerIPResponse encodes the address of a server.
func ServerIPResponse(server, host string, port uint16) []byte {
	return newResponse(ServerIP).JavaString(server).JavaString(host).Uint16(port).Bytes()
}
