// SPDX-License-Identifier: Apache-2.0

package player

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/spawnery/spawnery-operator/internal/players/messages"
	"github.com/spawnery/spawnery-operator/internal/proxy/login/ticket"
	"github.com/spawnery/spawnery-operator/internal/proxy/placement"
	"github.com/spawnery/spawnery-operator/internal/proxy/player/wait"
)

// switchTimeout limits the wait for Velocity's login after a Connect, and then for the end of this
// session. It is shorter than fleet.ConnectTimeout, so that a caller learns the result.
const switchTimeout = 4 * time.Second

var (
	errSwitching   = errors.New("the upstream proxy moves the player")
	errNotSwitched = errors.New("the upstream proxy has not moved the player")
)

// switchWait holds a seat until Velocity has moved the player there, which ends this session.
type switchWait struct {
	wait.Wait
	c       *coordinator
	place   *placement.Place
	request moveRequest
	// done receives the result. It is optional.
	done chan<- error
	// asked is set once Velocity knows of the switch, and handedOver once its login has the ticket.
	asked, handedOver bool
}

func beginSwitchWait(c *coordinator, req moveRequest, place *placement.Place) {
	w := &switchWait{c: c, place: place, request: req}
	w.Wait = wait.Wait{Reason: wait.ForSwitch, Deadline: c.deps.Clock.Now().Add(switchTimeout), Pause: switchTimeout}
	c.waits.Begin(w)
	c.waits.Hurry(wait.ForSwitch)
	if !w.rejoins() {
		c.location.update(func(loc *Location) { loc.Destination = place.Server.GetName() })
		c.completeWaits(req, place.Server)
	}
}

// rejoins reports whether only Velocity's entry changes, and the player stays on their server.
func (w *switchWait) rejoins() bool { return w.place.Server.GetName() == w.c.current.Name() }

func (w *switchWait) group() string { return w.place.Server.GetGroup() }

// Try implements wait.Case. Velocity is asked only once, because it answers a second request during a
// switch with an error in the player's chat.
func (w *switchWait) Try(context.Context) wait.Outcome {
	if !w.asked {
		w.asked = true
		w.c.client.ConnectUpstream(w.c.deps.Store.Settings().GetUpstream().NameOf(w.group()))
	}
	return wait.Outcome{State: wait.Waiting}
}

// handOver returns the ticket with which Velocity's new login continues this session.
func (w *switchWait) handOver() ticket.Ticket {
	c, req, from := w.c, w.request, w.c.current.Name()
	w.asked, w.handedOver, w.Deadline = true, true, c.deps.Clock.Now().Add(switchTimeout)
	if !w.rejoins() {
		c.waits.Cancel(wait.ForStart, c.client.ChatInNextWorld)
	}
	draining := ""
	if req.cause == forDrain {
		draining = from
		c.stops.onLeft(from, c.timeInWorld())
	}
	t := c.buildTicket()
	t.Server, t.Groups, t.Hops = w.place.Server.GetName(), req.placement.Groups, c.player.Hops()
	t.Switch = &ticket.Switch{Rejoins: w.rejoins(), Draining: draining, ReturnedTo: c.stops.returnedTo, ReturnedAt: c.stops.returnedAt, WokeAgain: c.stops.wokeAgain}
	if w.rejoins() && c.timeInWorld() < exclusionRetention {
		t.Avoid = slices.DeleteFunc(c.lastSearch.avoided(), func(name string) bool { return name == from })
	}
	if req.cause.isForced() {
		t.PendingChat = append(t.PendingChat, req.cause.fallbackText(from))
	}
	return t
}

// Finish implements wait.Case. A drain needs no message, because its next attempt moves the player.
func (w *switchWait) Finish(outcome wait.Outcome) {
	c := w.c
	w.place.Close()
	c.location.update(func(loc *Location) { loc.Destination = "" })
	var err error
	if !w.handedOver || outcome.State == wait.Failed {
		err = &SwitchError{Reason: messages.Text(messages.UpstreamStayed, c.groups.groupName(w.group())), Cause: errNotSwitched}
	}
	if outcome.State == wait.Failed {
		c.log.Info("the upstream proxy did not move the player; check its plugins, and run kubectl spawnery doctor --velocity-config",
			"group", w.group(), "loggedIn", w.handedOver)
	}
	switch {
	case w.done != nil:
		w.done <- err
	case outcome.State == wait.Failed && !w.request.cause.isForced() && !w.rejoins():
		c.client.QueueChat(messages.Text(messages.UpstreamStayed, c.groups.groupName(w.group())))
	}
}
