// SPDX-License-Identifier: Apache-2.0

package player

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"
	"unicode/utf16"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/proxy/guard"
	"github.com/spawnery/spawnery-operator/internal/proxy/messages"
)

// commandTimeout limits the run time of a player's command.
const commandTimeout = 10 * time.Second

// clientReadTimeout is the longest time allowed between two packets from a client. A live client
// sends packets more often, because it responds to keep-alives from the proxy or the server.
const clientReadTimeout = 30 * time.Second

const (
	// maxDecompressed limits the size of a client packet that the proxy decompresses, because a few
	// bytes can expand to megabytes. Vanilla packets have at most 32 KiB.
	maxDecompressed = 256 << 10
	// maxClientInformation limits the Client Information that is stored for the next server.
	maxClientInformation = 1 << 10
)

// readClient handles the client's packets until the connection ends.
func (p *Player) readClient() error {
	guarded, _ := p.conn.NetConn().(*guard.Conn)
	var frame protocol.Frame
	for {
		if p.conn.Buffered() == 0 {
			p.flushServer()
		}
		if guarded != nil {
			if err := guarded.RenewReadTimeout(clientReadTimeout); err != nil {
				return err
			}
		}
		err := p.conn.ReadFrame(&frame)
		if errors.Is(err, protocol.ErrMalformed) {
			p.Disconnect(messages.Text(messages.LimitProtocol))
		}
		if err != nil {
			return fmt.Errorf("reading from the client: %w", err)
		}
		if p.ending.Load() {
			p.handleWhileDisconnecting(&frame)
			continue
		}
		if p.rate.Exceeded() {
			p.disconnectForPacketRate()
			continue
		}
		if err := p.handleClientPacket(&frame); err != nil {
			p.Disconnect(messages.Text(messages.LimitProtocol))
			return fmt.Errorf("reading from the client: %w", err)
		}
	}
}

// handleWhileDisconnecting drops the packets of a disconnected client, except for the pong that
// confirms that its dialog is closed.
func (p *Player) handleWhileDisconnecting(f *protocol.Frame) {
	if p.readState == protocol.StateConfiguration && f.ID == p.client.Protocol.ConfigServer.Pong {
		_ = p.handleClientPacket(f)
	}
}

func (p *Player) handleClientPacket(f *protocol.Frame) error {
	table := &p.handlers.playFromClient
	if p.readState == protocol.StateConfiguration {
		if p.isReplayed(f) {
			return nil
		}
		table = &p.handlers.configFromClient
	}
	if handle := table.get(f.ID); handle != nil {
		if f.Size() > maxDecompressed {
			return p.onOversized(f)
		}
		return handle(p, f)
	}
	p.relayToServer(p.route.Load(), f)
	return nil
}

// relayToServer relays a client packet to l, or drops it if l is nil. After a write error it closes
// the connection, and the server reader reports the loss.
func (p *Player) relayToServer(l *link, f *protocol.Frame) {
	if l == nil {
		return
	}
	if err := l.conn.Relay(f); err != nil {
		l.conn.Close()
	}
}

func (p *Player) flushServer() {
	if l := p.route.Load(); l != nil {
		if err := l.conn.Flush(); err != nil {
			l.conn.Close()
		}
	}
}

// deliverResponse passes a client's response to the server or goroutine that sent the query. It
// drops the response if no query is pending or the player has left that server, because a server
// kicks a player who sends a response that it did not request.
func (p *Player) deliverResponse(sender querySender, pending bool, f *protocol.Frame) {
	if !pending {
		return
	}
	if sender.reply != nil {
		payload, err := f.Payload()
		if err != nil {
			payload = nil
		}
		sender.reply <- bytes.Clone(payload)
		return
	}
	if sender.link != nil && sender.link == p.route.Load() {
		p.relayToServer(sender.link, f)
	}
}

