// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"strings"
	"testing"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
)

func requires(node string) *agentv1alpha1.JoinPermission {
	return &agentv1alpha1.JoinPermission{Node: node, Mode: agentv1alpha1.JoinMode_JOIN_MODE_REQUIRED}
}

// newVIPNetwork creates a network whose group vip admits only Ada.
func newVIPNetwork(t *testing.T) *network {
	t.Helper()
	n := newNetwork(t)
	n.joinPermissions = map[string]*agentv1alpha1.JoinPermission{"vip": requires("spawnery.join.vip")}
	n.settings.FallbackGroups = []string{"vip", "lobby"}
	n.settings.Permissions = []*agentv1alpha1.PermissionGroup{{
		Name: "vips", TrustOfflineNames: true, Players: []string{"Ada"}, Permissions: []string{"spawnery.join.vip"},
	}}
	n.addServer("vip-a", serverOptions{})
	n.addServer("lobby-a", serverOptions{})
	return n
}

func TestJoinSkipsGroupWithoutPermission(t *testing.T) {
	n := newVIPNetwork(t)
	p := n.startProxy()
	n.waitForServer(n.connect(p, "Ada"), "vip-a")
	n.waitForServer(n.connect(p, "Bob"), "lobby-a")
	n.expectNoViolations()
}

func TestSwitchWithoutPermissionIsRefusedWithReason(t *testing.T) {
	n := newVIPNetwork(t)
	p := n.startProxy()
	n.join(p, "Ada", "vip-a")
	n.join(p, "Bob", "lobby-a")
	for _, target := range []string{"vip", "vip-a"} {
		if got, want := n.trySwitch(p, "Bob", target), "You do not have permission to join vip."; got != want {
			t.Errorf("switch to %s: refusal = %q, want %q", target, got, want)
		}
	}
	if got := n.trySwitch(p, "Ada", "lobby"); got != "" {
		t.Errorf("refusal of the lobby = %q, want none", got)
	}
	n.configure(func(s *agentv1alpha1.ProxySettings) { s.Permissions[0].Players = []string{"Ada", "Bob"} })
	if got := n.trySwitch(p, "Bob", "vip-a"); got != "" {
		t.Errorf("refusal after the new grant = %q, want none", got)
	}
}

func TestServerDrainRespectsJoinPermission(t *testing.T) {
	n := newVIPNetwork(t)
	n.addServer("lobby-b", serverOptions{})
	p := n.startProxy()
	b := n.connect(p, "Bob")
	on := n.waitForServer(b, "lobby-a", "lobby-b")
	n.setDoor(on, agentv1alpha1.AdmissionState_ADMISSION_STATE_MOVING)
	other := map[string]string{"lobby-a": "lobby-b", "lobby-b": "lobby-a"}[on]
	n.waitForServer(b, other)
}

func TestPlayerWithoutAnyJoinPermissionIsNotHeld(t *testing.T) {
	n := newVIPNetwork(t)
	n.settings.FallbackGroups = []string{"vip"}
	p := n.startProxy()
	if got, want := n.waitForDisconnect(n.connect(p, "Bob")), "You do not have permission to join vip."; got != want {
		t.Errorf("disconnect reason = %q, want %q", got, want)
	}
}

// A held player must not cause a scale-up of a group that they cannot join.
func TestHeldPlayerWaitsOnlyForPermittedGroup(t *testing.T) {
	n := newVIPNetwork(t)
	n.removeServer("vip-a")
	n.removeServer("lobby-a")
	p := n.startProxy()
	n.configure(func(s *agentv1alpha1.ProxySettings) { s.OnlineMode = false })
	n.connect(p, "Bob")
	n.eventually("Bob is reported as waiting for the lobby only", func() bool {
		var groups []string
		for _, waiting := range p.report().GetReport().GetWaiting() {
			groups = append(groups, waiting.GetGroup())
		}
		return strings.Join(groups, ",") == "lobby"
	})
}

func TestDeniedForcedHostIsExplainedAfterJoin(t *testing.T) {
	n := newVIPNetwork(t)
	n.settings.FallbackGroups = []string{"lobby"}
	n.settings.ForcedHosts = []*agentv1alpha1.ForcedHost{{Host: "vip.example.org", Groups: []string{"vip"}}}
	p := n.startProxy()
	b := n.connect(p, "Bob", withHost("vip.example.org"))
	n.waitForServer(b, "lobby-a")
	n.expectChat(b, "You do not have permission to join vip.")
	n.waitForServer(n.connect(p, "Ada", withHost("vip.example.org")), "vip-a")
}
