// SPDX-License-Identifier: Apache-2.0

// Package plugins handles the messages that server plugins send on bungeecord:main. As on BungeeCord,
// all plugins of a Network are trusted.
package plugins

import (
	"context"
	"net"
	"strconv"
	"strings"

	"github.com/go-logr/logr"
	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/time/rate"
	"k8s.io/utils/clock"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/directory"
	"github.com/spawnery/spawnery-operator/internal/players/messages"
	"github.com/spawnery/spawnery-operator/internal/proxy/commands/bungee"
	"github.com/spawnery/spawnery-operator/internal/proxy/fleet"
	"github.com/spawnery/spawnery-operator/internal/proxy/player"
)

// Handler handles the plugin messages of all server connections. Call Register first.
type Handler struct {
	Roster *fleet.Roster
	Relay  *fleet.Relay
	Tasks  fleet.Tasks
	// Broadcasts limits the rate of messages that are sent to all players. All connections share
	// the limit, because each broadcast causes work for every player of the proxy.
	Broadcasts *rate.Limiter
	Store      *directory.Store
	Clock      clock.PassiveClock
	Log        logr.Logger

	results *prometheus.CounterVec
}

// These constants limit the chat messages that plugins send to all players. The rate is higher than
// a player can read.
const (
	broadcastsPerSecond = 20
	broadcastBurst      = 100
)

// Register sets the limit on broadcasts, and registers the handler's metric.
func (h *Handler) Register(registry prometheus.Registerer) {
	h.Broadcasts = rate.NewLimiter(broadcastsPerSecond, broadcastBurst)
	h.results = prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "spawnery_proxy_plugin_messages_total", Help: "Plugin messages from servers on bungeecord:main, by subchannel and outcome.",
	}, []string{"subchannel", "outcome"})
	for _, outcome := range []result{done, notFound, refused, malformed, unreachable} {
		h.results.WithLabelValues(bungee.Unknown.String(), string(outcome))
	}
	registry.MustRegister(h.results)
}

// result is the outcome of handling a plugin message. It is a metric label.
type result string

const (
	// done means that the message was answered or executed.
	done result = "done"
	// queued means that the message was queued as a task. The task records the final outcome.
	queued result = ""
	// notFound means that the target does not exist or no connection reaches it.
	notFound result = "nobody"
	// refused means that a limit was exceeded, or that a server refused the player.
	refused result = "refused"
	// malformed means that the message cannot be parsed.
	malformed result = "malformed"
	// unreachable means that the message needs other proxies and the manager is unavailable.
	unreachable result = "unreachable"
)

// RateLimited implements player.Plugins.
func (h *Handler) RateLimited() { h.count(bungee.Unknown, refused) }

func (h *Handler) count(subchannel bungee.Subchannel, outcome result) {
	if outcome != queued {
		h.results.WithLabelValues(subchannel.String(), string(outcome)).Inc()
	}
}

// handlers maps each BungeeCord subchannel, which is the type of a request, to its handler.
var handlers = map[bungee.Subchannel]func(*Handler, player.ServerConn, bungee.Request) result{
	bungee.ForwardToPlayer: (*Handler).forwardToPlayer,
	bungee.Forward:         (*Handler).forward,
	bungee.Connect:         (*Handler).connect,
	bungee.ConnectOther:    (*Handler).connectOther,
	bungee.IP:              (*Handler).ip,
	bungee.IPOther:         (*Handler).ipOther,
	bungee.PlayerCount:     (*Handler).playerCount,
	bungee.PlayerList:      (*Handler).playerList,
	bungee.GetServers:      (*Handler).getServers,
	bungee.GetServer:       (*Handler).getServer,
	bungee.Message:         (*Handler).message,
	bungee.MessageRaw:      (*Handler).message,
	bungee.UUID:            (*Handler).uuid,
	bungee.UUIDOther:       (*Handler).uuidOther,
	bungee.ServerIP:        (*Handler).serverIP,
	bungee.KickPlayer:      (*Handler).kick,
	bungee.KickPlayerRaw:   (*Handler).kick,
	bungee.GetPlayerServer: (*Handler).getPlayerServer,
}

