// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/proxy/fleet"
	"github.com/spawnery/spawnery-operator/internal/proxy/login/ticket"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
)

// sealTicket returns a signed ticket, like those that a proxy issues for a transfer.
func sealTicket(t *testing.T, p *Proxy, profile protocol.Profile) []byte {
	t.Helper()
	sealed, err := p.keys.Tickets.Seal(ticket.Ticket{Profile: profile, Authentication: 1, Network: "production", Address: localhost})
	if err != nil {
		t.Fatal(err)
	}
	return sealed
}

// redeem makes a proxy validate and use a ticket, without a client.
func (p *Proxy) redeem(ctx context.Context, sealed []byte, profile protocol.Profile) error {
	_, err := p.keys.Tickets.Redeem(ctx, sealed, ticket.Bearer{Name: profile.Name, Address: localhost, Network: "production", Authentication: 1})
	return err
}

func TestTicketIsAcceptedOncePerNetwork(t *testing.T) {
	n := newNetwork(t)
	sessions, online := n.startSessionServer()
	n.addServer("lobby-a", serverOptions{})
	m := n.startRPCManager()
	a, b := m.startProxy("front-a", online), m.startProxy("front-b", online)
	cookie := sealTicket(t, a, ada)
	arrive := func(to *Proxy) int {
		t.Helper()
		before := sessions.HasJoinedRequests()
		bot := n.connect(to, "", withAccount(sessions, ada), func(s *mctest.BotSettings) {
			s.Intent, s.Cookies = protocol.IntentTransfer, map[string][]byte{ticket.CookieKey: cookie}
		})
		n.waitForServer(bot, "lobby-a")
		bot.Leave()
		return sessions.HasJoinedRequests() - before
	}
	if requests := arrive(b); requests != 0 {
		t.Errorf("session server requests with a valid ticket = %d, want 0", requests)
	}
	for name, p := range map[string]*Proxy{"another proxy": a, "the same proxy": b} {
		if requests := arrive(p); requests != 1 {
			t.Errorf("reuse at %s: session server requests = %d, want 1", name, requests)
		}
	}
	n.expectNoViolations()
}

// Each of 300 tickets is presented to both proxies at the same time. Exactly one proxy must accept
// it.
func TestConcurrentTicketUseIsAcceptedOnce(t *testing.T) {
	const players = 300
	n := newSerialNetwork(t)
	m := n.startRPCManager()
	both := []*Proxy{m.startProxy("front-a"), m.startProxy("front-b")}
	var accepted [players]atomic.Int32
	var all sync.WaitGroup
	start := time.Now()
	for i := range players {
		profile := protocol.Profile{Name: fmt.Sprint("player", i), ID: uuid.New()}
		cookie := sealTicket(t, both[0], profile)
		for _, p := range both {
			all.Go(func() {
				switch err := p.redeem(n.ctx, cookie, profile); {
				case err == nil:
					accepted[i].Add(1)
				case !errors.Is(err, ticket.ErrUsed):
					t.Errorf("%s: %v", profile.Name, err)
				}
			})
		}
	}
	all.Wait()
	t.Logf("two proxies checked %d tickets in %s", players, time.Since(start))
	for i := range accepted {
		if times := accepted[i].Load(); times != 1 {
			t.Errorf("the ticket of player%d was accepted %d times, want 1", i, times)
		}
	}
}

// Transfers also work without a manager. Each proxy then knows only the tickets that it has
// accepted itself.
func TestTicketIsAcceptedOncePerProxyWithoutManager(t *testing.T) {
	n := newNetwork(t)
	m := n.startRPCManager()
	a, b := m.startProxy("front-a"), m.startProxy("front-b")
	m.stop()
	n.eventually("the manager is disconnected", func() bool { return !a.manager.Connected() && !b.manager.Connected() })
	cookie := sealTicket(t, a, ada)
	for name, p := range map[string]*Proxy{"one proxy": a, "the other proxy": b} {
		// The check must fail by itself, and not when its context ends.
		if _, err := p.manager.MarkUsed(n.ctx, uuid.New()); !errors.Is(err, fleet.ErrNoTicketManager) {
			t.Errorf("%s: check with the manager = %v, want ErrNoTicketManager", name, err)
		}
		if err := p.redeem(n.ctx, cookie, ada); err != nil {
			t.Errorf("%s: first use = %v, want nil", name, err)
		}
		if err := p.redeem(n.ctx, cookie, ada); !errors.Is(err, ticket.ErrUsed) {
			t.Errorf("%s: second use = %v, want ErrUsed", name, err)
		}
	}
}
