// SPDX-License-Identifier: Apache-2.0

package commands

import (
	"context"
	"errors"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/testing/protocmp"
	"google.golang.org/protobuf/types/known/timestamppb"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/permissions"
)

// fakeManager records the last request and returns a fixed response.
type fakeManager struct {
	request  *agentv1alpha1.CommandRequest
	response *agentv1alpha1.CommandResponse
	err      error
}

func (o *fakeManager) Ask(_ context.Context, _ permissions.Player, request *agentv1alpha1.CommandRequest) (*agentv1alpha1.CommandResponse, error) {
	o.request = request
	return o.response, o.err
}

func (o *fakeManager) Names() []string { return []string{"Ada", "Ben"} }

func (o *fakeManager) AddressOf(_ context.Context, player string) (netip.Addr, error) {
	address, online := map[string]string{"Ada": "198.51.100.1", "Ben": "203.0.113.7", "Six": "2001:db8:1:2::9", "Hidden": "10.0.0.5"}[player]
	if !online {
		return netip.Addr{}, ErrNotOnline
	}
	return netip.MustParseAddr(address), nil
}

const done = agentv1alpha1.Result_RESULT_DONE

func group(name string) *agentv1alpha1.GroupName { return &agentv1alpha1.GroupName{Group: name} }

func scaleGroup(name string, replicas int32, seconds int64) *agentv1alpha1.ScaleGroup {
	return &agentv1alpha1.ScaleGroup{Group: name, Replicas: replicas, Seconds: seconds}
}

// boostResponse returns the response for a created boost.
func boostResponse(detail string) *agentv1alpha1.CommandResponse {
	until := time.Date(2030, 1, 1, 18, 0, 0, 0, time.UTC)
	return &agentv1alpha1.CommandResponse{Result: done, Detail: detail, Boosts: []*agentv1alpha1.OwnBoost{{Name: "lobby-x", ExpiresAt: timestamppb.New(until)}}}
}

