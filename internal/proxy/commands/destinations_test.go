// SPDX-License-Identifier: Apache-2.0

package commands

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/permissions"
)

// withSettings sets the proxy's enabled commands and fallback groups.
func withSettings(c *testConsole, names []string, fallbacks ...string) *testConsole {
	settings := &agentv1alpha1.ProxySettings{FallbackGroups: fallbacks}
	if names != nil {
		settings.Commands = &agentv1alpha1.Commands{Names: names}
	}
	c.store.SetSettings(settings)
	return c
}

func TestAvailableCommandsFollowPermissionsAndSettings(t *testing.T) {
	for name, tt := range map[string]struct {
		enabled []string
		nodes   []string
		want    []string
	}{
		"nothing is granted":           {nil, nil, []string{"server", "hub", "lobby"}},
		"everything is granted":        {nil, []string{"spawnery.cloud.read", "spawnery.command.glist"}, []string{"cloud", "server", "glist", "hub", "lobby"}},
		"granted by Velocity's name":   {nil, []string{"velocity.command.glist"}, []string{"server", "glist", "hub", "lobby"}},
		"Spawnery's permission wins":   {nil, []string{"velocity.command.glist", "-spawnery.command.glist"}, []string{"server", "hub", "lobby"}},
		"server is denied":             {nil, []string{"-spawnery.command.server"}, []string{"hub", "lobby"}},
		"server is denied as Velocity": {nil, []string{"-velocity.command.server"}, []string{"hub", "lobby"}},
		"one command is enabled":       {[]string{"lobby"}, []string{"spawnery.command.glist"}, []string{"lobby"}},
		"no command is enabled":        {[]string{}, []string{"spawnery.cloud.read", "spawnery.command.glist"}, []string{"cloud"}},
	} {
		t.Run(name, func(t *testing.T) {
			c := withSettings(newTestConsole(t, tt.nodes...), tt.enabled)
			if diff := cmp.Diff(tt.want, c.Literals(permissions.Player{})); diff != "" {
				t.Error(diff)
			}
			for _, word := range []string{"cloud", "server", "glist", "hub", "lobby"} {
				if _, handled := c.Run(&fakeCaller{}, word); handled != slices.Contains(tt.want, word) {
					t.Errorf("Run(/%s) handled = %t", word, handled)
				}
				if _, handled := c.Suggest(permissions.Player{}, "/"+word+" "); handled != slices.Contains(tt.want, word) {
					t.Errorf("Suggest(/%s) handled = %t", word, handled)
				}
			}
		})
	}
}

func TestServerListsJoinableServers(t *testing.T) {
	all := []string{"You are on lobby-a. Available servers:", "lobby: lobby-a lobby-c", "survival: survival-0"}
	for name, tt := range map[string]struct {
		nodes []string
		at    string
		want  []string
	}{
		"all groups":               {nil, "lobby-a", all},
		"a denied group is hidden": {[]string{"-spawnery.join.survival"}, "lobby-a", all[:2]},
		"not on a server":          {[]string{"-spawnery.join.lobby"}, "", []string{"Available servers:", "survival: survival-0"}},
	} {
		t.Run(name, func(t *testing.T) {
			if diff := cmp.Diff(tt.want, run(t, newTestConsole(t, tt.nodes...), &fakeCaller{server: tt.at}, "server")); diff != "" {
				t.Error(diff)
			}
		})
	}
}

func TestServerListEntriesAreClickable(t *testing.T) {
	reply, _ := newTestConsole(t).Run(&fakeCaller{}, "server")
	group := reply.Lines[1].With
	for want, got := range map[string]protocol.Text{"/server lobby": group[0], "/server lobby-a": group[1].Extra[0]} {
		if got.Click != (protocol.Click{Action: protocol.RunCommand, Value: want}) || got.Hover.String() == "" {
			t.Errorf("%q: click = %+v, hover = %q", got.Text, got.Click, got.Hover)
		}
	}
}

func TestServerListIsTruncated(t *testing.T) {
	c := newTestConsole(t)
	var servers []*agentv1alpha1.DirectoryServer
	for i := range 33 {
		servers = append(servers, &agentv1alpha1.DirectoryServer{Name: "game-" + string(rune('A'+i)), Group: "game", Door: agentv1alpha1.AdmissionState_ADMISSION_STATE_OPEN})
	}
	c.store.Apply(&agentv1alpha1.Directory{Revision: 2, Full: true, Servers: servers, Groups: []*agentv1alpha1.DirectoryGroup{{Name: "game"}}})
	got := run(t, c, &fakeCaller{}, "server")[1]
	if want := "game-]" + " game-^ and 3 more"; got[len(got)-len(want):] != want {
		t.Errorf("got %q", got)
	}
}

