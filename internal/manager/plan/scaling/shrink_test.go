// SPDX-License-Identifier: Apache-2.0

package scaling_test

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/scaling"
)

func removed(plan scaling.Plan) []string {
	var names []string
	for _, r := range plan.Removals {
		names = append(names, r.Name)
	}
	return names
}

func TestScaleDownForLowDemand(t *testing.T) {
	const long = 300 * time.Second
	two := []model.Server{serving("a", 0, emptyFor(time.Minute)), serving("b", 5)}
	with := func(more ...model.Server) []model.Server { return append(append([]model.Server{}, two...), more...) }
	tests := map[string]struct {
		in   scaling.Input
		want []string
	}{
		"deletes a server that was empty for the stabilization time": {group(with(serving("c", 0, emptyFor(long)))), []string{"c"}},
		"waits for the stabilization time":                           {group(with(serving("c", 0, emptyFor(long-time.Second)))), nil},
		"deletes at once without a stabilization time":               {group(with(serving("c", 0, emptyFor(0), aged(time.Minute))), withSizes(func(s *scaling.Sizes) { s.Stabilization = 0 })), []string{"c"}},
		"does nothing on an event":                                   {group(with(serving("c", 0, emptyFor(long))), onEvent), nil},
		"respects the floor":                                         {group([]model.Server{serving("a", 0, emptyFor(long)), serving("b", 5)}), nil},
		"respects a boosted floor":                                   {group(with(serving("c", 0, emptyFor(long))), boosted(1)), nil},
		"waits for a Pending server":                                 {group(with(serving("c", 0, emptyFor(long)), pendingServer("d"))), nil},
		"waits for a pending create":                                 {group(with(serving("c", 0, emptyFor(long))), onePendingCreate), nil},
		"deletes a Pending server first during a backoff":            {group(with(serving("c", 0, emptyFor(long)), pendingServer("d")), gated(model.WaitUntil(now.Add(time.Minute)))), []string{"d"}},
		"waits for a pending create during a backoff":                {group(with(serving("c", 0, emptyFor(long))), onePendingCreate, gated(model.GivenUp())), nil},
		"scales down during a backoff":                               {group(with(serving("c", 0, emptyFor(long))), gated(model.GivenUp())), []string{"c"}},
		"does not wait for a Failed server":                          {group(with(serving("c", 0, emptyFor(long)), pendingServer("d", inPhase(v1alpha1.ServerFailed)))), []string{"c"}},
		"deletes a Pending server first after giving up":             {group(with(serving("c", 0, emptyFor(long)), pendingServer("d")), gated(model.GivenUp())), []string{"d"}},
		"does not count the seats of a Pending server":               {group([]model.Server{serving("c", 0, emptyFor(long)), serving("a", 45), pendingServer("d")}, gated(model.GivenUp())), nil},
		"keeps a server with a player":                               {group(with(serving("c", 1, func(s *model.Server) { s.EmptySince = ago(time.Hour) }))), nil},
		"keeps a server with a connecting player":                    {group(with(serving("c", 0, emptyFor(long), func(s *model.Server) { s.Roster = model.OccupiedRoster() }))), nil},
		"keeps a server with a stale count":                          {group(with(serving("c", 0, emptyFor(long), staleCount))), nil},
		"keeps a server with an unknown count": {
			group(with(serving("c", 0, emptyFor(long), unknownCount, func(s *model.Server) { s.Roster = model.EmptyRosterSince(ago(time.Hour)) }))), nil,
		},
		"keeps a server that provides the spare seats":       {group([]model.Server{serving("a", 30), serving("b", 41), serving("c", 0, emptyFor(long))}), nil},
		"keeps a server that waiting players need":           {group([]model.Server{serving("a", 30), serving("b", 40), serving("c", 0, emptyFor(long))}, waiting(1)), nil},
		"deletes a server if exactly the spare seats remain": {group([]model.Server{serving("a", 30), serving("b", 40), serving("c", 0, emptyFor(long))}), []string{"c"}},
		"deletes one server per resync":                      {group(with(serving("c", 0, emptyFor(long)), serving("d", 0, emptyFor(long)))), []string{"c"}},
		"prefers a server that never had players":            {group(with(serving("c", 0, emptyFor(long)), serving("d", 0, emptyFor(long), neverServed))), []string{"d"}},
		"prefers the youngest server":                        {group(with(serving("c", 0, emptyFor(long)), serving("d", 0, emptyFor(long), aged(20*time.Minute)))), []string{"d"}},
		"skips a server that cannot be spared": {
			group([]model.Server{
				serving("a", 30), serving("tiny", 50), serving("z", 0, emptyFor(long), neverServed),
				serving("y", 0, emptyFor(long), func(s *model.Server) { s.Playable = 5 }),
			}, withSizes(func(s *scaling.Sizes) { s.SpareSlots = 60 })), []string{"y"},
		},
		"does nothing while seats are missing": {group([]model.Server{serving("a", 50), serving("b", 50), serving("c", 0, emptyFor(long), func(s *model.Server) { s.Playable = 5 })}), nil},
		"waits while a new leader is syncing":  {group(with(serving("c", 0, emptyFor(long)), serving("d", 0, unknownCount)), func(in *scaling.Input) { in.LeaderSince = now }), nil},
		"waits while the channel is degraded":  {group(with(serving("c", 0, emptyFor(long))), func(in *scaling.Input) { in.Channel = model.ChannelDegraded }), nil},
		"scales to zero":                       {group([]model.Server{serving("c", 0, emptyFor(long))}, withSizes(scaleToZero)), []string{"c"}},
		"deletes an empty server with a closed door": {
			group(with(serving("c", 0, emptyFor(long), func(s *model.Server) { s.Door = model.DoorClosed }))), []string{"c"},
		},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			plan := scaling.Decide(tt.in)
			if diff := cmp.Diff(tt.want, removed(plan), cmpopts.EquateEmpty()); diff != "" {
				t.Errorf("removals (-want +got):\n%s\n%s", diff, plan.String())
			}
		})
	}
}

