// SPDX-License-Identifier: Apache-2.0

package relay

import (
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/permissions"
)

// relayAndSetPhase relays a packet that moves the client to the next phase.
func (s *Server) relayAndSetPhase(next phase, f *protocol.Frame) error {
	s.client.mu.Lock()
	defer s.client.mu.Unlock()
	s.client.phase = next
	return s.client.relay(f)
}

// relayQuery relays a packet that the client must respond to, and records which server sent it.
func (s *Server) relayQuery(key query, f *protocol.Frame) error {
	s.client.queries.add(key, querySender{server: s})
	return s.client.relay(f)
}

// onDisconnect records the reason of a kick and stops the server reader. The client does not get
// the packet, so that it can join another server.
func (s *Server) onDisconnect(f *protocol.Frame) error {
	payload, err := f.Payload()
	if err != nil {
		return err
	}
	reason, err := protocol.ParseDisconnect(s.readState, payload)
	if err != nil {
		return err
	}
	s.end.Reason, s.end.Kicked = reason, true
	return errKicked
}

func (s *Server) onRegistryData(f *protocol.Frame) error {
	return s.relayAndSetPhase(phaseHasRegistries, f)
}

func (s *Server) onKnownPacksRequest(f *protocol.Frame) error {
	return s.relayQuery(query{kind: queryKnownPacks}, f)
}

// onFinish handles the end of the configuration. The server sends play packets from now on.
func (s *Server) onFinish(f *protocol.Frame) error {
	s.readState = protocol.StatePlay
	s.client.queries.add(query{kind: queryFinish}, querySender{server: s})
	return s.relayAndSetPhase(phaseEntering, f)
}

// onStartConfiguration handles a server that sends the client back to the configuration phase. The
// server sends nothing more until the client acknowledges.
func (s *Server) onStartConfiguration(f *protocol.Frame) error {
	s.readState, s.pushedPacks = protocol.StateConfiguration, nil
	s.client.queries.add(query{kind: queryConfiguration}, querySender{server: s})
	s.client.mu.Lock()
	defer s.client.mu.Unlock()
	s.client.phase, s.client.acked, s.client.bundleOpen = phaseAwaitingAck, make(chan struct{}), false
	if err := s.client.relay(f); err != nil {
		return err
	}
	return s.client.conn.Flush()
}

// onJoin handles the Login packet, which puts the player into the server's world.
func (s *Server) onJoin(f *protocol.Frame) error {
	s.place.Arrived()
	if !s.joined {
		s.joined = true
		defer close(s.arrived)
	}
	s.client.mu.Lock()
	defer s.client.mu.Unlock()
	if err := s.relayLogin(f); err != nil {
		return err
	}
	return s.client.enterWorld()
}

// relayLogin relays the Login packet, and sets its online mode flag if the client is authenticated.
// A server reports its own mode, which is offline behind a proxy. A 26.2 client would then not sign
// its chat messages (ClientPacketListener.handleLogin).
func (s *Server) relayLogin(f *protocol.Frame) error {
	if s.client.config.Player.Identity().Authentication != permissions.Authenticated {
		return s.client.relay(f)
	}
	payload, err := f.Payload()
	if err != nil {
		return err
	}
	if err := s.client.conn.QueuePacket(f.ID, protocol.WithOnlineMode(s.client.version.Number, payload)); err != nil {
		return s.client.clientFailed(err)
	}
	return nil
}

// onBundle handles the delimiter packet that opens or closes a bundle, which is a group of packets
// that the client handles together. During a disconnect it drops the delimiter, so that the
// Disconnect packet is not inside a bundle.
func (s *Server) onBundle(f *protocol.Frame) error {
	s.client.mu.Lock()
	defer s.client.mu.Unlock()
	if s.client.ending.Load() {
		return nil
	}
	s.client.bundleOpen = !s.client.bundleOpen
	return s.client.relay(f)
}

func (s *Server) onKeepAlive(f *protocol.Frame) error {
	id, err := parse(f, protocol.ParseKeepAlive)
	if err != nil {
		return err
	}
	return s.relayQuery(query{kind: queryKeepAlive, number: id}, f)
}

func (s *Server) onPing(f *protocol.Frame) error {
	id, err := parse(f, protocol.ParsePing)
	if err != nil {
		return err
	}
	return s.relayQuery(query{kind: queryPing, number: int64(id)}, f)
}
