// SPDX-License-Identifier: Apache-2.0

// Package player serves one player's connection to the proxy. It relays packets and moves the
// player between backend servers.
//
// Three goroutines serve a player. The client reader relays packets to the attached server. The
// server reader relays packets to the client and ends with the server connection. The coordinator
// is the only goroutine that finds seats and attaches or leaves servers.
package player

import (
	"context"
	"errors"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/utils/clock"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/proxy/access/permissions"
	"github.com/spawnery/spawnery-operator/internal/proxy/commands"
	"github.com/spawnery/spawnery-operator/internal/proxy/directory"
	"github.com/spawnery/spawnery-operator/internal/proxy/guard"
	"github.com/spawnery/spawnery-operator/internal/proxy/login"
	"github.com/spawnery/spawnery-operator/internal/proxy/login/ticket"
	"github.com/spawnery/spawnery-operator/internal/proxy/messages"
	"github.com/spawnery/spawnery-operator/internal/proxy/placement"
	"github.com/spawnery/spawnery-operator/internal/proxy/placement/queue"
	"github.com/spawnery/spawnery-operator/internal/proxy/placement/routing"
)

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

// Grants looks up a player's permissions.
type Grants interface {
	// Privilege returns the player's routing privilege in a group.
	Privilege(player permissions.Player, group string) routing.Privilege
	// JoinDecision returns whether the player may be sent to a group. It is Unknown only if a
	// permission source could not answer.
	JoinDecision(player permissions.Player, group string) permissions.Decision
	// Joinable filters groups down to those that the player may be sent to.
	Joinable(player permissions.Player, groups []string) []string
}

// Metrics records session metrics. Its methods must not block.
type Metrics interface {
	// Switched records the duration of a server switch. err is set if it failed.
	Switched(took time.Duration, err error)
	// Disconnected records that the proxy disconnected a player with the given message.
	Disconnected(reason protocol.Text)
}

// Dependencies holds the parts of the proxy that all sessions share.
type Dependencies struct {
	Clock    clock.WithTicker
	Log      logr.Logger
	Store    *directory.Store
	Finder   *placement.Finder
	Secrets  func() [][]byte // returns the forwarding secrets that are mounted now
	Tickets  *ticket.Authority
	Commands Commands
	Grants   Grants
	// KeepCommandTrees enables Player.RefreshCommands.
	KeepCommandTrees bool
	// Localizer is optional.
	Localizer Localizer
	Plugins   Plugins
	// OnChange is called when a player joins, leaves or moves. It must not block.
	OnChange func()
	// ReportForwarding is called with the forwarding state that was detected during a login to a
	// server.
	ReportForwarding func(server string, state agentv1alpha1.ForwardingState)
	Held             *HeldPlayers
	Transfers        *TransferCache
	// Handovers is set only if the clients are connections of an upstream proxy.
	Handovers Handovers
	// Traffic counts the bytes of server connections. It is optional.
	Traffic *guard.Traffic
	Metrics Metrics
	// MoveSlots is a semaphore that limits concurrent moves off draining servers.
	MoveSlots chan struct{}
	Queues    *queue.Queues
	// QueuePriority reports whether a player comes before the others in a group's queue.
	QueuePriority func(player permissions.Player, group string) bool
}

// Location describes where a player is.
type Location struct {
	// Server is the player's current server, if any.
	Server string
	// Destination is the server that the player is logging in to, if any.
	Destination string
	// WaitingFor is the group that the player waits for, either held or on Server.
	WaitingFor string
	// Spectator is set if the player joined Server with the permission to join a server whose
	// playable seats are all taken.
	Spectator bool
	// Stuck is set while the player must leave Server but no other server has a free seat.
	Stuck bool
	// Queue is set while the player is in the queue of a group.
	Queue *queue.Entry
}

// AwaitedGroup returns the group of the player's queue, or else WaitingFor.
func (l Location) AwaitedGroup() string {
	if l.Queue != nil {
		return l.Queue.Group()
	}
	return l.WaitingFor
}

