// SPDX-License-Identifier: Apache-2.0

// Package seats defines the types for a server's player limits and admission state, which the
// manager and the proxy share. It has no imports, because the Kubernetes API types would add
// megabytes to the proxy binary.
package seats

// Seats are the limits of one server. Slots is the maximum number of players. Playable is the
// number of slots that count as capacity.
type Seats struct {
	Slots    int
	Playable int
}

// Free returns the number of playable seats that are still free when the server has this many
// players.
func (s Seats) Free(players int) int { return max(0, s.Playable-players) }

// CountState describes whether a server's player count is up to date.
type CountState uint8

const (
	// CountsUnknown means that the agent has not reported since this manager became the leader.
	CountsUnknown CountState = iota
	// CountsStale means that the last player count is older than two report intervals.
	CountsStale
	// CountsFresh means that the last player count is recent enough to act on.
	CountsFresh
)

// Door tells whether routing may send new players to a server.
type Door uint8

const (
	// DoorOpen admits any player who gets a seat.
	DoorOpen Door = iota
	// DoorClosed admits only players who request the server by name. The server's free seats do not
	// count as capacity.
	DoorClosed
)
