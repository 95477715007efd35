// SPDX-License-Identifier: Apache-2.0

package player

import (
	"context"
	"errors"
	"fmt"
	"strings"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/proxy/commands"
	"github.com/spawnery/spawnery-operator/internal/proxy/messages"
	"github.com/spawnery/spawnery-operator/internal/proxy/placement"
	"github.com/spawnery/spawnery-operator/internal/proxy/placement/routing"
)

// moveAttempts limits the number of servers that one move tries to log in to.
const moveAttempts = 4

// moveRequest is a request to move the player to another server. The player stays on the current
// server until a new server has accepted the login.
type moveRequest struct {
	placement placement.Request
	from      string            // the server to leave; empty means any
	message   messages.Key      // shown after the move; optional
	done      chan<- error      // receives the result; buffered and optional
	target    string            // used in logs and messages
	slots     chan struct{}     // semaphore for concurrent moves; optional
	setStuck  func(noSeat bool) // reports whether the move found no seat; optional
	// skipsQueue is set if staff sent the player.
	skipsQueue bool
}

var (
	errBusy           = errors.New("the player is already being moved")
	errDrainCancelled = errors.New("the server is no longer being drained")
	errDenied         = errors.New("the player may not join the group")
)

// SwitchError is the error of a failed switch. Reason is the message for the player.
type SwitchError struct {
	Reason protocol.Text
	Cause  error
}

// Error implements error.
func (e *SwitchError) Error() string { return e.Reason.String() }

// Unwrap returns the cause.
func (e *SwitchError) Unwrap() error { return e.Cause }

// MoveOff requests that the player is moved from the given server to the fallback groups. It does
// not block and can be called repeatedly.
func (p *Player) MoveOff(server string) {
	req := moveRequest{
		placement: p.newPlacementRequest(routing.ByNeed), from: server, message: messages.FallbackClosing, slots: p.deps.MoveSlots,
		setStuck: func(noSeat bool) { p.updateLocation(func(loc *Location) { loc.Stuck = noSeat }) },
	}
	select {
	case p.moves <- req:
	default:
	}
}

// Switch moves the player to a server, or to any server of a group. If it returns a *SwitchError,
// the player was not moved. If it returns a *WaitingError, the player may be moved later.
func (p *Player) Switch(ctx context.Context, target string) error {
	return p.requestSwitch(ctx, moveRequest{target: target})
}

// SwitchPastQueue is Switch for a player whom staff sends. The player does not wait in a queue.
func (p *Player) SwitchPastQueue(ctx context.Context, target string) error {
	return p.requestSwitch(ctx, moveRequest{target: target, skipsQueue: true})
}

func (p *Player) requestSwitch(ctx context.Context, req moveRequest) error {
	view, target := p.deps.Store.View(), req.target
	switch {
	case view.Server(target) != nil:
		if p.Location().Server == target {
			return &SwitchError{Reason: messages.Text(messages.JoinHere, protocol.Plain(target))}
		}
		if group := view.Server(target).GetGroup(); !p.mayJoin(group) {
			return p.deniedError(group)
		}
		req.placement = p.newPlacementRequest(routing.ByName)
		req.placement.Server = target
	case view.HasGroup(target):
		if !p.mayJoin(target) {
			return p.deniedError(target)
		}
		req.placement = p.newPlacementRequest(routing.ByChoice)
		req.placement.Groups = []string{target}
	default:
		return &SwitchError{Reason: messages.Text(messages.JoinUnknown, protocol.Plain(target))}
	}
	return p.submitMove(ctx, req)
}

// Send moves the player to the target. It returns nil if the player was moved or waits for a
// sleeping group, and otherwise a message for the player.
func (p *Player) Send(ctx context.Context, to commands.Target) *protocol.Text {
	var err error
	if to.Name != "" {
		err = p.Switch(ctx, to.Name)
	} else {
		req := moveRequest{target: strings.Join(to.Groups, ", "), placement: p.newPlacementRequest(routing.ByChoice)}
		req.placement.Groups = to.Groups
		err = p.submitMove(ctx, req)
	}
	if _, waiting := errors.AsType[*WaitingError](err); err == nil || waiting {
		return nil
	}
	if switchErr, ok := errors.AsType[*SwitchError](err); ok {
		return &switchErr.Reason
	}
	// The move may still succeed.
	return new(messages.Text(messages.JoinSlow))
}

// submitMove passes the request to the coordinator and waits for the result.
func (p *Player) submitMove(ctx context.Context, req moveRequest) error {
	done := make(chan error, 1)
	req.done = done
	select {
	case p.moves <- req:
	default:
		return &SwitchError{Reason: messages.Text(messages.JoinBusy), Cause: errBusy}
	}
	select {
	case err := <-done:
		return err
	case <-p.done:
		return errSessionEnded
	case <-ctx.Done():
		return fmt.Errorf("switching to %s: %w", req.target, context.Cause(ctx))
	}
}

