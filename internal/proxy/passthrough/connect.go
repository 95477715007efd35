// SPDX-License-Identifier: Apache-2.0

package passthrough

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"strconv"
	"sync/atomic"
	"time"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/seatrequest"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/directory"
	"github.com/spawnery/spawnery-operator/internal/players/joinrules"
	"github.com/spawnery/spawnery-operator/internal/players/messages"
	"github.com/spawnery/spawnery-operator/internal/players/permissions"
	"github.com/spawnery/spawnery-operator/internal/players/routing"
	"github.com/spawnery/spawnery-operator/internal/proxy/guard"
	"github.com/spawnery/spawnery-operator/internal/proxy/placement"
	"github.com/spawnery/spawnery-operator/internal/proxy/refusals"
)

const (
	// MaxWait limits the wait for a world. A client gives up after 30 silent seconds (timvisee/lazymc
	// 2db85b5, res/lazymc.toml).
	MaxWait = 25 * time.Second
	// oldMaxWait replaces MaxWait up to the protocol of 1.8. The game's NetworkManager gave up after 20 seconds then.
	oldMaxWait  = 15 * time.Second
	oldProtocol = 47
	// retryInterval is the pause after a failed attempt, unless the directory changes.
	retryInterval = 500 * time.Millisecond
	dialTimeout   = 3 * time.Second
	// answerTimeout limits the wait for the game's first answer.
	answerTimeout = 20 * time.Second
)

// ErrNotAuthenticating is the cause of a refusal in an online Network whose game would let anyone in.
var ErrNotAuthenticating = errors.New("the game did not demand authentication")

// Client is a connection whose handshake has been read.
type Client struct {
	Conn      *guard.Conn
	Packets   *protocol.Conn
	Handshake protocol.Handshake
	// Group has the world that the client joins.
	Group string
	From  netip.Addr
	// SharedAddress is true if many players may have the address From.
	SharedAddress bool
	// OnConfirmed is called when the game has accepted the login.
	OnConfirmed func(name string)
	// OnDenied is called when the client may not enter the group.
	OnDenied func(permissions.Player, refusals.Fault)
	// OnAuthenticationFailed is called when a connection has ended with its authentication.
	OnAuthenticationFailed func()
}

// Refusal is an error with a message that the client must be sent.
type Refusal struct {
	Reason protocol.Text
	// Cause is optional.
	Cause error
}

// Error implements error.
func (r *Refusal) Error() string { return r.Reason.String() }

// Connection is one client on its way to a game, or on it.
type Connection struct {
	relay  *Relay
	client Client
	claim  protocol.Profile
	// start is the payload of the client's Login Start.
	start []byte
	world string
	// cancel closes the connection, and ended returns the cause.
	cancel context.CancelCauseFunc
	ended  func() error
	place  *placement.Place
	game   *guard.Conn
	// authenticates is true if the game has demanded authentication.
	authenticates bool
	// A bypass lasts as long as its maintenance.
	networkBypass, groupBypass atomic.Bool
	// countdown belongs to Enforce.
	countdown joinrules.Countdown
}

// Connect takes a client to its game, and wakes the world if it sleeps. start is the payload of its Login
// Start. Unless there is an error, the caller must call Run.
func (r *Relay) Connect(ctx context.Context, client Client, start []byte) (*Connection, error) {
	claim, err := protocol.ParseClaim(client.Handshake.Protocol, start)
	if err != nil {
		return nil, &Refusal{messages.Text(messages.LimitProtocol), err}
	}
	ctx, cancel := context.WithCancelCause(ctx)
	c := &Connection{
		relay: r, client: client, claim: claim, start: start, world: WorldOf(r.Store.View(), client.Group).Name,
		cancel: cancel, ended: func() error { return context.Cause(ctx) },
	}
	// Deferred, so that a panic releases the seat too.
	connected := false
	defer func() {
		if !connected {
			c.close(errors.New("the client got no seat"))
		}
	}()
	if err := c.await(ctx); err != nil {
		return nil, err
	}
	connected = true
	context.AfterFunc(ctx, func() { _ = client.Conn.Close() })
	return c, nil
}

// await tries to reach the game until that succeeds, is refused, or MaxWait has passed.
func (c *Connection) await(ctx context.Context) error {
	r := c.relay
	timeout, retry := r.Clock.NewTimer(c.maxWait()), r.Clock.NewTicker(retryInterval)
	defer timeout.Stop()
	defer retry.Stop()
	for {
		changed, view := r.Store.Changed(), r.Store.View()
		if reason := c.refusal(view); reason != nil {
			return &Refusal{Reason: *reason}
		}
		var failure error
		if server := view.Server(c.world); takesPassed(server) && r.setStage(c, connecting) {
			failure = c.try(ctx, view, server)
			if _, refused := errors.AsType[*Refusal](failure); failure == nil || refused {
				return failure
			}
			c.release()
		}
		r.setStage(c, waiting)
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-timeout.C():
			return &Refusal{timeoutText(view, c.client.Group), failure}
		case <-changed:
		case <-retry.C():
		}
	}
}

