// SPDX-License-Identifier: Apache-2.0

package adminsocket

import (
	"github.com/spawnery/spawnery-operator/internal/channel/admin"
	"github.com/spawnery/spawnery-operator/internal/players/notices"
)

// kick disconnects a player, and returns where the player was.
func (s *Server) kick(request admin.Request) ([]admin.Player, error) {
	reason, err := notices.Kick(request.Text)
	if err != nil {
		return nil, err
	}
	p := s.findPlayer(request.Player)
	if p == nil {
		return nil, errLeft
	}
	before := s.listPlayers(request)
	s.Log.Info("an administrator kicks a player", "by", notices.Clean(request.By), "player", p.Profile().Name, "text", notices.Clean(request.Text))
	return before, p.Kick(reason)
}

// announce shows a message to all players, and returns them. Those who do not get it have a Problem.
func (s *Server) announce(request admin.Request) ([]admin.Player, error) {
	line, err := notices.Announcement(request.Text)
	if err != nil {
		return nil, err
	}
	s.Log.Info("an administrator makes an announcement", "by", notices.Clean(request.By), "text", notices.Clean(request.Text))
	players := s.listPassed(admin.Request{})
	for i := range players {
		players[i].Problem = notices.GameAuthenticates(players[i].Server)
	}
	for _, p := range s.Roster.All() {
		entry := admin.Player{Name: p.Profile().Name, UUID: p.Profile().ID.String()}
		if !p.Announce(line) {
			entry.Problem = notices.NotReading
		}
		players = append(players, entry)
	}
	return players, nil
}
