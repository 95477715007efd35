// SPDX-License-Identifier: Apache-2.0

// Package backend logs a player in to a game server on the player's behalf. It handles only the
// login phase. Package player then relays packets between the client and that server.
package backend

import (
	"context"
	"errors"
	"fmt"
	"net"
	"time"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/proxy/guard"
)

const (
	// maxLoginPackets limits the packets of one login. Otherwise a server that keeps sending
	// requests would block the player until the deadline.
	maxLoginPackets = 64
	// cookieTimeout limits the wait for the client's response to a cookie request.
	cookieTimeout = 5 * time.Second
)

// Player describes the player to log in.
type Player struct {
	Protocol *protocol.Version
	// Handshake is the client's handshake. Its host is passed to the server unchanged.
	Handshake protocol.Handshake
	Profile   protocol.Profile
	// Address is the client's IP address, without a port.
	Address string
	// Cookie requests a cookie from the client. It returns nil if the client has none or does not
	// respond before ctx ends.
	Cookie func(ctx context.Context, key string) []byte
}

// RefusedError is returned when the server rejects the login.
type RefusedError struct{ Reason protocol.Text }

// Error implements error.
func (e *RefusedError) Error() string { return "the server refused the login: " + e.Reason.String() }

// ForwardingError is returned when the server is not configured for forwarding. Such a server does
// not learn the player's verified identity.
type ForwardingError struct{ State agentv1alpha1.ForwardingState }

// Error implements error.
func (e *ForwardingError) Error() string {
	if e.State == agentv1alpha1.ForwardingState_FORWARDING_STATE_ONLINE_MODE {
		return "the server tries to authenticate players itself because online-mode is true"
	}
	return "the server accepted the player without requesting the player's identity, which means that forwarding is off"
}

// Target describes the server to log in to.
type Target struct {
	Server *agentv1alpha1.DirectoryServer
	// Secret signs the forwarded player data.
	Secret []byte
	// Traffic counts the bytes of the connection. It is optional.
	Traffic *guard.Traffic
}

// Login logs the player in to a server. It returns the connection after the server has sent Login
// Success, which the caller must still answer with AcknowledgeLogin. ctx limits the whole login. The
// error wraps a *RefusedError, a *ForwardingError, or a connection or protocol error.
func Login(ctx context.Context, target Target, player Player) (*protocol.Conn, error) {
	var dialer net.Dialer
	nc, err := dialer.DialContext(ctx, "tcp", target.Server.GetAddress())
	if err != nil {
		return nil, fmt.Errorf("connecting to %s: %w", target.Server.GetName(), err)
	}
	// Closing the connection interrupts a blocked read when ctx ends.
	stop := context.AfterFunc(ctx, func() { nc.Close() })
	guarded := guard.NewConn(nc)
	guarded.CountTraffic(target.Traffic)
	a := &attempt{conn: protocol.NewConn(guarded), target: target, player: player}
	err = a.run(ctx)
	if !stop() {
		err = errors.Join(context.Cause(ctx), err)
	}
	if err != nil {
		nc.Close()
		return nil, fmt.Errorf("logging in to %s: %w", target.Server.GetName(), err)
	}
	return a.conn, nil
}

// attempt is a login in progress.
type attempt struct {
	conn      *protocol.Conn
	target    Target
	player    Player
	forwarded bool

	compressor protocol.LoginCompressor
}

func (a *attempt) run(ctx context.Context) error {
	handshake := a.player.Handshake
	// Servers refuse transferred players by default, so always send a normal login.
	handshake.Intent = protocol.IntentLogin
	if err := a.conn.QueuePacket(protocol.HandshakeIntention, handshake.Payload()); err != nil {
		return err
	}
	if err := a.conn.WritePacket(protocol.LoginStart, protocol.LoginStartPayload(a.player.Profile)); err != nil {
		return err
	}
	var frame protocol.Frame
	for range maxLoginPackets {
		if err := a.conn.ReadFrame(&frame); err != nil {
			return err
		}
		payload, err := frame.Payload()
		if err != nil {
			return err
		}
		done, err := a.handlePacket(ctx, frame.ID, payload)
		if done || err != nil {
			return err
		}
	}
	return fmt.Errorf("the login did not finish within %d packets", maxLoginPackets)
}

// handlePacket handles one packet and reports whether the server has accepted the login.
func (a *attempt) handlePacket(ctx context.Context, id int32, payload []byte) (bool, error) {
	switch id {
	case protocol.LoginDisconnect:
		reason, err := protocol.ParseDisconnect(protocol.StateLogin, payload)
		if err != nil {
			return false, err
		}
		return false, &RefusedError{Reason: reason}
	case protocol.LoginEncryptionRequest:
		return false, &ForwardingError{State: agentv1alpha1.ForwardingState_FORWARDING_STATE_ONLINE_MODE}
	case protocol.LoginSuccess:
		if a.target.Server.GetForwarding() && !a.forwarded {
			return false, &ForwardingError{State: agentv1alpha1.ForwardingState_FORWARDING_STATE_NOT_ACTIVE}
		}
		return true, a.compressor.Follow(a.conn, a.player.Protocol, id, payload)
	case protocol.LoginCompression, protocol.LoginApplyOptions:
		return false, a.compressor.Follow(a.conn, a.player.Protocol, id, payload)
	case protocol.LoginPluginRequest:
		return false, a.handlePluginRequest(payload)
	case protocol.LoginCookieRequest:
		return false, a.handleCookieRequest(ctx, payload)
	}
	return false, fmt.Errorf("%w: unexpected packet %#x during login", protocol.ErrMalformed, id)
}

func (a *attempt) handlePluginRequest(payload []byte) error {
	request, err := protocol.ParsePluginRequest(payload)
	if err != nil {
		return err
	}
	response := protocol.PluginResponse{ID: request.ID}
	if request.Channel == protocol.ForwardingChannel && a.target.Server.GetForwarding() {
		a.forwarded = true
		response.Data = protocol.ForwardedPlayer{Address: a.player.Address, Profile: a.player.Profile}.Sign(a.target.Secret)
	}
	return a.conn.WritePacket(protocol.LoginPluginResponse, response.Payload())
}

func (a *attempt) handleCookieRequest(ctx context.Context, payload []byte) error {
	key, err := protocol.ParseCookieRequest(payload)
	if err != nil {
		return err
	}
	cookie := protocol.Cookie{Key: key}
	if a.player.Cookie != nil {
		requestCtx, cancel := context.WithTimeout(ctx, cookieTimeout)
		defer cancel()
		cookie.Value = a.player.Cookie(requestCtx, key)
	}
	return a.conn.WritePacket(protocol.LoginCookieResponse, cookie.ResponsePayload())
}

// RefusalReason returns the server's reason if err is a refusal.
func RefusalReason(err error) (protocol.Text, bool) {
	if refused, ok := errors.AsType[*RefusedError](err); ok {
		return refused.Reason, true
	}
	return protocol.Text{}, false
}
