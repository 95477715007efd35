// SPDX-License-Identifier: Apache-2.0

package player

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"time"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/proxy/messages"
	"github.com/spawnery/spawnery-operator/internal/proxy/placement"
	"github.com/spawnery/spawnery-operator/internal/proxy/placement/backend"
)

const (
	// loginTimeout limits the duration of a login to a server.
	loginTimeout = 10 * time.Second
	// ackTimeout limits the wait for a client to return to the configuration phase. The client
	// responds on its main thread, which may be busy loading.
	ackTimeout = 20 * time.Second
)

// wrongSecret matches the reasons with which a server kicks a player if the forwarding data is
// signed with the wrong secret. The texts are from Paper 6c8d413, FabricProxy-Lite 3ac45af and
// Minestom df979d6.
var wrongSecret = regexp.MustCompile(`Unable to verify player details|Invalid proxy response!`)

// These errors explain why a client cannot be moved to another server.
var (
	errHasRegistries = errors.New("the client already has the registries of the lost server and cannot be configured again")
	errNoAck         = errors.New("the client did not return to the configuration phase in time")
)

// connect logs the player in to the server on which place has reserved a seat, and makes it the
// current server. The player must have no server yet. A failed login is recorded in p.search.
func (p *Player) connect(ctx context.Context, place *placement.Place) {
	conn, err := p.logIn(ctx, place)
	if err != nil {
		p.search.recordFailure(place.Server.GetName(), err, p.deps.Clock.Now())
		if name := place.Server.GetName(); name == p.search.returningTo {
			p.queueChatForNextWorld(messages.Text(messages.Fallback, protocol.Plain(name), refusalText(protocol.Plain(name), err)))
		}
		return
	}
	if err := p.switchTo(ctx, newLink(place, conn, p.client.Protocol)); err != nil {
		p.giveUp(ctx, err)
	}
}

// logIn logs the player in to the server on which place has reserved a seat. It does not change the
// client's state. If the login fails, it releases the seat.
func (p *Player) logIn(ctx context.Context, place *placement.Place) (*protocol.Conn, error) {
	name := place.Server.GetName()
	p.updateLocation(func(loc *Location) { loc.Destination = name })
	ctx, cancel := context.WithTimeout(ctx, loginTimeout)
	defer cancel()
	conn, err := p.logInWithSecrets(ctx, place)
	if err != nil {
		place.Close()
		p.updateLocation(func(loc *Location) { loc.Destination = "" })
		p.log.Info("login to server failed", "server", name, "cause", err.Error())
		if forwardingErr, ok := errors.AsType[*backend.ForwardingError](err); ok {
			p.deps.ReportForwarding(name, forwardingErr.State)
		}
		if reason, refused := backend.RefusalReason(err); refused && wrongSecret.MatchString(reason.String()) {
			p.deps.ReportForwarding(name, agentv1alpha1.ForwardingState_FORWARDING_STATE_WRONG_SECRET)
		}
		return nil, err
	}
	if place.Server.GetForwarding() {
		p.deps.ReportForwarding(name, agentv1alpha1.ForwardingState_FORWARDING_STATE_ACTIVE)
	}
	return conn, nil
}

// logInWithSecrets logs in with the secret that the server's agent accepted. During a rotation the
// game may have another one, for example if it reads the Secret itself and has restarted. A refused
// login is therefore retried once, if another secret is mounted.
func (p *Player) logInWithSecrets(ctx context.Context, place *placement.Place) (*protocol.Conn, error) {
	target := backend.Target{Server: place.Server, Secret: place.Secret, Traffic: p.deps.Traffic}
	player := backend.Player{
		Protocol: p.client.Protocol, Handshake: p.client.Handshake, Profile: p.client.Profile,
		Address: p.address.String(), Cookie: p.fetchCookie,
	}
	conn, err := backend.Login(ctx, p.deps.Clock, target, player)
	reason, refused := backend.RefusalReason(err)
	secrets := p.deps.Secrets()
	other := slices.IndexFunc(secrets, func(secret []byte) bool { return !bytes.Equal(secret, place.Secret) })
	if !refused || other < 0 {
		return conn, err
	}
	target.Secret = secrets[other]
	conn, retryErr := backend.Login(ctx, p.deps.Clock, target, player)
	// If both logins were refused, return the refusal that is not about the secret.
	if retryErr == nil || wrongSecret.MatchString(reason.String()) {
		return conn, retryErr
	}
	return nil, err
}

