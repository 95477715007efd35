// SPDX-License-Identifier: Apache-2.0

package mctest

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"sync"
	"time"

	"github.com/google/uuid"
	"k8s.io/utils/clock"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

// session is one client connection. A single goroutine reads from it. The keep-alive goroutine and
// the methods of Server write concurrently.
type session struct {
	server    *Server
	conn      *protocol.Conn
	version   *protocol.Version
	game      *gameData
	handshake protocol.Handshake
	profile   protocol.Profile
	address   string // client address, forwarded if behind a proxy
	frame     protocol.Frame
	inbound   protocol.State
	left      chan struct{} // closed when the player has left play

	mu               sync.Mutex // guards the fields below
	outbound         protocol.State
	kicked           bool // no more packets are written once this is set
	changingState    bool // the last packet of a state was sent and is not yet acknowledged
	keepAlives       map[int64]time.Time
	lastID           int64
	pings            map[int32]struct{}
	packs            map[uuid.UUID]struct{} // pushed, without a final status
	requestedCookies map[string]struct{}    // requested, without a response
	cookieResponses  map[string][]byte      // cookie responses; a nil value means no cookie
	channels         map[string]struct{}    // registered by the client
	brand            string
	locale           string
	received         []protocol.PluginMessage
	chatAcks         []int32
}

func (s *Server) serve(ctx context.Context, nc net.Conn) {
	select {
	case <-s.started:
	case <-s.stopping:
		return
	}
	p := &session{
		server:           s,
		conn:             protocol.NewConn(nc),
		left:             make(chan struct{}),
		keepAlives:       make(map[int64]time.Time),
		pings:            make(map[int32]struct{}),
		packs:            make(map[uuid.UUID]struct{}),
		requestedCookies: make(map[string]struct{}),
		cookieResponses:  make(map[string][]byte),
		channels:         make(map[string]struct{}),
	}
	if s.settings.Admission.ProxyProtocol {
		s.logf("Closing %s: the connection has no PROXY header", nc.RemoteAddr())
		return
	}
	p.handleError(p.run(ctx))
	p.linger()
}

func (p *session) run(ctx context.Context) error {
	p.renewDeadline()
	var err error
	if p.handshake, err = receive(p, protocol.HandshakeIntention, protocol.ParseHandshake); err != nil {
		return err
	}
	if p.handshake.Intent == protocol.IntentStatus {
		return p.serveStatus()
	}
	p.inbound, p.outbound = protocol.StateLogin, protocol.StateLogin
	known := false
	if p.version, known = p.server.protocols.Lookup(p.handshake.Protocol); !known {
		return &refusalError{reason: protocol.Text{Translate: "multiplayer.disconnect.incompatible", Fallback: "Incompatible client!"}}
	}
	if p.game, err = gameDataFor(p.version); err != nil {
		return err
	}
	if p.handshake.Intent == protocol.IntentTransfer {
		// A real server refuses transfers by default (accepts-transfers in server.properties).
		return &refusalError{reason: protocol.Text{Translate: "multiplayer.disconnect.transfers_disabled", Fallback: "Server does not accept transfers"}}
	}
	if err := p.login(ctx); err != nil {
		return err
	}
	stop := p.startKeepAlives()
	defer stop()
	if err := p.configure(); err != nil {
		return err
	}
	return p.play()
}

// handleError handles the error that ended the session. Depending on the error, it records a violation,
// logs it or kicks the client.
func (p *session) handleError(err error) {
	var refusal *refusalError
	var violation *violationError
	switch {
	case errors.As(err, &violation):
		p.server.recordViolation(Violation{Player: p.profile.Name, Rule: violation.rule, Detail: violation.detail})
		p.kick(protocol.Plain(violation.detail))
	case errors.As(err, &refusal):
		p.server.logf("Disconnecting %s (%s): %s", p.profile.Name, p.conn.NetConn().RemoteAddr(), refusal.reason)
		p.kick(refusal.reason)
	case errors.Is(err, protocol.ErrMalformed) && p.inbound != protocol.StateHandshake:
		p.server.recordViolation(Violation{Player: p.profile.Name, Rule: violatedSwitch(err, p.server.settings), Detail: err.Error()})
		p.kick(protocol.Plain("Internal Exception: " + err.Error()))
	case errors.Is(err, os.ErrDeadlineExceeded) && p.profile.Name != "":
		reason := protocol.Text{Translate: "disconnect.timeout", Fallback: "Timed out"}
		if p.inbound == protocol.StateLogin {
			reason = protocol.Text{Translate: "multiplayer.disconnect.slow_login", Fallback: "Took too long to log in"}
		}
		p.kick(reason)
	case err != nil && !errors.Is(err, io.EOF) && p.profile.Name != "":
		p.server.logf("%s lost connection: %v", p.profile.Name, err)
	}
}

