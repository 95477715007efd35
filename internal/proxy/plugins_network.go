// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/google/uuid"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/proxy/commands/bungee"
	"github.com/spawnery/spawnery-operator/internal/proxy/player"
)

// The handlers in this file may involve players on other proxies. Those requests go through the
// manager and can block, so they run as background tasks. They also count against the rate limit of
// the server connection that carried the plugin message.

// enqueueRemote queues a task that sends requests to other proxies. It refuses the task if the
// server connection has exceeded its rate limit for such requests.
func (h *pluginHandler) enqueueRemote(via player.ServerConn, r bungee.Request, task func(context.Context) pluginOutcome) pluginOutcome {
	if !via.AllowRelayedRequest() {
		return pluginRefused
	}
	return h.enqueue(r.Subchannel, task)
}

// relay sends a request to other proxies. Requests keep the order in which plugins sent them.
func (h *pluginHandler) relay(via player.ServerConn, r bungee.Request, request *agentv1alpha1.Errand) pluginOutcome {
	return h.startRelay(via, r, request, relayOutcome)
}

// relayRemainder relays a request that this proxy has already handled in part. It succeeds even if
// no other proxy has a recipient.
func (h *pluginHandler) relayRemainder(via player.ServerConn, r bungee.Request, request *agentv1alpha1.Errand) pluginOutcome {
	return h.startRelay(via, r, request, func(result *agentv1alpha1.ErrandResult) pluginOutcome {
		if result.GetVerdict() == agentv1alpha1.Verdict_VERDICT_NOT_FOUND {
			return pluginDone
		}
		return relayOutcome(result)
	})
}

func (h *pluginHandler) startRelay(
	via player.ServerConn, r bungee.Request, request *agentv1alpha1.Errand, outcomeFor func(*agentv1alpha1.ErrandResult) pluginOutcome,
) pluginOutcome {
	if !via.AllowRelayedRequest() {
		return pluginRefused
	}
	call, failure := h.proxy.relay.start(request)
	if call == nil {
		return outcomeFor(failure)
	}
	outcome := h.enqueue(r.Subchannel, func(ctx context.Context) pluginOutcome { return outcomeFor(awaitResult(ctx, call)) })
	if outcome == pluginRefused {
		// The task queue is full, so no task can wait for the result. The request has already been
		// sent.
		call.Forget()
		return pluginDone
	}
	return outcome
}

func relayOutcome(result *agentv1alpha1.ErrandResult) pluginOutcome {
	switch result.GetVerdict() {
	case agentv1alpha1.Verdict_VERDICT_DONE:
		return pluginDone
	case agentv1alpha1.Verdict_VERDICT_NOT_FOUND:
		return pluginNotFound
	case agentv1alpha1.Verdict_VERDICT_MALFORMED:
		return pluginMalformed
	case agentv1alpha1.Verdict_VERDICT_FAILED:
		return pluginUnreachable
	case agentv1alpha1.Verdict_VERDICT_REFUSED, agentv1alpha1.Verdict_VERDICT_TOO_OFTEN, agentv1alpha1.Verdict_VERDICT_UNSPECIFIED:
	}
	return pluginRefused
}

func byName(name string) *agentv1alpha1.Player { return &agentv1alpha1.Player{Name: name} }

func (h *pluginHandler) connectOther(via player.ServerConn, r bungee.Request) pluginOutcome {
	if player := h.proxy.roster.findByName(r.Player); player != nil {
		return h.enqueue(r.Subchannel, func(ctx context.Context) pluginOutcome { return switchOutcome(h.switchPlayer(ctx, player, r.Target)) })
	}
	return h.relay(via, r, &agentv1alpha1.Errand{Errand: &agentv1alpha1.Errand_SendPlayer{
		SendPlayer: &agentv1alpha1.SendPlayer{Player: byName(r.Player), To: r.Target},
	}})
}

