// SPDX-License-Identifier: Apache-2.0

package scaling_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/scaling"
)

// actionNames holds the server names of a plan's actions.
type actionNames struct {
	Creates                     int
	Removed, Retired, Unretired []string
}

func namesOf(plan scaling.Plan) actionNames {
	m := actionNames{Creates: plan.Creates, Removed: removed(plan)}
	for _, r := range plan.Retirements {
		m.Retired = append(m.Retired, r.Name)
	}
	for _, w := range plan.Unretirements {
		m.Unretired = append(m.Unretired, w.Name)
	}
	return m
}

func checkActions(t *testing.T, in scaling.Input, want actionNames) scaling.Plan {
	t.Helper()
	plan := scaling.Decide(in)
	if diff := cmp.Diff(want, namesOf(plan), cmpopts.EquateEmpty()); diff != "" {
		t.Errorf("(-want +got):\n%s\n%s", diff, plan.String())
	}
	return plan
}

// threeServers returns two occupied servers and an empty server.
func threeServers() []model.Server {
	return []model.Server{serving("a", 7), serving("b", 0), serving("c", 3)}
}

func TestPinSetsFloorAndCeiling(t *testing.T) {
	tests := map[string]struct {
		in   scaling.Input
		want actionNames
	}{
		"a pin to 0 removes all servers":                   {group(threeServers(), pinned(0)), actionNames{Removed: []string{"b"}, Retired: []string{"c", "a"}}},
		"retires the emptiest server first":                {group(threeServers(), pinned(1)), actionNames{Removed: []string{"b"}, Retired: []string{"c"}}},
		"deletes an empty server before retiring any":      {group(threeServers(), pinned(2)), actionNames{Removed: []string{"b"}}},
		"keeps a group at the pinned size":                 {group(threeServers(), pinned(3)), actionNames{}},
		"scales up to the pinned size without demand":      {group(threeServers(), pinned(5)), actionNames{Creates: 2}},
		"scales up only to maxReplicas":                    {group(threeServers(), pinned(12)), actionNames{Creates: 5}},
		"scales down on an event":                          {group(threeServers(), pinned(1), onEvent), actionNames{Removed: []string{"b"}, Retired: []string{"c"}}},
		"ignores demand":                                   {group(full(2), pinned(2)), actionNames{}},
		"ignores waiting players":                          {group(nil, pinned(0), waiting(40)), actionNames{}},
		"keeps empty servers after the stabilization time": {group([]model.Server{serving("a", 0, emptyFor(time.Hour)), serving("b", 0, emptyFor(time.Hour)), serving("c", 0, emptyFor(time.Hour))}, pinned(3)), actionNames{}},
		"deletes a Pending server before a used server":    {group([]model.Server{serving("a", 0), pendingServer("b"), serving("c", 5)}, pinned(2)), actionNames{Removed: []string{"b"}}},
		"keeps an occupied server if the surplus is a pending create": {
			group([]model.Server{serving("a", 4)}, pinned(1), onePendingCreate), actionNames{},
		},
		"a backoff blocks creates":          {group(nil, pinned(2), gated(model.GivenUp())), actionNames{}},
		"a backoff does not block removals": {group(threeServers(), pinned(0), gated(model.GivenUp())), actionNames{Removed: []string{"b"}, Retired: []string{"c", "a"}}},
		"retires servers with unknown counts last": {
			group([]model.Server{serving("a", 7), serving("b", 1, staleCount), serving("c", 9), serving("d", 0, unknownCount)}, pinned(2)),
			actionNames{Retired: []string{"a", "c"}},
		},
		"retires the old spec first on a tie": {
			group([]model.Server{serving("a", 5), serving("b", 5, old), serving("c", 5)}, pinned(2)), actionNames{Retired: []string{"b"}},
		},
		"counts a connecting player": {
			group([]model.Server{serving("a", 0, func(s *model.Server) { s.Roster = model.OccupiedRoster() })}, pinned(0)),
			actionNames{Retired: []string{"a"}},
		},
		"does not count leaving servers as surplus": {
			group([]model.Server{serving("a", 7), serving("b", 4, retired(v1alpha1.RetireChangeover)), serving("c", 4, inPhase(v1alpha1.ServerDraining))}, pinned(1)),
			actionNames{},
		},
		"waits while a new leader is syncing": {
			group([]model.Server{serving("a", 7), serving("b", 0, unknownCount)}, pinned(0), func(in *scaling.Input) { in.LeaderSince = now }), actionNames{},
		},
		"waits while the channel is degraded": {
			group(threeServers(), pinned(0), func(in *scaling.Input) { in.Channel = model.ChannelDegraded }), actionNames{},
		},
		"a new group gets no extra server": {group(nil, pinned(1), brandNew), actionNames{Creates: 1}},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) { checkActions(t, tt.in, tt.want) })
	}
}

