// SPDX-License-Identifier: Apache-2.0

// Package front is where clients arrive. It applies the limits, answers server list pings, and logs
// players in, directly or behind an upstream proxy.
package front

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"sync"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/utils/clock"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/directory"
	"github.com/spawnery/spawnery-operator/internal/players/messages"
	"github.com/spawnery/spawnery-operator/internal/players/permissions"
	"github.com/spawnery/spawnery-operator/internal/proxy/configmaps"
	"github.com/spawnery/spawnery-operator/internal/proxy/fleet"
	"github.com/spawnery/spawnery-operator/internal/proxy/front/admission"
	"github.com/spawnery/spawnery-operator/internal/proxy/front/serverlist"
	"github.com/spawnery/spawnery-operator/internal/proxy/guard"
	"github.com/spawnery/spawnery-operator/internal/proxy/login"
	"github.com/spawnery/spawnery-operator/internal/proxy/metrics"
	"github.com/spawnery/spawnery-operator/internal/proxy/passthrough"
	"github.com/spawnery/spawnery-operator/internal/proxy/player"
	"github.com/spawnery/spawnery-operator/internal/proxy/refusals"
)

const (
	// firstByteTimeout allows for a client that stalls after it has connected. It is Velocity's default
	// read-timeout (PaperMC/Velocity 040a6a3, default-velocity.toml).
	firstByteTimeout = 30 * time.Second
	// statusTimeout limits the handshake and a server list ping, from their first byte.
	statusTimeout = 10 * time.Second
	// legacyPingTimeout is the wait for further bytes after the start of a legacy ping.
	legacyPingTimeout = 250 * time.Millisecond
	// headerTimeout limits the wait for a PROXY protocol header.
	headerTimeout = 5 * time.Second
	// disconnectGrace is the time that a disconnected client gets to read the reason.
	disconnectGrace = 2 * time.Second
	// acceptRetryDelay is the pause after accepting a connection has failed. The usual cause is a
	// lack of file descriptors.
	acceptRetryDelay = 50 * time.Millisecond
)

// Server accepts connections, and takes each client from its handshake to the end of its session.
type Server struct {
	Listener   net.Listener
	Gate       *guard.ConnLimiter
	Identifier *Identifier
	Admission  *admission.Admission
	Roster     *fleet.Roster
	// Players is what the session of each player gets.
	Players *player.Dependencies
	// PassThrough takes the clients of games that log their players in.
	PassThrough *passthrough.Relay
	// OnLeave is called when a session has ended.
	OnLeave    func(permissions.Player)
	Store      *directory.Store
	ConfigMaps *configmaps.Reader
	Metrics    *metrics.Metrics
	Clock      clock.WithTicker
	Log        logr.Logger
	// Entries holds the further ports of an upstream proxy.
	Entries EntryPorts
	// Refusals logs the clients that do not get in.
	Refusals         *refusals.Log
	UntrustedHeaders refusals.UntrustedHeaders
}

// Serve accepts connections until ctx ends, and returns when all of them are closed.
func (s *Server) Serve(ctx context.Context) error {
	var connections sync.WaitGroup
	defer connections.Wait()
	if s.Identifier.Keys.BehindUpstream() {
		following, stop := context.WithCancel(ctx)
		defer stop()
		connections.Go(func() { s.followEntries(following, &connections) })
	}
	return s.accept(ctx, s.Listener, 0, &connections)
}

// accept serves a listener until it is closed or ctx ends. entryPort is 0 for the main port.
func (s *Server) accept(ctx context.Context, listener net.Listener, entryPort int32, connections *sync.WaitGroup) error {
	stop := context.AfterFunc(ctx, func() { listener.Close() })
	defer stop()
	for {
		nc, err := listener.Accept()
		switch {
		case ctx.Err() != nil:
			return context.Cause(ctx)
		case errors.Is(err, net.ErrClosed):
			return fmt.Errorf("accepting connections: %w", err)
		case err != nil:
			s.Log.Error(err, "cannot accept a connection")
			s.Clock.Sleep(acceptRetryDelay)
			continue
		}
		connections.Go(func() {
			defer s.Players.OnPanic.Then(func() { nc.Close() }).Recover()
			// Run the session in a new goroutine. The login has grown this goroutine's stack, and
			// that memory would otherwise stay allocated for hours.
			if run := s.handle(ctx, nc, entryPort); run != nil {
				connections.Go(run)
			}
		})
	}
}

