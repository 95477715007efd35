// SPDX-License-Identifier: Apache-2.0

package player

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/proxy/directory"
	"github.com/spawnery/spawnery-operator/internal/proxy/login/ticket"
	"github.com/spawnery/spawnery-operator/internal/proxy/messages"
	"github.com/spawnery/spawnery-operator/internal/proxy/placement"
	"github.com/spawnery/spawnery-operator/internal/proxy/placement/queue"
	"github.com/spawnery/spawnery-operator/internal/proxy/placement/routing"
)

// queuePlace returns the place of an entry for a ticket. It returns nil for a nil or cancelled entry.
func queuePlace(entry *queue.Entry) *ticket.QueuePlace {
	if entry == nil || entry.Status().Cancelled {
		return nil
	}
	request := entry.Request()
	return &ticket.QueuePlace{Group: request.Group, Server: request.Server, Number: request.Number, Priority: request.Priority}
}

// resumeQueue gives a transferred player the place that they had on the previous proxy.
func (p *Player) resumeQueue() {
	t := p.ticket
	if t == nil || t.Queue == nil {
		return
	}
	request := queue.Request{Group: t.Queue.Group, Server: t.Queue.Server, Number: t.Queue.Number, Priority: t.Queue.Priority}
	if !hasQueue(p.deps.Store.View(), request.Group) || !p.joinQueue(request) {
		p.queueChatForNextWorld(messages.Text(messages.QueueLeft, p.groupName(request.Group)))
	}
}

// findOrQueue makes one attempt to reserve a seat in the groups of request. It skips those in whose
// queue the player must wait. A player who is joining the network enters the queue of the first group
// that had no seat, even if a later group has one. Other players have lost a seat, and do not queue.
func (p *Player) findOrQueue(ctx context.Context, view *directory.View, request placement.Request) (*placement.Place, error) {
	groups, joining := request.Groups, request.Kind == routing.ByChoice
	request.Groups = slices.DeleteFunc(slices.Clone(groups), func(group string) bool {
		return group == p.queued.group() || joining && p.mustQueue(view, group)
	})
	place, err := p.deps.Finder.Find(ctx, request)
	noPlace, noSeat := errors.AsType[*placement.NoPlaceError](err)
	if err == nil {
		groups = groups[:slices.Index(groups, place.Server.GetGroup())]
	}
	if joining && (err == nil || noSeat) {
		p.queueForFirst(view, groups)
	}
	if noSeat && len(request.Groups) == 0 && len(groups) > 0 && p.queued == nil {
		noPlace.Group = groups[0]
	}
	return place, err
}

// queueForFirst puts a player who is joining the network into the first queue of the groups.
func (p *Player) queueForFirst(view *directory.View, groups []string) {
	i := slices.IndexFunc(groups, func(group string) bool { return hasQueue(view, group) })
	if i < 0 || p.queued != nil || p.search.refused || p.search.queueEnded {
		return
	}
	if !p.joinQueue(queue.Request{Group: groups[i]}) {
		p.giveUpQueue(groups[i], messages.Text(messages.HoldFull, p.groupName(groups[i])))
	}
}

// giveUpQueue continues the search without a place in the group's queue. The player is held only if
// another group can take them. They see the reason in the chat, or when the search fails.
func (p *Player) giveUpQueue(group string, reason protocol.Text) {
	view := p.deps.Store.View()
	canTake := func(other string) bool {
		return other != group && view.HasGroup(other) && !view.ScaledToZero(other) && !p.mustQueue(view, other)
	}
	if others := p.joinable(mergeGroups(p.search.preferredGroups, view.Settings.GetFallbackGroups())); slices.ContainsFunc(others, canTake) {
		// A held player counts as demand for the first group.
		p.search.preferredGroups = slices.DeleteFunc(others, func(other string) bool { return !canTake(other) })
	} else {
		p.search.deadline = p.deps.Clock.Now()
	}
	p.search.queueEnded = true
	p.search.setReason(reason)
	p.queueChatForNextWorld(reason)
}

// holdInQueue keeps a queued player who has no server at the proxy, and connects them if they have
// the turn. It returns when the next search is due. noPlace is the result of the last search in the
// player's other groups.
func (p *Player) holdInQueue(ctx context.Context, noPlace *placement.NoPlaceError) {
	if noPlace.Reason == placement.NoServers && noPlace.Group != "" {
		// A kick from the last server ends the session, as it does without a queue.
		if p.checkKick(ctx); p.search.refused {
			p.leaveQueue()
			return
		}
	}
	if err := p.toConfiguration(ctx); err != nil {
		p.giveUp(ctx, err)
		return
	}
	p.endHold()
	if noPlace.Reason != placement.NotPermitted && noPlace.Reason != placement.PinnedToZero {
		p.updateLocation(func(loc *Location) { loc.WaitingFor = noPlace.Group })
	}
	select {
	case <-ctx.Done():
	case req := <-p.transfers: // Unlike a hold, this wait has no end that a drain could wait for.
		p.handleTransferRequest(ctx, req)
	case <-p.queued.changed():
		p.continueQueueAtProxy(ctx)
	case <-p.queued.due():
		p.continueQueueAtProxy(ctx)
	}
}

// continueQueueAtProxy is continueQueue for a player without a server.
func (p *Player) continueQueueAtProxy(ctx context.Context) {
	group, status, now := p.queued.group(), p.queued.entry.Poll(), p.deps.Clock.Now()
	p.search.deadline = now.Add(p.search.holdTimeout)
	end := p.queueEnd(status)
	if status.Cancelled {
		end = new(p.queueLeftText())
	}
	if end == nil && p.mayAskForSeat(status) {
		l, err := p.logInToAny(ctx, p.turnRequest(status), newSearch(routing.ByChoice, now, 0))
		if err == nil {
			p.admitFromQueue(ctx, l)
			return
		}
		end = p.turnFailure(err)
	}
	switch {
	case end == nil:
		p.showQueueDialog(status, now)
	case end.Translate == string(messages.QueueClosed):
		// The player is held from now on, even beyond maxHeld, because they were already waiting.
		p.leaveQueue()
		p.search.preferredGroups = mergeGroups([]string{group}, p.search.preferredGroups)
		p.held = p.deps.Held.tryAdd(unlimitedHeld)
	default:
		p.log.Info("player lost their place in a queue", "group", group, "cause", end.String())
		p.leaveQueue()
		p.giveUpQueue(group, *end)
	}
}

// admitFromQueue attaches the server that a player has waited for. If it fails before the player is
// in its world, the player looks for another seat without waiting again.
func (p *Player) admitFromQueue(ctx context.Context, l *link) {
	p.search.kind, p.search.preferredGroups = routing.ByNeed, mergeGroups([]string{p.queued.group()}, p.search.preferredGroups)
	p.leaveQueue()
	if err := p.switchTo(ctx, l); err != nil {
		p.giveUp(ctx, err)
	}
}

// showQueueDialog shows the position in the dialog of a hold, if the client supports dialogs.
func (p *Player) showQueueDialog(status queue.Status, now time.Time) {
	if status.Position == 0 || !supportsDialogs(p.client.Protocol) || now.Sub(p.joinedAt) < dialogDelay || now.Sub(p.search.dialogShownAt) < dialogRefreshInterval {
		return
	}
	p.sendHoldDialog(p.queued.group(), p.positionText(messages.QueuePosition, p.queued.group(), status), now)
}
