// SPDX-License-Identifier: Apache-2.0

package model

import (
	"cmp"

	"github.com/spawnery/spawnery-operator/internal/channel/seats"
)

type (
	// Seats holds the total and playable seats of one server.
	Seats = seats.Seats
	// CountState indicates whether a player count is fresh, stale or unknown.
	CountState = seats.CountState
	// Door indicates whether proxies may choose a server for new players.
	Door = seats.Door
)

// The values of CountState and Door, re-exported from package seats.
const (
	CountsUnknown = seats.CountsUnknown
	CountsStale   = seats.CountsStale
	CountsFresh   = seats.CountsFresh
	DoorOpen      = seats.DoorOpen
	DoorClosed    = seats.DoorClosed
)

// SeatLimits holds the settings that limit a server's seats. Zero means unset.
type SeatLimits struct {
	// Plugin is the number of playable seats that a plugin on the server has set.
	Plugin int
	// Group is the group's spec.playableSlots.
	Group int
	// Slots is the player limit that the server enforces.
	Slots int
}

// NewSeats computes a server's seats. The number of playable seats is the first value that is set
// among Plugin, Group and Slots. It never exceeds Slots.
func NewSeats(f SeatLimits) Seats {
	playable := cmp.Or(f.Plugin, f.Group, f.Slots)
	return Seats{Slots: f.Slots, Playable: min(playable, f.Slots)}
}

// Capacity returns the seats expected from a server that has not reported yet. This is
// playableSlots, or maxPlayers if playableSlots is 0.
func Capacity(playableSlots, maxPlayers int) int {
	return cmp.Or(playableSlots, maxPlayers)
}
