// SPDX-License-Identifier: Apache-2.0

package player

import (
	"context"
	"errors"
	"time"

	"golang.org/x/time/rate"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/directory"
	"github.com/spawnery/spawnery-operator/internal/players/entrance"
	"github.com/spawnery/spawnery-operator/internal/players/messages"
	"github.com/spawnery/spawnery-operator/internal/proxy/login/ticket"
	"github.com/spawnery/spawnery-operator/internal/proxy/placement/backend"
	"github.com/spawnery/spawnery-operator/internal/proxy/placement/queue"
	"github.com/spawnery/spawnery-operator/internal/proxy/player/wait"
)

const (
	// returnGap is the time between the returns of two players of one proxy.
	returnGap = 100 * time.Millisecond
	// returnSpread limits the time over which returns are spread. A larger crowd gets shorter gaps. It
	// is less than the time for which the manager keeps a seat for the head of a queue.
	returnSpread = 4 * time.Second
	// firstInQueue is lower than any number that the manager gives to a player in a queue.
	firstInQueue = 1
)

// ReturnPacer spreads the returns of a proxy's players, so that a new server does not get all its
// logins at once.
type ReturnPacer struct{ limiter *rate.Limiter }

// NewReturnPacer returns a pacer that lets the first player return at once.
func NewReturnPacer() *ReturnPacer { return &ReturnPacer{rate.NewLimiter(rate.Every(returnGap), 1)} }

// next returns the time at which one more player may return.
func (p *ReturnPacer) next(now time.Time) time.Time {
	return now.Add(p.limiter.ReserveN(now, 1).DelayFrom(now) % returnSpread)
}

// returnWait is the wait of a player who had to leave a world, for the next server of the same name.
// Unlike a wakeWait, it lets the player take any seat meanwhile, and outlasts the moves that they did
// not choose.
type returnWait struct {
	wait.Wait
	c     *coordinator
	world string
	group string
	since time.Time
	// dueAt is the player's time to return. It is zero until the world runs.
	dueAt time.Time
	// entry is a place at the head of the group's queue, if it has one. It keeps a seat from the
	// players who wait there.
	entry *queue.Entry
}

// returning returns the player's wait to return to a world, or nil.
func (c *coordinator) returning() *returnWait {
	w, _ := c.waits.Get(wait.ForReturn).(*returnWait)
	return w
}

// pendingReturn returns the player's return for a ticket, or nil. Any goroutine may call it.
func (c *coordinator) pendingReturn() *ticket.WorldWait {
	if c.stays.Load() {
		return nil
	}
	return c.location.get().Return
}

// beginReturn begins a return, unless the player already waits for one. Their first world is the one
// that they have chosen.
func beginReturn(c *coordinator, world string, since, until time.Time) {
	if c.pendingReturn() != nil {
		return
	}
	c.waits.End(wait.ForReturn)
	w := &returnWait{c: c, world: world, group: c.deps.Store.View().World(world).Group.GetName(), since: since}
	w.Wait = wait.Wait{Reason: wait.ForReturn, Deadline: until, Cancelled: messages.Text(messages.ReturnCancelled, protocol.Plain(world))}
	c.waits.Begin(w)
	c.waits.Hurry(wait.ForReturn)
	c.stays.Store(false)
	c.location.update(func(loc *Location) { loc.Return = &ticket.WorldWait{World: world, Since: since, Until: until} })
	w.keepQueuePlace(c.deps.Store.View())
	c.log.Info("player waits to return to a world", "world", world)
}

