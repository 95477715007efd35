// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"net"
	"net/netip"
	"strconv"
	"sync"
	"time"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/proxy/access/grants"
	"github.com/spawnery/spawnery-operator/internal/proxy/configmaps"
	"github.com/spawnery/spawnery-operator/internal/proxy/front/serverlist"
	"github.com/spawnery/spawnery-operator/internal/proxy/guard"
	"github.com/spawnery/spawnery-operator/internal/proxy/login"
	"github.com/spawnery/spawnery-operator/internal/proxy/messages"
	"github.com/spawnery/spawnery-operator/internal/proxy/player"
)

const (
	// statusTimeout limits the handshake and a server list ping.
	statusTimeout = 10 * time.Second
	// headerTimeout limits the wait for a PROXY protocol header.
	headerTimeout = 5 * time.Second
	// disconnectGrace is the time that a disconnected client gets to read the reason.
	disconnectGrace = 2 * time.Second
	// acceptRetryDelay is the pause after accepting a connection has failed. The usual cause is a
	// lack of file descriptors.
	acceptRetryDelay = 50 * time.Millisecond
)

// serve accepts connections until ctx ends, and returns when all of them are closed.
func (p *Proxy) serve(ctx context.Context) error {
	stop := context.AfterFunc(ctx, func() { p.config.Listener.Close() })
	defer stop()
	var connections sync.WaitGroup
	defer connections.Wait()
	for {
		nc, err := p.config.Listener.Accept()
		switch {
		case ctx.Err() != nil:
			return context.Cause(ctx)
		case errors.Is(err, net.ErrClosed):
			return fmt.Errorf("accepting connections: %w", err)
		case err != nil:
			p.log.Error(err, "cannot accept a connection")
			p.sleep(ctx, acceptRetryDelay)
			continue
		}
		connections.Go(func() {
			// Run the session in a new goroutine. The login has grown this goroutine's stack, and
			// that memory would otherwise stay allocated for hours.
			if run := p.handle(ctx, nc); run != nil {
				connections.Go(run)
			}
		})
	}
}

func (p *Proxy) sleep(ctx context.Context, d time.Duration) {
	timer := p.config.Clock.NewTimer(d)
	defer timer.Stop()
	select {
	case <-ctx.Done():
	case <-timer.C():
	}
}

// handle serves a connection until it ends or a player has logged in. After a login it returns the
// function that runs the player's session.
func (p *Proxy) handle(ctx context.Context, nc net.Conn) func() {
	nc, from := p.resolveClient(nc)
	if nc == nil {
		return nil
	}
	pass := p.enterGate(nc, from)
	if pass == nil {
		return nil
	}
	stop := context.AfterFunc(ctx, func() { nc.Close() })
	cleanup := func() {
		stop()
		pass.Release()
		nc.Close()
	}
	conn := guard.NewConn(nc, p.config.Clock)
	conn.CountTraffic(&p.clientTraffic)
	player, err := p.handleHandshake(ctx, incoming{conn: conn, packets: protocol.NewClientConn(conn), from: from, permit: pass})
	if player != nil {
		pass.MarkProven()
		return func() {
			defer cleanup()
			p.runSession(ctx, player)
		}
	}
	defer cleanup()
	if _, rejected := errors.AsType[*login.RejectedError](err); rejected {
		// Read all remaining input. Closing a socket with unread input resets the connection, and
		// the client might then never see why it was rejected.
		conn.SetFinalTimeout(disconnectGrace)
		_ = conn.CloseWrite()
		_, _ = io.Copy(io.Discard, conn)
	}
	if err != nil {
		p.log.V(1).Info("connection closed", "from", from.String(), "cause", err.Error())
	}
	return nil
}

// enterGate applies the connection limits and returns the connection's permit, or nil if it is
// refused. If the limiter refuses the connection, or evicts it later, the connection is closed and
// counted in the metrics.
func (p *Proxy) enterGate(nc net.Conn, from netip.Addr) *guard.Permit {
	refuse := func() {
		p.metrics.countRefusal(limitConnections)
		nc.Close()
	}
	acquire := p.gate.Acquire
	if p.isUpstream(from) {
		acquire = p.gate.AcquireShared
	}
	pass := acquire(from, refuse)
	if pass == nil {
		refuse()
	}
	return pass
}

// resolveClient returns the connection and the client's address. For a trusted load balancer, the
// address comes from the PROXY header. A header from any other peer is rejected later as an invalid
// handshake. resolveClient closes a connection that it refuses, and then returns nil.
func (p *Proxy) resolveClient(nc net.Conn) (net.Conn, netip.Addr) {
	peer := addressOf(nc)
	trusted := guard.ParseRanges(p.store.View().Settings.GetProxyProtocol().GetTrustedCidrs())
	if !trusted.Contains(peer) {
		return nc, peer
	}
	pass := p.enterGate(nc, peer)
	if pass == nil {
		return nil, peer
	}
	defer pass.Release()
	err := nc.SetReadDeadline(p.config.Clock.Now().Add(headerTimeout))
	var rest net.Conn
	from := peer
	if err == nil {
		rest, from, err = guard.ReadHeader(nc, peer)
	}
	if err != nil {
		p.metrics.countRefusal(limitProxyProtocol)
		p.log.V(1).Info("connection closed", "from", peer.String(), "cause", err.Error())
		nc.Close()
		return nil, peer
	}
	return rest, from
}

