// SPDX-License-Identifier: Apache-2.0

package player

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/seatrequest"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/proxy/access/permissions"
	"github.com/spawnery/spawnery-operator/internal/proxy/messages"
	"github.com/spawnery/spawnery-operator/internal/proxy/placement"
	"github.com/spawnery/spawnery-operator/internal/proxy/placement/routing"
)

const (
	// searchInterval is the interval at which the search for a held player's seat is repeated. This
	// is needed because a seat can become free without a change of the directory.
	searchInterval = time.Second
	// configurationTimeout limits the time from a server login until the player is in the world.
	// During that time the player occupies a seat without being visible in the game. The limit is
	// high because a large resource pack takes minutes to load.
	configurationTimeout = 10 * time.Minute
)

// coordinate runs the player's coordinator goroutine until ctx ends. It decides which server the
// player is on. Do not keep a protocol.Text in its stack frame: the function blocks for hours, and
// that would double the stack size of every player.
func (p *Player) coordinate(ctx context.Context) {
	defer p.leaveCurrent()
	defer p.leaveQueue()
	p.search = p.initialSearch()
	p.resumeQueue()
	p.reportDeniedGroups()
	for p.runSearch(ctx) {
		for p.search == nil {
			select {
			case <-ctx.Done():
				return
			case req := <-p.moves:
				p.handleMove(ctx, req)
			case <-p.wait.due():
				p.continueWait(ctx)
			case <-p.queued.due():
				p.continueQueue(ctx)
			case <-p.queued.changed():
				p.continueQueue(ctx)
			case l := <-p.lost:
				p.onServerLost(l)
			case req := <-p.transfers:
				p.handleTransferRequest(ctx, req)
			}
		}
	}
}

// reportDeniedGroups queues a chat message for each group of the player's forced host that the
// player has no permission to join. A transferred player gets no such message.
func (p *Player) reportDeniedGroups() {
	allowed := p.joinable(p.search.preferredGroups)
	for _, group := range p.search.preferredGroups {
		if !slices.Contains(allowed, group) && !p.Transferred() {
			p.queueChatForNextWorld(p.deniedText(group))
		}
	}
}

func (p *Player) beginSearch(kind routing.JoinKind) *search {
	hold := time.Duration(p.deps.Store.View().Settings.GetHoldSeconds()) * time.Second
	return newSearch(kind, p.deps.Clock.Now(), hold)
}

// onServerLost handles the loss of the current server. It starts a new search, or continues the
// current search if the player had not entered the world yet.
func (p *Player) onServerLost(l *link) {
	if l != p.current {
		return
	}
	p.leaveCurrent()
	reason := messages.Text(messages.FallbackLost)
	if l.end.kicked {
		reason = l.end.reason
	}
	p.log.Info("player lost the connection to the server", "server", l.name, "kicked", l.end.kicked, "cause", l.end.cause.Error())
	name := protocol.Plain(l.name)
	if p.search == nil {
		p.search = p.beginSearch(routing.ByNeed)
		p.search.inheritExclusions(p.lastSearch, p.deps.Clock.Now())
	}
	p.search.avoid(l.name)
	p.search.kickedBy = ""
	if l.end.kicked && reason.Translate != serverFull {
		p.search.kickedBy = l.name
	}
	p.search.setReason(messages.Text(messages.Lost, name, reason))
	if p.clientState.hasEnteredWorld() {
		p.queueChatForNextWorld(messages.Text(messages.Fallback, name, reason))
	}
}

// runSearch searches for a server until the player is in a world. It returns false if the session
// has ended.
func (p *Player) runSearch(ctx context.Context) bool {
	stop := p.startKeepAlives(ctx)
	defer stop()
	defer p.endHold()
	for ctx.Err() == nil {
		if p.ending.Load() {
			<-ctx.Done()
			break
		}
		if p.handlePendingTransfer(ctx) {
			break
		}
		if p.current != nil {
			if p.waitForWorld(ctx) {
				return true
			}
			continue
		}
		changed := p.deps.Store.Changed()
		place, err := p.findPlace(ctx)
		if err == nil {
			p.connect(ctx, place)
			continue
		}
		noPlace, ok := errors.AsType[*placement.NoPlaceError](err)
		if !ok || !p.waitForSeat(ctx, noPlace, changed) {
			return false
		}
	}
	return false
}

// waitForSeat holds a player who got no seat until the next search is due. It returns false if it has
// disconnected the player instead.
func (p *Player) waitForSeat(ctx context.Context, noPlace *placement.NoPlaceError, changed <-chan struct{}) bool {
	switch {
	case p.queued != nil:
		p.holdInQueue(ctx, noPlace)
	case p.searchHasFailed(ctx, noPlace):
		p.Disconnect(p.searchFailureText(noPlace))
		return false
	case !p.beginHold():
		p.Disconnect(p.search.holdFullMessage(p.groupName(noPlace.Group)))
		return false
	default:
		p.hold(ctx, noPlace.Group, changed)
	}
	return true
}

// waitForWorld waits until the player is in the world of the attached server, which ends the
// search. It returns false if the player did not get there.
func (p *Player) waitForWorld(ctx context.Context) bool {
	timeout := p.deps.Clock.NewTimer(configurationTimeout)
	defer timeout.Stop()
	select {
	case <-timeout.C():
		p.Disconnect(messages.Text(messages.LimitJoining, protocol.Plain(p.current.name)))
	case <-p.current.arrived:
		if start := p.search.switchStartedAt; !start.IsZero() {
			p.deps.Metrics.Switched(p.deps.Clock.Since(start), nil)
		}
		p.search.arrivedAt = p.deps.Clock.Now()
		p.lastSearch, p.search = p.search, nil
		return true
	case l := <-p.lost:
		p.onServerLost(l)
		if p.current == nil && p.needsNewConnection() {
			// Call checkKick before giveUp transfers the player. It sets search.refused, which the
			// ticket carries to the proxy that continues the search.
			p.checkKick(ctx)
			p.giveUp(ctx, errHasRegistries)
		}
	case req := <-p.transfersDuringSearch():
		p.handleTransferRequest(ctx, req)
	case <-ctx.Done():
	}
	return false
}

