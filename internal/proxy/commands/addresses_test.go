// SPDX-License-Identifier: Apache-2.0

package commands

import (
	"slices"
	"strings"
	"testing"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/players/joinrules"
)

func TestAddressBansAreGuarded(t *testing.T) {
	const shared, wide, self = "could lock out all players", "has too many addresses", "because you connect from there"
	for arguments, tt := range map[string]struct{ banned, reply string }{
		"203.0.113.7 7d spam":    {"203.0.113.7", "To undo: /cloud unban-ip 203.0.113.7"},
		"::ffff:203.0.113.7/120": {"203.0.113.0/24", "203.0.113.0/24 is banned."},
		"Ben":                    {"203.0.113.7", "203.0.113.7 is banned."},
		"Six":                    {"2001:db8:1:2::/64", "2001:db8:1:2::/64 is banned."},

		"":                {reply: usageBanIP},
		"Ben spam 7d":     {reply: "7d looks like a duration"},
		"203.0.113":       {reply: "203.0.113 is not an address, a range or a player who is online."},
		"0.0.0.0/0":       {reply: wide},
		"::/0":            {reply: wide},
		"203.0.0.0/15":    {reply: wide},
		"2001:db8::/31":   {reply: wide},
		"Ada":             {reply: self},
		"198.51.100.0/24": {reply: self},
		"Hidden":          {reply: shared},
		"192.0.2.1":       {reply: shared},
		"192.0.2.16/28":   {reply: shared},
		"192.0.2.40":      {reply: shared},
	} {
		c, manager := newRuleConsole(t)
		c.store.SetSettings(&agentv1alpha1.ProxySettings{
			ClusterCidrs: []string{"192.0.2.1/32"}, Upstream: &agentv1alpha1.Upstream{TrustedCidrs: []string{"192.0.2.32/27"}},
			ProxyProtocol: &agentv1alpha1.ProxyProtocol{TrustedCidrs: []string{"192.0.2.20/32", "0.0.0.0/0"}},
		})
		reply := strings.Join(run(t, c, &fakeCaller{}, "cloud ban-ip "+arguments), "\n")
		if got := manager.request.GetAddRule().GetAddress(); got != tt.banned || !strings.Contains(reply, tt.reply) {
			t.Errorf("%s: banned %q with the reply %q, want %q and %q", arguments, got, reply, tt.banned, tt.reply)
		}
	}
}

func TestAddressesNeedTheirOwnPermission(t *testing.T) {
	rule := &agentv1alpha1.JoinRule{Name: "bots", Type: joinrules.BanAddress, Addresses: []string{"203.0.113.0/24"}}
	c, _ := newRuleConsole(t, rule)
	if got, want := run(t, c, &fakeCaller{}, "cloud ip-bans"), []string{"The ban list has 1 entry.", "  203.0.113.0/24 (bots)"}; !slices.Equal(got, want) {
		t.Errorf("reply = %q, want %q", got, want)
	}
	c = newTestConsole(t, "spawnery.cloud.ban")
	c.store.SetRules(&agentv1alpha1.JoinRules{Rules: []*agentv1alpha1.JoinRule{rule}})
	for _, line := range []string{"cloud bans", "cloud ip-bans"} {
		if got := strings.Join(run(t, c, &fakeCaller{}, line), "\n"); strings.Contains(got, "203") {
			t.Errorf("%s: reply = %q, want no address", line, got)
		}
	}
}
