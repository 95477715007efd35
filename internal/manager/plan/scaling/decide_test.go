// SPDX-License-Identifier: Apache-2.0

package scaling_test

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/scaling"
)

func TestDocumentedExampleCreatesOneServer(t *testing.T) {
	in := group([]model.Server{serving("hub-a", 50), serving("hub-b", 25)})
	plan := scaling.Decide(in)
	if plan.Creates != 1 || plan.Alive != 2 || len(plan.Removals) != 0 || plan.Limit.Cause != scaling.NotLimited {
		t.Errorf("plan = %+v, want one create", plan)
	}
	want := "provisional 25, spare 30, waiting 0, wanted 1, alive 2, floor 2, ceiling 8: create 1"
	if plan.String() != want {
		t.Errorf("String() = %q, want %q", plan.String(), want)
	}
}

func TestNumberOfServersToCreate(t *testing.T) {
	small := func(s *scaling.Sizes) { s.Capacity, s.MaxReplicas = 10, 20 }
	tests := map[string]struct {
		in   scaling.Input
		want int
	}{
		"one large server covers a small gap":                   {group(append(full(1), serving("hub-b", 25))), 1},
		"several small servers cover a gap":                     {group(full(2), withSizes(small)), 3},
		"creates nothing with enough spare seats":               {group(append(full(1), serving("hub-b", 20))), 0},
		"creates a server for one missing seat":                 {group(append(full(1), serving("hub-b", 21))), 1},
		"scales an empty group to its floor":                    {group(nil), 2},
		"a boost raises the floor without players":              {group([]model.Server{serving("a", 0), serving("b", 0)}, boosted(2)), 2},
		"floor and demand are not added":                        {group(full(1), boosted(1)), 2},
		"the ceiling limits demand":                             {group(full(8)), 0},
		"the ceiling limits boosts":                             {group(full(7), boosted(9)), 1},
		"the ceiling limits spare seats":                        {group(nil, withSizes(func(s *scaling.Sizes) { s.SpareSlots = 9999 })), 8},
		"counts a Pending server":                               {group(append(full(2), pendingServer("c"))), 0},
		"counts a pending create":                               {group(full(2), onePendingCreate), 0},
		"replaces a server with a pending delete":               {group([]model.Server{serving("a", 50), serving("b", 0, deleted)}), 1},
		"stays at zero without demand":                          {group(nil, withSizes(scaleToZero)), 0},
		"a waiting player scales up from zero":                  {group(nil, withSizes(scaleToZero), waiting(1)), 1},
		"a waiting crowd adds one server at a time":             {group(nil, withSizes(scaleToZero), waiting(500)), 1},
		"a crowd adds no second server in the same interval":    {group([]model.Server{pendingServer("a", aged(4*time.Second))}, withSizes(scaleToZero), waiting(500)), 0},
		"a crowd adds no server during a pending create":        {group(nil, withSizes(scaleToZero), waiting(500), onePendingCreate), 0},
		"a crowd adds a second server one interval later":       {group([]model.Server{pendingServer("a", aged(resyncInterval))}, withSizes(scaleToZero), waiting(500)), 1},
		"a crowd keeps adding servers while it waits":           {group([]model.Server{pendingServer("a"), pendingServer("b"), pendingServer("c", aged(resyncInterval))}, withSizes(scaleToZero), waiting(500)), 1},
		"a crowd adds no server once starting servers cover it": {group([]model.Server{pendingServer("a"), pendingServer("b")}, withSizes(scaleToZero), waiting(100)), 0},
		"spare seats are added to the seats for a crowd":        {group([]model.Server{pendingServer("a"), pendingServer("b")}, waiting(100)), 1},
		"a starting server covers waiting players":              {group([]model.Server{pendingServer("a")}, withSizes(scaleToZero), waiting(40)), 0},
		"waiting players do not use the spare seats":            {group(append(full(1), serving("b", 20)), waiting(1)), 1},
		"creates on an event":                                   {group(full(2), onEvent), 1},
		"replaces a Terminating server":                         {group([]model.Server{serving("a", 0), serving("b", 0, inPhase(v1alpha1.ServerTerminating))}), 1},
		"replaces a Failed server":                              {group([]model.Server{serving("a", 0), serving("b", 0, inPhase(v1alpha1.ServerFailed))}), 1},
		"replaces a Retiring server":                            {group([]model.Server{serving("a", 0), serving("b", 9, retired(v1alpha1.RetireRequested))}), 1},
		"replaces a server on a leaving node":                   {group([]model.Server{serving("a", 0), serving("b", 9, departing)}), 1},
		"counts servers with an old spec":                       {group([]model.Server{serving("a", 0, old), serving("b", 0, old)}), 0},
		"a backoff delays creates":                              {group(full(2), gated(model.WaitUntil(now.Add(time.Second)))), 0},
		"a group that gave up creates nothing":                  {group(full(2), gated(model.GivenUp())), 0},
		"spectators do not add demand":                          {group([]model.Server{serving("a", 40, round), serving("b", 12, round)}, withSizes(rounds)), 1},
		"creates a server when all playable seats are taken":    {group([]model.Server{serving("a", 12, round)}, withSizes(rounds)), 1},
		"an empty round covers the spare seats":                 {group([]model.Server{serving("a", 0, round)}, withSizes(rounds)), 0},
		"ignores a negative number of waiting players":          {group(nil, withSizes(scaleToZero), waiting(-3)), 0},
		"creates nothing for a full group without spare seats":  {group(full(1), withSizes(scaleToZero)), 0},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			plan := scaling.Decide(tt.in)
			if plan.Creates != tt.want || len(plan.Removals) != 0 {
				t.Errorf("Creates = %d, Removals = %v, want %d and none\n%s", plan.Creates, plan.Removals, tt.want, plan.String())
			}
		})
	}
}

