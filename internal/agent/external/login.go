// SPDX-License-Identifier: Apache-2.0

package external

import (
	"context"
	"errors"
	"fmt"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

// maxLoginPackets limits the packets that a server may send in one login.
const maxLoginPackets = 64

// The results of a login that show a mistake in the forwarding settings.
var (
	errOnlineMode     = errors.New("the server is in online mode")
	errNotForwarding  = errors.New("the server accepts a login without forwarding")
	errSecretRejected = errors.New("the server rejects the forwarding secret")
	errSecretMissing  = errors.New("the server requires Velocity forwarding, but the agent has no forwarding secret")
)

// refusedError is the error for a login that the server ended for a reason of its own, such as a whitelist.
type refusedError struct{ reason string }

// Error implements error.
func (e *refusedError) Error() string { return fmt.Sprintf("the server refused a login: %q", e.reason) }

// login is one login to the server.
type login struct {
	handshake protocol.Handshake
	player    protocol.ForwardedPlayer
	// proxy gets the packets that concern the player. It is nil for a probe.
	proxy *protocol.Conn
	// required is true if the server must ask for forwarding. secret is nil if there is none.
	required bool
	secret   []byte

	server *protocol.Conn
	// forwarded is true once the server has been sent the signed identity.
	forwarded bool
}

// logIn connects to the server, and runs the login until the server has sent Login Success. After
// that, the caller must close l.server.
func (a *Agent) logIn(ctx context.Context, l *login) error {
	conn, err := a.cfg.Dialer.dial(ctx, a.target)
	if err != nil {
		return err
	}
	// Closing the connection interrupts a blocked read.
	stop := context.AfterFunc(ctx, func() { _ = conn.Close() })
	l.server = protocol.NewConn(conn)
	err = l.run()
	if !stop() {
		err = fmt.Errorf("waiting for the server's login response: %w", context.Cause(ctx))
	}
	if err != nil {
		_ = conn.Close()
	}
	return err
}

func (l *login) run() error {
	if err := l.server.QueuePacket(protocol.HandshakeIntention, l.handshake.Payload()); err != nil {
		return err
	}
	if err := l.server.WritePacket(protocol.LoginStart, protocol.LoginStartPayload(l.player.Profile)); err != nil {
		return err
	}
	answers := protocol.AnyLoginReader{Conn: l.server}
	for range maxLoginPackets {
		id, payload, err := answers.Read()
		if err != nil {
			return err
		}
		if l.proxy != nil {
			// Both connections have the same threshold, so that later bytes can be copied unchanged.
			l.proxy.SetCompression(answers.Threshold(), protocol.AcceptBelowThreshold)
		}
		if err := l.handle(id, payload); err != nil || id == protocol.LoginSuccess {
			return err
		}
	}
	return fmt.Errorf("the login did not finish within %d packets", maxLoginPackets)
}

func (l *login) handle(id int32, payload []byte) error {
	switch id {
	case protocol.LoginEncryptionRequest:
		return errOnlineMode
	case protocol.LoginDisconnect:
		return l.handleDisconnect(payload)
	case protocol.LoginPluginRequest:
		return l.handlePluginRequest(payload)
	case protocol.LoginCookieRequest:
		return l.handleCookieRequest(payload)
	case protocol.LoginCompression:
		return l.passOn(id, payload)
	case protocol.LoginApplyOptions:
		return l.ask(id, payload, protocol.LoginOptionsApplied, nil)
	case protocol.LoginSuccess:
		if l.required && !l.forwarded {
			return errNotForwarding
		}
		return l.passOn(id, payload)
	}
	return fmt.Errorf("%w: unexpected packet %#x during login", protocol.ErrMalformed, id)
}

func (l *login) passOn(id int32, payload []byte) error {
	if l.proxy == nil {
		return nil
	}
	return l.proxy.WritePacket(id, payload)
}

// handleDisconnect does not pass on a complaint about the secret, because the proxy would take it to
// be about the Network's.
func (l *login) handleDisconnect(payload []byte) error {
	reason, err := protocol.ParseDisconnect(protocol.StateLogin, payload)
	if err != nil {
		return err
	}
	if l.forwarded && protocol.RejectsSecret(reason) {
		return errSecretRejected
	}
	return errors.Join(&refusedError{reason.String()}, l.passOn(protocol.LoginDisconnect, payload))
}

// handlePluginRequest answers "not understood" on every other channel than forwarding, as a proxy does.
func (l *login) handlePluginRequest(payload []byte) error {
	request, err := protocol.ParsePluginRequest(payload)
	if err != nil {
		return err
	}
	response := protocol.PluginResponse{ID: request.ID}
	if request.Channel == protocol.ForwardingChannel {
		if l.secret == nil {
			return errSecretMissing
		}
		l.forwarded, response.Data = true, l.player.Sign(l.secret)
	}
	return l.server.WritePacket(protocol.LoginPluginResponse, response.Payload())
}

func (l *login) handleCookieRequest(payload []byte) error {
	key, err := protocol.ParseCookieRequest(payload)
	if err != nil {
		return err
	}
	return l.ask(protocol.LoginCookieRequest, payload, protocol.LoginCookieResponse, protocol.Cookie{Key: key}.ResponsePayload())
}

// ask sends the server the proxy's answer to a packet. Without a proxy, it sends the given answer.
func (l *login) ask(id int32, payload []byte, answerID int32, answer []byte) error {
	err := l.passOn(id, payload)
	if err == nil && l.proxy != nil {
		answer, err = expectPacket(l.proxy, answerID)
	}
	if err != nil {
		return err
	}
	return l.server.WritePacket(answerID, answer)
}

func readPacket(conn *protocol.Conn) (int32, []byte, error) {
	var frame protocol.Frame
	if err := conn.ReadFrame(&frame); err != nil {
		return 0, nil, err
	}
	payload, err := frame.Payload()
	return frame.ID, payload, err
}

func expectPacket(conn *protocol.Conn, want int32) ([]byte, error) {
	id, payload, err := readPacket(conn)
	if err == nil && id != want {
		err = fmt.Errorf("%w: got packet %#x, want %#x", protocol.ErrMalformed, id, want)
	}
	return payload, err
}