func TestStaffCommandsSendRequestsToManager(t *testing.T) {
	refused := &agentv1alpha1.CommandResponse{Result: agentv1alpha1.Result_RESULT_REFUSED, Detail: "9 servers are more than maxReplicas of lobby, which is 8"}
	for name, tt := range map[string]struct {
		line     string
		request  *agentv1alpha1.CommandRequest
		response *agentv1alpha1.CommandResponse
		want     []string
	}{
		"scale": {
			"cloud scale lobby 3",
			&agentv1alpha1.CommandRequest{Request: &agentv1alpha1.CommandRequest_ScaleGroup{ScaleGroup: scaleGroup("lobby", 3, 0)}}, boostResponse(""),
			[]string{
				"lobby is pinned to 3 servers until 2030-01-01 18:00 UTC.",
				"Created boost lobby-x. The group's spec is unchanged. To undo: /cloud scale lobby reset",
			},
		},
		"scale to zero for two days": {
			"cloud scale lobby 0 for 2d",
			&agentv1alpha1.CommandRequest{Request: &agentv1alpha1.CommandRequest_ScaleGroup{ScaleGroup: scaleGroup("lobby", 0, 172800)}}, refused,
			[]string{"9 servers are more than maxReplicas of lobby, which is 8."},
		},
		"reset": {
			"cloud scale lobby reset",
			&agentv1alpha1.CommandRequest{Request: &agentv1alpha1.CommandRequest_ResetGroup{ResetGroup: group("lobby")}},
			&agentv1alpha1.CommandResponse{Result: done, Boosts: []*agentv1alpha1.OwnBoost{{Name: "lobby-x"}}, ByHand: []string{"friday"}},
			[]string{"Ended boost lobby-x of lobby.", "Boost friday was created manually and was kept. To delete it: kubectl delete scaleboost friday"},
		},
		"start": {
			"cloud start lobby 2 for 90m",
			&agentv1alpha1.CommandRequest{Request: &agentv1alpha1.CommandRequest_StartServers{StartServers: scaleGroup("lobby", 2, 5400)}},
			boostResponse("it adds nothing while boost friday holds the group at 1"),
			[]string{
				"Raised the minimum size of lobby by 2 until 2030-01-01 18:00 UTC.",
				"Created boost lobby-x. The group's spec is unchanged. To undo: /cloud stop lobby",
				"It adds nothing while boost friday holds the group at 1.",
			},
		},
		"stop with its effect": {
			"cloud stop lobby", &agentv1alpha1.CommandRequest{Request: &agentv1alpha1.CommandRequest_StopBoosts{StopBoosts: group("lobby")}},
			boostResponse("The group has 2 servers, and no server starts."),
			[]string{"Ended boost lobby-x of lobby.", "The group has 2 servers, and no server starts."},
		},
		"stop without boosts": {
			"cloud stop lobby", &agentv1alpha1.CommandRequest{Request: &agentv1alpha1.CommandRequest_StopBoosts{StopBoosts: group("lobby")}},
			&agentv1alpha1.CommandResponse{Result: done},
			[]string{"lobby has no matching boost that was created by a command or plugin."},
		},
		"retire": {
			"cloud retire lobby-a",
			&agentv1alpha1.CommandRequest{Request: &agentv1alpha1.CommandRequest_RetireServer{RetireServer: &agentv1alpha1.ServerName{Server: "lobby-a"}}},
			&agentv1alpha1.CommandResponse{Result: done},
			[]string{"lobby-a is closed to new players and will stop when empty. To undo: /cloud unretire lobby-a"},
		},
		"unretire": {
			"cloud unretire lobby-a",
			&agentv1alpha1.CommandRequest{Request: &agentv1alpha1.CommandRequest_UnretireServer{UnretireServer: &agentv1alpha1.ServerName{Server: "lobby-a"}}},
			&agentv1alpha1.CommandResponse{Result: done, Detail: "lobby-a is not retired"},
			[]string{"lobby-a is not retired."},
		},
		"send a player": {
			"cloud send Ben lobby", moveRequest("lobby", &agentv1alpha1.MovePlayers_Player{Player: &agentv1alpha1.Player{Name: "Ben"}}),
			&agentv1alpha1.CommandResponse{Result: done, Moved: 1},
			[]string{"Sent 1 player to lobby."},
		},
		"send current": {
			"send current lobby", moveRequest("lobby", &agentv1alpha1.MovePlayers_Server{Server: "survival-0"}),
			&agentv1alpha1.CommandResponse{Result: done, Moved: 3, Stayed: 1, Detail: "This round is full."},
			[]string{"Sent 3 players to lobby.", "Could not move 1 player: This round is full."},
		},
		"send all": {
			"send all lobby", moveRequest("lobby", &agentv1alpha1.MovePlayers_Everybody{Everybody: &agentv1alpha1.Everybody{}}),
			&agentv1alpha1.CommandResponse{Result: done, Detail: "the players are already on lobby"},
			[]string{"The players are already on lobby."},
		},
		"glist all": {
			"glist all", &agentv1alpha1.CommandRequest{Request: &agentv1alpha1.CommandRequest_NamePlayers{NamePlayers: &agentv1alpha1.NamePlayers{}}},
			&agentv1alpha1.CommandResponse{Result: done, Players: []*agentv1alpha1.RosterEntry{
				{Player: &agentv1alpha1.Player{Name: "ben"}, Server: "lobby-a"}, {Player: &agentv1alpha1.Player{Name: "Ada"}, Server: "lobby-a"}, {Player: &agentv1alpha1.Player{Name: "Eve"}},
			}},
			[]string{"3 players are online:", "  not on a server (1): Eve", "  lobby-a (2): Ada, ben"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := newTestConsole(t, "spawnery.cloud.scale", "spawnery.cloud.retire", "spawnery.cloud.send", "spawnery.command.send", "spawnery.command.glist")
			manager := &fakeManager{response: tt.response}
			c.Manager = manager
			if diff := cmp.Diff(tt.want, run(t, c, &fakeCaller{server: "survival-0"}, tt.line)); diff != "" {
				t.Error(diff)
			}
			if diff := cmp.Diff(tt.request, manager.request, protocmp.Transform()); diff != "" {
				t.Errorf("request (-want +got):\n%s", diff)
			}
		})
	}
}

