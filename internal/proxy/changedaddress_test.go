// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"errors"
	"net/netip"
	"testing"

	"github.com/google/uuid"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/permissions"
	"github.com/spawnery/spawnery-operator/internal/proxy/login/ticket"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
)

func withTicket(sealed []byte) func(*mctest.BotSettings) {
	return func(s *mctest.BotSettings) {
		s.Intent, s.Cookies = protocol.IntentTransfer, map[string][]byte{ticket.CookieKey: sealed}
	}
}

// ticketFromElsewhere returns a ticket for an address that no bot has.
func (n *network) ticketFromElsewhere(p *Proxy, t ticket.Ticket) func(*mctest.BotSettings) {
	n.t.Helper()
	t.Network, t.Address = "production", netip.MustParseAddr("203.0.113.7")
	sealed, err := p.keys.Tickets.Seal(t)
	if err != nil {
		n.t.Fatal(err)
	}
	return withTicket(sealed)
}

func offlineProfile(name string) protocol.Profile {
	return protocol.Profile{Name: name, ID: protocol.OfflineUUID(name)}
}

func TestPlayerWithANewAddressLogsInAgainAndReturnsToTheirServer(t *testing.T) {
	for name, row := range map[string]struct {
		before, after string
		wantRequests  int // 0 in offline mode
	}{
		"temporary IPv6 address": {"TCP6 2001:db8::10 2001:db8::1", "TCP6 2001:db8::11 2001:db8::1", 2},
		"from IPv6 to IPv4":      {"TCP6 2001:db8::10 2001:db8::1", "TCP4 203.0.113.7 192.0.2.1", 2},
		"carrier NAT, offline":   {"TCP4 203.0.113.7 192.0.2.1", "TCP4 203.0.113.8 192.0.2.1", 0},
	} {
		t.Run(name, func(t *testing.T) {
			n := newNetwork(t)
			sessions, online := n.startSessionServer()
			n.settings.OnlineMode, n.settings.ProxyProtocol = row.wantRequests > 0, trusting("127.0.0.0/8")
			// The second connection is to a transfer address, which is no forced host.
			n.settings.RefuseUnknownHosts = true
			n.settings.ForcedHosts = []*agentv1alpha1.ForcedHost{{Host: survivalHost, Groups: []string{"survival"}}}
			n.addServer("lobby-a", serverOptions{})
			n.addServer("survival-0", serverOptions{})
			old, next := n.startProxy(online), n.startProxy(online)
			from := func(p *Proxy, addresses string) func(*mctest.BotSettings) {
				return func(s *mctest.BotSettings) { s.Address = n.forwardWithHeader(p, "PROXY "+addresses+" 50000 25565\r\n") }
			}
			b := n.connect(old, "Ada", withAccount(sessions, ada), toSurvival, from(old, row.before))
			n.waitForServer(b, "survival-0")
			n.cordon(old, 1)
			<-b.Done()
			sent, ok := errors.AsType[*mctest.TransferError](b.Err())
			if !ok {
				t.Fatal(b.Err())
			}
			b = n.connect(next, "Ada", withAccount(sessions, ada), withTicket(sent.Cookies[ticket.CookieKey]), from(next, row.after))
			if got := n.waitForServer(b); got != "survival-0" || sessions.HasJoinedRequests() != row.wantRequests {
				t.Errorf("Ada is on %s after %d session server requests, want survival-0 and %d", got, sessions.HasJoinedRequests(), row.wantRequests)
			}
			n.expectNoViolations()
		})
	}
}

func TestTicketFromAnotherAddressServesOnlyItsAccountAndOnlyOnce(t *testing.T) {
	n := newNetwork(t)
	sessions, online := n.startSessionServer()
	n.addServer("lobby-a", serverOptions{})
	n.addServer("duels-a", serverOptions{})
	p := n.startProxy(online)
	n.setRules(closeDuels())
	sealed := n.ticketFromElsewhere(p, ticket.Ticket{
		Profile: ada, Authentication: permissions.Authenticated, Server: "duels-a", Bypass: ticket.Bypass{Group: "duels"},
	})
	// This client reports its login to another session server, so ours does not confirm it.
	elsewhere, _ := n.startSessionServer()
	n.waitForDisconnect(n.connect(p, "", withAccount(elsewhere, ada), sealed))
	for _, step := range []struct {
		who     string
		profile protocol.Profile
		want    string
	}{
		{"another player", protocol.Profile{Name: "Eve", ID: uuid.New()}, "lobby-a"},
		{"another account with the name", protocol.Profile{Name: "Ada", ID: uuid.New()}, "lobby-a"},
		{"the player", ada, "duels-a"},
		{"the player again", ada, "lobby-a"},
	} {
		b := n.connect(p, "", withAccount(sessions, step.profile), sealed)
		if got := n.waitForServer(b); got != step.want {
			t.Errorf("%s is on %s, want %s", step.who, got, step.want)
		}
		b.Leave()
		n.eventually("the player has left", func() bool { return len(p.roster.All())+len(n.servers[step.want].Players()) == 0 })
	}
}

func TestOfflineTicketFromAnotherAddressGrantsNothing(t *testing.T) {
	n := newNetwork(t)
	n.settings.PlayerLimit, n.settings.EnforcePlayerLimit = 2, true
	n.addServer("lobby-a", serverOptions{})
	n.addServer("duels-a", serverOptions{})
	p := n.startProxy()
	n.setRules(closeDuels())
	arrive := func(name string) *mctest.Bot {
		return n.connect(p, name, n.ticketFromElsewhere(p, ticket.Ticket{Profile: offlineProfile(name), Server: "duels-a", Bypass: ticket.Bypass{Group: "duels"}}))
	}
	playing := n.join(p, "Ada")
	n.waitForDisconnect(arrive("Ada"))
	if playing.Err() != nil {
		t.Errorf("the ticket has ended the player's session: %v", playing.Err())
	}
	if got := n.waitForServer(arrive("Ben")); got != "lobby-a" || n.servers["duels-a"].Joins() > 0 {
		t.Errorf("Ben is on %s, want him never to enter the group in maintenance", got)
	}
	n.waitForDisconnect(arrive("Cid"))
	n.expectOneRefusedLogin(p, "full")
}

func TestTicketFromAnotherAddressCountsAsALogin(t *testing.T) {
	n := newNetwork(t)
	n.settings.RateLimits = &agentv1alpha1.RateLimits{LoginBurst: 1}
	n.addServer("lobby-a", serverOptions{})
	p := n.startProxyWithFrozenLimits()
	n.waitForServer(n.connect(p, "Ada", n.ticketFromElsewhere(p, ticket.Ticket{Profile: offlineProfile("Ada")})), "lobby-a")
	n.expectDisconnect(n.connect(p, "Ben", n.ticketFromElsewhere(p, ticket.Ticket{Profile: offlineProfile("Ben")})),
		"Too many logins from your IP address. Please try again in 1 second.")
}
