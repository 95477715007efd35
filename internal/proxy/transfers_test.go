// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/uuid"
	"google.golang.org/protobuf/proto"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/proxy/fleet/drain"
	"github.com/spawnery/spawnery-operator/internal/proxy/login/ticket"
	"github.com/spawnery/spawnery-operator/internal/proxy/player"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
)

// loadBalancer is a fake TCP load balancer. It forwards each new connection to the proxy in the
// field to.
type loadBalancer struct {
	net.Listener
	to   atomic.Pointer[Proxy]
	open atomic.Int32 // connections
}

func (n *network) newLoadBalancer(to *Proxy) *loadBalancer {
	n.t.Helper()
	b := &loadBalancer{Listener: listen(n.t)}
	b.to.Store(to)
	n.t.Cleanup(func() { b.Close() })
	go b.forward(b, &b.open, (*Proxy).address)
	return b
}

// forward connects the listener's clients to an address of the current proxy, and counts them in open.
// Without a proxy, it closes their connections.
func (b *loadBalancer) forward(listener net.Listener, open *atomic.Int32, address func(*Proxy) string) {
	for from, err := listener.Accept(); err == nil; from, err = listener.Accept() {
		to := b.to.Load()
		if to == nil {
			from.Close()
			continue
		}
		open.Add(1)
		go func() {
			defer open.Add(-1)
			pipe(from, address(to))
		}()
	}
}

// pipe connects from to an address until both sides have closed.
func pipe(from net.Conn, address string) {
	defer from.Close()
	to, err := net.Dial("tcp", address)
	if err != nil {
		return
	}
	defer to.Close()
	var both sync.WaitGroup
	for _, pair := range [][2]net.Conn{{from, to}, {to, from}} {
		both.Go(func() {
			_, _ = io.Copy(pair[0], pair[1])
			// Close only the write side, so that the copy in the other direction can finish.
			_ = pair[0].(*net.TCPConn).CloseWrite()
		})
	}
	both.Wait()
}

// through makes a bot connect through the load balancer.
func (b *loadBalancer) through(s *mctest.BotSettings) { s.Address = b.Addr().String() }

// cordon marks a proxy as cordoned in its settings and enables transfers. targets is the number of
// other proxies that accept transfers.
func (n *network) cordon(p *Proxy, targets int32) {
	settings := proto.CloneOf(n.settings)
	settings.Withdrawn = true
	settings.Transfer = &agentv1alpha1.Transfer{Takers: targets}
	p.store.SetSettings(settings)
}

// follow reconnects a bot to the address in its Transfer packet. It returns the new bot when that
// bot is on one of the given servers.
func (n *network) follow(b *mctest.Bot, servers ...string) *mctest.Bot {
	n.t.Helper()
	next, err := b.Follow(n.ctx)
	if err != nil {
		n.t.Fatal(err)
	}
	n.t.Cleanup(next.Leave)
	n.waitForServer(next, servers...)
	return next
}

// reportTransferTimes logs the times. Only the measurement for a release, on an idle machine, has a limit.
func reportTransferTimes(t *testing.T, took []time.Duration) {
	t.Helper()
	slices.Sort(took)
	slowest := took[len(took)-1]
	t.Logf("%d players were transferred: median %s, slowest %s", len(took), took[len(took)/2], slowest)
	if os.Getenv("SPAWNERY_EVIDENCE") != "" && slowest > 5*time.Second {
		t.Errorf("the slowest transfer took %s, want at most 5s", slowest)
	}
}

