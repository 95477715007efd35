// SPDX-License-Identifier: Apache-2.0

package player

import (
	"context"
	"errors"
	"slices"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/players/directory"
	"github.com/spawnery/spawnery-operator/internal/players/messages"
	"github.com/spawnery/spawnery-operator/internal/players/routing"
	"github.com/spawnery/spawnery-operator/internal/proxy/placement"
	"github.com/spawnery/spawnery-operator/internal/proxy/placement/queue"
	"github.com/spawnery/spawnery-operator/internal/proxy/player/wait"
)

var errQueueFull = errors.New("the queue is full")

// handleMove moves a player who is in a world and reports the result.
func (c *coordinator) handleMove(ctx context.Context, req moveRequest) {
	start, view := c.deps.Clock.Now(), c.deps.Store.View()
	c.stops.wokeAgain = c.stops.wokeAgain && req.cause.isAutomatic()
	err := c.moveOrWait(ctx, view, req)
	if w := c.entries.pending(); w != nil {
		w.done = req.done
		return
	}
	if _, waiting := errors.AsType[*WaitingError](err); waiting || errors.Is(err, errQueueFull) {
		req.done <- err
		return
	}
	if noPlace, ok := errors.AsType[*placement.NoPlaceError](err); ok && noPlace.Reason == placement.NoServers && view.ScaledToZero(noPlace.Group) {
		noPlace.Reason = placement.PinnedToZero // A Persistent group with 0 replicas is closed too.
	}
	// Record a failure in the metrics only if a caller waits for the move. A drain retries a failed
	// move continuously, so its failures would distort the numbers.
	if err != nil && !req.cause.isForced() {
		c.deps.Metrics.Switched(c.deps.Clock.Since(start), err)
	}
	if err != nil {
		c.log.V(1).Info("could not move player", "target", req.target, "cause", err.Error())
		err = &SwitchError{Reason: refusalText(view, req.target, err), Cause: err}
	}
	if req.done != nil {
		req.done <- err
	}
}

// moveOrWait is moveOrQueue for a target that may sleep. A wait for another group replaces a return.
func (c *coordinator) moveOrWait(ctx context.Context, view *directory.View, req moveRequest) error {
	if len(req.placement.Labels) > 0 {
		return moveByLabels(ctx, c, view, req)
	}
	err := c.moveOrQueue(ctx, view, req)
	if noPlace, ok := errors.AsType[*placement.NoPlaceError](err); ok && view.World(noPlace.World).State() == directory.Failed {
		return errWorldFailed
	}
	if waiting := waitForStart(c, view, req, err); waiting != nil {
		err = waiting
	}
	if waiting, ok := errors.AsType[*WaitingError](err); ok && c.returning() != nil && c.returning().group != waiting.Group {
		c.waits.Cancel(wait.ForReturn, c.client.QueueChat)
	}
	return err
}

// moveOrQueue moves a player who is in a world. If the move needs a seat in a group that is full or
// has players in its queue, the player joins that queue, and the error is a *WaitingError. It is a
// *SwitchError if the queue is full.
func (c *coordinator) moveOrQueue(ctx context.Context, view *directory.View, req moveRequest) error {
	if w := c.queued(); w != nil && w.entry.Status().Cancelled {
		c.waits.End(wait.ForTurn)
	}
	queued := c.queuedGroups(view, req)
	if len(queued) == 0 {
		return c.move(ctx, req)
	}
	closed := func(group string) bool { return slices.Contains(queued, group) && c.groups.mustQueue(view, group) }
	req.placement.Groups = slices.DeleteFunc(slices.Clone(req.placement.Groups), closed)
	if len(req.placement.Groups) > 0 || req.placement.Kind == routing.ByName && !closed(queued[0]) {
		err := c.move(ctx, req)
		noPlace, noSeat := errors.AsType[*placement.NoPlaceError](err)
		if !noSeat || noPlace.World != "" && !slices.Contains(queued, view.GroupOf(noPlace.World)) {
			return err
		}
	}
	return c.queueFor(queued, req)
}

// queueFor puts a player who is in a world into the queue of the first group, unless they are in one
// of these queues.
func (c *coordinator) queueFor(queued []string, req moveRequest) error {
	switch {
	case slices.Contains(queued, c.queued().group()):
		c.queued().entry.SetServer(req.placement.Server)
		c.client.QueueChat(c.player.QueuePosition())
	case !c.joinQueue(queue.Request{Group: queued[0], Server: req.placement.Server}):
		return &SwitchError{Reason: messages.Text(messages.HoldFull, c.groups.groupName(queued[0])), Cause: errQueueFull}
	}
	return &WaitingError{Group: c.queued().group(), Queued: true}
}

