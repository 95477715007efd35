// SPDX-License-Identifier: Apache-2.0

package pluginapi

import "github.com/google/uuid"

const (
	// maxRosterBytes limits the size of the body of PUT /v1/players.
	maxRosterBytes = 256 << 10
	// maxNameLength limits the length of a player name. It is higher than the game's own limit.
	maxNameLength = 64
)

// Roster is the body of PUT /v1/players.
type Roster struct {
	// Players lists all online players.
	Players []Player `json:"players"`
}

// Player is one online player.
type Player struct {
	Name string `json:"name"`
	// UUID is optional. Without it, the player is matched by name.
	UUID string `json:"uuid,omitempty"`
}

func servePlayers(c call) (any, error) {
	var body Roster
	if err := c.readBody(&body, maxRosterBytes); err != nil {
		return nil, err
	}
	if err := body.validate(); err != nil {
		return nil, err
	}
	if err := c.agent.ReportPlayers(body.Players); err != nil {
		return nil, err
	}
	return serveSelf(c)
}

func (r *Roster) validate() error {
	for _, player := range r.Players {
		if player.Name == "" || len(player.Name) > maxNameLength {
			return badRequest("invalid player name %q: a name must have 1 to %d characters", player.Name, maxNameLength)
		}
		if player.UUID == "" {
			continue
		}
		if _, err := uuid.Parse(player.UUID); err != nil {
			return badRequest("player %s has the invalid uuid %q: omit the field if the UUID is unknown", player.Name, player.UUID)
		}
	}
	return nil
}
