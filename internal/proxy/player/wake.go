// SPDX-License-Identifier: Apache-2.0

package player

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"time"

	"k8s.io/utils/clock"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/proxy/directory"
	"github.com/spawnery/spawnery-operator/internal/proxy/messages"
	"github.com/spawnery/spawnery-operator/internal/proxy/placement"
)

// groupWait is a move that waits until a sleeping group has started a server. The player keeps
// playing and is reported as demand of the group, like a held player. The wait does not count
// against maxHeld, so that it cannot take the place of a player who has no server.
type groupWait struct {
	group    string
	request  moveRequest
	deadline time.Time
	retry    clock.Ticker
}

// due returns the channel that signals the next search. It is nil if there is no wait.
func (w *groupWait) due() <-chan time.Time {
	if w == nil {
		return nil
	}
	return w.retry.C()
}

// WaitingError means that the player was not moved yet, but waits for a group to start a server
// or in its queue. The player is told.
type WaitingError struct {
	Group string
	// Seconds is the time until the wait ends.
	Seconds int
	// Queued is set if the player is in the group's queue, which has no time limit.
	Queued bool
}

// Error implements error.
func (e *WaitingError) Error() string {
	if e.Queued {
		return fmt.Sprintf("the player is in the queue of group %s, and will be moved in turn", e.Group)
	}
	return fmt.Sprintf("group %s is starting; the player will be moved if a server is ready within %d seconds", e.Group, e.Seconds)
}

// waitForGroup handles a requested move that failed with err. If it found no seat and one of its
// groups sleeps, the player waits for that group. Otherwise the result is nil. view must be from
// before the move, or a server that has opened since then would cause a refusal.
func (p *Player) waitForGroup(view *directory.View, req moveRequest, err error) *WaitingError {
	if _, noSeat := errors.AsType[*placement.NoPlaceError](err); !noSeat || req.done == nil {
		return nil
	}
	// A repeated request keeps its deadline.
	if p.wait == nil || !slices.Contains(req.placement.Groups, p.wait.group) {
		i := slices.IndexFunc(req.placement.Groups, func(group string) bool { return view.Wakes(group, p.current.name) })
		if i < 0 {
			return nil
		}
		p.beginWait(req.placement.Groups[i], req, time.Duration(view.Settings.GetHoldSeconds())*time.Second)
	}
	seconds := max(1, int(math.Ceil(p.wait.deadline.Sub(p.deps.Clock.Now()).Seconds())))
	p.QueueChat(messages.Text(messages.WakeStarting, p.groupName(p.wait.group), protocol.Plain(strconv.Itoa(seconds))))
	return &WaitingError{Group: p.wait.group, Seconds: seconds}
}

// beginWait starts a wait. It replaces a wait for another group.
func (p *Player) beginWait(group string, req moveRequest, limit time.Duration) {
	if p.wait != nil {
		p.QueueChat(p.waitCancelledText())
		p.endWait()
	}
	p.wait = &groupWait{group: group, request: req, deadline: p.deps.Clock.Now().Add(limit), retry: p.deps.Clock.NewTicker(searchInterval)}
	p.updateLocation(func(loc *Location) { loc.WaitingFor = group })
	p.log.Info("player waits for a group to start", "group", group)
}

// continueWait tries the waiting move again. If the wait ends without a move, it tells the player
// why.
func (p *Player) continueWait(ctx context.Context) {
	wait, start := p.wait, p.deps.Clock.Now()
	if p.ending.Load() {
		p.endWait()
		return
	}
	req, err := wait.request, errDenied
	req.placement.Groups = p.joinable(req.placement.Groups)
	if slices.Contains(req.placement.Groups, wait.group) {
		err = p.move(ctx, req)
	}
	if p.wait == nil {
		return // The player has left the server.
	}
	if reason, failed := p.waitFailure(err); failed {
		p.log.Info("player stopped waiting for a group", "group", wait.group, "cause", err.Error())
		p.deps.Metrics.Switched(p.deps.Clock.Since(start), err)
		p.endWait()
		p.QueueChat(reason)
	}
}

// waitFailure reports whether a move that failed with err ends the wait, and returns the message
// for the player. Full servers do not end it, because the group may start another one.
func (p *Player) waitFailure(err error) (protocol.Text, bool) {
	view, name := p.deps.Store.View(), p.groupName(p.wait.group)
	_, noSeat := errors.AsType[*placement.NoPlaceError](err)
	switch {
	case errors.Is(err, errDenied):
		return p.deniedText(p.wait.group), true
	case !noSeat:
		return refusalText(name, err), true
	case !view.HasGroup(p.wait.group) || view.ScaledToZero(p.wait.group):
		return messages.Text(messages.JoinClosed, name), true
	}
	return messages.Text(messages.HoldEnded, name), !p.deps.Clock.Now().Before(p.wait.deadline)
}

// completeWait ends the wait without a message if the player is moving to a group that they asked
// for.
func (p *Player) completeWait(group string) {
	if p.wait != nil && slices.Contains(p.wait.request.placement.Groups, group) {
		p.endWait()
	}
}

// cancelWait ends the wait, if any, of a player who is leaving their server.
func (p *Player) cancelWait() {
	if p.wait != nil {
		p.queueChatForNextWorld(p.waitCancelledText())
		p.endWait()
	}
}

func (p *Player) endWait() {
	p.wait.retry.Stop()
	p.wait = nil
	p.updateLocation(func(loc *Location) { loc.WaitingFor = "" })
}

func (p *Player) waitCancelledText() protocol.Text {
	return messages.Text(messages.WakeCancelled, p.groupName(p.wait.group))
}