func scaleToZero(s *scaling.Sizes) { s.MinReplicas, s.SpareSlots = 0, 0 }
func rounds(s *scaling.Sizes)      { s.MinReplicas, s.SpareSlots, s.Capacity = 1, 12, 12 }
func round(s *model.Server)        { s.Seats = model.Seats{Slots: 100, Playable: 12} }
func departing(s *model.Server) {
	s.Node = model.NodeDeparting
}
func old(s *model.Server) { s.Spec = model.SpecOld }

// Plan has no field for the seats that one server contributes, so the test derives them from
// Plan.Creates. With 500 spare seats and a capacity of 1, each contributed seat reduces Creates by
// one.
func TestProvisionalSeatsOfServer(t *testing.T) {
	tests := map[string]struct {
		server model.Server
		credit int
	}{
		"Ready and reporting":                {serving("a", 10), 40},
		"Ready and reporting, old spec":      {serving("a", 10, old), 40},
		"Ready, two players connecting":      {serving("a", 10, seated(12)), 38},
		"Ready, two players moved away":      {serving("a", 10, seated(8)), 42},
		"Ready, overfull":                    {serving("a", 60), 0},
		"counts stale":                       {serving("a", 10, staleCount), 0},
		"counts unknown after a restart":     {serving("a", 10, unknownCount), 0},
		"door closed":                        {serving("a", 0, func(s *model.Server) { s.Door = model.DoorClosed }), 0},
		"deregistered":                       {serving("a", 0, func(s *model.Server) { s.Registration = model.Deregistered }), 0},
		"Ready, registration in progress":    {serving("a", 0, func(s *model.Server) { s.Registration = model.NeverRegistered }), 50},
		"pod not in the cache":               {serving("a", 0, func(s *model.Server) { s.Pod = model.PodNotObserved }), 0},
		"lost readiness":                     {serving("a", 0, inPhase(v1alpha1.ServerStarting)), 0},
		"Pending":                            {pendingServer("a"), 50},
		"Starting for the first time":        {pendingServer("a", inPhase(v1alpha1.ServerStarting)), 50},
		"Starting, pod not in the cache":     {pendingServer("a", inPhase(v1alpha1.ServerStarting), func(s *model.Server) { s.Pod = model.PodNotObserved }), 50},
		"Failed":                             {serving("a", 0, inPhase(v1alpha1.ServerFailed)), 0},
		"Retiring":                           {serving("a", 0, inPhase(v1alpha1.ServerRetiring)), 0},
		"Draining":                           {serving("a", 0, inPhase(v1alpha1.ServerDraining)), 0},
		"Terminating":                        {serving("a", 0, inPhase(v1alpha1.ServerTerminating)), 0},
		"on a leaving node":                  {serving("a", 0, departing), 0},
		"deletion requested":                 {serving("a", 0, deleted), 0},
		"playable seats lowered by a plugin": {serving("a", 3, func(s *model.Server) { s.Playable = 8 }), 5},
		"retired but still Ready":            {serving("a", 0, func(s *model.Server) { s.Retire = v1alpha1.RetireRequested }), 0},
		"Starting, with a fresh count":       {pendingServer("a", inPhase(v1alpha1.ServerStarting), emptyFor(0)), 50},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			// Server z is full and has a fresh count. If no server had a fresh count, the group
			// would create at most one server.
			in := group([]model.Server{tt.server, serving("z", 50)}, withSizes(func(s *scaling.Sizes) {
				*s = scaling.Sizes{MaxReplicas: 1000, SpareSlots: 500, Capacity: 1}
			}))
			want := 500 - tt.credit
			if tt.credit == 50 && tt.server.FirstStart() {
				want = 499 // a starting server contributes Sizes.Capacity, which is 1 here
			}
			if plan := scaling.Decide(in); plan.Creates != want {
				t.Errorf("Creates = %d, want %d\n%s", plan.Creates, want, plan.String())
			}
		})
	}
}

