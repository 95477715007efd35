// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"io"
	"net"
	"slices"
	"strings"
	"testing"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/proxy/login/ticket"
)

// newHiddenFixture has a sleeping world as its fallback, and refuses unknown hosts.
func newHiddenFixture(t *testing.T) *passFixture {
	t.Helper()
	f := newPassFixture(newNetwork(t))
	f.configure(func(s *agentv1alpha1.ProxySettings) {
		s.RefuseUnknownHosts, s.FallbackGroups, s.HoldSeconds = true, []string{"survival"}, 0
		s.ForcedHosts = append(s.ForcedHosts,
			&agentv1alpha1.ForcedHost{Host: "*.lobby.example.com", Groups: []string{"lobby"}},
			&agentv1alpha1.ForcedHost{Host: "deleted.example.com", Groups: []string{"deleted"}},
			&agentv1alpha1.ForcedHost{Host: "excluded.example.com"})
	})
	return f
}

// answerTo returns all that the proxy sends to a client that writes these parts, and nothing more.
func answerTo(t *testing.T, p *Proxy, parts ...[]byte) []byte {
	t.Helper()
	client := dial(t, p).NetConn()
	if _, err := client.Write(slices.Concat(parts...)); err != nil {
		t.Fatal(err)
	}
	_ = client.(*net.TCPConn).CloseWrite()
	answer, _ := io.ReadAll(client)
	return answer
}

func handshakeFor(host string, version int32, intent protocol.Intent) []byte {
	return framed(protocol.HandshakeIntention, protocol.Handshake{Protocol: version, RawHost: host, Port: 25565, Intent: intent}.Payload())
}

func TestUnknownHostGetsNoAnswerAndWakesNoWorld(t *testing.T) {
	f := newHiddenFixture(t)
	start := framed(protocol.LoginStart, protocol.AnyLoginStartPayload(rawProtocol, ada))
	for _, host := range []string{"127.0.0.1", "", "lobby.example.com", "excluded.example.com"} {
		for name, sent := range map[string][][]byte{
			"ping":                        {handshakeFor(host, rawProtocol, protocol.IntentStatus), framed(protocol.StatusRequest, nil)},
			"login":                       {handshakeFor(host, rawProtocol, protocol.IntentLogin), start},
			"transfer of another version": {handshakeFor(host, 47, protocol.IntentTransfer), start},
		} {
			if got := answerTo(t, f.proxy, sent...); len(got) > 0 {
				t.Errorf("the %s to %q got the answer %q", name, host, got)
			}
		}
	}
	for _, legacyPing := range []string{"\xfe", "\xfe\x01", "\xfe\x01\xfa"} {
		if got := answerTo(t, f.proxy, []byte(legacyPing)); len(got) > 0 {
			t.Errorf("the legacy ping got the answer %q", got)
		}
	}
	key := protocol.NewWriter().String(ticket.CookieKey).Bytes()
	got := answerTo(t, f.proxy, handshakeFor("127.0.0.1", rawProtocol, protocol.IntentTransfer), start, framed(protocol.LoginCookieResponse, append(slices.Clone(key), 0)))
	if !slices.Equal(got, framed(protocol.LoginCookieRequest, key)) {
		t.Errorf("a transfer without a ticket got %q, want only the request for it", got)
	}
	if waiting := f.proxy.report().GetReport().GetWaiting(); len(waiting) > 0 || f.proxy.ready() != nil {
		t.Errorf("waiting = %v and ready() = %v, want nobody at a ready proxy", waiting, f.proxy.ready())
	}
	f.proxy.expectMetric(t, `spawnery_proxy_refused_connections_total{limit="unknown_host"} 16`)
}

func TestKnownHostIsAnsweredInEverySpelling(t *testing.T) {
	f := newHiddenFixture(t)
	for _, suffix := range []string{"", ".", "\x00FML3\x00", "///203.0.113.9:1///1", `\\id\\203.0.113.9`} {
		if len(answerTo(t, f.proxy, handshakeFor(survivalHost+suffix, rawProtocol, protocol.IntentStatus), framed(protocol.StatusRequest, nil))) == 0 {
			t.Errorf("the ping with the suffix %q got no answer", suffix)
		}
	}
	f.startWorld(0)
	f.play("Bob")
	f.waitForServer(f.pass("Ada", withHost("EU.lobby.example.com")), "lobby-a")
}

func TestOneHostNeverLeadsToThePassedWorldOfAnother(t *testing.T) {
	f := newHiddenFixture(t)
	world := f.startWorld(0)
	f.removeServer("lobby-a")
	for name, host := range map[string]string{"Ada": "deleted.example.com", "Bob": "excluded.example.com", "Eve": "eu.lobby.example.com"} {
		if reason := f.waitForDisconnect(f.pass(name, withHost(host))); strings.Contains(reason, "survival") {
			t.Errorf("the client of %s has read the name of the other world: %s", host, reason)
		}
	}
	if world.Joins()+world.agent.Requests() != 0 {
		t.Error("a client of another host has reached the fallback world")
	}
}

func TestTicketAdmitsAPlayerAtAnUnknownHost(t *testing.T) {
	n := newNetwork(t)
	n.addServer("lobby-a", serverOptions{})
	first, second := n.startProxy(), n.startProxy()
	balancer := n.newLoadBalancer(first)
	b := n.connect(first, "Ada", balancer.through)
	n.waitForServer(b, "lobby-a")
	n.configure(func(s *agentv1alpha1.ProxySettings) { s.RefuseUnknownHosts = true })
	n.waitForDisconnect(n.connect(second, "Bob"))
	balancer.to.Store(second)
	n.cordon(first, 1)
	n.follow(b, "lobby-a")
}
