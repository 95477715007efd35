// SPDX-License-Identifier: Apache-2.0

package rollout_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/rollout"
)

func TestOnlyStepsThatAddPodsWaitForATurn(t *testing.T) {
	type servers = []model.Server
	behind := func(in *rollout.Input) { in.Ahead = strings.Fields("a b c d e f g") }
	for name, tt := range map[string]struct {
		in         rollout.Input
		wantQueued bool
	}{
		"the first new server":       {group(servers{oldServer("a", 5)}, behind), true},
		"room made for the first":    {group(servers{starting("a", old)}, ceiling(1), behind), true},
		"a retirement":               {group(servers{oldServer("a", 5), serving("b", 0)}, behind), true},
		"no room for a new server":   {group(servers{oldServer("a", 5)}, ceiling(1), behind), false},
		"a back-off":                 {group(servers{oldServer("a", 5)}, gated(model.GivenUp()), behind), false},
		"a new server is starting":   {group(servers{oldServer("a", 5), starting("b")}, behind), false},
		"an old server is not empty": {group(servers{oldServer("a", 5), serving("b", 0)}, whenEmpty, behind), false},
		"a revert":                   {group(servers{serving("a", 5, retiring())}, behind), false},
	} {
		t.Run(name, func(t *testing.T) {
			plan := rollout.Decide(tt.in)
			if plan.Queued != tt.wantQueued || plan.NeedsTurn != tt.wantQueued {
				t.Fatalf("queued: %t, needs a turn: %t, want %t", plan.Queued, plan.NeedsTurn, tt.wantQueued)
			}
			if unstarted := tt.in.Servers[0].FirstStart(); unstarted != (len(plan.Removals) > 0) {
				t.Errorf("removals = %v, want exactly the server that was never Ready", plan.Removals)
			}
			acts := plan.Surge+len(plan.Retirements) > 0
			if plan.Queued && (acts || !strings.Contains(plan.Note, "the rollout of a, b, c, d, e and 2 more")) {
				t.Errorf("plan = %+v, want no new pod, and a note with the groups ahead", plan)
			}
		})
	}
}

func TestHoldsTurn(t *testing.T) {
	type servers = []model.Server
	a := oldServer("a", 5)
	readyFor := func(d time.Duration) change { return func(s *model.Server) { s.ReadySince = ago(d) } }
	retiringFor := func(d time.Duration) model.Server {
		return oldServer("a", 5, retiring(), func(s *model.Server) { s.RetiringSince = ago(d) })
	}
	for name, tt := range map[string]struct {
		servers servers
		want    bool
	}{
		"the rollout has not begun":        {servers{a}, false},
		"the new server has no pod yet":    {servers{a, starting("surge", withoutPod)}, true},
		"the new server finds no node":     {servers{a, starting("surge", inPhase(v1alpha1.ServerPending), aged(10*time.Minute))}, false},
		"a slow game starts":               {servers{a, starting("surge", aged(20*time.Minute))}, true},
		"a slow game has started":          {servers{a, serving("surge", 0, readyFor(time.Minute))}, true},
		"the new spec is broken":           {servers{a, starting("surge", inPhase(v1alpha1.ServerFailed))}, false},
		"a server for players":             {servers{a, starting("b")}, false},
		"a server of an earlier rollout":   {servers{oldServer("surge", 0, readyFor(time.Minute))}, false},
		"a retirement before its status":   {servers{oldServer("a", 5, retiredFor(v1alpha1.RetireChangeover, v1alpha1.ServerReady))}, true},
		"players leave an old server":      {servers{retiringFor(9 * time.Minute), serving("surge", 0)}, true},
		"players stay on a retired server": {servers{retiringFor(10 * time.Minute), serving("surge", 0)}, false},
		"players stay with WhenEmpty":      {servers{a, serving("surge", 0, readyFor(10*time.Minute))}, false},
		"a node drain":                     {servers{oldServer("a", 5, retiredFor(v1alpha1.RetireNodeDraining, v1alpha1.ServerReady)), starting("b")}, false},
		"the rollout has ended":            {servers{serving("surge", 0, readyFor(time.Minute))}, false},
	} {
		t.Run(name, func(t *testing.T) {
			if got := rollout.HoldsTurn(tt.servers, []string{"surge"}, now); got != tt.want {
				t.Errorf("holds a turn: %t, want %t", got, tt.want)
			}
		})
	}
}

func TestAhead(t *testing.T) {
	for name, tt := range map[string]struct {
		holders, waiting string
		limit            int
		want             string
	}{
		"alone":                       {"", "m", 1, ""},
		"behind a holder":             {"z", "m", 1, "z"},
		"beside a holder":             {"z", "m a", 2, ""},
		"behind an earlier request":   {"", "z m a", 1, "z"},
		"a holder passes the waiting": {"m", "a m", 1, ""},
		"the first of too many":       {"z m", "", 1, ""},
		"the second of too many":      {"m a", "", 1, "a"},
	} {
		t.Run(name, func(t *testing.T) {
			got := rollout.Ahead("m", strings.Fields(tt.holders), strings.Fields(tt.waiting), tt.limit)
			if !slices.Equal(got, strings.Fields(tt.want)) {
				t.Errorf("ahead = %v, want %q", got, tt.want)
			}
		})
	}
}
