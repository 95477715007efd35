// SPDX-License-Identifier: Apache-2.0

package player

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/proxy/guard"
	"github.com/spawnery/spawnery-operator/internal/proxy/placement"
)

// serverReadTimeout is the longest time allowed between two packets from a server. Clients
// disconnect after 30 s without a packet. The proxy times out earlier, while it can still move the
// player.
const serverReadTimeout = 25 * time.Second

// link is a player's connection to one backend server.
type link struct {
	name  string
	place *placement.Place
	conn  *protocol.Conn
	left  atomic.Bool   // the proxy closed the connection on purpose
	done  chan struct{} // closed when readServer has ended
	// arrived is closed when the player enters the server's world.
	arrived      chan struct{}
	pluginQueue  sendQueue[[]byte]
	relayLimiter *rate.Limiter // limits plugin requests that involve other proxies

	// writeMu guards writeState. It ensures that the proxy does not write its own packets while a
	// client packet changes the protocol state.
	writeMu    sync.Mutex
	writeState protocol.State
	// inPlay is true while writeState is the play state. It exists for readers that must not block,
	// because writeMu may be held for a long time during a write to a stalled server.
	inPlay atomic.Bool

	// The server reader owns these fields. The coordinator may read them after done is closed.
	readState     protocol.State // state of the packets from the server
	joined        bool           // the player has entered the world
	pluginLimiter *rate.Limiter  // limits plugin messages to the proxy
	end           linkEnd
}

// linkEnd describes why a server connection ended.
type linkEnd struct {
	reason protocol.Text // set only if kicked is true
	kicked bool
	cause  error
}

func newLink(place *placement.Place, conn *protocol.Conn, proto *protocol.Version) *link {
	l := &link{
		name: place.Server.GetName(), place: place, conn: conn,
		done: make(chan struct{}), arrived: make(chan struct{}), readState: protocol.StateConfiguration,
		writeState:    protocol.StateConfiguration,
		pluginLimiter: rate.NewLimiter(pluginMessagesPerSecond, pluginMessageBurst), relayLimiter: rate.NewLimiter(relayedPerSecond, relayedBurst),
	}
	l.pluginQueue.maxItems, l.pluginQueue.maxBytes = maxQueuedMessages, maxQueuedMessageBytes
	l.pluginQueue.deliver = func(data []byte) error { return l.sendPluginMessage(proto, data) }
	return l
}

// disconnect closes the connection on purpose, so that it is not reported as lost.
func (l *link) disconnect() {
	l.left.Store(true)
	l.conn.Close()
}

func (l *link) hasEnded() bool {
	select {
	case <-l.done:
		return true
	default:
		return false
	}
}

// errKicked stops the server reader after a Disconnect packet.
var errKicked = errors.New("the server ended the connection")

// readServer relays the server's packets until the connection ends.
func (p *Player) readServer(ctx context.Context, l *link) {
	err := p.relayServer(l)
	l.end.cause = err
	l.conn.Close()
	l.place.Close()
	p.reportEnd(ctx, l)
}

// reportEnd marks a link as ended, and tells the coordinator unless the proxy closed it on purpose.
func (p *Player) reportEnd(ctx context.Context, l *link) {
	// Packets that were queued before the end must still reach the client.
	_ = p.conn.Flush()
	if !l.left.Load() && !p.ending.Load() {
		// The server may have been silent for serverReadTimeout, so the client is about to give up.
		p.keepClientAlive()
	}
	close(l.done)
	if l.left.Load() {
		return
	}
	select {
	case p.lost <- l:
	case <-ctx.Done():
	}
}

func (p *Player) relayServer(l *link) error {
	guarded, _ := l.conn.NetConn().(*guard.Conn)
	var frame protocol.Frame
	for {
		if l.conn.Buffered() == 0 {
			if err := p.conn.Flush(); err != nil {
				return p.clientFailed(err)
			}
		}
		// Renew the timeout for every packet, and not only when the read buffer is empty. If the
		// client is slow, that buffer is never empty.
		if guarded != nil {
			if err := guarded.RenewReadTimeout(serverReadTimeout); err != nil {
				return err
			}
		}
		if err := l.conn.ReadFrame(&frame); err != nil {
			return fmt.Errorf("reading from %s: %w", l.name, err)
		}
		table := &p.handlers.playFromServer
		if l.readState == protocol.StateConfiguration {
			table = &p.handlers.configFromServer
		}
		handle := table.get(frame.ID)
		if handle == nil {
			if err := p.conn.Relay(&frame); err != nil {
				return p.clientFailed(err)
			}
			continue
		}
		if err := handle(p, l, &frame); err != nil {
			return err
		}
	}
}

// clientFailed ends the session after a failed write to the client. During a disconnect the
// connection stays open, so that the client can read the reason.
func (p *Player) clientFailed(err error) error {
	if !p.ending.Load() {
		p.conn.Close()
	}
	return fmt.Errorf("writing to the client: %w", err)
}
