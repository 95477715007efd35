// SPDX-License-Identifier: Apache-2.0

package external

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"sync"
	"time"

	"github.com/go-logr/logr"

	"github.com/spawnery/spawnery-operator/internal/base/panics"
	"github.com/spawnery/spawnery-operator/internal/base/waiting"
	"github.com/spawnery/spawnery-operator/internal/channel/seatrequest"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

const (
	// loginTimeout limits a login, like the proxy's own timeout.
	loginTimeout = 10 * time.Second
	// maxLoginFrame limits a packet from a peer that has not proved itself yet.
	maxLoginFrame = 64 << 10
	// acceptRetryDelay is the delay after a failed accept, for example when no file descriptor is free.
	acceptRetryDelay = 100 * time.Millisecond
)

// relayed is a player whose connection passes through the agent.
type relayed struct {
	player seatrequest.Player
	since  time.Time
}

// serveRelay relays connections. It returns when the listener is closed and the last connection has ended.
func (a *Agent) serveRelay(ctx context.Context, onPanic panics.Handler) {
	var connections sync.WaitGroup
	defer connections.Wait()
	for {
		conn, err := a.cfg.RelayListener.Accept()
		if errors.Is(err, net.ErrClosed) {
			return
		}
		if err != nil {
			_ = waiting.Sleep(ctx, a.clock, acceptRetryDelay) // ctx outlives the listener.
			continue
		}
		connections.Go(func() {
			// The proxy releases the seat when this connection closes.
			defer conn.Close()
			defer onPanic.Recover()
			l := a.newLogin()
			// A proxy checks the port with a connection that sends nothing.
			if err := a.relay(ctx, conn, l); err != nil && l.handshake.Intent != 0 {
				// kubectl spawnery report learns from the key "player" which names it must hide.
				logr.FromContextOrDiscard(ctx).Info("could not relay a login", "player", l.player.Profile.Name, "cause", err.Error())
			}
		})
	}
}

// relay logs a proxy's player in to the server, and then copies bytes until either side closes.
func (a *Agent) relay(ctx context.Context, conn net.Conn, l *login) error {
	ctx, cancel := context.WithTimeout(ctx, loginTimeout)
	defer cancel()
	stop := context.AfterFunc(ctx, func() { _ = conn.Close() })
	defer stop()
	l.proxy = protocol.NewClientConn(conn)
	l.proxy.SetMaxFrame(maxLoginFrame)
	if err := a.identify(l); err != nil {
		return fmt.Errorf("identifying the player: %w", err)
	}
	l.handshake = a.readdress(l.handshake)
	err := a.logIn(ctx, l)
	a.update(func(s *state) { s.recordLogin(l, err, a.clock.Now()) })
	if err != nil {
		return fmt.Errorf("logging in to the server: %w", err)
	}
	defer l.server.Close()
	if !stop() {
		return context.Cause(ctx)
	}
	// Both sides now wait for each other, so bytes in a buffer would break the protocol.
	if l.proxy.Buffered()+l.server.Buffered() > 0 {
		return fmt.Errorf("%w: data before the login was acknowledged", protocol.ErrMalformed)
	}
	entry := &relayed{seatrequest.Player{UUID: l.player.Profile.ID, Name: l.player.Profile.Name}, a.clock.Now()}
	a.update(func(s *state) { s.relayed[entry] = true })
	defer a.update(func(s *state) { delete(s.relayed, entry) })
	splice(conn, l.server.NetConn())
	return nil
}

// readdress gives a player's handshake the host and port that the probe sends, so that both reach the same
// server through a router. What a modded client has appended to the host stays.
func (a *Agent) readdress(typed protocol.Handshake) protocol.Handshake {
	handshake := a.handshake(typed.Protocol, typed.Intent)
	if i := strings.IndexByte(typed.RawHost, 0); i >= 0 {
		handshake.RawHost += typed.RawHost[i:]
	}
	return handshake
}

// identify acts as a server with forwarding. The agent dials nothing for a peer that lacks the
// Network's secret, and signs only what a proxy has signed.
func (a *Agent) identify(l *login) error {
	payload, err := expectPacket(l.proxy, protocol.HandshakeIntention)
	if err != nil {
		return err
	}
	if l.handshake, err = protocol.ParseHandshake(payload); err != nil {
		return err
	}
	if l.handshake.Intent != protocol.IntentLogin {
		return errors.New("the connection is not a login")
	}
	if _, err := expectPacket(l.proxy, protocol.LoginStart); err != nil {
		return err
	}
	if err := l.proxy.WritePacket(protocol.LoginPluginRequest, protocol.PluginRequest{Channel: protocol.ForwardingChannel}.Payload()); err != nil {
		return err
	}
	if payload, err = expectPacket(l.proxy, protocol.LoginPluginResponse); err != nil {
		return err
	}
	response, err := protocol.ParsePluginResponse(payload)
	if err != nil {
		return err
	}
	for _, secret := range a.acceptedSecrets() {
		if l.player, err = protocol.VerifyForwarded(secret, response.Data); err == nil {
			break
		}
	}
	return err
}

// splice copies in both directions. The first direction that ends closes both connections.
func splice(proxy, server net.Conn) {
	var directions sync.WaitGroup
	for _, pair := range [][2]net.Conn{{proxy, server}, {server, proxy}} {
		directions.Go(func() {
			// The proxy reports why a player's connection has ended.
			_, _ = io.Copy(pair[0], pair[1])
			_, _ = proxy.Close(), server.Close()
		})
	}
	directions.Wait()
}