func (p *Player) onKeepAliveResponse(f *protocol.Frame) error {
	payload, err := f.Payload()
	if err != nil {
		return err
	}
	id, err := protocol.ParseKeepAlive(payload)
	if err != nil {
		return err
	}
	sender, pending := p.queries.take(query{kind: queryKeepAlive, number: id})
	p.deliverResponse(sender, pending, f)
	return nil
}

func (p *Player) onPong(f *protocol.Frame) error {
	payload, err := f.Payload()
	if err != nil {
		return err
	}
	id, err := protocol.ParsePing(payload)
	if err != nil {
		return err
	}
	sender, pending := p.queries.take(query{kind: queryPing, number: int64(id)})
	p.deliverResponse(sender, pending, f)
	return nil
}

func (p *Player) onCookieResponse(f *protocol.Frame) error {
	payload, err := f.Payload()
	if err != nil {
		return err
	}
	cookie, err := protocol.ParseCookieResponse(payload)
	if err != nil {
		return err
	}
	sender, pending := p.queries.take(query{kind: queryCookie, key: cookie.Key})
	p.deliverResponse(sender, pending, f)
	return nil
}

func (p *Player) onKnownPacks(f *protocol.Frame) error {
	sender, pending := p.queries.take(query{kind: queryKnownPacks})
	p.deliverResponse(sender, pending, f)
	return nil
}

// onFinishAck handles the end of the configuration. The client sends play packets from now on.
func (p *Player) onFinishAck(f *protocol.Frame) error {
	sender, pending := p.queries.take(query{kind: queryFinish})
	if !pending {
		return fmt.Errorf("%w: client acknowledged Finish Configuration, which was not sent", protocol.ErrMalformed)
	}
	p.readState = protocol.StatePlay
	p.rate.Reset(guard.RateInPlay)
	p.deliverStateChange(protocol.StatePlay, sender, pending, f)
	return nil
}

// onConfigurationAck handles the client's return to the configuration phase. The coordinator waits
// for this before it attaches a server.
func (p *Player) onConfigurationAck(f *protocol.Frame) error {
	sender, pending := p.queries.take(query{kind: queryConfiguration})
	if !pending {
		return fmt.Errorf("%w: client acknowledged Start Configuration, which was not sent", protocol.ErrMalformed)
	}
	p.readState = protocol.StateConfiguration
	p.rate.Reset(guard.RateBeforePlay)
	p.clientInfo.beginConfiguration()
	p.clientState.onConfigurationAck()
	p.deliverStateChange(protocol.StateConfiguration, sender, pending, f)
	return nil
}

func (p *Player) onClientInformation(f *protocol.Frame) error {
	payload, err := f.Payload()
	if err != nil {
		return err
	}
	if len(payload) > maxClientInformation {
		return fmt.Errorf("%w: client information of %d bytes", protocol.ErrMalformed, len(payload))
	}
	p.clientInfo.mu.Lock()
	defer p.clientInfo.mu.Unlock()
	p.clientInfo.information = bytes.Clone(payload)
	p.storeLocale(payload)
	p.relayToServer(p.route.Load(), f)
	return nil
}

func (p *Player) onClientPluginMessage(f *protocol.Frame) error {
	payload, err := f.Payload()
	if err != nil {
		return err
	}
	message, err := protocol.ParsePluginMessage(payload)
	if err != nil {
		return err
	}
	filtered := withoutReservedChannels(message)
	p.clientInfo.mu.Lock()
	defer p.clientInfo.mu.Unlock()
	if !p.clientInfo.record(filtered, payload) {
		return nil
	}
	l := p.route.Load()
	if l == nil && p.readState == protocol.StateConfiguration {
		p.clientInfo.buffer(message, payload)
	}
	if len(filtered.Data) == len(message.Data) {
		p.relayToServer(l, f)
	} else if l != nil && len(filtered.Data) > 0 {
		p.queueToServer(l, f.ID, filtered.Payload())
	}
	return nil
}

// queueToServer queues a packet that the proxy built for a server.
func (p *Player) queueToServer(l *link, id int32, payload []byte) {
	if err := l.conn.QueuePacket(id, payload); err != nil {
		l.conn.Close()
	}
}