func TestServerAndHubMovePlayer(t *testing.T) {
	full := protocol.Plain("This round is full.")
	for name, tt := range map[string]struct {
		caller fakeCaller
		nodes  []string
		line   string
		sent   []Target
		want   []string
	}{
		"to a server":                       {fakeCaller{}, nil, "server lobby-b", []Target{{Name: "lobby-b"}}, []string{}},
		"to a server that is full":          {fakeCaller{failure: &full}, nil, "server lobby-b", []Target{{Name: "lobby-b"}}, []string{"This round is full."}},
		"hub":                               {fakeCaller{server: "survival-0"}, nil, "hub", []Target{{Groups: []string{"lobby", "events"}}}, []string{}},
		"lobby is an alias of hub":          {fakeCaller{server: "survival-0"}, nil, "lobby", []Target{{Groups: []string{"lobby", "events"}}}, []string{}},
		"hub from the first fallback group": {fakeCaller{server: "lobby-a"}, nil, "hub", nil, []string{"You are already on lobby."}},
		"hub without a current server":      {fakeCaller{}, nil, "hub", []Target{{Groups: []string{"lobby", "events"}}}, []string{}},
		"hub skips a denied group":          {fakeCaller{server: "survival-0"}, []string{"-spawnery.join.lobby"}, "hub", []Target{{Groups: []string{"events"}}}, []string{}},
		"hub with all groups denied":        {fakeCaller{server: "survival-0"}, []string{"-spawnery.join.lobby", "-spawnery.join.events"}, "hub", nil, []string{"No server is available right now. Please try again in a moment."}},
	} {
		t.Run(name, func(t *testing.T) {
			c := withSettings(newTestConsole(t, tt.nodes...), nil, "gone", "lobby", "events")
			if diff := cmp.Diff(tt.want, run(t, c, &tt.caller, tt.line)); diff != "" {
				t.Error(diff)
			}
			if diff := cmp.Diff(tt.sent, tt.caller.sent); diff != "" {
				t.Errorf("sent: %s", diff)
			}
		})
	}
}

func TestGlistCountsPlayers(t *testing.T) {
	c := newTestConsole(t, "spawnery.command.glist")
	want := []string{"0 players are online:", "  events: 0", "  lobby: 20", "  survival: 0"}
	if diff := cmp.Diff(want, run(t, c, &fakeCaller{}, "glist")); diff != "" {
		t.Error(diff)
	}
}

func TestDestinationsAreCompleted(t *testing.T) {
	c := newTestConsole(t, "-spawnery.join.survival")
	for line, want := range map[string][]string{
		"/server ":        {"events", "lobby", "lobby-a", "lobby-c"},
		"/server lobby-":  {"lobby-a", "lobby-c"},
		"/server LOBBY-a": {"lobby-a"},
		"/server lobby x": nil,
		"/hub ":           nil,
	} {
		got, handled := c.Suggest(permissions.Player{}, line)
		if diff := cmp.Diff(want, got); diff != "" || !handled {
			t.Errorf("Suggest(%q): handled = %t, diff: %s", line, handled, diff)
		}
	}
}

func TestServerCommandNeedsAnAnswer(t *testing.T) {
	for name, nodes := range map[string][]string{
		"its permission has no answer":        {"?spawnery.command.server"},
		"Velocity's permission has no answer": {"?velocity.command.server"},
		"only Velocity's permission is known": {"?spawnery.command.server", "velocity.command.server"},
	} {
		t.Run(name, func(t *testing.T) {
			c, caller := newTestConsole(t, nodes...), &fakeCaller{server: "lobby-a"}
			got := run(t, c, caller, "server survival")
			if want := "Your permission to use /server could not be checked. Please try again in a moment."; len(got) != 1 || got[0] != want || len(caller.sent) > 0 {
				t.Errorf("the reply is %q and the player is sent to %v, want only %q", got, caller.sent, want)
			}
			if offered, _ := c.Suggest(caller.Identity(), "/server "); len(offered) > 0 {
				t.Errorf("Suggest() = %q, want nothing", offered)
			}
		})
	}
}

func TestVelocitysPermissionDoesNotReplaceAMissingAnswer(t *testing.T) {
	c := newTestConsole(t, "?spawnery.command.send", "velocity.command.send")
	if _, handled := c.Run(&fakeCaller{}, "send all lobby"); handled {
		t.Error("the player may use /send")
	}
}
