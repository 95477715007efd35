// SPDX-License-Identifier: Apache-2.0

package sessions

import (
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
)

// joins returns a delta in which one player joins lobby-a.
func joins(name string, sequence uint64, players int32) *agentv1alpha1.ProxyReport {
	return &agentv1alpha1.ProxyReport{RosterDelta: &agentv1alpha1.RosterDelta{
		Sequence: sequence, Players: players, Changed: []*agentv1alpha1.RosterEntry{playerOn(name, "lobby-a", "")},
	}}
}

// takeResends takes a session's orders and counts the requests for the whole roster.
func (f *fixture) takeResends(session *ProxySession) int {
	resends := 0
	for order, _ := session.pick(f.clock.Now()); order != nil; order, _ = session.pick(f.clock.Now()) {
		if order.GetResendRoster() != nil {
			resends++
		}
	}
	return resends
}

func TestUnusableDeltaIsRepaired(t *testing.T) {
	renew := func(f *fixture) *ProxySession { return f.OpenProxy(proxyPod("1"), currentProxy) }
	ada := playerOn("Ada", "lobby-a", "")
	// Each case starts with Ada in a whole roster, and returns the newest session.
	tests := map[string]struct {
		send            func(*fixture, *ProxySession) *ProxySession
		online, resends int
	}{
		"deltas in sequence are applied": {func(f *fixture, s *ProxySession) *ProxySession {
			f.proxyReport(s, joins("Ben", 1, 2))
			f.proxyReport(s, joins("Cyd", 2, 3))
			return s
		}, 3, 0},
		"a delta is applied after the pod's clock stepped back": {func(f *fixture, s *ProxySession) *ProxySession {
			f.receiveProxy(s, joins("Ben", 1, 2), f.clock.Now().Add(-time.Second))
			return s
		}, 2, 0},
		"a delta is missing": {func(f *fixture, s *ProxySession) *ProxySession {
			f.proxyReport(s, joins("Ben", 2, 2))
			return s
		}, 1, 1},
		"the count differs": {func(f *fixture, s *ProxySession) *ProxySession {
			f.proxyReport(s, joins("Ben", 1, 5))
			f.proxyReport(s, joins("Cyd", 2, 6))
			return s
		}, 2, 1},
		"a session starts with a delta": {func(f *fixture, _ *ProxySession) *ProxySession {
			renewed := renew(f)
			f.proxyReport(renewed, joins("Ben", 1, 2))
			return renewed
		}, 1, 1},
		"the old session sends a delta after the new session's roster": {func(f *fixture, old *ProxySession) *ProxySession {
			renewed := renew(f)
			f.proxyReport(renewed, roster(ada))
			f.proxyReport(old, joins("Ben", 1, 2))
			return renewed
		}, 1, 1},
		"the new session's roster is older than the old session's delta": {func(f *fixture, old *ProxySession) *ProxySession {
			renewed := renew(f)
			f.proxyReport(old, joins("Ben", 1, 2))
			f.receiveProxy(renewed, roster(ada), f.clock.Now().Add(-time.Second))
			return renewed
		}, 2, 1},
		"a delta follows an ignored roster": {func(f *fixture, s *ProxySession) *ProxySession {
			f.receiveProxy(s, roster(playerOn("Cyd", "lobby-a", "")), f.clock.Now().Add(-time.Second))
			f.proxyReport(s, joins("Ben", 1, 2))
			return s
		}, 1, 1},
		"the roster has expired": {func(f *fixture, s *ProxySession) *ProxySession {
			f.clock.Step(RosterTTL + time.Second)
			f.sweep()
			f.proxyReport(s, joins("Ben", 1, 2))
			return s
		}, 0, 1},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			first := renew(f)
			f.proxyReport(first, roster(ada))
			newest := test.send(f, first)
			if online, resends := f.Presence(objectKey("lobby-a")).Online, f.takeResends(newest); online != test.online || resends != test.resends {
				t.Errorf("%d players and %d requests for the roster, want %d and %d", online, resends, test.online, test.resends)
			}
			f.proxyReport(newest, roster())
			f.proxyReport(newest, joins("Dan", 1, 1))
			f.clock.Step(minResendInterval)
			if online, resends := f.Presence(objectKey("lobby-a")).Online, f.takeResends(newest); online != 1 || resends != 0 {
				t.Errorf("after a whole roster and a delta: %d players and %d requests, want 1 and 0", online, resends)
			}
		})
	}
}

func TestRequestsForTheRosterAreSpaced(t *testing.T) {
	f := newFixture(t)
	session := f.OpenProxy(proxyPod("1"), currentProxy)
	for i, want := range []int{1, 0, 1} {
		f.proxyReport(session, joins("Ada", 7, 1))
		if got := f.takeResends(session); got != want {
			t.Errorf("requests after delta %d = %d, want %d", i, got, want)
		}
		f.clock.Step(minResendInterval / 2)
	}
}