// handle serves a connection until it ends or a player has logged in. After a login it returns the
// function that runs the player's session.
func (s *Server) handle(ctx context.Context, nc net.Conn, entryPort int32) func() {
	nc, from := s.resolveClient(nc)
	if nc == nil {
		return nil
	}
	pass := s.enterGate(nc, from)
	if pass == nil {
		return nil
	}
	stop := context.AfterFunc(ctx, func() { nc.Close() })
	cleanup := func() {
		stop()
		pass.Release()
		nc.Close()
	}
	conn := guard.NewConn(nc)
	conn.CountTraffic(&s.Metrics.ClientTraffic)
	in := &incoming{conn: conn, packets: protocol.NewClientConn(conn), from: from, peer: addressOf(nc), permit: pass, entryPort: entryPort}
	defer s.Players.OnPanic.Then(func() {
		s.abandon(in.player)
		cleanup()
	}).Recover()
	run, err := s.handleHandshake(ctx, in)
	if run != nil {
		return func() {
			defer cleanup()
			defer s.Players.OnPanic.Recover()
			run()
		}
	}
	if err != nil {
		s.turnAway(in, err)
	}
	cleanup()
	return nil
}

// abandon ends a session that has not run. p may be nil.
func (s *Server) abandon(p *player.Player) {
	if p != nil {
		s.Roster.Remove(p)
		p.Abandon()
	}
}

// enterGate applies the connection limits and returns the connection's permit, or nil if it is
// refused. If the limiter refuses the connection, or evicts it later, the connection is closed and
// counted in the metrics.
func (s *Server) enterGate(nc net.Conn, from netip.Addr) *guard.Permit {
	refuse := func() {
		s.Metrics.CountRefusal(metrics.LimitConnections)
		s.Refusals.Write(refusals.Client{Attempt: refusals.Connection, Peer: addressOf(nc), From: from}, "too many connections are open")
		nc.Close()
	}
	acquire := s.Gate.Acquire
	if s.Identifier.isUpstream(from) {
		acquire = s.Gate.AcquireShared
	}
	pass := acquire(from, refuse)
	if pass == nil {
		refuse()
	}
	return pass
}

// resolveClient returns the connection and the client's address. For a trusted load balancer, the
// address comes from the PROXY header. readHandshake refuses a header from any other peer.
// resolveClient closes a connection that it refuses, and then returns nil.
func (s *Server) resolveClient(nc net.Conn) (net.Conn, netip.Addr) {
	peer := addressOf(nc)
	trusted := guard.ParseRanges(s.Store.Settings().GetProxyProtocol().GetTrustedCidrs())
	if !trusted.Contains(peer) {
		return nc, peer
	}
	pass := s.enterGate(nc, peer)
	if pass == nil {
		return nil, peer
	}
	defer pass.Release()
	err := nc.SetReadDeadline(clock.RealClock{}.Now().Add(headerTimeout))
	var rest net.Conn
	from := peer
	if err == nil {
		rest, from, err = guard.ReadHeader(nc, peer)
	}
	if err != nil {
		s.Metrics.CountRefusal(metrics.LimitProxyProtocol)
		s.logRefusal(refusals.Client{Attempt: refusals.Connection, Peer: peer, From: peer},
			fmt.Errorf("the peer is in config.proxyProtocol.trustedCIDRs, and must send a PROXY header: %w", err))
		nc.Close()
		return nil, peer
	}
	return rest, from
}