func TestRolloutByTransferNeedsNoAuthentication(t *testing.T) {
	players := testSize(100, 300)
	n := newSerialNetwork(t)
	sessions, online := n.startSessionServer()
	n.addServer("lobby-a", serverOptions{})
	n.addServer("lobby-b", serverOptions{})
	old, next := n.startProxy(online), n.startProxy(online)
	lb := n.newLoadBalancer(old)
	bots := make([]*mctest.Bot, players)
	for i := range bots {
		profile := protocol.Profile{Name: fmt.Sprint("player", i), ID: uuid.New(), Properties: []protocol.Property{
			{Name: "textures", Value: strings.Repeat("v", 900), Signature: strings.Repeat("s", 684)},
		}}
		bots[i] = n.connect(old, "", withAccount(sessions, profile), lb.through, func(s *mctest.BotSettings) { s.Moves = 5 })
	}
	servers := make([]string, players)
	for i, b := range bots {
		servers[i] = n.waitForServer(b)
	}
	sessions.SetRateLimit(60)
	before := sessions.HasJoinedRequests()
	lb.to.Store(next)
	n.cordon(old, 1)
	took := make([]time.Duration, players)
	var all sync.WaitGroup
	for i, b := range bots {
		all.Go(func() {
			<-b.Done()
			start := time.Now()
			followed, err := b.Follow(n.ctx)
			if err != nil {
				t.Error(err)
				return
			}
			if _, err := followed.WaitServer(n.ctx, servers[i]); err != nil {
				t.Error(err)
			}
			took[i] = time.Since(start)
			if got, want := followed.Profile(), b.Profile(); got.ID != want.ID || len(got.Properties) != 1 {
				t.Errorf("profile of %s after the transfer = %+v, want the same UUID and properties", want.Name, got)
			}
			bots[i] = followed
		})
	}
	all.Wait()
	reportTransferTimes(t, took)
	if n := sessions.HasJoinedRequests() - before; n != 0 {
		t.Errorf("session server requests during the transfers = %d, want 0", n)
	}
	n.eventually("the old proxy is empty", func() bool { return old.roster.Size() == 0 })
	if got := next.roster.Size(); got != players {
		t.Errorf("%d players on the other proxy, want %d", got, players)
	}
	for _, b := range bots {
		b.Leave()
	}
	n.expectNoViolations()
}

func TestTerminatingProxyTransfersPlayersAndExits(t *testing.T) {
	n := newNetwork(t)
	n.addServer("lobby-a", serverOptions{})
	n.settings.Transfer = &agentv1alpha1.Transfer{Takers: 1}
	next := n.startProxy()
	config := n.config()
	old, err := New(config, n.log())
	if err != nil {
		t.Fatal(err)
	}
	n.proxies = append(n.proxies, old)
	ctx, terminate := context.WithCancel(n.ctx)
	ended := make(chan error, 1)
	go func() { ended <- old.Run(ctx) }()
	n.publish()
	lb := n.newLoadBalancer(old)
	b := n.connect(old, "Ada", lb.through)
	n.waitForServer(b, "lobby-a")
	lb.to.Store(next)
	terminate()
	n.follow(b, "lobby-a")
	if err := <-ended; err != nil {
		t.Error(err)
	}
	n.expectNoViolations()
}

func TestPlayersInConfigurationAreTransferred(t *testing.T) {
	for name, tt := range map[string]struct {
		server string
		at     func(player.Location) bool
	}{
		"held":             {at: func(at player.Location) bool { return at.WaitingFor != "" }},
		"in configuration": {server: "lobby-a", at: func(at player.Location) bool { return at.Server != "" }},
	} {
		t.Run(name, func(t *testing.T) {
			n := newNetwork(t)
			if tt.server != "" {
				n.addServer(tt.server, serverOptions{})
			}
			old, next := n.startProxy(), n.startProxy()
			lb := n.newLoadBalancer(old)
			// The latency makes the configuration phase long enough to start a transfer during it.
			b := n.connect(old, "Ada", lb.through, func(s *mctest.BotSettings) { s.Latency = 700 * time.Millisecond })
			n.eventually("the player is in the expected state", func() bool {
				session := old.player("Ada")
				return session != nil && tt.at(session.Location())
			})
			lb.to.Store(next)
			n.cordon(old, 1)
			followed, err := b.Follow(n.ctx)
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(followed.Leave)
			if b.State() != protocol.StateConfiguration {
				t.Errorf("the transfer happened in state %s, want configuration", b.State())
			}
			if tt.server == "" {
				n.addServer("lobby-a", serverOptions{})
			}
			n.waitForServer(followed, "lobby-a")
		})
	}
}

