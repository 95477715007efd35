// SPDX-License-Identifier: Apache-2.0

package player

import (
	"context"
	"errors"
	"strconv"
	"time"

	"k8s.io/utils/clock"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/proxy/directory"
	"github.com/spawnery/spawnery-operator/internal/proxy/messages"
	"github.com/spawnery/spawnery-operator/internal/proxy/placement"
	"github.com/spawnery/spawnery-operator/internal/proxy/placement/backend"
	"github.com/spawnery/spawnery-operator/internal/proxy/placement/queue"
	"github.com/spawnery/spawnery-operator/internal/proxy/placement/routing"
)

const (
	// maxQueueFailures is the number of turns with a failed login after which a player loses their
	// place. Each of them takes a seat from the next player for a moment.
	maxQueueFailures = 3
	// checkedPositions is the number of players at the head whose permissions are checked every second.
	checkedPositions = 100
	// actionBarInterval is the interval at which the position is shown again, because it fades.
	actionBarInterval = 1500 * time.Millisecond
)

// queueWait is a player's wait in the queue of a group, on a server or at the proxy. It has no time
// limit and does not count against maxHeld.
type queueWait struct {
	entry    *queue.Entry
	poll     clock.Ticker
	failures int
	// privileged is set if the player had the permission to join a full group when the wait began.
	privileged bool
	// announced is set once the position was shown in the chat. shownAt is when it was last shown in
	// the action bar.
	announced bool
	shownAt   time.Time
}

// due returns the channel that signals the next poll. It is nil if there is no wait.
func (w *queueWait) due() <-chan time.Time {
	if w == nil {
		return nil
	}
	return w.poll.C()
}

// changed returns the channel that signals a new turn. It is nil if there is no wait.
func (w *queueWait) changed() <-chan struct{} {
	if w == nil {
		return nil
	}
	return w.entry.Changed()
}

// group returns "" if there is no wait.
func (w *queueWait) group() string {
	if w == nil {
		return ""
	}
	return w.entry.Group()
}

// isChecked reports whether the player's permissions are checked at this poll. Checking all players
// of a long queue would overload a permission source.
func (w *queueWait) isChecked(status queue.Status) bool {
	return status.Turn || status.Position <= checkedPositions || w.privileged
}

// hasQueue reports whether players can wait in a queue for the group.
func hasQueue(view *directory.View, group string) bool {
	return view.Group(group).GetMaxQueueLength() > 0 && !view.ScaledToZero(group)
}

// mustQueue reports whether the player must wait for their turn before they ask for a seat in the group.
func (p *Player) mustQueue(view *directory.View, group string) bool {
	return hasQueue(view, group) && p.deps.Queues.Length(group) > 0 && !p.mayJoinFull(group)
}

func (p *Player) mayJoinFull(group string) bool {
	return p.deps.Grants.Privilege(p.identity, group) == routing.MayJoinFull
}

// joinQueue puts the player into a queue, and ends any other wait. It returns false, and changes
// nothing, if the queue is full.
func (p *Player) joinQueue(request queue.Request) bool {
	request.Priority = request.Priority || p.deps.QueuePriority(p.identity, request.Group)
	entry := p.deps.Queues.Join(request, int(p.deps.Store.View().Group(request.Group).GetMaxQueueLength()))
	if entry == nil {
		return false
	}
	if p.wait != nil {
		p.QueueChat(p.waitCancelledText())
		p.endWait()
	}
	if p.queued != nil {
		p.QueueChat(p.queueLeftText())
		p.leaveQueue()
	}
	p.queued = &queueWait{entry: entry, poll: p.deps.Clock.NewTicker(searchInterval), privileged: p.mayJoinFull(request.Group)}
	p.updateLocation(func(loc *Location) { loc.Queue = entry })
	p.log.Info("player joined a queue", "group", request.Group, "priority", request.Priority)
	return true
}

// leaveQueue ends the wait, if any, without a message.
func (p *Player) leaveQueue() {
	if p.queued == nil {
		return
	}
	p.queued.poll.Stop()
	p.queued.entry.Leave()
	p.queued = nil
	p.updateLocation(func(loc *Location) { loc.Queue = nil })
}

func (p *Player) queueLeftText() protocol.Text {
	return messages.Text(messages.QueueLeft, p.groupName(p.queued.group()))
}

// queueEnd returns why the player cannot stay in the queue, or nil.
func (p *Player) queueEnd(status queue.Status) *protocol.Text {
	view, request := p.deps.Store.View(), p.queued.entry.Request()
	name := p.groupName(request.Group)
	switch {
	case !view.HasGroup(request.Group) || view.ScaledToZero(request.Group):
		return new(messages.Text(messages.JoinClosed, name))
	case !hasQueue(view, request.Group):
		return new(messages.Text(messages.QueueClosed, name))
	case request.Server != "" && view.Server(request.Server).GetDoor() != agentv1alpha1.DoorState_DOOR_STATE_OPEN:
		return new(messages.Text(messages.JoinClosed, protocol.Plain(request.Server)))
	case p.queued.isChecked(status) && p.isDenied(request.Group):
		return new(p.deniedText(request.Group))
	}
	return nil
}

