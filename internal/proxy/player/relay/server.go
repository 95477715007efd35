// SPDX-License-Identifier: Apache-2.0

package relay

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/google/uuid"
	"golang.org/x/time/rate"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/proxy/guard"
	"github.com/spawnery/spawnery-operator/internal/proxy/placement"
)

// serverReadTimeout is the longest time allowed between two packets from a server. Clients
// disconnect after 30 s without a packet. The proxy times out earlier, while it can still move the
// player.
const serverReadTimeout = 25 * time.Second

// Server is a player's connection to one backend server.
type Server struct {
	client *Client
	name   string
	place  *placement.Place
	conn   *protocol.Conn
	left   atomic.Bool   // the proxy closed the connection on purpose
	done   chan struct{} // closed when Read has ended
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
	// prompted is set once the server has shown a dialog or its code of conduct in the configuration phase.
	prompted atomic.Bool

	// The goroutine that runs Read owns these fields.
	readState     protocol.State // state of the packets from the server
	joined        bool           // the player has entered the world
	pluginLimiter *rate.Limiter  // limits plugin messages to the proxy
	pushedPacks   []uuid.UUID    // resource packs since the start of the last configuration
	end           End
}

// End describes why a server connection ended.
type End struct {
	Reason protocol.Text // set only if Kicked is true
	Kicked bool
	Cause  error
}

// NewServer takes over a connection on which the client's player has logged in, and the seat that
// was reserved for it.
func NewServer(client *Client, place *placement.Place, conn *protocol.Conn) *Server {
	s := &Server{
		client: client, name: place.Server.GetName(), place: place, conn: conn,
		done: make(chan struct{}), arrived: make(chan struct{}),
		readState: protocol.StateConfiguration, writeState: protocol.StateConfiguration,
		pluginLimiter: rate.NewLimiter(pluginMessagesPerSecond, pluginMessageBurst), relayLimiter: rate.NewLimiter(relayedPerSecond, relayedBurst),
	}
	s.pluginQueue.maxItems, s.pluginQueue.maxBytes = maxQueuedMessages, maxQueuedMessageBytes
	s.pluginQueue.deliver, s.pluginQueue.onPanic = s.sendPluginMessage, client.config.OnPanic
	return s
}

// Name returns the name of the server.
func (s *Server) Name() string { return s.name }

// Place returns the player's seat on the server.
func (s *Server) Place() *placement.Place { return s.place }

// Arrived returns a channel that is closed when the player enters the server's world.
func (s *Server) Arrived() <-chan struct{} { return s.arrived }

// HasArrived reports whether the player entered the server's world. Call it only after Read has
// reported the loss.
func (s *Server) HasArrived() bool { return s.joined }

// End returns why the connection ended. Call it only after Read has reported the loss.
func (s *Server) End() End { return s.end }

// MayAwaitClient reports whether the server lacks a response from the client, or has prompted the player.
func (s *Server) MayAwaitClient() bool { return s.prompted.Load() || s.client.queries.hasFrom(s) }

// Abandon closes a connection that was never attached, and releases its seat.
func (s *Server) Abandon() {
	s.disconnect()
	s.place.Close()
}

// disconnect closes the connection on purpose, so that it is not reported as lost.
func (s *Server) disconnect() {
	s.left.Store(true)
	s.conn.Close()
}

func (s *Server) hasEnded() bool {
	select {
	case <-s.done:
		return true
	default:
		return false
	}
}

// relay relays a client's packet to the server.
func (s *Server) relay(f *protocol.Frame) { s.closeOnError(s.conn.Relay(f)) }

// queue queues a packet that the proxy built for the server.
func (s *Server) queue(id int32, payload []byte) { s.closeOnError(s.conn.QueuePacket(id, payload)) }

// closeOnError closes the connection after a failed write. Read then reports the loss.
func (s *Server) closeOnError(err error) {
	if err != nil {
		s.conn.Close()
	}
}

// errKicked stops the server reader after a Disconnect packet.
var errKicked = errors.New("the server ended the connection")

// Read relays the server's packets until the connection ends. It then sends s to lost, unless the
// proxy closed the connection on purpose.
func (s *Server) Read(ctx context.Context, lost chan<- *Server) {
	// A panic ends the session, which closes the connection and the place. It waits for done first.
	defer s.client.config.OnPanic.Then(func() { close(s.done) }).Recover()
	s.end.Cause = s.relayAll()
	s.conn.Close()
	s.place.Close()
	s.reportEnd(ctx, lost)
}

func (s *Server) reportEnd(ctx context.Context, lost chan<- *Server) {
	// Packets that were queued before the end must still reach the client.
	_ = s.client.conn.Flush()
	if !s.left.Load() && !s.client.ending.Load() {
		// The server may have been silent for serverReadTimeout, so the client is about to give up.
		s.client.sendKeepAlive(nil)
	}
	close(s.done)
	if s.left.Load() {
		return
	}
	select {
	case lost <- s:
	case <-ctx.Done():
	}
}

func (s *Server) relayAll() error {
	guarded, _ := s.conn.NetConn().(*guard.Conn)
	var frame protocol.Frame
	for {
		if s.conn.Buffered() == 0 {
			if err := s.client.conn.Flush(); err != nil {
				return s.client.clientFailed(err)
			}
		}
		// Renew the timeout for every packet, and not only when the read buffer is empty. If the
		// client is slow, that buffer is never empty.
		if guarded != nil {
			if err := guarded.RenewReadTimeout(serverReadTimeout); err != nil {
				return err
			}
		}
		if err := s.conn.ReadFrame(&frame); err != nil {
			return fmt.Errorf("reading from %s: %w", s.name, err)
		}
		table := &s.client.handlers.playFromServer
		if s.readState == protocol.StateConfiguration {
			table = &s.client.handlers.configFromServer
		}
		handle := table.get(frame.ID)
		if handle == nil {
			if err := s.client.conn.Relay(&frame); err != nil {
				return s.client.clientFailed(err)
			}
			continue
		}
		if err := handle(s, &frame); err != nil {
			return err
		}
	}
}
