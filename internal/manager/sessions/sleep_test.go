// SPDX-License-Identifier: Apache-2.0

package sessions

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
)

func waitingFor(worlds ...string) *agentv1alpha1.ProxyReport {
	report := &agentv1alpha1.ProxyReport{}
	for _, world := range worlds {
		report.Waiting = append(report.Waiting, &agentv1alpha1.WaitingPlayers{Group: "lobby", Server: world, Players: 1})
	}
	return report
}

func (f *fixture) lobbyWasTriggered() bool {
	_, triggered := f.takeTriggers()[Trigger{Kind: ServerGroup, NamespacedName: objectKey("lobby")}]
	return triggered
}

func TestAwaitedWorldsFollowFreshReports(t *testing.T) {
	n := newCountFixture(t)
	want := func(worlds ...string) {
		t.Helper()
		if got := n.AwaitedWorlds(objectKey("lobby")); !slices.Equal(got, worlds) {
			t.Errorf("awaited worlds = %q, want %q", got, worlds)
		}
	}
	n.proxyReport(n.front, waitingFor("lobby-2", "", "lobby-0", strings.Repeat("x", 64)))
	n.proxyReport(n.second, waitingFor("lobby-2"))
	want("lobby-0", "lobby-2")

	n.takeTriggers()
	n.proxyReport(n.second, waitingFor("lobby-1"))
	if !n.lobbyWasTriggered() {
		t.Error("a player who now waits for another world triggered no reconcile")
	}
	n.clock.Step(MaxSampleAge + time.Second)
	want()

	var many []string
	for i := range maxWorlds + 1 {
		many = append(many, fmt.Sprintf("lobby-%04d", i))
	}
	n.proxyReport(n.front, waitingFor(many...))
	want(many[:maxWorlds]...)
}

func TestAwakeUntilIsOnTheManagersClockAndLimited(t *testing.T) {
	const skew = -3 * time.Hour
	for name, test := range map[string]struct{ ahead, want time.Duration }{
		"an hour":     {time.Hour, time.Hour},
		"a century":   {100 * 365 * 24 * time.Hour, maxAwakeRequest},
		"in the past": {-time.Hour, 0},
	} {
		t.Run(name, func(t *testing.T) {
			n := newCountFixture(t)
			start := n.clock.Now()
			report := func(until *timestamppb.Timestamp, podClock time.Duration) bool {
				n.takeTriggers()
				n.report(n.agents["lobby-a"], &agentv1alpha1.ServerReport{AwakeUntil: until}, 0, podClock)
				return n.lobbyWasTriggered()
			}
			report(nil, skew)
			until := timestamppb.New(start.Add(skew + test.ahead))
			if !report(until, skew) || report(until, skew+time.Second) {
				t.Error("the first report must trigger the group, and its repetition must not")
			}
			if got := max(0, n.Server("a").AwakeUntil.Sub(start)); got != test.want {
				t.Errorf("awake for %v, want %v", got, test.want)
			}
			if !report(nil, skew+time.Second) || !n.Server("a").AwakeUntil.IsZero() {
				t.Error("the end of the request had no effect")
			}
		})
	}
}

func TestWorldWithoutServerIsATarget(t *testing.T) {
	d := &directory{groups: []*agentv1alpha1.DirectoryGroup{
		{Name: "survival", Sleeps: true, MaxServers: 2}, {Name: "creative", MaxServers: 2, StoppedOrdinals: []int32{1}},
	}}
	for name, want := range map[string]bool{
		"survival-1": true, "creative-1": true, "survival-2": false, "survival-01": false, "survival--1": false, "creative-0": false, "1": false,
	} {
		if got := d.hasTarget(name); got != want {
			t.Errorf("hasTarget(%q) = %t, want %t", name, got, want)
		}
	}
}