func TestLimitByMaxReplicas(t *testing.T) {
	tests := map[string]struct {
		in   scaling.Input
		want scaling.Limit
	}{
		"not limited":                        {group(full(2)), scaling.Limit{Wanted: 3, Allowed: 8}},
		"demand above the ceiling":           {group(full(8)), scaling.Limit{Cause: scaling.Demand, Wanted: 9, Allowed: 8, Note: "demand requires 9 servers, maxReplicas allows 8"}},
		"demand partly above the ceiling":    {group(full(7), withSizes(func(s *scaling.Sizes) { s.SpareSlots = 90 })), scaling.Limit{Cause: scaling.Demand, Wanted: 9, Allowed: 8, Note: "demand requires 9 servers, maxReplicas allows 8"}},
		"a boost above the ceiling":          {group([]model.Server{serving("a", 0)}, boosted(9)), scaling.Limit{Cause: scaling.Boost, Wanted: 11, Allowed: 8, Note: "minReplicas and boosts require 11 servers, maxReplicas allows 8"}},
		"minReplicas alone is never limited": {group(full(1), withSizes(func(s *scaling.Sizes) { s.MinReplicas, s.SpareSlots = 8, 0 })), scaling.Limit{Wanted: 8, Allowed: 8}},
		"the extra server of a new group is not reported as limited": {
			group([]model.Server{pendingServer("a")}, brandNew, withSizes(func(s *scaling.Sizes) { s.MinReplicas, s.MaxReplicas = 1, 1 })),
			scaling.Limit{Wanted: 1, Allowed: 1},
		},
		"a lowered ceiling alone is not reported as a limit": {
			group([]model.Server{serving("a", 0), serving("b", 0), serving("c", 9)}, withSizes(func(s *scaling.Sizes) { s.MaxReplicas = 2 })),
			scaling.Limit{Wanted: 2, Allowed: 2},
		},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			if diff := cmp.Diff(tt.want, scaling.Decide(tt.in).Limit); diff != "" {
				t.Errorf("limit (-want +got):\n%s", diff)
			}
		})
	}
}

