// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"context"
	"sync"
	"time"

	"k8s.io/utils/ptr"
)

const (
	// moveRetryInterval is the interval at which failed moves are retried while the directory is
	// unchanged.
	moveRetryInterval = 2 * time.Second
	// drainPollInterval is the interval at which a terminating proxy checks for remaining players.
	drainPollInterval = 250 * time.Millisecond
)

// runMoves moves players off draining servers until ctx ends. It also warns the players who are
// still there before a drain's deadline.
func (p *Proxy) runMoves(ctx context.Context) {
	ticker := p.config.Clock.NewTicker(moveRetryInterval)
	defer ticker.Stop()
	var warnings countdowns
	for {
		changed := p.store.Changed()
		p.orderMoves()
		warnings = p.warnPlayers(warnings, p.config.Clock.Now())
		select {
		case <-ctx.Done():
			return
		case <-changed:
		case <-ticker.C():
		}
	}
}

func (p *Proxy) orderMoves() {
	moving := p.store.View().Moving()
	if len(moving) == 0 {
		return
	}
	leaving := map[string]bool{}
	for _, server := range moving {
		leaving[server.GetName()] = true
	}
	for _, player := range p.roster.all() {
		if server := player.Location().Server; leaving[server] {
			player.MoveOff(server)
		}
	}
}

// drain waits until all players have left, and disconnects the remaining players at the deadline.
// New players are still served, because load balancers need time to stop sending connections here.
func (p *Proxy) drain(ctx context.Context) {
	p.draining.Store(true)
	p.requestReport()
	p.log.Info("draining: waiting for players to leave", "players", p.roster.size(), "atMost", p.drainTimeout().String())
	start := p.config.Clock.Now()
	// The timeout counts from the time of the cordon. The manager deletes the pod of a cordoned
	// proxy when its drain ends, and the resulting SIGTERM must not start the timeout again.
	cordonedAt := ptr.Deref(p.cordonedAt.Load(), start)
	ticker := p.config.Clock.NewTicker(drainPollInterval)
	defer ticker.Stop()
	for {
		now := p.config.Clock.Now()
		if now.Sub(cordonedAt) >= p.drainTimeout() || now.Sub(start) >= p.config.Linger && p.roster.size() == 0 {
			break
		}
		select {
		case <-ctx.Done():
			return
		case <-ticker.C():
		}
	}
	p.disconnectAll(ctx)
}

// drainTimeout returns drainSeconds from the manager's settings, or Config.DrainTimeout if the
// manager has not set it.
func (p *Proxy) drainTimeout() time.Duration {
	if seconds := p.store.View().Settings.GetDrainSeconds(); seconds > 0 {
		return time.Duration(seconds) * time.Second
	}
	return p.config.DrainTimeout
}

func (p *Proxy) disconnectAll(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, 2*disconnectGrace)
	defer cancel()
	var wg sync.WaitGroup
	for _, player := range p.roster.all() {
		wg.Go(func() {
			player.DisconnectForShutdown()
			select {
			case <-player.Done():
			case <-ctx.Done():
			}
		})
	}
	wg.Wait()
}
