// SPDX-License-Identifier: Apache-2.0

package player

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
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
	// ID identifies the party, and Match its private match, if it claims a server.
	ID, Match string
	// ByStaff is set if staff have sent the party, and Queued if its wait is in the queue of a group.
	ByStaff, Queued bool
}

// PartySearch is the result of a search for a party's seats.
type PartySearch struct {
	Seats placement.PartySeats
	// Err says why there are no seats.
	Err error
	// MayWait is the time for which the party may wait for a server with room, if it has no seats.
	MayWait time.Duration
	// Queued is set if that wait is in the queue of the group.
	Queued bool
	// TimedOut is set if the party has waited in vain.
	TimedOut bool

	world string // the world that must wake for the party, if any
}

// Check returns the reason why the player may not go with the party, or nil.
func (m PartyMember) Check() error {
	if m.From == m.To {
		return nil
	}
	if _, err := m.request(); err != nil {
		return m.Player.recordRefusal(m.To, err)
	}
	return nil
}

// request returns the search for the party's seats, or the reason why this player may not go.
func (m PartyMember) request() (placement.Request, error) {
	req := moveRequest{target: m.To}
	if m.ByStaff {
		req.cause = byStaff
	}
	err := m.Player.resolveTarget(&req)
	// One member who is staff does not bring the others into a private match.
	req.placement.Staff = m.ByStaff || req.placement.Staff && !m.Player.deps.Store.View().Server(m.To).GetPrivateMatch()
	req.placement.Labels, req.placement.Match = m.Labels, m.Match
	return req.placement, err
}

// Reserve tries once to reserve the seats of all members.
func (m PartyMember) Reserve(ctx context.Context) PartySearch {
	result := m.search(ctx, partyAttempt{})
	if result.Err != nil && result.MayWait == 0 {
		result.Err = m.Player.recordRefusal(m.To, result.Err)
	}
	return result
}

// partyAttempt is what a party that waits brings to a search.
type partyAttempt struct {
	// awaited is the world to prefer if one must wake.
	awaited string
	hasTurn bool
}

func (m PartyMember) search(ctx context.Context, attempt partyAttempt) PartySearch {
	deps := m.Player.deps
	request, err := m.request()
	view := deps.Store.View()
	if err := cmp.Or(err, request.CheckPartySize(view, len(m.Members)), m.checkOtherServer(view)); err != nil {
		return PartySearch{Err: err}
	}
	if group := m.group(view); m.usesQueue(view) && !attempt.hasTurn && deps.Queues.Length(group) > 0 {
		if len(m.Labels) > 0 {
			return PartySearch{Err: fmt.Errorf("players are in the queue for %s; to add the party to the queue, repeat the request without labels", group)}
		}
		return m.withoutRoom(view, "")
	}
	request.Waking.Awaited, request.HasTurn = attempt.awaited, attempt.hasTurn
	seats, err := deps.Finder.FindForParty(ctx, request, m.Members)
	if noPlace, ok := errors.AsType[*placement.NoPlaceError](err); ok {
		return m.withoutRoom(view, noPlace.World)
	}
	return PartySearch{Seats: seats, Err: err}
}

// checkOtherServer returns an error if the whole party is on the only server that its group can have.
func (m PartyMember) checkOtherServer(view *directory.View) error {
	server, servers := m.Members[0].Server, view.Servers(m.To)
	isElsewhere := func(member placement.Member) bool { return member.Server != server }
	isOnly := view.IsOnlyServer(server, m.To) || view.Group(m.To).GetMaxServers() == 1 && len(servers) == 1 && servers[0].GetName() == server
	if isOnly && !view.IsRetired(server) && !slices.ContainsFunc(m.Members, isElsewhere) {
		return fmt.Errorf("the party is already on %s, and %s can have no other server", server, m.To)
	}
	return nil
}

// usesQueue reports whether the queue of the party's group applies to it. The exceptions are those for one player.
func (m PartyMember) usesQueue(view *directory.View) bool {
	group := m.group(view)
	isOutside := func(member placement.Member) bool { return view.Server(member.Server).GetGroup() != group }
	return !m.ByStaff && hasQueue(view, group) && (m.To == group || isQueueable(view, m.To)) && slices.ContainsFunc(m.Members, isOutside)
}

// withoutRoom decides whether a party that fits nowhere may wait.
func (m PartyMember) withoutRoom(view *directory.View, world string) PartySearch {
	result := PartySearch{Err: fmt.Errorf("%s has no room for a party of %d", m.To, len(m.Members)), world: world}
	if m.Match != "" {
		result.Err = fmt.Errorf("no server is empty for a private match in %s", m.To)
	}
	hold := m.Player.coordinator.holdTimeout()
	switch closed := m.closedError(view, world); {
	case closed != nil:
		result.Err = closed
	case len(m.Labels) > 0:
		result.Err = fmt.Errorf("%w on a server with the labels %s", result.Err, agentv1alpha1.FormatLabels(m.Labels))
	case m.usesQueue(view) && !m.Queued && m.Player.deps.Queues.Length(m.group(view)) >= int(view.Group(m.group(view)).GetMaxQueueLength()):
		result.Err = m.queueFullError(view)
	case m.usesQueue(view):
		result.MayWait, result.Queued = maxPartyQueueWait, true
	case world != "":
		result.MayWait = max(hold, minWorldWait)
	case view.GroupOf(m.To) == "" && view.Grows(m.To):
		result.MayWait = hold
	}
	return result
}

// closedError returns the reason why no wait can get the party its seats, or nil. world must wake for the party.
func (m PartyMember) closedError(view *directory.View, world string) error {
	switch server := view.Server(m.To); {
	case view.AllStopped(m.To):
		return fmt.Errorf("%s is stopped", m.To)
	case view.ScaledToZero(m.group(view)):
		return fmt.Errorf("%s is closed, because its group is scaled to 0", m.To)
	case view.Refuses(m.To, m.Player.groups.protocolNumber()):
		return fmt.Errorf("%s runs Minecraft %s", m.To, view.GameVersion(m.To))
	case world == "" && server != nil && !directory.Joinable(server) && !view.IsRetired(m.To) && !m.usesQueue(view):
		return fmt.Errorf("%s accepts no new players", m.To)
	case view.World(world).State() == directory.Failed:
		return fmt.Errorf("world %s cannot start", world)
	}
	return nil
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
	p.deps.awaitDirectory(ctx, func(view *directory.View) bool { return directory.Joinable(view.Server(m.To)) || view.IsRetired(m.To) })
	req := p.groups.moveToServer(m.To)
	req.placement.Seat, req.cause, req.done = seat, withParty, done
	if !m.submit(func(ctx context.Context) { m.move(ctx, req) }) {
		return errBusy
	}
	err := p.awaitMove(context.WithoutCancel(ctx), m.To, done)
	if refused, ok := errors.AsType[*SwitchError](err); ok {
		p.QueueChat(messages.Text(messages.PartyLeft, protocol.Plain(m.To), refused.Reason))
		return p.recordRefusal(m.To, err)
	}
	return err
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