// onCommand runs the proxy's commands and relays all other commands.
func (p *Player) onCommand(f *protocol.Frame) error {
	payload, err := f.Payload()
	if err != nil {
		return err
	}
	line, err := protocol.ParseCommand(payload)
	if err != nil {
		return err
	}
	if !p.runCommand(line) {
		p.relayToServer(p.route.Load(), f)
	}
	return nil
}

// onSignedCommand handles a signed command packet. It runs a proxy command only if the packet has
// no signature. Geyser, the bridge for Bedrock clients, sends all commands in that form. A
// signature must reach the server, or the player's chain of signed messages breaks. The number of
// acknowledged chat messages must reach the server too (Velocity 69ee655,
// SessionCommandHandler.consumeCommand).
func (p *Player) onSignedCommand(f *protocol.Frame) error {
	payload, err := f.Payload()
	if err != nil {
		return err
	}
	command, err := protocol.ParseSignedCommand(payload)
	if err != nil {
		return err
	}
	// Load the current server first. The command may switch servers, and the acknowledged messages
	// belong to the old server.
	l := p.route.Load()
	if command.Signatures != 0 || !p.runCommand(command.Line) {
		p.relayToServer(l, f)
	} else if l != nil && command.Acknowledged != 0 {
		p.queueToServer(l, p.client.Protocol.PlayServer.ChatAck, protocol.NewWriter().VarInt(command.Acknowledged).Bytes())
	}
	return nil
}

// runCommand runs a command of the proxy. It returns false for any other command.
func (p *Player) runCommand(line string) bool {
	reply, handled := p.deps.Commands.Run(p, line)
	if !handled {
		return false
	}
	p.SendChat(reply.Lines...)
	if reply.Deferred != nil {
		p.runCommandAsync(reply.Deferred)
	}
	return true
}

// runCommandAsync runs the slow part of a command in the background. Each player can have one
// running and one queued command. The queue is needed because a player who was moved by a command
// can type the next command before the first has returned.
func (p *Player) runCommandAsync(command func(context.Context) []protocol.Text) {
	if p.activeCommands.Add(1) > 2 {
		p.activeCommands.Add(-1)
		p.SendChat(messages.Text(messages.CommandBusy))
		return
	}
	p.spawn(func(ctx context.Context) {
		defer p.activeCommands.Add(-1)
		select {
		case p.commandSlot <- struct{}{}:
		case <-ctx.Done():
			return
		}
		defer func() { <-p.commandSlot }()
		ctx, cancel := context.WithTimeout(ctx, commandTimeout)
		defer cancel()
		p.SendChat(command(ctx)...)
	})
}

func (p *Player) onSuggestionsRequest(f *protocol.Frame) error {
	payload, err := f.Payload()
	if err != nil {
		return err
	}
	request, err := protocol.ParseSuggestionsRequest(payload)
	if err != nil {
		return err
	}
	matches, handled := p.deps.Commands.Suggest(p.identity, request.Text)
	if !handled {
		p.relayToServer(p.route.Load(), f)
		return nil
	}
	return p.sendSuggestions(request, matches)
}

// sendSuggestions sends completions for the word under the cursor. The game counts positions in
// UTF-16 code units.
func (p *Player) sendSuggestions(request protocol.SuggestionsRequest, matches []string) error {
	before, word := "", request.Text
	if i := strings.LastIndexByte(request.Text, ' '); i >= 0 {
		before, word = request.Text[:i+1], request.Text[i+1:]
	}
	response := protocol.Suggestions{ID: request.ID, Start: utf16Len(before), Length: utf16Len(word), Matches: matches}
	p.clientState.withLock(p, func(s *clientState) error {
		if s.phase != phasePlaying {
			return nil
		}
		return p.conn.WritePacket(p.client.Protocol.PlayClient.Suggestions, response.Payload())
	})
	return nil
}

func utf16Len(s string) int32 { return int32(len(utf16.Encode([]rune(s)))) }