func TestRaisedOrEndedPinUnretiresServers(t *testing.T) {
	held := retired(v1alpha1.RetirePin)
	two := []model.Server{serving("a", 7, held), serving("b", 3, held)}
	both := []string{"a", "b"}
	tests := map[string]struct {
		in   scaling.Input
		want actionNames
	}{
		"an unchanged pin unretires nothing":                 {group(two, pinned(0)), actionNames{}},
		"a pin raised by one unretires the fullest server":   {group(two, pinned(1)), actionNames{Unretired: []string{"a"}}},
		"a pin raised by two unretires both servers":         {group(two, pinned(2)), actionNames{Unretired: both}},
		"a pin raised by three also creates a server":        {group(two, pinned(3)), actionNames{Unretired: both, Creates: 1}},
		"an ended pin unretires all servers":                 {group(two), actionNames{Unretired: both}},
		"counts the seats of unretired servers":              {group(two, withSizes(func(s *scaling.Sizes) { s.SpareSlots = 90 })), actionNames{Unretired: both}},
		"unretires on an event":                              {group(two, onEvent), actionNames{Unretired: both}},
		"unretires during a backoff":                         {group(two, gated(model.GivenUp())), actionNames{Unretired: both}},
		"unretires while a new leader is syncing":            {group(append(slices.Clone(two), serving("c", 0, unknownCount)), func(in *scaling.Input) { in.LeaderSince = now }), actionNames{Unretired: both}},
		"waits while the channel is degraded":                {group(two, func(in *scaling.Input) { in.Channel = model.ChannelDegraded }), actionNames{}},
		"unretires all servers despite a lowered ceiling":    {group(two, withSizes(func(s *scaling.Sizes) { s.MinReplicas, s.MaxReplicas = 1, 1 })), actionNames{Unretired: both}},
		"does not unretire an empty server":                  {group([]model.Server{serving("a", 0, held)}, withSizes(scaleToZero)), actionNames{}},
		"replaces an empty retired server to meet the floor": {group([]model.Server{serving("a", 0, held)}, withSizes(func(s *scaling.Sizes) { s.MinReplicas, s.SpareSlots = 1, 0 })), actionNames{Creates: 1}},
		"does not unretire a Draining server":                {group([]model.Server{serving("a", 7, held, inPhase(v1alpha1.ServerDraining))}, withSizes(scaleToZero)), actionNames{}},
		"does not unretire a deleted server":                 {group([]model.Server{serving("a", 7, held, deleted)}, withSizes(scaleToZero)), actionNames{}},
		"keeps retirements for other reasons":                {group([]model.Server{serving("a", 7, retired(v1alpha1.RetireConsolidation))}, withSizes(scaleToZero)), actionNames{}},
		"unretires a server that is still Ready":             {group([]model.Server{serving("a", 7, func(s *model.Server) { s.Retire = v1alpha1.RetirePin }), serving("b", 0)}), actionNames{Unretired: []string{"a"}}},
		"does not delete a server that it unretires": {
			group([]model.Server{serving("a", 0, emptyFor(time.Hour), func(s *model.Server) { s.Retire = v1alpha1.RetirePin }), serving("b", 5), serving("c", 5)}),
			actionNames{Unretired: []string{"a"}},
		},
		"replaces a retired server on a leaving node": {group([]model.Server{serving("a", 7, held, departing)}, pinned(1)), actionNames{Creates: 1}},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) { checkActions(t, tt.in, tt.want) })
	}
}

