// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"context"
	"sync/atomic"
	"testing"

	"google.golang.org/protobuf/proto"
	"k8s.io/apimachinery/pkg/types"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/sessions"
	"github.com/spawnery/spawnery-operator/internal/players/joinrules"
	"github.com/spawnery/spawnery-operator/internal/players/permissions"
	"github.com/spawnery/spawnery-operator/internal/proxy/front/admission"
	"github.com/spawnery/spawnery-operator/internal/proxy/player"
)

// changeSettings changes the settings of proxy a.
func (f *queueFixture) changeSettings(change func(*agentv1alpha1.ProxySettings)) {
	settings := proto.CloneOf(f.a.store.View().Settings)
	before := f.a.store.View().Settings
	change(settings)
	f.manager.store.SetProxySettings("a", settings)
	f.eventually("the proxy has the settings", func() bool { return !proto.Equal(f.a.store.View().Settings, before) })
}

// grantAda gives Ada permissions on proxy a only.
func (f *queueFixture) grantAda(nodes ...string) {
	f.changeSettings(func(s *agentv1alpha1.ProxySettings) {
		s.Permissions = []*agentv1alpha1.PermissionGroup{{Name: "staff", TrustOfflineNames: true, Players: []string{"Ada"}, Permissions: nodes}}
	})
}

func TestQueueKeepsPlayerWhilePermissionSourceIsDown(t *testing.T) {
	var recovered atomic.Bool
	var lookups atomic.Int32
	source := sourceFunc(func(ctx context.Context, node string) (permissions.Decision, error) {
		if node == "survival" {
			lookups.Add(1)
		}
		if recovered.Load() {
			return permissions.Unknown, nil
		}
		return fails(ctx, node)
	})
	f := newQueueFixtureWith(t, []permissions.Source{source}, 1, "lobby")
	ada := f.enqueue(f.a, "Ada")
	f.expectChat(ada, "at position 1 of 1.")
	entry := f.a.player("Ada").Location().Queue
	f.changeGroup(func(g *agentv1alpha1.DirectoryGroup) { g.JoinPermission = requires("survival") })
	f.seated[0].Leave()
	gone := func() bool { return f.a.player("Ada").Location().Queue == nil }
	f.eventually("Ada has the turn", func() bool { return entry.Status().Turn || gone() })
	// A poll checks the permission twice, so the third lookup follows a whole poll.
	for range 3 {
		before := lookups.Load()
		f.a.checker.Sources.Forget("")
		f.eventually("the permission is looked up", func() bool { return lookups.Load() > before || gone() })
	}
	if gone() {
		t.Fatalf("Ada is on %s and not in the queue; chat lines: %q", ada.Server(), ada.Lines())
	}
	recovered.Store(true)
	f.a.checker.Sources.Forget("")
	f.expectChat(ada, "You do not have permission to join survival.")
}

func TestPermissionToJoinFullGroupEndsTheWait(t *testing.T) {
	for name, fallback := range map[string]string{"on a server": "lobby", "at the proxy": "survival"} {
		t.Run(name, func(t *testing.T) {
			f := newQueueFixture(t, 1, fallback)
			f.enqueue(f.a, "Ben")
			ada := f.enqueue(f.a, "Ada")
			f.grantAda("spawnery.join.full.survival")
			f.waitForServer(ada, "survival-0")
			f.waitForLength(1)
		})
	}
}

func TestPlayerWhoFindsTheQueueFullIsHeldForTheFallbackGroup(t *testing.T) {
	f := newQueueFixture(t, 1, "lobby")
	f.changeSettings(func(s *agentv1alpha1.ProxySettings) { s.HoldSeconds, s.MaxHeld = 100, nil })
	f.changeGroup(func(g *agentv1alpha1.DirectoryGroup) { g.MaxQueueLength = 1 })
	f.removeServer("lobby-a")
	f.eventually("the lobby is gone", func() bool { return f.a.store.View().Server("lobby-a") == nil })
	f.enqueue(f.a, "Ada")
	ben := f.connect(f.a, "Ben", toSurvival)
	f.eventually("Ben waits for the lobby", func() bool { return f.a.waiting()["lobby"] == 1 || ben.Err() != nil })
	f.addServer("lobby-b", serverOptions{})
	f.waitForServer(ben, "lobby-b")
	f.expectChat(ben, messageQueueFull)
}

func TestPrioritySurvivesATransfer(t *testing.T) {
	f := newQueueFixture(t, 1, "lobby")
	f.grantAda("spawnery.queue.priority.survival")
	f.changeSettings(func(s *agentv1alpha1.ProxySettings) { s.Transfer = &agentv1alpha1.Transfer{Address: f.b.address()} })
	ada := f.enqueue(f.a, "Ada")
	f.waitForServer(ada, "lobby-a")
	f.a.player("Ada").RequestTransfer(player.TransferRequest{Hops: 1})
	f.follow(ada, "lobby-a")
	if !f.b.player("Ada").Location().Queue.Request().Priority {
		t.Error("Ada has lost her priority")
	}
}

