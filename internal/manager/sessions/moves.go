// SPDX-License-Identifier: Apache-2.0

package sessions

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/types"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
)

// maxConcurrentMoves limits the concurrent moves of one request.
const maxConcurrentMoves = 32

// MovePlayers orders proxies to move players and waits for the results. It returns the response and
// the players that were moved.
func (s *Store) MovePlayers(ctx context.Context, request Request) (*agentv1alpha1.CommandResponse, []*agentv1alpha1.Player) {
	s.resolveDestination(ctx, request)
	moves, response := s.planMoves(request)
	if response != nil {
		return response, nil
	}
	response = &agentv1alpha1.CommandResponse{Result: agentv1alpha1.Result_RESULT_DONE}
	var (
		mu      sync.Mutex
		moved   []*agentv1alpha1.Player
		running sync.WaitGroup
		slots   = make(chan struct{}, maxConcurrentMoves)
	)
	for _, move := range moves {
		slots <- struct{}{} // This cannot block forever, because every move returns when ctx is done.
		running.Go(func() {
			defer func() { <-slots }()
			result := &agentv1alpha1.ConnectResult{Result: agentv1alpha1.Result_RESULT_FAILED, Detail: "timed out before all players were moved"}
			if ctx.Err() == nil {
				result = s.executeConnect(ctx, move)
			}
			mu.Lock()
			defer mu.Unlock()
			if result.GetResult() == agentv1alpha1.Result_RESULT_DONE {
				moved = append(moved, move.order.GetPlayer())
				return
			}
			response.Stayed++
			response.Detail = result.GetDetail()
			if len(moves) == 1 {
				response.Result = result.GetResult()
			}
		})
	}
	running.Wait()
	response.Moved = int32(len(moved))
	return response, moved
}

// planMoves returns the moves for a request. If there are none, it returns a response that explains
// why.
func (s *Store) planMoves(request Request) ([]*pendingConnect, *agentv1alpha1.CommandResponse) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	spec := request.Cloud.GetMovePlayers()
	dir := s.networks[request.Proxy.network()].directory
	if !dir.hasTarget(spec.GetTo()) {
		return nil, noMoveResponse(agentv1alpha1.Result_RESULT_NOT_FOUND, unknownTarget(spec.GetTo()))
	}
	if refusal := dir.refuseIfGameAuthenticates(spec.GetServer()); refusal != nil {
		return nil, noMoveResponse(refusal.GetResult(), refusal.GetDetail())
	}
	var moves []*pendingConnect
	var alreadyThere bool
	var refusal string
	for _, entry := range s.visiblePlayers(request.Proxy, spec) {
		switch {
		case dir.matchesTarget(entry.serverName(), spec.GetTo()):
			alreadyThere = true
		case entry.server == nil:
		case entry.proxy.pod.Outdated:
			refusal = entry.proxy.outdatedRefusal()
		default:
			id := fmt.Sprintf("%s/%s/%d", request.Proxy.UID, request.Cloud.GetId(), len(moves))
			moves = append(moves, newConnect(entry, &agentv1alpha1.ConnectOrder{Id: id, To: spec.GetTo(), SkipQueue: true}))
		}
	}
	switch {
	case len(moves) > 0:
		return moves, nil
	case refusal != "":
		return nil, noMoveResponse(agentv1alpha1.Result_RESULT_REFUSED, refusal)
	case alreadyThere:
		return nil, noMoveResponse(agentv1alpha1.Result_RESULT_DONE, "the selected players are already on "+spec.GetTo())
	case spec.GetPlayer() != nil:
		return nil, noMoveResponse(agentv1alpha1.Result_RESULT_NOT_FOUND, fmt.Sprintf("player %s was not found on any server", describePlayer(spec.GetPlayer())))
	}
	return nil, noMoveResponse(agentv1alpha1.Result_RESULT_NOT_FOUND, "there are no players to move")
}

func noMoveResponse(verdict agentv1alpha1.Result, detail string) *agentv1alpha1.CommandResponse {
	return &agentv1alpha1.CommandResponse{Result: verdict, Detail: detail}
}

// visiblePlayers returns the selected players, except those that other proxies have on servers outside
// the requester's scope.
func (s *Store) visiblePlayers(requester ProxyPod, spec *agentv1alpha1.MovePlayers) []*rosterEntry {
	allowed := s.scopeOf(requester)
	return slices.DeleteFunc(s.index.selectPlayers(requester.network(), spec), func(entry *rosterEntry) bool {
		return entry.proxy.pod.UID != requester.UID && allowed.hides(entry)
	})
}

// selectPlayers returns the players that a request selects, on the connected proxies of a network.
func (x *index) selectPlayers(network types.NamespacedName, spec *agentv1alpha1.MovePlayers) []*rosterEntry {
	var selected []*rosterEntry
	at := x.findPlace(types.NamespacedName{Namespace: network.Namespace, Name: spec.GetServer()})
	for p := range x.connectedProxies(network) {
		switch entry := p.roster.find(spec.GetPlayer()); {
		case entry != nil:
			selected = append(selected, entry)
		case spec.GetEverybody() != nil:
			selected = slices.AppendSeq(selected, maps.Values(p.roster.byKey))
		case at != nil:
			selected = append(selected, slices.DeleteFunc(slices.Clone(at.entries), func(e *rosterEntry) bool { return e.proxy != p })...)
		}
	}
	return selected
}