func (p *Proxy) runSession(ctx context.Context, player *player.Player) {
	defer p.roster.remove(player)
	defer p.console.Unsubscribe(player.Identity())
	err := player.Run(ctx)
	p.metrics.countDisconnect(player, err)
	p.log.Info("player disconnected", "player", player.Profile().Name, "cause", err.Error())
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
	from    netip.Addr
	permit  *guard.Permit
}

// handleHandshake answers a server list ping, or logs the client in and returns the player.
func (p *Proxy) handleHandshake(ctx context.Context, in incoming) (*player.Player, error) {
	if err := in.conn.SetReadTimeout(statusTimeout); err != nil {
		return nil, err
	}
	handshake, err := login.ReadHandshake(in.packets)
	if err != nil {
		return nil, err
	}
	if handshake.Intent == protocol.IntentStatus {
		if err := p.checkStatusRequest(in.from); err != nil {
			return nil, err
		}
		p.metrics.status.Inc()
		return nil, serverlist.Serve(in.packets, p.configMaps.Content().Protocols, handshake.Protocol, func() serverlist.Info { return p.serverListEntry(handshake.CleanHost()) })
	}
	if !p.behindUpstream() {
		p.origins.count(in.from, p.store.View().Settings.GetClusterCidrs())
	}
	player, err := p.logIn(ctx, in, handshake)
	p.metrics.countLogin(err)
	if err != nil {
		return nil, err
	}
	profile := player.Profile()
	p.log.Info("player connected", "player", profile.Name, "uuid", profile.ID.String(), "from", player.Address().String(),
		"host", handshake.CleanHost(), "protocol", handshake.Protocol)
	return player, nil
}

// checkStatusRequest returns an error if a server list ping must not be answered. An upstream proxy
// is not rate limited, because it pings on behalf of all players.
func (p *Proxy) checkStatusRequest(from netip.Addr) error {
	switch {
	case p.isUpstream(from):
		return nil
	case p.behindUpstream():
		return login.ErrNotForwarded
	case p.rates.status(from, p.store.View().Settings.GetRateLimits()) > 0:
		p.metrics.countRefusal(limitStatusRate)
		return errRateLimited
	}
	return nil
}

// serverListEntry returns the data for a server list ping to a host name.
func (p *Proxy) serverListEntry(host string) serverlist.Info {
	view := p.store.View()
	return serverlist.Info{
		MOTD:    p.motd(view, host),
		Favicon: p.configMaps.Content().Favicon,
		Online:  p.networkPlayers(),
		Limit:   int(view.Settings.GetPlayerLimit()),
	}
}

// configMapSettings returns the ProxyGroup settings that are needed to read the mounted ConfigMaps.
func (p *Proxy) configMapSettings() configmaps.Settings {
	settings := p.store.View().Settings
	return configmaps.Settings{FaviconKey: settings.GetFaviconKey(), FallbackLocale: settings.GetFallbackLocale()}
}

// networkPlayers returns the number of players on the network, as far as this proxy knows.
func (p *Proxy) networkPlayers() int { return max(p.store.View().NetworkPlayers, p.roster.size()) }

// checkPlayerLimit returns the network's player limit, and whether the player must be refused
// because the network is full. The player must already be on the roster.
func (p *Proxy) checkPlayerLimit(player *player.Player) (int, bool) {
	view := p.store.View()
	limit := int(view.Settings.GetPlayerLimit())
	// The limit does not apply to a transferred player, because that player was already on the
	// network.
	if !view.Settings.GetEnforcePlayerLimit() || player.Transferred() || p.grants.Has(player.Identity(), grants.JoinLimit) {
		return limit, false
	}
	// The manager's count is about one second old, and this proxy's count is current. While the
	// manager is disconnected, its last count is ignored, because those players may have left.
	players := p.roster.sizeBefore(player)
	if p.connected.Load() {
		players = max(players, view.NetworkPlayers)
	}
	return limit, players >= limit
}

// refusesNewPlayers reports whether the proxy is cordoned and configured to refuse logins.
func (p *Proxy) refusesNewPlayers() bool {
	return p.cordoned() && p.store.View().Settings.GetRefuseWhileWithdrawn()
}

func modeOf(settings *agentv1alpha1.ProxySettings) login.Mode {
	if settings.GetOnlineMode() {
		return login.Online
	}
	return login.Offline
}

