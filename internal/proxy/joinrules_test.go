// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"bytes"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"
	"k8s.io/apimachinery/pkg/types"
	clocktesting "k8s.io/utils/clock/testing"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/sessions"
	"github.com/spawnery/spawnery-operator/internal/minecraft/ping"
	"github.com/spawnery/spawnery-operator/internal/players/joinrules"
	"github.com/spawnery/spawnery-operator/internal/proxy/front/admission"
)

const (
	messageBanned      = "You are banned from this network."
	messageNotAllowed  = "You are not on the allowlist of this network."
	messageDuelsClosed = "duels is under maintenance. Reason: new maps"
)

func (n *network) setRules(rules ...*agentv1alpha1.JoinRule) {
	for _, p := range n.proxies {
		p.store.SetRules(&agentv1alpha1.JoinRules{Rules: rules})
	}
}

// grantBypass gives Ada one permission.
func (n *network) grantBypass(node string) {
	n.settings.Permissions = []*agentv1alpha1.PermissionGroup{{Name: "staff", TrustOfflineNames: true, Players: []string{"Ada"}, Permissions: []string{node}}}
}

func shortGrace(c *Config) { c.closureGrace = time.Millisecond }

func closeDuels() *agentv1alpha1.JoinRule {
	return &agentv1alpha1.JoinRule{Type: joinrules.Maintenance, Group: "duels", Reason: "new maps", Motd: "<red>Duels are closed"}
}

func (n *network) expectOneRefusedLogin(p *Proxy, outcome string) {
	n.t.Helper()
	n.eventually("the refused logins are counted as "+outcome, func() bool { return p.metricValue(n.t, `spawnery_proxy_logins_total{outcome="`+outcome+`"}`) == 1 })
}

func TestBanRemovesPlayingAndHeldPlayers(t *testing.T) {
	n := newNetwork(t)
	n.settings.HoldSeconds = 600
	n.addServer("lobby-a", serverOptions{playable: 2})
	p := n.startProxy()
	ada, eve, held := n.join(p, "Ada"), n.join(p, "Eve"), n.connect(p, "Mallory")
	n.eventually("Mallory is held", func() bool { return p.front.Players.Held.Count() == 1 })
	n.setRules(
		&agentv1alpha1.JoinRule{Type: joinrules.Ban, Players: []string{"MALLORY"}},
		&agentv1alpha1.JoinRule{
			Type: joinrules.Ban, Players: []string{eve.Profile().ID.String()}, Reason: "<red>%s",
			ExpiresAt: timestamppb.New(time.Date(2100, 1, 2, 3, 4, 0, 0, time.UTC)),
		},
		&agentv1alpha1.JoinRule{Type: joinrules.Ban, Players: []string{"Ada"}, ExpiresAt: timestamppb.New(time.Unix(1, 0))},
	)
	const withReason = messageBanned + "\nUntil: 2100-01-02 03:04 UTC\nReason: <red>%s"
	n.expectDisconnect(held, messageBanned)
	n.expectDisconnect(eve, withReason)
	n.expectDisconnect(n.connect(p, "Eve"), withReason)
	n.expectOneRefusedLogin(p, "banned")
	if p.player("Ada").Leaving() || ada.Err() != nil {
		t.Error("Ada was disconnected by an expired ban")
	}
	n.expectNoViolations()
}

func TestBanRefusesTransferredPlayer(t *testing.T) {
	for name, ban := range map[string]*agentv1alpha1.JoinRule{"name": {Type: joinrules.Ban, Players: []string{"Eve"}}, "address": banOfAddresses("127.0.0.1")} {
		t.Run(name, func(t *testing.T) {
			n := newNetwork(t)
			n.addServer("lobby-a", serverOptions{})
			a, b := n.startProxy(), n.startProxy()
			lb := n.newLoadBalancer(a)
			before := n.connect(a, "Eve", lb.through)
			n.waitForServer(before)
			b.store.SetRules(&agentv1alpha1.JoinRules{Rules: []*agentv1alpha1.JoinRule{ban}})
			lb.to.Store(b)
			n.cordon(a, 1)
			after, err := before.Follow(n.ctx)
			if err != nil {
				t.Fatal(err)
			}
			defer after.Leave()
			n.expectDisconnect(after, messageBanned)
		})
	}
}

