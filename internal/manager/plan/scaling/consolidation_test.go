// SPDX-License-Identifier: Apache-2.0

package scaling_test

import (
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/scaling"
)

// spread returns three servers with a few players each.
func spread() []model.Server {
	return []model.Server{serving("a", 7), serving("b", 2), serving("c", 4)}
}

// consolidating returns a group that has consolidation enabled. Every server's timer has run for
// the given duration.
func consolidating(servers []model.Server, since time.Duration, changes ...func(*scaling.Input)) scaling.Input {
	in := group(servers, changes...)
	in.Sizes.Consolidation = v1alpha1.ConsolidationEnabled
	in.ConsolidationTimers = scaling.ConsolidationTimers{}
	for i := range servers {
		in.ConsolidationTimers[servers[i].Name] = ago(since)
	}
	return in
}

func TestConsolidation(t *testing.T) {
	const long = 300 * time.Second
	with := func(more ...model.Server) []model.Server { return append(spread(), more...) }
	tests := map[string]struct {
		in   scaling.Input
		want []string
	}{
		"retires the emptiest server":      {consolidating(spread(), long), []string{"b"}},
		"waits for the stabilization time": {consolidating(spread(), long-time.Second), nil},
		"does nothing when disabled": {consolidating(spread(), long, withSizes(func(*scaling.Sizes) {}), func(in *scaling.Input) {
			in.ConsolidationTimers = nil
		}), nil},
		"does nothing on an event":                                   {consolidating(spread(), long, onEvent), nil},
		"respects the floor":                                         {consolidating(spread()[:2], long), nil},
		"respects a boosted floor":                                   {consolidating(spread(), long, boosted(1)), nil},
		"respects a pin":                                             {consolidating(spread(), long, pinned(3)), nil},
		"waits for a Pending server":                                 {consolidating(with(pendingServer("d")), long), nil},
		"waits for a pending create":                                 {consolidating(spread(), long, onePendingCreate), nil},
		"does nothing while a server is empty":                       {consolidating(with(serving("d", 0, emptyFor(time.Minute))), long), nil},
		"waits until the previous server is Retiring":                {consolidating(with(serving("d", 1, retired(v1alpha1.RetireConsolidation))), long), nil},
		"waits for the stabilization time after the previous server": {consolidating(with(serving("d", 1, consolidatedFor(long-time.Second))), long), nil},
		"does not wait until the previous server is deleted":         {consolidating(with(serving("d", 1, consolidatedFor(long))), long), []string{"b"}},
		"reserves seats for the players of the previous server":      {consolidating([]model.Server{serving("a", 34), serving("b", 34), serving("c", 2), serving("d", 1, consolidatedFor(long))}, long), nil},
		"ignores retirements for other reasons":                      {consolidating(with(serving("d", 1, retired(v1alpha1.RetireChangeover))), long), []string{"b"}},
		"does nothing if the other servers lack seats":               {consolidating([]model.Server{serving("a", 34), serving("b", 35), serving("c", 2)}, long), nil},
		"retires a server if the seats are exactly enough":           {consolidating([]model.Server{serving("a", 34), serving("b", 34), serving("c", 2)}, long), []string{"c"}},
		"reserves seats for waiting players":                         {consolidating([]model.Server{serving("a", 34), serving("b", 34), serving("c", 2)}, long, waiting(1)), nil},
		"reserves a seat for a connecting player":                    {consolidating([]model.Server{serving("a", 34), serving("b", 34), serving("c", 2, seated(3))}, long), nil},
		"reserves no seat for a player who moved away":               {consolidating([]model.Server{serving("a", 34), serving("b", 35), serving("c", 2, seated(1))}, long), []string{"c"}},
		"skips a server that cannot be spared":                       {consolidating([]model.Server{serving("a", 44), serving("b", 10, playable(10)), serving("big", 5, playable(90)), serving("x", 50)}, long), []string{"b"}},
		"skips a server with a stale count":                          {consolidating([]model.Server{serving("a", 7), serving("b", 2, staleCount), serving("c", 4)}, long), []string{"c"}},
		"does not count the seats of a server with a stale count":    {consolidating([]model.Server{serving("a", 30, staleCount), serving("b", 22), serving("c", 2)}, long), nil},
		"may retire a server with a closed door":                     {consolidating([]model.Server{serving("a", 7), serving("b", 2, closed), serving("c", 4)}, long), []string{"b"}},
		"retires the old spec first on a tie":                        {consolidating([]model.Server{serving("a", 7), serving("b", 2), serving("c", 2, old)}, long), []string{"c"}},
		"waits while a new leader is syncing":                        {consolidating(with(serving("d", 3, unknownCount)), long, func(in *scaling.Input) { in.LeaderSince = now }), nil},
		"waits while the channel is degraded":                        {consolidating(spread(), long, func(in *scaling.Input) { in.Channel = model.ChannelDegraded }), nil},
		"continues during a backoff":                                 {consolidating(spread(), long, gated(model.GivenUp())), []string{"b"}},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			if name == "does nothing when disabled" {
				tt.in.Sizes.Consolidation = v1alpha1.ConsolidationDisabled
			}
			for _, r := range checkActions(t, tt.in, actionNames{Retired: tt.want}).Retirements {
				if r.Reason != v1alpha1.RetireConsolidation {
					t.Errorf("Reason = %s, want Consolidation", r.Reason)
				}
			}
		})
	}
}

