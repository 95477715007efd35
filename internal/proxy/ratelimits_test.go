// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"fmt"
	"strings"
	"testing"
	"time"

	clocktesting "k8s.io/utils/clock/testing"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/minecraft/ping"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/permissions"
	"github.com/spawnery/spawnery-operator/internal/proxy/front"
	"github.com/spawnery/spawnery-operator/internal/proxy/login/ticket"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
)

// expectMetric waits until /metrics contains line, which is a series followed by its value. Waiting
// is needed because a client often sees an event before the proxy counts it.
func (p *Proxy) expectMetric(t testing.TB, line string) {
	t.Helper()
	series, want, _ := strings.Cut(line, " ")
	var got string
	for deadline := time.Now().Add(testTimeout); time.Now().Before(deadline); time.Sleep(10 * time.Millisecond) {
		if got = p.metricText(t, series); got == want {
			return
		}
	}
	t.Errorf("%s = %q, want %s", series, got, want)
}

// startProxyWithFrozenLimits starts a proxy whose rate limiters have a stopped clock, so that they
// never refill during the test.
func (n *network) startProxyWithFrozenLimits() *Proxy {
	n.t.Helper()
	n.paused = true
	p := n.startProxy()
	p.front.Identifier.Rates = front.NewRateLimiters(clocktesting.NewFakePassiveClock(p.config.Clock.Now()))
	n.paused = false
	n.publish()
	return p
}

func TestLoginsAreRateLimitedPerAddress(t *testing.T) {
	n := newNetwork(t)
	n.settings.RateLimits = &agentv1alpha1.RateLimits{LoginBurst: 2}
	n.addServer("lobby-a", serverOptions{})
	p := n.startProxyWithFrozenLimits()
	n.join(p, "Ada", "lobby-a")
	ben := n.join(p, "Ben", "lobby-a")
	const wantReason = "Too many logins from your IP address. Please try again in 1 second."
	n.expectDisconnect(n.connect(p, "Cid"), wantReason)
	p.expectMetric(t, `spawnery_proxy_refused_connections_total{limit="login_rate"} 1`)
	p.expectMetric(t, `spawnery_proxy_logins_total{outcome="rate_limited"} 1`)
	n.configure(func(s *agentv1alpha1.ProxySettings) { s.RateLimits.ExemptCidrs = []string{"127.0.0.1/32"} })
	for i := range 30 {
		n.connect(p, fmt.Sprint("Eve", i))
	}
	n.eventually("all exempt players have joined", func() bool { return p.roster.Size() == 32 })
	select {
	case <-ben.Done():
		t.Errorf("a connected player was disconnected: %v", ben.Err())
	default:
	}
}

func TestPingsAreRateLimitedPerAddress(t *testing.T) {
	n := newNetwork(t)
	n.settings.RateLimits = &agentv1alpha1.RateLimits{StatusBurst: 3}
	p := n.startProxyWithFrozenLimits()
	answered := 0
	for range 10 {
		if _, err := ping.Ping(n.ctx, p.address(), 769); err == nil {
			answered++
		}
	}
	if answered != 3 {
		t.Errorf("answered pings = %d of 10, want 3", answered)
	}
	p.expectMetric(t, fmt.Sprintf(`spawnery_proxy_refused_connections_total{limit="status_rate"} %d`, 10-answered))
}

func TestRateLimitUsesAddressFromProxyHeader(t *testing.T) {
	n := newNetwork(t)
	n.settings.RateLimits = &agentv1alpha1.RateLimits{LoginBurst: 1}
	n.settings.ProxyProtocol = &agentv1alpha1.ProxyProtocol{TrustedCidrs: []string{"127.0.0.0/8"}}
	p := n.startProxyWithFrozenLimits()
	through := func(name, address string) *mctest.Bot {
		at := n.forwardWithHeader(p, "PROXY TCP4 "+address+" 10.0.0.2 51234 25565\r\n")
		return n.connect(p, name, func(s *mctest.BotSettings) { s.Address = at })
	}
	for i := range 5 {
		through(fmt.Sprint("Ada", i), fmt.Sprint("203.0.113.", i))
	}
	n.eventually("all players with distinct addresses have joined", func() bool { return p.roster.Size() == 5 })
	const wantReason = "Too many logins from your IP address. Please try again in 1 second."
	n.expectDisconnect(through("Ben", "203.0.113.1"), wantReason)
}

func TestTransferWithTicketIsNotRateLimited(t *testing.T) {
	n := newNetwork(t)
	n.settings.RateLimits = &agentv1alpha1.RateLimits{LoginBurst: 1}
	n.addServer("lobby-a", serverOptions{})
	p := n.startProxyWithFrozenLimits()
	issuer, err := ticket.NewAuthority([][]byte{[]byte(secret)}, p.config.Clock, nil)
	if err != nil {
		t.Fatal(err)
	}
	sent := func(name string, cookies map[string][]byte) *mctest.Bot {
		return n.connect(p, name, func(s *mctest.BotSettings) { s.Intent, s.Cookies = protocol.IntentTransfer, cookies })
	}
	for i := range 10 {
		name := fmt.Sprint("Ada", i)
		sealed, err := issuer.Seal(ticket.Ticket{
			Profile: protocol.Profile{Name: name, ID: protocol.OfflineUUID(name)}, Authentication: permissions.Unauthenticated,
			Network: "production", Address: localhost, Server: "lobby-a",
		})
		if err != nil {
			t.Fatal(err)
		}
		n.waitForServer(sent(name, map[string][]byte{ticket.CookieKey: sealed}), "lobby-a")
	}
	n.waitForServer(sent("Ben", nil), "lobby-a")
	const wantReason = "Too many logins from your IP address. Please try again in 1 second."
	n.expectDisconnect(sent("Cid", nil), wantReason)
}
