// SPDX-License-Identifier: Apache-2.0

package player

import (
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/messages"
)

// moveCause is why a player is moved. It decides how the move treats queues and the player's waits.
type moveCause int

const (
	// onRequest: the player or a plugin has asked for the move.
	onRequest moveCause = iota
	// byStaff: staff has sent the player.
	byStaff
	// withParty: the player's party has reserved a seat.
	withParty
	// byProxy: the proxy brings the player back to a server, or to their first one.
	byProxy
	// forDrain: the player's server is being drained.
	forDrain
	// forMaintenance: the group of the player's server is under maintenance.
	forMaintenance
)

// isForced reports whether the player must leave their server. Such a move is repeated until it succeeds.
func (c moveCause) isForced() bool { return c == forDrain || c == forMaintenance }

// isAutomatic reports whether nobody has asked for the move.
func (c moveCause) isAutomatic() bool { return c == byProxy || c.isForced() }

func (c moveCause) skipsQueue() bool { return c == byStaff || c == withParty || c.isForced() }

// fallbackText explains a forced move off a server.
func (c moveCause) fallbackText(server string) protocol.Text {
	why := messages.FallbackClosing
	if c == forMaintenance {
		why = messages.FallbackMaintenance
	}
	return messages.Text(messages.Fallback, protocol.Plain(server), messages.Text(why))
}
