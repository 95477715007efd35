// SPDX-License-Identifier: Apache-2.0

package scaling_test

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/scaling"
)

func leaving(s *model.Server) { s.Retire, s.Phase = v1alpha1.RetireChangeover, v1alpha1.ServerRetiring }

func available(n int) func(*scaling.Input) { return func(in *scaling.Input) { in.MinAvailable = n } }

func surging(in *scaling.Input) { in.Surge = 1 }

func TestSurgeStaysWithinCeiling(t *testing.T) {
	const long = 300 * time.Second
	idle := func(name string, changes ...func(*model.Server)) model.Server {
		return serving(name, 0, append([]func(*model.Server){emptyFor(long)}, changes...)...)
	}
	three := withSizes(func(s *scaling.Sizes) { s.MinReplicas, s.MaxReplicas = 1, 3 })
	tests := map[string]struct {
		in   scaling.Input
		want actionNames
	}{
		"creates the surge server below the ceiling":         {group([]model.Server{serving("a", 20, old), serving("b", 0, old)}, surging), actionNames{Creates: 1}},
		"does not add the surge to demand":                   {group([]model.Server{serving("a", 50, old), serving("b", 50, old)}, surging), actionNames{Creates: 1}},
		"does not add the surge to the floor":                {group([]model.Server{serving("a", 0, old)}, surging), actionNames{Creates: 1}},
		"creates nothing at the ceiling":                     {group(full(8), surging), actionNames{}},
		"creates nothing during a backoff":                   {group([]model.Server{serving("a", 0, old), serving("b", 0, old)}, surging, gated(model.WaitUntil(now.Add(time.Second)))), actionNames{}},
		"creates nothing while the channel is degraded":      {group([]model.Server{serving("a", 0, old), serving("b", 0, old)}, surging, func(in *scaling.Input) { in.Channel = model.ChannelDegraded }), actionNames{}},
		"creates the surge server below a pin":               {group([]model.Server{serving("a", 0, old)}, surging, pinned(2)), actionNames{Creates: 1}},
		"creates nothing at a pin":                           {group([]model.Server{serving("a", 0, old), serving("b", 0, old)}, surging, pinned(2)), actionNames{}},
		"a created surge server blocks scale-down":           {group([]model.Server{idle("a", old), idle("b", old), idle("c", old)}, surging), actionNames{Creates: 1}},
		"a surge at the ceiling does not block scale-down":   {group([]model.Server{idle("a", old), idle("b", old), serving("c", 9, old)}, surging, three), actionNames{Removed: []string{"a"}}},
		"a surge during a backoff does not block scale-down": {group([]model.Server{idle("a", old), idle("b", old), serving("c", 9, old)}, surging, gated(model.GivenUp())), actionNames{Removed: []string{"a"}}},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) { checkActions(t, tt.in, tt.want) })
	}
}

func TestNoteMentionsRolloutOnlyForSurge(t *testing.T) {
	enoughSeats := []model.Server{serving("a", 20, old), serving("b", 0, old)}
	for note, in := range map[string]scaling.Input{
		"provisional 80, spare 30, waiting 0, wanted 0, alive 2, floor 2, ceiling 8: create 1 for a rollout": group(enoughSeats, surging),
		"provisional 0, spare 30, waiting 0, wanted 1, alive 2, floor 2, ceiling 8: create 1":                group(full(2), surging),
	} {
		if got := scaling.Decide(in).String(); got != note {
			t.Errorf("String() = %q, want %q", got, note)
		}
	}
}

