// SPDX-License-Identifier: Apache-2.0

package player

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/directory"
	"github.com/spawnery/spawnery-operator/internal/players/entrance"
	"github.com/spawnery/spawnery-operator/internal/players/messages"
	"github.com/spawnery/spawnery-operator/internal/players/routing"
	"github.com/spawnery/spawnery-operator/internal/proxy/commands"
	"github.com/spawnery/spawnery-operator/internal/proxy/placement"
)

// moveRequest is a request to move the player to another server. The player stays on the current
// server until a new server has accepted the login.
type moveRequest struct {
	placement placement.Request
	cause     moveCause
	from      string       // the server to leave, in a forced move
	done      chan<- error // receives the result; buffered and optional
	target    string       // used in logs and messages
	avoid     []string     // servers to skip
}

var (
	errBusy              = errors.New("the player is already being moved")
	errDrainCancelled    = errors.New("the server is no longer being drained")
	errWorldFailed       = errors.New("the world cannot start")
	errDenied            = errors.New("the player does not have permission to join the group")
	errUnchecked         = errors.New("the player's permission to join the group could not be checked")
	errNotMember         = errors.New("the world is private, and the player is not a member")
	errNoWorld           = errors.New("the player has no world in the group")
	errGameAuthenticates = errors.New("the world has server.authentication: Game, so players must connect to that world's own address")
	errAlreadyThere      = errors.New("the player is already there")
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

// WaitingError means that the player was not moved yet, but waits for a group or a world to start,
// or in a queue. The player is told.
type WaitingError struct {
	Group string
	// World is set if the player waits for a world of the group.
	World string
	// Seconds is the time until the wait ends.
	Seconds int
	// Queued is set if the player is in the group's queue, which has no time limit.
	Queued bool
}

// Error implements error.
func (e *WaitingError) Error() string {
	if e.Queued {
		return fmt.Sprintf("the player is in the queue of group %s, and will be moved when it is their turn", e.Group)
	}
	if e.World != "" {
		return fmt.Sprintf("world %s is starting; the player will be moved if it is ready within %d seconds", e.World, e.Seconds)
	}
	return fmt.Sprintf("group %s is starting; the player will be moved if a server is ready within %d seconds", e.Group, e.Seconds)
}

// MoveOff requests that the player is moved from the given server to the fallback groups. It does
// not block and can be called repeatedly.
func (p *Player) MoveOff(server string) { p.requestMoveOff(server, forDrain) }

// MoveOffClosedGroup is like MoveOff, for a server whose group is under maintenance.
func (p *Player) MoveOffClosedGroup(server string) {
	p.requestMoveOff(server, forMaintenance)
}

func (p *Player) requestMoveOff(server string, cause moveCause) {
	select {
	case p.coordinator.moves <- moveRequest{placement: p.groups.newPlacementRequest(routing.ByNeed), from: server, cause: cause}:
	default:
	}
}

// Switch moves the player to a server or world, or to any server of a group. If it returns a *SwitchError,
// the player was not moved. If it returns a *WaitingError, the player may be moved later.
func (p *Player) Switch(ctx context.Context, target string) error {
	return p.requestSwitch(ctx, moveRequest{target: target, cause: onRequest})
}

// SwitchPastQueue is Switch for a player whom staff sends. The player does not wait in a queue. The
// reason of a *SwitchError is written for staff.
func (p *Player) SwitchPastQueue(ctx context.Context, target string) error {
	err := p.requestSwitch(ctx, moveRequest{target: target, cause: byStaff})
	// The messages for these causes address the player.
	for _, cause := range []error{errDenied, errUnchecked, errNotMember, errNoWorld, errGameAuthenticates, errAlreadyThere, errBusy} {
		if errors.Is(err, cause) {
			return &SwitchError{Reason: protocol.Plain(cause.Error()), Cause: cause}
		}
	}
	if isFull(err) {
		// The player's message speaks of a round, and names no server.
		return &SwitchError{Reason: protocol.Plain(target + " has no free seat"), Cause: err}
	}
	return err
}

func (p *Player) requestSwitch(ctx context.Context, req moveRequest) error {
	if err := p.resolveTarget(&req); err != nil {
		return p.recordRefusal(req.target, err)
	}
	if p.deps.Store.View().IsOnlyServer(p.Server(), req.target) {
		return &SwitchError{Reason: messages.Text(messages.JoinHere, p.groups.groupName(req.target)), Cause: errAlreadyThere}
	}
	return p.submitMove(ctx, req)
}

// resolveTarget sets the placement of a request from its target, or returns a *SwitchError.
func (p *Player) resolveTarget(req *moveRequest) error {
	view := p.deps.Store.View()
	asked := req.target
	if view.IsPrivate(asked) {
		if asked = view.OwnWorld(asked, p.Identity().UUID, p.Identity().Name); asked == "" {
			return &SwitchError{Reason: messages.Text(messages.JoinNoWorld, p.groups.groupName(req.target)), Cause: errNoWorld}
		}
	}
	target := view.Resolve(asked)
	switch group := view.GroupOf(target); {
	case group == "" && !view.HasGroup(target):
		return &SwitchError{Reason: messages.Text(messages.JoinUnknown, protocol.Plain(target))}
	case p.Server() == target:
		return &SwitchError{Reason: messages.Text(messages.JoinHere, protocol.Plain(target)), Cause: errAlreadyThere}
	case group == "":
		req.placement = p.groups.newPlacementRequest(routing.ByChoice)
		req.placement.Groups = []string{target}
		return accessError(p.groups.access(target, ""))
	default:
		req.placement = p.groups.moveToServer(target).placement
		req.placement.Staff = req.placement.Staff || req.cause == byStaff
		return cmp.Or(accessError(p.groups.access(group, asked)), closedError(view, req.placement))
	}
}

// closedError returns a *SwitchError if no wait can get the player onto the server that a request names.
func closedError(view *directory.View, request placement.Request) error {
	switch name := request.Server; {
	case view.World(name).State() == directory.Stopped:
		return &SwitchError{Reason: messages.Text(messages.JoinStopped, protocol.Plain(name))}
	case view.IsRetired(name) && !request.EntersRetired(view):
		return &SwitchError{Reason: messages.Text(messages.JoinRetired, protocol.Plain(name))}
	}
	return nil
}

// accessError returns a *SwitchError, or nil if access is granted.
func accessError(access entrance.Access) error {
	refusal := &SwitchError{Reason: access.Reason}
	switch access.Obstacle {
	case entrance.None:
		return nil
	case entrance.NotMember:
		refusal.Cause = errNotMember
	case entrance.NoPermission, entrance.NoWorldNamed:
		refusal.Cause = errDenied
	case entrance.Unchecked:
		refusal.Cause = errUnchecked
	case entrance.GameAuthenticates:
		refusal.Cause = errGameAuthenticates
	case entrance.Maintenance:
	}
	return refusal
}

// Send moves the player to the target. It returns nil if the player was moved or waits for a
// sleeping group, and otherwise a message for the player.
func (p *Player) Send(ctx context.Context, to commands.Target) *protocol.Text {
	var err error
	if to.Name != "" {
		err = p.Switch(ctx, to.Name)
	} else {
		req := moveRequest{target: strings.Join(to.Groups, ", "), placement: p.groups.newPlacementRequest(routing.ByChoice)}
		req.placement.Groups, req.placement.Waking.KeepsOrder = to.Groups, true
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
	case p.coordinator.moves <- req:
	default:
		return &SwitchError{Reason: messages.Text(messages.JoinBusy), Cause: errBusy}
	}
	err := p.awaitMove(ctx, req.target, done)
	if _, refused := errors.AsType[*SwitchError](err); refused {
		return p.recordRefusal(req.target, err)
	}
	return err
}

// awaitMove waits for the result of a move. A player may leave right after the move, so a result
// takes precedence over the end of the session or of ctx.
func (p *Player) awaitMove(ctx context.Context, target string, done <-chan error) error {
	cause := errSessionEnded
	select {
	case err := <-done:
		return err
	case <-p.done:
	case <-ctx.Done():
		cause = fmt.Errorf("switching to %s: %w", target, context.Cause(ctx))
	}
	select {
	case err := <-done:
		return err
	default:
		return cause
	}
}

// TransferRequest is a request to transfer a player to another proxy of the network.
type TransferRequest struct {
	// Hops counts the proxies that have transferred the player, including this proxy.
	Hops int
}

// RequestTransfer requests a transfer to another proxy through the network's public address. It does not
// block and can be called repeatedly.
func (p *Player) RequestTransfer(req TransferRequest) {
	select {
	case p.coordinator.transfers <- req:
	default:
	}
}

// QueuePosition returns a message with the position of the player, or of their party, in a queue.
func (p *Player) QueuePosition() protocol.Text {
	switch at := p.Location(); {
	case at.Queue != nil:
		return positionText(messages.QueueJoined, p.groups.groupName(at.Queue.Group()), at.Queue.Status())
	case at.QueuedParty != "":
		return positionText(messages.QueueJoined, p.groups.groupName(at.PartyGroup), p.deps.Queues.PartyStatus(at.PartyGroup, at.QueuedParty))
	}
	return messages.Text(messages.QueueNone)
}

// LeaveQueue takes the player, or their whole party, out of a queue. It does not block, and returns the
// message for the player.
func (p *Player) LeaveQueue() protocol.Text {
	switch at := p.Location(); {
	case at.Queue != nil:
		at.Queue.Cancel()
		return messages.Text(messages.QueueLeft, p.groups.groupName(at.Queue.Group()))
	case at.QueuedParty != "":
		PartyMember{Player: p}.submit(func(context.Context) { p.coordinator.leavePartyQueue(func(protocol.Text) {}) })
		return messages.Text(messages.QueueLeft, p.groups.groupName(at.PartyGroup))
	}
	return messages.Text(messages.QueueNone)
}

// QueueLength returns the number of players in a group's queue.
func (p *Player) QueueLength(group string) int { return p.deps.Queues.Length(group) }
