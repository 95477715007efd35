// SPDX-License-Identifier: Apache-2.0

package mctest

import (
	"fmt"
	"slices"
	"strings"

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
		if _, err := p.sendPluginMessage(message); ignoreDropped(err) != nil {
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
		if err := p.send(protocol.StatePlay, packet.id, packet.payload); err != nil {
			// The player may have been kicked or reconfigured in the meantime.
			return ignoreDropped(err)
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
		response = p.server.formatPlayerList("")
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
	payload := protocol.SystemChatPayload(p.version.Number, protocol.Plain(line), protocol.InChat)
	return ignoreDropped(p.send(protocol.StatePlay, p.version.PlayClient.SystemChat, payload))
}

func (s *Server) formatPlayerList(argument string) string {
	var names []string
	for _, profile := range s.Players() {
		if argument == "uuids" {
			profile.Name += " (" + profile.ID.String() + ")"
		}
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
	for _, player := range s.online() {
		_ = player.sendChat(line)
	}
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