func addressOf(nc net.Conn) netip.Addr {
	if tcp, ok := nc.RemoteAddr().(*net.TCPAddr); ok {
		return tcp.AddrPort().Addr().Unmap()
	}
	return netip.Addr{}
}

// incoming is a client connection that has not logged in yet.
type incoming struct {
	conn    *guard.Conn
	packets *protocol.Conn
	// peer is the other end of the connection, and from is the client.
	peer, from netip.Addr
	permit     *guard.Permit
	// entryPort is 0 for the main port.
	entryPort int32
	// handshake is set once it is read.
	handshake protocol.Handshake
	// legacyPing is set if the client has sent one in place of a handshake.
	legacyPing *serverlist.LegacyPing
	// passedTo is the group whose game logs the client in. It is empty if the proxy does.
	passedTo string
	// charged is set once the login has counted towards the rate limit.
	charged bool
	// claimedName is set once the Login Start is read.
	claimedName string
	// player is set once the client is identified.
	player *player.Player
}

// handleHandshake answers a server list ping, or logs the client in and returns the function that runs its
// session.
func (s *Server) handleHandshake(ctx context.Context, in *incoming) (func(), error) {
	var err error
	if in.handshake, err = readHandshake(in); err != nil {
		return nil, err
	}
	if err = s.Identifier.checkHandshake(in.handshake); err != nil {
		return nil, err
	}
	if in.passedTo = s.passedGroup(in.handshake); in.passedTo == "" {
		err = in.handshake.CheckEnd()
	}
	switch {
	case err != nil:
		return nil, err
	case in.handshake.Intent == protocol.IntentStatus:
		return nil, s.serveStatus(ctx, in)
	case in.passedTo != "":
		run, err := s.passThrough(ctx, in)
		s.Metrics.CountLogin(err)
		return run, err
	}
	return s.beginSession(ctx, in)
}

func readHandshake(in *incoming) (protocol.Handshake, error) {
	if err := in.conn.SetReadTimeout(firstByteTimeout); err != nil {
		return protocol.Handshake{}, err
	}
	if err := in.packets.AwaitInput(); err != nil {
		return protocol.Handshake{}, fmt.Errorf("%w: %w", guard.ErrNoInput, err)
	}
	if guard.StartsHeader(in.packets.Peek()) {
		return protocol.Handshake{}, errUntrustedHeader
	}
	if serverlist.MayBeLegacy(in.packets.Peek()) {
		if err := in.conn.SetReadTimeout(legacyPingTimeout); err != nil {
			return protocol.Handshake{}, err
		}
		if ping, ok := serverlist.ReadLegacyPing(in.packets); ok {
			in.legacyPing = &ping
			return ping.Handshake(), nil
		}
	}
	if err := in.conn.SetReadTimeout(statusTimeout); err != nil {
		return protocol.Handshake{}, err
	}
	return login.ReadHandshake(in.packets)
}

func (s *Server) serveStatus(ctx context.Context, in *incoming) error {
	if err := s.Identifier.checkStatusRequest(in.from); err != nil {
		return err
	}
	s.Metrics.StatusRequests.Inc()
	entry := func() serverlist.Info {
		if in.passedTo != "" {
			return s.passedListEntry(in)
		}
		if group := s.Store.Settings().GetUpstream().GroupAt(in.entryPort); group != "" {
			return s.groupListEntry(group)
		}
		return s.ServerListEntry(in.handshake.Hosts()...)
	}
	switch {
	case in.legacyPing != nil:
		return in.legacyPing.Answer(in.conn, entry())
	case in.passedTo != "" && s.passStatus(ctx, in):
		return nil
	}
	return serverlist.Serve(in.packets, in.handshake.Protocol, entry)
}