// HandleMessage implements player.Plugins.
func (h *Handler) HandleMessage(via player.ServerConn, data []byte) {
	request, err := bungee.Parse(data)
	if err != nil {
		h.Log.V(1).Info("cannot parse a plugin message", "server", via.Server(), "cause", err.Error())
		h.count(request.Subchannel, malformed)
		return
	}
	h.count(request.Subchannel, handlers[request.Subchannel](h, via, request))
}

// respond sends a response to the requesting server. It drops an oversized response, because the
// server would disconnect the player whose connection carries it. A response can be oversized if it
// repeats a very long name from the request.
func (h *Handler) respond(via player.ServerConn, data []byte) result {
	if len(data) > bungee.MaxMessage || !via.Send(data) {
		return refused
	}
	return done
}

// enqueue queues a task that may block. The outcome is counted when the task ends.
func (h *Handler) enqueue(subchannel bungee.Subchannel, task func(context.Context) result) result {
	if !h.Tasks.Add(func(ctx context.Context) { h.count(subchannel, task(ctx)) }) {
		return refused
	}
	return queued
}

func (h *Handler) ip(via player.ServerConn, _ bungee.Request) result {
	return h.respond(via, bungee.IPResponse(via.Player().RemoteAddr()))
}

func (h *Handler) uuid(via player.ServerConn, _ bungee.Request) result {
	return h.respond(via, bungee.UUIDResponse(via.Player().Profile().ID))
}

func (h *Handler) getServers(via player.ServerConn, _ bungee.Request) result {
	return h.respond(via, bungee.GetServersResponse(directory.Names(h.Store.View().All())))
}

func (h *Handler) getServer(via player.ServerConn, _ bungee.Request) result {
	return h.respond(via, bungee.GetServerResponse(via.Server()))
}

// resolveTarget returns the lower-case form of a server, world or group name, and whether it exists.
// Kubernetes names are lower case, but plugins may use any case.
func (h *Handler) resolveTarget(name string) (string, bool) {
	name = strings.ToLower(name)
	return name, h.Store.View().HasTarget(name)
}

// serversOf returns the names of the servers that target refers to. target is the name of a server
// or of a group.
func (h *Handler) serversOf(target string) []string {
	view := h.Store.View()
	if view.Server(target) != nil {
		return []string{target}
	}
	return directory.Names(view.Servers(target))
}

// serverIP responds with the address of a server. It does not respond for a group, because a group
// has no address.
func (h *Handler) serverIP(via player.ServerConn, r bungee.Request) result {
	server := h.Store.View().Server(strings.ToLower(r.Target))
	host, text, err := net.SplitHostPort(server.GetAddress())
	if err != nil {
		return notFound
	}
	port, err := strconv.ParseUint(text, 10, 16)
	if err != nil {
		return notFound
	}
	return h.respond(via, bungee.ServerIPResponse(server.GetName(), host, uint16(port)))
}

// playerCount responds with the number of players. For each server it uses the larger of two
// counts: the manager's count, which is about one second old, and this proxy's current count.
func (h *Handler) playerCount(via player.ServerConn, r bungee.Request) result {
	if r.Target == bungee.All {
		return h.respond(via, bungee.PlayerCountResponse(bungee.All, h.Roster.NetworkPlayers(h.Store.View())))
	}
	target, known := h.resolveTarget(r.Target)
	if !known {
		return notFound
	}
	local := map[string]int{}
	for _, p := range h.Roster.All() {
		local[p.Server()]++
	}
	players := 0
	for _, name := range h.serversOf(target) {
		players += max(local[name], int(h.Store.View().Server(name).GetPlayers()))
	}
	return h.respond(via, bungee.PlayerCountResponse(target, players))
}

func (h *Handler) connect(via player.ServerConn, r bungee.Request) result {
	return h.send(via.Player(), r)
}

// send queues the move of a player of this proxy.
func (h *Handler) send(p *player.Player, r bungee.Request) result {
	return h.enqueue(r.Subchannel, func(ctx context.Context) result {
		if fleet.SendPlayer(ctx, p, r.Target) != nil {
			return refused
		}
		return done
	})
}

// parseText converts the JSON or legacy text of a request to a chat component.
func parseText(r bungee.Request) (protocol.Text, error) {
	if r.Subchannel == bungee.MessageRaw || r.Subchannel == bungee.KickPlayerRaw {
		return protocol.ParseTextJSON(r.Text)
	}
	return messages.Legacy(r.Text), nil
}