func TestNoTransferWithoutReadyTarget(t *testing.T) {
	n := newNetwork(t)
	n.addServer("lobby-a", serverOptions{})
	p := n.startProxy()
	b := n.join(p, "Ada", "lobby-a")
	n.cordon(p, 0)
	time.Sleep(3 * drain.TransferPollInterval) // the player must not be transferred in this time
	if b.Err() != nil {
		t.Errorf("the player was transferred without a target proxy: %v", b.Err())
	}
	n.configure(func(s *agentv1alpha1.ProxySettings) {
		s.Withdrawn, s.Transfer = true, &agentv1alpha1.Transfer{Takers: 1, WithdrawSeconds: 3600}
	})
	time.Sleep(3 * drain.TransferPollInterval)
	if b.Err() != nil {
		t.Errorf("the player was transferred before the load balancer delay: %v", b.Err())
	}
	n.configure(func(s *agentv1alpha1.ProxySettings) { s.Transfer = nil })
	time.Sleep(3 * drain.TransferPollInterval)
	if b.Err() != nil {
		t.Errorf("the player was transferred although transfers are off: %v", b.Err())
	}
}

func TestPlayerReturningToCordonedProxyStays(t *testing.T) {
	n := newNetwork(t)
	n.addServer("lobby-a", serverOptions{})
	n.settings.OnlineMode = false
	p := n.startProxy()
	b := n.join(p, "Ada", "lobby-a")
	n.cordon(p, 1)
	settings := proto.CloneOf(p.store.View().Settings)
	settings.RefuseWhileWithdrawn = true
	p.store.SetSettings(settings)
	back := n.follow(b, "lobby-a")
	time.Sleep(3 * drain.TransferPollInterval)
	if back.Err() != nil {
		t.Errorf("the player was transferred again at once: %v", back.Err())
	}
	session := p.player("Ada")
	since := session.JoinedAt().Add(-time.Second)
	if session.Hops() != 1 || p.drainer.DueForTransfer(session, since) {
		t.Errorf("hops, due for transfer = %d, %t, want 1, false", session.Hops(), p.drainer.DueForTransfer(session, since))
	}
}

func TestTransferUsesConfiguredAddress(t *testing.T) {
	n := newNetwork(t)
	n.addServer("lobby-a", serverOptions{})
	tests := map[string]protocol.Transfer{
		"play.example.org":       {Host: "play.example.org", Port: 25565},
		"play.example.org:25570": {Host: "play.example.org", Port: 25570},
		"[2001:db8::1]:25570":    {Host: "2001:db8::1", Port: 25570},
	}
	for address, want := range tests {
		t.Run(address, func(t *testing.T) {
			p := n.startProxy()
			b := n.join(p, "Ada", "lobby-a")
			settings := proto.CloneOf(n.settings)
			settings.Withdrawn, settings.Transfer = true, &agentv1alpha1.Transfer{Takers: 1, Address: address}
			p.store.SetSettings(settings)
			<-b.Done()
			sent, ok := errors.AsType[*mctest.TransferError](b.Err())
			if !ok || sent.To != want {
				t.Errorf("the session ended with %v, want a transfer to %v", b.Err(), want)
			}
			n.eventually("the player has left", func() bool { return len(n.servers["lobby-a"].Players()) == 0 })
		})
	}
}