// beginSession logs the client in, and returns the function that runs the player's session.
func (s *Server) beginSession(ctx context.Context, in *incoming) (func(), error) {
	p, err := s.logIn(ctx, in)
	s.Metrics.CountLogin(err)
	if err != nil {
		return nil, err
	}
	profile := p.Profile()
	s.recordLogin(in, profile.Name)
	s.Log.Info("player connected", "player", profile.Name, "uuid", profile.ID.String(), "from", p.Address().String(),
		"host", refusals.Printable(in.handshake.CleanHost()), "protocol", in.handshake.Protocol)
	described := in.describe()
	return func() {
		s.runSession(ctx, p)
		// This may wait for a source of permissions, so the player has left the roster by now.
		s.recordOutcome(p, described)
	}, nil
}

// recordLogin is called for a login that the proxy or a game has accepted.
func (s *Server) recordLogin(in *incoming, name string) {
	in.permit.MarkProven()
	// The owner knows that an exempt address is shared.
	if !exempt(in.from, s.Store.Settings().GetRateLimits()) {
		s.Identifier.Origins.countPlayer(in.from, name)
	}
}

// logIn logs a client in and adds it to the roster. The client is then in the configuration phase.
func (s *Server) logIn(ctx context.Context, in *incoming) (*player.Player, error) {
	ctx, cancel := context.WithTimeout(ctx, login.Timeout)
	defer cancel()
	client, mode, err := s.Identifier.identify(ctx, in)
	if err != nil {
		return nil, err
	}
	p := player.New(s.Players, client, mode, in.from)
	in.player = p
	if p.IsSwitching() {
		if err := s.takeOver(ctx, in, p, client, mode); err != nil {
			p.Abandon()
			return nil, err
		}
		return p, nil
	}
	if reason := s.Admission.Admit(ctx, p, mode); reason != nil {
		return nil, s.Identifier.reject(in, *reason, admission.Cause(*reason))
	}
	if err := s.Identifier.Login.Accept(client); err != nil {
		s.abandon(p)
		return nil, err
	}
	return p, nil
}

func (s *Server) runSession(ctx context.Context, p *player.Player) {
	defer s.Roster.Remove(p)
	defer s.OnLeave(p.Identity())
	err := p.Run(ctx)
	s.Metrics.CountDisconnect(p, err)
	s.Log.Info("player disconnected", "player", p.Profile().Name, "cause", err.Error())
}

// ServerListEntry returns the data for a server list ping to these host names.
func (s *Server) ServerListEntry(hosts ...string) serverlist.Info {
	view := s.Store.View()
	return s.listEntry(view, player.ForcedGroups(view.Settings, hosts...))
}

// listEntry returns the data for a ping from a client whose login would try the forced groups first.
func (s *Server) listEntry(view *directory.View, forced []string) serverlist.Info {
	info := serverlist.Info{
		MOTD:    s.motd(view, forced),
		Favicon: s.ConfigMaps.Content().Favicon,
		Online:  s.Roster.NetworkPlayers(view),
		Limit:   int(view.Settings.GetPlayerLimit()),
		Clients: view.Clients(s.ConfigMaps.Content().Protocols, forced),
	}
	if key := worldNotice(view, forced, s.Clock.Now()); key != "" {
		info.Notice = new(s.Players.Localizer.Render("", messages.Text(key)))
	}
	return info
}

// maintenanceOf returns the maintenance that the server list shows, or nil. The maintenance of a group
// shows where this group is tried first.
func maintenanceOf(view *directory.View, forced []string, now time.Time) *agentv1alpha1.JoinRule {
	rule := view.Rules.NetworkMaintenance(now)
	if rule == nil && len(forced) > 0 {
		rule = view.Rules.GroupMaintenance(forced[0], now)
	}
	return rule
}

// motd returns the text for the server list.
func (s *Server) motd(view *directory.View, forced []string) string {
	rule := maintenanceOf(view, forced, s.Clock.Now())
	switch {
	case rule == nil:
		return view.Settings.GetMotd()
	case rule.GetMotd() != "":
		return rule.GetMotd()
	}
	return messages.Escape(s.Players.Localizer.Render("", messages.Text(messages.RuleMOTD)).String())
}