func moveRequest[W interface {
	*agentv1alpha1.MovePlayers_Player | *agentv1alpha1.MovePlayers_Server | *agentv1alpha1.MovePlayers_Everybody
}](to string, player W) *agentv1alpha1.CommandRequest {
	spec := &agentv1alpha1.MovePlayers{To: to}
	switch player := any(player).(type) {
	case *agentv1alpha1.MovePlayers_Player:
		spec.Who = player
	case *agentv1alpha1.MovePlayers_Server:
		spec.Who = player
	case *agentv1alpha1.MovePlayers_Everybody:
		spec.Who = player
	}
	return &agentv1alpha1.CommandRequest{Request: &agentv1alpha1.CommandRequest_MovePlayers{MovePlayers: spec}}
}

func TestInvalidArgumentsShowUsage(t *testing.T) {
	for _, line := range []string{
		"cloud scale", "cloud scale lobby", "cloud scale lobby many", "cloud scale lobby 3 for", "cloud scale lobby 3 for ever",
		"cloud scale lobby 3 until 9", "cloud start lobby reset", "cloud start lobby 1 for 0d", "cloud stop", "cloud retire", "cloud unretire a b",
		"cloud send Ben", "send Ben", "send a b c", "cloud info", "cloud events", "cloud events maybe", "cloud assign islands ours",
		"cloud find", "cloud find Ada Ben", "cloud kick", "cloud announce",
	} {
		c := newTestConsole(t, "spawnery.cloud.read", "spawnery.cloud.scale", "spawnery.cloud.retire", "spawnery.cloud.send", "spawnery.cloud.events",
			"spawnery.cloud.assign", "spawnery.command.send", "spawnery.cloud.find", "spawnery.cloud.kick", "spawnery.cloud.announce")
		manager := &fakeManager{}
		c.Manager = manager
		if got := run(t, c, &fakeCaller{}, line); len(got) != 1 || !strings.HasPrefix(got[0], "Usage: /") || manager.request != nil {
			t.Errorf("%q: reply = %q, request = %v, want the usage and no request", line, got, manager.request)
		}
	}
}

func TestNoPermissionImpliesAnother(t *testing.T) {
	lines := map[string][]string{
		"spawnery.cloud.read":     {"list", "info", "status"},
		"spawnery.cloud.scale":    {"scale", "start", "stop"},
		"spawnery.cloud.retire":   {"retire", "unretire"},
		"spawnery.cloud.send":     {"send"},
		"spawnery.cloud.events":   {"events"},
		"spawnery.cloud.assign":   {"assign"},
		"spawnery.cloud.find":     {"find"},
		"spawnery.cloud.kick":     {"kick"},
		"spawnery.cloud.announce": {"announce"},
	}
	for node := range lines {
		c := newTestConsole(t, node)
		if names := c.Literals(permissions.Player{}); !slices.Contains(names, "cloud") {
			t.Errorf("%s does not show /cloud", node)
		}
		for needed, words := range lines {
			for _, word := range words {
				reply, _ := c.Run(&fakeCaller{}, "cloud "+word)
				denied := reply.Lines[0].String() == "You need the permission "+needed+" to do that."
				if denied && (len(reply.Lines) != 2 || !strings.Contains(reply.Lines[1].String(), "permission plugin")) {
					t.Errorf("/cloud %s does not say where permissions are granted: %v", word, plain(reply.Lines))
				}
				if denied == (needed == node) {
					t.Errorf("with %s, /cloud %s is denied: %t", node, word, denied)
				}
				suggested, _ := c.Suggest(permissions.Player{}, "/cloud ")
				if slices.Contains(suggested, word) != (needed == node) {
					t.Errorf("with %s, /cloud %s is suggested: %v", node, word, suggested)
				}
			}
		}
	}
}