func TestScaleDownDuringRollout(t *testing.T) {
	const long = 300 * time.Second
	idle := func(name string, age time.Duration, changes ...func(*model.Server)) model.Server {
		return serving(name, 0, append([]func(*model.Server){emptyFor(long), neverServed, aged(age)}, changes...)...)
	}
	usedRecently := func(s *model.Server) { s.ServedAt = ago(time.Minute) }
	one := withSizes(func(s *scaling.Sizes) { s.MinReplicas = 1 })
	tests := map[string]struct {
		in   scaling.Input
		want actionNames
	}{
		"deletes the old spec first for low demand":                   {group([]model.Server{idle("new", time.Minute), idle("old", time.Hour, old, usedRecently), serving("b", 5)}, one), actionNames{Removed: []string{"old"}}},
		"deletes the old spec first above a lowered ceiling":          {group([]model.Server{idle("new", time.Minute), idle("old", time.Hour, old, usedRecently)}, withSizes(func(s *scaling.Sizes) { s.MinReplicas, s.MaxReplicas = 1, 1 })), actionNames{Removed: []string{"old"}}},
		"keeps the only new server":                                   {group([]model.Server{idle("new", time.Minute), serving("old", 5, old), serving("older", 5, old)}, one), actionNames{}},
		"keeps the only new server while the last old server retires": {group([]model.Server{idle("new", time.Minute), serving("old", 5, old, leaving)}, withSizes(scaleToZero)), actionNames{}},
		"keeps a server that minAvailable needs":                      {group([]model.Server{idle("new", time.Minute), serving("newer", 5), serving("old", 5, old, leaving)}, one, available(2)), actionNames{}},
		"deletes a server that minAvailable does not need":            {group([]model.Server{idle("new", time.Minute), serving("newer", 5), serving("newest", 5), serving("old", 5, old, leaving)}, one, available(2)), actionNames{Removed: []string{"new"}}},
		"ignores minAvailable without a rollout":                      {group([]model.Server{idle("new", time.Minute), serving("newer", 5)}, one, available(2)), actionNames{Removed: []string{"new"}}},
		"deletes one of two new servers":                              {group([]model.Server{idle("new", time.Minute), serving("newer", 5), serving("old", 5, old)}, one), actionNames{Removed: []string{"new"}}},
		"deletes a new server without a rollout":                      {group([]model.Server{idle("new", time.Minute), serving("b", 5)}, one), actionNames{Removed: []string{"new"}}},
		"deletes the only new server above the ceiling":               {group([]model.Server{idle("new", time.Minute), serving("old", 5, old), serving("older", 5, old)}, withSizes(func(s *scaling.Sizes) { s.MinReplicas, s.MaxReplicas = 1, 2 })), actionNames{Removed: []string{"new"}}},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) { checkActions(t, tt.in, tt.want) })
	}
}

func TestConsolidationKeepsOnlyNewServer(t *testing.T) {
	all := []model.Server{serving("a", 1), serving("b", 2), serving("c", 3, old)}
	checkActions(t, consolidating(all, time.Hour), actionNames{Retired: []string{"a"}})
	all[1].Spec = model.SpecOld
	checkActions(t, consolidating(all, time.Hour), actionNames{Retired: []string{"b"}})
}

func TestLimitDuringRollout(t *testing.T) {
	tests := map[string]struct {
		in   scaling.Input
		want scaling.Limit
	}{
		"not limited below the ceiling": {group([]model.Server{serving("a", 0, old), serving("b", 9, old)}, surging), scaling.Limit{Wanted: 2, Allowed: 8}},
		"surge above maxReplicas": {
			group([]model.Server{serving("a", 0, old), serving("b", 9, old)}, surging, withSizes(func(s *scaling.Sizes) { s.MaxReplicas = 2 })),
			scaling.Limit{
				Cause: scaling.Rollout, Wanted: 3, Allowed: 2,
				Note: "the rollout needs 3 servers, maxReplicas allows 2; a new server must start before an old server can retire",
			},
		},
		"surge above a pin": {
			group([]model.Server{serving("a", 0, old), serving("b", 9, old)}, surging, pinned(2)),
			scaling.Limit{
				Cause: scaling.Rollout, By: scaling.ByPin, Wanted: 3, Allowed: 2,
				Note: "the rollout needs 3 servers, boost event pins the group to 2; a new server must start before an old server can retire",
			},
		},
		"surge and demand": {
			group(full(8), surging),
			scaling.Limit{
				Cause: scaling.Demand, Wanted: 9, Allowed: 8,
				Note: "demand requires 9 servers, maxReplicas allows 8; a rollout also needs room for one new server",
			},
		},
		"surge and a boost": {
			group([]model.Server{serving("a", 0, old), serving("b", 0, old)}, surging, boosted(3), withSizes(func(s *scaling.Sizes) { s.MaxReplicas = 2 })),
			scaling.Limit{
				Cause: scaling.Boost, Wanted: 5, Allowed: 2,
				Note: "minReplicas and boosts require 5 servers, maxReplicas allows 2; a rollout also needs room for one new server",
			},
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

func TestSizesCeilingAndSeatsToKeepFree(t *testing.T) {
	sizes := scaling.Sizes{MaxReplicas: 4, SpareSlots: 30, Capacity: 50}
	if got := sizes.Ceiling(model.Pin{}); got != 4 {
		t.Errorf("Ceiling() = %d, want 4", got)
	}
	if got := sizes.Ceiling(model.Pin{Name: "event", Replicas: 2}); got != 2 {
		t.Errorf("Ceiling() with a pin to 2 = %d, want 2", got)
	}
	if got := sizes.Ceiling(model.Pin{Name: "event", Replicas: 9}); got != 4 {
		t.Errorf("Ceiling() with a pin to 9 = %d, want 4", got)
	}
	for waiting, want := range map[int]int{-1: 30, 0: 30, 7: 37, 50: 80, 9000: 80} {
		if got := sizes.SeatsToKeepFree(waiting); got != want {
			t.Errorf("free seats = %d for %d waiting players, want %d", got, waiting, want)
		}
	}
}