// A player with an invalid ticket is authenticated normally and still joins.
func TestInvalidTicketFallsBackToNormalLogin(t *testing.T) {
	n := newNetwork(t)
	sessions, online := n.startSessionServer()
	n.addServer("lobby-a", serverOptions{})
	p := n.startProxy(online)
	ada := protocol.Profile{Name: "Ada", ID: uuid.New()}
	issuer := func(secret string) *ticket.Authority {
		o, err := ticket.NewAuthority([][]byte{[]byte(secret)}, p.config.Clock, nil)
		if err != nil {
			t.Fatal(err)
		}
		return o
	}
	seal := func(o *ticket.Authority, change func(*ticket.Ticket)) []byte {
		good := ticket.Ticket{Profile: ada, Authentication: 1, Network: "production", Address: localhost, Server: "lobby-a"}
		change(&good)
		sealed, err := o.Seal(good)
		if err != nil {
			t.Fatal(err)
		}
		return sealed
	}
	used := seal(issuer(secret), func(*ticket.Ticket) {})
	tests := map[string]struct {
		cookie   []byte
		requests int
	}{
		"valid":         {used, 0},
		"used before":   {used, 1},
		"none":          {nil, 1},
		"empty":         {[]byte{}, 1},
		"forged":        {seal(issuer("another"), func(*ticket.Ticket) {}), 1},
		"other player":  {seal(issuer(secret), func(t *ticket.Ticket) { t.Profile.Name = "Eve" }), 1},
		"other address": {seal(issuer(secret), func(t *ticket.Ticket) { t.Address = t.Address.Next() }), 1},
		"other network": {seal(issuer(secret), func(t *ticket.Ticket) { t.Network = "staging" }), 1},
		"too large":     {make([]byte, 5<<10+1), 1},
	}
	for _, name := range []string{"valid", "used before", "none", "empty", "forged", "other player", "other address", "other network", "too large"} {
		t.Run(name, func(t *testing.T) {
			before := sessions.HasJoinedRequests()
			b := n.connect(p, "", withAccount(sessions, ada), func(s *mctest.BotSettings) {
				s.Intent = protocol.IntentTransfer
				if tests[name].cookie != nil {
					s.Cookies = map[string][]byte{ticket.CookieKey: tests[name].cookie}
				}
			})
			n.waitForServer(b, "lobby-a")
			if got := sessions.HasJoinedRequests() - before; got != tests[name].requests {
				t.Errorf("session server requests = %d, want %d", got, tests[name].requests)
			}
			b.Leave()
		})
	}
	n.expectNoViolations()
}

// localhost is the address from which all bots connect.
var localhost = netip.MustParseAddr("127.0.0.1")

func TestLateRefusalTransfersPlayerToLobbyWithReason(t *testing.T) {
	for name, arrive := range map[string]func(n *network, p *Proxy) *mctest.Bot{
		"after a switch": func(n *network, p *Proxy) *mctest.Bot {
			b := n.join(p, "Ada", "lobby-a")
			if refused := n.trySwitch(p, "Ada", "survival-0"); refused != "" {
				n.t.Fatal(refused)
			}
			return b
		},
		"on the first join": func(n *network, p *Proxy) *mctest.Bot {
			n.configure(func(s *agentv1alpha1.ProxySettings) {
				s.ForcedHosts = []*agentv1alpha1.ForcedHost{{Host: "smp.example.org", Groups: []string{"survival"}}}
			})
			return n.connect(p, "Ada", func(s *mctest.BotSettings) { s.Host = "smp.example.org" })
		},
	} {
		t.Run(name, func(t *testing.T) {
			n := newNetwork(t)
			n.addServer("lobby-a", serverOptions{})
			n.addServer("survival-0", serverOptions{}).Refuse(mctest.AfterRegistries, protocol.Plain("no mods here"))
			p := n.startProxy()
			b := arrive(n, p)
			n.expectChat(n.follow(b, "lobby-a"), "from survival-0: no mods here")
			n.expectNoViolations()
		})
	}
}

// Every server refuses the player after it has sent its registries, so each retry needs a transfer.
// The transfers must stop after three retries, even if the client loses its ticket each time.
func TestRepeatedLateRefusalsEndInDisconnect(t *testing.T) {
	for name, arrive := range map[string]func(n *network, p *Proxy, b *mctest.Bot) *mctest.Bot{
		"with a ticket": func(n *network, _ *Proxy, b *mctest.Bot) *mctest.Bot {
			next, err := b.Follow(n.ctx)
			if err != nil {
				n.t.Fatal(err)
			}
			n.t.Cleanup(next.Leave)
			return next
		},
		"with a lost ticket": func(n *network, p *Proxy, b *mctest.Bot) *mctest.Bot {
			<-b.Done()
			if _, ok := errors.AsType[*mctest.TransferError](b.Err()); !ok {
				n.t.Fatal(b.Err())
			}
			return n.connect(p, b.Name(), func(s *mctest.BotSettings) { s.Intent = protocol.IntentTransfer })
		},
	} {
		t.Run(name, func(t *testing.T) {
			n := newNetwork(t)
			for _, name := range []string{"lobby-a", "lobby-b", "lobby-c", "lobby-d", "lobby-e"} {
				n.addServer(name, serverOptions{}).Refuse(mctest.AfterRegistries, protocol.Plain("not today"))
			}
			p := n.startProxy()
			b := n.connect(p, "Ada")
			for range 3 {
				b = arrive(n, p, b)
			}
			if got := n.waitForDisconnect(b); !strings.HasSuffix(got, ": not today") {
				t.Errorf("disconnect reason = %q, want the server's refusal", got)
			}
		})
	}
}

