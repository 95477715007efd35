// SPDX-License-Identifier: Apache-2.0

package player

import (
	"context"
	"time"
)

// keepAliveInterval is the keep-alive interval for a client without a server. The client disconnects
// after 30 s without a packet.
const keepAliveInterval = 5 * time.Second

// startKeepAlives sends keep-alives to the client while no server is attached, or the attached server
// is lost. The coordinator calls it before any work that can take seconds.
func (p *Player) startKeepAlives(ctx context.Context) context.CancelFunc {
	ctx, stop := context.WithCancel(ctx)
	ticker := p.deps.Clock.NewTicker(keepAliveInterval)
	go func() {
		defer ticker.Stop()
		for {
			select {
			case <-ctx.Done():
				return
			case <-ticker.C():
			}
			if l := p.route.Load(); l == nil || l.hasEnded() {
				p.keepClientAlive()
			}
		}
	}()
	return stop
}

// keepClientAlive sends one keep-alive.
func (p *Player) keepClientAlive() {
	p.clientState.withLock(p, func(s *clientState) error {
		_, err := s.sendKeepAlive(p, querySender{})
		return err
	})
}