// Player is the session of one player.
type Player struct {
	deps     *Dependencies
	client   *login.Client
	conn     *protocol.Conn
	handlers *packetHandlers
	identity permissions.Player
	address  netip.Addr
	log      logr.Logger
	joinedAt time.Time
	ticket   *ticket.Ticket // nil unless the player was transferred here

	queries     pendingQueries
	clientInfo  clientInfo
	clientState clientState
	commandTree commandTree
	pack        topPack
	chatQueue   sendQueue[protocol.Text] // chat lines from QueueChat
	route       atomic.Pointer[link]     // the server that receives the client's packets
	readState   protocol.State           // owned by the client reader
	rate        *guard.PacketLimiter     // owned by the client reader

	lost       chan *link // servers that ended the connection or failed
	moves      chan moveRequest
	transfers  chan TransferRequest
	location   atomic.Pointer[Location]
	current    *link      // owned by the coordinator
	search     *search    // owned by the coordinator
	lastSearch *search    // owned by the coordinator; the last successful search
	wait       *groupWait // owned by the coordinator; nil unless a move waits for a sleeping group
	queued     *queueWait // owned by the coordinator; nil unless the player is in a queue
	held       bool       // owned by the coordinator; counted in Dependencies.Held

	locale atomic.Pointer[string] // nil until the client sends it
	bypass atomic.Pointer[ticket.Bypass]

	probe sharedProbe

	spawn          func(work func(context.Context)) // runs work in a new goroutine
	activeCommands atomic.Int32                     // running and queued commands
	commandSlot    chan struct{}                    // held by the running command

	running        atomic.Bool // Run was called
	ending         atomic.Bool // the client is being disconnected or transferred
	disconnectOnce sync.Once
	disconnecting  chan struct{} // closed by the first call of Disconnect
	done           chan struct{}
	// pendingDisconnect holds the function that completes a disconnect after the client has closed
	// its dialog, or after its handover is stored.
	pendingDisconnect atomic.Pointer[func()]
}

// New creates the session of a client that login.Handler.Identify has accepted.
func New(deps *Dependencies, client *login.Client, mode login.Mode, address netip.Addr) *Player {
	p := &Player{
		deps: deps, client: client, conn: client.Conn, handlers: handlersFor(client.Protocol), address: address,
		identity:      permissions.Player{Name: client.Profile.Name, UUID: client.Profile.ID.String(), Authentication: mode.Authentication()},
		log:           deps.Log.WithValues("player", client.Profile.Name),
		readState:     protocol.StateConfiguration,
		rate:          guard.NewPacketLimiter(deps.Clock, guard.RateBeforePlay),
		lost:          make(chan *link, 1),
		moves:         make(chan moveRequest, 1),
		transfers:     make(chan TransferRequest, 1),
		joinedAt:      deps.Clock.Now(),
		disconnecting: make(chan struct{}),
		done:          make(chan struct{}),
		commandSlot:   make(chan struct{}, 1),
	}
	p.bypass.Store(&ticket.Bypass{})
	if p.ticket = p.incomingTicket(); p.ticket != nil {
		p.SetBypass(p.ticket.Bypass)
		p.clientState.pendingChat = p.ticket.PendingChat
	}
	p.location.Store(&Location{})
	p.chatQueue.maxItems, p.chatQueue.maxBytes = maxQueuedLines, maxQueuedLineBytes
	p.chatQueue.deliver = func(line protocol.Text) error { p.SendChat(line); return nil }
	return p
}

// Protocol returns the client's protocol version.
func (p *Player) Protocol() int32 { return p.client.Protocol.Number }

// Identity returns the player's identity for permission checks.
func (p *Player) Identity() permissions.Player { return p.identity }

// Profile returns the player's game profile.
func (p *Player) Profile() protocol.Profile { return p.client.Profile }

// Address returns the player's IP address.
func (p *Player) Address() netip.Addr { return p.address }

// Location returns where the player is now.
func (p *Player) Location() Location { return *p.location.Load() }

// Server returns the player's current server, or "" if there is none.
func (p *Player) Server() string { return p.Location().Server }

// Done returns a channel that is closed when the session has ended and is cleaned up.
func (p *Player) Done() <-chan struct{} { return p.done }

// Disconnecting returns a channel that is closed when Disconnect is called.
func (p *Player) Disconnecting() <-chan struct{} { return p.disconnecting }

// Leaving reports whether the player is being disconnected or transferred.
func (p *Player) Leaving() bool { return p.ending.Load() }

// errSessionEnded is the cancellation cause of a session whose client has disconnected.
var errSessionEnded = errors.New("the player has disconnected")

// Run serves the player until they leave or ctx ends, and returns the cause.
func (p *Player) Run(ctx context.Context) error {
	ctx = logr.NewContext(ctx, p.log)
	ctx, cancel := context.WithCancelCause(ctx)
	stop := context.AfterFunc(ctx, func() { p.conn.Close() })
	defer stop()

	p.spawn = func(work func(context.Context)) { go work(ctx) }
	p.running.Store(true)
	coordinatorDone := make(chan struct{})
	go func() {
		defer close(coordinatorDone)
		p.coordinate(ctx)
	}()
	err := p.readClient()
	if disconnect := p.pendingDisconnect.Load(); disconnect != nil {
		(*disconnect)()
	}
	cancel(errSessionEnded)
	p.conn.Close()
	<-coordinatorDone
	close(p.done)
	p.deps.OnChange()
	return err
}

