// SPDX-License-Identifier: Apache-2.0

package mctest

import (
	"testing"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

// The bots and the double could agree on a wrong layout, so this test writes the game's layout itself.
func TestLoginPacketHasNoSeedAndNoDebugFlagSince26_4(t *testing.T) {
	const dimension = "minecraft:overworld"
	login := func(seed, debug []byte) []byte {
		w := protocol.NewWriter().Int32(1).Bool(false).VarInt(1).String(dimension)
		w.VarInt(20).VarInt(10).VarInt(10).Bool(false).Bool(true).Bool(false)
		w.VarInt(0).String(dimension).Raw(seed...)
		w.VarInt(1).VarInt(0).Raw(debug...)           // game modes
		w.Bool(true).Bool(false).VarInt(0).VarInt(63) // flat, last death, portal cooldown, sea level
		return w.Bool(true).Bool(false).Bytes()       // online mode, enforces secure chat
	}
	before, since := login(make([]byte, 8), []byte{0}), login(nil, nil)
	for version, tc := range map[int32]struct{ valid, invalid []byte }{777: {before, since}, 778: {since, before}, 779: {since, before}} {
		if online, err := parseLoginPacket(version, tc.valid); err != nil || !online {
			t.Errorf("protocol %d: parseLoginPacket() = %t, %v, want true and no error", version, online, err)
		}
		if _, err := parseLoginPacket(version, tc.invalid); err == nil {
			t.Errorf("protocol %d: the layout of another version was accepted, want an error", version)
		}
	}
}
