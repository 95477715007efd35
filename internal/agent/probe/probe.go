// SPDX-License-Identifier: Apache-2.0

// Package probe starts a login to find out how a game authenticates players: by the proxy's
// forwarding, by Mojang's session server, or not at all. Reading the configuration files is not
// enough, because an image may overwrite them after prepare has run.
package probe

import (
	"context"
	"fmt"
	"net"
	"strconv"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

// Name is the probe's player name. It appears in the game's log.
const Name = "SpawneryProbe"

const (
	// maxPackets limits the packets that are read before the probe gives up.
	maxPackets = 64
	maxFrame   = 64 << 10

	unknown = agentv1alpha1.ForwardingState_FORWARDING_STATE_UNSPECIFIED
)

// Game holds the address and the protocol version of the game to probe.
type Game struct {
	Host string
	Port int32
	// Protocol is the version that the game reports.
	Protocol int32
	// Query follows the host in the handshake.
	Query string
}

// Login starts a login and disconnects as soon as the game's forwarding state is known. It returns
// an error if the game is unreachable, refuses the login before that point, or ctx ends.
func Login(ctx context.Context, game Game) (agentv1alpha1.ForwardingState, error) {
	return game.try(ctx, "", judgeAnswers)
}

// try starts one login, and lets judge read the game's answers.
func (g Game) try(
	ctx context.Context, hostSuffix string, judge func(*protocol.Conn) (agentv1alpha1.ForwardingState, error),
) (agentv1alpha1.ForwardingState, error) {
	nc, err := (&net.Dialer{}).DialContext(ctx, "tcp", net.JoinHostPort(g.Host, strconv.Itoa(int(g.Port))))
	if err != nil {
		return unknown, fmt.Errorf("connecting to the game: %w", err)
	}
	defer func() { _ = nc.Close() }()
	// Closing the connection interrupts a blocked read or write.
	stop := context.AfterFunc(ctx, func() { _ = nc.Close() })
	defer stop()
	conn := protocol.NewConn(nc)
	conn.SetMaxFrame(maxFrame)
	state := unknown
	if err = g.startLogin(conn, hostSuffix); err == nil {
		state, err = judge(conn)
	}
	if cause := context.Cause(ctx); cause != nil && err != nil {
		return unknown, fmt.Errorf("waiting for the game's login response: %w", cause)
	}
	return state, err
}

func (g Game) startLogin(conn *protocol.Conn, hostSuffix string) error {
	handshake := protocol.Handshake{Protocol: g.Protocol, RawHost: g.Host + g.Query + hostSuffix, Port: uint16(g.Port), Intent: protocol.IntentLogin}
	if err := conn.QueuePacket(protocol.HandshakeIntention, handshake.Payload()); err != nil {
		return fmt.Errorf("sending the handshake: %w", err)
	}
	profile := protocol.Profile{ID: protocol.OfflineUUID(Name), Name: Name}
	if err := conn.WritePacket(protocol.LoginStart, protocol.AnyLoginStartPayload(g.Protocol, profile)); err != nil {
		return fmt.Errorf("starting the login: %w", err)
	}
	return nil
}

func readError(err error) error { return fmt.Errorf("reading the game's login response: %w", err) }

func judgeAnswers(conn *protocol.Conn) (agentv1alpha1.ForwardingState, error) {
	answers := protocol.AnyLoginReader{Conn: conn}
	for range maxPackets {
		id, payload, err := answers.Read()
		if err != nil {
			return unknown, readError(err)
		}
		state, err := handlePacket(conn, id, payload)
		if err != nil || state != unknown {
			return state, err
		}
	}
	return unknown, fmt.Errorf("the game sent %d login packets, and none of them showed whether forwarding is enabled", maxPackets)
}

// handlePacket returns the forwarding state that a packet reveals. If the packet does not reveal
// it, handlePacket replies if necessary and returns the unknown state.
func handlePacket(conn *protocol.Conn, id int32, payload []byte) (agentv1alpha1.ForwardingState, error) {
	switch id {
	case protocol.LoginEncryptionRequest:
		return agentv1alpha1.ForwardingState_FORWARDING_STATE_ONLINE_MODE, nil
	case protocol.LoginSuccess:
		return agentv1alpha1.ForwardingState_FORWARDING_STATE_NOT_ACTIVE, nil
	case protocol.LoginPluginRequest:
		return handlePluginRequest(conn, payload)
	case protocol.LoginCookieRequest:
		return unknown, sendEmptyCookie(conn, payload)
	case protocol.LoginApplyOptions:
		return unknown, conn.WritePacket(protocol.LoginOptionsApplied, nil)
	case protocol.LoginDisconnect:
		reason, err := protocol.ParseDisconnect(protocol.StateLogin, payload)
		if err != nil {
			return unknown, err
		}
		return unknown, &RefusedError{Reason: reason.String()}
	default:
		return unknown, nil
	}
}

// handlePluginRequest returns the active state for a login plugin request on Velocity's forwarding
// channel. Like a proxy, it replies "not understood" to requests on other plugin channels.
func handlePluginRequest(conn *protocol.Conn, payload []byte) (agentv1alpha1.ForwardingState, error) {
	request, err := protocol.ParsePluginRequest(payload)
	if err != nil {
		return unknown, err
	}
	if request.Channel == protocol.ForwardingChannel {
		return agentv1alpha1.ForwardingState_FORWARDING_STATE_ACTIVE, nil
	}
	return unknown, conn.WritePacket(protocol.LoginPluginResponse, protocol.PluginResponse{ID: request.ID}.Payload())
}

func sendEmptyCookie(conn *protocol.Conn, payload []byte) error {
	key, err := protocol.ParseCookieRequest(payload)
	if err != nil {
		return err
	}
	return conn.WritePacket(protocol.LoginCookieResponse, protocol.Cookie{Key: key}.ResponsePayload())
}

// RefusedError is the error for a game that ended the login before its forwarding state was known.
type RefusedError struct {
	// Reason is the game's disconnect message, as plain text.
	Reason string
}

// Error implements error.
func (r *RefusedError) Error() string {
	return fmt.Sprintf("the game refused a login: %q", r.Reason)
}
