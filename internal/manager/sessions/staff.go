// SPDX-License-Identifier: Apache-2.0

package sessions

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"k8s.io/utils/ptr"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/players/staff"
)

// RunStaffCommand carries out a command of package staff, and waits for the proxies until ctx ends. The
// response is DONE if there was an attempt, even if it has reached no player.
func (s *Store) RunStaffCommand(ctx context.Context, request Request) *agentv1alpha1.CommandResponse {
	command, player, text := staff.FromChannel(request.Cloud)
	relayed, err := command.ToProxy(player, text)
	if err != nil {
		return cloudResponse(request.Cloud, agentv1alpha1.Result_RESULT_MALFORMED, err.Error())
	}
	relayed.Id = fmt.Sprintf("cloud/%s/%s", request.Proxy.UID, request.Cloud.GetId())
	var result staff.Result
	response, recipients := s.startStaffCommand(request, relayed, &result)
	command.Run(ctx, recipients, &result)
	response.Reached = int32(result.Reached)
	for _, missed := range result.Unreached {
		response.Unreached = append(response.Unreached, &agentv1alpha1.UnreachedPlayers{
			Players: int32(missed.Players), Names: missed.Names[:min(len(missed.Names), staff.MaxNames)], Detail: missed.Cause,
		})
	}
	return response
}

// startStaffCommand relays a request to the proxies of its players. The manager cannot reach the games, so their players go into result.
func (s *Store) startStaffCommand(from Request, relayed *agentv1alpha1.RelayRequest, result *staff.Result) (*agentv1alpha1.CommandResponse, []staff.Recipient) {
	s.mu.Lock()
	defer s.mu.Unlock()
	var recipients []staff.Recipient
	if command, player, _ := staff.FromChannel(from.Cloud); command.OnePlayer {
		response, entries := s.locate(from.Proxy, player)
		if at := response.GetLocation(); at != nil && len(entries) == 0 {
			result.Miss(staff.GameAuthenticates(at.GetServer()), 1, at.GetPlayer().GetName())
		}
		for _, entry := range entries {
			recipients = append(recipients, s.relayTo(entry.proxy, from, relayed, entry))
		}
		return response, recipients
	}
	for _, world := range s.gameWorlds(from.Proxy) {
		result.Miss(staff.GameAuthenticates(world.server.GetName()), world.players, world.names()...)
	}
	for _, p := range s.proxiesOf(from.Proxy) {
		// Only the caller can tell whether a disconnected proxy without players still runs.
		if p.connected() || len(p.roster.byKey) > 0 {
			recipients = append(recipients, s.relayTo(p, from, relayed, slices.Collect(maps.Values(p.roster.byKey))...))
		}
	}
	return &agentv1alpha1.CommandResponse{Result: agentv1alpha1.Result_RESULT_DONE}, recipients
}

// relayTo queues a request for some players of a proxy, so that Send only waits. The caller holds the lock.
func (s *Store) relayTo(to *proxy, from Request, request *agentv1alpha1.RelayRequest, players ...*rosterEntry) staff.Recipient {
	name, responses, allowed := to.pod.Pod.Name, make(chan *agentv1alpha1.RelayResponse, 1), s.scopeOf(from.Proxy)
	var visible []string
	for _, entry := range slices.DeleteFunc(slices.Clone(players), allowed.hides) {
		visible = append(visible, entry.name)
	}
	if !to.connected() {
		responses <- relayFailure(agentv1alpha1.Result_RESULT_FAILED, staff.NotConnected(name))
	} else if failure := to.relay.addPending(request, relayOrigin{at: s.clock.Now(), result: responses}); failure != nil {
		responses <- failure
	}
	return staff.Recipient{Players: len(players), Names: visible, Send: func(ctx context.Context) (staff.Result, error) {
		response := awaitRelayed(ctx, name, responses)
		// A proxy counts only the players of an announcement.
		result := staff.Result{Reached: int(ptr.Deref(response.Reached, int32(len(players))))}
		switch missed := response.GetMissed(); {
		case response.GetResult() == agentv1alpha1.Result_RESULT_NOT_FOUND:
			return result, errors.New("the player has just left proxy " + name)
		case response.GetResult() != agentv1alpha1.Result_RESULT_DONE:
			return result, errors.New(response.GetDetail())
		case len(missed) > 0:
			result.Miss(staff.NotReading, len(missed), keep(missed, func(player string) bool { return slices.Contains(visible, player) })...)
		}
		return result, nil
	}}
}

// awaitRelayed returns a proxy's response. One that has arrived counts even if ctx has ended.
func awaitRelayed(ctx context.Context, proxy string, responses chan *agentv1alpha1.RelayResponse) *agentv1alpha1.RelayResponse {
	select {
	case response := <-responses:
		return response
	case <-ctx.Done():
	}
	if len(responses) > 0 {
		return <-responses
	}
	return relayFailure(agentv1alpha1.Result_RESULT_FAILED, "proxy "+proxy+" did not respond in time, but may still carry out the command")
}
