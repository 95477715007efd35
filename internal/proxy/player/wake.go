// SPDX-License-Identifier: Apache-2.0

package player

import (
	"context"
	"errors"
	"math"
	"slices"
	"strconv"
	"time"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/proxy/directory"
	"github.com/spawnery/spawnery-operator/internal/proxy/messages"
	"github.com/spawnery/spawnery-operator/internal/proxy/placement"
	"github.com/spawnery/spawnery-operator/internal/proxy/player/wait"
)

// wakeWait is a move that waits until a sleeping group has started a server. The player keeps
// playing and is reported as demand of the group, like a held player. The wait does not count
// against maxHeld, so that it cannot take the place of a player who has no server.
type wakeWait struct {
	wait.Wait
	c       *coordinator
	group   string
	request moveRequest
	// The last attempt began at triedAt and failed with err.
	triedAt time.Time
	err     error
}

// waitForStart handles a requested move that failed with err. If it found no seat and one of its
// groups sleeps, the player waits for that group. Otherwise the result is nil. view must be from
// before the move, or a server that has opened since then would cause a refusal.
func waitForStart(c *coordinator, view *directory.View, req moveRequest, err error) *WaitingError {
	if _, noSeat := errors.AsType[*placement.NoPlaceError](err); !noSeat || req.done == nil {
		return nil
	}
	// A repeated request keeps its deadline.
	w, ok := c.waits.Get(wait.ForStart).(*wakeWait)
	if !ok || !slices.Contains(req.placement.Groups, w.group) {
		i := slices.IndexFunc(req.placement.Groups, func(group string) bool { return view.Wakes(group, c.current.Name()) })
		if i < 0 {
			return nil
		}
		w = &wakeWait{c: c, group: req.placement.Groups[i], request: req}
		w.Wait = wait.Wait{
			Reason:    wait.ForStart,
			Deadline:  c.deps.Clock.Now().Add(time.Duration(view.Settings.GetHoldSeconds()) * time.Second),
			Cancelled: messages.Text(messages.WakeCancelled, c.groups.groupName(w.group)),
		}
		c.waits.Begin(w)
		c.location.update(func(loc *Location) { loc.WaitingFor = w.group })
		c.log.Info("player waits for a group to start", "group", w.group)
	}
	left := max(1, int(math.Ceil(w.Deadline.Sub(c.deps.Clock.Now()).Seconds())))
	c.client.QueueChat(messages.Text(messages.WakeStarting, c.groups.groupName(w.group), protocol.Plain(strconv.Itoa(left))))
	return &WaitingError{Group: w.group, Seconds: left}
}

// Try implements wait.Case. Full servers do not end the wait, because the group may start another one.
func (w *wakeWait) Try(ctx context.Context) wait.Outcome {
	c, req := w.c, w.request
	w.triedAt, w.err = c.deps.Clock.Now(), errDenied
	req.placement.Groups = c.groups.joinable(req.placement.Groups)
	if !slices.Contains(req.placement.Groups, w.group) {
		return wait.Fail(c.groups.deniedText(w.group))
	}
	w.err = c.move(ctx, req)
	view, name := c.deps.Store.View(), c.groups.groupName(w.group)
	_, noSeat := errors.AsType[*placement.NoPlaceError](w.err)
	switch {
	case w.err == nil:
		return wait.Outcome{State: wait.Done}
	case !noSeat:
		return wait.Fail(refusalText(name, w.err))
	case !view.HasGroup(w.group) || view.ScaledToZero(w.group):
		return wait.Fail(messages.Text(messages.JoinClosed, name))
	}
	return wait.Outcome{State: wait.Waiting, Message: messages.Text(messages.HoldEnded, name)}
}

// Finish implements wait.Case.
func (w *wakeWait) Finish(outcome wait.Outcome) {
	c := w.c
	c.location.update(func(loc *Location) { loc.WaitingFor = "" })
	if outcome.State == wait.Failed {
		c.log.Info("player stopped waiting for a group", "group", w.group, "cause", w.err.Error())
		c.deps.Metrics.Switched(c.deps.Clock.Since(w.triedAt), w.err)
		c.client.QueueChat(outcome.Message)
	}
}