func (h *pluginHandler) ipOther(via player.ServerConn, r bungee.Request) pluginOutcome {
	if player := h.proxy.roster.findByName(r.Player); player != nil {
		return h.respond(via, bungee.IPOtherResponse(player.Profile().Name, player.RemoteAddr()))
	}
	return h.enqueueRemote(via, r, func(ctx context.Context) pluginOutcome {
		entry := h.findRemotePlayer(ctx, r.Player)
		if entry == nil {
			return pluginNotFound
		}
		result := h.proxy.relay.do(ctx, &agentv1alpha1.Errand{Errand: &agentv1alpha1.Errand_FindPlayer{
			FindPlayer: &agentv1alpha1.FindPlayer{Player: entry.GetPlayer()},
		}})
		from, found := remoteAddress(result)
		if !found {
			return relayOutcome(result)
		}
		return h.respond(via, bungee.IPOtherResponse(entry.GetPlayer().GetName(), from))
	})
}

func (h *pluginHandler) uuidOther(via player.ServerConn, r bungee.Request) pluginOutcome {
	if player := h.proxy.roster.findByName(r.Player); player != nil {
		return h.respond(via, bungee.UUIDOtherResponse(player.Profile().Name, player.Profile().ID))
	}
	return h.enqueueRemote(via, r, func(ctx context.Context) pluginOutcome {
		entry := h.findRemotePlayer(ctx, r.Player)
		id, err := uuid.FromBytes(entry.GetPlayer().GetUuid())
		if err != nil {
			return pluginNotFound
		}
		return h.respond(via, bungee.UUIDOtherResponse(entry.GetPlayer().GetName(), id))
	})
}

func (h *pluginHandler) getPlayerServer(via player.ServerConn, r bungee.Request) pluginOutcome {
	if player := h.proxy.roster.findByName(r.Player); player != nil {
		return h.respond(via, bungee.GetPlayerServerResponse(r.Player, player.Location().Server))
	}
	return h.enqueueRemote(via, r, func(ctx context.Context) pluginOutcome {
		return h.respond(via, bungee.GetPlayerServerResponse(r.Player, h.findRemotePlayer(ctx, r.Player).GetServer()))
	})
}

// findRemotePlayer returns the player with that name on another proxy, or nil.
func (h *pluginHandler) findRemotePlayer(ctx context.Context, name string) *agentv1alpha1.RosterEntry {
	for _, entry := range h.proxy.relay.remotePlayers(ctx) {
		if strings.EqualFold(entry.GetPlayer().GetName(), name) {
			return entry
		}
	}
	return nil
}

func (h *pluginHandler) playerList(via player.ServerConn, r bungee.Request) pluginOutcome {
	target, known := h.resolveTarget(r.Target)
	if r.Target == bungee.All {
		target, known = bungee.All, true
	}
	if !known {
		return pluginNotFound
	}
	servers := h.serversOf(target)
	return h.enqueueRemote(via, r, func(ctx context.Context) pluginOutcome {
		included := func(server string) bool { return target == bungee.All || slices.Contains(servers, server) }
		names := map[string]struct{}{}
		for _, entry := range h.proxy.relay.remotePlayers(ctx) {
			// Skip a remote entry if the player is also on this proxy's roster. The player has just
			// moved here, so the remote entry is outdated.
			if included(entry.GetServer()) && h.proxy.roster.findByName(entry.GetPlayer().GetName()) == nil {
				names[entry.GetPlayer().GetName()] = struct{}{}
			}
		}
		for _, player := range h.proxy.roster.all() {
			if included(player.Location().Server) {
				names[player.Profile().Name] = struct{}{}
			}
		}
		return h.respond(via, bungee.PlayerListResponse(target, slices.Sorted(maps.Keys(names))))
	})
}

// textProtocol is the Minecraft protocol version in whose JSON format proxies send chat text to
// each other. All proxies support it.
const textProtocol = 766

func (h *pluginHandler) message(via player.ServerConn, r bungee.Request) pluginOutcome {
	line, err := parseText(r)
	if err != nil {
		return pluginMalformed
	}
	chat := &agentv1alpha1.TellPlayers{Text: line.JSON(textProtocol)}
	if r.Player == bungee.All {
		if !h.broadcasts.AllowN(h.proxy.config.Clock.Now(), 1) {
			return pluginRefused
		}
		for _, player := range h.proxy.roster.all() {
			player.QueueChat(line)
		}
		return h.relayRemainder(via, r, &agentv1alpha1.Errand{Errand: &agentv1alpha1.Errand_TellPlayers{TellPlayers: chat}})
	}
	if player := h.proxy.roster.findByName(r.Player); player != nil {
		player.QueueChat(line)
		return pluginDone
	}
	chat.Player = byName(r.Player)
	return h.relay(via, r, &agentv1alpha1.Errand{Errand: &agentv1alpha1.Errand_TellPlayers{TellPlayers: chat}})
}