func TestBanAppliesBehindVelocity(t *testing.T) {
	u := behindVelocity(newNetwork(t))
	u.addServer("lobby-a", serverOptions{})
	u.startNextProxy()
	eve := u.forward(".Eve")
	u.waitForServer(eve)
	u.manager.store.SetDirectory(types.NamespacedName{Namespace: "minecraft", Name: "production"}, sessions.Directory{
		Rules:   &agentv1alpha1.JoinRules{Rules: []*agentv1alpha1.JoinRule{{Type: joinrules.Ban, Players: []string{".eve", ".mallory"}}}},
		Servers: u.current().store.View().All(), Groups: u.current().store.View().Groups(),
	})
	u.expectDisconnect(eve, messageBanned)
	u.expectDisconnect(u.forward(".Mallory"), messageBanned)
	u.waitForServer(u.forward("Eve"))
}

func TestAllowlistRefusesLoginsAndRemovesPlayers(t *testing.T) {
	n := newNetwork(t)
	n.addServer("lobby-a", serverOptions{})
	p := n.startProxy(shortGrace)
	ada, bob := n.join(p, "Ada"), n.join(p, "Bob")
	on := &agentv1alpha1.JoinRule{Type: joinrules.AllowlistOnly}
	n.setRules(on, &agentv1alpha1.JoinRule{Type: joinrules.Allow, Players: []string{"ada"}})
	n.expectDisconnect(n.connect(p, "Eve"), messageNotAllowed)
	n.expectOneRefusedLogin(p, "not_on_allowlist")
	n.expectDisconnect(bob, messageNotAllowed)
	if p.player("Ada").Leaving() {
		t.Fatal("Ada is on the allowlist, but was disconnected")
	}
	n.setRules(on, &agentv1alpha1.JoinRule{Type: joinrules.Allow, Players: []string{"ada"}, ExpiresAt: timestamppb.New(time.Now().Add(100 * time.Millisecond))})
	n.expectDisconnect(ada, messageNotAllowed)
}

func TestPlayerWhoIsAllowedAfterTheWarningStays(t *testing.T) {
	n := newNetwork(t)
	n.addServer("lobby-a", serverOptions{})
	p := n.startProxy(func(c *Config) { c.closureGrace = time.Hour })
	bob := n.join(p, "Bob")
	on := &agentv1alpha1.JoinRule{Type: joinrules.AllowlistOnly}
	n.setRules(on)
	n.expectChat(bob, "You will be disconnected in 3600 seconds.")
	clk := clocktesting.NewFakeClock(time.Now())
	rules := &admission.JoinRules{Roster: p.roster, Store: p.store, Permissions: p.checker, Clock: clk, Grace: time.Minute}
	rules.CheckClosures()
	n.expectChat(bob, "You will be disconnected in 60 seconds.")
	n.setRules(on, &agentv1alpha1.JoinRule{Type: joinrules.Allow, Players: []string{"Bob"}})
	clk.Step(time.Hour)
	rules.CheckClosures()

	// Bob is still there, and the first warning is forgotten.
	bob.ClearLines()
	n.setRules(on)
	rules.CheckClosures()
	n.expectChat(bob, "You will be disconnected in 60 seconds.")
}

func TestNetworkMaintenance(t *testing.T) {
	n := newNetwork(t)
	n.grantBypass("spawnery.maintenance.bypass")
	n.addServer("lobby-a", serverOptions{})
	p := n.startProxy(shortGrace)
	bob := n.join(p, "Bob")
	n.setRules(&agentv1alpha1.JoinRule{Type: joinrules.Maintenance, Reason: "upgrade"})
	const message = "The network is under maintenance.\nReason: upgrade"
	n.join(p, "Ada")
	n.expectDisconnect(n.connect(p, "Eve"), message)
	n.expectOneRefusedLogin(p, "maintenance")
	n.expectDisconnect(bob, message)
	if p.player("Ada").Leaving() {
		t.Error("Ada has the bypass, but was disconnected")
	}
	if status, err := ping.Ping(n.ctx, p.address(), p.player("Ada").Protocol()); err != nil || status.Description.String() != "Under maintenance" {
		t.Errorf("MOTD = %q, error %v; want the default for a maintenance", status.Description, err)
	}
}