func TestDecisionNoteAndRecheck(t *testing.T) {
	newLeader := func(d time.Duration) func(*scaling.Input) {
		return func(in *scaling.Input) { in.LeaderSince = ago(d) }
	}
	degraded := func(in *scaling.Input) { in.Channel = model.ChannelDegraded }
	noCounts := []model.Server{serving("a", 20, staleCount), serving("b", 20, staleCount)}
	manySpare := withSizes(func(s *scaling.Sizes) { s.SpareSlots = 300 })
	tests := map[string]struct {
		in      scaling.Input
		creates int
		recheck time.Time
		note    string
	}{
		"a syncing leader ignores demand":                     {group([]model.Server{serving("a", 50, unknownCount), serving("b", 50)}, newLeader(10*time.Second)), 0, now.Add(50 * time.Second), "waiting for the servers to report"},
		"a syncing leader still scales to the floor":          {group([]model.Server{serving("a", 50, unknownCount)}, newLeader(0)), 1, now.Add(time.Minute), "create 1"},
		"a new leader decides once all servers have reported": {group(full(2), newLeader(time.Second)), 1, time.Time{}, "create 1"},
		"a new leader stops waiting after a minute":           {group([]model.Server{serving("a", 50, unknownCount), serving("b", 50)}, newLeader(time.Minute)), 1, time.Time{}, "create 1"},
		"a new leader without any counts creates one server": {
			group([]model.Server{serving("a", 50, unknownCount), serving("b", 50, unknownCount)}, newLeader(time.Minute), manySpare), 1, time.Time{}, "create 1",
		},
		"an outage creates one server":                               {group(noCounts, manySpare), 1, time.Time{}, "wanted 1"},
		"an outage creates no second server during a pending create": {group(noCounts, manySpare, onePendingCreate), 0, time.Time{}, "wanted 0"},
		"an outage creates no second server while the first starts":  {group(append(noCounts, pendingServer("c")), manySpare), 0, time.Time{}, "wanted 0"},
		"an outage creates no second server if the first failed":     {group(append(noCounts, pendingServer("c", inPhase(v1alpha1.ServerFailed))), manySpare), 0, time.Time{}, "wanted 0"},
		"ignores a server created before the outage":                 {group(append(noCounts, pendingServer("c", aged(30*time.Second))), manySpare), 1, time.Time{}, "wanted 1"},
		"one fresh count ends the outage":                            {group(append(noCounts, serving("c", 50)), manySpare), 5, time.Time{}, "wanted 6"},
		"scales to the floor during an outage":                       {group(noCounts, boosted(3)), 3, now.Add(time.Hour), "create 3"},
		"a degraded channel blocks creates":                          {group(nil, degraded), 0, time.Time{}, "most agents are unreachable"},
		"a degraded channel blocks boosts":                           {group(noCounts, degraded, boosted(3)), 0, now.Add(time.Hour), "most agents are unreachable"},
		"reports the next attempt during a backoff":                  {group(full(2), gated(model.WaitUntil(now.Add(40*time.Second)))), 0, now.Add(40 * time.Second), "1 missing; servers failed to start, next attempt at 2026-09-18T20:00:40Z"},
		"reports that the group gave up":                             {group(full(2), gated(model.GivenUp())), 0, time.Time{}, "1 missing; the group has given up"},
		"reports that no change is needed":                           {group([]model.Server{serving("a", 0), serving("b", 9)}), 0, time.Time{}, "ceiling 8: no change needed"},
		"reports the limit at the ceiling":                           {group(full(8)), 0, time.Time{}, "demand requires 9 servers"},
		"rechecks when a boost expires":                              {group([]model.Server{serving("a", 0), serving("b", 9), serving("c", 1)}, boosted(1)), 0, now.Add(time.Hour), "no change needed"},
		"rechecks when the stabilization time ends":                  {group([]model.Server{serving("a", 9, emptyFor(time.Minute)), serving("b", 9)}), 0, now.Add(4 * time.Minute), "no change needed"},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			plan := scaling.Decide(tt.in)
			if plan.Creates != tt.creates || !plan.Recheck.Equal(tt.recheck) || len(plan.Removals) > 0 {
				t.Errorf("Creates = %d, Recheck = %v, Removals = %v, want %d, %v and none", plan.Creates, plan.Recheck, plan.Removals, tt.creates, tt.recheck)
			}
			if !strings.Contains(plan.String(), tt.note) {
				t.Errorf("String() = %q, want it to contain %q", plan.String(), tt.note)
			}
		})
	}
}

func TestPlanReportsFloorCeilingAndAlive(t *testing.T) {
	in := group([]model.Server{
		serving("a", 10), serving("b", 20, old), serving("c", 0, staleCount), pendingServer("d"),
		serving("e", 0, func(s *model.Server) { s.Door = model.DoorClosed }),
	}, boosted(20))
	plan := scaling.Decide(in)
	if plan.Floor != 22 || plan.Ceiling != 8 || plan.Alive != 5 {
		t.Errorf("plan = %+v, want floor 22, ceiling 8, 5 alive", plan)
	}
}

// The group's status shows the first registration only after the reconcile that sees it, or later if
// the cache lags.
func TestNoExtraServerOnceAnyServerWasRegistered(t *testing.T) {
	spare := withSizes(func(s *scaling.Sizes) { s.MinReplicas, s.SpareSlots = 2, 90 })
	tests := map[string][]model.Server{
		"a younger server is Ready": {pendingServer("a", aged(time.Hour)), serving("b", 0)},
		"an older server is Ready":  {serving("a", 0), pendingServer("b")},
		"the registered server is leaving": {
			serving("a", 5, retired(v1alpha1.RetireRequested)), pendingServer("b"), pendingServer("c"),
		},
	}
	for name, servers := range tests {
		t.Run(name, func(t *testing.T) { checkActions(t, group(servers, brandNew, spare), actionNames{}) })
	}
}