// findPlace makes one attempt to reserve a seat. After the hold deadline it also accepts a
// spectator seat, which is a seat between playableSlots and maxPlayers.
func (p *Player) findPlace(ctx context.Context) (*placement.Place, error) {
	now := p.deps.Clock.Now()
	view := p.deps.Store.View()
	p.search.pruneExclusions(view)
	if p.search.previousServer != "" {
		if place := p.findPreviousServer(ctx); place != nil {
			return place, nil
		}
	}
	request := p.newPlacementRequest(p.search.kind)
	groups := mergeGroups(p.search.preferredGroups, view.Settings.GetFallbackGroups())
	request.Groups = p.joinable(groups)
	if len(request.Groups) == 0 && len(groups) > 0 {
		return nil, &placement.NoPlaceError{Reason: placement.NotPermitted, Group: groups[0]}
	}
	request.Exclude = p.search.excluded(now)
	place, err := p.findOrQueue(ctx, view, request)
	if err == nil || now.Before(p.search.deadline) || request.Kind != routing.ByChoice || p.queued != nil {
		return place, err
	}
	// A spectator seat would let the player pass a queue.
	request.Groups = slices.DeleteFunc(request.Groups, func(group string) bool { return hasQueue(view, group) })
	if len(request.Groups) == 0 {
		return nil, err
	}
	request.Kind = routing.ByNeed
	return p.deps.Finder.Find(ctx, request)
}

// joinable returns the groups that the player may join. A player is never held for other groups.
func (p *Player) joinable(groups []string) []string {
	return p.deps.Grants.Joinable(p.identity, groups)
}

func (p *Player) mayJoin(group string) bool {
	return p.deps.Grants.JoinDecision(p.identity, group) == permissions.Granted
}

// isDenied differs from !mayJoin in that it is false if a permission source could not answer.
func (p *Player) isDenied(group string) bool {
	return p.deps.Grants.JoinDecision(p.identity, group) == permissions.Denied
}

// forcedGroups returns the groups that the forced hosts assign to the host name in the player's
// handshake.
func (p *Player) forcedGroups() []string {
	return ForcedGroups(p.deps.Store.View().Settings, p.client.Handshake.CleanHost())
}

// ForcedGroups returns the groups that the forced hosts assign to a normalized host name.
func ForcedGroups(settings *agentv1alpha1.ProxySettings, connectedTo string) []string {
	var hosts []routing.ForcedHost
	for _, host := range settings.GetForcedHosts() {
		hosts = append(hosts, routing.ForcedHost{Host: normalizeForcedHost(host.GetHost()), Groups: host.GetGroups()})
	}
	return routing.ForcedGroups(hosts, connectedTo)
}

// normalizeForcedHost normalizes a forced host in the same way as the host in a handshake.
func normalizeForcedHost(host string) string {
	if parent, isWildcard := strings.CutPrefix(host, "*."); isWildcard {
		return "*." + protocol.CleanHost(parent)
	}
	return protocol.CleanHost(host)
}

// mergeGroups returns first, followed by the groups of rest that are not in first.
func mergeGroups(first, rest []string) []string {
	groups := slices.Clone(first)
	for _, group := range rest {
		if !slices.Contains(first, group) {
			groups = append(groups, group)
		}
	}
	return groups
}

func (p *Player) newPlacementRequest(kind routing.JoinKind) placement.Request {
	return placement.Request{
		Player:    seatrequest.Player{UUID: p.client.Profile.ID, Name: p.client.Profile.Name},
		Kind:      kind,
		Privilege: func(group string) routing.Privilege { return p.deps.Grants.Privilege(p.identity, group) },
	}
}

// hold keeps a player who has no seat in the configuration phase. It returns when the directory
// changes or the next search is due.
func (p *Player) hold(ctx context.Context, group string, changed <-chan struct{}) {
	if err := p.toConfiguration(ctx); err != nil {
		p.giveUp(ctx, err)
		return
	}
	p.updateLocation(func(loc *Location) { loc.WaitingFor = group })
	now := p.deps.Clock.Now()
	p.showHoldDialog(group, now)
	timer := p.deps.Clock.NewTimer(min(searchInterval, p.search.deadline.Sub(now)))
	defer timer.Stop()
	select {
	case <-ctx.Done():
	case <-changed:
	case req := <-p.transfersDuringSearch():
		p.handleTransferRequest(ctx, req)
	case <-timer.C():
	}
}

// giveUp handles a client that cannot be moved to any server on this connection. If the client
// already has a server's registries, giveUp tries a transfer, so that the client reconnects.
// Otherwise it disconnects the client. The coordinator keeps running until readClient sees the
// connection end.
func (p *Player) giveUp(ctx context.Context, err error) {
	if errors.Is(err, errHasRegistries) && p.retryByTransfer(ctx) {
		return
	}
	p.log.Info("cannot move player to another server", "cause", err.Error())
	if p.search != nil && p.search.hasReason {
		p.Disconnect(p.search.reason)
		return
	}
	p.Disconnect(messages.Text(messages.JoinNone))
}