func TestScaleDownToLoweredCeiling(t *testing.T) {
	lowered := func(to int) func(*scaling.Input) {
		return withSizes(func(s *scaling.Sizes) { s.MinReplicas, s.MaxReplicas = 1, to })
	}
	tests := map[string]struct {
		in   scaling.Input
		want []string
	}{
		"deletes several empty servers at once":                   {group([]model.Server{serving("a", 1), serving("b", 0), serving("c", 0), serving("d", 0)}, lowered(2)), []string{"b", "c"}},
		"deletes only the surplus":                                {group([]model.Server{serving("a", 0), serving("b", 0), serving("c", 0)}, lowered(2)), []string{"a"}},
		"deletes a Pending server before a used server":           {group([]model.Server{serving("a", 0), serving("b", 0), pendingServer("c")}, lowered(2)), []string{"c"}},
		"keeps occupied servers":                                  {group([]model.Server{serving("a", 1), serving("b", 1), serving("c", 1)}, lowered(1)), nil},
		"deletes while seats are missing":                         {group([]model.Server{serving("a", 50), serving("b", 50), serving("c", 0, round)}, lowered(2)), []string{"c"}},
		"deletes on an event":                                     {group([]model.Server{serving("a", 1), serving("b", 0)}, lowered(1), onEvent), []string{"b"}},
		"deletes during a backoff":                                {group([]model.Server{serving("a", 1), serving("b", 0)}, lowered(1), gated(model.GivenUp())), []string{"b"}},
		"deletes no Ready server in place of a pending create":    {group([]model.Server{serving("a", 1), serving("b", 0)}, lowered(2), onePendingCreate), nil},
		"deletes the rest of the surplus during a pending create": {group([]model.Server{serving("a", 1), serving("b", 0)}, lowered(1), onePendingCreate), []string{"b"}},
		"deletes a Pending server before an old one":              {group([]model.Server{serving("a", 0, old), serving("b", 0, old), pendingServer("c")}, lowered(2)), []string{"c"}},
		"deletes a new server on trial before an old one": {
			group([]model.Server{serving("a", 0, old, neverServed), serving("b", 0)}, lowered(1), func(in *scaling.Input) { in.KeepOld = true }), []string{"b"},
		},
		"keeps a server with a stale count":   {group([]model.Server{serving("a", 1), serving("b", 0, staleCount)}, lowered(1)), nil},
		"waits while a new leader is syncing": {group([]model.Server{serving("a", 0, unknownCount), serving("b", 0)}, lowered(1), func(in *scaling.Input) { in.LeaderSince = now }), nil},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			plan := scaling.Decide(tt.in)
			if diff := cmp.Diff(tt.want, removed(plan), cmpopts.EquateEmpty()); diff != "" {
				t.Errorf("removals (-want +got):\n%s\n%s", diff, plan.String())
			}
			if plan.Creates != 0 {
				t.Errorf("Creates = %d above the ceiling, want 0", plan.Creates)
			}
		})
	}
}

func TestRemovalNotes(t *testing.T) {
	lack := scaling.Decide(group([]model.Server{serving("a", 0), serving("b", 5), serving("c", 0, emptyFor(time.Hour))}))
	if len(lack.Removals) != 1 || lack.Removals[0].Note != "c has been empty since 2026-09-18T19:00:00Z, and 95 free seats remain without this server" {
		t.Errorf("removals = %+v", lack.Removals)
	}
	if !strings.HasSuffix(lack.String(), ": remove 1, "+lack.Removals[0].Note) {
		t.Errorf("String() = %q", lack.String())
	}
	above := scaling.Decide(group([]model.Server{serving("a", 0), serving("b", 5), serving("c", 9)},
		withSizes(func(s *scaling.Sizes) { s.MaxReplicas = 2 })))
	if len(above.Removals) != 1 || above.Removals[0].Note != "a is empty, and the group has 3 servers but maxReplicas allows 2" {
		t.Errorf("removals = %+v", above.Removals)
	}
}

// A surplus server with a stale count is deleted once the rosters confirm that it is empty.
func TestRecheckWhenRostersConfirmSurplusServerIsEmpty(t *testing.T) {
	agreed := func(s *model.Server) { s.Roster = model.EmptyRosterSince(ago(40 * time.Second)) }
	in := group([]model.Server{serving("a", 5), serving("b", 0, staleCount, agreed)},
		withSizes(func(s *scaling.Sizes) { s.MinReplicas, s.MaxReplicas = 1, 1 }))
	plan := scaling.Decide(in)
	if len(plan.Removals) != 0 || !plan.Recheck.Equal(now.Add(20*time.Second)) {
		t.Fatalf("plan = %+v, want a recheck in 20 s", plan)
	}
	in.Now = plan.Recheck
	if got := removed(scaling.Decide(in)); len(got) != 1 || got[0] != "b" {
		t.Errorf("removals at the recheck = %v, want b", got)
	}
}

func TestConsolidationDeletesStartingServerFirst(t *testing.T) {
	in := consolidating([]model.Server{serving("a", 1), serving("b", 2), serving("c", 3)}, time.Hour)
	in.Servers, in.Gate = append(in.Servers, pendingServer("d")), model.GivenUp()
	checkActions(t, in, actionNames{Removed: []string{"d"}})
}
