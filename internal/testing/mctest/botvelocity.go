// SPDX-License-Identifier: Apache-2.0

package mctest

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

// Velocity makes a bot act like Velocity 3.5.1 with a player behind it. The bot forwards the player's
// identity, obeys Connect, and fails over when it is disconnected. A Transfer packet ends it with a
// *TransferError, as it would end a Bedrock player's session.
type Velocity struct {
	Secret string
	// PlayerAddress is the forwarded IP address.
	PlayerAddress string
	// Entries is the number of servers, named network-1 and so on, that lead to BotSettings.Address.
	// They are the end of the try list.
	Entries int
	// Servers holds the addresses of further servers by name, and Try those that start the try list.
	Servers map[string]string
	Try     []string
	// BeforeSwitch acts like a plugin. It returns the server to connect to instead, or "" to cancel the
	// switch. It is optional.
	BeforeSwitch func(server string) string
}

func (v *Velocity) tryList() []string {
	list := slices.Clone(v.Try)
	for i := range v.Entries {
		list = append(list, fmt.Sprint("network-", i+1))
	}
	return list
}

// addressOf returns the address of one of Velocity's servers, or "".
func (s *BotSettings) addressOf(server string) string {
	if address := s.Velocity.Servers[server]; address != "" || !slices.Contains(s.Velocity.tryList(), server) {
		return address
	}
	return s.Address
}

// upstreamState is the state of a bot that acts like Velocity. Only the reading goroutine uses it.
type upstreamState struct {
	tryFrom   int  // the first entry of the try list that a failover considers
	forwarded bool // this connection has asked for the player's identity
	joined    bool // this connection has sent a Login packet
	entering  bool // the configuration has ended, and no Login packet has followed
}

// answerPluginRequest returns the response to a plugin request in the login phase.
func (b *Bot) answerPluginRequest(request protocol.PluginRequest) protocol.PluginResponse {
	response := protocol.PluginResponse{ID: request.ID}
	if v := b.settings.Velocity; v != nil && request.Channel == protocol.ForwardingChannel {
		b.upstream.forwarded = true
		response.Data = b.forwardingData()
	}
	return response
}

func (b *Bot) forwardingData() []byte {
	v := b.settings.Velocity
	return protocol.ForwardedPlayer{Address: v.PlayerAddress, Profile: b.Profile()}.Sign([]byte(v.Secret))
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
		b.setJoining(false)
	case is(protocol.StatePlay, b.version.PlayClient.StartConfiguration) && u.entering:
		return protocolError("Velocity drops Start Configuration before the Login packet")
	}
	return nil
}

// nextEntry selects the server for a failover (ConnectedPlayer.getNextServerToTry), or returns "". It
// skips the current one, and starts from the top only after the player has entered a world.
func (u *upstreamState) nextEntry(list []string, current string) string {
	for i := u.tryFrom; i < len(list); i++ {
		if list[i] != current {
			*u = upstreamState{tryFrom: i}
			return list[i]
		}
	}
	return ""
}

// failOver connects again after a connection has ended with cause. It returns false if Velocity
// would disconnect the player instead.
func (b *Bot) failOver(ctx context.Context, cause error) bool {
	_, transferred := errors.AsType[*TransferError](cause)
	if b.settings.Velocity == nil || transferred || errors.Is(cause, errProtocol) {
		return false
	}
	// ConfigSessionHandler.disconnected only fails a login that is in flight. After the first world of a
	// connection there is none, so the player is left to time out.
	if _, kicked := errors.AsType[*DisconnectError](cause); !kicked && b.upstream.joined && b.State() == protocol.StateConfiguration {
		return false
	}
	for b.Err() == nil {
		next := b.upstream.nextEntry(b.settings.Velocity.tryList(), b.Entry())
		if next == "" {
			break
		}
		b.mu.Lock()
		b.switches.entry, b.switches.joining = next, true
		b.mu.Unlock()
		if nc, err := (&net.Dialer{Timeout: clientTimeout}).DialContext(ctx, "tcp", b.settings.addressOf(next)); err == nil {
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
