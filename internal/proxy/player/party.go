// SPDX-License-Identifier: Apache-2.0

package player

import (
	"context"
	"errors"
	"fmt"
	"time"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/directory"
	"github.com/spawnery/spawnery-operator/internal/players/messages"
	"github.com/spawnery/spawnery-operator/internal/proxy/placement"
	"github.com/spawnery/spawnery-operator/internal/proxy/player/wait"
)

// maxPartySteps is the number of steps that can queue for a player who is still entering a world.
const maxPartySteps = 4

var errLeftParty = errors.New("the player has left their server")

// partyStep runs in the coordinator's goroutine. Steps run in the order of their submission.
type partyStep func(context.Context)

// partyStepsWith returns the steps of the player's party whenever moves are accepted.
func (c *coordinator) partyStepsWith(moves <-chan moveRequest) <-chan partyStep {
	if moves == nil {
		return nil
	}
	return c.party
}

// PartyMember carries out the steps with which the manager moves a party, for one of its players.
type PartyMember struct {
	Player *Player
	// From is the server on which the player must still be.
	From string
	// To is a server, a world or a group.
	To string
	// Labels are the labels that the server must have. A party with labels does not wait.
	Labels map[string]string
	// Members is the whole party. It is set for the one player whose proxy searches for the seats.
	Members []placement.Member
}

// PartySearch is the result of a search for a party's seats.
type PartySearch struct {
	Seats placement.PartySeats
	// Err says why there are no seats.
	Err error
	// MayWait is the time for which the party may wait for a server with room, if it has no seats.
	MayWait time.Duration
	// TimedOut is set if the party has waited in vain.
	TimedOut bool

	world string // the world that must wake for the party, if any
}

// Check returns the reason why the player may not go with the party, or nil.
func (m PartyMember) Check() error {
	if m.From == m.To {
		return nil
	}
	return m.Player.resolveTarget(&moveRequest{target: m.To})
}

// Reserve tries once to reserve the seats of all members.
func (m PartyMember) Reserve(ctx context.Context) PartySearch { return m.search(ctx, "") }

// search prefers the awaited world if one must wake.
func (m PartyMember) search(ctx context.Context, awaited string) PartySearch {
	deps, req := m.Player.deps, moveRequest{target: m.To}
	if err := m.Player.resolveTarget(&req); err != nil {
		return PartySearch{Err: err}
	}
	view := deps.Store.View()
	group := m.group(view)
	if hasQueue(view, group) && deps.Queues.Length(group) > 0 {
		return PartySearch{Err: fmt.Errorf("players are waiting in the queue of group %s, and a party cannot skip the queue", group)}
	}
	req.placement.Waking.Awaited, req.placement.Labels = awaited, m.Labels
	seats, err := deps.Finder.FindForParty(ctx, req.placement, m.Members)
	if noPlace, ok := errors.AsType[*placement.NoPlaceError](err); ok {
		return m.withoutRoom(view, noPlace.World)
	}
	return PartySearch{Seats: seats, Err: err}
}

// withoutRoom decides whether a party that fits nowhere may wait.
func (m PartyMember) withoutRoom(view *directory.View, world string) PartySearch {
	result := PartySearch{Err: fmt.Errorf("%s has no room for a party of %d", m.To, len(m.Members)), world: world}
	hold := m.Player.coordinator.holdTimeout()
	switch {
	case view.AllStopped(m.To):
		result.Err = fmt.Errorf("%s is stopped", m.To)
	case view.ScaledToZero(m.group(view)):
		result.Err = fmt.Errorf("%s is closed, because its group is scaled to 0", m.To)
	case view.Refuses(m.To, m.Player.groups.protocolNumber()):
		result.Err = fmt.Errorf("%s runs Minecraft %s", m.To, view.GameVersion(m.To))
	case world == "" && view.Server(m.To) != nil && !directory.Joinable(view.Server(m.To)):
		result.Err = fmt.Errorf("%s accepts no new players", m.To)
	case len(m.Labels) > 0:
		result.Err = fmt.Errorf("%w on a server with the labels %s", result.Err, agentv1alpha1.FormatLabels(m.Labels))
	case view.World(world).State() == directory.Failed:
		result.Err = fmt.Errorf("world %s cannot start", world)
	case world != "":
		result.MayWait = max(hold, minWorldWait)
	case view.GroupOf(m.To) == "" && view.Grows(m.To):
		result.MayWait = hold
	}
	return result
}

func (m PartyMember) group(view *directory.View) string {
	if group := view.GroupOf(m.To); group != "" {
		return group
	}
	return m.To
}

// Wait begins the player's wait, and does not block. The returned function blocks until the search for
// seats has ended or the player has left.
func (m PartyMember) Wait(limit time.Duration) func() PartySearch {
	w := newPartyWait(m, limit)
	if !m.submit(w.begin) {
		return func() PartySearch { return PartySearch{Err: errBusy} }
	}
	return func() PartySearch {
		select {
		case result := <-w.result:
			return result
		case <-m.Player.done:
			return PartySearch{Err: errSessionEnded}
		}
	}
}

// EndWait ends the player's wait with a message, which is PartyEnded or PartyCancelled. It does not block.
func (m PartyMember) EndWait(message messages.Key) {
	c := m.Player.coordinator
	// If the step is dropped, the wait ends at its deadline.
	m.submit(func(context.Context) {
		if w, ok := c.waits.Get(wait.ForParty).(*partyWait); ok {
			w.Cancelled = messages.Text(message, w.name())
			c.waits.Cancel(wait.ForParty, c.client.QueueChat)
		}
	})
}

// Move moves the player to their seat on the server To. The seat is empty if the player is on that
// server. After an error, the player was not moved.
func (m PartyMember) Move(ctx context.Context, seat string) error {
	p, done := m.Player, make(chan error, 1)
	// Another proxy has chosen the server.
	p.deps.awaitDirectory(ctx, func(view *directory.View) bool { return directory.Joinable(view.Server(m.To)) })
	req := p.groups.moveToServer(m.To)
	req.placement.Seat, req.cause, req.done = seat, withParty, done
	if !m.submit(func(ctx context.Context) { m.move(ctx, req) }) {
		return errBusy
	}
	select {
	case err := <-done:
		if refused, ok := errors.AsType[*SwitchError](err); ok {
			p.QueueChat(messages.Text(messages.PartyLeft, protocol.Plain(m.To), refused.Reason))
		}
		return err
	case <-p.done:
		return errSessionEnded
	}
}

func (m PartyMember) move(ctx context.Context, req moveRequest) {
	c := m.Player.coordinator
	c.waits.End(wait.ForParty)
	switch c.current.Name() {
	case m.To:
		req.done <- nil
	case m.From:
		c.handleMove(ctx, req)
	default:
		req.done <- errLeftParty
	}
}

func (m PartyMember) submit(step partyStep) bool {
	select {
	case m.Player.coordinator.party <- step:
		return true
	default:
		return false
	}
}