func TestRequestErrorsAreExplained(t *testing.T) {
	for err, want := range map[error]string{
		ErrNoManager:          "Could not reach the network's manager. Nothing was changed.",
		errors.New("timeout"): "The manager did not respond in time. The command may still have been applied.",
	} {
		c := newTestConsole(t, "spawnery.cloud.scale")
		c.Manager = &fakeManager{err: err}
		if diff := cmp.Diff([]string{want}, run(t, c, &fakeCaller{}, "cloud stop lobby")); diff != "" {
			t.Error(diff)
		}
	}
}

func TestInfoAndStatus(t *testing.T) {
	c := withSettings(newTestConsole(t, "spawnery.cloud.read"), nil)
	until := timestamppb.New(time.Date(2030, 1, 1, 18, 0, 0, 0, time.UTC))
	c.store.Apply(&agentv1alpha1.Directory{Revision: 2, NetworkPlayers: 20, Groups: []*agentv1alpha1.DirectoryGroup{
		{
			Name: "lobby", DisplayName: "Lobby", Type: "Ephemeral", MinServers: 1, MaxServers: 8, Boosted: 2, Pinned: new(int32(3)), PinnedUntil: until,
			Trouble: "maxReplicas 8 holds back 2 servers", JoinPermission: &agentv1alpha1.JoinPermission{Node: "spawnery.join.lobby", Mode: agentv1alpha1.JoinMode_JOIN_MODE_REQUIRED},
		},
		{Name: "survival", Type: "Persistent", MinServers: 1, MaxServers: 1, JoinPermission: &agentv1alpha1.JoinPermission{Node: "spawnery.join.survival", Mode: agentv1alpha1.JoinMode_JOIN_MODE_DENY_ONLY}},
	}})
	grants := "The proxy ignores permission plugins on servers. It uses LuckPerms only if the Network sets luckPerms."
	for line, want := range map[string][]string{
		"cloud info lobby": {
			"lobby: 20 players, 9 free seats, 3 servers", "  Display name: Lobby, type: ephemeral, servers: 1 to 8",
			"  Pinned to 3 servers until 2030-01-01 18:00 UTC", "  Boosted by 2 servers",
			"  Joining requires the permission spawnery.join.lobby", "  maxReplicas 8 holds back 2 servers.", grants,
		},
		"cloud info survival": {
			"survival: 0 players, 0 free seats, 1 server", "  Display name: survival, type: persistent, servers: 1",
			"  Anyone can join unless they are denied the permission spawnery.join.survival", grants,
		},
		"cloud info lobby-b": {"  lobby-b: 2/20 players, 0 free seats, Draining", "  Group: lobby, moving players out"},
		"cloud info nowhere": {"There is no server or group named nowhere."},
		"cloud status":       {": 20 of 0 players, 9 free seats", "  2 groups, 4 servers: 2 Ready, 1 Draining, 1 Starting", "  lobby: maxReplicas 8 holds back 2 servers."},
	} {
		got := run(t, c, &fakeCaller{}, line)
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s: %s", line, diff)
		}
	}
}

