// SPDX-License-Identifier: Apache-2.0

package player

import (
	"fmt"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/proxy/access/permissions"
)

// relayToClient relays a server packet to the client.
func (p *Player) relayToClient(f *protocol.Frame) error {
	if err := p.conn.Relay(f); err != nil {
		return p.clientFailed(err)
	}
	return nil
}

// relayAndSetPhase relays a packet that moves the client to the next phase.
func (p *Player) relayAndSetPhase(next phase, f *protocol.Frame) error {
	p.clientState.mu.Lock()
	defer p.clientState.mu.Unlock()
	p.clientState.phase = next
	return p.relayToClient(f)
}

// relayQuery relays a packet that the client must respond to, and records which server sent it.
func (p *Player) relayQuery(l *link, key query, f *protocol.Frame) error {
	p.queries.add(key, querySender{link: l})
	return p.relayToClient(f)
}

func (p *Player) onConfigDisconnect(l *link, f *protocol.Frame) error {
	return p.onDisconnect(l, f, protocol.StateConfiguration)
}

func (p *Player) onPlayDisconnect(l *link, f *protocol.Frame) error {
	return p.onDisconnect(l, f, protocol.StatePlay)
}

// onDisconnect records the reason of a kick and stops the server reader. The client does not get
// the packet, so that it can join another server.
func (p *Player) onDisconnect(l *link, f *protocol.Frame, state protocol.State) error {
	payload, err := f.Payload()
	if err != nil {
		return err
	}
	reason, err := protocol.ParseDisconnect(state, payload)
	if err != nil {
		return err
	}
	l.end.reason, l.end.kicked = reason, true
	return errKicked
}

func (p *Player) onRegistryData(_ *link, f *protocol.Frame) error {
	return p.relayAndSetPhase(phaseHasRegistries, f)
}

func (p *Player) onKnownPacksRequest(l *link, f *protocol.Frame) error {
	return p.relayQuery(l, query{kind: queryKnownPacks}, f)
}

// onFinish handles the end of the configuration. The server sends play packets from now on.
func (p *Player) onFinish(l *link, f *protocol.Frame) error {
	l.readState = protocol.StatePlay
	p.queries.add(query{kind: queryFinish}, querySender{link: l})
	return p.relayAndSetPhase(phaseEntering, f)
}

// onStartConfiguration handles a server that sends the client back to the configuration phase. The
// server sends nothing more until the client acknowledges.
func (p *Player) onStartConfiguration(l *link, f *protocol.Frame) error {
	l.readState = protocol.StateConfiguration
	p.queries.add(query{kind: queryConfiguration}, querySender{link: l})
	p.clientState.mu.Lock()
	defer p.clientState.mu.Unlock()
	p.clientState.phase, p.clientState.acked, p.clientState.bundleOpen = phaseAwaitingAck, make(chan struct{}), false
	if err := p.relayToClient(f); err != nil {
		return err
	}
	return p.conn.Flush()
}

// onJoin handles the Login packet, which puts the player into the server's world.
func (p *Player) onJoin(l *link, f *protocol.Frame) error {
	l.place.Arrived()
	if !l.joined {
		l.joined = true
		defer close(l.arrived)
	}
	p.clientState.mu.Lock()
	defer p.clientState.mu.Unlock()
	if err := p.relayLogin(f); err != nil {
		return err
	}
	return p.clientState.enterWorld(p)
}

// relayLogin relays the Login packet, and sets its online mode flag if the client is authenticated.
// A server reports its own mode, which is offline behind a proxy. A 26.2 client would then not sign
// its chat messages (ClientPacketListener.handleLogin).
func (p *Player) relayLogin(f *protocol.Frame) error {
	if p.identity.Authentication != permissions.Authenticated {
		return p.relayToClient(f)
	}
	payload, err := f.Payload()
	if err != nil {
		return err
	}
	if err := p.conn.QueuePacket(f.ID, protocol.WithOnlineMode(p.Protocol(), payload)); err != nil {
		return p.clientFailed(err)
	}
	return nil
}

// onBundle handles the delimiter packet that opens or closes a bundle, which is a group of packets
// that the client handles together. During a disconnect it drops the delimiter, so that the
// Disconnect packet is not inside a bundle.
func (p *Player) onBundle(_ *link, f *protocol.Frame) error {
	p.clientState.mu.Lock()
	defer p.clientState.mu.Unlock()
	if p.ending.Load() {
		return nil
	}
	p.clientState.bundleOpen = !p.clientState.bundleOpen
	return p.relayToClient(f)
}

func (p *Player) onKeepAlive(l *link, f *protocol.Frame) error {
	payload, err := f.Payload()
	if err != nil {
		return err
	}
	id, err := protocol.ParseKeepAlive(payload)
	if err != nil {
		return err
	}
	return p.relayQuery(l, query{kind: queryKeepAlive, number: id}, f)
}

func (p *Player) onPing(l *link, f *protocol.Frame) error {
	payload, err := f.Payload()
	if err != nil {
		return err
	}
	id, err := protocol.ParsePing(payload)
	if err != nil {
		return err
	}
	return p.relayQuery(l, query{kind: queryPing, number: int64(id)}, f)
}

func (p *Player) onCookieRequest(l *link, f *protocol.Frame) error {
	payload, err := f.Payload()
	if err != nil {
		return err
	}
	key, err := protocol.ParseCookieRequest(payload)
	if err != nil {
		return err
	}
	if isReserved(key) {
		return p.sendEmptyCookie(l, key)
	}
	return p.relayQuery(l, query{kind: queryCookie, key: key}, f)
}

// sendEmptyCookie sends an empty response to a server that requests a reserved cookie. A server
// that could read a ticket could impersonate the player.
func (p *Player) sendEmptyCookie(l *link, key string) error {
	id := p.client.Protocol.ConfigServer.CookieResponse
	if l.readState == protocol.StatePlay {
		id = p.client.Protocol.PlayServer.CookieResponse
	}
	if err := l.conn.WritePacket(id, protocol.Cookie{Key: key}.ResponsePayload()); err != nil {
		return fmt.Errorf("sending a cookie response to %s: %w", l.name, err)
	}
	return nil
}

// onStoreCookie drops a server's attempt to store a reserved cookie.
func (p *Player) onStoreCookie(_ *link, f *protocol.Frame) error {
	payload, err := f.Payload()
	if err != nil {
		return err
	}
	cookie, err := protocol.ParseStoreCookie(payload)
	if err == nil && isReserved(cookie.Key) {
		return nil
	}
	return p.relayToClient(f)
}
