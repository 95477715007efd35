// SPDX-License-Identifier: Apache-2.0

package player

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"
	"strconv"
	"time"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/directory"
	"github.com/spawnery/spawnery-operator/internal/players/entrance"
	"github.com/spawnery/spawnery-operator/internal/players/messages"
	"github.com/spawnery/spawnery-operator/internal/proxy/placement"
	"github.com/spawnery/spawnery-operator/internal/proxy/player/wait"
)

// wakeWait is a move that waits until a sleeping group or world has started a server. The player is
// reported as demand. A player on a server keeps playing and does not count against maxHeld, so that
// they cannot take the place of a player who has no server. Only a world is also awaited at the proxy.
type wakeWait struct {
	wait.Wait
	c       *coordinator
	group   string
	request moveRequest
	since   time.Time
	// The last attempt began at triedAt and failed with err.
	triedAt time.Time
	err     error

	// world is the world that the player waits for. It is empty if the group is Ephemeral.
	world string
}

// waking returns the player's wait for a sleeping group or world, or nil.
func (c *coordinator) waking() *wakeWait {
	w, _ := c.waits.Get(wait.ForStart).(*wakeWait)
	return w
}

func newWakeWait(c *coordinator, group string, req moveRequest) *wakeWait {
	w := &wakeWait{c: c, group: group, request: req, since: c.deps.Clock.Now()}
	w.Wait = wait.Wait{Reason: wait.ForStart, Deadline: w.since.Add(c.holdTimeout()), Cancelled: messages.Text(messages.WakeCancelled, w.name())}
	return w
}

// waitForStart handles a requested move that failed with err. If it found no seat and one of its
// groups or worlds sleeps, the player waits for that. Otherwise the result is nil. view must be from
// before the move, or a server that has opened since then would cause a refusal.
func waitForStart(c *coordinator, view *directory.View, req moveRequest, err error) *WaitingError {
	noPlace, noSeat := errors.AsType[*placement.NoPlaceError](err)
	if !noSeat {
		return nil
	}
	w := c.waking()
	switch {
	case req.cause.isForced():
		c.wakeFallback(req, noPlace.World)
		return nil
	case w != nil && w.isRepeatedBy(req): // A repeated request keeps its deadline.
	case noPlace.World != "":
		w = newWorldWait(c, noPlace.World, req)
		w.begin()
	default:
		i := slices.IndexFunc(req.placement.Groups, func(group string) bool { return view.Wakes(group, c.current.Name()) })
		if i < 0 {
			return nil
		}
		w = newWakeWait(c, req.placement.Groups[i], req)
		w.begin()
	}
	left := max(1, int(math.Ceil(w.Deadline.Sub(c.deps.Clock.Now()).Seconds())))
	c.client.QueueChat(messages.Text(messages.WakeStarting, w.name(), protocol.Plain(strconv.Itoa(left))))
	return &WaitingError{Group: w.group, World: w.world, Seconds: left}
}

func (w *wakeWait) isRepeatedBy(req moveRequest) bool {
	asked, before := req.placement, w.request.placement
	return !w.request.cause.isForced() && asked.Server == before.Server && (asked.Server != "" || slices.Contains(asked.Groups, w.group))
}

func (w *wakeWait) isFulfilledBy(server *agentv1alpha1.DirectoryServer) bool {
	return w.request.placement.Server == server.GetName() || slices.Contains(w.request.placement.Groups, server.GetGroup())
}

func (w *wakeWait) begin() {
	c := w.c
	c.waits.Begin(w)
	if w.world != "" {
		c.waits.Hurry(wait.ForStart)
	}
	w.report(w.group)
	c.log.Info("player waits for a group to start", "group", w.group, "world", w.world)
}

// report makes the player demand of a group, and of the world if there is one.
func (w *wakeWait) report(group string) {
	w.c.location.update(func(loc *Location) { loc.WaitingFor, loc.Wake = group, w.describe(loc.Wake) })
}

// name returns what the player has asked for.
func (w *wakeWait) name() protocol.Text { return w.c.groups.groupName(w.target()) }

// target returns the server or the group that the player asked for.
func (w *wakeWait) target() string { return cmp.Or(w.request.placement.Server, w.group) }

// Try implements wait.Case. Full servers do not end the wait for an Ephemeral group, because the group
// may start another one.
func (w *wakeWait) Try(ctx context.Context) wait.Outcome {
	c, req := w.c, w.request
	w.triedAt, w.err = c.deps.Clock.Now(), errDenied
	if access := c.groups.access(w.group, req.placement.Server); !access.Granted() {
		return w.withoutAccess(access)
	}
	req.placement.Waking.Awaited = w.world
	req.placement.Groups = slices.DeleteFunc(slices.Clone(req.placement.Groups), func(group string) bool {
		return group != w.group && !c.groups.access(group, "").Granted()
	})
	changed := c.deps.Store.Changed()
	w.err = c.moveOrEnter(ctx, req)
	view := c.deps.Store.View()
	noPlace, noSeat := errors.AsType[*placement.NoPlaceError](w.err)
	switch {
	case w.err == nil:
		return wait.Outcome{State: wait.Done}
	case !noSeat:
		return wait.Fail(refusalText(w.c.deps.Store.View(), w.target(), w.err))
	case !view.HasGroup(w.group) || view.ScaledToZero(w.group):
		return wait.Fail(messages.Text(messages.JoinClosed, w.name()))
	case w.world != "":
		w.Signal = changed
		return w.continueForWorld(view, noPlace)
	}
	return wait.Outcome{State: wait.Waiting, Message: messages.Text(messages.HoldEnded, w.name())}
}

// withoutAccess ends the wait after a denial. After an unknown answer, the next regular attempt asks again.
func (w *wakeWait) withoutAccess(access entrance.Access) wait.Outcome {
	if access.Denied() {
		return wait.Fail(access.Reason)
	}
	w.Signal, w.Pause = nil, 0
	outcome := wait.Outcome{State: wait.Waiting, Message: access.Reason}
	if world := w.c.deps.Store.View().World(w.world); world.Name != "" {
		outcome.Display = w.display(world)
	}
	return outcome
}

// Finish implements wait.Case.
func (w *wakeWait) Finish(outcome wait.Outcome) {
	c := w.c
	c.location.update(func(loc *Location) { loc.WaitingFor, loc.Wake = "", nil })
	c.waits.Hurry(wait.ForSeat)
	if outcome.State != wait.Failed || w.request.cause.isForced() {
		return
	}
	c.log.Info("player stopped waiting for a group", "group", w.group, "world", w.world, "cause", outcome.Message.String())
	if c.current == nil {
		c.search.waking.Except = append(c.search.waking.Except, w.group)
		c.giveUpGroup(w.group, outcome.Message)
		return
	}
	c.deps.Metrics.Switched(c.deps.Clock.Since(w.triedAt), w.err)
	c.client.QueueChat(outcome.Message)
}
