// SPDX-License-Identifier: Apache-2.0

package front

import (
	"errors"
	"io"
	"net"
	"slices"
	"syscall"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/permissions"
	"github.com/spawnery/spawnery-operator/internal/proxy/guard"
	"github.com/spawnery/spawnery-operator/internal/proxy/login"
	"github.com/spawnery/spawnery-operator/internal/proxy/player"
	"github.com/spawnery/spawnery-operator/internal/proxy/refusals"
)

var errUntrustedHeader = errors.New("the peer has sent a PROXY header, but is not in config.proxyProtocol.trustedCIDRs")

// turnAway logs a connection that has failed before its session, and lets the client read the reason.
func (s *Server) turnAway(in *incoming, err error) {
	_, rejected := errors.AsType[*login.RejectedError](err)
	untrusted := errors.Is(err, errUntrustedHeader)
	if !rejected && !untrusted && !errors.Is(err, errUnknownHost) {
		s.logRefusal(in.describe(), err)
		return
	}
	in.conn.SetFinalTimeout(disconnectGrace)
	_ = in.conn.CloseWrite()
	if untrusted {
		s.UntrustedHeaders.Record(in.peer, s.Clock.Now())
		in.readPastHeader()
	}
	// The refusal may have come before the name, which a client sends without waiting.
	if in.claimedName == "" && in.describe().Attempt == refusals.Login {
		start, _ := login.ReadStart(in.packets)
		in.claimedName = login.NameIn(in.handshake, start)
	}
	s.logRefusal(in.describe(), err)
	if rejected {
		// Closing a socket with unread input resets the connection, and the client might then never see
		// why it was rejected.
		_, _ = io.Copy(io.Discard, in.conn)
	}
}

// readPastHeader reads the handshake after a PROXY header, for the log.
func (in *incoming) readPastHeader() {
	if rest, err := guard.SkipHeader(in.conn, in.packets.TakeBuffered()); err == nil {
		in.packets = protocol.NewClientConn(rest)
		in.handshake, _ = login.ReadHandshake(in.packets)
	}
}

func (in *incoming) describe() refusals.Client {
	client := refusals.Client{Attempt: refusals.Connection, Peer: in.peer, From: in.from, Host: in.handshake.CleanHost(), Name: in.claimedName}
	switch in.handshake.Intent {
	case protocol.IntentStatus:
		client.Attempt = refusals.Ping
	case protocol.IntentLogin, protocol.IntentTransfer:
		client.Attempt = refusals.Login
	}
	return client
}

// logRefusal leaves out health checks, status tools that hang up early, and connections that the proxy has
// closed to stop or to make room.
func (s *Server) logRefusal(client refusals.Client, err error) {
	hungUp := client.Attempt != refusals.Login && (errors.Is(err, io.EOF) || errors.Is(err, syscall.ECONNRESET))
	if hungUp || errors.Is(err, guard.ErrNoInput) || errors.Is(err, net.ErrClosed) {
		s.Log.V(1).Info("connection closed", "from", client.From.String(), "cause", err.Error())
		return
	}
	s.Refusals.Write(client, err.Error())
}

// recordOutcome is called after a session. It does nothing if the player has been in a world.
func (s *Server) recordOutcome(p *player.Player, client refusals.Client) {
	unserved := p.Unserved()
	if unserved == nil {
		return
	}
	if client.Name = p.Profile().Name; unserved.Reason != nil {
		s.Refusals.Write(client, unserved.Reason.String())
	}
	s.recordFault(p.Identity(), unserved.ForcedGroups, unserved.Fault)
}

// recordFault passes a refusal on to the manager. If the network has forced hosts, a stranger who uses none
// of them may be a scanner at an address that no player uses.
func (s *Server) recordFault(who permissions.Player, forced []string, fault refusals.Fault) {
	if len(forced) == 0 && len(s.Store.Settings().GetForcedHosts()) > 0 {
		fault.Evidence = min(fault.Evidence, refusals.KnownPlayer)
	}
	if fault.Evidence == refusals.KnownPlayer && s.isListed(who) {
		fault.Evidence = refusals.Anyone
	}
	s.Players.Outcomes.Refused(who.Name, fault)
}

// isListed reports whether the owner has named a player as welcome, which even a new proxy knows.
// Authentication and a transfer ticket do not suffice, because a scanner can get both.
func (s *Server) isListed(who permissions.Player) bool {
	rules := s.Store.View().Rules
	return rules.Allows(who, s.Clock.Now()) || s.Players.Grants.HasNetworkGrant(who) ||
		slices.ContainsFunc(rules.Source().GetPrivateWorlds(), func(world *agentv1alpha1.PrivateWorld) bool { return world.HasMember(who.UUID, who.Name) })
}
