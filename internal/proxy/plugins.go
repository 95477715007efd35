// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"context"
	"errors"
	"net"
	"strconv"
	"strings"

	"golang.org/x/time/rate"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/proxy/commands/bungee"
	"github.com/spawnery/spawnery-operator/internal/proxy/messages"
	"github.com/spawnery/spawnery-operator/internal/proxy/player"
)

// maxPluginTasks limits the number of queued tasks. The same limit applies separately to running
// tasks.
const maxPluginTasks = 256

// pluginHandler handles the messages that server plugins send on bungeecord:main. As on BungeeCord,
// all plugins of a Network are trusted.
type pluginHandler struct {
	proxy *Proxy
	// tasks queues the requests that may block.
	tasks chan func(context.Context)
	// broadcasts limits the rate of messages that are sent to all players. All connections share
	// the limit, because each broadcast causes work for every player of the proxy.
	broadcasts *rate.Limiter
}

// These constants limit the chat messages that plugins send to all players. The rate is higher than
// a player can read.
const (
	broadcastsPerSecond = 20
	broadcastBurst      = 100
)

func newPluginHandler(p *Proxy) *pluginHandler {
	return &pluginHandler{proxy: p, tasks: make(chan func(context.Context), maxPluginTasks), broadcasts: rate.NewLimiter(broadcastsPerSecond, broadcastBurst)}
}

// runTasks runs queued tasks until ctx ends.
func (h *pluginHandler) runTasks(ctx context.Context) {
	running := make(chan struct{}, maxPluginTasks)
	for {
		select {
		case <-ctx.Done():
			return
		case task := <-h.tasks:
			select {
			case running <- struct{}{}:
			case <-ctx.Done():
				return
			}
			go func() {
				defer func() { <-running }()
				task(ctx)
			}()
		}
	}
}

// pluginOutcome is the result of handling a plugin message. It is a metric label.
type pluginOutcome string

const (
	// pluginDone means that the message was answered or executed.
	pluginDone pluginOutcome = "done"
	// pluginQueued means that the message was queued as a task. The task records the final outcome.
	pluginQueued pluginOutcome = ""
	// pluginNotFound means that the target does not exist or no connection reaches it.
	pluginNotFound pluginOutcome = "nobody"
	// pluginRefused means that a limit was exceeded, or that a server refused the player.
	pluginRefused pluginOutcome = "refused"
	// pluginMalformed means that the message cannot be parsed.
	pluginMalformed pluginOutcome = "malformed"
	// pluginUnreachable means that the message needs other proxies and the manager is unavailable.
	pluginUnreachable pluginOutcome = "unreachable"
)

var pluginOutcomes = []pluginOutcome{pluginDone, pluginNotFound, pluginRefused, pluginMalformed, pluginUnreachable}

// RateLimited implements session.Plugins.
func (h *pluginHandler) RateLimited() { h.count(bungee.Unknown, pluginRefused) }

func (h *pluginHandler) count(subchannel bungee.Subchannel, outcome pluginOutcome) {
	if outcome != pluginQueued {
		h.proxy.metrics.plugins.WithLabelValues(subchannel.String(), string(outcome)).Inc()
	}
}

// handlers maps each BungeeCord subchannel, which is the type of a request, to its handler.
var handlers = map[bungee.Subchannel]func(*pluginHandler, player.ServerConn, bungee.Request) pluginOutcome{
	bungee.ForwardToPlayer: (*pluginHandler).forwardToPlayer,
	bungee.Forward:         (*pluginHandler).forward,
	bungee.Connect:         (*pluginHandler).connect,
	bungee.ConnectOther:    (*pluginHandler).connectOther,
	bungee.IP:              (*pluginHandler).ip,
	bungee.IPOther:         (*pluginHandler).ipOther,
	bungee.PlayerCount:     (*pluginHandler).playerCount,
	bungee.PlayerList:      (*pluginHandler).playerList,
	bungee.GetServers:      (*pluginHandler).getServers,
	bungee.GetServer:       (*pluginHandler).getServer,
	bungee.Message:         (*pluginHandler).message,
	bungee.MessageRaw:      (*pluginHandler).message,
	bungee.UUID:            (*pluginHandler).uuid,
	bungee.UUIDOther:       (*pluginHandler).uuidOther,
	bungee.ServerIP:        (*pluginHandler).serverIP,
	bungee.KickPlayer:      (*pluginHandler).kick,
	bungee.KickPlayerRaw:   (*pluginHandler).kick,
	bungee.GetPlayerServer: (*pluginHandler).getPlayerServer,
}

// HandleMessage implements session.Plugins.
func (h *pluginHandler) HandleMessage(via player.ServerConn, data []byte) {
	request, err := bungee.Parse(data)
	if err != nil {
		h.proxy.log.V(1).Info("cannot parse a plugin message", "server", via.Server(), "cause", err.Error())
		h.count(request.Subchannel, pluginMalformed)
		return
	}
	h.count(request.Subchannel, handlers[request.Subchannel](h, via, request))
}

