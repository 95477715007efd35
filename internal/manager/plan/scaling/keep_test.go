// SPDX-License-Identifier: Apache-2.0

package scaling_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/scaling"
)

func reasonFor(plan scaling.Plan, name string) v1alpha1.KeepReason {
	for _, kept := range plan.Kept {
		if slices.Contains(kept.Servers, name) {
			return kept.Reason
		}
	}
	return ""
}

func TestReasonForAKeptServer(t *testing.T) {
	idle := serving("c", 0, emptyFor(time.Hour))
	with := func(more ...model.Server) []model.Server {
		return append([]model.Server{serving("a", 5), serving("b", 5)}, more...)
	}
	old := func(s *model.Server) { s.Spec = model.SpecOld }
	consolidates := withSizes(func(s *scaling.Sizes) { s.Consolidation = v1alpha1.ConsolidationEnabled })
	tests := map[string]struct {
		in   scaling.Input
		want v1alpha1.KeepReason
	}{
		"it is deleted":       {group(with(idle)), ""},
		"it awaits a resync":  {group(with(idle), onEvent), v1alpha1.KeepStabilizing},
		"its timer runs":      {group(with(serving("c", 0, emptyFor(time.Minute)))), v1alpha1.KeepStabilizing},
		"it has players":      {group(with(serving("c", 1))), v1alpha1.KeepOccupied},
		"it will be retired":  {group(with(serving("c", 1)), consolidates), v1alpha1.KeepConsolidating},
		"its count is stale":  {group(with(serving("c", 0, staleCount))), v1alpha1.KeepCountUnknown},
		"a server starts":     {group(with(idle, pendingServer("d"))), v1alpha1.KeepServerStarting},
		"the only new server": {group([]model.Server{serving("a", 5, old), serving("b", 5, old), idle}), v1alpha1.KeepRollout},
		"minAvailable":        {group(with(idle, serving("d", 5, old)), func(in *scaling.Input) { in.MinAvailable = 4 }), v1alpha1.KeepRollout},
		"seats outlast timer": {group(append(full(2), serving("c", 0, emptyFor(time.Minute)))), v1alpha1.KeepSeatsNeeded},
		"seats are missing":   {group(append(full(2), serving("c", 49))), v1alpha1.KeepSeatsNeeded},
		"the floor":           {group([]model.Server{serving("a", 5), idle}), v1alpha1.KeepAtFloor},
		"a boost":             {group(with(idle), boosted(1)), v1alpha1.KeepBoosted},
		"a pin":               {group(with(idle), pinned(3)), v1alpha1.KeepPinned},
		"a lowered ceiling":   {group(with(serving("c", 1)), withSizes(func(s *scaling.Sizes) { s.MaxReplicas = 2 })), v1alpha1.KeepAboveCeiling},
		"a new leader":        {group(with(idle, serving("d", 0, unknownCount)), func(in *scaling.Input) { in.LeaderSince = now }), v1alpha1.KeepLeaderSyncing},
		"a degraded channel":  {group(with(idle), func(in *scaling.Input) { in.Channel = model.ChannelDegraded }), v1alpha1.KeepChannelDegraded},
	}
	for name, tt := range tests {
		if got := reasonFor(scaling.Decide(tt.in), "c"); got != tt.want {
			t.Errorf("%s: reason = %q, want %q", name, got, tt.want)
		}
	}
}

func TestKeptNamesTenOfAThousandServers(t *testing.T) {
	var servers []model.Server
	for i := 999; i >= 0; i-- {
		servers = append(servers, serving(fmt.Sprintf("%03d", i), 0, emptyFor(time.Duration(i/10)*time.Second)))
	}
	want := []scaling.Kept{{
		Reason: v1alpha1.KeepStabilizing, Count: 1000, NotBefore: now.Add(201 * time.Second),
		Servers: []string{"000", "001", "002", "003", "004", "005", "006", "007", "008", "009"},
	}}
	if diff := cmp.Diff(want, scaling.Decide(group(servers, withSizes(func(s *scaling.Sizes) { s.MaxReplicas = 1000 }))).Kept); diff != "" {
		t.Errorf("kept (-want +got):\n%s", diff)
	}
}

func TestEveryAliveServerHasAnActionOrAReason(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		in := anyGroup(t)
		plan := scaling.Decide(in)
		for _, s := range in.Servers {
			changed := model.HasAction(slices.Concat(plan.Removals, plan.Retirements), s.Name)
			if reason := reasonFor(plan, s.Name); s.Alive() && changed == (reason != "") {
				t.Fatalf("%s has the reason %q after %q", s.Name, reason, plan.String())
			}
		}
	})
}

func TestCreationIsExplainedInWords(t *testing.T) {
	two := []model.Server{serving("a", 5), serving("b", 5)}
	for want, in := range map[string]scaling.Input{
		"the group has 25 of the 30 free seats that it needs":           group([]model.Server{serving("a", 50), serving("b", 25)}),
		"minReplicas requires 2 servers, and the group has 0":           group(nil),
		"minReplicas and boosts require 3 servers, and the group has 2": group(two, boosted(1)),
		"boost event pins the group to 4 servers":                       group(two, pinned(4)),
		"a rollout needs a server with the new spec":                    group(two, func(in *scaling.Input) { in.Surge = 1 }),
	} {
		if got := scaling.Decide(in).CreateNote; got != want {
			t.Errorf("CreateNote = %q, want %q", got, want)
		}
	}
}
