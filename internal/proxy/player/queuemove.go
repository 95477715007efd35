// SPDX-License-Identifier: Apache-2.0

package player

import (
	"context"
	"errors"
	"slices"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/proxy/directory"
	"github.com/spawnery/spawnery-operator/internal/proxy/messages"
	"github.com/spawnery/spawnery-operator/internal/proxy/placement"
	"github.com/spawnery/spawnery-operator/internal/proxy/placement/queue"
	"github.com/spawnery/spawnery-operator/internal/proxy/placement/routing"
)

var errQueueFull = errors.New("the queue is full")

// moveOrQueue moves a player who is in a world. If the move needs a seat in a group that is full or
// has players in its queue, the player joins that queue, and the error is a *WaitingError. It is a
// *SwitchError if the queue is full.
func (p *Player) moveOrQueue(ctx context.Context, view *directory.View, req moveRequest) error {
	if p.queued != nil && p.queued.entry.Status().Cancelled {
		p.leaveQueue()
	}
	queued := p.queuedGroups(view, req)
	if len(queued) == 0 {
		return p.move(ctx, req)
	}
	closed := func(group string) bool { return slices.Contains(queued, group) && p.mustQueue(view, group) }
	req.placement.Groups = slices.DeleteFunc(slices.Clone(req.placement.Groups), closed)
	if len(req.placement.Groups) > 0 || req.placement.Kind == routing.ByName && !closed(queued[0]) {
		err := p.move(ctx, req)
		if _, noSeat := errors.AsType[*placement.NoPlaceError](err); !noSeat {
			return err
		}
	}
	switch {
	case slices.Contains(queued, p.queued.group()):
		p.queued.entry.SetServer(req.placement.Server)
		p.QueueChat(p.QueuePosition())
	case !p.joinQueue(queue.Request{Group: queued[0], Server: req.placement.Server}):
		return &SwitchError{Reason: messages.Text(messages.HoldFull, p.groupName(queued[0])), Cause: errQueueFull}
	}
	return &WaitingError{Group: p.queued.group(), Queued: true}
}

// queuedGroups returns the groups of a move whose queues apply to it. None applies to a move off a
// draining server or by staff. None applies to a move within a group or to a server with a closed
// door either, because those take no seat from the queue.
func (p *Player) queuedGroups(view *directory.View, req moveRequest) []string {
	if req.from != "" || req.skipsQueue {
		return nil
	}
	groups := slices.Clone(req.placement.Groups)
	if server := view.Server(req.placement.Server); server.GetDoor() == agentv1alpha1.DoorState_DOOR_STATE_OPEN {
		groups = []string{server.GetGroup()}
	}
	current := view.Server(p.current.name).GetGroup()
	return slices.DeleteFunc(groups, func(group string) bool { return group == current || !hasQueue(view, group) })
}
