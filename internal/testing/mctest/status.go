// SPDX-License-Identifier: Apache-2.0

package mctest

import (
	"encoding/json"
	"fmt"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

// maxSample is the maximum number of player names in a status response.
const maxSample = 12

// serveStatus responds to a server list ping.
func (p *session) serveStatus() error {
	p.inbound = protocol.StateStatus
	if p.server.settings.Status == IgnoreStatus {
		return nil
	}
	for {
		id, payload, err := p.read()
		if err != nil {
			return err
		}
		switch id {
		case protocol.StatusRequest:
			response := p.server.statusJSON(p.handshake.Protocol)
			if err := p.conn.WritePacket(protocol.StatusResponse, protocol.NewWriter().String(response).Bytes()); err != nil {
				return err
			}
		case protocol.StatusPing:
			return p.conn.WritePacket(protocol.StatusPong, payload)
		default:
			return fmt.Errorf("%w: packet %#x in status", protocol.ErrMalformed, id)
		}
	}
}

// statusJSON builds the status response. It reports the client's version if that is supported, and
// the newest version otherwise.
func (s *Server) statusJSON(version int32) string {
	row, ok := s.protocols.Lookup(version)
	if !ok {
		row = s.protocols.Newest()
	}
	sample := []map[string]string{}
	for _, profile := range s.Players() {
		if len(sample) < maxSample {
			sample = append(sample, map[string]string{"name": profile.Name, "id": profile.ID.String()})
		}
	}
	// Strings and numbers can always be encoded.
	response, _ := json.Marshal(map[string]any{
		"version":     map[string]any{"name": "Double " + row.Releases[len(row.Releases)-1], "protocol": row.Number},
		"players":     map[string]any{"max": s.settings.MaxPlayers, "online": s.playerCount(), "sample": sample},
		"description": map[string]any{"text": s.settings.Name},
	})
	return string(response)
}