// An unretired server stays Retiring until the Server controller reconciles it. The group counts it
// as alive in the meantime.
func TestUnretiredServerIsNotReplaced(t *testing.T) {
	back := func(s *model.Server) { retired(v1alpha1.RetireNone)(s) }
	in := group([]model.Server{serving("a", 10, back), serving("b", 10, back)})
	in.Sizes.SpareSlots = 80
	checkActions(t, group([]model.Server{serving("a", 10, back), serving("b", 10, back, seated(11))},
		withSizes(func(s *scaling.Sizes) { s.SpareSlots = 80 })), actionNames{Creates: 1}) // one seat is missing
	if plan := checkActions(t, in, actionNames{}); plan.Alive != 2 {
		t.Errorf("Alive = %d, want 2: %s", plan.Alive, plan.String())
	}
	in.Servers[0].Counts = model.Fresh(0, now) // a is now empty, so it will terminate and must be replaced
	checkActions(t, in, actionNames{Creates: 1})
}

func TestLimitByPin(t *testing.T) {
	tests := map[string]struct {
		in   scaling.Input
		want scaling.Limit
	}{
		"not limited":                  {group(threeServers(), pinned(3)), scaling.Limit{By: scaling.ByPin, Wanted: 3, Allowed: 3}},
		"demand above the pin":         {group(full(2), pinned(2)), scaling.Limit{Cause: scaling.Demand, By: scaling.ByPin, Wanted: 3, Allowed: 2, Note: "demand requires 3 servers, boost event pins the group to 2"}},
		"spare seats above a pin to 0": {group(nil, pinned(0)), scaling.Limit{Cause: scaling.Demand, By: scaling.ByPin, Wanted: 1, Allowed: 0, Note: "demand requires 1 server, boost event pins the group to 0"}},
		"a pin above maxReplicas": {
			group(threeServers(), pinned(12)),
			scaling.Limit{Cause: scaling.Boost, Wanted: 12, Allowed: 8, Note: "boost event requests exactly 12 servers, maxReplicas allows 8"},
		},
		"demand above the pin and maxReplicas": {group(full(8), pinned(8)), scaling.Limit{Cause: scaling.Demand, Wanted: 9, Allowed: 8, Note: "demand requires 9 servers, maxReplicas allows 8"}},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			if diff := cmp.Diff(tt.want, scaling.Decide(tt.in).Limit); diff != "" {
				t.Errorf("limit (-want +got):\n%s", diff)
			}
		})
	}
}

func TestPinNotes(t *testing.T) {
	tests := map[string]struct {
		in   scaling.Input
		want string
	}{
		"lowered": {group(threeServers(), pinned(1)), "provisional 140, spare 30, waiting 0, wanted 0, alive 3, floor 1, ceiling 1: " +
			"remove 1, b is empty, and the group has 3 servers but boost event pins it to 1; " +
			"retire 1, c has 3 players, and boost event pins the group to 1 server, down from 3"},
		"raised": {
			group([]model.Server{serving("a", 1, retired(v1alpha1.RetirePin))}, pinned(2)),
			"unretire 1, a accepts players again because boost event pins the group to 2 servers; create 1",
		},
		"ended": {
			group([]model.Server{serving("a", 1, retired(v1alpha1.RetirePin)), serving("b", 0)}),
			"unretire 1, a accepts players again because no boost pins the group anymore",
		},
		"unknown player count": {group([]model.Server{serving("a", 1, staleCount)}, pinned(0)), "a has an unknown number of players"},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			if got := scaling.Decide(tt.in).String(); !strings.Contains(got, tt.want) {
				t.Errorf("String() = %q, want it to contain %q", got, tt.want)
			}
		})
	}
}

func TestRecheckAtPinExpiry(t *testing.T) {
	if plan := scaling.Decide(group(threeServers(), pinned(3))); !plan.Recheck.Equal(now.Add(time.Hour)) {
		t.Errorf("Recheck = %v, want the end of the pin", plan.Recheck)
	}
}

// An unretired server with an unreachable agent counts as alive until the rosters confirm that it
// is empty.
func TestRecheckWhenRostersConfirmUnretiredServerIsEmpty(t *testing.T) {
	silent := func(s *model.Server) {
		s.Counts, s.Roster = model.Counts{}, model.EmptyRosterSince(ago(40*time.Second))
	}
	in := group([]model.Server{serving("a", 0, retired(v1alpha1.RetireNone), silent)},
		withSizes(func(s *scaling.Sizes) { s.MinReplicas, s.SpareSlots = 1, 0 }))
	plan := checkActions(t, in, actionNames{})
	if !plan.Recheck.Equal(now.Add(20 * time.Second)) {
		t.Fatalf("Recheck = %v, want in 20 s", plan.Recheck)
	}
	in.Now = plan.Recheck
	checkActions(t, in, actionNames{Creates: 1})
}