func (c *Connection) maxWait() time.Duration {
	if c.client.Handshake.Protocol <= oldProtocol {
		return oldMaxWait
	}
	return MaxWait
}

func takesPassed(server *agentv1alpha1.DirectoryServer) bool {
	return directory.Joinable(server) && server.GetGameAuthenticates()
}

func timeoutText(view *directory.View, group string) protocol.Text {
	name, world := protocol.Plain(view.DisplayName(group)), WorldOf(view, group)
	switch {
	case world.State() != directory.Starting && world.State() != directory.Asleep:
		return messages.Text(messages.JoinNone)
	case world.Delay() == agentv1alpha1.WakeDelay_WAKE_DELAY_BACKUP:
		return messages.Text(messages.WakeBackup, name)
	case world.LastStart() == 0:
		return messages.Text(messages.WakeSlow, name)
	}
	return messages.Text(messages.PassStarting, name, messages.Text(messages.TimeSeconds, protocol.Plain(strconv.Itoa(int(world.LastStart().Seconds())))))
}

// try reserves a seat and starts the login. After any error but a *Refusal, it may be called again.
func (c *Connection) try(ctx context.Context, view *directory.View, server *agentv1alpha1.DirectoryServer) error {
	r, name := c.relay, protocol.Plain(view.DisplayName(c.client.Group))
	var err error
	c.place, err = r.Finder.ReservePassed(ctx, server, placement.Request{
		Player:    seatrequest.Player{Name: c.claim.Name},
		Privilege: func(group string) routing.Privilege { return r.Grants.Privilege(c.identity(view), group) },
	})
	switch refusal, _ := errors.AsType[*seatrequest.Refusal](err); {
	case placement.IsFull(err):
		return &Refusal{messages.Text(messages.PassFull, name), err}
	case refusal != nil && refusal.Reason == seatrequest.DoorClosed:
		return &Refusal{messages.Text(messages.JoinClosed, name), err}
	case err != nil:
		return err
	}
	if c.game, err = r.dial(ctx, server); err != nil {
		return err
	}
	err = c.startLogin(view)
	if errors.Is(err, ErrNotAuthenticating) {
		r.Log.Error(err, "refused to pass a player through", "server", c.world)
		return &Refusal{messages.Text(messages.JoinUnsafe, name), err}
	}
	return err
}

// dial returns a connection that is closed when ctx ends.
func (r *Relay) dial(ctx context.Context, server *agentv1alpha1.DirectoryServer) (*guard.Conn, error) {
	nc, err := (&net.Dialer{Timeout: dialTimeout}).DialContext(ctx, "tcp", server.GetAddress())
	if err != nil {
		return nil, fmt.Errorf("connecting to %s: %w", server.GetName(), err)
	}
	context.AfterFunc(ctx, func() { _ = nc.Close() })
	game := guard.NewConn(nc)
	game.CountTraffic(r.Traffic)
	return game, nil
}

// startLogin sends the client's first two packets, and passes the game's answer on. In an online Network,
// nothing else from the client reaches a game until it has demanded authentication.
func (c *Connection) startLogin(view *directory.View) error {
	game, handshake := protocol.NewClientConn(c.game), c.client.Handshake
	var answer protocol.Frame
	err := errors.Join(
		c.game.SetReadTimeout(answerTimeout),
		game.QueuePacket(protocol.HandshakeIntention, handshake.Payload()), game.WritePacket(protocol.LoginStart, c.start),
	)
	// Forge sends its refusal before it reads the login, so a write may fail although there is an answer.
	if readErr := game.ReadFrame(&answer); readErr != nil {
		return fmt.Errorf("starting the login at %s: %w", c.world, errors.Join(err, readErr))
	}
	refused := answer.ID == protocol.LoginDisconnect
	c.authenticates = protocol.DemandsAuthentication(handshake.Protocol, &answer)
	if view.Settings.GetOnlineMode() && !refused && !c.authenticates {
		return ErrNotAuthenticating
	}
	if refused {
		// The answer has not shown the game's mode.
		_ = c.game.CloseWrite()
	}
	// Run notices if the client has left.
	_ = errors.Join(c.client.Packets.Relay(&answer), c.client.Packets.Flush())
	_, _ = c.client.Conn.Write(game.TakeBuffered())
	return nil
}

// release gives up the seat and the connection to the game.
func (c *Connection) release() {
	if c.game != nil {
		_ = c.game.Close()
	}
	if c.place != nil {
		c.place.Close()
	}
	c.game, c.place = nil, nil
}

func (c *Connection) close(cause error) {
	c.cancel(cause)
	c.release()
	c.relay.remove(c)
}
