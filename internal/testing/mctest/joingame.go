// SPDX-License-Identifier: Apache-2.0

package mctest

import (
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

// Each constant is the first protocol version with a change to the packets that put a player into a
// world. The layouts are taken from BungeeCord df0f3db (Login) and Minestom 2026.08.28-26.2
// (JoinGamePacket). The layouts of 26.3 are taken from ViaVersion d2ab957
// (EntityPacketRewriter26_3). That of 26.4 is taken from the game (extremeheat/extracted_minecraft_data
// 85bfa7d, CommonPlayerSpawnInfo).
const (
	seaLevelSince         = 768
	teleportIDFirstSince  = 768
	onlineModeSince       = 776
	varIntGameModesSince  = 777
	teleportPositionSince = 777
	noSeedAndDebugSince   = 778
)

// positionBytes is the size of the fields x, y and z. rotationBytes is the size of yaw and pitch.
const (
	positionBytes = 3 * 8
	rotationBytes = 2 * 4
)

// seedBytes is the size of the hashed seed in a Login packet.
const seedBytes = 8

// skipToSeed reads the fields of a Login packet up to and including the player's dimension.
func skipToSeed(r *protocol.Reader) {
	r.Int32() // entity
	r.Bool()  // hardcore
	for range r.Count(1) {
		r.String(protocol.MaxStringChars) // dimension
	}
	r.VarInt()                        // max players
	r.VarInt()                        // view distance
	r.VarInt()                        // simulation distance
	r.Bytes(3)                        // reduced debug info, respawn screen, limited crafting
	r.VarInt()                        // dimension type
	r.String(protocol.MaxStringChars) // dimension
}

// loginPacket encodes the play-phase Login packet for this player. Like a real server, Server
// reports its own online mode, which is off behind a proxy.
func (p *session) loginPacket() []byte {
	login := slices.Clone([]byte(p.game.Login))
	binary.BigEndian.PutUint32(login, uint32(p.server.nextEntityID()))
	r := protocol.NewReader(login)
	skipToSeed(r)
	seed := len(login) - r.Len()
	previousGameMode, debug := seed+seedBytes+1, seed+seedBytes+2
	if p.version.Number >= varIntGameModesSince {
		// These versions encode the previous game mode plus 1, so "none" is 0 instead of -1.
		login[previousGameMode]++
	}
	if p.version.Number >= noSeedAndDebugSince {
		login = slices.Delete(login, debug, debug+1)
		login = slices.Delete(login, seed, seed+seedBytes)
	}
	if p.version.Number >= onlineModeSince {
		online := protocol.NewWriter().Bool(p.server.settings.Authentication == Online).Bytes()
		login = slices.Insert(login, len(login)-1, online...)
	}
	return login
}

// parseLoginPacket parses a whole play-phase Login packet, like a real client, and returns its
// online mode flag.
func parseLoginPacket(version int32, payload []byte) (bool, error) {
	r := protocol.NewReader(payload)
	skipToSeed(r)
	if version < noSeedAndDebugSince {
		r.Bytes(seedBytes)
	}
	if version >= varIntGameModesSince {
		r.VarInt()
		r.VarInt()
	} else {
		r.Bytes(2)
	}
	if version < noSeedAndDebugSince {
		r.Bool() // debug
	}
	r.Bool() // flat
	if r.Bool() {
		r.String(protocol.MaxStringChars) // dimension of the last death
		r.Int64()                         // its position
	}
	r.VarInt() // portal cooldown
	if version >= seaLevelSince {
		r.VarInt()
	}
	onlineMode := version >= onlineModeSince && r.Bool()
	r.Bool() // enforces secure chat
	return onlineMode, readToEnd(r, "Login")
}

// teleportConfirmation encodes the client's response to a Player Position packet.
func teleportConfirmation(version int32, payload []byte) ([]byte, error) {
	r := protocol.NewReader(payload)
	if version < teleportIDFirstSince {
		r.Bytes(positionBytes + rotationBytes + 1)
	}
	w := protocol.NewWriter().VarInt(r.VarInt())
	if version >= teleportPositionSince {
		w.Raw(r.Bytes(positionBytes)...)
		r.Bytes(positionBytes) // velocity
		w.Raw(r.Bytes(rotationBytes)...)
	}
	return w.Bytes(), r.Err()
}

// checkTeleportConfirmation parses the client's whole response, like a real server.
func checkTeleportConfirmation(version int32, payload []byte) error {
	r := protocol.NewReader(payload)
	r.VarInt()
	if version >= teleportPositionSince {
		r.Bytes(positionBytes + rotationBytes)
	}
	return readToEnd(r, "Confirm Teleportation")
}

// readToEnd returns an error if the packet was truncated or has unread bytes.
func readToEnd(r *protocol.Reader, packet string) error {
	if err := r.Err(); err != nil {
		return fmt.Errorf("%s: %w", packet, err)
	}
	if r.Len() > 0 {
		return fmt.Errorf("%w: %d bytes after %s", protocol.ErrMalformed, r.Len(), packet)
	}
	return nil
}

// OnlineMode returns the online mode flag of the last Login packet. Since 26.2, a client signs its
// chat messages only if this flag is set. Older versions have no such flag.
func (b *Bot) OnlineMode() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.onlineMode
}