// mayAskForSeat reports whether the player has the turn or needs none. A player skips the turn while a
// permission source cannot say whether they may join.
func (p *Player) mayAskForSeat(status queue.Status) bool {
	group := p.queued.group()
	return (status.Turn || p.queued.isChecked(status) && p.mayJoinFull(group)) && p.mayJoin(group)
}

// turnRequest returns the move of a player who may ask for a seat. Without the turn, it asks no server
// that looks full.
func (p *Player) turnRequest(status queue.Status) moveRequest {
	wanted := p.queued.entry.Request()
	req := moveRequest{target: wanted.Group, placement: p.newPlacementRequest(routing.ByChoice)}
	req.placement.Groups, req.placement.HasTurn = []string{wanted.Group}, status.Turn
	if wanted.Server != "" {
		req.placement.Kind, req.placement.Server = routing.ByName, wanted.Server
	}
	return req
}

// turnFailure returns why the player loses their place after a turn that failed with err, or nil if
// they keep it.
func (p *Player) turnFailure(err error) *protocol.Text {
	if _, noSeat := errors.AsType[*placement.NoPlaceError](err); noSeat {
		return nil
	}
	reason, refused := backend.RefusalReason(err)
	if p.queued.failures++; p.queued.failures < maxQueueFailures && (!refused || reason.Translate == serverFull) {
		return nil
	}
	return new(refusalText(p.groupName(p.queued.group()), err))
}

// continueQueue moves a player who waits on a server if they have the turn, and otherwise shows their
// position.
func (p *Player) continueQueue(ctx context.Context) {
	status := p.queued.entry.Poll()
	if p.ending.Load() || status.Cancelled {
		p.leaveQueue()
		return
	}
	end := p.queueEnd(status)
	if end == nil && p.mayAskForSeat(status) {
		err := p.move(ctx, p.turnRequest(status))
		if p.queued == nil {
			return
		}
		end = p.turnFailure(err)
	}
	if end != nil {
		p.log.Info("player lost their place in a queue", "group", p.queued.group(), "cause", end.String())
		p.leaveQueue()
		p.QueueChat(*end)
		return
	}
	p.showPosition(status)
}

// completeQueue ends the wait of a player who is moving to a group, unless the move was forced on them.
func (p *Player) completeQueue(req moveRequest, group string) {
	switch {
	case p.queued == nil:
	case p.queued.group() == group:
		p.leaveQueue()
	case req.from == "":
		p.queueChatForNextWorld(p.queueLeftText())
		p.leaveQueue()
	}
}

// showPosition shows the position in the chat once, and in the action bar from then on.
func (p *Player) showPosition(status queue.Status) {
	w, now := p.queued, p.deps.Clock.Now()
	if status.Position == 0 {
		return
	}
	if !w.announced {
		w.announced = true
		p.QueueChat(p.positionText(messages.QueueJoined, w.group(), status))
	}
	if now.Sub(w.shownAt) < actionBarInterval {
		return
	}
	w.shownAt = now
	payload := protocol.SystemChatPayload(p.Protocol(), p.localize(p.positionText(messages.QueuePosition, w.group(), status)), protocol.InActionBar)
	p.clientState.withLock(p, func(s *clientState) error {
		if s.phase != phasePlaying {
			return nil
		}
		return p.conn.WritePacket(p.client.Protocol.PlayClient.SystemChat, payload)
	})
}

// positionText shows a player whose position is not known yet as the last.
func (p *Player) positionText(key messages.Key, group string, status queue.Status) protocol.Text {
	if status.Position == 0 {
		status.Position = status.Length
	}
	return messages.Text(key, p.groupName(group), protocol.Plain(strconv.Itoa(status.Position)), protocol.Plain(strconv.Itoa(status.Length)))
}

// QueuePosition returns a message with the player's position in their queue.
func (p *Player) QueuePosition() protocol.Text {
	entry := p.Location().Queue
	if entry == nil {
		return messages.Text(messages.QueueNone)
	}
	return p.positionText(messages.QueueJoined, entry.Group(), entry.Status())
}

// LeaveQueue takes the player out of their queue. It does not block, and returns the message for the
// player.
func (p *Player) LeaveQueue() protocol.Text {
	entry := p.Location().Queue
	if entry == nil {
		return messages.Text(messages.QueueNone)
	}
	entry.Cancel()
	return messages.Text(messages.QueueLeft, p.groupName(entry.Group()))
}

// QueueLength returns the number of players in a group's queue.
func (p *Player) QueueLength(group string) int { return p.deps.Queues.Length(group) }