func TestEventsAndSubscriptions(t *testing.T) {
	c := withSettings(newTestConsole(t, "spawnery.cloud.events"), nil)
	before := c.store.View()
	c.store.Apply(&agentv1alpha1.Directory{
		Revision: 2, Removed: []string{"lobby-b"},
		Groups: []*agentv1alpha1.DirectoryGroup{{Name: "survival", Trouble: "no node has room"}, {Name: "lobby", Boosted: 2, Pinned: new(int32(3))}, {Name: "events"}},
		Servers: []*agentv1alpha1.DirectoryServer{
			{Name: "lobby-d", Group: "lobby", Phase: "Starting"}, {Name: "survival-0", Group: "survival", Phase: "Ready"},
		},
	})
	want := []string{
		"lobby-d was added (Starting)", "lobby-b was removed", "lobby is now boosted by 2 servers (was 0)", "lobby is pinned to 3 servers",
		"survival-0 is now Ready (was Starting)", "  survival: No node has room.",
	}
	if diff := cmp.Diff(want, plain(Events(before, c.store.View()))); diff != "" {
		t.Error(diff)
	}
	if lines := Events(c.store.View(), c.store.View()); lines != nil {
		t.Errorf("Events() = %v, want none for equal views", plain(lines))
	}
	player := (&fakeCaller{}).Identity()
	for _, step := range []struct {
		word  string
		wants bool
	}{{"", false}, {"on", true}, {"off", false}, {"on", true}} {
		if step.word != "" {
			run(t, c, &fakeCaller{}, "cloud events "+step.word)
		}
		if c.Subscribers.Has(player) != step.wants {
			t.Errorf("after %q: IsSubscribed() = %t", step.word, c.Subscribers.Has(player))
		}
	}
	c.Grants = fakeGrants{}
	if c.Subscribers.Has(player) {
		t.Error("the player is still subscribed after losing the permission")
	}
}

func TestEventsAreTruncated(t *testing.T) {
	c := withSettings(newTestConsole(t), nil)
	before := c.store.View()
	var servers []*agentv1alpha1.DirectoryServer
	for i := range 13 {
		servers = append(servers, &agentv1alpha1.DirectoryServer{Name: "lobby-1" + string(rune('a'+i)), Group: "lobby", Phase: "Ready"})
	}
	c.store.Apply(&agentv1alpha1.Directory{Revision: 2, Servers: servers, Groups: before.Groups()})
	lines := plain(Events(before, c.store.View()))
	if len(lines) != maxEventLines+1 || lines[maxEventLines] != "and 3 more changes" {
		t.Errorf("Events() = %v, want 10 events and a count of the rest", lines)
	}
}

func TestStaffArgumentsAreCompleted(t *testing.T) {
	c := newTestConsole(t, "spawnery.cloud.read", "spawnery.cloud.scale", "spawnery.cloud.retire", "spawnery.cloud.send", "spawnery.cloud.events", "spawnery.command.send", "spawnery.command.glist")
	for line, want := range map[string][]string{
		"/cloud scale lobby r":       {"reset"},
		"/cloud scale lobby 2 ":      {"for"},
		"/cloud scale lobby reset ":  nil,
		"/cloud start lobby 2 for 1": {"1d", "1h"},
		"/cloud retire surv":         {"survival-0"},
		"/cloud send a":              {"Ada"},
		"/cloud send Ada lobby-":     {"lobby-a", "lobby-c"},
		"/send ":                     {"Ada", "Ben", "all", "current"},
		"/cloud events o":            {"off", "on"},
		"/cloud info lobby":          {"lobby", "lobby-a", "lobby-b", "lobby-c"},
		"/cloud status ":             nil,
		"/glist a":                   {"all"},
	} {
		got, handled := c.Suggest(permissions.Player{}, line)
		if diff := cmp.Diff(want, got); diff != "" || !handled {
			t.Errorf("Suggest(%q): handled = %t, diff: %s", line, handled, diff)
		}
	}
}

func TestUndoCommandIsClickable(t *testing.T) {
	c := newTestConsole(t, "spawnery.cloud.scale")
	c.Manager = &fakeManager{response: boostResponse("")}
	reply, _ := c.Run(&fakeCaller{}, "cloud scale lobby 3")
	end := reply.Deferred(t.Context())[1].With[1]
	if want := (protocol.Click{Action: protocol.SuggestCommand, Value: "/cloud scale lobby reset"}); end.Click != want || end.Hover == nil {
		t.Errorf("click = %+v, want the reset command with a hover text", end.Click)
	}
}