// checkNewLogin checks a client that has no valid ticket. It rejects the client and returns an
// error if the login rate limit is exceeded, or if the proxy is cordoned and refuses new players.
func (p *Proxy) checkNewLogin(in incoming, handshake protocol.Handshake) error {
	if wait := p.rates.login(in.from, p.store.View().Settings.GetRateLimits()); wait > 0 {
		return p.rejectRateLimited(in, handshake, wait)
	}
	if p.refusesNewPlayers() {
		return p.login.Reject(in.packets, handshake.Protocol, messages.Text(messages.LoginReplaced), errReplaced)
	}
	return nil
}

// rejectRateLimited rejects a client with a message that says how long to wait.
func (p *Proxy) rejectRateLimited(in incoming, handshake protocol.Handshake, wait time.Duration) error {
	p.metrics.countRefusal(limitLoginRate)
	seconds := strconv.Itoa(int(math.Ceil(wait.Seconds())))
	return p.login.Reject(in.packets, handshake.Protocol, messages.Text(messages.LimitLogins, protocol.Plain(seconds)), errRateLimited)
}

// authenticate runs the session server request within the rate limits, or rejects the client.
func (p *Proxy) authenticate(ctx context.Context, in incoming, handshake protocol.Handshake, attempt func() guard.Outcome) error {
	err := p.rates.authenticate(ctx, in.from, p.store.View().Settings, attempt)
	if exhausted, ok := errors.AsType[*guard.ExhaustedError](err); ok {
		return p.rejectRateLimited(in, handshake, exhausted.Wait)
	}
	if err != nil {
		return p.login.Reject(in.packets, handshake.Protocol, messages.Text(messages.LoginQueue), fmt.Errorf("%w: %w", login.ErrQueueTimeout, err))
	}
	return nil
}

// identifyDirect authenticates a client that has no upstream proxy.
func (p *Proxy) identifyDirect(ctx context.Context, in incoming, handshake protocol.Handshake, settings *agentv1alpha1.ProxySettings) (*login.Client, error) {
	checkNewLogin := func() error { return p.checkNewLogin(in, handshake) }
	// For a transferred client, Identify calls checkNewLogin later, and only if the client has no
	// valid ticket.
	if handshake.Intent != protocol.IntentTransfer {
		if err := checkNewLogin(); err != nil {
			return nil, err
		}
	}
	limits := settings.GetSessionServerLimits()
	p.sessions.SetRateLimit(int(limits.GetBurst()), int(limits.GetRequestsPerMinute()))
	return p.login.Identify(ctx, in.packets, handshake, login.Rules{
		Mode: modeOf(settings), Network: settings.GetNetwork(), From: in.from, OnMissingTicket: checkNewLogin,
		AcceptForwardingTickets: settings.GetAcceptForwardingTickets(),
		Cluster:                 guard.ParseRanges(settings.GetClusterCidrs()),
		Authenticate:            func(attempt func() guard.Outcome) error { return p.authenticate(ctx, in, handshake, attempt) },
	})
}

// logIn logs a client in and adds it to the roster. The client is then in the configuration phase.
func (p *Proxy) logIn(ctx context.Context, in incoming, handshake protocol.Handshake) (*player.Player, error) {
	view := p.store.View()
	if err := p.checkConfigured(view); err != nil {
		return nil, p.login.Reject(in.packets, handshake.Protocol, messages.Text(messages.LoginStarting), err)
	}
	mode := modeOf(view.Settings)
	ctx, cancel := context.WithTimeout(ctx, login.Timeout)
	defer cancel()
	if err := in.conn.SetReadTimeout(login.Timeout); err != nil {
		return nil, err
	}
	var client *login.Client
	var err error
	if p.behindUpstream() {
		client, err = p.identifyForwarded(ctx, &in, handshake)
	} else {
		client, err = p.identifyDirect(ctx, in, handshake, view.Settings)
	}
	if err != nil {
		return nil, err
	}
	player := player.New(p.world, client, mode, in.from)
	if reason := p.admit(ctx, player, precedence(player, mode)); reason != nil {
		return nil, p.login.Reject(in.packets, handshake.Protocol, *reason, refusalCause(*reason))
	}
	if err := p.login.Accept(client); err != nil {
		p.roster.remove(player)
		player.Abandon()
		return nil, err
	}
	return player, nil
}

// admit adds a player to the roster and checks the JoinRules, duplicate sessions and the player
// limit. It returns the reason for a refusal, or nil.
func (p *Proxy) admit(ctx context.Context, player *player.Player, rule agentv1alpha1.Precedence) *protocol.Text {
	if reason := p.ruleRefusal(player); reason != nil {
		return reason
	}
	if reason := p.roster.admit(ctx, player, rule); reason != nil {
		return reason
	}
	var reason *protocol.Text
	if limit, full := p.checkPlayerLimit(player); full {
		reason = new(messages.Text(messages.LoginFull, protocol.Plain(strconv.Itoa(limit))))
	} else {
		reason = p.claimLogin(ctx, player, rule)
	}
	if reason == nil {
		// runBans skips a player whose login claim is pending, so a ban may have been missed.
		reason = p.banRefusal(player)
	}
	if reason != nil {
		p.roster.remove(player)
		player.Abandon()
	}
	return reason
}
