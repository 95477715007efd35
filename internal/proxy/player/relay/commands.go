// SPDX-License-Identifier: Apache-2.0

package relay

import (
	"context"
	"strings"
	"time"
	"unicode/utf16"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/messages"
	"github.com/spawnery/spawnery-operator/internal/players/permissions"
	"github.com/spawnery/spawnery-operator/internal/proxy/commands"
)

// commandTimeout limits the run time of a player's command.
const commandTimeout = 10 * time.Second

// Commands runs the proxy's chat commands.
type Commands interface {
	// Literals returns the names of the proxy commands that the player may use.
	Literals(player permissions.Player) []string
	// Run runs a command line without its slash. It returns false if the line is not a proxy
	// command.
	Run(by commands.Caller, line string) (commands.Reply, bool)
	// Suggest completes a command line that includes its slash. It returns false if the line is not
	// a proxy command.
	Suggest(player permissions.Player, line string) ([]string, bool)
}

// onCommand runs the proxy's commands and relays all other commands.
func (r *clientReader) onCommand(f *protocol.Frame) error {
	line, err := parse(f, protocol.ParseCommand)
	if err != nil {
		return err
	}
	if !r.runCommand(line) {
		r.relay(f)
	}
	return nil
}

// onSignedCommand handles a signed command packet. It runs a proxy command only if the packet has
// no signature. Geyser, the bridge for Bedrock clients, sends all commands in that form. A
// signature must reach the server, or the player's chain of signed messages breaks. The number of
// acknowledged chat messages must reach the server too (Velocity 69ee655,
// SessionCommandHandler.consumeCommand).
func (r *clientReader) onSignedCommand(f *protocol.Frame) error {
	command, err := parse(f, protocol.ParseSignedCommand)
	if err != nil {
		return err
	}
	// Load the current server first. The command may switch servers, and the acknowledged messages
	// belong to the old server.
	server := r.client.server.Load()
	handled := command.Signatures == 0 && r.runCommand(command.Line)
	switch {
	case server == nil:
	case !handled:
		server.relay(f)
	case command.Acknowledged != 0:
		server.queue(r.client.version.PlayServer.ChatAck, protocol.NewWriter().VarInt(command.Acknowledged).Bytes())
	}
	return nil
}

// runCommand runs a command of the proxy. It returns false for any other command.
func (r *clientReader) runCommand(line string) bool {
	reply, handled := r.client.config.Commands.Run(r.client.config.Player, line)
	if !handled {
		return false
	}
	r.client.SendChat(reply.Lines...)
	if reply.Deferred != nil {
		r.runCommandAsync(reply.Deferred)
	}
	return true
}

// runCommandAsync runs the slow part of a command in the background. Each player can have one
// running and one queued command. The queue is needed because a player who was moved by a command
// can type the next command before the first has returned.
func (r *clientReader) runCommandAsync(command func(context.Context) []protocol.Text) {
	if r.activeCommands.Add(1) > 2 {
		r.activeCommands.Add(-1)
		r.client.SendChat(messages.Text(messages.CommandBusy))
		return
	}
	r.client.spawn(func(ctx context.Context) {
		defer r.activeCommands.Add(-1)
		select {
		case r.commandSlot <- struct{}{}:
		case <-ctx.Done():
			return
		}
		defer func() { <-r.commandSlot }()
		ctx, cancel := context.WithTimeout(ctx, commandTimeout)
		defer cancel()
		r.client.SendChat(command(ctx)...)
	})
}

// onSuggestionsRequest completes the word under the cursor in a proxy command. The game counts
// positions in UTF-16 code units.
func (r *clientReader) onSuggestionsRequest(f *protocol.Frame) error {
	request, err := parse(f, protocol.ParseSuggestionsRequest)
	if err != nil {
		return err
	}
	c := r.client
	matches, handled := c.config.Commands.Suggest(c.config.Player.Identity(), request.Text)
	if !handled {
		r.relay(f)
		return nil
	}
	word := strings.LastIndexByte(request.Text, ' ') + 1
	response := protocol.Suggestions{ID: request.ID, Start: utf16Len(request.Text[:word]), Length: utf16Len(request.Text[word:]), Matches: matches}
	c.sendInWorld(c.version.PlayClient.Suggestions, response.Payload())
	return nil
}

func utf16Len(s string) int32 { return int32(len(utf16.Encode([]rune(s)))) }
