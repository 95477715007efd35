// SPDX-License-Identifier: Apache-2.0

package joinrules

import (
	"net/netip"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/permissions"
)

var (
	noon = time.Date(2030, 1, 1, 12, 0, 0, 0, time.UTC)
	ada  = permissions.Player{Name: "Ada", UUID: "069a79f4-44e9-4726-a5be-fca90e38aaf5"}
)

func in(d time.Duration) *timestamppb.Timestamp { return timestamppb.New(noon.Add(d)) }

func setOf(rules ...*agentv1alpha1.JoinRule) *Set { return New(&agentv1alpha1.JoinRules{Rules: rules}) }

func TestBanFindsTheLongestRule(t *testing.T) {
	ban := func(name, player string, expiry *timestamppb.Timestamp) *agentv1alpha1.JoinRule {
		return &agentv1alpha1.JoinRule{Name: name, Type: Ban, Players: []string{"Eve", player}, ExpiresAt: expiry}
	}
	for name, tt := range map[string]struct {
		rules *Set
		want  string
	}{
		"no rules yet":               {nil, ""},
		"a name in another case":     {setOf(ban("a", "aDA", nil)), "a"},
		"a UUID in another case":     {setOf(ban("a", "069A79F4-44E9-4726-A5BE-FCA90E38AAF5", nil)), "a"},
		"the Bedrock name":           {setOf(ban("a", ".Ada", nil)), ""},
		"at the moment of expiry":    {setOf(ban("a", "Ada", in(0))), ""},
		"an expired rule comes last": {setOf(ban("a", "Ada", in(time.Second)), ban("b", "Ada", in(-time.Hour))), "a"},
		"a permanent rule is first":  {setOf(ban("a", "Ada", nil), ban("b", "Ada", in(time.Hour))), "a"},
		"the UUID's rule is longer":  {setOf(ban("a", ada.UUID, in(2*time.Hour)), ban("b", "Ada", in(time.Hour))), "a"},
		"another type":               {setOf(&agentv1alpha1.JoinRule{Name: "a", Type: Allow, Players: []string{"Ada"}}), ""},
		"an unknown type":            {setOf(&agentv1alpha1.JoinRule{Name: "a", Type: 99, Players: []string{"Ada"}}), ""},
	} {
		if got := tt.rules.Ban(ada, netip.Addr{}, noon).GetName(); got != tt.want {
			t.Errorf("%s: Ban() = %q, want %q", name, got, tt.want)
		}
	}
}

func TestRulesEndByTheGivenTime(t *testing.T) {
	rules := setOf(
		&agentv1alpha1.JoinRule{Type: Allow, Players: []string{ada.UUID}, ExpiresAt: in(time.Minute)},
		&agentv1alpha1.JoinRule{Type: AllowlistOnly, ExpiresAt: in(2 * time.Minute)},
		&agentv1alpha1.JoinRule{Type: Maintenance, Group: "duels", ExpiresAt: in(3 * time.Minute)},
		&agentv1alpha1.JoinRule{Type: Queue, Group: "lobby"},
	)
	for minutes, want := range [][5]bool{{true, true, true, true, true}, {false, false, true, true, true}, {false, false, false, true, true}, {}} {
		now := noon.Add(time.Duration(minutes) * time.Minute)
		got := [5]bool{
			rules.Allows(ada, now), len(rules.Entries(Allow, now)) == 1, rules.Allowlist(now) != nil,
			rules.GroupMaintenance("duels", now) != nil, rules.Closes(now),
		}
		if got != want {
			t.Errorf("after %d minutes: allowed, listed, allowlist, maintenance, closes = %v, want %v", minutes, got, want)
		}
	}
}

func TestMaintenanceOfGroupAndNetworkAreSeparate(t *testing.T) {
	group, network := setOf(&agentv1alpha1.JoinRule{Type: Maintenance, Group: "duels"}), setOf(&agentv1alpha1.JoinRule{Type: Maintenance})
	if group.NetworkMaintenance(noon) != nil || group.GroupMaintenance("lobby", noon) != nil {
		t.Error("the maintenance of duels closes more than duels")
	}
	if network.NetworkMaintenance(noon) == nil || network.GroupMaintenance("", noon) != nil {
		t.Error("want the network closed, and no group for a player without a server")
	}
}

func TestReasonStaysText(t *testing.T) {
	const reason = `<red>100%s %1$s {"text":"x"}`
	got := Explain(protocol.Plain("No."), &agentv1alpha1.JoinRule{Reason: reason, ExpiresAt: in(time.Hour)}, Screen).String()
	if want := "No.\nUntil: 2030-01-01 13:00 UTC\nReason: " + reason; got != want {
		t.Errorf("Explain() = %q, want %q", got, want)
	}
}
