// SPDX-License-Identifier: Apache-2.0

package placement

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/go-logr/logr"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/base/waiting"
	"github.com/spawnery/spawnery-operator/internal/channel/seatrequest"
)

// declineTimeout limits the wait for an agent to release a declined seat.
const declineTimeout = 500 * time.Millisecond

// Place is a player's reserved seat on a server. It is renewed until the player arrives, and counts
// towards the server's load until it is closed.
type Place struct {
	// Server is the directory entry at the time of the reservation.
	Server *agentv1alpha1.DirectoryServer
	// Secret is the forwarding secret that the server's agent accepted.
	Secret []byte

	finder  *Finder
	request seatrequest.Request
	seat    string
	taken   int
	// declinedBefore is estimates.declinedOn at the time of the agent's response.
	declinedBefore int

	once    sync.Once
	stop    context.CancelFunc // stops the renewals
	release func(timeout time.Duration)
	mu      sync.Mutex
	arrived bool
	closed  atomic.Bool
}

func newPlace(ctx context.Context, f *Finder, server *agentv1alpha1.DirectoryServer, request seatrequest.Request, seat seatrequest.Seat) *Place {
	base := context.WithoutCancel(ctx)
	renewCtx, stop := context.WithCancel(base)
	p := &Place{
		Server: server, Secret: seat.SignedWith,
		finder: f, request: request, seat: seat.ID, taken: int(seat.Taken),
		declinedBefore: f.estimates.declinedOn(server.GetName()), stop: stop,
	}
	// The seat must be released even after the context of the search has ended.
	p.release = func(timeout time.Duration) { p.releaseSeat(base, timeout) }
	go p.renew(renewCtx)
	return p
}

// Spectator reports whether the seat was requested with routing.MayJoinFull, which lets a player
// join when the playable seats are taken.
func (p *Place) Spectator() bool { return p.request.Bypass }

// exceedsPlayable reports whether all playable seats were taken before this reservation.
func (p *Place) exceedsPlayable() bool { return p.taken > int(p.Server.GetPlayableSlots()) }

// renew renews the seat periodically until ctx ends. A failed renewal is only logged and the login
// continues, because the agent is responsible for counting its players.
func (p *Place) renew(ctx context.Context) {
	for range waiting.Ticks(ctx.Done(), p.finder.clock, seatrequest.RenewInterval) {
		requestCtx, cancel := context.WithTimeout(ctx, agentTimeout)
		_, err := p.finder.agents.Renew(requestCtx, p.Server.GetSeatAddress(), p.seat, p.request)
		cancel()
		if err != nil && ctx.Err() == nil {
			logr.FromContextOrDiscard(ctx).V(1).Info("could not renew the seat", "server", p.Server.GetName(), "cause", err.Error())
		}
	}
}

// Arrived stops the renewals. The server counts the player from now on.
func (p *Place) Arrived() {
	p.mu.Lock()
	p.arrived = true
	p.mu.Unlock()
	p.stop()
}

// StopRenewing is Arrived for a player who has only probably arrived. Close still releases the seat.
func (p *Place) StopRenewing() { p.stop() }

// Close records that the player left the server or never arrived. It releases an unused seat. It
// may be called more than once.
func (p *Place) Close() {
	p.once.Do(func() {
		if p.end() {
			go p.release(agentTimeout)
		}
	})
}

// decline closes a place after a better place was found. It waits until the agent has released the
// seat, because the seat counts as taken until then.
func (p *Place) decline() {
	p.once.Do(func() {
		if p.end() {
			p.release(declineTimeout)
		}
	})
}

// end stops the renewals and reports whether the seat must be released.
func (p *Place) end() bool {
	p.closed.Store(true)
	p.stop()
	p.finder.estimates.addLocal(p.Server.GetName(), -1)
	p.mu.Lock()
	defer p.mu.Unlock()
	return !p.arrived
}

func (p *Place) releaseSeat(ctx context.Context, timeout time.Duration) {
	requestCtx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	if err := p.finder.agents.Release(requestCtx, p.Server.GetSeatAddress(), p.seat); err != nil {
		// The error is only logged, because a seat that is not renewed expires by itself.
		logr.FromContextOrDiscard(ctx).V(1).Info("could not release the seat", "server", p.Server.GetName(), "cause", err.Error())
	}
}

// Places holds the open places of one session. After a panic, nothing else knows a place that was on its
// way to a server, and it would be renewed forever. It is safe for concurrent use.
type Places struct {
	mu   sync.Mutex
	open []*Place
}

func (p *Places) add(place *Place) {
	if p == nil {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.open = append(slices.DeleteFunc(p.open, func(old *Place) bool { return old.closed.Load() }), place)
}

// Close closes all places.
func (p *Places) Close() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, place := range p.open {
		place.Close()
	}
}
