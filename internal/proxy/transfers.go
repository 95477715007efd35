// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"cmp"
	"context"
	"maps"
	"time"

	"golang.org/x/time/rate"

	"github.com/spawnery/spawnery-operator/internal/proxy/player"
)

const (
	// defaultTransferRate is the number of transfers per second if the ProxyGroup sets no rate. The
	// rate is limited because each transfer causes a login at the target proxy.
	defaultTransferRate = 50

	// transferPollInterval is the interval at which the proxy checks whether it must transfer
	// players.
	transferPollInterval = 250 * time.Millisecond
	// maxHops limits the number of times that cordoned proxies transfer the same player. A player
	// who lands on a cordoned proxy that many times evidently cannot reach any other proxy, and is
	// not transferred again.
	maxHops = 3
	// hopDelay is the time that a player who joined a cordoned proxy stays there before the next
	// transfer. It doubles with each transfer, to give load balancers time to remove the proxy.
	hopDelay = 10 * time.Second
)

// runTransfers transfers players to other proxies while this proxy is cordoned.
func (p *Proxy) runTransfers(ctx context.Context) {
	ticker := p.config.Clock.NewTicker(transferPollInterval)
	defer ticker.Stop()
	limiter := rate.NewLimiter(defaultTransferRate, 1)
	var sent map[*player.Player]bool
	for {
		switch cordonedAt := p.cordonedAt.Load(); {
		case !p.cordoned():
			p.cordonedAt.Store(nil)
		case cordonedAt == nil:
			p.cordonedAt.Store(new(p.config.Clock.Now()))
			sent = map[*player.Player]bool{}
		default:
			p.transferPlayers(ctx, *cordonedAt, limiter, sent)
		}
		select {
		case <-ctx.Done():
			return
		case <-ticker.C():
		}
	}
}

func (p *Proxy) transferPlayers(ctx context.Context, cordonedAt time.Time, limiter *rate.Limiter, sent map[*player.Player]bool) {
	maps.DeleteFunc(sent, func(who *player.Player, _ bool) bool {
		select {
		case <-who.Done():
			return true
		default:
			return false
		}
	})
	for _, who := range p.roster.all() {
		if !p.canTransfer(cordonedAt) {
			return
		}
		if sent[who] || !p.dueForTransfer(who, cordonedAt) {
			continue
		}
		limiter.SetLimit(rate.Limit(cmp.Or(p.store.View().Settings.GetTransfer().GetPerSecond(), defaultTransferRate)))
		if err := limiter.Wait(ctx); err != nil {
			return
		}
		sent[who] = true
		who.RequestTransfer(player.TransferRequest{Hops: hopsOf(who, cordonedAt) + 1})
	}
}

// canTransfer reports whether another proxy of the group accepts players, and load balancers have
// had time to remove this proxy. Behind an upstream proxy, players return to their servers only
// with the manager's help.
func (p *Proxy) canTransfer(cordonedAt time.Time) bool {
	if p.behindUpstream() && !p.handovers.available() {
		return false
	}
	transfer := p.store.View().Settings.GetTransfer()
	waited := p.config.Clock.Since(cordonedAt)
	return p.cordoned() && transfer.GetTakers() > 0 && waited >= time.Duration(transfer.GetWithdrawSeconds())*time.Second
}

// dueForTransfer reports whether a player may be transferred now. The transfer of a player who
// joined after the proxy was cordoned is delayed, because a load balancer may have sent the player
// back to this proxy.
func (p *Proxy) dueForTransfer(player *player.Player, cordonedAt time.Time) bool {
	if player.JoinedAt().Before(cordonedAt) {
		return true
	}
	hops := hopsOf(player, cordonedAt)
	return hops < maxHops && p.config.Clock.Since(player.JoinedAt()) >= hopDelay<<hops
}

// hopsOf returns the number of consecutive transfers of a player by cordoned proxies. It is 0 for a
// player who joined before this proxy was cordoned.
func hopsOf(player *player.Player, cordonedAt time.Time) int {
	if player.JoinedAt().Before(cordonedAt) {
		return 0
	}
	return player.Hops()
}