// consolidatedFor marks a server as retired for consolidation. The argument is the time that has
// passed since then.
func consolidatedFor(since time.Duration) func(*model.Server) {
	return func(s *model.Server) {
		retired(v1alpha1.RetireConsolidation)(s)
		s.RetiringSince = ago(since)
	}
}

func closed(s *model.Server) { s.Door = model.DoorClosed }

func playable(n int) func(*model.Server) {
	return func(s *model.Server) { s.Playable = n }
}

func TestConsolidationTimers(t *testing.T) {
	previous := scaling.ConsolidationTimers{"b": ago(time.Minute), "gone": ago(time.Hour)}
	tests := map[string]struct {
		servers []model.Server
		want    scaling.ConsolidationTimers
	}{
		"keeps a running timer and starts the others": {spread(), scaling.ConsolidationTimers{"a": now, "b": ago(time.Minute), "c": now}},
		"stops when the other servers lack seats":     {[]model.Server{serving("a", 48), serving("b", 30)}, scaling.ConsolidationTimers{}},
		"stops when the count is stale":               {[]model.Server{serving("a", 7), serving("b", 2, staleCount), serving("c", 4)}, scaling.ConsolidationTimers{"a": now, "c": now}},
		"stops when the server is empty":              {[]model.Server{serving("a", 7), serving("b", 0), serving("c", 4)}, scaling.ConsolidationTimers{"a": now, "c": now}},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			in := consolidating(tt.servers, 0)
			in.ConsolidationTimers = previous
			if diff := cmp.Diff(tt.want, scaling.Decide(in).ConsolidationTimers); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
	off := group(spread())
	off.ConsolidationTimers = previous
	if got := scaling.Decide(off).ConsolidationTimers; len(got) > 0 {
		t.Errorf("timers = %v, want none while consolidation is disabled", got)
	}
}

func TestConsolidationRecheckAndNote(t *testing.T) {
	in := consolidating(spread(), 200*time.Second)
	plan := checkActions(t, in, actionNames{})
	if !plan.Recheck.Equal(now.Add(100 * time.Second)) {
		t.Fatalf("Recheck = %v, want in 100 s", plan.Recheck)
	}
	in.Now, in.ConsolidationTimers = plan.Recheck, plan.ConsolidationTimers
	plan = checkActions(t, in, actionNames{Retired: []string{"b"}})
	want := "b has 2 players; the other servers have had room for these players since 2026-09-18T19:56:40Z, and 87 free seats will remain"
	if len(plan.Retirements) != 1 || plan.Retirements[0].Note != want {
		t.Errorf("retirements = %+v, want %q", plan.Retirements, want)
	}
}

// Four servers have a few players each. None of them becomes empty unless it is retired, so only
// consolidation can shrink the group.
func TestConsolidationShrinksSpreadGroup(t *testing.T) {
	in := consolidating([]model.Server{serving("a", 9), serving("b", 6), serving("c", 8), serving("d", 7)}, 0)
	in.ConsolidationTimers = nil
	var retiredNames []string
	for range 600 {
		plan := scaling.Decide(in)
		for _, r := range plan.Retirements {
			retiredNames = append(retiredNames, r.Name)
		}
		in = applyPlan(in, plan)
		in.Now = in.Now.Add(5 * time.Second)
		for i := range in.Servers {
			s := &in.Servers[i]
			// A player leaves the retired server and joins another server.
			if s.Retire == v1alpha1.RetireConsolidation && s.Counts.Players() > 0 {
				s.Counts = model.Fresh(s.Counts.Players()-1, in.Now)
				in.Servers[0].Counts = model.Fresh(in.Servers[0].Counts.Players()+1, in.Now)
			}
		}
		in.Servers = slices.DeleteFunc(in.Servers, func(s model.Server) bool {
			return s.Retire == v1alpha1.RetireConsolidation && s.Counts.KnownEmpty()
		})
	}
	if diff := cmp.Diff([]string{"b", "d"}, retiredNames); diff != "" || len(in.Servers) != 2 {
		t.Errorf("retired servers (-want +got):\n%s\nremaining servers: %d", diff, len(in.Servers))
	}
}
