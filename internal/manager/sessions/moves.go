// SPDX-License-Identifier: Apache-2.0

package sessions

import (
	"context"
	"fmt"
	"iter"
	"maps"
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/types"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
)

// maxConcurrentMoves limits the concurrent moves of one request.
const maxConcurrentMoves = 32

// connectedProxies yields the connected proxies of the pod's network that have sent a report.
func (s *Store) connectedProxies(pod ProxyPod) iter.Seq[*proxy] {
	return func(yield func(*proxy) bool) {
		for p := range s.proxiesIn(pod.Pod.Namespace) {
			if p.connected() && p.pod.Network == pod.Network && !yield(p) {
				return
			}
		}
	}
}

// plannedMove is a connect order together with the proxy that must execute it.
type plannedMove struct {
	proxy   *proxy
	connect *pendingConnect
}

// MovePlayers orders proxies to move players and waits for the results. It returns the response and
// the players that were moved.
func (s *Store) MovePlayers(ctx context.Context, request Request) (*agentv1alpha1.CloudAnswer, []*agentv1alpha1.Player) {
	moves, response := s.planMoves(request)
	if response != nil {
		return response, nil
	}
	response = &agentv1alpha1.CloudAnswer{Verdict: agentv1alpha1.Verdict_VERDICT_DONE}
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
			result := s.executeMove(ctx, move)
			mu.Lock()
			defer mu.Unlock()
			if result.GetVerdict() == agentv1alpha1.Verdict_VERDICT_DONE {
				moved = append(moved, move.connect.order.GetPlayer())
				return
			}
			response.Stayed++
			response.Detail = result.GetDetail()
			if len(moves) == 1 {
				response.Verdict = result.GetVerdict()
			}
		})
	}
	running.Wait()
	response.Moved = int32(len(moved))
	return response, moved
}

// executeMove sends one order and waits for its result.
func (s *Store) executeMove(ctx context.Context, move plannedMove) *agentv1alpha1.ConnectResult {
	timeout := &agentv1alpha1.ConnectResult{
		Verdict: agentv1alpha1.Verdict_VERDICT_FAILED,
		Detail:  fmt.Sprintf("proxy %s did not confirm the move in time; the player may still be moved", move.proxy.pod.Pod.Name),
	}
	if ctx.Err() != nil {
		timeout.Detail = "timed out before all players were moved"
		return timeout
	}
	s.mu.Lock()
	move.proxy.connects = append(move.proxy.connects, move.connect)
	move.proxy.notify()
	s.mu.Unlock()
	defer s.removeConnect(move.proxy, move.connect)
	select {
	case result := <-move.connect.result:
		return result
	case <-ctx.Done():
		return timeout
	}
}

// planMoves returns the moves for a request. If there are none, it returns a response that explains
// why.
func (s *Store) planMoves(request Request) ([]plannedMove, *agentv1alpha1.CloudAnswer) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	spec := request.Cloud.GetMovePlayers()
	dir := s.directories[types.NamespacedName{Namespace: request.Proxy.Pod.Namespace, Name: request.Proxy.Network}]
	if !dir.hasTarget(spec.GetTo()) {
		return nil, noMoveResponse(agentv1alpha1.Verdict_VERDICT_NOT_FOUND, fmt.Sprintf("there is no server and no group %q in this network", spec.GetTo()))
	}
	var moves []plannedMove
	var alreadyThere bool
	var outdated *proxy
	for _, entry := range s.selectPlayers(request.Proxy, spec) {
		switch {
		case dir.matchesTarget(entry.serverName(), spec.GetTo()):
			alreadyThere = true
		case entry.server == nil:
		case !slices.Contains(entry.proxy.capabilities, agentv1alpha1.CapabilityConnect):
			outdated = entry.proxy
		default:
			moves = append(moves, plannedMove{entry.proxy, &pendingConnect{
				order: &agentv1alpha1.ConnectOrder{
					Id:     fmt.Sprintf("%s/%s/%d", request.Proxy.UID, request.Cloud.GetId(), len(moves)),
					Player: entry.identity(), From: entry.server.name, To: spec.GetTo(), SkipQueue: true,
				},
				result: make(chan *agentv1alpha1.ConnectResult, 1),
			}})
		}
	}
	switch {
	case len(moves) > 0:
		return moves, nil
	case outdated != nil:
		return nil, noMoveResponse(agentv1alpha1.Verdict_VERDICT_REFUSED, outdated.tooOldToMove())
	case alreadyThere:
		return nil, noMoveResponse(agentv1alpha1.Verdict_VERDICT_DONE, "the selected players are already on "+spec.GetTo())
	case spec.GetPlayer() != nil:
		return nil, noMoveResponse(agentv1alpha1.Verdict_VERDICT_NOT_FOUND, fmt.Sprintf("player %s was not found on any server", describePlayer(spec.GetPlayer())))
	}
	return nil, noMoveResponse(agentv1alpha1.Verdict_VERDICT_NOT_FOUND, "there are no players to move")
}

func noMoveResponse(verdict agentv1alpha1.Verdict, detail string) *agentv1alpha1.CloudAnswer {
	return &agentv1alpha1.CloudAnswer{Verdict: verdict, Detail: detail}
}

// selectPlayers returns the players that a request selects, on the connected proxies of the
// requester's network.
func (s *Store) selectPlayers(requester ProxyPod, spec *agentv1alpha1.MovePlayers) []*rosterEntry {
	var selected []*rosterEntry
	at := s.findPlace(types.NamespacedName{Namespace: requester.Pod.Namespace, Name: spec.GetServer()})
	for p := range s.connectedProxies(requester) {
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
