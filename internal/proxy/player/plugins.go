// SPDX-License-Identifier: Apache-2.0

package player

import (
	"net"
	"net/netip"
	"sync"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/proxy/commands/bungee"
)

const (
	// pluginMessagesPerSecond and pluginMessageBurst limit the plugin messages from one server
	// connection. The burst is needed because a plugin that shows a menu of servers queries all of
	// them at once.
	pluginMessagesPerSecond = 200
	pluginMessageBurst      = 400
	// relayedPerSecond and relayedBurst limit the messages that involve other proxies.
	relayedPerSecond = 20
	relayedBurst     = 100
	// maxQueuedLines and maxQueuedLineBytes limit the chat lines that are queued for a player.
	maxQueuedLines     = 256
	maxQueuedLineBytes = 1 << 20
	// maxQueuedMessages and maxQueuedMessageBytes limit the plugin messages that are queued for a
	// slow server. The game itself does not depend on these messages.
	maxQueuedMessages     = 256
	maxQueuedMessageBytes = 1 << 20
)

// Plugins handles the messages that server plugins send to the proxy.
type Plugins interface {
	// HandleMessage handles a message that arrived on conn. It must not block or retain data.
	HandleMessage(conn ServerConn, data []byte)
	// RateLimited records a message that exceeded the rate limit of its connection.
	RateLimited()
}

// ServerConn is a player's connection to a server. The server's plugins use it to exchange messages with
// the proxy.
type ServerConn struct {
	player *Player
	link   *link
}

// Player returns the player that the connection belongs to.
func (c ServerConn) Player() *Player { return c.player }

// Server returns the name of the server.
func (c ServerConn) Server() string { return c.link.name }

// InPlay reports whether the connection is in the play phase. Plugins receive no messages before
// that.
func (c ServerConn) InPlay() bool { return c.link.inPlay.Load() }

// Send queues a message for the server's plugins and does not block. Messages keep their order. It
// returns false if the queue is full.
func (c ServerConn) Send(data []byte) bool {
	return c.link.pluginQueue.put(data, len(data))
}

// AllowRelayedRequest counts a message that involves other proxies. It returns false if the rate limit is
// exceeded.
func (c ServerConn) AllowRelayedRequest() bool {
	return c.link.relayLimiter.AllowN(c.player.deps.Clock.Now(), 1)
}

// ServerConn returns the connection to the player's current server, or false if there is none.
func (p *Player) ServerConn() (ServerConn, bool) {
	l := p.route.Load()
	return ServerConn{p, l}, l != nil
}

// RemoteAddr returns the player's address and port. The port is 0 if the address comes from a PROXY
// header.
func (p *Player) RemoteAddr() netip.AddrPort {
	if tcp, ok := p.conn.NetConn().RemoteAddr().(*net.TCPAddr); ok && tcp.AddrPort().Addr().Unmap() == p.address {
		return netip.AddrPortFrom(p.address, tcp.AddrPort().Port())
	}
	return netip.AddrPortFrom(p.address, 0)
}

// sendQueue is a bounded queue that delivers items in the background, so that a slow receiver does
// not block the sender.
type sendQueue[T any] struct {
	mu    sync.Mutex
	items []queueItem[T]
	size  int
	busy  bool
	// maxItems and maxBytes limit the queue. deliver sends one item.
	maxItems, maxBytes int
	deliver            func(T) error
}

type queueItem[T any] struct {
	value T
	size  int
}

// put queues an item of size bytes. It returns false if the queue is full.
func (q *sendQueue[T]) put(value T, size int) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	if len(q.items) == q.maxItems || q.size+size > q.maxBytes {
		return false
	}
	q.items, q.size = append(q.items, queueItem[T]{value, size}), q.size+size
	if !q.busy {
		q.busy = true
		go q.deliverAll()
	}
	return true
}

// deliverAll delivers items until the queue is empty. An item that fails is dropped, because the
// connection is closed.
func (q *sendQueue[T]) deliverAll() {
	for next, more := q.next(); more; next, more = q.next() {
		_ = q.deliver(next)
	}
}

func (q *sendQueue[T]) next() (T, bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if len(q.items) == 0 {
		q.busy, q.items = false, nil
		var none T
		return none, false
	}
	first := q.items[0]
	q.items, q.size = q.items[1:], q.size-first.size
	return first.value, true
}

// QueueChat queues a chat line and does not block. Lines keep their order. They are dropped if the
// client reads too slowly.
func (p *Player) QueueChat(line protocol.Text) { p.chatQueue.put(line, len(line.String())) }

// sendPluginMessage writes a BungeeCord plugin message to the server.
func (l *link) sendPluginMessage(p *protocol.Version, data []byte) error {
	message := protocol.PluginMessage{Channel: bungee.Channel, Data: data}
	l.writeMu.Lock()
	defer l.writeMu.Unlock()
	return l.conn.WritePacket(l.pluginMessageID(p), message.Payload())
}

// pluginMessageID returns the packet ID of a plugin message in the state that the server expects.
// The caller holds writeMu.
func (l *link) pluginMessageID(p *protocol.Version) int32 {
	if l.writeState == protocol.StateConfiguration {
		return p.ConfigServer.PluginMessage
	}
	return p.PlayServer.PluginMessage
}

// deliverStateChange relays the client's acknowledgement that ends or restarts the configuration
// phase, and updates the link's writeState.
//
// When the configuration phase ends, the plugin channels are registered just before and just after
// that packet. The first registration arrives after Fabric's negotiation and before Paper's join
// event. The second is needed because Fabric starts the play phase with no channels.
func (p *Player) deliverStateChange(to protocol.State, sender querySender, pending bool, f *protocol.Frame) {
	l := sender.link
	if l == nil {
		p.deliverResponse(sender, pending, f)
		return
	}
	registration, inPlay := p.clientInfo.registration(), to == protocol.StatePlay
	l.writeMu.Lock()
	defer l.writeMu.Unlock()
	if inPlay {
		p.queueToServer(l, p.client.Protocol.ConfigServer.PluginMessage, registration)
	}
	p.deliverResponse(sender, pending, f)
	l.writeState = to
	l.inPlay.Store(inPlay)
	if inPlay {
		p.queueToServer(l, p.client.Protocol.PlayServer.PluginMessage, registration)
	}
}

// onServerPluginMessage intercepts messages on the proxy's channels. It relays all other messages,
// including those that it cannot parse.
func (p *Player) onServerPluginMessage(l *link, f *protocol.Frame) error {
	payload, err := f.Payload()
	if err != nil {
		return err
	}
	message, err := protocol.ParsePluginMessage(payload)
	if err != nil || !isReserved(message.Channel) {
		return p.relayToClient(f)
	}
	switch message.Channel {
	case bungee.Channel, bungee.LegacyChannel:
		if !l.pluginLimiter.AllowN(p.deps.Clock.Now(), 1) {
			p.deps.Plugins.RateLimited()
			return nil
		}
		p.deps.Plugins.HandleMessage(ServerConn{p, l}, message.Data)
	}
	return nil
}
