// SPDX-License-Identifier: Apache-2.0

package player

import (
	"cmp"
	"context"
	"net"
	"strconv"
	"time"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/proxy/login/ticket"
	"github.com/spawnery/spawnery-operator/internal/proxy/messages"
	"github.com/spawnery/spawnery-operator/internal/proxy/placement"
	"github.com/spawnery/spawnery-operator/internal/proxy/placement/routing"
)

const (
	// transferTimeout limits the wait for a transferred client to close its connection. The client
	// does that on its main thread, which may be busy loading.
	transferTimeout = 20 * time.Second
	// defaultPort is used if an address has no port.
	defaultPort = 25565
	// maxRetryTransfers limits the transfers in one search. Otherwise servers that all refuse a
	// player late in the configuration would cause an endless loop.
	maxRetryTransfers = 3
	// maxAvoided limits the length of a ticket's list of servers to avoid.
	maxAvoided = 8
)

// TransferRequest is a request to transfer a player to another proxy of the network.
type TransferRequest struct {
	// Hops counts the proxies that have transferred the player, including this proxy.
	Hops int
}

// RequestTransfer requests a transfer to another proxy through the network's public address. It does not
// block and can be called repeatedly.
func (p *Player) RequestTransfer(req TransferRequest) {
	select {
	case p.transfers <- req:
	default:
	}
}

// Transferred reports whether the player joined with a valid transfer ticket.
func (p *Player) Transferred() bool { return p.client.Ticket != nil }

// JoinedAt returns when the player joined this proxy.
func (p *Player) JoinedAt() time.Time { return p.joinedAt }

// Hops returns the number of consecutive transfers that brought the player to this proxy.
func (p *Player) Hops() int {
	if p.ticket == nil {
		return 0
	}
	return p.ticket.Hops
}

// initialSearch starts the search of a player who has just joined. For a transferred player it
// continues the search from the previous proxy.
func (p *Player) initialSearch() *search {
	t := p.ticket
	if t == nil {
		s := p.beginSearch(routing.ByChoice)
		s.preferredGroups = p.forcedGroups()
		return s
	}
	kind := routing.ByChoice
	if t.Server != "" || len(t.Avoid) > 0 {
		kind = routing.ByNeed
	}
	s := p.beginSearch(kind)
	s.preferredGroups, s.previousServer, s.retries = t.Groups, t.Server, t.Retries
	for _, server := range t.Avoid {
		s.avoid(server)
	}
	if t.Reason != nil {
		s.setReason(*t.Reason)
	}
	s.refused = t.Refused
	return s
}

// handleTransferRequest carries out a transfer request. It returns false if the player cannot be
// transferred. Otherwise it blocks until the session ends.
func (p *Player) handleTransferRequest(ctx context.Context, req TransferRequest) bool {
	t := p.buildTicket()
	t.Hops = req.Hops
	if p.behindUpstream() {
		p.failOver(ctx, t, messages.Text(messages.UpstreamReconnect))
		return true
	}
	return p.transfer(ctx, t)
}

// retryByTransfer transfers a client that no server can configure on this connection, so that the
// search continues on a new connection. It returns false if a transfer is not possible.
func (p *Player) retryByTransfer(ctx context.Context) bool {
	if p.search == nil || p.search.retries >= maxRetryTransfers || p.clientState.currentPhase() == phaseAwaitingAck {
		return false
	}
	t := p.buildTicket()
	t.Hops = p.Hops()
	t.Retries = p.search.retries + 1
	if p.behindUpstream() {
		p.failOver(ctx, t, *cmp.Or(t.Reason, new(messages.Text(messages.JoinNone))))
		return true
	}
	if p.search.hasReason && !p.clientState.hasEnteredWorld() {
		t.PendingChat = append(t.PendingChat, p.search.reason)
	}
	return p.transfer(ctx, t)
}

