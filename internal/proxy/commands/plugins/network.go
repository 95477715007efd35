// SPDX-License-Identifier: Apache-2.0

package plugins

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/google/uuid"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/players/directory"
	"github.com/spawnery/spawnery-operator/internal/players/staff"
	"github.com/spawnery/spawnery-operator/internal/proxy/commands/bungee"
	"github.com/spawnery/spawnery-operator/internal/proxy/fleet"
	"github.com/spawnery/spawnery-operator/internal/proxy/player"
)

// The handlers in this file may involve players on other proxies. Those requests go through the
// manager and can block, so they run as background tasks. They also count against the rate limit of
// the server connection that carried the plugin message.

// enqueueRemote queues a task that sends requests to other proxies. It refuses the task if the
// server connection has exceeded its rate limit for such requests.
func (h *Handler) enqueueRemote(via player.ServerConn, r bungee.Request, task func(context.Context) result) result {
	if !via.AllowRelayedRequest() {
		return refused
	}
	return h.enqueue(r.Subchannel, task)
}

// relay sends a request to other proxies. Requests keep the order in which plugins sent them.
// noRecipient is the outcome if no other proxy has a recipient. It is done for a request that this
// proxy has already handled in part.
func (h *Handler) relay(via player.ServerConn, r bungee.Request, noRecipient result, request *agentv1alpha1.RelayRequest) result {
	if !via.AllowRelayedRequest() {
		return refused
	}
	call, failure := h.Relay.Start(request)
	if call == nil {
		return relayOutcome(failure, noRecipient)
	}
	outcome := h.enqueue(r.Subchannel, func(ctx context.Context) result { return relayOutcome(fleet.Await(ctx, call), noRecipient) })
	if outcome == refused {
		// The task queue is full, so no task can wait for the result. The request has already been
		// sent.
		call.Forget()
		return done
	}
	return outcome
}

func relayOutcome(response *agentv1alpha1.RelayResponse, noRecipient result) result {
	switch response.GetResult() {
	case agentv1alpha1.Result_RESULT_DONE:
		return done
	case agentv1alpha1.Result_RESULT_NOT_FOUND:
		return noRecipient
	case agentv1alpha1.Result_RESULT_MALFORMED:
		return malformed
	case agentv1alpha1.Result_RESULT_FAILED:
		return unreachable
	case agentv1alpha1.Result_RESULT_REFUSED, agentv1alpha1.Result_RESULT_TOO_OFTEN, agentv1alpha1.Result_RESULT_UNSPECIFIED:
	}
	return refused
}

func byName(name string) *agentv1alpha1.Player { return &agentv1alpha1.Player{Name: name} }

func (h *Handler) connectOther(via player.ServerConn, r bungee.Request) result {
	if p := h.Roster.Named(r.Player); p != nil {
		return h.send(p, r)
	}
	return h.relay(via, r, notFound, &agentv1alpha1.RelayRequest{Request: &agentv1alpha1.RelayRequest_SendPlayer{
		SendPlayer: &agentv1alpha1.SendPlayer{Player: byName(r.Player), To: r.Target},
	}})
}

func (h *Handler) ipOther(via player.ServerConn, r bungee.Request) result {
	if p := h.Roster.Named(r.Player); p != nil {
		return h.respond(via, bungee.IPOtherResponse(p.Profile().Name, p.RemoteAddr()))
	}
	return h.enqueueRemote(via, r, func(ctx context.Context) result {
		entry := h.findRemotePlayer(ctx, r.Player)
		if entry == nil {
			return notFound
		}
		from, response := h.Relay.FindAddress(ctx, entry.GetPlayer())
		if !from.IsValid() {
			return relayOutcome(response, notFound)
		}
		return h.respond(via, bungee.IPOtherResponse(entry.GetPlayer().GetName(), from))
	})
}

func (h *Handler) uuidOther(via player.ServerConn, r bungee.Request) result {
	if p := h.Roster.Named(r.Player); p != nil {
		return h.respond(via, bungee.UUIDOtherResponse(p.Profile().Name, p.Profile().ID))
	}
	return h.enqueueRemote(via, r, func(ctx context.Context) result {
		entry := h.findRemotePlayer(ctx, r.Player)
		id, err := uuid.FromBytes(entry.GetPlayer().GetUuid())
		if err != nil {
			return notFound
		}
		return h.respond(via, bungee.UUIDOtherResponse(entry.GetPlayer().GetName(), id))
	})
}

func (h *Handler) getPlayerServer(via player.ServerConn, r bungee.Request) result {
	if p := h.Roster.Named(r.Player); p != nil {
		return h.respond(via, bungee.GetPlayerServerResponse(r.Player, p.Server()))
	}
	return h.enqueueRemote(via, r, func(ctx context.Context) result {
		return h.respond(via, bungee.GetPlayerServerResponse(r.Player, h.findRemotePlayer(ctx, r.Player).GetServer()))
	})
}

