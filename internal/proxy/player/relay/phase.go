// SPDX-License-Identifier: Apache-2.0

package relay

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

// ackTimeout limits the wait for a client to acknowledge a change of its phase. The client responds
// on its main thread, which may be busy loading.
const ackTimeout = 20 * time.Second

// ErrHasRegistries means that no other server can configure the client on this connection.
var ErrHasRegistries = errors.New("the client has already received registry data from the server that disconnected, and cannot be configured for " +
	"another server")

var (
	errNoAck = errors.New("the client did not return to the configuration phase in time")
	// errTransferred ends the session of a transferred client that has not disconnected.
	errTransferred = errors.New("the client was transferred to another proxy")
)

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

func (p phase) inConfiguration() bool { return p == phaseUnconfigured || p == phaseHasRegistries }

func (p phase) inPlay() bool { return p == phaseEntering || p == phasePlaying }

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
	ownDialog   bool // the proxy's dialog is open
}

// withLock calls write with mu held. An error closes the connection, which ends the session.
func (c *Client) withLock(write func() error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if err := write(); err != nil {
		c.conn.Close()
	}
}

// sendInWorld sends a play packet. It drops the packet unless the player is in a world.
func (c *Client) sendInWorld(id int32, payload []byte) {
	c.withLock(func() error {
		if c.phase != phasePlaying {
			return nil
		}
		return c.conn.WritePacket(id, payload)
	})
}

// sendQuery sends a packet that the client must respond to, with the ID that it has in the current
// phase. It returns false if the phase allows no packet.
func (c *Client) sendQuery(key query, reply chan<- []byte, configID, playID int32, payload []byte) bool {
	sent := false
	c.withLock(func() error {
		id := configID
		if c.phase.inPlay() {
			id = playID
		} else if !c.phase.inConfiguration() {
			return nil
		}
		sent = true
		c.queries.add(key, querySender{reply: reply})
		return c.conn.WritePacket(id, payload)
	})
	return sent
}

func (s *clientState) currentPhase() phase {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.phase
}

// AwaitsAck reports whether the client has yet to confirm its return to the configuration phase.
func (c *Client) AwaitsAck() bool { return c.currentPhase() == phaseAwaitingAck }

// HasEnteredWorld reports whether the player has been in a world during this session. Only such a
// player gets a chat message that explains a move to another server.
func (s *clientState) HasEnteredWorld() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.worldsEntered > 0
}

// ToConfiguration returns the client to the configuration phase and waits for the acknowledgement.
func (c *Client) ToConfiguration(ctx context.Context) error {
	var before phase
	var acked <-chan struct{}
	c.withLock(func() error {
		switch before = c.phase; before {
		case phaseUnconfigured, phaseHasRegistries:
		case phaseAwaitingAck:
			acked = c.acked
		case phaseTransferred:
			return errTransferred
		case phaseEntering, phasePlaying:
			c.queries.add(query{kind: queryConfiguration}, querySender{})
			c.phase, c.acked = phaseAwaitingAck, make(chan struct{})
			acked = c.acked
			return c.conn.WritePacket(c.version.PlayClient.StartConfiguration, nil)
		}
		return nil
	})
	if before == phaseHasRegistries {
		return ErrHasRegistries
	}
	if before == phaseUnconfigured {
		return nil
	}
	timer := c.config.Clock.NewTimer(ackTimeout)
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

// closeBundle closes a bundle that a server left open. A bundle is a group of packets that the
// client handles together, and only after the bundle is closed.
func (c *Client) closeBundle() error {
	if !c.bundleOpen {
		return nil
	}
	c.bundleOpen = false
	return c.conn.WritePacket(c.version.PlayClient.Bundle, nil)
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