func TestServersCannotReadTickets(t *testing.T) {
	n := newNetwork(t)
	lobby := n.addServer("lobby-a", serverOptions{})
	p := n.startProxy()
	b := n.connect(p, "Ada", func(s *mctest.BotSettings) {
		s.Cookies = map[string][]byte{ticket.CookieKey: []byte("mine"), "plugin:its": []byte("own")}
	})
	n.waitForServer(b, "lobby-a")
	for _, key := range []string{ticket.CookieKey, "plugin:its"} {
		if err := lobby.RequestCookie("Ada", key); err != nil {
			t.Fatal(err)
		}
	}
	want := map[string][]byte{ticket.CookieKey: nil, "plugin:its": []byte("own")}
	n.eventually("both cookie requests are answered", func() bool {
		client, err := lobby.ClientInfo("Ada")
		return err == nil && client.Cookies["plugin:its"] != nil && cmp.Diff(want, onlyKeys(client.Cookies, want)) == ""
	})
	n.expectNoViolations()
}

// onlyKeys returns a copy of the map all that has only the keys of the map want.
func onlyKeys(all, want map[string][]byte) map[string][]byte {
	found := map[string][]byte{}
	for key, value := range all {
		if _, wanted := want[key]; wanted {
			found[key] = value
		}
	}
	return found
}

func TestTransfersFollowConfiguredRate(t *testing.T) {
	const players, perSecond = 5, 2
	n := newNetwork(t)
	n.addServer("lobby-a", serverOptions{})
	p := n.startProxy()
	var bots []*mctest.Bot
	for i := range players {
		bots = append(bots, n.join(p, fmt.Sprint("player", i), "lobby-a"))
	}
	start := time.Now()
	n.configure(func(s *agentv1alpha1.ProxySettings) {
		s.Withdrawn, s.Transfer = true, &agentv1alpha1.Transfer{Takers: 1, PerSecond: perSecond}
	})
	for _, b := range bots {
		if got := n.waitForDisconnect(b); !strings.Contains(got, "transferred to") {
			t.Errorf("%s: session ended with %q, want a transfer", b.Name(), got)
		}
	}
	if took, least := time.Since(start), (players-1)*time.Second/perSecond; took < least {
		t.Errorf("%d transfers took %s, want at least %s", players, took, least)
	}
}

func TestTransferredPlayerKeepsSeat(t *testing.T) {
	for name, row := range map[string]struct {
		slots int
		phase string
		door  agentv1alpha1.AdmissionState
		want  string
	}{
		"on a server that is full": {1, "Ready", agentv1alpha1.AdmissionState_ADMISSION_STATE_OPEN, "duels-a"},
		"on a retiring server":     {9, "Retiring", agentv1alpha1.AdmissionState_ADMISSION_STATE_CLOSED, "duels-a"},
		"not on an unready server": {9, "Starting", agentv1alpha1.AdmissionState_ADMISSION_STATE_CLOSED, "lobby-a"},
	} {
		t.Run(name, func(t *testing.T) {
			n := newNetwork(t)
			n.settings.FallbackGroups = []string{"duels", "lobby"}
			n.addServer("lobby-a", serverOptions{})
			duels := n.addServer("duels-a", serverOptions{playable: row.slots, realAgent: true})
			old, next := n.startProxy(), n.startProxy()
			lb := n.newLoadBalancer(old)
			b := n.connect(old, "Ada", lb.through)
			n.waitForServer(b, "duels-a")
			duels.entry.Phase = row.phase
			n.setDoor("duels-a", row.door)
			lb.to.Store(next)
			n.cordon(old, 1)
			n.eventually("the player has left the server", func() bool { return len(duels.Players()) == 0 })
			if got := n.follow(b).Server(); got != row.want {
				t.Errorf("the player is on %s, want %s", got, row.want)
			}
		})
	}
}