func TestProxyReportTriggersOnlyWhatChanged(t *testing.T) {
	var (
		proxies, network = Trigger{ProxyGroup, objectKey("front")}, Trigger{Network, objectKey("production")}
		server, group    = Trigger{Server, objectKey("lobby-a")}, Trigger{ServerGroup, objectKey("lobby")}
	)
	type report = agentv1alpha1.ProxyReport
	tests := map[string]struct {
		passed time.Duration
		change func(*report)
		want   []Trigger
	}{
		"nothing":                     {MaxSampleAge, func(*report) {}, nil},
		"a newer directory":           {0, func(r *report) { r.DirectoryRevision++ }, nil},
		"a lost directory":            {0, func(r *report) { r.DirectoryRevision = 0 }, []Trigger{proxies}},
		"a cordon":                    {0, func(r *report) { r.Withdrawn = true }, []Trigger{proxies}},
		"the sample was stale":        {MaxSampleAge + time.Millisecond, func(*report) {}, []Trigger{proxies, network, {ServerGroup, objectKey("game")}}},
		"a player connects":           {0, func(r *report) { r.Roster[0].Destination = "lobby-a" }, []Trigger{server, group}},
		"a player arrives":            {0, func(r *report) { r.Roster[0].Server = "lobby-a" }, []Trigger{server, group, network}},
		"a player quits":              {0, func(r *report) { r.Roster = nil }, []Trigger{proxies, network}},
		"a drain starts":              {0, func(r *report) { r.Moves = []*agentv1alpha1.MoveProgress{{Server: "lobby-a"}} }, []Trigger{server, group}},
		"another secret":              {0, func(r *report) { r.SecretDigests = []string{"old", "new"} }, nil},
		"the server's secret is gone": {0, func(r *report) { r.SecretDigests = []string{"new"} }, []Trigger{server}},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			f.setServers(lobbyServer("lobby-a", 0))
			f.report(f.OpenServer(serverPod("u"), &agentv1alpha1.Hello{}), &agentv1alpha1.ServerReport{SecretDigest: "old", MountedSecretDigest: "old"}, 0, 0)
			session := f.OpenProxy(proxyPod("1"), currentProxy)
			sent := &report{
				DirectoryRevision: f.proxyDirectory(session).GetRevision(), SecretDigests: []string{"old"},
				Roster: []*agentv1alpha1.RosterEntry{playerOn("Ada", "", "")}, Waiting: []*agentv1alpha1.WaitingPlayers{{Group: "game", Players: 1}},
			}
			f.proxyReport(session, sent)
			f.takeTriggers()
			f.clock.Step(test.passed)
			test.change(sent)
			f.proxyReport(session, sent)
			want := map[Trigger]struct{}{}
			for _, trigger := range test.want {
				want[trigger] = struct{}{}
			}
			if diff := cmp.Diff(want, f.takeTriggers()); diff != "" {
				t.Errorf("triggers (-want +got):\n%s", diff)
			}
		})
	}
}

func TestProxyThatReconnectsWithTheDirectoryTriggersItsGroup(t *testing.T) {
	f := newFixture(t)
	f.setServers()
	session := f.OpenProxy(proxyPod("1"), currentProxy)
	f.proxyReport(session, &agentv1alpha1.ProxyReport{DirectoryRevision: f.networks[objectKey("production")].directory.revision})
	f.takeTriggers()
	f.proxyDirectory(session)
	if got := fmt.Sprint(f.takeTriggers()); got != fmt.Sprint(map[Trigger]struct{}{{ProxyGroup, objectKey("front")}: {}}) || !f.Proxy("1").HasDirectory {
		t.Errorf("triggers = %s, HasDirectory = %v, want the ProxyGroup and true", got, f.Proxy("1").HasDirectory)
	}
}

func TestConnectingPlayersWakeAServerOnlyWhileNoRosterHasAPlayerOnIt(t *testing.T) {
	f := newFixture(t)
	f.setServers(lobbyServer("lobby-a", 0))
	agent, proxy := f.OpenServer(serverPod("u"), &agentv1alpha1.Hello{}), f.OpenProxy(proxyPod("1"), currentProxy)
	seats := func(pending int32) func() {
		return func() { f.report(agent, &agentv1alpha1.ServerReport{SeatsPending: pending}, 0, 0) }
	}
	lists := func(entries ...*agentv1alpha1.RosterEntry) func() {
		return func() { f.proxyReport(proxy, roster(entries...)) }
	}
	ada, ben := playerOn("Ada", "lobby-a", ""), playerOn("Ben", "", "lobby-a")
	seats(0)()
	lists(ada)()
	for _, step := range []struct {
		name       string
		run        func()
		wantServer bool
	}{
		{"Ben gets a seat", seats(1), false},
		{"Ben connects", lists(ada, ben), false},
		{"Ben gives up", lists(ada), false},
		{"Ben connects again", lists(ada, ben), false},
		{"Ada leaves", lists(ben), true},
		{"Ben gives up on the empty server", lists(), true},
		{"Ben's seat expires", seats(0), true},
		{"Ben gets a seat on the empty server", seats(1), true},
		{"Ben connects to the empty server", lists(ben), true},
	} {
		f.takeTriggers()
		step.run()
		triggers := f.takeTriggers()
		_, server := triggers[Trigger{Server, objectKey("lobby-a")}]
		_, group := triggers[Trigger{ServerGroup, objectKey("lobby")}]
		_, seats := triggers[Trigger{GroupSeats, objectKey("lobby")}]
		if server != step.wantServer || !group && (!seats || step.wantServer) {
			t.Errorf("%s: triggers = %v, want the group, and the Server: %t", step.name, triggers, step.wantServer)
		}
	}
}
