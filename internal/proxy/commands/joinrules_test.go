// SPDX-License-Identifier: Apache-2.0

package commands

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/players/joinrules"
)

// newRuleConsole returns a console whose caller may run all commands for rules, and may bypass the
// maintenance of the lobby.
func newRuleConsole(t *testing.T, rules ...*agentv1alpha1.JoinRule) (*testConsole, *fakeManager) {
	t.Helper()
	c := newTestConsole(t, "spawnery.cloud.ban", "spawnery.cloud.ban-ip", "spawnery.cloud.allowlist", "spawnery.cloud.maintenance", "spawnery.cloud.queue", "spawnery.maintenance.bypass.lobby")
	c.store.SetRules(&agentv1alpha1.JoinRules{Rules: rules})
	manager := &fakeManager{response: &agentv1alpha1.CommandResponse{Result: done, Rules: []*agentv1alpha1.JoinRule{{Name: "rule-x"}}}}
	c.Manager = manager
	return c, manager
}

func TestRuleCommandsSendTheirChange(t *testing.T) {
	type change = agentv1alpha1.RuleChange
	for line, tt := range map[string]struct {
		add, remove *change
		want        string
	}{
		"ban Eve":                       {add: &change{Type: joinrules.Ban, Player: "Eve"}, want: "To undo: /cloud unban Eve"},
		"ban Eve 2d too loud":           {add: &change{Type: joinrules.Ban, Player: "Eve", Seconds: 172800, Reason: "too loud"}, want: "Eve is banned."},
		"ban .Eve too loud":             {add: &change{Type: joinrules.Ban, Player: ".Eve", Reason: "too loud"}, want: ".Eve is banned."},
		"ban Eve forever flew 100m":     {add: &change{Type: joinrules.Ban, Player: "Eve", Reason: "flew 100m"}, want: "Eve is banned."},
		"ban Eve 1h flew 100m":          {add: &change{Type: joinrules.Ban, Player: "Eve", Seconds: 3600, Reason: "flew 100m"}, want: "Eve is banned."},
		"ban Eve rule 7 dupes":          {add: &change{Type: joinrules.Ban, Player: "Eve", Reason: "rule 7 dupes"}, want: "Eve is banned."},
		"ban 7d":                        {add: &change{Type: joinrules.Ban, Player: "7d"}, want: "7d is banned."},
		"unban Eve":                     {remove: &change{Type: joinrules.Ban, Player: "Eve"}, want: "Eve is no longer banned."},
		"allowlist on":                  {add: &change{Type: joinrules.AllowlistOnly}, want: "The allowlist is on."},
		"allowlist off":                 {remove: &change{Type: joinrules.AllowlistOnly}, want: "The allowlist is off."},
		"allowlist add Ben":             {add: &change{Type: joinrules.Allow, Player: "Ben"}, want: "Ben is on the allowlist."},
		"allowlist remove Ada":          {remove: &change{Type: joinrules.Allow, Player: "Ada"}, want: "Ada is no longer on the allowlist."},
		"maintenance on lobby new maps": {add: &change{Type: joinrules.Maintenance, Group: "lobby", Reason: "new maps"}, want: "/cloud maintenance off lobby"},
		"maintenance off":               {remove: &change{Type: joinrules.Maintenance}, want: "Deleted JoinRule rule-x."},
		"maintenance off deleted":       {remove: &change{Type: joinrules.Maintenance, Group: "deleted"}, want: "deleted is no longer under maintenance."},
		"queue on lobby":                {add: &change{Type: joinrules.Queue, Group: "lobby"}, want: "lobby has a queue."},
		"queue off lobby":               {remove: &change{Type: joinrules.Queue, Group: "lobby"}, want: "lobby no longer has a queue."},

		"ban":                       {want: usageBan},
		"ban Eve 1week":             {want: usageBan},
		"ban Eve spam 7d":           {want: "Nobody was banned, because 7d looks like a duration."},
		"ban Eve for 2 Weeks, spam": {want: "2 Weeks looks like a duration."},
		"ban Eve spam (1h30m)":      {want: "1h30m looks like a duration."},
		"ban 7d Eve":                {want: "7d looks like a duration."},
		"ban aDa":                   {want: "You cannot ban yourself."},
		"bans 0":                    {want: "/cloud bans [page]"},
		"allowlist add":             {want: usageAllowlist},
		"maintenance":               {want: usageMaintenance},
		"maintenance on loby":       {want: "There is no group loby."},
		"maintenance on * reason":   {want: "You need the permission spawnery.maintenance.bypass."},
		"maintenance on survival":   {want: "You need the permission spawnery.maintenance.bypass.survival."},
		"queue on":                  {want: usageQueue},
	} {
		c, manager := newRuleConsole(t, &agentv1alpha1.JoinRule{Type: joinrules.Allow, Players: []string{"Ada"}})
		if got := strings.Join(run(t, c, &fakeCaller{}, "cloud "+line), "\n"); !strings.Contains(got, tt.want) {
			t.Errorf("%s: reply = %q, want it to contain %q", line, got, tt.want)
		}
		if !proto.Equal(manager.request.GetAddRule(), tt.add) || !proto.Equal(manager.request.GetRemoveRule(), tt.remove) {
			t.Errorf("%s: request = %v, want to add %v and remove %v", line, manager.request, tt.add, tt.remove)
		}
	}
}

