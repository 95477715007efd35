// SPDX-License-Identifier: Apache-2.0

package relay

import (
	"bytes"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/messages"
	"github.com/spawnery/spawnery-operator/internal/proxy/guard"
)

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

// clientReader handles the packets from the client. One goroutine owns it.
type clientReader struct {
	client *Client
	state  protocol.State // state of the packets from the client
	rate   *guard.PacketLimiter

	activeCommands atomic.Int32  // running and queued commands
	commandSlot    chan struct{} // held by the running command
}

func (r *clientReader) run() error {
	guarded, _ := r.client.conn.NetConn().(*guard.Conn)
	var frame protocol.Frame
	for {
		if r.client.conn.Buffered() == 0 {
			r.flushServer()
		}
		if guarded != nil {
			if err := guarded.RenewReadTimeout(clientReadTimeout); err != nil {
				return err
			}
		}
		err := r.client.conn.ReadFrame(&frame)
		if errors.Is(err, protocol.ErrMalformed) {
			r.client.config.Player.Disconnect(messages.Text(messages.LimitProtocol))
		}
		if err != nil {
			return fmt.Errorf("reading from the client: %w", err)
		}
		if r.client.ending.Load() {
			r.handleWhileDisconnecting(&frame)
			continue
		}
		if r.rate.Exceeded() {
			r.client.config.Player.Disconnect(messages.Text(messages.LimitPackets))
			continue
		}
		if err := r.handle(&frame); err != nil {
			r.client.config.Player.Disconnect(messages.Text(messages.LimitProtocol))
			return fmt.Errorf("reading from the client: %w", err)
		}
	}
}

// handleWhileDisconnecting drops the packets of a disconnected client, except for the pong that
// confirms that its dialog is closed.
func (r *clientReader) handleWhileDisconnecting(f *protocol.Frame) {
	if r.state == protocol.StateConfiguration && f.ID == r.client.version.ConfigServer.Pong {
		_ = r.handle(f)
	}
}

func (r *clientReader) handle(f *protocol.Frame) error {
	table := &r.client.handlers.playFromClient
	if r.state == protocol.StateConfiguration {
		if r.isReplayed(f) {
			return nil
		}
		table = &r.client.handlers.configFromClient
	}
	if handler := table.get(f.ID); handler != nil {
		if f.Size() > maxDecompressed {
			return r.onOversized(f)
		}
		return handler(r, f)
	}
	r.relay(f)
	return nil
}

// relay relays a packet to the attached server, or drops it if there is none.
func (r *clientReader) relay(f *protocol.Frame) {
	if server := r.client.server.Load(); server != nil {
		server.relay(f)
	}
}

func (r *clientReader) flushServer() {
	if server := r.client.server.Load(); server != nil {
		server.closeOnError(server.conn.Flush())
	}
}

// respond handles the client's response to a query. It drops a response that is not pending.
func (r *clientReader) respond(key query, f *protocol.Frame) {
	sender, _ := r.client.queries.take(key)
	r.deliverResponse(sender, f)
}

// deliverResponse passes a client's response to the server or goroutine that sent the query. It
// drops the response if the player has left that server, because a server kicks a player who sends a
// response that it did not request.
func (r *clientReader) deliverResponse(sender querySender, f *protocol.Frame) {
	if sender.reply != nil {
		payload, err := f.Payload()
		if err != nil {
			payload = nil
		}
		sender.reply <- bytes.Clone(payload)
		return
	}
	if sender.server != nil && sender.server == r.client.server.Load() {
		sender.server.relay(f)
	}
}

func (r *clientReader) onKeepAliveResponse(f *protocol.Frame) error {
	id, err := parse(f, protocol.ParseKeepAlive)
	if err != nil {
		return err
	}
	r.respond(query{kind: queryKeepAlive, number: id}, f)
	return nil
}

func (r *clientReader) onPong(f *protocol.Frame) error {
	id, err := parse(f, protocol.ParsePing)
	if err != nil {
		return err
	}
	r.respond(query{kind: queryPing, number: int64(id)}, f)
	return nil
}

func (r *clientReader) onKnownPacks(f *protocol.Frame) error {
	r.respond(query{kind: queryKnownPacks}, f)
	return nil
}

// onFinishAck handles the end of the configuration. The client sends play packets from now on.
func (r *clientReader) onFinishAck(f *protocol.Frame) error {
	sender, pending := r.client.queries.take(query{kind: queryFinish})
	if !pending {
		return fmt.Errorf("%w: client acknowledged Finish Configuration, which was not sent", protocol.ErrMalformed)
	}
	r.state = protocol.StatePlay
	r.rate.Reset(guard.RateInPlay)
	r.deliverStateChange(protocol.StatePlay, sender, f)
	return nil
}

// onConfigurationAck handles the client's return to the configuration phase. ToConfiguration waits
// for this.
func (r *clientReader) onConfigurationAck(f *protocol.Frame) error {
	sender, pending := r.client.queries.take(query{kind: queryConfiguration})
	if !pending {
		return fmt.Errorf("%w: client acknowledged Start Configuration, which was not sent", protocol.ErrMalformed)
	}
	r.state = protocol.StateConfiguration
	r.rate.Reset(guard.RateBeforePlay)
	r.client.info.beginConfiguration()
	r.client.onConfigurationAck()
	r.deliverStateChange(protocol.StateConfiguration, sender, f)
	return nil
}

// deliverStateChange relays the client's acknowledgement that ends or restarts the configuration
// phase, and updates the server's writeState.
//
// When the configuration phase ends, the plugin channels are registered just before and just after
// that packet. The first registration arrives after Fabric's negotiation and before Paper's join
// event. The second is needed because Fabric starts the play phase with no channels.
func (r *clientReader) deliverStateChange(to protocol.State, sender querySender, f *protocol.Frame) {
	server := sender.server
	if server == nil {
		r.deliverResponse(sender, f)
		return
	}
	registration, inPlay := r.client.info.registration(), to == protocol.StatePlay
	server.writeMu.Lock()
	defer server.writeMu.Unlock()
	if inPlay {
		server.queue(r.client.version.ConfigServer.PluginMessage, registration)
	}
	r.deliverResponse(sender, f)
	server.writeState = to
	server.inPlay.Store(inPlay)
	if inPlay {
		server.queue(r.client.version.PlayServer.PluginMessage, registration)
	}
}

func (r *clientReader) onClientInformation(f *protocol.Frame) error {
	payload, err := f.Payload()
	if err != nil {
		return err
	}
	if len(payload) > maxClientInformation {
		return fmt.Errorf("%w: client information of %d bytes", protocol.ErrMalformed, len(payload))
	}
	r.client.info.mu.Lock()
	defer r.client.info.mu.Unlock()
	r.client.info.information = bytes.Clone(payload)
	r.client.storeLocale(payload)
	r.relay(f)
	return nil
}