// Abandon ends a session whose Run was never called.
func (p *Player) Abandon() { close(p.done) }

// updateLocation updates the player's location. Only the coordinator calls it.
func (p *Player) updateLocation(change func(*Location)) {
	next := p.Location()
	change(&next)
	if next != p.Location() {
		p.location.Store(&next)
		p.deps.OnChange()
	}
}

const (
	// disconnectTimeout is the time that a client gets to read the reason of a disconnect.
	disconnectTimeout = 2 * time.Second
	// probeTimeout limits the wait for the client's response to a liveness probe.
	probeTimeout = 5 * time.Second
)

// Disconnect sends the reason to the client. The session ends soon afterwards.
func (p *Player) Disconnect(reason protocol.Text) { p.disconnect(reason, nil) }

func (p *Player) disconnect(reason protocol.Text, next *ticket.Ticket) {
	p.disconnectOnce.Do(func() {
		p.ending.Store(true)
		close(p.disconnecting)
		p.deps.Metrics.Disconnected(reason)
		p.end(reason, next)
	})
}

// end leaves the server and sends the reason. If next is set, an upstream proxy's next login of this
// player continues with it.
func (p *Player) end(reason protocol.Text, next *ticket.Ticket) {
	p.ending.Store(true)
	nc, guarded := p.conn.NetConn().(*guard.Conn)
	if !p.running.Load() || !guarded {
		// Before Run, the client is still in the login phase. The reason cannot be sent from here.
		p.conn.Close()
		return
	}
	if l := p.route.Swap(nil); l != nil {
		l.disconnect()
	}
	send := func() {
		nc.SetFinalTimeout(disconnectTimeout)
		p.afterDialogClosed(nc, func() {
			p.clientState.withLock(p, func(s *clientState) error { return s.sendDisconnect(p, reason) })
			// Close only the write side, and let readClient read the remaining input. A full close
			// with unread input would reset the connection, and the client could lose the reason.
			_ = nc.CloseWrite()
		})
	}
	if p.behindUpstream() {
		p.afterHandover(reason, next, send)
		return
	}
	send()
}

// sharedProbe lets concurrent callers of Alive share one keep-alive. With one keep-alive per
// caller, a flood of duplicate logins could fill pendingQueries and evict the queries of servers.
type sharedProbe struct {
	mu      sync.Mutex
	current *probe
}

type probe struct {
	done  chan struct{} // closed when alive is known
	alive bool
}

// Alive sends a keep-alive and reports whether the client responds in time. It returns true if ctx
// ends before the result is known.
func (p *Player) Alive(ctx context.Context) bool {
	if !p.running.Load() {
		return true
	}
	p.probe.mu.Lock()
	running := p.probe.current
	if running == nil {
		running = &probe{done: make(chan struct{})}
		p.probe.current = running
		// Other callers share the probe, so it must outlive this caller's context.
		go p.runProbe(context.WithoutCancel(ctx), running)
	}
	p.probe.mu.Unlock()
	select {
	case <-running.done:
		return running.alive
	case <-ctx.Done():
		return true
	}
}

func (p *Player) runProbe(ctx context.Context, running *probe) {
	running.alive = p.probeClient(ctx)
	p.probe.mu.Lock()
	p.probe.current = nil
	p.probe.mu.Unlock()
	close(running.done)
}

// probeClient sends a keep-alive and waits for the response. The timeout also covers the write,
// which can block if the client is dead.
func (p *Player) probeClient(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	response, moving := make(chan []byte, 1), make(chan struct{})
	go p.clientState.withLock(p, func(s *clientState) error {
		sent, err := s.sendKeepAlive(p, querySender{reply: response})
		if !sent {
			// No keep-alive can be sent while the client switches servers. Such a client counts as
			// alive.
			close(moving)
		}
		return err
	})
	select {
	case <-response:
		return true
	case <-moving:
		return true
	case <-p.done:
		return false
	case <-ctx.Done():
		return false
	}
}

// SendChat shows lines in the player's chat, or queues them until the player is in a world.
func (p *Player) SendChat(lines ...protocol.Text) {
	p.clientState.withLock(p, func(s *clientState) error { return s.sendOrQueueChat(p, lines...) })
}

// groupName returns the display name of a group.
func (p *Player) groupName(group string) protocol.Text {
	return protocol.Plain(p.deps.Store.View().DisplayName(group))
}

func (p *Player) disconnectForPacketRate() { p.Disconnect(messages.Text(messages.LimitPackets)) }