// Try implements wait.Case.
func (w *returnWait) Try(ctx context.Context) wait.Outcome {
	c := w.c
	if c.stays.Load() {
		return wait.Outcome{State: wait.Done} // Player.Stay has told the player.
	}
	w.Signal, w.Pause = c.deps.Store.Changed(), 0
	view := c.deps.Store.View()
	world, access := view.World(w.world), c.groups.access(w.group, w.world)
	if end := w.end(world, access); end != nil {
		return wait.Fail(*end)
	}
	w.keepQueuePlace(view)
	if world.State() != directory.Running {
		w.dueAt = time.Time{}
		return w.waiting(world)
	}
	w.Signal = nil
	if w.Pause = w.timeLeft(); w.Pause > 0 || !access.Granted() {
		return w.waiting(world)
	}
	req := c.groups.moveToServer(w.world)
	req.cause = byProxy
	err := c.moveOrEnter(ctx, req)
	if isFinal(err) {
		return wait.Fail(refusalText(w.c.deps.Store.View(), w.world, err))
	}
	// A move that has succeeded has ended the wait.
	return w.waiting(world)
}

// timeLeft returns how long the player lets others return first. The wait does not end meanwhile.
func (w *returnWait) timeLeft() time.Duration {
	now := w.c.deps.Clock.Now()
	if w.dueAt.IsZero() {
		w.dueAt = w.c.deps.Returns.next(now)
	}
	if w.dueAt.After(w.Deadline) {
		w.Deadline = w.dueAt
	}
	return max(0, w.dueAt.Sub(now))
}

// isFinal reports whether another attempt to log in would fail in the same way.
func isFinal(err error) bool {
	reason, refused := backend.RefusalReason(err)
	_, misconfigured := errors.AsType[*backend.ForwardingError](err)
	return misconfigured || refused && reason.Translate != serverFull
}

// end returns why the player cannot return, or nil.
func (w *returnWait) end(world directory.World, access entrance.Access) *protocol.Text {
	name := protocol.Plain(w.world)
	switch {
	case world.Name == "":
		return new(messages.Text(messages.JoinClosed, name))
	case world.State() == directory.Stopped:
		return new(messages.Text(messages.JoinStopped, name))
	case world.State() == directory.Failed:
		return new(messages.Text(messages.WakeFailed, name))
	case world.Group.GetReturnSeconds() == 0:
		return &w.Cancelled
	case access.Denied():
		return &access.Reason
	}
	return nil
}

func (w *returnWait) keepQueuePlace(view *directory.View) {
	if w.entry == nil && hasQueue(view, w.group) {
		w.entry = w.c.deps.Queues.Join(queue.Request{Group: w.group, Server: w.world, Priority: true, Number: firstInQueue}, 0)
		w.c.location.update(func(loc *Location) { loc.ReturnPlace = w.entry })
	}
}

func (w *returnWait) waiting(world directory.World) wait.Outcome {
	name := protocol.Plain(w.world)
	outcome := wait.Outcome{State: wait.Waiting, Message: messages.Text(messages.ReturnEnded, name)}
	if w.c.current != nil {
		outcome.Display.Announcement = new(messages.Text(messages.ReturnWaiting, name))
		return outcome
	}
	outcome.Display = w.c.search.dialog(name, startProgress(world, w.c.deps.Clock.Since(w.since)), w.since)
	outcome.Display.Title = messages.Text(messages.WakeTitle, name)
	return outcome
}

// Finish implements wait.Case.
func (w *returnWait) Finish(outcome wait.Outcome) {
	c := w.c
	if w.entry != nil {
		w.entry.Leave()
	}
	c.location.update(func(loc *Location) { loc.Return, loc.ReturnPlace = nil, nil })
	c.waits.Hurry(wait.ForSeat)
	if outcome.State != wait.Failed {
		return
	}
	c.log.Info("player stopped waiting to return", "world", w.world, "cause", outcome.Message.String())
	if c.current == nil {
		c.search.setReason(outcome.Message)
	} else {
		c.client.QueueChat(outcome.Message)
	}
}

// Stay ends the player's wait to return to a world. It does not block, and returns the messages for
// the player.
func (p *Player) Stay() []protocol.Text {
	awaited := p.Location().Return
	if awaited == nil || p.coordinator.stays.Swap(true) {
		return nil
	}
	return []protocol.Text{messages.Text(messages.ReturnCancelled, protocol.Plain(awaited.World))}
}