// The next proxy lacks Ada's grants, and its permission source is down.
func TestTransferKeepsServerAndBypassWhilePermissionSourceIsDown(t *testing.T) {
	for name, rules := range map[string][]*agentv1alpha1.JoinRule{
		"no maintenance":      nil,
		"network maintenance": {{Type: joinrules.Maintenance}},
		"group maintenance":   {closeDuels()},
	} {
		t.Run(name, func(t *testing.T) {
			n := newNetwork(t)
			n.grantBypass("*")
			n.settings.FallbackGroups = []string{"duels", "lobby"}
			n.joinPermissions = map[string]*agentv1alpha1.JoinPermission{"duels": requires("duels")}
			n.addServer("duels-a", serverOptions{})
			n.addServer("lobby-a", serverOptions{})
			a, b := n.startProxy(), n.startProxy(func(c *Config) { c.Permissions = []permissions.Source{sourceFunc(fails)} })
			settings := proto.CloneOf(n.settings)
			settings.Permissions = nil
			b.store.SetSettings(settings)
			lb := n.newLoadBalancer(a)
			ada := n.connect(a, "Ada", lb.through)
			n.waitForServer(ada, "duels-a")
			n.setRules(rules...)
			bypasses := func(p *Proxy) bool {
				bypass := p.player("Ada").Bypass()
				return bypass.Network || bypass.Group != ""
			}
			n.eventually("the bypass is recorded", func() bool { return bypasses(a) == (rules != nil) })
			lb.to.Store(b)
			a.player("Ada").RequestTransfer(player.TransferRequest{Hops: 1})
			if got := n.follow(ada).Server(); got != "duels-a" {
				t.Fatalf("Ada is on %s, want duels-a", got)
			}
			(&admission.JoinRules{Roster: b.roster, Store: b.store, Permissions: b.checker, Clock: b.config.Clock}).CheckClosures()
			if rules != nil && !bypasses(b) {
				t.Error("Ada has lost the bypass, and is told to leave")
			}
			n.setRules()
			n.eventually("the bypass ends with the maintenance", func() bool { return !bypasses(b) })
		})
	}
}

func TestUpstreamHandsOverQueuedPlayerWithoutServer(t *testing.T) {
	for name, shutdown := range map[string]bool{"rollout": false, "shutdown": true} {
		t.Run(name, func(t *testing.T) {
			u := behindVelocity(newNetwork(t))
			u.settings.ForcedHosts = []*agentv1alpha1.ForcedHost{{Host: survivalHost, Groups: []string{"survival"}}}
			lobby, survival := u.addServer("lobby-a", serverOptions{}), u.addServer("survival-0", serverOptions{})
			old, next := u.startNextProxy(), u.startNextProxy()
			publish := func(servers ...*agentv1alpha1.DirectoryServer) {
				u.manager.store.SetDirectory(types.NamespacedName{Namespace: "minecraft", Name: "production"}, sessions.Directory{
					Servers: servers, Groups: []*agentv1alpha1.DirectoryGroup{{Name: "lobby"}, {Name: "survival", MaxQueueLength: 5, MaxServers: 1}},
				})
				u.eventually("the proxies have the directory", func() bool {
					return len(old.store.View().All()) == len(servers) && len(next.store.View().All()) == len(servers)
				})
			}
			publish(lobby.entry)
			u.service.to.Store(old)
			ada := u.forward("Ada", toSurvival)
			u.expectChat(ada, "at position 1 of 1.")
			var number int64
			u.eventually("Ada has a number", func() bool {
				number = old.player("Ada").Location().Queue.Request().Number
				return number != 0
			})
			publish()
			lobby.Stop()
			u.waitUntilHeld("Ada")

			u.service.to.Store(next)
			if shutdown {
				old.drainer.DisconnectAll(u.ctx)
			} else {
				old.player("Ada").RequestTransfer(player.TransferRequest{Hops: 1})
			}
			u.waitUntilHeld("Ada")
			if entry := next.player("Ada").Location().Queue; entry == nil || entry.Request().Number != number {
				t.Fatal("Ada has lost her place")
			}
			publish(survival.entry)
			u.waitForFailovers(ada, 1, "survival-0")
		})
	}
}

func TestUpstreamShutdownKeepsForcedHostOfHeldPlayer(t *testing.T) {
	u := behindVelocity(newNetwork(t))
	u.settings.ForcedHosts = []*agentv1alpha1.ForcedHost{{Host: survivalHost, Groups: []string{"survival"}}}
	old := u.startNextProxy()
	ada := u.forward("Ada", toSurvival)
	u.waitUntilHeld("Ada")
	u.startNextProxy()
	old.drainer.DisconnectAll(u.ctx)
	u.addServer("lobby-a", serverOptions{})
	u.addServer("survival-0", serverOptions{})
	u.manager.publish()
	u.waitForFailovers(ada, 1, "survival-0")
}