func (h *pluginHandler) kick(via player.ServerConn, r bungee.Request) pluginOutcome {
	reason, err := parseText(r)
	if err != nil {
		return pluginMalformed
	}
	if player := h.proxy.roster.findByName(r.Player); player != nil {
		return h.enqueue(r.Subchannel, func(context.Context) pluginOutcome {
			player.Disconnect(reason)
			return pluginDone
		})
	}
	return h.relay(via, r, &agentv1alpha1.Errand{Errand: &agentv1alpha1.Errand_DisconnectPlayer{
		DisconnectPlayer: &agentv1alpha1.DisconnectPlayer{Player: byName(r.Player), Reason: reason.JSON(textProtocol)},
	}})
}

func (h *pluginHandler) forwardToPlayer(via player.ServerConn, r bungee.Request) pluginOutcome {
	if len(r.Payload) > bungee.MaxMessage {
		return pluginRefused
	}
	payload := &agentv1alpha1.PluginPayload{Player: byName(r.Player), Payload: slices.Clone(r.Payload)}
	if h.proxy.roster.findByName(r.Player) == nil {
		return h.relay(via, r, &agentv1alpha1.Errand{Errand: &agentv1alpha1.Errand_PluginPayload{PluginPayload: payload}})
	}
	if !h.deliver(payload) {
		return pluginNotFound
	}
	return pluginDone
}

func (h *pluginHandler) forward(via player.ServerConn, r bungee.Request) pluginOutcome {
	if len(r.Payload) > bungee.MaxMessage {
		return pluginRefused
	}
	servers, known := h.forwardTargets(via, r.Target)
	if !known {
		return pluginNotFound
	}
	payload := &agentv1alpha1.PluginPayload{Payload: slices.Clone(r.Payload)}
	carriers := h.carriers()
	for _, server := range servers {
		if carrier, ok := carriers[server]; !ok || !carrier.Send(payload.Payload) {
			payload.Servers = append(payload.Servers, server)
		}
	}
	request := &agentv1alpha1.Errand{Errand: &agentv1alpha1.Errand_PluginPayload{PluginPayload: payload}}
	switch len(payload.Servers) {
	case 0:
		return pluginDone
	case len(servers):
		return h.relay(via, r, request)
	}
	return h.relayRemainder(via, r, request)
}

// forwardTargets returns the servers that a Forward message is addressed to, and whether its target
// exists. If the target is ALL, ONLINE or a group, the sending server is left out.
func (h *pluginHandler) forwardTargets(via player.ServerConn, target string) ([]string, bool) {
	var servers []string
	if target == bungee.All || target == bungee.Online {
		for _, server := range h.proxy.store.View().All() {
			servers = append(servers, server.GetName())
		}
	} else {
		name, known := h.resolveTarget(target)
		if servers = h.serversOf(name); !known || slices.Equal(servers, []string{name}) {
			return servers, known
		}
	}
	return slices.DeleteFunc(servers, func(server string) bool { return server == via.Server() }), true
}

// carriers returns one player connection per server, because a plugin message can only be sent over
// a player's connection.
func (h *pluginHandler) carriers() map[string]player.ServerConn {
	found := map[string]player.ServerConn{}
	for _, player := range h.proxy.roster.all() {
		via, ok := player.ServerConn()
		if !ok {
			continue
		}
		if _, exists := found[via.Server()]; !exists && via.InPlay() {
			found[via.Server()] = via
		}
	}
	return found
}

// deliver sends a payload to server plugins, and reports whether any connection of this proxy
// accepted it.
func (h *pluginHandler) deliver(payload *agentv1alpha1.PluginPayload) bool {
	if len(payload.GetPayload()) > bungee.MaxMessage {
		return false
	}
	if payload.GetPlayer() != nil {
		player, err := h.proxy.localPlayer(payload.GetPlayer())
		if err != nil {
			return false
		}
		via, ok := player.ServerConn()
		return ok && via.InPlay() && via.Send(payload.GetPayload())
	}
	delivered := false
	carriers := h.carriers()
	for _, server := range payload.GetServers() {
		if via, ok := carriers[server]; ok {
			delivered = via.Send(payload.GetPayload()) || delivered
		}
	}
	return delivered
}
