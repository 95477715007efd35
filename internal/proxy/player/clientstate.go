// SPDX-License-Identifier: Apache-2.0

package player

import (
	"errors"
	"math/rand/v2"
	"slices"
	"sync"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/proxy/login/ticket"
)

// errTransferred ends the session of a transferred client that has not disconnected.
var errTransferred = errors.New("the client was transferred to another proxy")

// phase is the client's protocol state. It determines which packets the proxy may send to the
// client.
type phase int

const (
	// phaseUnconfigured is the configuration phase before the client has received any registries
	// (the game data of a server). Any server can still configure the client.
	phaseUnconfigured phase = iota
	// phaseHasRegistries is the configuration phase after a server has sent registries. The client
	// does not accept a second set.
	phaseHasRegistries
	// phaseEntering lasts from the end of the configuration until the client is in a world.
	phaseEntering
	// phasePlaying means that the client is in a world.
	phasePlaying
	// phaseAwaitingAck lasts from the Start Configuration packet until the client acknowledges it.
	// The proxy must not send packets in that time.
	phaseAwaitingAck
	// phaseTransferred follows a Transfer packet. The client reads nothing more.
	phaseTransferred
)

// clientState tracks which packets the client can currently receive. Hold mu to change the phase or
// to write a packet that depends on the phase. Relaying needs no lock, because the server reader is
// the only goroutine that relays, and it makes the phase changes itself.
type clientState struct {
	mu            sync.Mutex
	phase         phase
	acked         chan struct{}   // closed when the client is in configuration again
	pendingChat   []protocol.Text // shown when the player is in a world
	worldsEntered int             // number of worlds that the player has entered
	bundleOpen    bool
	// dialogShown is set when a dialog was shown in the current configuration phase. Sending Clear
	// Dialog does not reset it, because the client may not have handled that packet yet.
	dialogShown bool
}

// withLock calls write with mu held. An error closes the connection, which ends the session.
func (s *clientState) withLock(p *Player, write func(*clientState) error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := write(s); err != nil {
		p.conn.Close()
	}
}

func (s *clientState) currentPhase() phase {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.phase
}

// hasEnteredWorld reports whether the player has been in a world during this session. Only such a
// player gets a chat message that explains a move to another server.
func (s *clientState) hasEnteredWorld() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.worldsEntered > 0
}

// sendOrQueueChat shows lines in the chat, or queues them for the next world.
func (s *clientState) sendOrQueueChat(p *Player, lines ...protocol.Text) error {
	if s.phase != phasePlaying {
		s.queueChat(lines)
		return nil
	}
	return s.sendChat(p, lines)
}

// queueChatForNextWorld queues chat lines for the next world, even if the player is in a world now.
func (p *Player) queueChatForNextWorld(lines ...protocol.Text) {
	p.clientState.mu.Lock()
	defer p.clientState.mu.Unlock()
	p.clientState.queueChat(lines)
}

// maxPendingChat limits the chat lines that are queued until the player enters a world. Without a
// limit, a client could delay its server switch and fill the queue with command replies. The limit
// is more than a screen shows.
const maxPendingChat = 100

func (s *clientState) queueChat(lines []protocol.Text) {
	s.pendingChat = append(s.pendingChat, lines...)
	s.pendingChat = slices.Clone(s.pendingChat[max(0, len(s.pendingChat)-maxPendingChat):])
}

func (s *clientState) sendChat(p *Player, lines []protocol.Text) error {
	number := p.client.Protocol.Number
	for _, line := range lines {
		payload := protocol.SystemChatPayload(number, p.localize(line), protocol.InChat)
		if err := p.conn.QueuePacket(p.client.Protocol.PlayClient.SystemChat, payload); err != nil {
			return err
		}
	}
	return p.conn.Flush()
}

// enterWorld is called when the player has entered a world. It sends the queued chat lines and
// clears the on-screen title of the previous server. The client drops boss bars, scoreboards, teams
// and the tab list during the configuration, but 1.21.3 and older keep a title
// (Gui.onDisconnected).
func (s *clientState) enterWorld(p *Player) error {
	s.phase = phasePlaying
	if s.worldsEntered++; s.worldsEntered > 1 || p.ticket != nil {
		reset := protocol.NewWriter().Bool(true).Bytes()
		if err := p.conn.QueuePacket(p.client.Protocol.PlayClient.ClearTitles, reset); err != nil {
			return err
		}
	}
	lines := s.pendingChat
	s.pendingChat = nil
	return s.sendChat(p, lines)
}