// findRemotePlayer returns the player with that name on another proxy, or nil.
func (h *Handler) findRemotePlayer(ctx context.Context, name string) *agentv1alpha1.RosterEntry {
	for _, entry := range h.Relay.RemotePlayers(ctx) {
		if strings.EqualFold(entry.GetPlayer().GetName(), name) {
			return entry
		}
	}
	return nil
}

func (h *Handler) playerList(via player.ServerConn, r bungee.Request) result {
	target, known := h.resolveTarget(r.Target)
	if r.Target == bungee.All {
		target, known = bungee.All, true
	}
	if !known {
		return notFound
	}
	servers := h.serversOf(target)
	return h.enqueueRemote(via, r, func(ctx context.Context) result {
		included := func(server string) bool { return target == bungee.All || slices.Contains(servers, server) }
		names := map[string]struct{}{}
		for _, entry := range h.Relay.RemotePlayers(ctx) {
			// Skip a remote entry if the player is also on this proxy's roster. The player has just
			// moved here, so the remote entry is outdated.
			if included(entry.GetServer()) && h.Roster.Named(entry.GetPlayer().GetName()) == nil {
				names[entry.GetPlayer().GetName()] = struct{}{}
			}
		}
		for _, p := range h.Roster.All() {
			if included(p.Server()) {
				names[p.Profile().Name] = struct{}{}
			}
		}
		return h.respond(via, bungee.PlayerListResponse(target, slices.Sorted(maps.Keys(names))))
	})
}

func (h *Handler) message(via player.ServerConn, r bungee.Request) result {
	line, err := parseText(r)
	if err != nil {
		return malformed
	}
	chat := &agentv1alpha1.TellPlayers{Text: line.JSON(staff.TextProtocol)}
	if r.Player == bungee.All {
		if !h.Broadcasts.AllowN(h.Clock.Now(), 1) {
			return refused
		}
		h.Roster.Broadcast(line)
		return h.relay(via, r, done, &agentv1alpha1.RelayRequest{Request: &agentv1alpha1.RelayRequest_TellPlayers{TellPlayers: chat}})
	}
	if p := h.Roster.Named(r.Player); p != nil {
		p.QueueChat(line)
		return done
	}
	chat.Player = byName(r.Player)
	return h.relay(via, r, notFound, &agentv1alpha1.RelayRequest{Request: &agentv1alpha1.RelayRequest_TellPlayers{TellPlayers: chat}})
}

func (h *Handler) kick(via player.ServerConn, r bungee.Request) result {
	reason, err := parseText(r)
	if err != nil {
		return malformed
	}
	if p := h.Roster.Named(r.Player); p != nil {
		return h.enqueue(r.Subchannel, func(context.Context) result {
			p.Disconnect(reason)
			return done
		})
	}
	return h.relay(via, r, notFound, &agentv1alpha1.RelayRequest{Request: &agentv1alpha1.RelayRequest_DisconnectPlayer{
		DisconnectPlayer: &agentv1alpha1.DisconnectPlayer{Player: byName(r.Player), Reason: reason.JSON(staff.TextProtocol)},
	}})
}

func (h *Handler) forwardToPlayer(via player.ServerConn, r bungee.Request) result {
	if len(r.Payload) > bungee.MaxMessage {
		return refused
	}
	payload := &agentv1alpha1.PluginPayload{Player: byName(r.Player), Payload: slices.Clone(r.Payload)}
	if h.Roster.Named(r.Player) == nil {
		return h.relay(via, r, notFound, &agentv1alpha1.RelayRequest{Request: &agentv1alpha1.RelayRequest_PluginPayload{PluginPayload: payload}})
	}
	if !h.Roster.Deliver(payload) {
		return notFound
	}
	return done
}

func (h *Handler) forward(via player.ServerConn, r bungee.Request) result {
	if len(r.Payload) > bungee.MaxMessage {
		return refused
	}
	servers, known := h.forwardTargets(via, r.Target)
	if !known {
		return notFound
	}
	payload := &agentv1alpha1.PluginPayload{Payload: slices.Clone(r.Payload)}
	carriers := h.Roster.Carriers()
	for _, server := range servers {
		if carrier, ok := carriers[server]; !ok || !carrier.Send(payload.Payload) {
			payload.Servers = append(payload.Servers, server)
		}
	}
	request := &agentv1alpha1.RelayRequest{Request: &agentv1alpha1.RelayRequest_PluginPayload{PluginPayload: payload}}
	switch len(payload.Servers) {
	case 0:
		return done
	case len(servers):
		return h.relay(via, r, notFound, request)
	}
	return h.relay(via, r, done, request)
}

// forwardTargets returns the servers that a Forward message is addressed to, and whether its target
// exists. If the target is ALL, ONLINE or a group, the sending server is left out.
func (h *Handler) forwardTargets(via player.ServerConn, target string) ([]string, bool) {
	var servers []string
	if target == bungee.All || target == bungee.Online {
		servers = directory.Names(h.Store.View().All())
	} else {
		name, known := h.resolveTarget(target)
		if servers = h.serversOf(name); !known || slices.Equal(servers, []string{name}) {
			return servers, known
		}
	}
	return slices.DeleteFunc(servers, func(server string) bool { return server == via.Server() }), true
}
