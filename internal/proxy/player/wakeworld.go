// SPDX-License-Identifier: Apache-2.0

package player

import (
	"cmp"
	"slices"
	"time"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/directory"
	"github.com/spawnery/spawnery-operator/internal/players/messages"
	"github.com/spawnery/spawnery-operator/internal/players/routing"
	"github.com/spawnery/spawnery-operator/internal/proxy/login/ticket"
	"github.com/spawnery/spawnery-operator/internal/proxy/placement"
	"github.com/spawnery/spawnery-operator/internal/proxy/player/wait"
)

const (
	// minWorldWait is the shortest wait for a world. With holdSeconds 0, no report would otherwise
	// name the world, and it could never wake.
	minWorldWait = 3 * time.Second
	// firstRetry is the pause after a world that the directory shows as running gave no seat. It doubles
	// with each attempt.
	firstRetry = 100 * time.Millisecond
)

// newWorldWait returns the wait for a world, which ends with the given move.
func newWorldWait(c *coordinator, world string, req moveRequest) *wakeWait {
	group := c.deps.Store.View().GroupOf(world)
	req.placement.Groups = groupsUpTo(req.placement.Groups, group)
	w := newWakeWait(c, group, req)
	w.world, w.Deadline = world, w.since.Add(max(c.holdTimeout(), minWorldWait))
	return w
}

// wakeFallback wakes a world of the fallback groups for a player who must leave their server and found
// no seat. The player has not asked for that world, and gets no message in chat.
func (c *coordinator) wakeFallback(req moveRequest, world string) {
	if world == "" || c.waking() != nil {
		return
	}
	w := newWorldWait(c, world, req)
	w.Cancelled = protocol.Text{}
	w.begin()
}

// continueForWorld returns the outcome of an attempt that found no seat.
func (w *wakeWait) continueForWorld(view *directory.View, noPlace *placement.NoPlaceError) wait.Outcome {
	world := view.World(noPlace.World)
	switch {
	case noPlace.Reason == placement.NotMember:
		return wait.Fail(refusalText(view, w.target(), noPlace))
	case world.Name == "" && w.isRestarting(view):
		world = view.World(w.world)
	case world.Name == "":
		return w.endWithoutWorld(view, noPlace)
	case world.State() == directory.Failed:
		return wait.Fail(messages.Text(messages.WakeFailed, w.name()))
	}
	w.world = world.Name
	if !w.request.cause.isForced() {
		// An earlier group may start a server first.
		w.report(cmp.Or(noPlace.Group, w.group))
	} else {
		w.report(w.group)
	}
	if world.State() == directory.Running {
		// No change of the directory will say when the agent or the game is ready.
		w.Signal, w.Pause = nil, min(max(firstRetry, 2*w.Pause), time.Second)
	} else {
		w.Pause = 0
	}
	timeout := messages.WakeSlow
	if world.Delay() == agentv1alpha1.WakeDelay_WAKE_DELAY_MAX_AWAKE {
		timeout = messages.WakeStillCrowded
	}
	return wait.Outcome{State: wait.Waiting, Message: messages.Text(timeout, w.name()), Display: w.display(world)}
}

// isRestarting reports whether the world is about to start because its group no longer sleeps.
func (w *wakeWait) isRestarting(view *directory.View) bool {
	world := view.World(w.world)
	return world.Name != "" && world.State() == directory.Down
}

// endWithoutWorld ends the wait when no world is left to wake.
func (w *wakeWait) endWithoutWorld(view *directory.View, noPlace *placement.NoPlaceError) wait.Outcome {
	c := w.c
	switch world := view.World(w.world); {
	case world.State() == directory.Stopped:
		return wait.Fail(messages.Text(messages.JoinStopped, protocol.Plain(w.world)))
	case world.Name == "":
		return wait.Fail(messages.Text(messages.JoinClosed, protocol.Plain(w.world)))
	case c.current == nil && w.request.placement.Server == "":
		// The worlds are full. The player is held as for any full group.
		c.search.waking.Except = append(c.search.waking.Except, w.group)
		return wait.Outcome{State: wait.Done}
	}
	return wait.Fail(refusalText(view, w.target(), noPlace))
}

func (w *wakeWait) display(world directory.World) wait.Display {
	progress := startProgress(world, w.c.deps.Clock.Since(w.since))
	return wait.Display{Title: messages.Text(messages.WakeTitle, w.name()), Progress: &progress, Since: w.since}
}

// startProgress describes the start of a world, or what delays it.
func startProgress(world directory.World, waited time.Duration) protocol.Text {
	name := protocol.Plain(world.Name)
	switch world.Delay() {
	case agentv1alpha1.WakeDelay_WAKE_DELAY_BACKUP:
		return messages.Text(messages.WakeBackup, name)
	case agentv1alpha1.WakeDelay_WAKE_DELAY_BACK_OFF:
		return messages.Text(messages.WakeBackOff, name)
	case agentv1alpha1.WakeDelay_WAKE_DELAY_MAX_AWAKE:
		return messages.Text(messages.WakeCrowded, name)
	case agentv1alpha1.WakeDelay_WAKE_DELAY_FAILED:
		return messages.Text(messages.WakeFailed, name)
	case agentv1alpha1.WakeDelay_WAKE_DELAY_UNSPECIFIED:
	}
	if last := world.LastStart(); last > 0 {
		return messages.Text(messages.WakeEstimate, name, seconds(waited), seconds(last))
	}
	return messages.Text(messages.WakeProgress, name, seconds(waited))
}

// describe returns the wait in the form of a ticket, or nil if it is not for a world. It returns
// before if the world is the same, so that no report is sent.
func (w *wakeWait) describe(before *ticket.WorldWait) *ticket.WorldWait {
	switch {
	case w.world == "":
		return nil
	case before != nil && before.World == w.world:
		return before
	}
	req := w.request
	return &ticket.WorldWait{
		World: w.world, Groups: req.placement.Groups, Since: w.since, Until: w.Deadline, ForSeat: req.cause.isAutomatic() && req.placement.Server == "",
	}
}

// resumeWake continues the wait that a transferred player had on the previous proxy.
func (c *coordinator) resumeWake(t *ticket.WorldWait) {
	group := c.deps.Store.View().GroupOf(t.World)
	if group == "" || c.groups.access(group, t.World).Denied() {
		c.client.ChatInNextWorld(messages.Text(messages.WakeCancelled, protocol.Plain(t.World)))
		return
	}
	req := c.groups.moveToServer(t.World)
	if len(t.Groups) > 0 {
		req.placement = c.groups.newPlacementRequest(routing.ByChoice)
		req.placement.Groups = t.Groups
	}
	w := newWorldWait(c, t.World, req)
	w.since, w.Deadline = t.Since, t.Until
	w.begin()
}

// groupsUpTo returns the groups up to and including last, or all if last is not among them.
func groupsUpTo(groups []string, last string) []string {
	if i := slices.Index(groups, last); i >= 0 {
		return groups[:i+1]
	}
	return groups
}