// violatedSwitch returns the Switch whose check caused err, or 0 if there is none.
func violatedSwitch(err error, s Settings) Switch {
	if s.enabled(CompressionMinimum) && errors.Is(err, protocol.ErrBelowThreshold) {
		return CompressionMinimum
	}
	return 0
}

// read waits for the next packet.
func (p *session) read() (int32, []byte, error) {
	p.renewDeadline()
	if err := p.conn.ReadFrame(&p.frame); err != nil {
		return 0, nil, err
	}
	payload, err := p.frame.Payload()
	return p.frame.ID, payload, err
}

// expect reads the next packet and returns an error if it has another ID.
func (p *session) expect(id int32) ([]byte, error) {
	got, payload, err := p.read()
	if err == nil && got != id {
		err = fmt.Errorf("%w: packet %#x in %s, want %#x", protocol.ErrMalformed, got, p.inbound, id)
	}
	return payload, err
}

// receive is like expect, and parses the packet.
func receive[T any](p *session, id int32, parse func([]byte) (T, error)) (T, error) {
	payload, err := p.expect(id)
	if err != nil {
		var none T
		return none, err
	}
	return parse(payload)
}

// renewDeadline renews the read and write deadlines. It keeps the deadline that a kick has set.
func (p *session) renewDeadline() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.kicked {
		return
	}
	_ = p.conn.NetConn().SetDeadline(clock.RealClock{}.Now().Add(p.server.settings.Timeout))
}

// send writes a packet of the given state. If the session is in another state, is changing state or
// was kicked, it drops the packet and returns an error.
func (p *session) send(state protocol.State, id int32, payload []byte) error {
	return p.sendRequest(state, id, payload, func() {})
}

// sendRequest is like send, but first calls record with the lock held. A request must be recorded
// before it is written, because the response may arrive immediately.
func (p *session) sendRequest(state protocol.State, id int32, payload []byte, record func()) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.outbound != state || p.changingState || p.kicked {
		return errPacketDropped
	}
	record()
	return p.conn.WritePacket(id, payload)
}

// sendLast writes the last packet of the current connection state. The caller must call enter after
// the client has acknowledged that packet.
func (p *session) sendLast(state protocol.State, id int32) error {
	return p.sendRequest(state, id, nil, func() { p.changingState = true })
}

func (p *session) enter(state protocol.State) {
	p.inbound = state
	p.mu.Lock()
	p.outbound, p.changingState = state, false
	p.mu.Unlock()
}

// kick disconnects the client. It sends the reason unless the session is changing state.
func (p *session) kick(reason protocol.Text) {
	p.mu.Lock()
	state, between, kicked := p.outbound, p.changingState, p.kicked
	p.kicked = true
	_ = p.conn.NetConn().SetDeadline(clock.RealClock{}.Now().Add(lingerTime))
	p.mu.Unlock()
	if kicked {
		return
	}
	if p.version == nil {
		// The client's version is unknown, so only the login Disconnect packet is safe to send.
		_ = p.conn.WritePacket(protocol.LoginDisconnect, protocol.DisconnectPayload(protocol.StateLogin, p.handshake.Protocol, reason))
	} else if !between {
		_ = p.conn.WritePacket(p.disconnectID(state), protocol.DisconnectPayload(state, p.version.Number, reason))
	}
	if half, ok := p.conn.NetConn().(interface{ CloseWrite() error }); ok {
		_ = half.CloseWrite()
	}
}

// lingerTime is how long a kicked client may take to close the connection.
const lingerTime = time.Second

// linger reads until a kicked client closes the connection. Closing with unread data would reset
// the connection, and the client could lose the disconnect reason.
func (p *session) linger() {
	p.mu.Lock()
	kicked := p.kicked
	p.mu.Unlock()
	if kicked {
		_, _ = io.Copy(io.Discard, p.conn.NetConn())
	}
}

func (p *session) disconnectID(state protocol.State) int32 {
	switch state {
	case protocol.StateConfiguration:
		return p.version.ConfigClient.Disconnect
	case protocol.StatePlay:
		return p.version.PlayClient.Disconnect
	case protocol.StateHandshake, protocol.StateStatus, protocol.StateLogin:
	}
	return protocol.LoginDisconnect
}