// fetchCookie requests a cookie from the client during a login to a server.
func (p *Player) fetchCookie(ctx context.Context, key string) []byte {
	if isReserved(key) {
		return nil
	}
	response := make(chan []byte, 1)
	sent := false
	p.clientState.withLock(p, func(s *clientState) error {
		var err error
		sent, err = s.requestCookie(p, key, querySender{reply: response})
		return err
	})
	if !sent {
		return nil
	}
	select {
	case payload := <-response:
		cookie, err := protocol.ParseCookieResponse(payload)
		if err != nil {
			return nil
		}
		return cookie.Value
	case <-ctx.Done():
		return nil
	}
}

// switchTo leaves the current server, returns the client to the configuration phase and attaches
// the new server. This cannot be undone.
func (p *Player) switchTo(ctx context.Context, l *link) error {
	p.leaveCurrent()
	if err := p.toConfiguration(ctx); err != nil {
		l.disconnect()
		l.place.Close()
		return err
	}
	p.clearHoldDialog()
	p.endHold()
	p.attach(l)
	p.updateLocation(func(loc *Location) { *loc = Location{Server: l.name, Spectator: l.place.Spectator(), Queue: loc.Queue} })
	// Start the server reader after the location is updated. The server's first packet may be a
	// plugin message that queries the player's location.
	go p.readServer(ctx, l)
	p.log.Info("player connected to server", "server", l.name)
	return nil
}

// leaveCurrent leaves the current server and waits until its reader has stopped.
func (p *Player) leaveCurrent() {
	l := p.current
	if l == nil {
		return
	}
	p.cancelWait()
	p.current = nil
	p.route.CompareAndSwap(l, nil)
	l.disconnect()
	<-l.done
	p.clientState.withLock(p, func(s *clientState) error { return s.closeBundle(p) })
	p.updateLocation(func(loc *Location) { loc.Server, loc.Spectator, loc.Stuck = "", false, false })
}

// toConfiguration returns the client to the configuration phase and waits for the acknowledgement.
func (p *Player) toConfiguration(ctx context.Context) error {
	var acked <-chan struct{}
	hasRegistries := false
	p.clientState.withLock(p, func(s *clientState) error {
		var err error
		hasRegistries = s.phase == phaseHasRegistries
		acked, err = s.startConfiguration(p)
		return err
	})
	if hasRegistries {
		return errHasRegistries
	}
	timer := p.deps.Clock.NewTimer(ackTimeout)
	defer timer.Stop()
	select {
	case <-acked:
		return nil
	case <-timer.C():
		return errNoAck
	case <-ctx.Done():
		return fmt.Errorf("returning to the configuration phase: %w", context.Cause(ctx))
	}
}

// attach makes l the current server. It first replays the stored client information, brand and
// channels, so that the server gets them before any new packet from the client.
func (p *Player) attach(l *link) {
	p.current = l
	p.clientInfo.mu.Lock()
	defer p.clientInfo.mu.Unlock()
	err := l.conn.QueuePacket(protocol.LoginAcknowledged, nil)
	if err == nil {
		err = p.clientInfo.replay(l.conn, p.client.Protocol)
	}
	if err == nil {
		err = l.conn.Flush()
	}
	if err != nil {
		// Closing the connection makes readServer fail, which reports the server as lost.
		l.conn.Close()
	}
	p.route.Store(l)
}
