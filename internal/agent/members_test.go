// SPDX-License-Identifier: Apache-2.0

package agent_test

import (
	"errors"
	"testing"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/seatrequest"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
)

func TestPrivateWorldGrantsSeatsOnlyToItsMembers(t *testing.T) {
	p := newPod(t)
	p.spec.Forwarding, p.spec.Title = serverspec.ForwardingNone, "ada"
	manager := p.startManager()
	p.startGame(p.gameSettings())
	p.startAgent()
	p.waitForReady()
	client, address := p.seatClient()
	byName, byUUID := testPlayer(1), testPlayer(2)
	members := []string{byName.Name, byUUID.UUID.String()}
	expect := func(player seatrequest.Player, want seatrequest.Reason) {
		t.Helper()
		request := p.seatRequest(player)
		request.Bypass, request.Way = true, seatrequest.ByName
		_, err := client.Reserve(t.Context(), address, request)
		if refusal, refused := errors.AsType[*seatrequest.Refusal](err); err != nil && (!refused || refusal.Reason != want) || err == nil && want != "" {
			t.Errorf("seat for %s: %v, want the refusal %q", player.Name, err, want)
		}
	}
	apply := func(slots int32, world *agentv1alpha1.PrivateWorld) {
		manager.orders <- settingsOrder(&agentv1alpha1.ServerSettings{MaxPlayers: slots, PrivateWorld: world})
		manager.waitForReport("the settings apply", func(r *agentv1alpha1.ServerReport) bool { return r.GetSlots() == slots })
	}

	// No settings yet, those of an older manager, and those of another world.
	expect(byName, seatrequest.NotMember)
	apply(1, nil)
	expect(byName, seatrequest.NotMember)
	apply(2, &agentv1alpha1.PrivateWorld{Title: "eve", Players: members})
	expect(byName, seatrequest.NotMember)

	apply(3, &agentv1alpha1.PrivateWorld{Title: "ada", Players: members})
	expect(byName, "")
	expect(byUUID, "")
	expect(testPlayer(3), seatrequest.NotMember)

	party := seatrequest.PartyRequest{Server: p.spec.Server, Way: seatrequest.ByName, Players: []seatrequest.Player{byName, testPlayer(3)}}
	_, err := client.ReserveParty(t.Context(), address, party)
	if refusal, refused := errors.AsType[*seatrequest.Refusal](err); !refused || refusal.Reason != seatrequest.NotMember {
		t.Errorf("seats for a party with a stranger: %v, want the refusal NotMember", err)
	}
}
