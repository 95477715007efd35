// SPDX-License-Identifier: Apache-2.0

package mctest

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/google/uuid"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

// play runs the play phase until the connection ends.
func (p *session) play() error {
	joins, err := p.server.addPlayer(p)
	if err != nil {
		return err
	}
	defer p.server.removePlayer(p)
	if err := p.spawn(joins); err != nil {
		return err
	}
	if err := p.server.refusal(AtPlay); err != nil {
		return err
	}
	for _, message := range p.server.settings.JoinMessages {
		if _, err := p.sendPluginMessage(message); err != nil && !errors.Is(err, errPacketDropped) {
			return err
		}
	}
	stop := p.startTraffic()
	defer stop()
	for {
		id, payload, err := p.read()
		if err != nil {
			return err
		}
		p.server.hang.waitForRecovery()
		if err := p.handlePlayPacket(id, payload); err != nil {
			return err
		}
	}
}

// spawn sends the first packets of the play phase and two chat lines. Bots read the server's name
// from the first line. The second line has the world's join count, which shows a test whether the
// world survived a restart.
func (p *session) spawn(joins int) error {
	ids := p.version.PlayClient
	for _, packet := range []struct {
		id      int32
		payload []byte
	}{
		{ids.Login, p.loginPacket()},
		{ids.Commands, commandTree(p.commands()...)},
		{ids.PlayerPosition, p.game.Position},
	} {
		err := p.send(protocol.StatePlay, packet.id, packet.payload)
		if errors.Is(err, errPacketDropped) {
			// The player was kicked or reconfigured in the meantime.
			return nil
		}
		if err != nil {
			return err
		}
	}
	if err := p.sendWorld(); err != nil {
		return err
	}
	for _, line := range []string{
		WelcomePrefix + p.server.settings.Name,
		fmt.Sprintf("This world has seen %d joins", joins),
	} {
		if err := p.sendChat(line); err != nil {
			return err
		}
	}
	return nil
}

// WelcomePrefix is the start of the chat line that Server sends to a joining player. The server's
// name follows it.
const WelcomePrefix = "Welcome to "

func (p *session) chatPayload(text string) []byte {
	return protocol.SystemChatPayload(p.version.Number, protocol.Plain(text), protocol.InChat)
}

func (p *session) handlePlayPacket(id int32, payload []byte) error {
	ids := p.version.PlayServer
	handled, err := p.handleCommonPacket(serverboundIDs{
		information: ids.ClientInformation, cookie: ids.CookieResponse, message: ids.PluginMessage,
		keepAlive: ids.KeepAlive, pong: ids.Pong,
	}, id, payload)
	if handled || err != nil {
		return err
	}
	switch id {
	case ids.ResourcePack:
		_, err := p.handlePackStatus(payload)
		return err
	case ids.ChatCommand, ids.ChatCommandSigned:
		return p.handleCommand(payload)
	case ids.ChatMessage:
		text, err := parseChat(p.version.Number, payload)
		if err == nil {
			p.server.Broadcast(fmt.Sprintf("<%s> %s", p.profile.Name, text))
		}
		return err
	case ids.Move:
		p.server.moves.Add(1)
	case ids.ChatAck:
		return p.handleChatAck(payload)
	case ids.TeleportConfirm:
		return checkTeleportConfirmation(p.version.Number, payload)
	case ids.ConfigurationAck:
		return p.reconfigure()
	}
	return nil
}

func (p *session) handleCommand(payload []byte) error {
	line, err := protocol.ParseCommand(payload)
	if err != nil {
		return err
	}
	p.server.logf("%s issued server command: /%s", p.profile.Name, line)
	response := "Unknown or incomplete command, see below for error"
	switch name, _, _ := strings.Cut(line, " "); {
	case !slices.Contains(p.commands(), name):
	case name == "list":
		response = p.server.formatPlayerList()
	case name == "help":
		response = "/" + strings.Join(p.commands(), ", /")
	case name == "stop":
		response = "Stopping the server"
		defer p.server.Stop()
	}
	return p.sendChat(response)
}

// commands returns the commands that the player may run. Other commands are reported as unknown.
func (p *session) commands() []string {
	if p.server.operators.has(p.profile.ID) {
		return []string{"help", "list", "stop"}
	}
	return []string{"help", "list"}
}

// sendChat sends a chat line to the player. The line is dropped if the player is being reconfigured.
func (p *session) sendChat(line string) error {
	err := p.send(protocol.StatePlay, p.version.PlayClient.SystemChat, p.chatPayload(line))
	if errors.Is(err, errPacketDropped) {
		return nil
	}
	return err
}

func (s *Server) formatPlayerList() string {
	var names []string
	for _, profile := range s.Players() {
		names = append(names, profile.Name)
	}
	return fmt.Sprintf("There are %d of a max of %d players online: %s", len(names), s.settings.MaxPlayers, strings.Join(names, ", "))
}