// queuedGroups returns the groups of a move whose queues apply to it. None applies to a move off a
// draining server or by staff. None applies to a move within a group or to a server with a closed
// door either, because those take no seat from the queue.
func (c *coordinator) queuedGroups(view *directory.View, req moveRequest) []string {
	if req.cause.skipsQueue() {
		return nil
	}
	groups := slices.Clone(req.placement.Groups)
	if isQueueable(view, req.placement.Server) {
		groups = []string{view.GroupOf(req.placement.Server)}
	}
	current := view.Server(c.current.Name()).GetGroup()
	return slices.DeleteFunc(groups, func(group string) bool { return group == current || !hasQueue(view, group) })
}

// isQueueable reports whether a server is open, or is a world that will open when it wakes.
func isQueueable(view *directory.View, name string) bool {
	server := view.Server(name)
	return server.GetDoor() == agentv1alpha1.AdmissionState_ADMISSION_STATE_OPEN || !directory.Joinable(server) && view.World(name).Wakes()
}

// moveOrEnter is the move at the end of a wait. The player may be in a world or at the proxy.
func (c *coordinator) moveOrEnter(ctx context.Context, req moveRequest) error {
	if c.current != nil {
		return c.move(ctx, req)
	}
	server, err := c.logInToAny(ctx, req, newSearch(req.placement.Kind, c.deps.Clock.Now(), 0))
	if err != nil {
		return err
	}
	// If the server fails before the player is in its world, they look for another seat without
	// waiting in a queue again.
	entry := server.Place().Server
	c.search.kind, c.search.preferredGroups = routing.ByNeed, mergeGroups([]string{entry.GetGroup()}, c.search.preferredGroups)
	c.completeWaits(req, entry)
	if err := c.switchTo(ctx, server); err != nil {
		c.giveUp(ctx, err)
	}
	return nil
}

func (c *coordinator) move(ctx context.Context, req moveRequest) error {
	stop := c.client.StartKeepAlives(ctx)
	defer stop()
	previous := c.current
	if req.cause.isForced() {
		if previous.Name() != req.from {
			return nil
		}
		// Check permissions here and not in MoveOff. A permission source may be slow, and the
		// caller of MoveOff has other players to move.
		req.placement.Groups = c.groups.joinable(c.deps.Store.View().Settings.GetFallbackGroups())
	}
	start := c.deps.Clock.Now()
	attempts := newSearch(req.placement.Kind, start, 0)
	attempts.avoid(previous.Name())
	server, err := c.logInToAny(ctx, req, attempts)
	if req.cause == forDrain {
		_, noSeat := errors.AsType[*placement.NoPlaceError](err)
		c.location.update(func(loc *Location) { loc.Stuck = noSeat })
	}
	if errors.Is(err, errSwitching) {
		return nil
	}
	if err != nil {
		return err
	}
	c.completeWaits(req, server.Place().Server)
	c.leaveCurrent()
	if req.cause == forDrain {
		c.stops.onLeft(previous.Name(), c.timeInWorld())
	}
	// Start a search, so that the player gets another server if the new server fails before the
	// player is in its world.
	c.search = c.beginSearch(routing.ByNeed)
	c.search.switchStartedAt = start
	delete(attempts.exclusions, previous.Name())
	c.search.exclusions, c.search.preferredGroups = attempts.exclusions, req.placement.Groups
	if req.cause.isForced() {
		c.client.ChatInNextWorld(req.cause.fallbackText(previous.Name()))
	}
	if err := c.switchTo(ctx, server); err != nil {
		c.giveUp(ctx, err)
		return err
	}
	return nil
}

// drainCancelled reports whether the drain or the maintenance ended while the request was queued.
func (c *coordinator) drainCancelled(req moveRequest) bool {
	from := c.deps.Store.View().Server(req.from)
	if req.cause == forMaintenance {
		return c.deps.Store.View().Rules.GroupMaintenance(from.GetGroup(), c.deps.Clock.Now()) == nil
	}
	return from != nil && from.GetDoor() != agentv1alpha1.AdmissionState_ADMISSION_STATE_MOVING
}

// completeWaits ends the waits of a player who is about to move to a server. A player keeps a return,
// and their place in another group's queue, only if nobody has asked for the move.
func (c *coordinator) completeWaits(req moveRequest, to *agentv1alpha1.DirectoryServer) {
	if w := c.waking(); w != nil && (w.isFulfilledBy(to) || c.current == nil) {
		c.waits.End(wait.ForStart)
	}
	if c.queued().group() == to.GetGroup() {
		c.waits.End(wait.ForTurn)
	}
	if w := c.returning(); w != nil && w.world == to.GetName() {
		c.stops.returnedTo, c.stops.returnedAt = w.world, c.deps.Clock.Now()
		c.waits.End(wait.ForReturn)
	}
	if !req.cause.isAutomatic() {
		c.waits.Cancel(wait.ForTurn, c.client.ChatInNextWorld)
		c.waits.Cancel(wait.ForReturn, c.client.ChatInNextWorld)
	}
}
