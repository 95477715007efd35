// SPDX-License-Identifier: Apache-2.0

package commands

import (
	"context"
	"net/netip"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/utils/clock"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/directory"
	"github.com/spawnery/spawnery-operator/internal/players/permissions"
)

// fakeGrants lists permissions that apply to every player. A leading - denies the permission, and a
// leading ? leaves it without an answer.
type fakeGrants []string

func (g fakeGrants) Check(_ permissions.Player, node string) permissions.Decision {
	switch {
	case slices.Contains(g, "-"+node):
		return permissions.Denied
	case slices.Contains(g, "?"+node):
		return permissions.Unanswered
	case slices.Contains(g, node):
		return permissions.Granted
	}
	return permissions.Unknown
}

// MayJoin allows every group whose join permission is not denied.
func (g fakeGrants) JoinDecision(player permissions.Player, group string) permissions.Decision {
	if g.MayJoin(player, group) {
		return permissions.Granted
	}
	return permissions.Denied
}

func (g fakeGrants) MayJoin(player permissions.Player, group string) bool {
	return g.Check(player, "spawnery.join."+group) != permissions.Denied
}

// fakeCaller is a player that records the targets of Send.
type fakeCaller struct {
	server  string
	failure *protocol.Text
	sent    []Target
}

func (a *fakeCaller) Identity() permissions.Player { return permissions.Player{Name: "Ada"} }

func (a *fakeCaller) Server() string { return a.server }

func (a *fakeCaller) Address() netip.Addr { return netip.MustParseAddr("198.51.100.1") }

func (a *fakeCaller) Send(_ context.Context, to Target) *protocol.Text {
	a.sent = append(a.sent, to)
	return a.failure
}

// run runs a command to completion and returns its output.
func run(t *testing.T, c *testConsole, caller Caller, line string) []string {
	t.Helper()
	reply, handled := c.Run(caller, line)
	if !handled {
		t.Fatalf("%q was not handled by the proxy", line)
	}
	lines := reply.Lines
	if reply.Deferred != nil {
		lines = append(lines, reply.Deferred(t.Context())...)
	}
	return plain(lines)
}

// testConsole is a Console whose grants and manager a test can replace.
type testConsole struct {
	*Console
	Grants
	Manager
}

func newTestConsole(t *testing.T, nodes ...string) *testConsole {
	t.Helper()
	store := directory.NewStore()
	store.Apply(&agentv1alpha1.Directory{
		Revision: 1, Full: true,
		Groups: []*agentv1alpha1.DirectoryGroup{{Name: "survival"}, {Name: "lobby"}, {Name: "events"}},
		Servers: []*agentv1alpha1.DirectoryServer{
			{Name: "lobby-a", Group: "lobby", Door: agentv1alpha1.AdmissionState_ADMISSION_STATE_OPEN, Players: new(int32(3)), Slots: 20, PlayableSlots: 12, Phase: "Ready"},
			{Name: "lobby-b", Group: "lobby", Door: agentv1alpha1.AdmissionState_ADMISSION_STATE_MOVING, Players: new(int32(2)), Slots: 20, PlayableSlots: 12, Phase: "Draining"},
			{Name: "lobby-c", Group: "lobby", Door: agentv1alpha1.AdmissionState_ADMISSION_STATE_OPEN, Players: new(int32(15)), Slots: 20, PlayableSlots: 12, Phase: "Ready"},
			{Name: "survival-0", Group: "survival", Door: agentv1alpha1.AdmissionState_ADMISSION_STATE_OPEN, Slots: 100, PlayableSlots: 100, Phase: "Starting"},
		},
	})
	c := &testConsole{Grants: fakeGrants(nodes), Manager: &fakeManager{}}
	c.Console = NewConsole(store, c, c, clock.RealClock{})
	return c
}

func plain(lines []protocol.Text) []string {
	list := []string{}
	for _, line := range lines {
		list = append(list, line.String())
	}
	return list
}