// buildTicket builds a ticket with the player's server and the state of the search.
func (p *Player) buildTicket() ticket.Ticket {
	t := ticket.Ticket{
		Profile: p.client.Profile, Authentication: p.identity.Authentication, Address: p.address,
		Network: p.deps.Store.View().Settings.GetNetwork(), Queue: queuePlace(p.Location().Queue), Bypass: p.Bypass(),
	}
	if p.current != nil {
		t.Server = p.current.name
	}
	if s := p.search; s != nil {
		t.Groups, t.Retries, t.Refused = s.preferredGroups, s.retries, s.refused
		if t.Server == "" {
			t.Server = s.previousServer
		}
		t.Avoid = s.avoided()
		if s.hasReason {
			t.Reason = &s.reason
		}
	}
	p.clientState.mu.Lock()
	t.PendingChat = append(t.PendingChat, p.clientState.pendingChat...)
	p.clientState.mu.Unlock()
	if p.wait != nil {
		t.PendingChat = append(t.PendingChat, p.waitCancelledText())
	}
	return t
}

// transfer sends the client to another proxy and returns true when the session has ended. It leaves
// the server first, because the next proxy would otherwise log the player in to a server where they
// are still online.
func (p *Player) transfer(ctx context.Context, t ticket.Ticket) bool {
	to, ok := p.transferAddress()
	if !ok {
		p.log.Info("cannot transfer player because the client's handshake has no host or port")
		return false
	}
	p.deps.Transfers.add(t.Profile.ID, t, p.deps.Clock.Now())
	p.leaveQueue()
	p.leaveCurrent()
	if p.clientState.currentPhase() == phaseAwaitingAck {
		if err := p.toConfiguration(ctx); err != nil {
			p.giveUp(ctx, err)
			return true
		}
	}
	sealed, err := p.deps.Tickets.Seal(t)
	if err != nil {
		// Continue without a ticket. The player can still log in normally at the next proxy.
		p.log.Error(err, "transferring player without a ticket")
	}
	p.clientState.withLock(p, func(s *clientState) error {
		// Set p.ending before the write. The client may reconnect before the write returns, and
		// this session must not block the new login as a duplicate.
		p.ending.Store(true)
		return s.sendTransfer(p, to, sealed)
	})
	p.log.Info("transferred player to another proxy", "to", net.JoinHostPort(to.Host, strconv.Itoa(int(to.Port))),
		"server", t.Server, "hops", t.Hops, "retries", t.Retries)
	timer := p.deps.Clock.NewTimer(transferTimeout)
	defer timer.Stop()
	select {
	case <-ctx.Done():
	case <-timer.C():
		p.conn.Close()
		<-ctx.Done()
	}
	return true
}

// transferAddress returns the configured transfer address, or else the address that the client
// connected to.
func (p *Player) transferAddress() (protocol.Transfer, bool) {
	if address := p.deps.Store.View().Settings.GetTransfer().GetAddress(); address != "" {
		return parseTransferAddress(address), true
	}
	host, port := p.client.Handshake.CleanHost(), p.client.Handshake.Port
	return protocol.Transfer{Host: host, Port: int32(port)}, host != "" && port != 0
}

// parseTransferAddress parses host or host:port. The API server has validated the format.
func parseTransferAddress(address string) protocol.Transfer {
	host, portText, err := net.SplitHostPort(address)
	if err != nil {
		return protocol.Transfer{Host: address, Port: defaultPort}
	}
	port, err := strconv.ParseUint(portText, 10, 16)
	if err != nil || port == 0 {
		return protocol.Transfer{Host: host, Port: defaultPort}
	}
	return protocol.Transfer{Host: host, Port: int32(port)}
}

// findPreviousServer tries once to get a seat on the server that the player was on before the
// transfer. It returns nil if there is no seat.
func (p *Player) findPreviousServer(ctx context.Context) *placement.Place {
	name := p.search.previousServer
	server := p.deps.Store.View().Server(name)
	p.search.previousServer = ""
	// A player who stayed on a server in maintenance may have nowhere else to go.
	if server == nil || p.isDenied(server.GetGroup()) && !p.underMaintenance(server.GetGroup()) {
		return nil
	}
	request := p.newPlacementRequest(routing.ByName)
	request.Server = name
	place, err := p.deps.Finder.Rejoin(ctx, request)
	if err != nil && ctx.Err() == nil {
		p.queueChatForNextWorld(messages.Text(messages.Fallback, protocol.Plain(name), refusalText(protocol.Plain(name), err)))
	}
	p.search.returningTo = name
	return place
}

// handlePendingTransfer carries out the pending transfer request, if there is one. It returns true
// if the session has ended.
func (p *Player) handlePendingTransfer(ctx context.Context) bool {
	select {
	case req := <-p.transfersDuringSearch():
		return p.handleTransferRequest(ctx, req)
	default:
		return false
	}
}
