// SPDX-License-Identifier: Apache-2.0

package sessions

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/types"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
)

// pendingConnect is an order to move a player that has no result yet.
type pendingConnect struct {
	order  *agentv1alpha1.ConnectOrder
	sentOn *connection
	// result has a buffer of one, so sending the result never blocks.
	result chan *agentv1alpha1.ConnectResult
}

// recentMoveRetention is how long a server's move order is remembered.
const recentMoveRetention = time.Minute

// recentMove is a move that a server requested recently.
type recentMove struct {
	player *agentv1alpha1.Player
	to     string
	at     time.Time
}

// Connect orders the player's proxy to move the player from the requesting server to another server
// or group, and waits for the result. It returns the response and the moved player, or nil if no
// player was moved. If the same server has already moved the player there, the request succeeds
// without a move.
func (s *Store) Connect(ctx context.Context, request Request) (*agentv1alpha1.Answer, *agentv1alpha1.Player) {
	holder, pending, response := s.queueConnect(request)
	if response != nil {
		return response, nil
	}
	defer s.removeConnect(holder, pending)
	select {
	case result := <-pending.result:
		var moved *agentv1alpha1.Player
		if result.GetVerdict() == agentv1alpha1.Verdict_VERDICT_DONE {
			moved = pending.order.GetPlayer()
		}
		return &agentv1alpha1.Answer{Verdict: result.GetVerdict(), Detail: result.GetDetail()}, moved
	case <-ctx.Done():
		return &agentv1alpha1.Answer{
			Verdict: agentv1alpha1.Verdict_VERDICT_FAILED,
			Detail:  fmt.Sprintf("proxy %s did not confirm the move in time; the player may still be moved", holder.pod.Pod.Name),
		}, nil
	}
}

// queueConnect queues the connect order. If no order is needed or possible, it returns the response
// instead.
func (s *Store) queueConnect(request Request) (*proxy, *pendingConnect, *agentv1alpha1.Answer) {
	s.mu.Lock()
	defer s.mu.Unlock()
	spec := request.Ask.GetConnect()
	network := types.NamespacedName{Namespace: request.Pod.Server.Namespace, Name: request.Pod.Network}
	dir, to, from := s.directories[network], spec.GetTo(), request.Pod.Server.Name
	if !dir.hasTarget(to) {
		return connectResponse(agentv1alpha1.Verdict_VERDICT_NOT_FOUND, fmt.Sprintf("there is no server and no group %q in this network", to))
	}
	holder, entry := s.findPlayer(network, spec.GetPlayer())
	current, requester := entry.serverName(), s.servers[request.Pod.UID]
	switch {
	case current != from && dir.matchesTarget(current, to) && requester.requestedMove(spec, s.clock.Now()):
		return connectResponse(agentv1alpha1.Verdict_VERDICT_DONE, "the player is already there")
	case holder == nil || current != from:
		return connectResponse(agentv1alpha1.Verdict_VERDICT_NOT_FOUND, fmt.Sprintf("player %s was not found on %s", describePlayer(spec.GetPlayer()), from))
	case to == from:
		return connectResponse(agentv1alpha1.Verdict_VERDICT_REFUSED, "the player is already on "+from)
	case !slices.Contains(holder.capabilities, agentv1alpha1.CapabilityConnect):
		return connectResponse(agentv1alpha1.Verdict_VERDICT_REFUSED, holder.tooOldToMove())
	}
	pending := &pendingConnect{
		order: &agentv1alpha1.ConnectOrder{
			Id: string(request.Pod.UID) + "/" + request.Ask.GetId(), Player: entry.identity(), From: from, To: to,
		},
		result: make(chan *agentv1alpha1.ConnectResult, 1),
	}
	holder.connects = append(holder.connects, pending)
	holder.notify()
	requester.recordMove(pending.order, s.clock.Now())
	return holder, pending, nil
}

