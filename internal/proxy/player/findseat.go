// SPDX-License-Identifier: Apache-2.0

package player

import (
	"context"
	"errors"
	"slices"
	"time"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/minecraft/ping"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/proxy/directory"
	"github.com/spawnery/spawnery-operator/internal/proxy/messages"
	"github.com/spawnery/spawnery-operator/internal/proxy/placement"
	"github.com/spawnery/spawnery-operator/internal/proxy/placement/routing"
)

const (
	// shutdownGrace is the time for which a stopping server may keep its port open after it has
	// kicked its players. Paper 6c8d413 closes the port before it kicks them (stopServer). Minestom
	// 2026.08.28-26.2 closes it right afterwards (ServerProcessImpl.stop).
	shutdownGrace = 500 * time.Millisecond
	// statusTimeout limits the status ping that distinguishes a kick from a shutdown.
	statusTimeout = 5 * time.Second
)

// findPlace makes one attempt to reserve a seat. After the hold deadline it also accepts a
// spectator seat, which is a seat between playableSlots and maxPlayers.
func (c *coordinator) findPlace(ctx context.Context) (*placement.Place, error) {
	now := c.deps.Clock.Now()
	view := c.deps.Store.View()
	c.search.pruneExclusions(view)
	if c.search.previousServer != "" {
		if place := c.findPreviousServer(ctx); place != nil {
			return place, nil
		}
	}
	request := c.groups.newPlacementRequest(c.search.kind)
	groups := mergeGroups(c.search.preferredGroups, view.Settings.GetFallbackGroups())
	request.Groups = c.groups.joinable(groups)
	if len(request.Groups) == 0 && len(groups) > 0 {
		return nil, &placement.NoPlaceError{Reason: placement.NotPermitted, Group: groups[0]}
	}
	request.Exclude = c.search.excluded(now)
	place, err := c.findOrQueue(ctx, view, request)
	if err == nil || now.Before(c.search.deadline) || request.Kind != routing.ByChoice || c.queued() != nil {
		return place, err
	}
	// A spectator seat would let the player pass a queue.
	request.Groups = slices.DeleteFunc(request.Groups, func(group string) bool { return hasQueue(view, group) })
	if len(request.Groups) == 0 {
		return nil, err
	}
	request.Kind = routing.ByNeed
	return c.deps.Finder.Find(ctx, request)
}

// findPreviousServer tries once to get a seat on the server that the player was on before the
// transfer. It returns nil if there is no seat.
func (c *coordinator) findPreviousServer(ctx context.Context) *placement.Place {
	name := c.search.previousServer
	server := c.deps.Store.View().Server(name)
	c.search.previousServer = ""
	// A player who stayed on a server in maintenance may have nowhere else to go.
	if server == nil || c.groups.isDenied(server.GetGroup()) && !c.groups.underMaintenance(server.GetGroup()) {
		return nil
	}
	request := c.groups.newPlacementRequest(routing.ByName)
	request.Server = name
	place, err := c.deps.Finder.Rejoin(ctx, request)
	if err != nil && ctx.Err() == nil {
		c.client.ChatInNextWorld(messages.Text(messages.Fallback, protocol.Plain(name), refusalText(protocol.Plain(name), err)))
	}
	c.search.returningTo = name
	return place
}

// findOrQueue makes one attempt to reserve a seat in the groups of request. It skips those in whose
// queue the player must wait. A player who is joining the network enters the queue of the first group
// that had no seat, even if a later group has one. Other players have lost a seat, and do not queue.
func (c *coordinator) findOrQueue(ctx context.Context, view *directory.View, request placement.Request) (*placement.Place, error) {
	groups, joining := request.Groups, request.Kind == routing.ByChoice
	request.Groups = slices.DeleteFunc(slices.Clone(groups), func(group string) bool {
		return group == c.queued().group() || joining && c.groups.mustQueue(view, group)
	})
	place, err := c.deps.Finder.Find(ctx, request)
	noPlace, noSeat := errors.AsType[*placement.NoPlaceError](err)
	if err == nil {
		groups = groups[:slices.Index(groups, place.Server.GetGroup())]
	}
	if joining && (err == nil || noSeat) {
		c.queueForFirst(view, groups)
	}
	if noSeat && len(request.Groups) == 0 && len(groups) > 0 && c.queued() == nil {
		noPlace.Group = groups[0]
	}
	return place, err
}

// checkKick sets search.refused if the last kick was meant for this player and was not part of a
// shutdown. A stopping server also kicks its players, with an arbitrary reason, and the directory
// shows the shutdown only later. So checkKick pings the server. The kick counts as a refusal if the
// server responds and is still open and in one of the player's groups.
func (c *coordinator) checkKick(ctx context.Context) {
	name := c.search.kickedBy
	c.search.kickedBy = ""
	if c.candidate(name) == nil {
		return
	}
	timer := c.deps.Clock.NewTimer(shutdownGrace)
	defer timer.Stop()
	select {
	case <-timer.C():
	case <-ctx.Done():
		return
	}
	server := c.candidate(name)
	if server == nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, statusTimeout)
	defer cancel()
	if _, err := ping.Ping(ctx, server.GetAddress(), c.login.Protocol.Number); err == nil {
		c.search.refused = true
	}
}

// candidate returns the named server if its door is open and it is in one of the player's preferred
// or fallback groups. Otherwise it returns nil.
func (c *coordinator) candidate(name string) *agentv1alpha1.DirectoryServer {
	view := c.deps.Store.View()
	server := view.Server(name)
	groups := mergeGroups(c.search.preferredGroups, view.Settings.GetFallbackGroups())
	if server.GetDoor() != agentv1alpha1.DoorState_DOOR_STATE_OPEN || !slices.Contains(groups, server.GetGroup()) {
		return nil
	}
	return server
}