// deniedError returns the error for a group that the player may not join.
func (p *Player) deniedError(group string) error {
	return &SwitchError{Reason: p.deniedText(group), Cause: errDenied}
}

// handleMove moves a player who is in a world and reports the result.
func (p *Player) handleMove(ctx context.Context, req moveRequest) {
	start, view := p.deps.Clock.Now(), p.deps.Store.View()
	err := p.moveOrQueue(ctx, view, req)
	if _, queued := errors.AsType[*WaitingError](err); queued || errors.Is(err, errQueueFull) {
		req.done <- err
		return
	}
	if waiting := p.waitForGroup(view, req, err); waiting != nil {
		req.done <- waiting
		return
	}
	if noPlace, ok := errors.AsType[*placement.NoPlaceError](err); ok && noPlace.Reason == placement.NoServers && view.ScaledToZero(noPlace.Group) {
		noPlace.Reason = placement.PinnedToZero // A Persistent group with 0 replicas is closed too.
	}
	// Record a failure in the metrics only if a caller waits for the move. A drain retries a failed
	// move continuously, so its failures would distort the numbers.
	if err != nil && req.done != nil {
		p.deps.Metrics.Switched(p.deps.Clock.Since(start), err)
	}
	if err != nil {
		p.log.V(1).Info("could not move player", "target", req.target, "cause", err.Error())
		err = &SwitchError{Reason: refusalText(p.groupName(req.target), err), Cause: err}
	}
	if req.done != nil {
		req.done <- err
	}
}

func (p *Player) move(ctx context.Context, req moveRequest) error {
	stop := p.startKeepAlives(ctx)
	defer stop()
	previous := p.current
	if req.from != "" {
		if previous.name != req.from {
			return nil
		}
		// Check permissions here and not in MoveOff. A permission source may be slow, and the
		// caller of MoveOff has other players to move.
		req.placement.Groups = p.joinable(p.deps.Store.View().Settings.GetFallbackGroups())
	}
	start := p.deps.Clock.Now()
	attempts := newSearch(req.placement.Kind, start, 0)
	attempts.avoid(previous.name)
	l, err := p.logInToAny(ctx, req, attempts)
	if req.setStuck != nil {
		_, noSeat := errors.AsType[*placement.NoPlaceError](err)
		req.setStuck(noSeat)
	}
	if err != nil {
		return err
	}
	p.completeWait(l.place.Server.GetGroup())
	p.completeQueue(req, l.place.Server.GetGroup())
	// Start a search, so that the player gets another server if the new server fails before the
	// player is in its world.
	p.search = p.beginSearch(routing.ByNeed)
	p.search.switchStartedAt = start
	delete(attempts.exclusions, previous.name)
	p.search.exclusions, p.search.preferredGroups = attempts.exclusions, req.placement.Groups
	if req.message != "" {
		p.queueChatForNextWorld(messages.Text(messages.Fallback, protocol.Plain(previous.name), messages.Text(req.message)))
	}
	if err := p.switchTo(ctx, l); err != nil {
		p.giveUp(ctx, err)
		return err
	}
	return nil
}

// drainCancelled reports whether the drain or the maintenance ended while the request was queued.
func (p *Player) drainCancelled(req moveRequest) bool {
	from := p.deps.Store.View().Server(req.from)
	if req.message == messages.FallbackMaintenance {
		return !p.underMaintenance(from.GetGroup())
	}
	return from != nil && from.GetDoor() != agentv1alpha1.DoorState_DOOR_STATE_MOVING
}

// logInToAny tries one server after another until a server accepts the player's login. It holds the
// semaphore req.slots only during these logins, because the client controls how long the rest of
// the move takes.
func (p *Player) logInToAny(ctx context.Context, req moveRequest, attempts *search) (*link, error) {
	if req.slots != nil {
		select {
		case req.slots <- struct{}{}:
			defer func() { <-req.slots }()
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		}
	}
	if p.drainCancelled(req) {
		return nil, errDrainCancelled
	}
	var lastErr error
	for range moveAttempts {
		now := p.deps.Clock.Now()
		req.placement.Exclude = attempts.excluded(now)
		place, err := p.deps.Finder.Find(ctx, req.placement)
		if err != nil {
			if lastErr != nil {
				return nil, lastErr
			}
			return nil, err
		}
		conn, err := p.logIn(ctx, place)
		if err == nil {
			return newLink(place, conn, p.client.Protocol), nil
		}
		lastErr = err
		attempts.recordFailure(place.Server.GetName(), err, now)
		if req.placement.Kind == routing.ByName {
			break
		}
	}
	return nil, lastErr
}