// tooOldToMove returns the message for a proxy that is too old for connect orders.
func (p *proxy) tooOldToMove() string {
	return fmt.Sprintf("proxy %s (version %s) is too old to move players on request; this will work after the proxy is replaced", p.pod.Pod.Name, p.version)
}

// recordMove remembers a move. The rate limit on requests bounds the length of the list.
func (s *server) recordMove(order *agentv1alpha1.ConnectOrder, now time.Time) {
	if s == nil {
		return // The pod was deleted in the meantime.
	}
	s.recentMoves = slices.DeleteFunc(s.recentMoves, func(move recentMove) bool { return now.Sub(move.at) >= recentMoveRetention })
	s.recentMoves = append(s.recentMoves, recentMove{order.GetPlayer(), order.GetTo(), now})
}

// requestedMove reports whether the server requested this move recently. Only then may the response
// say that the player is already at the target. Otherwise a server could find out where any player
// is.
func (s *server) requestedMove(spec *agentv1alpha1.Connect, now time.Time) bool {
	return s != nil && slices.ContainsFunc(s.recentMoves, func(move recentMove) bool {
		return now.Sub(move.at) < recentMoveRetention && move.to == spec.GetTo() && matchesPlayer(move.player, spec.GetPlayer())
	})
}

// hasTarget reports whether the directory contains a server or group with the given name.
func (d *directory) hasTarget(target string) bool {
	return d.entry(target) != nil || d != nil && slices.ContainsFunc(d.groups, func(group *agentv1alpha1.DirectoryGroup) bool {
		return group.GetName() == target
	})
}

// matchesTarget reports whether server is the target, or belongs to the target group.
func (d *directory) matchesTarget(server, target string) bool {
	return server != "" && (server == target || d.entry(server).GetGroup() == target)
}

func connectResponse(verdict agentv1alpha1.Verdict, detail string) (*proxy, *pendingConnect, *agentv1alpha1.Answer) {
	return nil, nil, &agentv1alpha1.Answer{Verdict: verdict, Detail: detail}
}

// findPlayer returns the connected proxy that has the player, and the player's roster entry.
func (s *Store) findPlayer(network types.NamespacedName, player *agentv1alpha1.Player) (*proxy, *rosterEntry) {
	for p := range s.proxiesIn(network.Namespace) {
		if p.pod.Network != network.Name || !p.connected() {
			continue
		}
		if entry := p.roster.find(player); entry != nil {
			return p, entry
		}
	}
	return nil, nil
}

// matchesPlayer reports whether a player matches the selector. It compares UUIDs if the selector
// has a UUID. Otherwise it compares names and ignores case, because game servers also ignore case.
func matchesPlayer(player, selector *agentv1alpha1.Player) bool {
	if len(selector.GetUuid()) > 0 {
		return bytes.Equal(player.GetUuid(), selector.GetUuid())
	}
	return selector.GetName() != "" && strings.EqualFold(player.GetName(), selector.GetName())
}

// describePlayer returns the text that identifies a player in a message.
func describePlayer(player *agentv1alpha1.Player) string {
	if player.GetName() == "" {
		return "with that UUID"
	}
	return fmt.Sprintf("%q", player.GetName())
}

func (s *Store) removeConnect(holder *proxy, pending *pendingConnect) {
	s.mu.Lock()
	defer s.mu.Unlock()
	holder.connects = slices.DeleteFunc(holder.connects, func(other *pendingConnect) bool { return other == pending })
}

// pickConnect returns the next connect order that this session has not sent.
func (s *ProxySession) pickConnect() *agentv1alpha1.ConnectOrder {
	for _, pending := range s.proxy.connects {
		if pending.sentOn != s.connection {
			pending.sentOn = s.connection
			return pending.order
		}
	}
	return nil
}

func (p *proxy) handleConnectResult(result *agentv1alpha1.ConnectResult) {
	for _, pending := range p.connects {
		if pending.order.GetId() != result.GetId() {
			continue
		}
		select {
		case pending.result <- result:
		default: // Ignore a duplicate result.
		}
	}
}
