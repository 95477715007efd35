// SPDX-License-Identifier: Apache-2.0

package adminsocket

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/google/uuid"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/admin"
	"github.com/spawnery/spawnery-operator/internal/players/permissions"
	"github.com/spawnery/spawnery-operator/internal/proxy/commands"
	"github.com/spawnery/spawnery-operator/internal/proxy/commands/bridge"
)

// partyTimeout limits the wait for the manager, and leaves time to respond.
const partyTimeout = timeout - time.Second

// sendParty lets the manager move a party, and returns its players. A player has a Server only after
// arriving there.
func (s *Server) sendParty(ctx context.Context, request admin.Request) ([]admin.Player, error) {
	party := &agentv1alpha1.Party{}
	for _, text := range request.Party {
		id, err := uuid.Parse(text)
		if err != nil {
			return nil, fmt.Errorf("reading the UUID %q: %w", text, err)
		}
		party.Players = append(party.Players, &agentv1alpha1.Player{Uuid: id[:]})
	}
	s.Log.Info("an administrator sends a party", "players", request.Party, "to", request.To)
	move := &agentv1alpha1.MovePlayers{Who: &agentv1alpha1.MovePlayers_Party{Party: party}, To: request.To}
	ctx, cancel := context.WithTimeout(ctx, partyTimeout)
	defer cancel()
	manager := &bridge.Manager{Channel: s.Manager}
	response, err := manager.Ask(ctx, permissions.Player{}, &agentv1alpha1.CommandRequest{Request: &agentv1alpha1.CommandRequest_MovePlayers{MovePlayers: move}})
	switch {
	case errors.Is(err, commands.ErrNoManager):
		return nil, errors.New("moving a party requires the manager, but no manager is connected; run kubectl spawnery doctor")
	case err != nil:
		return nil, fmt.Errorf("the manager did not respond, and the party may still be moved: %w", err)
	case response.GetResult() != agentv1alpha1.Result_RESULT_DONE:
		return nil, fmt.Errorf("nobody was moved: %s", response.GetDetail())
	}
	result := response.GetParty()
	var players []admin.Player
	for _, member := range result.GetMembers() {
		id, _ := uuid.FromBytes(member.GetPlayer().GetUuid()) // The manager has found the player by this UUID.
		p := admin.Player{Name: member.GetPlayer().GetName(), UUID: id.String(), Problem: member.GetDetail()}
		if result.GetServer() == "" {
			p.WaitingFor = request.To
		} else if member.GetResult() == agentv1alpha1.Result_RESULT_DONE {
			p.Server, p.Group = result.GetServer(), s.Store.View().GroupOf(result.GetServer())
		}
		players = append(players, p)
	}
	return players, nil
}
