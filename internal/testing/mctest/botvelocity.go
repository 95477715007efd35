// SPDX-License-Identifier: Apache-2.0

package mctest

import (
	"context"
	"errors"
	"net"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

// Velocity makes a bot act like Velocity with a player behind it. The bot forwards the player's
// identity, and fails over when it is disconnected. A Transfer packet ends it with a
// *TransferError, as it would end a Bedrock player's session. The behavior is that of Velocity
// 69ee655 with pull request 1669, which fails over after a disconnect in a second configuration.
type Velocity struct {
	Secret string
	// PlayerAddress is the forwarded IP address.
	PlayerAddress string
	// Entries is the length of the try list. All entries lead to BotSettings.Address.
	Entries int
}

// upstreamState is the state of a bot that acts like Velocity. Only the reading goroutine uses it.
type upstreamState struct {
	entry     int  // the current entry of the try list
	tryFrom   int  // the first entry that a failover considers
	forwarded bool // this connection has asked for the player's identity
	joined    bool // this connection has sent a Login packet
	entering  bool // the configuration has ended, and no Login packet has followed
}

// answerPluginRequest returns the response to a plugin request in the login phase.
func (b *Bot) answerPluginRequest(request protocol.PluginRequest) protocol.PluginResponse {
	response := protocol.PluginResponse{ID: request.ID}
	if v := b.settings.Velocity; v != nil && request.Channel == protocol.ForwardingChannel {
		b.upstream.forwarded = true
		response.Data = protocol.ForwardedPlayer{Address: v.PlayerAddress, Profile: b.Profile()}.Sign([]byte(v.Secret))
	}
	return response
}

// actAsVelocity sees each packet before the bot handles it.
func (b *Bot) actAsVelocity(state protocol.State, id int32) error {
	u := &b.upstream
	is := func(wantState protocol.State, wantID int32) bool { return state == wantState && id == wantID }
	switch {
	case b.settings.Velocity == nil:
	case is(protocol.StateLogin, protocol.LoginEncryptionRequest), is(protocol.StateLogin, protocol.LoginSuccess) && !u.forwarded:
		return protocolError("Velocity's backend must ask for forwarding and not for encryption")
	case is(protocol.StateConfiguration, b.version.ConfigClient.Finish):
		u.entering = true
		if u.joined {
			// Velocity replays what the client sent before it saw Start Configuration.
			return b.send(state, b.version.PlayServer.Move, []byte{1})
		}
	case is(protocol.StatePlay, b.version.PlayClient.Login):
		u.tryFrom, u.joined, u.entering = 0, true, false
	case is(protocol.StatePlay, b.version.PlayClient.StartConfiguration) && u.entering:
		return protocolError("Velocity drops Start Configuration before the Login packet")
	}
	return nil
}

// nextEntry selects the entry for a failover (ConnectedPlayer.getNextServerToTry). It skips the
// current entry, and starts from the top only after the player has entered a world.
func (u *upstreamState) nextEntry(entries int) bool {
	next := u.tryFrom
	if next == u.entry {
		next++
	}
	*u = upstreamState{entry: next, tryFrom: next}
	return next < entries
}

// failOver connects again after a connection has ended with cause. It returns false if Velocity
// would disconnect the player instead.
func (b *Bot) failOver(ctx context.Context, cause error) bool {
	_, transferred := errors.AsType[*TransferError](cause)
	if b.settings.Velocity == nil || transferred || errors.Is(cause, errProtocol) {
		return false
	}
	for b.Err() == nil && b.upstream.nextEntry(b.settings.Velocity.Entries) {
		if nc, err := (&net.Dialer{Timeout: clientTimeout}).DialContext(ctx, "tcp", b.settings.Address); err == nil {
			return b.useConnection(nc, cause)
		}
	}
	return false
}

func (b *Bot) useConnection(nc net.Conn, cause error) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.err != nil {
		_ = nc.Close()
		return false
	}
	// A client in the configuration phase stays there, and keeps the registries that it has.
	if b.state == protocol.StatePlay {
		b.registries = nil
	}
	b.conn, b.state, b.server, b.sentClientInfo = protocol.NewConn(nc), protocol.StateLogin, "", false
	b.stats.Failovers = append(b.stats.Failovers, cause.Error())
	b.notifyWaiters()
	return true
}