// sendKeepAlive sends a keep-alive. It returns false if the phase does not allow that.
func (s *clientState) sendKeepAlive(p *Player, sender querySender) (bool, error) {
	proto := p.client.Protocol
	id := proto.ConfigClient.KeepAlive
	switch s.phase {
	case phaseUnconfigured, phaseHasRegistries:
	case phaseEntering, phasePlaying:
		id = proto.PlayClient.KeepAlive
	case phaseAwaitingAck, phaseTransferred:
		return false, nil
	}
	number := rand.Int64()
	p.queries.add(query{kind: queryKeepAlive, number: number}, sender)
	return true, p.conn.WritePacket(id, protocol.KeepAlivePayload(number))
}

// requestCookie sends a cookie request. It returns false if the phase does not allow that.
func (s *clientState) requestCookie(p *Player, key string, sender querySender) (bool, error) {
	proto := p.client.Protocol
	id := proto.ConfigClient.CookieRequest
	switch s.phase {
	case phaseUnconfigured, phaseHasRegistries:
	case phaseEntering, phasePlaying:
		id = proto.PlayClient.CookieRequest
	case phaseAwaitingAck, phaseTransferred:
		return false, nil
	}
	p.queries.add(query{kind: queryCookie, key: key}, sender)
	return true, p.conn.WritePacket(id, protocol.NewWriter().String(key).Bytes())
}

// sendDisconnect sends the Disconnect packet.
func (s *clientState) sendDisconnect(p *Player, reason protocol.Text) error {
	proto := p.client.Protocol
	id := proto.ConfigClient.Disconnect
	switch s.phase {
	case phaseUnconfigured, phaseHasRegistries, phaseAwaitingAck:
	case phaseEntering, phasePlaying:
		id = proto.PlayClient.Disconnect
		if err := s.closeBundle(p); err != nil {
			return err
		}
	case phaseTransferred:
		return errTransferred
	}
	return p.conn.WritePacket(id, protocol.DisconnectPayload(protocol.StateConfiguration, proto.Number, p.localize(reason)))
}

// startConfiguration sends the client back to the configuration phase. The returned channel is
// closed when the client is in that phase.
func (s *clientState) startConfiguration(p *Player) (<-chan struct{}, error) {
	switch s.phase {
	case phaseUnconfigured, phaseHasRegistries:
		done := make(chan struct{})
		close(done)
		return done, nil
	case phaseAwaitingAck:
		return s.acked, nil
	case phaseTransferred:
		return nil, errTransferred
	case phaseEntering, phasePlaying:
	}
	p.queries.add(query{kind: queryConfiguration}, querySender{})
	s.phase, s.acked = phaseAwaitingAck, make(chan struct{})
	return s.acked, p.conn.WritePacket(p.client.Protocol.PlayClient.StartConfiguration, nil)
}

// closeBundle closes a bundle that a server left open. A bundle is a group of packets that the
// client handles together, and only after the bundle is closed.
func (s *clientState) closeBundle(p *Player) error {
	if !s.bundleOpen {
		return nil
	}
	s.bundleOpen = false
	return p.conn.WritePacket(p.client.Protocol.PlayClient.Bundle, nil)
}

// sendTransfer stores the sealed ticket in a client cookie, unless it is empty, and then sends the
// Transfer packet.
func (s *clientState) sendTransfer(p *Player, to protocol.Transfer, sealed []byte) error {
	store, transfer := p.client.Protocol.ConfigClient.StoreCookie, p.client.Protocol.ConfigClient.Transfer
	switch s.phase {
	case phaseUnconfigured, phaseHasRegistries:
	case phaseEntering, phasePlaying:
		store, transfer = p.client.Protocol.PlayClient.StoreCookie, p.client.Protocol.PlayClient.Transfer
	case phaseAwaitingAck, phaseTransferred:
		return errTransferred
	}
	if len(sealed) > 0 {
		cookie := protocol.Cookie{Key: ticket.CookieKey, Value: sealed}
		if err := p.conn.QueuePacket(store, cookie.StorePayload()); err != nil {
			return err
		}
	}
	s.phase = phaseTransferred
	return p.conn.WritePacket(transfer, to.Payload())
}

// onConfigurationAck is called when the client acknowledges Start Configuration.
func (s *clientState) onConfigurationAck() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.phase == phaseAwaitingAck {
		s.phase, s.dialogShown = phaseUnconfigured, false
		close(s.acked)
	}
}