// reconfigure handles the client's acknowledgement of Start Configuration.
func (p *session) reconfigure() error {
	p.mu.Lock()
	requested := p.outbound == protocol.StatePlay && p.changingState
	p.mu.Unlock()
	if !requested {
		return fmt.Errorf("%w: the client acknowledged a configuration that was not started", protocol.ErrMalformed)
	}
	p.enter(protocol.StateConfiguration)
	if err := p.configure(); err != nil {
		return err
	}
	return p.spawn(p.server.world.joins())
}

// Broadcast sends a chat line to all players.
func (s *Server) Broadcast(line string) {
	s.logf("%s", line)
	s.mu.Lock()
	players := slices.Collect(maps.Values(s.players))
	s.mu.Unlock()
	for _, player := range players {
		_ = player.sendChat(line)
	}
}

// Kick disconnects an online player.
func (s *Server) Kick(name string, reason protocol.Text) error {
	player, err := s.player(name)
	if err != nil {
		return err
	}
	player.kick(reason)
	return nil
}

// OpenBundle sends a player one Bundle Delimiter packet, which starts a packet bundle that never
// ends.
func (s *Server) OpenBundle(name string) error {
	player, err := s.player(name)
	if err != nil {
		return err
	}
	return player.send(protocol.StatePlay, player.version.PlayClient.Bundle, nil)
}

// DropConnection closes a player's connection without a Disconnect packet, like a crash.
func (s *Server) DropConnection(name string) error {
	player, err := s.player(name)
	if err != nil {
		return err
	}
	return player.conn.Close()
}

// Reconfigure sends an online player back through the configuration phase. Plugins can do this with
// Paper's API.
func (s *Server) Reconfigure(name string) error {
	player, err := s.player(name)
	if err != nil {
		return err
	}
	return player.sendLast(protocol.StatePlay, player.version.PlayClient.StartConfiguration)
}

// PushPackTo pushes a resource pack to an online player.
func (s *Server) PushPackTo(name string, pack protocol.ResourcePackPush) error {
	player, err := s.player(name)
	if err != nil {
		return err
	}
	return player.sendRequest(protocol.StatePlay, player.version.PlayClient.ResourcePackPush, pack.Payload(), func() {
		player.packs[pack.ID] = struct{}{}
	})
}

// PackPending reports whether the server is still waiting for the player's final status of a pack.
func (s *Server) PackPending(name string, pack uuid.UUID) (bool, error) {
	player, err := s.player(name)
	if err != nil {
		return false, err
	}
	player.mu.Lock()
	defer player.mu.Unlock()
	_, pending := player.packs[pack]
	return pending, nil
}

// RequestCookie requests a cookie from an online player.
func (s *Server) RequestCookie(name, key string) error {
	player, err := s.player(name)
	if err != nil {
		return err
	}
	request := protocol.NewWriter().String(key).Bytes()
	return player.sendRequest(protocol.StatePlay, player.version.PlayClient.CookieRequest, request, func() {
		player.requestedCookies[key] = struct{}{}
	})
}

// PingPlayer pings an online player.
func (s *Server) PingPlayer(name string, id int32) error {
	player, err := s.player(name)
	if err != nil {
		return err
	}
	ping := protocol.NewWriter().Int32(id).Bytes()
	return player.sendRequest(protocol.StatePlay, player.version.PlayClient.Ping, ping, func() {
		player.pings[id] = struct{}{}
	})
}

// SendPluginMessage sends a plugin message and reports whether it was sent. Like Bukkit, it
// silently drops the message if the client has not registered the channel.
func (s *Server) SendPluginMessage(name string, message protocol.PluginMessage) (bool, error) {
	player, err := s.player(name)
	if err != nil {
		return false, err
	}
	return player.sendPluginMessage(message)
}

func (p *session) sendPluginMessage(message protocol.PluginMessage) (bool, error) {
	p.mu.Lock()
	_, registered := p.channels[message.Channel]
	p.mu.Unlock()
	if !registered && p.server.settings.enabled(UnregisteredChannels) {
		return false, nil
	}
	err := p.send(protocol.StatePlay, p.version.PlayClient.PluginMessage, message.Payload())
	return err == nil, err
}

// Client contains the information that a server has about a player's client.
type Client struct {
	Handshake protocol.Handshake // as this server received it
	Address   string             // forwarded address, or the connection's remote address
	Brand     string
	Locale    string
	Channels  []string                 // registered, sorted
	Messages  []protocol.PluginMessage // all received messages, oldest first
	Cookies   map[string][]byte        // responses since the login; a nil value means no cookie
	ChatAcks  []int32                  // the count of each Chat Acknowledgement packet
}

// ClientInfo returns information about the client of an online player.
func (s *Server) ClientInfo(name string) (Client, error) {
	player, err := s.player(name)
	if err != nil {
		return Client{}, err
	}
	player.mu.Lock()
	defer player.mu.Unlock()
	return Client{
		Handshake: player.handshake, Address: player.address, Brand: player.brand, Locale: player.locale,
		Channels: slices.Sorted(maps.Keys(player.channels)), Messages: slices.Clone(player.received),
		Cookies: maps.Clone(player.cookieResponses), ChatAcks: slices.Clone(player.chatAcks),
	}, nil
}