func TestGroupMaintenanceMovesPlayersAndRefusesOthers(t *testing.T) {
	n := newNetwork(t)
	n.grantBypass("spawnery.maintenance.bypass.duels")
	n.settings.FallbackGroups = []string{"duels", "lobby"}
	n.settings.ForcedHosts = []*agentv1alpha1.ForcedHost{{Host: "duels.example.org", Groups: []string{"duels"}}}
	n.addServer("duels-a", serverOptions{})
	n.addServer("lobby-a", serverOptions{})
	p := n.startProxy()
	ada, bob := n.join(p, "Ada", "duels-a"), n.join(p, "Bob", "duels-a")
	n.setRules(closeDuels())
	n.waitForServer(bob, "lobby-a")
	n.expectChat(bob, "You were moved here from duels-a: the server is under maintenance")
	for _, target := range []string{"duels", "duels-a"} {
		if got := n.trySwitch(p, "Bob", target); got != messageDuelsClosed {
			t.Errorf("switch to %s: refusal = %q, want %q", target, got, messageDuelsClosed)
		}
	}
	eve := n.connect(p, "Eve", withHost("duels.example.org"))
	n.waitForServer(eve, "lobby-a")
	n.expectChat(eve, messageDuelsClosed)
	if got := ada.Server(); got != "duels-a" {
		t.Errorf("Ada has the bypass, but is on %q", got)
	}
	for host, want := range map[string]string{"duels.example.org": "<red>Duels are closed", "example.org": n.settings.GetMotd()} {
		if got := p.front.ServerListEntry(host).MOTD; got != want {
			t.Errorf("MOTD of %s = %q, want %q", host, got, want)
		}
	}
	n.expectNoViolations()
}

func TestPlayerWithoutFallbackStaysDuringMaintenance(t *testing.T) {
	n := newNetwork(t)
	n.settings.FallbackGroups = []string{"duels"}
	n.addServer("duels-a", serverOptions{})
	a, b := n.startProxy(shortGrace), n.startProxy(shortGrace)
	lb := n.newLoadBalancer(a)
	bob := n.connect(a, "Bob", lb.through)
	n.waitForServer(bob)
	n.setRules(closeDuels())
	n.expectChat(bob, messageDuelsClosed)
	n.expectDisconnect(n.connect(a, "Eve"), messageDuelsClosed)
	lb.to.Store(b)
	n.cordon(a, 1)
	bob = n.follow(bob)
	n.waitForServer(bob, "duels-a")
	n.addServer("lobby-a", serverOptions{})
	n.configure(func(s *agentv1alpha1.ProxySettings) { s.FallbackGroups = []string{"duels", "lobby"} })
	n.waitForServer(bob, "lobby-a")
}

func TestGroupInMaintenanceIsNotWoken(t *testing.T) {
	f := newWakeFixture(t)
	if err := f.ada.Command("server duels"); err != nil {
		t.Fatal(err)
	}
	f.expectChat(f.ada, messageStarting)
	f.setRules(closeDuels())
	f.expectChat(f.ada, messageDuelsClosed)
	if got := f.trySwitch(f.proxy, "Ada", "duels"); !strings.Contains(got, messageDuelsClosed) {
		t.Errorf("refusal = %q, want %q", got, messageDuelsClosed)
	}
	if waiting := f.proxy.report().GetReport().GetWaiting(); len(waiting) > 0 {
		t.Errorf("waiting = %v, want nobody", waiting)
	}
}

func TestManagerLearnsTheUUIDOfAPlayerWhoIsBannedByName(t *testing.T) {
	for name, isOnline := range map[string]bool{"at the ban": true, "at the next login": false} {
		t.Run(name, func(t *testing.T) {
			n := newNetwork(t)
			sessions, online := n.startSessionServer()
			n.addServer("lobby-a", serverOptions{})
			manager := n.startFrozenManager()
			p, _ := n.startProxyPair(manager, online)
			ban := &agentv1alpha1.JoinRule{Type: joinrules.Ban, Players: []string{"ada"}}
			if !isOnline {
				n.setRules(ban)
			}
			if bot := n.connect(p, "Ada", withAccount(sessions, ada)); isOnline {
				n.waitForServer(bot)
				n.setRules(ban)
			}
			request, err := manager.store.NextRequest(n.ctx)
			if err != nil || request.Cloud.GetIdentifyBan() == nil || !bytes.Equal(request.Cloud.GetBy().GetUuid(), ada.ID[:]) {
				t.Errorf("the manager gets %v: %v", request.Cloud, err)
			}
		})
	}
}