func TestCloud(t *testing.T) {
	lobby := []string{
		"lobby: 20 players, 9 free seats, 3 servers",
		"  lobby-a: 3/20 players, 9 free seats, Ready",
		"  lobby-b: 2/20 players, 0 free seats, Draining",
		"  lobby-c: 15/20 players, 0 free seats, Ready",
	}
	help := []string{
		"Available commands:", "/cloud list [group] - List groups and their servers",
		"/cloud info <group or server> - Show details", "/cloud status - Show a summary of the network",
	}
	for name, tt := range map[string]struct {
		line string
		want []string
	}{
		"bare":             {"cloud", help},
		"help":             {"cloud help", help},
		"one group":        {"cloud list lobby", lobby},
		"no such group":    {"cloud list bedwars", []string{"There is no group named bedwars."}},
		"no such command":  {"cloud explode", []string{"Unknown command: /cloud explode. Type /cloud help for a list."}},
		"an empty group":   {"cloud list events", []string{"events: 0 players, 0 free seats, 0 servers"}},
		"unknown counts":   {"cloud list survival", []string{"survival: 0 players, 0 free seats, 1 server", "  survival-0: ?/100 players, Starting"}},
		"all, with spaces": {"cloud  list ", slices.Concat([]string{"events: 0 players, 0 free seats, 0 servers"}, lobby, []string{"survival: 0 players, 0 free seats, 1 server", "  survival-0: ?/100 players, Starting"})},
	} {
		t.Run(name, func(t *testing.T) {
			if diff := cmp.Diff(tt.want, run(t, newTestConsole(t, "spawnery.cloud.read"), &fakeCaller{}, tt.line)); diff != "" {
				t.Error(diff)
			}
		})
	}
}

func TestListReportsEmptyNetwork(t *testing.T) {
	c := &testConsole{Console: NewConsole(directory.NewStore(), fakeGrants{"spawnery.cloud.read"}, &fakeManager{}, clock.RealClock{})}
	if diff := cmp.Diff([]string{"There are no groups yet."}, run(t, c, &fakeCaller{}, "cloud list")); diff != "" {
		t.Error(diff)
	}
}

func TestCloudIsForwardedWithoutPermission(t *testing.T) {
	c := newTestConsole(t)
	if _, handled := c.Run(&fakeCaller{}, "cloud list"); handled {
		t.Error("Run() handled the command")
	}
	if _, handled := c.Suggest(permissions.Player{}, "/cloud "); handled {
		t.Error("Suggest() handled the command")
	}
	if names := c.Literals(permissions.Player{}); slices.Contains(names, "cloud") {
		t.Errorf("Literals() = %v, want no cloud", names)
	}
}

func TestOtherCommandsAreForwarded(t *testing.T) {
	c := newTestConsole(t, "spawnery.cloud.read")
	for _, line := range []string{"", "clouds list", "msg Ada cloud list", "list"} {
		if _, handled := c.Run(&fakeCaller{}, line); handled {
			t.Errorf("Run(%q) handled the command", line)
		}
		if _, handled := c.Suggest(permissions.Player{}, "/"+line); handled {
			t.Errorf("Suggest(%q) handled the command", line)
		}
	}
}

func TestSuggestions(t *testing.T) {
	c := newTestConsole(t, "spawnery.cloud.read")
	for line, want := range map[string][]string{
		"/cloud ":                {"help", "info", "list", "status"},
		"/cloud l":               {"list"},
		"/cloud x":               {},
		"/cloud list ":           {"events", "lobby", "survival"},
		"/cloud list s":          {"survival"},
		"/cloud list survival x": nil,
		"/cloud explode ":        nil,
		"/cloud LI":              {"list"},
	} {
		got, handled := c.Suggest(permissions.Player{}, line)
		if !handled {
			t.Errorf("%q was not handled by the proxy", line)
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%q: %s", line, diff)
		}
	}
}