func TestAllowlistCommandsDoNotLockOutTheCaller(t *testing.T) {
	c, manager := newRuleConsole(t, &agentv1alpha1.JoinRule{Type: joinrules.AllowlistOnly})
	for line, want := range map[string]string{
		"cloud allowlist on":         "The allowlist would lock you out. First run: /cloud allowlist add Ada",
		"cloud allowlist remove ADA": "You cannot remove yourself while the allowlist is on.",
	} {
		if got := run(t, c, &fakeCaller{}, line); !slices.Equal(got, []string{want}) || manager.request != nil {
			t.Errorf("%s: reply = %q and request = %v, want %q and no request", line, got, manager.request, want)
		}
	}
}

func TestUnbanNamesTheManifestThatStillBans(t *testing.T) {
	c, manager := newRuleConsole(t)
	manager.response.ByHand = []string{"griefers"}
	want := []string{"Deleted JoinRule rule-x.", "JoinRule griefers also applies. This command does not change that rule; edit or delete its manifest."}
	if got := run(t, c, &fakeCaller{}, "cloud unban Eve"); !slices.Equal(got, want) {
		t.Errorf("reply = %q, want %q", got, want)
	}
}

func TestUnbanWithoutARuleNamesTheList(t *testing.T) {
	c, manager := newRuleConsole(t)
	manager.response.Rules = nil
	want := []string{"There is no such rule.", "To list the rules: /cloud bans"}
	if got := run(t, c, &fakeCaller{}, "cloud unban Nobody"); !slices.Equal(got, want) {
		t.Errorf("reply = %q, want %q", got, want)
	}
}

func TestBanFromTheGameHasOneLine(t *testing.T) {
	const uuid = "069a79f4-44e9-4726-a5be-fca90e38aaf5"
	c, _ := newRuleConsole(t, &agentv1alpha1.JoinRule{Name: "ban", Type: joinrules.Ban, Players: []string{"Eve", uuid}})
	want := []string{"The ban list has 1 entry.", "  Eve, " + uuid + " (ban)"}
	if got := run(t, c, &fakeCaller{}, "cloud bans"); !slices.Equal(got, want) {
		t.Errorf("reply = %q, want %q", got, want)
	}
}

func TestBansAreListedInPagesAndCompleted(t *testing.T) {
	old := &agentv1alpha1.JoinRule{Name: "old", Type: joinrules.Ban}
	for i := range entriesPerPage {
		old.Players = append(old.Players, fmt.Sprint("Bot", i))
	}
	c, _ := newRuleConsole(t, old, &agentv1alpha1.JoinRule{Name: "new", Type: joinrules.Ban, Players: []string{"Eve"}, Reason: "spam"})
	if got := run(t, c, &fakeCaller{}, "cloud bans"); len(got) != 12 || got[1] != "  Eve (new) Reason: spam" || got[11] != "Page 1 of 2. Next: /cloud bans 2" {
		t.Errorf("first page = %q, want Eve first and a link to page 2", got)
	}
	if got, want := run(t, c, &fakeCaller{}, "cloud bans 9"), []string{"The ban list has 11 entries.", "  Bot9 (old)"}; !slices.Equal(got, want) {
		t.Errorf("last page = %q, want %q", got, want)
	}
	for line, want := range map[string]string{"/cloud unban e": "Eve", "/cloud ban B": "Ben", "/cloud allowlist r": "remove", "/cloud queue on l": "lobby", "/cloud maintenance on *": "*"} {
		if got, _ := c.Suggest((&fakeCaller{}).Identity(), line); !slices.Equal(got, []string{want}) {
			t.Errorf("Suggest(%q) = %q, want %q", line, got, want)
		}
	}
}

func TestHubSaysThatTheLobbyIsUnderMaintenance(t *testing.T) {
	c := newTestConsole(t, "-spawnery.join.lobby")
	c.store.SetSettings(&agentv1alpha1.ProxySettings{FallbackGroups: []string{"lobby"}})
	c.store.SetRules(&agentv1alpha1.JoinRules{Rules: []*agentv1alpha1.JoinRule{{Type: joinrules.Maintenance, Group: "lobby"}}})
	if got, want := run(t, c, &fakeCaller{server: "survival-0"}, "hub"), []string{"lobby is under maintenance."}; !slices.Equal(got, want) {
		t.Errorf("reply = %q, want %q", got, want)
	}
}
