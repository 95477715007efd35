// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"errors"
	"path/filepath"
	"slices"
	"testing"

	"k8s.io/apimachinery/pkg/types"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/proxy/login/ticket"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
)

const ticketKeyFile = "tickets/ticket-key"

// withTicketKey mounts a ticket key into a proxy. A proxy without one behaves like those of earlier
// releases.
func withTicketKey(t *testing.T, key string) func(*Config) {
	t.Helper()
	dir := t.TempDir()
	mountSecret(t, filepath.Join(dir, ticketKeyFile), key)
	return func(c *Config) { c.ConfigDir = dir }
}

func (n *network) acceptForwardingTickets(accept bool) {
	n.configure(func(s *agentv1alpha1.ProxySettings) { s.AcceptForwardingTickets = accept })
}

func TestForwardingSecretSignsTicketsOnlyWhileTheManagerAllowsIt(t *testing.T) {
	n := newNetwork(t)
	sessions, online := n.startSessionServer()
	n.addServer("lobby-a", serverOptions{})
	old, p := n.startProxy(online), n.startProxy(online, withTicketKey(t, "the key"))
	for _, step := range []struct {
		name     string
		accept   bool
		issuer   *Proxy
		requests int
	}{
		{"the forwarding secret, allowed", true, old, 0},
		{"the forwarding secret, no longer allowed", false, old, 1},
		{"the ticket key", false, p, 0},
	} {
		n.acceptForwardingTickets(step.accept)
		before := sessions.HasJoinedRequests()
		b := n.connect(p, "", withAccount(sessions, ada), func(s *mctest.BotSettings) {
			s.Intent, s.Cookies = protocol.IntentTransfer, map[string][]byte{ticket.CookieKey: sealTicket(t, step.issuer, ada)}
		})
		n.waitForServer(b, "lobby-a")
		b.Leave()
		if got := sessions.HasJoinedRequests() - before; got != step.requests {
			t.Errorf("%s: session server requests = %d, want %d", step.name, got, step.requests)
		}
	}
	n.expectNoViolations()
}

func TestTransfersBetweenOldAndNewProxiesNeedNoAuthentication(t *testing.T) {
	// An old proxy does not know the setting, so the second transfer must work without it.
	for name, toNew := range map[string]bool{"old to new": true, "new to old": false} {
		t.Run(name, func(t *testing.T) {
			n := newNetwork(t)
			sessions, online := n.startSessionServer()
			n.addServer("lobby-a", serverOptions{})
			from, to := n.startProxy(online), n.startProxy(online, withTicketKey(t, "the key"))
			if !toNew {
				from, to = to, from
			}
			n.acceptForwardingTickets(toNew)
			lb := n.newLoadBalancer(from)
			b := n.connect(from, "", withAccount(sessions, ada), lb.through)
			n.waitForServer(b, "lobby-a")
			lb.to.Store(to)
			n.cordon(from, 1)
			n.follow(b, "lobby-a")
			if got := sessions.HasJoinedRequests(); got != 1 || to.player(ada.Name) == nil {
				t.Errorf("session server requests = %d, player at the next proxy = %v, want 1 and a player", got, to.player(ada.Name))
			}
			n.expectNoViolations()
		})
	}
}

func TestOnlyAProxyWithTheTicketKeyAnnouncesIt(t *testing.T) {
	m := newNetwork(t).startRPCManager()
	for pod, key := range map[string]string{"front-key": "the key", "front-empty": ""} {
		m.startProxy(pod, withTicketKey(t, key))
		if got := slices.Contains(m.store.Proxy(types.UID(pod)).Capabilities, agentv1alpha1.CapabilityTicketKey); got != (key != "") {
			t.Errorf("%s announces the ticket key = %t, want %t", pod, got, !got)
		}
	}
}

func TestProxyFollowsTheTicketKey(t *testing.T) {
	n := newNetwork(t)
	p, behind := n.startProxy(withTicketKey(t, "first")), n.startProxy(withTicketKey(t, "first"))
	file := filepath.Join(p.config.ConfigDir, ticketKeyFile)
	mountSecret(t, file, "second")
	n.eventually("the proxy has read the new key", func() bool { return p.redeem(n.ctx, sealTicket(t, behind, ada), ada) != nil })
	if err := behind.redeem(n.ctx, sealTicket(t, p, ada), ada); err != nil {
		t.Errorf("a ticket at a proxy with the earlier key = %v, want nil", err)
	}
	if err := p.redeem(n.ctx, sealTicket(t, behind, ada), ada); !errors.Is(err, ticket.ErrForged) {
		t.Errorf("a ticket with the earlier key = %v, want ErrForged", err)
	}
}