// respond sends a response to the requesting server. It drops an oversized response, because the
// server would disconnect the player whose connection carries it. A response can be oversized if it
// repeats a very long name from the request.
func (h *pluginHandler) respond(via player.ServerConn, data []byte) pluginOutcome {
	if len(data) > bungee.MaxMessage || !via.Send(data) {
		return pluginRefused
	}
	return pluginDone
}

// enqueue queues a task that may block. The outcome is counted when the task ends.
func (h *pluginHandler) enqueue(subchannel bungee.Subchannel, task func(context.Context) pluginOutcome) pluginOutcome {
	select {
	case h.tasks <- func(ctx context.Context) { h.count(subchannel, task(ctx)) }:
		return pluginQueued
	default:
		return pluginRefused
	}
}

func (h *pluginHandler) ip(via player.ServerConn, _ bungee.Request) pluginOutcome {
	return h.respond(via, bungee.IPResponse(via.Player().RemoteAddr()))
}

func (h *pluginHandler) uuid(via player.ServerConn, _ bungee.Request) pluginOutcome {
	return h.respond(via, bungee.UUIDResponse(via.Player().Profile().ID))
}

func (h *pluginHandler) getServer(via player.ServerConn, _ bungee.Request) pluginOutcome {
	return h.respond(via, bungee.GetServerResponse(via.Server()))
}

// resolveTarget returns the lower-case form of a server or group name, and whether it exists.
// Kubernetes names are lower case, but plugins may use any case.
func (h *pluginHandler) resolveTarget(name string) (string, bool) {
	name = strings.ToLower(name)
	view := h.proxy.store.View()
	return name, view.Server(name) != nil || view.HasGroup(name)
}

// serversOf returns the names of the servers that target refers to. target is the name of a server
// or of a group.
func (h *pluginHandler) serversOf(target string) []string {
	view := h.proxy.store.View()
	if view.Server(target) != nil {
		return []string{target}
	}
	var names []string
	for _, server := range view.Servers(target) {
		names = append(names, server.GetName())
	}
	return names
}

func (h *pluginHandler) getServers(via player.ServerConn, _ bungee.Request) pluginOutcome {
	var names []string
	for _, server := range h.proxy.store.View().All() {
		names = append(names, server.GetName())
	}
	return h.respond(via, bungee.GetServersResponse(names))
}

// serverIP responds with the address of a server. It does not respond for a group, because a group
// has no address.
func (h *pluginHandler) serverIP(via player.ServerConn, r bungee.Request) pluginOutcome {
	server := h.proxy.store.View().Server(strings.ToLower(r.Target))
	host, text, err := net.SplitHostPort(server.GetAddress())
	if err != nil {
		return pluginNotFound
	}
	port, err := strconv.ParseUint(text, 10, 16)
	if err != nil {
		return pluginNotFound
	}
	return h.respond(via, bungee.ServerIPResponse(server.GetName(), host, uint16(port)))
}

// playerCount responds with the number of players. For each server it uses the larger of two
// counts: the manager's count, which is about one second old, and this proxy's current count.
func (h *pluginHandler) playerCount(via player.ServerConn, r bungee.Request) pluginOutcome {
	if r.Target == bungee.All {
		return h.respond(via, bungee.PlayerCountResponse(bungee.All, h.proxy.networkPlayers()))
	}
	target, known := h.resolveTarget(r.Target)
	if !known {
		return pluginNotFound
	}
	local := map[string]int{}
	for _, player := range h.proxy.roster.all() {
		local[player.Location().Server]++
	}
	players := 0
	for _, name := range h.serversOf(target) {
		players += max(local[name], int(h.proxy.store.View().Server(name).GetPlayers()))
	}
	return h.respond(via, bungee.PlayerCountResponse(target, players))
}

func (h *pluginHandler) connect(via player.ServerConn, r bungee.Request) pluginOutcome {
	player := via.Player()
	return h.enqueue(r.Subchannel, func(ctx context.Context) pluginOutcome { return switchOutcome(h.switchPlayer(ctx, player, r.Target)) })
}

// switchPlayer moves a player of this proxy to a server or group. If the switch is refused, it
// shows the reason in the player's chat. A wait for a sleeping group counts as success.
func (h *pluginHandler) switchPlayer(ctx context.Context, who *player.Player, to string) error {
	ctx, cancel := context.WithTimeout(ctx, connectTimeout)
	defer cancel()
	err := who.Switch(ctx, strings.ToLower(to))
	if refused, ok := errors.AsType[*player.SwitchError](err); ok {
		who.QueueChat(refused.Reason)
	}
	if _, waiting := errors.AsType[*player.WaitingError](err); waiting {
		return nil
	}
	return err
}

func switchOutcome(err error) pluginOutcome {
	if err != nil {
		return pluginRefused
	}
	return pluginDone
}

// parseText converts the JSON or legacy text of a request to a chat component.
func parseText(r bungee.Request) (protocol.Text, error) {
	if r.Subchannel == bungee.MessageRaw || r.Subchannel == bungee.KickPlayerRaw {
		return protocol.ParseTextJSON(r.Text)
	}
	return messages.Legacy(r.Text), nil
}
