// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/testing/managertest"
)

// startProxyWithFakeManager starts a fake manager and a proxy. The proxy gets its settings and its
// directory from that manager over gRPC, and not from network.publish.
func (n *network) startProxyWithFakeManager() (*Proxy, *managertest.Manager) {
	n.t.Helper()
	dir := n.t.TempDir()
	manager := managertest.StartFor(n.t, dir, managertest.Hooks{})
	n.paused = true
	p := n.startProxy(func(c *Config) {
		c.Channel.Directory, c.Channel.TokenFile, c.Channel.Version = dir, filepath.Join(dir, "token"), "1.2.3"
	})
	return p, manager
}

func TestProxyFollowsManagerOverChannel(t *testing.T) {
	n := newNetwork(t)
	lobby := n.startServer("lobby-a", serverOptions{})
	survival := n.startServer("survival-0", serverOptions{})
	n.servers["lobby-a"], n.servers["survival-0"] = lobby, survival
	p, manager := n.startProxyWithFakeManager()
	if p.ready() == nil {
		t.Error("the proxy is ready before it has a directory")
	}
	list := &agentv1alpha1.Directory{
		Revision: 1700, Full: true, Servers: []*agentv1alpha1.DirectoryServer{lobby.entry, survival.entry},
		Groups: []*agentv1alpha1.DirectoryGroup{{Name: "lobby"}, {Name: "survival"}},
	}
	manager.SetState(n.settings, list)
	await := func(what string, matches func(*agentv1alpha1.ProxyReport) bool) {
		t.Helper()
		if report, err := manager.Await(n.ctx, matches); err != nil {
			t.Fatalf("waiting until %s: %v; last report: %v", what, err, report)
		}
	}
	await("the directory revision is confirmed", func(r *agentv1alpha1.ProxyReport) bool { return r.GetDirectoryRevision() == 1700 })
	if p.ready() != nil || manager.Hello().GetVersion() != "1.2.3" {
		t.Errorf("ready() = %v, Hello = %v, want nil and version 1.2.3", p.ready(), manager.Hello())
	}

	b := n.join(p, "Ada", "lobby-a")
	await("the player is reported", func(r *agentv1alpha1.ProxyReport) bool {
		return len(r.GetRoster()) == 1 && r.GetRoster()[0].GetServer() == "lobby-a" && r.GetSampledAt() != nil && r.GetSentAt() != nil
	})
	moving := proto.CloneOf(lobby.entry)
	moving.Door = agentv1alpha1.AdmissionState_ADMISSION_STATE_MOVING
	manager.SetState(nil, &agentv1alpha1.Directory{Revision: 1800, Servers: []*agentv1alpha1.DirectoryServer{moving}, Groups: list.GetGroups()})
	await("the player is reported without a seat", func(r *agentv1alpha1.ProxyReport) bool {
		want := &agentv1alpha1.MoveProgress{Server: "lobby-a", Remaining: 1, WithoutSeat: 1}
		return len(r.GetMoves()) == 1 && proto.Equal(r.GetMoves()[0], want)
	})
	wider := proto.CloneOf(n.settings)
	wider.FallbackGroups = []string{"lobby", "survival"}
	manager.SetState(wider, nil)
	n.waitForServer(b, "survival-0")
	await("all players are moved", func(r *agentv1alpha1.ProxyReport) bool {
		return len(r.GetMoves()) == 1 && r.GetMoves()[0].GetRemaining() == 0 && r.GetRoster()[0].GetServer() == "survival-0"
	})
	manager.Stop()
	n.waitForServer(n.connect(p, "Ben"), "survival-0")
	if names := p.names(); !cmp.Equal(names, []string{"Ada", "Ben"}) {
		t.Errorf("roster without a manager = %v, want [Ada Ben]", names)
	}
}

func (p *Proxy) names() []string {
	var names []string
	for _, entry := range p.report().GetReport().GetRoster() {
		names = append(names, entry.GetPlayer().GetName())
	}
	return names
}

func TestRosterMarksSpectators(t *testing.T) {
	n := newNetwork(t)
	n.configure(func(s *agentv1alpha1.ProxySettings) {
		s.Permissions = []*agentv1alpha1.PermissionGroup{{
			Name: "staff", TrustOfflineNames: true, Players: []string{"Ada"}, Permissions: []string{"spawnery.join.full.lobby"},
		}}
	})
	n.addServer("lobby-a", serverOptions{})
	p := n.startProxy()
	n.join(p, "Ada", "lobby-a")
	n.join(p, "Ben", "lobby-a")
	spectators := map[string]bool{}
	for _, entry := range p.report().GetReport().GetRoster() {
		spectators[entry.GetPlayer().GetName()] = entry.GetWatches()
	}
	if want := map[string]bool{"Ada": true, "Ben": false}; !cmp.Equal(spectators, want) {
		t.Errorf("spectators = %v, want %v", spectators, want)
	}
}
