// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"testing"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
)

func withHost(host string) func(*mctest.BotSettings) {
	return func(s *mctest.BotSettings) { s.Host = host }
}

// Mods, Floodgate and DDoS protection services append data to the host name in the handshake. The
// name must still match its forced host, and the server must receive it with the appended data.
func TestForcedHostSelectsGroupAndIsForwardedUnchanged(t *testing.T) {
	n := newNetwork(t)
	n.settings.ForcedHosts = []*agentv1alpha1.ForcedHost{
		{Host: "duels.example.org", Groups: []string{"misspelt", "duels"}},
		{Host: "*.m\u00fcnchen.example", Groups: []string{"bavaria"}},
	}
	n.addServer("lobby-a", serverOptions{})
	duels, bavaria := n.addServer("duels-a", serverOptions{}), n.addServer("bavaria-a", serverOptions{})
	p := n.startProxy()
	for name, row := range map[string]struct {
		host string
		on   string
	}{
		"Plain":     {"duels.example.org", "duels-a"},
		"Capitals":  {"Duels.Example.ORG", "duels-a"},
		"Srv":       {"duels.example.org.", "duels-a"},
		"Forge":     {"duels.example.org\x00FORGE\x00", "duels-a"},
		"Floodgate": {"duels.example.org\x00^Floodgate^>Zm9v!YmFy", "duels-a"},
		"Shield":    {"duels.example.org///203.0.113.9:51234///1700000000", "duels-a"},
		"Idn":       {"play.xn--mnchen-3ya.example", "bavaria-a"},
		"Above":     {"xn--mnchen-3ya.example", "lobby-a"},
		"Other":     {"evilduels.example.org", "lobby-a"},
		"Hidden":    {"play.example.org\x00duels.example.org", "lobby-a"},
	} {
		on := n.waitForServer(n.connect(p, name, withHost(row.host)), "lobby-a", "duels-a", "bavaria-a")
		if on != row.on {
			t.Errorf("%s with host %q: server = %s, want %s", name, row.host, on, row.on)
			continue
		}
		if server := n.servers[on]; server == duels || server == bavaria {
			client, err := server.ClientInfo(name)
			if err != nil {
				t.Fatal(err)
			}
			if client.Handshake.RawHost != row.host {
				t.Errorf("%s: host at the server = %q, want %q", name, client.Handshake.RawHost, row.host)
			}
		}
	}
	n.expectNoViolations()
}

func TestFullForcedGroupIsSkipped(t *testing.T) {
	n := newNetwork(t)
	n.settings.ForcedHosts = []*agentv1alpha1.ForcedHost{{Host: "duels.example.org", Groups: []string{"duels", "lobby"}}}
	n.addServer("lobby-a", serverOptions{})
	n.addServer("duels-a", serverOptions{playable: 1})
	p := n.startProxy()
	n.waitForServer(n.connect(p, "Ada", withHost("duels.example.org")), "duels-a")
	n.publish()
	n.waitForServer(n.connect(p, "Bob", withHost("duels.example.org")), "lobby-a")
}

func TestHeldPlayerWaitsForForcedGroup(t *testing.T) {
	n := newNetwork(t)
	n.settings.ForcedHosts = []*agentv1alpha1.ForcedHost{{Host: "duels.example.org", Groups: []string{"duels"}}}
	n.addServer("duels-a", serverOptions{playable: 1})
	p := n.startProxy()
	n.waitForServer(n.connect(p, "Ada", withHost("duels.example.org")), "duels-a")
	n.connect(p, "Bob", withHost("duels.example.org"))
	n.eventually("Bob is reported as waiting for duels", func() bool {
		waiting := p.report().GetReport().GetWaiting()
		return len(waiting) == 1 && waiting[0].GetGroup() == "duels"
	})
}

// A player who is moved off a draining server goes to the fallback groups, even if they joined
// through a forced host.
func TestForcedHostAppliesOnlyToFirstJoin(t *testing.T) {
	n := newNetwork(t)
	n.settings.ForcedHosts = []*agentv1alpha1.ForcedHost{{Host: "duels.example.org", Groups: []string{"duels"}}}
	n.addServer("duels-a", serverOptions{})
	n.addServer("duels-b", serverOptions{})
	n.addServer("lobby-a", serverOptions{})
	p := n.startProxy()
	b := n.connect(p, "Ada", withHost("duels.example.org"))
	on := n.waitForServer(b, "duels-a", "duels-b")
	n.setDoor(on, agentv1alpha1.AdmissionState_ADMISSION_STATE_MOVING)
	n.waitForServer(b, "lobby-a")
}
